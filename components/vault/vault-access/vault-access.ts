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
import type { AccessContext } from "./auth-mount";
import { warnOfFixedKeys } from "./eks";
import { readDeployedGates } from "./deployed-access";
import { listSignInSettings } from "./gains";
import { createPeople, listRedirectUris } from "./people";
import type { PlannedSettings } from "./planned";
import { assertMountsKept } from "./renamed-clusters";
import { resolveAccessSettings } from "./settings";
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
        const { address, people, clusters } = settings;
        for (const { label, roles, ...cluster } of clusters) warnOfFixedKeys(label, cluster, this);
        warnAboutBundle(this, "oidc.caBundle", people?.caBundle);
        for (const { label, caBundle, publicKeys } of clusters)
            if (publicKeys === undefined) warnAboutBundle(this, `workloads["${label}"].caBundle`, caBundle);
        const deployed = this.createChildContext(parsed);
        const findNames = watchPolicies(deployed, settings, opts?.dependsOn);
        let unknown: readonly string[] = [];
        const reader = new VaultReader(this);
        const namespace = lookUpNamespace(this, reader, readLastUpdate(this)).path;
        const takeover = assertMountsKept(deployed, clusters).then(() =>
            deployed.guard(() => planTakeover(deployed, reader, settings, parsed.adopt ?? false)),
        );
        const passed = this.startAccessCheck(deployed, {
            args: parsed,
            // The advice for a renamed label is better than the refusal of the lock-out that it would cause.
            inputs: { settings, namespace, removals: takeover.then(({ removals }) => removals) },
            listPeople: listAdministratorGroups,
            listSettings: (stored) => (read) =>
                listSignInSettings(read, stored, settings, parsed.oidc?.clientSecret, reader.objects),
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
                const renamed = await followRenamedPolicies(
                    findNames,
                    people ? alignPeople(gates, people) : gates,
                    planned,
                );
                ({ unknown } = renamed);
                return renamed.gates;
            },
            // The cast is safe: a promise is never unknown.
            listRemovals: ({ removals }) => removals as Removal[],
        });
        const compareEdits = watchPolicyEdits(deployed, settings, opts?.dependsOn);
        reportGains(deployed, { findGains: () => passed.then(compareEdits, () => ({})) });
        const explained = passed.then(() => explainPrerequisites(deployed, reader, settings));
        // The chain creates the resources one at a time, because concurrent writes can deadlock OpenBao 2.6.
        const chain = new ResourceChain(this, waitForCheck(explained, opts?.dependsOn));
        const context: AccessContext = {
            ...deployed,
            chain,
            takeover,
            owner: resolveUrn(this.urn),
            whenValid: createInputGate(passed),
        };
        const workloads = clusters.map(
            (cluster) => [cluster.label, createWorkloads(context, cluster, namespace)] as const,
        );
        // The cast is safe: the keys are the labels and the roles of `args.workloads`.
        this.workloads = Object.fromEntries(workloads) as typeof this.workloads;
        // This does not wait for the check, so that a program can create the client from it.
        this.redirectUris = pulumi
            .output(address)
            .apply((url) => (people ? listRedirectUris(url, people.mount) : []));
        if (people && parsed.oidc) createPeople(context, people, parsed.oidc.clientSecret, this.redirectUris);
        // The record is the chain's last link, so it is only written once every other child has succeeded.
        // Only it is protected: `destroy` cannot delete what it depends on, but the program can remove a role.
        chain.add(({ dependsOn }) =>
            this.recordAccess({ after: [dependsOn].filter((last) => pulumi.Resource.isInstance(last)) }),
        );
        this.namespace = pulumi.output(namespace);
        this.registerOutputs({
            ...this.collectOutputs(),
            // Waiting here keeps the program running until the policies have been looked up.
            namespace: passed
                .then(() => {
                    report({ title: nameComponent(deployed.kind, name), unknown }, this);
                    return warnOfMissingPolicies(this, findNames, settings);
                })
                .then(() => this.namespace),
        });
    }
}
