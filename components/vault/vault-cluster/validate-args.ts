/** Validates VaultCluster's arguments before any resource is declared, and fills in their defaults. */
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { DURATION_FORMAT, tryParseDuration, parseDuration } from "../../../provider/shared/duration";
import { PortcullisError } from "../../../provider/shared/errors";
import { invalidArgsError, throwIfFailures } from "../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../provider/engine/resource";
import { resolveAutopilot, type AutopilotResult } from "../../../provider/vault/initialization/autopilot";
import { getArchitecture } from "../../../provider/vault/nodes/instance-types";
import { derivePublicKeyPem, validateTlsFiles } from "../../../provider/vault/nodes/tls-files";
import type { SourcesArgs, VaultClusterArgs } from "./args";
import { validateAuditArgs } from "./audit/validate";
import { buildInitializationArgs, type ClusterInitialization } from "./initialization";
import { validateKeyArns } from "./resources/keys";
import { JOIN_TAG, validateNodeSettings, type PlannedSettings } from "./node/settings";
import { validateDownloadArchitecture, validateDownloadKind } from "./node/download-names";
import { buildUserData } from "./node/user-data";
import { isStockImage, validateStockImage } from "./defaults/ubuntu";
import { validateInstanceTypes, validateOneArchitecture } from "./placement";
import { validateZoneId } from "./resources/dns-record";
import { validateBoundary } from "../permissions-boundary";
import { getDeclaredRegion, validateSubnetChoice, validateSubnets } from "./subnets";
import { UNSUPPORTED_ARCHIVE, validateServerRelease } from "./upgrade/server-versions";
import { RELEASE_TAG, VERSION_TAG } from "./upgrade/rollout";
import { findArgTypeFailures } from "../../shared/arguments/validate-args";
import { validateSealUsers } from "./resources/seal-users";
import { validateSeal } from "./seal/rules";
import { decideSize, MAX_NODES, type Size } from "./size";
import { validateCidrs, validatePrivateCidrs } from "./resources/cidrs";

/** The cluster's configuration, derived from valid arguments. */
export interface ClusterPlan extends Size {
    readonly settings: PlannedSettings;
    readonly initialization: ClusterInitialization;
    readonly volumeSize: number;
    readonly egressCidrs: readonly string[];
    /** How long to wait for each node's replacement; undefined if the deployment does not wait for upgrades. */
    readonly nodeTimeoutMs: number | undefined;
}

/** The lifecycle hooks that hold an instance until its node has left or joined the Raft cluster. */
const HOOK_NAMES = { lifecycleHook: "leave-raft", joinHook: "join-raft" } as const;

/** The time allowed for one node's replacement. It exceeds the sum of both lifecycle hooks' timeouts. */
const DEFAULT_NODE_TIMEOUT = "45m";

const DEFAULT_VOLUME_SIZE = 20;
/** The allowed sizes in GiB: from the minimum for an operating system to the maximum of a gp3 volume. */
const VOLUME_SIZE_LIMITS = { min: 8, max: 16_384 } as const;

/** AWS allows 32 characters in load balancer and target group names, which are this name plus a suffix. */
const MAX_NAME_LENGTH = 20;

const IMAGE_OWNER_PATTERN = /^(?:[0-9]{12}|self|amazon)$/;

/** A region and ARNs of maximum length: if the user data fits EC2's size limit with these, it fits with the real ones. */
const LONGEST_ARNS = {
    region: "ap-southeast-99",
    kmsKeyArn: "arn:aws-us-gov:kms:ap-southeast-99:123456789012:key/mrk-0123456789abcdef0123456789abcdef",
    tlsSecretArn: `arn:aws-us-gov:secretsmanager:ap-southeast-99:123456789012:secret:${"n".repeat(MAX_NAME_LENGTH + 12)}-AbCdEf`,
};

/**
 * Validates the arguments, and returns the cluster's configuration.
 * @throws PortcullisError `InvalidInput` that lists every problem with its remedy
 */
