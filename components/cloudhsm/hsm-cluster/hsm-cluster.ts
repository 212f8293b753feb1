/** Defines the HsmCluster component: a CloudHSM cluster, its HSMs, and instructions for the manual setup steps. */
import type { GetClusterResult } from "@pulumi/aws/cloudhsmv2/getCluster";
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { compareKeyStore, describeClusterAccess, readDeployedClients } from "./access";
import { createActiveResources, type BaseCluster, type ActiveCluster } from "./active";
import type { HsmClusterArgs } from "./args";
import { aws } from "./aws";
import { validateClusterCertificates } from "./certificates";
import {
    formatBackupRetentionCommand,
    formatConnectKeyStoreCommand,
    formatInitializeCommand,
    describeNextStep,
} from "./commands";
import { createClientRules, createCluster, createHsm } from "./resources";
import { checkClusterInputs } from "./inputs";
import { planCluster, type ClusterStage, type ClusterPlan } from "./plan";
import { createClusterSchema } from "./schema";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { inform, warn, warnNow } from "../../shared/pulumi/warn";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { lookUpInAws } from "../../aws/look-up-grants";
import { GateComponent } from "../../shared/gate-component";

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
        const now = new Date();
        const settings = this.parseArgs(args, createClusterSchema(name, now, args));
        const plan = planCluster(name, settings);
        for (const warning of plan.warnings) warn(warning, this);
        const { stage, signed } = plan;
        const { backupRetentionDays: retentionDays } = settings;
        const context = this.createChildContext(settings);
        const { guard } = context;
        const inputs = checkClusterInputs(context, settings, plan);
        void this.startAccessCheck(context, {
            args: settings,
            // `isValid` makes this check wait for the others, which refuse changes that would lose keys.
            inputs: {
                clients: settings.clientSecurityGroupIds,
                certificate: signed?.cluster ?? "",
                isValid: inputs.gate(true),
            },
            listSettings: () => (_read, children) => [
                compareKeyStore(children, stage === "active" && settings.customKeyStore !== undefined),
            ],
            describe: ({ clients, certificate }) =>
                describeClusterAccess(name, clients, signed && { ...signed, cluster: certificate }),
            described: ["referencedSecurityGroupId"],
            readDeployed: ({ recorded, children }) => recorded ?? readDeployedClients(name, children),
        });

        const cluster = createCluster(context, inputs.subnetIds);
        const { id: clusterId, region } = cluster;
        const securityGroupRules = createClientRules(context, settings, cluster);
        this.recordAccess({ after: [cluster, ...securityGroupRules] });
        const firstHsm = createHsm(context, { number: 1, clusterId, subnetId: inputs.getHsmSubnet(1) });
        // The certificate request exists only once the first HSM does, so during setup the lookup waits for that HSM.
        // Later it must not: the other HSMs depend on the lookup, so replacing the first HSM would show changes to all.
        const lookupId =
            stage === "active" ? clusterId : pulumi.all([clusterId, firstHsm.id]).apply(([id]) => id);
        // Query AWS, because Pulumi state only has the values from the time of creation.
        const liveCluster = withMockFallback(
            aws("cloudhsmv2/getCluster").getClusterOutput({ clusterId: lookupId }, { parent: this }),
            { clusterState: "ACTIVE", clusterCertificates: [] },
        );
        const clusterState = liveCluster.apply((live) => guard(() => this.checkCluster(name, plan, live)));
        const base: BaseCluster | undefined = signed && {
            clusterId,
            state: clusterState,
            firstHsm,
            clientRules: securityGroupRules,
            signed,
        };
        const activeResources =
            stage === "active" && base
                ? createActiveResources(context, plan, inputs, base, settings.customKeyStore)
                : undefined;

        this.stage = stage;
        this.active = activeResources?.active;
        this.clusterId = clusterId;
        this.securityGroupId = cluster.securityGroupId;
        this.hsmAddresses =
            activeResources?.active.hsmAddresses ?? firstHsm.ipAddress.apply((address) => [address]);
        this.certificateRequest = liveCluster.apply((live) => live.clusterCertificates[0]?.clusterCsr ?? "");
        this.nextStep = pulumi.all([clusterState, firstHsm.ipAddress]).apply(([awsState, address]) => {
            const step = describeNextStep({ state: awsState, stage, address });
            if (step !== undefined) inform(step, this, { isStanding: true });
            return step ?? "";
        });
        const location = pulumi.output({ clusterId, region });
        this.initializeCommand =
            stage === "signed" && signed !== undefined
                ? pulumi
                      .all([location, clusterState, pulumi.output(signed)])
                      .apply(([target, awsState, certificates]) =>
                          awsState === "UNINITIALIZED" ? formatInitializeCommand(target, certificates) : "",
                      )
                : undefined;
        this.backupRetentionCommand =
            retentionDays === undefined
                ? undefined
                : location.apply((target) => formatBackupRetentionCommand(target, retentionDays));
        this.keyStoreId = activeResources?.keyStoreId;
        this.connectKeyStoreCommand =
            this.keyStoreId &&
            pulumi.all([region, this.keyStoreId]).apply((values) => formatConnectKeyStoreCommand(...values));
        this.registerOutputs({
            stage: this.stage,
            clusterId: this.clusterId,
            securityGroupId: this.securityGroupId,
            hsmAddresses: this.hsmAddresses,
            certificateRequest: this.certificateRequest,
            nextStep: this.nextStep,
            initializeCommand: this.initializeCommand,
            backupRetentionCommand: this.backupRetentionCommand,
            keyStoreId: this.keyStoreId,
            connectKeyStoreCommand: this.connectKeyStoreCommand,
        });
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

    /** Checks the certificates against the live cluster, and returns the cluster's state. */
    private async checkCluster(name: string, plan: ClusterPlan, live: GetClusterResult): Promise<string> {
        // An unknown certificate must not make the state unknown: a preview would show the HSMs as replaced.
        const signed = await valueIfKnown(pulumi.output(plan.signed));
        if (signed === undefined) return live.clusterState;
        const [certificates] = live.clusterCertificates;
        const { failures, warnings } = validateClusterCertificates(signed, {
            now: new Date(),
            activated: plan.stage === "active",
            csr: emptyToUndefined(certificates?.clusterCsr),
            installedCertificate: emptyToUndefined(certificates?.clusterCertificate),
        });
        throwIfFailures("HsmCluster", name, failures);
        for (const warning of warnings) warnNow(warning, this);
        return live.clusterState;
    }
}

/** AWS reports a missing value as either an empty string or undefined. */
const emptyToUndefined = (text: string | undefined): string | undefined => (text === "" ? undefined : text);
