/** Defines the HsmCluster component: a CloudHSM cluster, its HSMs, and instructions for the manual setup steps. */
import type { Cluster } from "@pulumi/aws/cloudhsmv2/cluster";
import type { GetClusterResult } from "@pulumi/aws/cloudhsmv2/getCluster";
import * as pulumi from "@pulumi/pulumi";
import type { Hsm } from "@pulumi/aws/cloudhsmv2/hsm";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { compareKeyStore, describeClusterAccess, readDeployedClients } from "./access";
import { createActiveResources, type BaseCluster, type ActiveCluster } from "./active";
import type { HsmClusterArgs } from "./args";
import { aws } from "./aws";
import { validateClusterCertificates } from "./certificates";
import { formatInitializeCommand, describeNextStep } from "./commands";
import { createClientRules, createCluster, createHsm } from "./resources";
import { checkClusterInputs, type HsmContext } from "./inputs";
import { planCluster, type ClusterStage } from "./plan";
import { createClusterSchema } from "./schema";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { inform, warn, warnNow } from "../../shared/pulumi/warn";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { lookUpInAws } from "../../aws/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import type { Context } from "../../shared/children/context";

/**
 * A CloudHSM cluster in FIPS mode, with HSMs in several zones. AWS requires people to initialise and activate a cluster by hand,
 * and so does this component: it outputs the cluster's CSR, checks the signed certificates in the preview, shows
 * the next step with its exact command, and declares everything that needs an active cluster only once AWS reports it as active.
 *
 * It was tested against a fake AWS, never on AWS itself.
 */
export class HsmCluster extends GateComponent {
    /**
     * The setup stage: "requested" until the argument `signed` is set, "signed" until `activated` is set, then
     * "active". This is a plain string, not a Pulumi output.
     */
    public readonly stage: ClusterStage;
    /** The cluster's ID, such as "cluster-abcdefg2345". */
    public readonly clusterId: pulumi.Output<string>;
    /** The ID of the security group that AWS created for the cluster. */
    public readonly securityGroupId: pulumi.Output<string>;
    /** The IP addresses of the HSMs, in order. */
    public readonly hsmAddresses: pulumi.Output<string[]>;
    /** The CSR for your CA to sign, PEM. Empty once the cluster is initialised. */
    public readonly certificateRequest: pulumi.Output<string>;
    /** What to do next, with the commands. Empty when nothing is left to do. */
    public readonly nextStep: pulumi.Output<string>;
    /** The command that uploads the certificates. Undefined without `signed`, and empty once the command has run. */
    public readonly initializeCommand: pulumi.Output<string> | undefined;
    /** The command that applies `backupRetentionDays`, if that is set. Pulumi's AWS provider cannot apply it. */
    public readonly backupRetentionCommand: pulumi.Output<string> | undefined;
    /** The key store's ID, such as "cks-…". Undefined until there is one. */
    public readonly keyStoreId: pulumi.Output<string> | undefined;
    /** The command that connects the key store, if there is one. Pulumi's AWS provider cannot connect it. */
    public readonly connectKeyStoreCommand: pulumi.Output<string> | undefined;
    private readonly active: ActiveCluster | undefined;

    /** @throws PortcullisError InvalidInput with every problem in the arguments, each with its remedy */
    constructor(name: string, args: HsmClusterArgs, opts?: pulumi.ComponentResourceOptions) {
        super({ type: "portcullis:index:HsmCluster", services: { aws: lookUpInAws } }, name, opts);
        const settings = this.parseArgs(args, createClusterSchema(name, new Date(), args));
        const plan = planCluster(name, settings);
        for (const warning of plan.warnings) warn(warning, this);
        const context = checkClusterInputs(this.createChildContext(settings), settings, plan);
        this.checkClients(context);
        const cluster = createCluster(context);
        const clientRules = createClientRules(context, cluster);
        this.recordAccess({ after: [cluster, ...clientRules] });
        const firstHsm = createHsm(context, 1, cluster.id);
        const { state, certificateRequest } = lookUpCluster(context, cluster, firstHsm);
        const base = { cluster, state, firstHsm, clientRules };
        const { active, keyStoreId } = createActiveResources(context, base);
        const steps = describeManualSteps(context, base, keyStoreId);

        this.stage = plan.stage;
        this.active = active;
        this.clusterId = cluster.id;
        this.securityGroupId = cluster.securityGroupId;
        this.hsmAddresses = active?.hsmAddresses ?? pulumi.output([firstHsm.ipAddress]);
        this.certificateRequest = certificateRequest;
        this.keyStoreId = keyStoreId;
        this.nextStep = steps.next;
        this.initializeCommand = steps.initialize;
        this.backupRetentionCommand = steps.setRetention;
        this.connectKeyStoreCommand = steps.connectKeyStore;
        this.registerOutputs({ ...this.collectOutputs(), active: undefined });
    }

