/** Creates the Kubernetes objects that back up Vault. Each object depends only on the arguments that it uses. */
import * as pulumi from "@pulumi/pulumi";
import { normaliseBundleForGo } from "../../../../provider/pki/x509/pem";
import { NO_SUBSTITUTION, buildPrometheusRule } from "../../../kubernetes/alerts";
import type { ComponentContext } from "../../../shared/component-context";
import type { InputGate } from "../../../shared/guard";
import { withMockFallback } from "../../../shared/mock-fallback";
import { warn } from "../../../shared/warn";
import { buildBackupAlertGroups } from "../alerts";
import type { BackupAuthArgs, DrillArgs, VaultBackupArgs } from "../args";
import { buildExternalSecretSpec, findExternalAppRole, pickJobLogin } from "./auth";
import type { buildCronJobSpec, JobInputs } from "./cron-job";
import { buildDrillJobSpec, buildDrillNetworkPolicy, SEAL_FILE, formatKmsSealBlock } from "./drill";
import type { DrillSettings } from "./drill-rules";
import { BASE_ROLE_PURPOSES, type RolePurpose, type Identity } from "../storage/identity";
import { getIssuerEgressWarning } from "./jwt-rules";
import { buildCopyJobSpec } from "../copy/job";
import type { CopyStorage } from "../copy/storage";
import { kubernetes } from "./kubernetes";
import { buildBackupLabels, buildObjectNames, type ObjectNames } from "./names";
import { CA_FILE, buildPruneJobSpec, buildSaveJobSpec } from "./save-and-prune";
import type { BackupSettings } from "../settings";
import { PROGRAM_FILE, type SnapshotProgram } from "./program";

/** The annotation that makes Argo CD use server-side apply. The snapshot program is too large for client-side apply. */
const SERVER_SIDE_APPLY = { "argocd.argoproj.io/sync-options": "ServerSideApply=true" } as const;

type Resources = readonly pulumi.Resource[];

export class Workloads {
    /** The CronJobs and alert rules created so far. Every other object, and each IAM role, is a dependency of these. */
    readonly finalResources: pulumi.Resource[] = [];
    private readonly names: ObjectNames;
    private readonly opts: pulumi.CustomResourceOptions;

    constructor(
        private readonly context: ComponentContext,
        private readonly args: VaultBackupArgs,
        private readonly settings: BackupSettings,
        /** Delays a value until validation has passed. Each object gates an input, even a constant, so it waits. */
        private readonly gate: InputGate,
        private readonly program: SnapshotProgram,
    ) {
        this.names = buildObjectNames(settings, program.digest);
        this.opts = { parent: context.parent };
    }

    /** Creates the service accounts, ConfigMaps for the snapshot program and Vault's CAs, and the login secret. */
    createPrerequisites(): Resources {
        const { context, args, names, gate, opts } = this;
        const { ConfigMap } = kubernetes("core/v1/configMap");
        return [
            ...BASE_ROLE_PURPOSES.map((purpose) => this.createServiceAccount(purpose)),
            new ConfigMap(
                `${context.name}-program`,
                {
                    metadata: this.metadata(names.program, { ...SERVER_SIDE_APPLY, ...NO_SUBSTITUTION }),
                    data: { [PROGRAM_FILE]: this.program.text },
                    immutable: gate(true),
                },
                opts,
            ),
            new ConfigMap(
                `${context.name}-vault-ca`,
                {
                    metadata: this.metadata(names.authorities, NO_SUBSTITUTION),
                    data: { [CA_FILE]: gate(args.vault.caBundle).apply(normaliseBundleForGo) },
                },
                opts,
            ),
            ...this.createExternalSecret("approle", names.secret, args.auth),
        ];
    }

    createSaveJob(identity: Identity, kmsKeyArn: pulumi.Output<string>, dependsOn: Resources): void {
        const { args, settings, names } = this;
        const vault = { address: args.vault.address, serverName: args.vault.serverName };
        const saveInputs = this.gate({ kmsKeyArn, vault, auth: pickJobLogin(args.auth) });
        const spec = pulumi
            .all([this.jobInputs(identity), saveInputs])
            .apply(([common, inputs]) => buildSaveJobSpec(settings, names, { ...common, ...inputs }));
        this.createJob("save", spec, dependsOn);
    }

    createPruneJob(identity: Identity, dependsOn: Resources): void {
        const spec = this.jobInputs(identity).apply((inputs) =>
            buildPruneJobSpec(this.settings, this.names, inputs),
        );
        this.createJob("prune", spec, dependsOn);
    }

