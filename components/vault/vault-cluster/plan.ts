/** Derives a cluster's size and its nodes' settings from VaultCluster's checked arguments. */
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { parseDuration } from "../../../provider/shared/duration";
import { collectFailures, throwIfFailures } from "../../../provider/shared/invalid-args";
import { sendsAuditLog } from "./audit/schema";
import { buildInitializationArgs, type ClusterInitialization } from "./initialization";
import { getNodePaths, type PlannedSettings } from "./node/settings";
import { buildUserData } from "./node/user-data";
import { MAX_NAME_LENGTH, type ClusterSettings } from "./schema";
import { decideSize, type Size } from "./size";

/** The cluster's configuration, derived from valid arguments. */
export interface ClusterPlan extends Size {
    readonly settings: PlannedSettings;
    readonly initialization: ClusterInitialization;
    readonly volumeSize: number;
    /** How long to wait for each node's replacement; undefined if the deployment does not wait for upgrades. */
    readonly nodeTimeoutMs: number | undefined;
}

/** The lifecycle hooks that hold an instance until its node has left or joined the Raft cluster. */
const HOOK_NAMES = { lifecycleHook: "leave-raft", joinHook: "join-raft" } as const;

/** A region and ARNs of maximum length: if the user data fits EC2's size limit with these, it fits with the real ones. */
const LONGEST_ARNS = {
    region: "ap-southeast-99",
    kmsKeyArn: "arn:aws-us-gov:kms:ap-southeast-99:123456789012:key/mrk-0123456789abcdef0123456789abcdef",
    tlsSecretArn: `arn:aws-us-gov:secretsmanager:ap-southeast-99:123456789012:secret:${"n".repeat(MAX_NAME_LENGTH + 12)}-AbCdEf`,
};

/** @throws PortcullisError `InvalidInput` if the settings do not fit into the nodes' user data */
export function planCluster(name: string, args: ClusterSettings): ClusterPlan {
    const size = decideSize(args);
    const settings = buildNodeSettings(name, args, size);
    const audit = { logGroup: `${name}-audit-0a1b2c3`, file: getNodePaths(settings).audit };
    const complete = { ...settings, ...LONGEST_ARNS, ...(sendsAuditLog(args) && { audit }) };
    const failures = collectFailures(() => buildUserData(complete));
    throwIfFailures("VaultCluster", name, failures);
    return {
        ...size,
        nodeTimeoutMs: args.upgrades.wait ? parseDuration(args.upgrades.nodeTimeout) : undefined,
        settings,
        initialization: buildInitializationArgs(settings, args.autopilot),
        volumeSize: args.volumeSize,
    };
}

function buildNodeSettings(name: string, args: ClusterSettings, { nodes }: Size): PlannedSettings {
    return {
        product: args.product,
        // Sort the keys, so that their order in the user's program does not change the user data.
        binary: JSON.parse(canonicalJson(args.binary)) as PlannedSettings["binary"],
        clusterName: args.clusterName ?? name,
        nodes,
        serverName: args.serverName,
        ...HOOK_NAMES,
        // Replacing a development cluster's single node would lose its data.
        rolling: nodes > 1 && args.upgrades.rolling,
        telemetry: args.telemetry !== undefined,
        ...(args.ui === true && { ui: true }),
    };
}
