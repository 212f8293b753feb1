/** Creates the Kubernetes objects that back up Vault. Each object depends only on the arguments that it uses. */
import type { CustomResourceArgs } from "@pulumi/kubernetes/apiextensions/customResource";
import type { ConfigMapArgs } from "@pulumi/kubernetes/core/v1/configMap";
import * as pulumi from "@pulumi/pulumi";
import { NO_SUBSTITUTION, buildPrometheusRule } from "../../../kubernetes/alerts";
import { retainDeployedAccount } from "../../../kubernetes/existing-account";
import type { Context } from "../../../shared/children/context";
import type { InputGate } from "../../../shared/pulumi/guard";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { warn } from "../../../shared/pulumi/warn";
import { buildBackupAlertGroups } from "../alerts";
import { buildExternalSecretSpec, findExternalAppRole, pickJobLogin, type Login } from "./auth";
import { CA_FILE, type buildCronJobSpec, type JobInputs } from "./cron-job";
import {
    buildDrillJobSpec,
    buildDrillNetworkPolicy,
    SEAL_FILE,
    formatKmsSealBlock,
    getPluginEgressWarning,
} from "./drill";
import type { RolePurpose, Identity } from "../storage/identity";
import { buildCopyJobSpec } from "../copy/job";
import type { CopyStorage } from "../copy/storage";
import { buildBackupLabels, buildObjectNames, type ObjectNames } from "./names";
import { buildPruneJobSpec, buildSaveJobSpec, SAVE_KEYS } from "./save-and-prune";
import type { ParsedBackupArgs } from "../schema";
import { pickJobSettings, type BackupSettings, type DrillSettings } from "../settings";
import { PROGRAM_FILE, type SnapshotProgram } from "./program";
import { toReadablePem } from "../../../../provider/pki/x509/file-formats";
import { createKubernetesLoader } from "../../../shared/pulumi/kubernetes";

const kubernetes = createKubernetesLoader("VaultBackup");

/** The annotation that makes Argo CD use server-side apply. The snapshot program is too large for client-side apply. */
const SERVER_SIDE_APPLY = { "argocd.argoproj.io/sync-options": "ServerSideApply=true" } as const;

type Resources = readonly pulumi.Resource[];

export class Workloads {
    /** The CronJobs and alert rules created so far. Every other object, and each IAM role, is a dependency of these. */
    private readonly finalResources: pulumi.Resource[] = [];
    private readonly names: ObjectNames;
    private readonly opts: pulumi.CustomResourceOptions;

    constructor(
        private readonly context: Context,
        private readonly args: ParsedBackupArgs,
        private readonly settings: BackupSettings,
        /** Delays a value until validation has passed. Each object gates an input, even a constant, so it waits. */
        private readonly gate: InputGate,
        private readonly program: SnapshotProgram,
    ) {
        this.names = buildObjectNames(settings, program.digest);
        this.opts = { parent: context.parent };
    }

    /** Creates the service accounts, ConfigMaps for the snapshot program and the CAs, and the login secret. */
    createPrerequisites(): Resources {
        const { args, names, gate } = this;
        return [
            ...this.createSaveAccount(),
            this.createServiceAccount("prune"),
            // This account only serves to assume the IAM role that reads snapshots.
            ...(args.existingBucket ? [] : [this.createServiceAccount("restore")]),
            this.createConfigMap("program", {
                metadata: this.metadata(names.program, { ...SERVER_SIDE_APPLY, ...NO_SUBSTITUTION }),
                data: { [PROGRAM_FILE]: this.program.text },
                immutable: gate(true),
            }),
            ...this.createCaBundle("vault-ca", names.authorities, args.vault.caBundle),
            ...this.createCaBundle("bucket-ca", names.bucketAuthorities, args.existingBucket?.caBundle),
            ...this.createExternalSecret("approle", names.secret, args.auth),
        ];
    }

    createJobsForExistingBucket(): void {
        const prerequisites = this.createPrerequisites();
        this.createSaveJob(prerequisites);
        this.createPruneJob(prerequisites);
    }

    createSaveJob(dependsOn: Resources, identity?: Identity, kmsKeyArn?: pulumi.Output<string>): void {
        const { args, names } = this;
        const used = pickJobSettings(this.settings, ...SAVE_KEYS);
        const vault = { address: args.vault.address, serverName: args.vault.serverName };
        const saveInputs = this.gate({ kmsKeyArn, vault, auth: pickJobLogin(args.auth) });
        const spec = pulumi
            .all([used, this.jobInputs(identity), saveInputs])
            .apply(([settings, common, inputs]) =>
                buildSaveJobSpec(settings, names, { ...common, ...inputs }),
            );
        this.createJob("save", spec, dependsOn);
    }

    createPruneJob(dependsOn: Resources, identity?: Identity): void {
        const spec = pulumi
            .all([pickJobSettings(this.settings, "pruneSchedule", "keepLast"), this.jobInputs(identity)])
            .apply(([settings, inputs]) => buildPruneJobSpec(settings, this.names, inputs));
        this.createJob("prune", spec, dependsOn);
    }

    createCopyJob(identity: Identity, copy: CopyStorage, dependsOn: Resources): void {
        const used = pickJobSettings(this.settings, "timeoutSeconds", "pushMetrics");
        const spec = pulumi
            .all([
                used,
                pulumi.output(copy.settings),
                this.jobInputs(identity),
                withMockFallback(copy.kmsKeyArn, ""),
            ])
            .apply(([settings, target, common, kmsKeyArn]) =>
                buildCopyJobSpec(settings, target, this.names, { ...common, kmsKeyArn }),
            );
        const account = this.createServiceAccount("copy");
        this.createJob("copy", spec, [...dependsOn, ...copy.bucketConfig, ...identity.grants, account]);
    }