    createCopyJob(identity: Identity, copy: CopyStorage, dependsOn: Resources): void {
        const spec = pulumi
            .all([this.jobInputs(identity), withMockFallback(copy.kmsKeyArn, "")])
            .apply(([common, kmsKeyArn]) =>
                buildCopyJobSpec(this.settings, copy.settings, this.names, { ...common, kmsKeyArn }),
            );
        const account = this.createServiceAccount("copy");
        this.createJob("copy", spec, [...dependsOn, ...copy.bucketConfig, ...identity.grants, account]);
    }

    /** Creates the drill (test restore) job. It depends on its NetworkPolicy, so it never runs without that policy. */
    createDrill(args: DrillArgs, drill: DrillSettings, identity: Identity, dependsOn: Resources): void {
        const { context, settings, names, gate, opts } = this;
        // The job also calls STS in the bucket's region, so a drill from the copy needs nothing of the first region.
        const { bucketName, region } = (args.source === "copy" ? settings.copy : undefined) ?? settings;
        const bucket = { bucketName, region };
        const seal = new (kubernetes("core/v1/configMap").ConfigMap)(
            `${context.name}-drill-seal`,
            {
                metadata: this.metadata(names.drillSeal),
                data: { [SEAL_FILE]: gate(args.seal.kmsKeyArn).apply(formatKmsSealBlock) },
            },
            opts,
        );
        const discoveryUrl = "jwt" in args.auth ? args.auth.jwt.discoveryUrl : undefined;
        const policy = gate(discoveryUrl).apply((url) => {
            const warning = getIssuerEgressWarning(drill, url);
            if (warning !== undefined) warn(warning, context.parent);
            return buildDrillNetworkPolicy(settings, drill, url);
        });
        const network = new (kubernetes("networking/v1/networkPolicy").NetworkPolicy)(
            `${context.name}-drill-network`,
            { metadata: this.metadata(names.drill), spec: policy },
            opts,
        );
        const secrets = this.createExternalSecret("drill-approle", names.drillSecret, args.auth);
        const spec = pulumi
            .all([this.jobInputs(identity), gate(pickJobLogin(args.auth))])
            .apply(([common, auth]) =>
                buildDrillJobSpec({ ...settings, ...bucket }, drill, names, { ...common, auth }),
            );
        const account = this.createServiceAccount("drill");
        this.createJob("drill", spec, [...dependsOn, ...identity.grants, account, seal, network, ...secrets]);
    }

    createAlerts(): void {
        const { context, args, settings, names } = this;
        if (args.alerts === undefined) return;
        const groups = buildBackupAlertGroups(settings, names, args.alerts);
        const rule = buildPrometheusRule(this.metadata(names.alerts), args.alerts, groups);
        const alerts = new (kubernetes("apiextensions/customResource").CustomResource)(
            `${context.name}-alerts`,
            { ...rule, spec: this.gate(rule.spec) },
            this.opts,
        );
        this.finalResources.push(alerts);
    }

    private jobInputs({ role }: Identity): pulumi.Output<JobInputs> {
        return this.gate({
            roleArn: this.settings.usesPodIdentity ? undefined : withMockFallback(role.arn, ""),
            pod: this.args.pod,
        });
    }

    private createJob(
        purpose: "save" | "prune" | "copy" | "drill",
        spec: pulumi.Output<ReturnType<typeof buildCronJobSpec>>,
        dependsOn: Resources,
    ): void {
        const job = new (kubernetes("batch/v1/cronJob").CronJob)(
            `${this.context.name}-${purpose}-job`,
            { metadata: this.metadata(this.names[purpose], NO_SUBSTITUTION), spec },
            { ...this.opts, dependsOn: [...dependsOn] },
        );
        this.finalResources.push(job);
    }

    private createServiceAccount(purpose: RolePurpose): pulumi.Resource {
        return new (kubernetes("core/v1/serviceAccount").ServiceAccount)(
            `${this.context.name}-${purpose}`,
            { metadata: this.metadata(this.names[purpose]), automountServiceAccountToken: this.gate(false) },
            this.opts,
        );
    }

    /** Creates the ExternalSecret for an AppRole login. Creates nothing for other logins or a user's own Secret. */
    private createExternalSecret(suffix: string, secretName: string, auth: BackupAuthArgs): Resources {
        const appRole = findExternalAppRole(auth);
        if (appRole === undefined) return [];
        const secret = new (kubernetes("apiextensions/customResource").CustomResource)(
            `${this.context.name}-${suffix}`,
            {
                apiVersion: "external-secrets.io/v1",
                kind: "ExternalSecret",
                metadata: this.metadata(secretName, NO_SUBSTITUTION),
                spec: this.gate(appRole).apply((resolved) => buildExternalSecretSpec(resolved, secretName)),
            },
            this.opts,
        );
        return [secret];
    }

    private metadata(name: string, annotations?: Readonly<Record<string, string>>) {
        const { settings } = this;
        return {
            name,
            namespace: settings.namespace,
            labels: buildBackupLabels(settings),
            ...(annotations && { annotations }),
        };
    }
}