export function planCluster(name: string, args: VaultClusterArgs, now: Date): ClusterPlan {
    const typeErrors = findArgTypeFailures("VaultCluster", args);
    // Drop the arguments that have the wrong type, so that the others can still be checked.
    const wellTypedArgs: Partial<VaultClusterArgs> = Object.fromEntries(
        Object.entries(args).filter(
            ([key]) => !typeErrors.some(({ property }) => property.split(/[.[]/)[0] === key),
        ),
    );
    const { clusterName, serverName, binary, subnets, instanceTypes, image } = wellTypedArgs;
    const mode = wellTypedArgs.mode === "dev" ? "development" : (wellTypedArgs.mode ?? "ha");
    const failures: CheckFailure[] = [
        ...typeErrors,
        ...validateName(name),
        ...validateNodeSettings({ clusterName, serverName, binary }),
        ...validateBinary(wellTypedArgs),
        ...validateSubnetChoice(args),
        ...validateSubnets(mode, wellTypedArgs),
        ...(instanceTypes === undefined ? [] : validateInstanceTypes(mode, instanceTypes)),
        ...validateSources("clients", wellTypedArgs.clients),
        ...validateSources("telemetry", args.telemetry),
        ...validateCidrs("egressCidrs", args.egressCidrs ?? []),
        ...(image === args.image ? validateImage(wellTypedArgs) : []),
        ...validateZoneId(wellTypedArgs.privateZoneId),
        ...validateBoundary(wellTypedArgs.permissionsBoundary),
        ...validateVolumeSize(args.volumeSize),
        ...validateKeyArns(wellTypedArgs, getDeclaredRegion(subnets)),
        ...validateNodeTimeout(wellTypedArgs.upgrades?.nodeTimeout),
        ...validateSeal(wellTypedArgs),
        ...validateSealUsers(args.sealUsers ?? []),
        ...validateAuditArgs(wellTypedArgs, getDeclaredRegion(subnets)),
        ...validateTags(args.tags),
        ...validateTlsIfKnown(wellTypedArgs, now),
    ];
    const sizeDecision = decideSize({ ...args, mode });
    // If the size is invalid, check autopilot against the largest cluster, to avoid follow-on errors.
    const nodes = sizeDecision.accepted ? sizeDecision.size.nodes : MAX_NODES;
    if (!sizeDecision.accepted) failures.push(...sizeDecision.failures);
    failures.push(...listAutopilotFailures(resolveAutopilot(nodes, wellTypedArgs.autopilot)));
    if (failures.length > 0 || !sizeDecision.accepted) throw invalidArgsError("VaultCluster", name, failures);
    const settings = buildNodeSettings(name, args, sizeDecision.size);
    throwIfFailures("VaultCluster", name, validateUserData(settings));
    const { wait = true, nodeTimeout = DEFAULT_NODE_TIMEOUT } = args.upgrades ?? {};
    return {
        ...sizeDecision.size,
        nodeTimeoutMs: wait ? parseDuration(nodeTimeout) : undefined,
        settings,
        initialization: buildInitializationArgs(settings, args.autopilot),
        volumeSize: args.volumeSize ?? DEFAULT_VOLUME_SIZE,
        egressCidrs: args.egressCidrs ?? ["0.0.0.0/0"],
    };
}

function buildNodeSettings(name: string, args: VaultClusterArgs, { nodes }: Size): PlannedSettings {
    return {
        product: args.product ?? "openbao",
        // Sort the keys, so that their order in the user's program does not change the user data.
        binary: JSON.parse(canonicalJson(args.binary)) as VaultClusterArgs["binary"],
        clusterName: args.clusterName ?? name,
        nodes,
        serverName: args.serverName,
        ...HOOK_NAMES,
        // Replacing a development cluster's single node would lose its data.
        rolling: nodes > 1 && (args.upgrades?.rolling ?? true),
        telemetry: args.telemetry !== undefined,
        ...(args.ui === true && { ui: true }),
    };
}

/** Checks the component's name, which is part of AWS resource names even if `clusterName` is set. */
function validateName(name: string): readonly CheckFailure[] {
    if (/^(?:internal|sg)(?:-|$)/.test(name)) {
        const reason =
            'AWS does not allow load balancer names that begin with "internal-" or security group names that begin with "sg-", and both begin with the component\'s name. Use another name.';
        return [{ property: "name", reason }];
    }
    if (name.length <= MAX_NAME_LENGTH && validateNodeSettings({ clusterName: name }).length === 0) return [];
    const reason = `Load balancer names on AWS allow only letters, digits and hyphens, and leave ${MAX_NAME_LENGTH} characters for the component's name. Use a shorter or simpler one.`;
    return [{ property: "name", reason }];
}

/** Checks the product and its binary. The binary's digest and actual version can only be checked by a booting node. */
function validateBinary({ product = "openbao", binary }: Partial<VaultClusterArgs>): readonly CheckFailure[] {
    const products: readonly string[] = ["openbao", "vault"];
    if (!products.includes(product)) return [{ property: "product", reason: 'Give "openbao" or "vault".' }];
    if (binary === undefined) return [];
    if ("url" in binary && UNSUPPORTED_ARCHIVE.test(binary.url)) {
        const reason =
            "Nodes can only unpack .zip, .tar.gz and .tgz. Use one of these formats, or the uncompressed executable.";
        return [{ property: "binary.url", reason }];
    }
    return [...validateDownloadKind(product, binary), ...validateServerRelease(product, binary)];
}

function validateSources(property: "clients" | "telemetry", sources?: SourcesArgs): readonly CheckFailure[] {
    if (sources === undefined) return [];
    const { cidrs = [], securityGroups = {} } = sources;
    if (cidrs.length === 0 && Object.keys(securityGroups).length === 0) {
        const reason = "Must not be empty: nobody could connect. Give cidrs or securityGroups.";
        return [{ property, reason }];
    }
    const failures = validatePrivateCidrs(`${property}.cidrs`, cidrs);
    const groupIds = Object.values(securityGroups).filter((id) => typeof id === "string");
    if (new Set(groupIds).size === groupIds.length) return failures;
    const reason = "Contains a duplicate. List each only once.";
    return [...failures, { property: `${property}.securityGroups`, reason }];
}

function validateImage({
    image,
    binary,
    instanceTypes = [],
}: Partial<VaultClusterArgs>): readonly CheckFailure[] {
    if (isStockImage(image))
        return [...validateStockImage(image, binary), ...validateOneArchitecture(instanceTypes)];
    if ("serial" in image)
        return [{ property: "image.serial", reason: "It belongs to { ubuntu, serial }. Leave it out." }];
    const [type] = instanceTypes;
    const declared = typeof type === "string" ? getArchitecture(type) : undefined;
    const architecture = "id" in image ? declared : (image.architecture ?? "x86_64");
    const failures = binary && architecture ? [...validateDownloadArchitecture(binary, architecture)] : [];
    if ("id" in image) return failures;
    if (!IMAGE_OWNER_PATTERN.test(image.owner)) {
        failures.push({
            property: "image.owner",
            reason: 'Anyone can publish an image under any name, so the owner is required. Give the account id of 12 digits, "self" or "amazon".',
        });
    }
    if (/^[*?]*$/.test(image.name)) {
        failures.push({
            property: "image.name",
            reason: "It matches every image of the owner. Give the image's name, or the part of the name that stays the same.",
        });
    }
    return failures;
}

function validateVolumeSize(size = DEFAULT_VOLUME_SIZE): readonly CheckFailure[] {
    const { min, max } = VOLUME_SIZE_LIMITS;
    if (Number.isInteger(size) && size >= min && size <= max) return [];
    return [{ property: "volumeSize", reason: `Give a whole number of GiB from ${min} to ${max}.` }];
}

function validateNodeTimeout(timeout = DEFAULT_NODE_TIMEOUT): readonly CheckFailure[] {
    if (tryParseDuration(timeout) !== undefined) return [];
    return [{ property: "upgrades.nodeTimeout", reason: `Give ${DURATION_FORMAT}.` }];
}

function validateTags(tags: VaultClusterArgs["tags"] = {}): readonly CheckFailure[] {
    return Object.keys(tags)
        .filter((key) => ["Name", JOIN_TAG, RELEASE_TAG, VERSION_TAG].includes(key) || key.startsWith("aws:"))
        .map((key) => ({
            property: `tags["${key}"]`,
            reason: key.startsWith("aws:")
                ? "AWS reserves tags that begin with aws:. Choose another name."
                : "The component sets this tag itself. Choose another name.",
        }));
}

/** Checks the TLS files if they are plain strings. The `TlsFilesCheck` resource checks Pulumi outputs later. */
function validateTlsIfKnown(
    { tls, serverName }: Partial<VaultClusterArgs>,
    now: Date,
): readonly CheckFailure[] {
    if (tls === undefined || serverName === undefined) return [];
    const { certificate, privateKey, authorities } = tls;
    if (typeof certificate !== "string" || typeof authorities !== "string") return [];
    if (typeof privateKey !== "string") return [];
    const publicKey = derivePublicKeyPem(privateKey);
    const failures = validateTlsFiles({ serverName, certificate, publicKey, authorities }, now);
    return failures.map((failure) => ({ ...failure, property: `tls.${failure.property}` }));
}

function listAutopilotFailures(decision: AutopilotResult): readonly CheckFailure[] {
    const failures = decision.accepted ? [] : decision.failures;
    return failures.map((failure) => ({ ...failure, property: `autopilot.${failure.property}` }));
}

function validateUserData(settings: PlannedSettings): readonly CheckFailure[] {
    try {
        buildUserData({ ...settings, ...LONGEST_ARNS });
        return [];
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        return [{ property: error.property ?? "user data", reason: error.message }];
    }
}