    /** Creates the drill (test restore) job. It depends on its NetworkPolicy, so it never runs without that policy. */
    createDrill(
        { auth, seal: { kmsKeyArn }, egressCidrs, ...drill }: DrillSettings,
        identity: Identity,
        dependsOn: Resources,
    ): void {
        const { context, settings, names, gate, opts } = this;
        // The job also calls STS in the bucket's region, so a drill from the copy needs nothing of the first region.
        const { bucketName, region } = (drill.source === "copy" ? settings.copy : undefined) ?? settings;
        const seal = this.createConfigMap("drill-seal", {
            metadata: this.metadata(names.drillSeal),
            data: { [SEAL_FILE]: gate(kmsKeyArn).apply(formatKmsSealBlock) },
        });
        const discoveryUrl = "jwt" in auth ? auth.jwt.discoveryUrl : undefined;
        const { name, pushMetrics, usesPodIdentity } = settings;
        const s3Endpoint = this.args.pod?.env?.PORTCULLIS_SNAPSHOT_S3_ENDPOINT;
        const policy = gate({ discoveryUrl, s3Endpoint, egressCidrs, pushMetrics }).apply((known) =>
            buildDrillNetworkPolicy(
                { ...known, name, usesPodIdentity },
                known,
                known.discoveryUrl,
                known.s3Endpoint,
            ),
        );
        gate({ egressCidrs, url: drill.sealPlugin?.url }).apply((egress) => {
            const warning = getPluginEgressWarning(egress, egress.url);
            if (warning !== undefined) warn(warning, context.parent);
        });
        const network = new (kubernetes("networking/v1/networkPolicy").NetworkPolicy)(
            `${context.name}-drill-network`,
            { metadata: this.metadata(names.drill), spec: policy },
            opts,
        );
        const secrets = this.createExternalSecret("drill-approle", names.drillSecret, auth);
        const used = pickJobSettings(settings, "vaultNamespace", "pushMetrics");
        const spec = pulumi
            .all([used, this.jobInputs(identity), gate({ drill, bucketName, auth: pickJobLogin(auth) })])
            .apply(([job, common, own]) =>
                buildDrillJobSpec({ ...job, bucketName: own.bucketName, region }, own.drill, names, {
                    ...common,
                    auth: own.auth,
                }),
            );
        const account = this.createServiceAccount("drill");
        this.createJob("drill", spec, [...dependsOn, ...identity.grants, account, seal, network, ...secrets]);
    }

    createAlerts(): void {
        const { args, settings, names } = this;
        if (args.alerts === undefined) return;
        const groups = buildBackupAlertGroups(settings, names, args.alerts);
        const rule = buildPrometheusRule(this.metadata(names.alerts), args.alerts, groups);
        this.finalResources.push(this.createObject("alerts", { ...rule, spec: this.gate(rule.spec) }));
    }

    /** Delays an output until the jobs and the alert rules exist. */
    afterJobs<T>(output: pulumi.Output<T>): pulumi.Output<T> {
        return pulumi.all(this.finalResources.map(({ urn }) => urn)).apply(() => output);
    }

    private jobInputs(identity: Identity | undefined): pulumi.Output<JobInputs> {
        return this.gate({
            roleArn:
                identity === undefined || this.settings.usesPodIdentity
                    ? undefined
                    : withMockFallback(identity.role.arn, ""),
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

    private createCaBundle(
        suffix: string,
        name: string,
        bundle: pulumi.Input<string> | undefined,
    ): Resources {
        if (bundle === undefined) return [];
        const data = { [CA_FILE]: this.gate(bundle).apply(toReadablePem) };
        return [this.createConfigMap(suffix, { metadata: this.metadata(name, NO_SUBSTITUTION), data })];
    }

    private createSaveAccount(): Resources {
        const { saveAccount: name, namespace } = this.settings;
        if (this.args.createServiceAccount !== false) return [this.createServiceAccount("save", name)];
        this.gate(name).apply(() =>
            retainDeployedAccount(this.context, "save", { name, namespace }, this.opts),
        );
        return [];
    }

    private createServiceAccount(purpose: RolePurpose, name: string = this.names[purpose]): pulumi.Resource {
        return new (kubernetes("core/v1/serviceAccount").ServiceAccount)(
            `${this.context.name}-${purpose}`,
            { metadata: this.metadata(name), automountServiceAccountToken: this.gate(false) },
            this.opts,
        );
    }

    /** Creates the ExternalSecret for an AppRole login. Creates nothing for other logins or a user's own Secret. */
    private createExternalSecret(suffix: string, secretName: string, auth: Login): Resources {
        const appRole = findExternalAppRole(auth);
        if (appRole === undefined) return [];
        const { mount: _mount, ...source } = appRole;
        const secret = this.createObject(suffix, {
            apiVersion: "external-secrets.io/v1",
            kind: "ExternalSecret",
            metadata: this.metadata(secretName, NO_SUBSTITUTION),
            spec: this.gate(source).apply((resolved) => buildExternalSecretSpec(resolved, secretName)),
        });
        return [secret];
    }

    private createObject(suffix: string, args: CustomResourceArgs): pulumi.Resource {
        const { CustomResource } = kubernetes("apiextensions/customResource");
        return new CustomResource(`${this.context.name}-${suffix}`, args, this.opts);
    }

    private createConfigMap(suffix: string, args: ConfigMapArgs): pulumi.Resource {
        const { ConfigMap } = kubernetes("core/v1/configMap");
        return new ConfigMap(`${this.context.name}-${suffix}`, args, this.opts);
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
