/** Applies the defaults of VaultBackup's `drill` argument, which schedules test restores, and validates it. */
import { tryParseDuration } from "../../../../provider/shared/duration";
import { PortcullisError } from "../../../../provider/shared/errors";
import { findImageProblem } from "../../../kubernetes/api/image";
import { parseRange } from "../../../../provider/shared/ranges";
import type { CheckFailure } from "../../../../provider/engine/resource";
import type { BackupAlertsArgs, DrillArgs, VaultBackupArgs } from "../args";
import { validateBackupAuth } from "./auth";
import { validateDrillSealPlugin } from "./drill-server";
import { MAX_BUCKET_NAME_WITH_DRILL } from "../storage/identity";
import { parseMebibytes } from "./resources";
import { passesIfKnown, singleFailure } from "../rules";
import { validateAlertAge, resolveAlertAgeSeconds, validateTimeout, validateSchedule } from "../schedules";

/** The drill's arguments that cannot be Pulumi outputs, with their defaults applied. */
export interface DrillSettings {
    readonly image: string;
    /** The plugin with which the restored server unseals through KMS, if the server needs one. */
    readonly sealPlugin: DrillArgs["sealPlugin"];
    readonly schedule: string;
    readonly timeoutSeconds: number;
    readonly memory: string;
    readonly storage: string;
    /** The networks that the drill may reach over HTTPS. Undefined allows every address. */
    readonly egressCidrs: readonly string[] | undefined;
    /** Whether the user confirms that the restored server can reach only S3, STS and KMS. */
    readonly isolated: boolean;
    /** Age of the last successful drill above which an alert fires. */
    readonly maxAgeSeconds: number;
}

const MIN_MEBIBYTES = { memory: 512, storage: 1_024 } as const;

/** Applies the defaults. The result is only meaningful if the arguments are valid. */
export function resolveDrillSettings(args: DrillArgs, alerts: BackupAlertsArgs = {}): DrillSettings {
    const { schedule = "37 2 * * sun", timeout = "2h", memory = "1Gi", storage = "8Gi" } = args;
    const timeoutMs = tryParseDuration(timeout) ?? 0;
    return {
        image: args.image ?? "",
        sealPlugin: args.sealPlugin,
        schedule,
        timeoutSeconds: timeoutMs / 1_000,
        memory,
        storage,
        egressCidrs: args.egressCidrs,
        isolated: args.isolated ?? false,
        maxAgeSeconds: resolveAlertAgeSeconds(alerts.maxDrillAge, schedule, timeoutMs),
    };
}

/** Validates the arguments that cannot be Pulumi outputs. */
export function validateDrillSettings(
    args: DrillArgs,
    { bucketName, alerts = {} }: Pick<VaultBackupArgs, "bucketName" | "alerts">,
): readonly CheckFailure[] {
    const settings = resolveDrillSettings(args, alerts);
    const timeoutMs = settings.timeoutSeconds * 1_000;
    const failures: CheckFailure[] = [
        ...validateSchedule("drill.schedule", settings.schedule),
        ...validateTimeout("drill.timeout", args.timeout, "2h"),
        ...validateAlertAge("alerts.maxDrillAge", alerts.maxDrillAge, settings.schedule, timeoutMs),
        ...(["memory", "storage"] as const).flatMap((field) => validateSize(field, settings[field])),
        ...validateEgress(settings),
        ...validateDrillSealPlugin(args),
    ];
    const imageProblem = findImageProblem(settings.image);
    if (imageProblem !== undefined) failures.push({ property: "drill.image", reason: imageProblem });
    if (bucketName.length > MAX_BUCKET_NAME_WITH_DRILL) {
        failures.push({
            property: "bucketName",
            reason: `Too long: the drill's role is named after the bucket, and IAM limits the length of names. Use at most ${MAX_BUCKET_NAME_WITH_DRILL} characters.`,
        });
    }
    return failures;
}

/** Validates the arguments that may be Pulumi outputs. */
export function validateDrillInputs({ seal, auth }: DrillArgs): readonly CheckFailure[] {
    const hasUsableMethods = Object.keys(auth).every((method) => ["jwt", "appRole"].includes(method));
    const reason =
        "A restored server cannot reach a Kubernetes cluster to verify tokens. Use jwt or appRole.";
    const failures = hasUsableMethods
        ? [...validateBackupAuth(auth, "drill.auth")]
        : [{ property: "drill.auth", reason }];
    if (!passesIfKnown(seal.kmsKeyArn, (arn) => parseKmsKeyRegion(arn) !== "")) {
        failures.push({
            property: "drill.seal.kmsKeyArn",
            reason: 'Not the ARN of a KMS key. Use the full form "arn:aws:kms:eu-west-3:123456789012:key/…", with the key that unseals the cluster, not the one that encrypts the snapshots.',
        });
    }
    return failures;
}

const KMS_KEY_ARN = /^arn:aws[a-z-]*:kms:([a-z]{2,4}(?:-[a-z]+)+-[0-9]{1,2}):[0-9]{12}:key\/[A-Za-z0-9-]+$/;

/** Returns the region in a KMS key's ARN, or "" if the text is not such an ARN. */
export function parseKmsKeyRegion(kmsKeyArn: string): string {
    return KMS_KEY_ARN.exec(kmsKeyArn)?.[1] ?? "";
}

function validateSize(field: keyof typeof MIN_MEBIBYTES, size: string): readonly CheckFailure[] {
    if (parseMebibytes(size) >= MIN_MEBIBYTES[field]) return [];
    const example = field === "memory" ? '"1Gi"' : '"8Gi"';
    return singleFailure(
        `drill.${field}`,
        `Give a whole number of Mi or Gi, at least ${MIN_MEBIBYTES[field]}Mi, for example ${example}.`,
    );
}

function validateEgress({ egressCidrs, isolated }: DrillSettings): readonly CheckFailure[] {
    if (egressCidrs === undefined) {
        if (!isolated) return [];
        return singleFailure(
            "drill.isolated",
            'The drill\'s NetworkPolicy allows HTTPS to every address, so the restored server could still revoke leases at clouds. Set egressCidrs to the networks of the S3, STS and KMS endpoints, or to ["0.0.0.0/0"] if something else restricts the drill to those.',
        );
    }
    const property = "drill.egressCidrs";
    if (egressCidrs.length === 0) {
        return singleFailure(
            property,
            "Must not be empty: the job could not reach any snapshot. Leave it out, or give networks.",
        );
    }
    return egressCidrs.flatMap((cidr, index) =>
        isCanonicalCidr(cidr)
            ? []
            : singleFailure(
                  `${property}[${index}]`,
                  `Invalid network ${JSON.stringify(cidr)}. Use the form "10.0.0.0/16", with the network's first address before the slash.`,
              ),
    );
}

/** Checks that Kubernetes accepts the CIDR: it has a prefix length, no host bits, and is not IPv4-mapped IPv6. */
function isCanonicalCidr(cidr: unknown): boolean {
    if (typeof cidr !== "string" || !cidr.includes("/")) return false;
    try {
        const { family, first } = parseRange(cidr);
        const address = cidr.slice(0, cidr.indexOf("/"));
        // `parseRange` reports an IPv4-mapped address as family 4, although it contains ":". There are no host bits if
        // the address is the first of its range.
        return (family === 6) === address.includes(":") && parseRange(address).first === first;
    } catch (error) {
        if (error instanceof PortcullisError) return false;
        throw error;
    }
}
