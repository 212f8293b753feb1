/** Defines the VaultAccess component: how people, Kubernetes workloads and pipelines sign in to Vault without a stored secret. */
import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import { findOpenSubjects, listOpenings } from "../../../provider/aws/open-subjects";
import { UNKNOWN } from "../../../provider/engine/resource";
import { mergeGates, subtractGates } from "../../../provider/shared/access/attempt";
import type { Removal } from "../../../provider/shared/access/removals";
import { ResourceChain, waitForCheck } from "../../shared/pulumi/chain";
import { createInputGate } from "../../shared/pulumi/guard";
import { report } from "../../shared/pulumi/warn";
import { nameComponent } from "../../../provider/shared/text/naming";
import { resolveUrn } from "../../shared/arguments/plain-values";
import { readLastUpdate } from "../vault-pki/last-update";
import { VaultReader } from "../ownership/reader";
import { lookUpNamespace } from "../vault-pki/namespace";
import { loadVault } from "../vault-pki/vault";
import { tieToCluster } from "../cluster-contents";
import { alignPeople, describeGates, findLostMfa, listAdministratorGroups } from "./access";
import type { VaultAccessArgs, WorkloadsByLabel } from "./args";
import { warnOfFixedKeys } from "./eks";
import { readDeployedGates } from "./deployed-access";
import { listSignInSettings } from "./gains";
import { createPeople } from "./people";
import type { PlannedSettings } from "./planned";
import { assertMountsKept } from "./renamed-clusters";
import { resolveAccessSettings, type AccessSettings } from "./settings";
import { explainPrerequisites } from "./prerequisites";
import { planTakeover } from "./takeover";
import { createWorkloads, type DeclaredWorkloads, type WorkloadsAccess } from "./workloads";
import { lookUpInVault } from "../ownership/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import {
    assertPoliciesInNamespace,
    followRenamedPolicies,
    warnOfMissingPolicies,
    watchPolicies,
} from "./policies/stack-policies";
import { reportGains } from "../../shared/access/gains";
import { watchPolicyEdits } from "./policies/policy-edits";
import { accessSchema } from "./schema";
import { warnAboutBundle } from "../../pki/certificate-warnings";
import type { Settings } from "../../shared/arguments/schema";

/**
 * Sign-in to Vault or OpenBao without long-lived secrets: people by OpenID Connect, with policies by group, and
 * Kubernetes workloads and pipelines by their own tokens. It writes no policies, and leaves the administrators'
 * certificates as they are: you need them for recovery.
 */
export class VaultAccess<Workloads extends WorkloadsByLabel = WorkloadsByLabel> extends GateComponent {
    /** The redirect URIs that the identity provider's client must accept. Empty without `oidc`. */
    public readonly redirectUris: pulumi.Output<string[]>;
    /** How each cluster's service accounts sign in, by the cluster's label. */
    public readonly workloads: Record<string, WorkloadsAccess> & DeclaredWorkloads<Workloads>;
    /** The Vault namespace of the auth methods, or "" for the root. */
    public readonly namespace: pulumi.Output<string>;

    constructor(name: string, args: VaultAccessArgs<Workloads>, opts?: pulumi.ComponentResourceOptions) {
        super(
            { type: "portcullis:index:VaultAccess", services: { vault: lookUpInVault } },
            name,
            tieToCluster(args, opts),
        );
        const parsed = this.parseArgs<VaultAccessArgs, z.output<typeof accessSchema>>(args, accessSchema);
        loadVault("VaultAccess");
        const settings = resolveAccessSettings(parsed);
        warnAboutSettings(this, settings);
        const context = this.checkSignIn(parsed, settings, opts?.dependsOn);
        // The cast is safe: the keys are the labels and the roles of `args.workloads`.
        this.workloads = createWorkloads(context, settings.clusters) as typeof this.workloads;
        this.redirectUris = createPeople(context, settings, parsed.oidc?.clientSecret);
        // Only the record is protected: `destroy` cannot delete what it depends on, but the program can remove a role.
        context.chain.finish(this.recordAccess.bind(this), {});
        this.namespace = pulumi.output(context.namespace);
        // The gate keeps the program running until the policies have been looked up.
        const afterLookups = createInputGate(context.reportPolicies());
        this.registerOutputs({ ...this.collectOutputs(), namespace: afterLookups(this.namespace) });
    }