    /**
     * Declares resources that need an active cluster. The callback runs immediately, but only if `activated` is set.
     * Resources that it creates from the cluster's ID wait for all HSMs and client rules, and are only created if AWS
     * also reports the cluster as active.
     *
     * @returns the callback's result, or undefined if it did not run
     */
    public whenActive<T>(declare: (cluster: ActiveCluster) => T): T | undefined {
        return this.active === undefined ? undefined : declare(this.active);
    }

    private checkClients(context: HsmContext & Omit<Context, "tags">): void {
        const { name, settings, gate } = context;
        const { stage, signed } = context.plan;
        void this.startAccessCheck(context, {
            args: settings,
            // `isValid` makes this check wait for the others, which refuse changes that would lose keys.
            inputs: {
                clients: settings.clientSecurityGroupIds,
                certificate: signed?.cluster ?? "",
                isValid: gate(true),
            },
            listSettings: () => (_read, children) => [
                compareKeyStore(children, stage === "active" && settings.customKeyStore !== undefined),
            ],
            describe: ({ clients, certificate }) =>
                describeClusterAccess(name, clients, signed && { ...signed, cluster: certificate }),
            described: ["referencedSecurityGroupId"],
            readDeployed: ({ recorded, children }) => recorded ?? readDeployedClients(name, children),
        });
    }
}

/** Asks AWS, because Pulumi's state only has the values from the time of creation. */
function lookUpCluster(context: HsmContext, cluster: Cluster, firstHsm: Hsm) {
    const { plan, parent, guard } = context;
    // The certificate request exists only once the first HSM does, so during setup the lookup waits for that HSM.
    // Later it must not: the other HSMs depend on the lookup, so replacing the first HSM would show changes to all.
    const clusterId =
        plan.stage === "active" ? cluster.id : pulumi.all([cluster.id, firstHsm.id]).apply(([id]) => id);
    const lookup = aws("cloudhsmv2/getCluster").getClusterOutput({ clusterId }, { parent });
    const live = withMockFallback(lookup, { clusterState: "ACTIVE", clusterCertificates: [] });
    return {
        state: live.apply((found) => guard(() => checkCertificates(context, found))),
        certificateRequest: live.apply((found) => found.clusterCertificates[0]?.clusterCsr ?? ""),
    };
}

/** Checks the certificates against the live cluster, and returns the cluster's state. */
async function checkCertificates(
    { name, parent, plan }: HsmContext,
    live: GetClusterResult,
): Promise<string> {
    // An unknown certificate must not make the state unknown: a preview would show the HSMs as replaced.
    const signed = await valueIfKnown(pulumi.output(plan.signed));
    if (signed === undefined) return live.clusterState;
    const [certificates] = live.clusterCertificates;
    const { failures, warnings } = validateClusterCertificates(signed, {
        now: new Date(),
        activated: plan.stage === "active",
        // AWS reports a missing value as either an empty string or undefined.
        csr: certificates?.clusterCsr || undefined,
        installedCertificate: certificates?.clusterCertificate || undefined,
    });
    throwIfFailures("HsmCluster", name, failures);
    for (const warning of warnings) warnNow(warning, parent);
    return live.clusterState;
}

/** Prints the next step, and returns it with the commands that people have to run. */
function describeManualSteps(context: HsmContext, base: BaseCluster, keyStoreId?: pulumi.Output<string>) {
    const { stage, signed } = context.plan;
    const { cluster, state, firstHsm } = base;
    const days = context.settings.backupRetentionDays;
    const next = pulumi.all([state, firstHsm.ipAddress]).apply(([awsState, address]) => {
        const step = describeNextStep({ state: awsState, stage, address });
        if (step !== undefined) inform(step, context.parent, { isStanding: true });
        return step ?? "";
    });
    const flags = pulumi.interpolate`--region ${cluster.region} --cluster-id ${cluster.id}`;
    const toUpload = stage === "signed" ? signed : undefined;
    const initialize =
        toUpload &&
        pulumi
            .all([flags, state, pulumi.output(toUpload)])
            .apply((known) => formatInitializeCommand(...known));
    const setRetention =
        days === undefined
            ? undefined
            : pulumi.interpolate`aws cloudhsmv2 modify-cluster ${flags} --backup-retention-policy Type=DAYS,Value=${days}`;
    const connectKeyStore =
        keyStoreId &&
        pulumi.interpolate`aws kms connect-custom-key-store --region ${cluster.region} --custom-key-store-id ${keyStoreId}`;
    return { next, initialize, setRetention, connectKeyStore };
}
