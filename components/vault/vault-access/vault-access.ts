/** Defines the VaultAccess component: how people and Kubernetes workloads sign in to Vault without a stored secret. */
import * as pulumi from "@pulumi/pulumi";
import { UNKNOWN } from "../../../provider/engine/resource";
import { checkAccess } from "../../shared/access/check-access";
import { validateArgs } from "../../shared/arguments/validate-args";
import { ResourceChain, waitForCheck } from "../../shared/chain";
import { buildComponentOptions } from "../../shared/component-options";
import { createInputGate } from "../../shared/guard";
import { createDeployedContext } from "../../shared/labels";
import { resolveUrn } from "../../shared/last-outputs";
import { readLastUpdate } from "../vault-pki/last-update";
import { VaultLookups } from "../vault-pki/lookups";
import { lookUpNamespace } from "../vault-pki/namespace";
import { loadVault } from "../vault-pki/vault";
import { assumeNoSecondFactor, describeGates } from "./access";
import type { VaultAccessArgs, WorkloadsByLabel } from "./args";
import type { AccessContext } from "./auth-mount";
import { warnOfFixedKeys } from "./eks";
import { createPeople, listRedirectUris } from "./people";
import type { PlannedSettings } from "./planned";
import { assertMountsKept } from "./renamed-clusters";
import { resolveAccessSettings } from "./settings";
import { Takeover } from "./takeover";
import { validatePlainArgs, validateSettings } from "./validation";
import { createWorkloads, type DeclaredWorkloads, type WorkloadsAccess } from "./workloads";

/**
 * Sign-in to Vault or OpenBao without long-lived secrets: people by OpenID Connect, with policies by group, and
 * Kubernetes workloads by the tokens of their service accounts. It writes no policies, and leaves the administrators'
 * certificates as they are: they are the way back in.
 */
export class VaultAccess<Workloads extends WorkloadsByLabel = WorkloadsByLabel>
    extends pulumi.ComponentResource
{
    /** The redirect URIs that the identity provider's client must accept. Empty without `oidc`. */
    public readonly redirectUris: pulumi.Output<string[]>;
    /** How each cluster's service accounts sign in, by the cluster's label. */
    public readonly workloads: Record<string, WorkloadsAccess> & DeclaredWorkloads<Workloads>;
    /** The Vault namespace of the auth methods, or "" for the root. */
    public readonly namespace: pulumi.Output<string>;

    constructor(name: string, args: VaultAccessArgs<Workloads>, opts?: pulumi.ComponentResourceOptions) {
        super("portcullis:index:VaultAccess", name, {}, buildComponentOptions(name, opts));
        args = validateArgs(this, "VaultAccess", name, args, (normalized) => {
            validatePlainArgs(name, normalized);
        });
        loadVault("VaultAccess");
        const settings = resolveAccessSettings(args);
        const { address, people, clusters } = settings;
        for (const cluster of clusters) warnOfFixedKeys(cluster, this);
        const deployed = createDeployedContext(this, "VaultAccess", name, opts);
        const lookups = new VaultLookups(this);
        const namespace = lookUpNamespace(this, lookups, readLastUpdate(this)).path;
        const protection = (args.deletionProtection ?? true) ? { protect: true as const } : {};
        const mountsKept = assertMountsKept(deployed, clusters);
        const check = checkAccess(
            { ...deployed, parent: this, protection },
            {
                args,
                // The advice for a renamed label is better than the refusal of the lock-out that it would cause.
                inputs: { settings, namespace: mountsKept.then(() => namespace) },
                describe: (inputs) => {
                    // The cast is safe: only the settings' inputs can be unknown.
                    const planned = inputs.settings as PlannedSettings;
                    const path = inputs.namespace === UNKNOWN ? "" : inputs.namespace;
                    validateSettings(name, planned, path);
                    return { gates: describeGates(name, planned, path), expiries: [] };
                },
                // Every finished deployment has a record. Correcting a first one that failed is no lock-out.
                readDeployed: () => [],
                ...(people?.mfa && { reviseDeployed: assumeNoSecondFactor }),
            },
        );
        // The chain creates the resources one at a time, because concurrent writes can deadlock OpenBao 2.6.
        const chain = new ResourceChain(this, waitForCheck(check.passed, opts?.dependsOn));
        const context: AccessContext = {
            ...deployed,
            chain,
            takeover: new Takeover(this, lookups, deployed.readChildren, args.adopt ?? false),
            owner: resolveUrn(this.urn),
            whenValid: createInputGate(check.passed),
        };
        const workloads = clusters.map(
            (cluster) => [cluster.label, createWorkloads(context, cluster)] as const,
        );
        // The cast is safe: the keys are the labels and the roles of `args.workloads`.
        this.workloads = Object.fromEntries(workloads) as typeof this.workloads;
        // This does not wait for the check, so that a program can create the client from it.
        this.redirectUris = pulumi
            .output(address)
            .apply((url) => deployed.guard(() => (people ? listRedirectUris(url, people.mount) : [])));
        if (people && args.oidc) createPeople(context, people, args.oidc.clientSecret, this.redirectUris);
        // The record is the chain's last link, so it is only written once every other child has succeeded.
        // Only it is protected: `destroy` cannot delete what it depends on, but the program can remove a role.
        chain.add(({ dependsOn }) =>
            check.record([dependsOn].filter((last) => pulumi.Resource.isInstance(last))),
        );
        this.namespace = pulumi.output(namespace);
        this.registerOutputs({
            redirectUris: this.redirectUris,
            workloads: this.workloads,
            namespace: this.namespace,
        });
    }
}
