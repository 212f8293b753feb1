/** Declares the HsmCluster resources that need an active cluster: the additional HSMs and the KMS custom key store. */
import type { Cluster } from "@pulumi/aws/cloudhsmv2/cluster";
import type { Hsm } from "@pulumi/aws/cloudhsmv2/hsm";
import * as pulumi from "@pulumi/pulumi";
import { PortcullisError } from "../../../provider/shared/errors";
import { aws } from "./aws";
import { isActive } from "./commands";
import { createHsm } from "./resources";
import { SentPassword } from "./sent-password";
import { spellArgument } from "../../../provider/shared/text/naming";
import type { HsmContext } from "./inputs";

/** An active cluster. What uses its outputs waits for all HSMs and for the rules that admit clients. */
export interface ActiveCluster {
    /** The cluster's ID, such as "cluster-abcdefg2345". */
    readonly clusterId: pulumi.Output<string>;
    /** The IP addresses of the HSMs, in order. */
    readonly hsmAddresses: pulumi.Output<string[]>;
    /** The CA chain that clients need as `customerCA.crt`, PEM. */
    readonly issuer: string;
}

/** The cluster and its first HSM, which are declared before activation. */
export interface BaseCluster {
    readonly cluster: Cluster;
    /** The state that AWS reports, such as "ACTIVE". */
    readonly state: pulumi.Output<string>;
    readonly firstHsm: Hsm;
    readonly clientRules: readonly pulumi.Resource[];
}

/** Creates nothing until the program sets `activated`. */
export function createActiveResources(
    context: HsmContext,
    { cluster, state, firstHsm, clientRules }: BaseCluster,
) {
    const { stage, signed, hsmCount } = context.plan;
    if (stage !== "active" || signed === undefined) return {};
    // This ID resolves only if the cluster is active. Otherwise `guard` fails the deployment.
    const clusterId = pulumi
        .all([cluster.id, state])
        .apply(([id, currentState]) => context.guard(() => requireActive(context.name, id, currentState)));
    const createFurtherHsm = (_: unknown, index: number) => createHsm(context, index + 2, clusterId);
    const hsms = [firstHsm, ...Array.from({ length: hsmCount - 1 }, createFurtherHsm)];
    // AWS does not copy a new user to an HSM that is still joining. Unlike an ID, a URN is known in a preview.
    // The key store is left out, because it needs a user that `whenActive` may create.
    const readyId = pulumi
        .all([clusterId, pulumi.all([...hsms, ...clientRules].map(({ urn }) => urn))])
        .apply(([id]) => id);
    const hsmAddresses = pulumi
        .all([readyId, ...hsms.map(({ ipAddress }) => ipAddress)])
        .apply(([, ...addresses]) => addresses);
    const active: ActiveCluster = { clusterId: readyId, hsmAddresses, issuer: signed.authority };
    const keyStore = createKeyStore(context, clusterId, signed.authority, hsms);
    // If the cluster is inactive, `keyStore.id` never resolves. Including `clusterId` makes this output fail instead.
    const keyStoreId = keyStore && pulumi.all([clusterId, keyStore.id]).apply(([, id]) => id);
    return { active, keyStoreId };
}

/** Returns the cluster ID, or throws `InvalidInput` if the cluster was not activated. */
function requireActive(name: string, clusterId: string, state: string): string {
    if (isActive(state)) return clusterId;
    throw new PortcullisError({
        code: "InvalidInput",
        property: "activated",
        problem: `HsmCluster "${name}" has activated: true, but AWS reports the state ${state} for ${clusterId}. Nothing that needs an active cluster was created.`,
        remedy: `Remove activated, deploy again, and follow the output ${spellArgument("nextStep")}.`,
    });
}

/** @param hsms dependencies of the key store, since KMS requires two running HSMs */
function createKeyStore(context: HsmContext, clusterId: pulumi.Output<string>, issuer: string, hsms: Hsm[]) {
    const { name, parent, protection, settings, plan, gate } = context;
    if (settings.customKeyStore === undefined) return undefined;
    const keyStore = new (aws("kms/customKeyStore").CustomKeyStore)(
        `${name}-key-store`,
        {
            customKeyStoreName: plan.keyStoreName ?? "",
            customKeyStoreType: "AWS_CLOUDHSM",
            cloudHsmClusterId: clusterId,
            trustAnchorCertificate: issuer,
            keyStorePassword: pulumi.secret(gate(settings.customKeyStore.password)),
        },
        { parent, ...protection, dependsOn: hsms, additionalSecretOutputs: ["keyStorePassword"] },
    );
    // Records the password once KMS has accepted it, so that a later run can detect a failed password update.
    new SentPassword(context, keyStore);
    return keyStore;
}