    /** Starts the check of who gains and loses access. Returns the context with which the children wait for it. */
    private checkSignIn(
        args: Settings<VaultAccessArgs, typeof accessSchema>,
        settings: AccessSettings,
        dependsOn: pulumi.ResourceOptions["dependsOn"],
    ) {
        const { people, clusters } = settings;
        const context = this.createChildContext(args);
        const { kind, name, guard } = context;
        const findNames = watchPolicies(context, settings, dependsOn);
        let unknown: readonly string[] = [];
        const reader = new VaultReader(this);
        const namespace = lookUpNamespace(this, reader, readLastUpdate(this)).path;
        const takeover = assertMountsKept(context, clusters).then(() =>
            guard(() => planTakeover(context, reader, settings, args.adopt ?? false)),
        );
        const passed = this.startAccessCheck(context, {
            args,
            // The advice for a renamed label is better than the refusal of the lock-out that it would cause.
            inputs: { settings, namespace, removals: takeover.then(({ removals }) => removals) },
            listPeople: listAdministratorGroups,
            listSettings: (stored) => (read) =>
                listSignInSettings(read, stored, settings, args.oidc?.clientSecret, reader.objects),
            listOpenings: (change) => [...listOpenings(change), findLostMfa(settings, change.deployed)],
            findWarning: (gate) => {
                const open = findOpenSubjects(gate);
                return open && { text: `${open.text} ${open.remedy}`, kind: "openToStrangers" };
            },
            describe: (inputs) => {
                // The cast is safe: only the settings' inputs can be unknown.
                const planned = inputs.settings as PlannedSettings;
                const path = inputs.namespace === UNKNOWN ? "" : inputs.namespace;
                assertPoliciesInNamespace(name, planned, path);
                return { gates: describeGates(name, planned, path), expiries: [] };
            },
            described: [
                "policies",
                "name",
                "dataJson",
                "boundClaims",
                "boundSubject",
                "boundAudiences",
                "groupsClaim",
                "oidcScopes",
                "tokenPolicies",
                "tokenBoundCidrs",
                "tokenTtl",
                "tokenMaxTtl",
                "tokenExplicitMaxTtl",
            ],
            async readDeployed({ recorded, lastRecorded, children, planned }) {
                // Every finished deployment has a record. Correcting a first one that failed is no lock-out.
                const own = recorded ?? (lastRecorded ? readDeployedGates(name, children, lastRecorded) : []);
                const found = describeGates(name, (await takeover).found, await namespace);
                const gates = mergeGates(own, subtractGates(found, own));
                const aligned = people ? alignPeople(gates, people) : gates;
                const renamed = await followRenamedPolicies(findNames, aligned, planned);
                ({ unknown } = renamed);
                return renamed.gates;
            },
            // The cast is safe: a promise is never unknown.
            listRemovals: ({ removals }) => removals as Removal[],
        });
        const compareEdits = watchPolicyEdits(context, settings, dependsOn);
        reportGains(context, { findGains: () => passed.then(compareEdits, () => ({})) });
        const explained = passed.then(() => explainPrerequisites(context, reader, settings));
        const chain = new ResourceChain(this, waitForCheck(explained, dependsOn));
        const reportPolicies = async (): Promise<void> => {
            await passed;
            report({ title: nameComponent(kind, name), unknown }, this);
            await warnOfMissingPolicies(this, findNames, settings);
        };
        const [owner, whenValid] = [resolveUrn(this.urn), createInputGate(passed)];
        return { ...context, chain, takeover, namespace, owner, whenValid, reportPolicies };
    }
}

function warnAboutSettings(component: pulumi.Resource, { people, clusters }: AccessSettings): void {
    for (const cluster of clusters) warnOfFixedKeys(cluster, component);
    warnAboutBundle(component, "oidc.caBundle", people?.caBundle);
    for (const { label, caBundle, publicKeys } of clusters)
        if (publicKeys === undefined) warnAboutBundle(component, `workloads["${label}"].caBundle`, caBundle);
}
