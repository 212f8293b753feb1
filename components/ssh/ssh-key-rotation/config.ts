/** Validates the arguments of SshKeyRotation, which rotates the SSH key of machines (workers), and adds defaults. */
import { tryParseDuration } from "../../../provider/shared/duration";
import { PortcullisError } from "../../../provider/shared/errors";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import type { RotationSettings } from "../../../workloads/ssh/rotation/settings";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import { assertArgTypes } from "../../shared/arguments/validate-args";
import {
    hashWorkerTag,
    collectFailures,
    checkLogRetention,
    checkMaxAbsent,
    checkReconcileEvery,
    checkRoleLabels,
    checkWorkersReachable,
    type ArgumentCheck,
} from "../worker-arguments";
import type { SshKeyRotationArgs } from "./args";
import { findRotationInputFailures, type Inputs } from "./inputs";
import { parseRotationSchedule } from "./schedule";
import { DEFAULT_KEY_OPTIONS } from "./key-options";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** The shortest interval between rotations that Secrets Manager allows. */
const MIN_ROTATION_INTERVAL = 4 * HOUR;

/** The arguments that cannot be Pulumi outputs, with defaults applied. Validate them first with `validatePlainArgs`. */
export interface RotationConfig extends Pick<
    RotationSettings,
    "tag" | "overlapSeconds" | "maxAbsent" | "keyType" | "address"
> {
    readonly user: string;
    readonly keyOptions: string;
    readonly schedule: string;
    readonly window: string | undefined;
    readonly rotateImmediately: boolean;
    readonly reconcileSeconds: number;
    readonly logRetentionDays: number;
    /** The user and a hash of the tag. It is part of resource names, so that a new user or tag gets new resources. */
    readonly nameSuffix: string;
}

export function resolveRotationConfig(args: SshKeyRotationArgs): RotationConfig {
    const { user, schedule = "rate(30 days)", reconcileEvery = "15m" } = args;
    const tag = args.workerTag ?? { key: "RotateSSHKeys", value: "True" };
    const shortestGapMs = parseRotationSchedule(schedule)?.shortest ?? DAY;
    const overlapMs =
        args.overlap === undefined ? Math.min(DAY, shortestGapMs) : (tryParseDuration(args.overlap) ?? 0);
    return {
        user,
        tag,
        schedule,
        window: args.window,
        rotateImmediately: args.rotateImmediately ?? true,
        overlapSeconds: overlapMs / 1_000,
        maxAbsent: String(args.maxAbsent ?? "10%"),
        keyType: args.keyType ?? "ed25519",
        keyOptions: args.keyOptions ?? DEFAULT_KEY_OPTIONS,
        address: args.address ?? "private",
        reconcileSeconds: (tryParseDuration(reconcileEvery) ?? 0) / 1_000,
        logRetentionDays: args.logRetentionDays ?? 365,
        nameSuffix: `${user}-${hashWorkerTag(tag)}`,
    };
}

/** Checks all arguments that are not outputs. @throws PortcullisError `InvalidInput` that lists all problems */
export function validatePlainArgs(name: string, args: SshKeyRotationArgs): void {
    assertArgTypes("SshKeyRotation", name, args);
    throwIfFailures("SshKeyRotation", name, [
        ...collectFailures([
            ...checkNamesAndTag(name, args),
            ...checkTiming(args),
            ...checkKeyAndNetwork(args),
        ]),
        ...findRotationInputFailures(args),
    ]);
}

/** Checks the arguments that may be outputs of other resources. @throws PortcullisError `InvalidInput` */
export function checkInputs(name: string, inputs: Inputs): void {
    throwIfFailures("SshKeyRotation", name, findRotationInputFailures(inputs));
}

function checkNamesAndTag(
    name: string,
    { user, workerTag, readers = {} }: SshKeyRotationArgs,
): readonly ArgumentCheck[] {
    // The default tag needs no check, so a valid placeholder stands in for it.
    const { key, value } = workerTag ?? { key: "-", value: "-" };
    const tagPattern = /^[\p{L}\p{N} _.:/=+@-]+$/u;
    return [
        [
            "name",
            /^[A-Za-z][A-Za-z0-9_-]{0,39}$/.test(name),
            "AWS resources are named after the component. Use at most 40 letters, digits, hyphens and underscores, starting with a letter.",
        ],
        ...checkDocumentSetting("user", { user }),
        [
            "workerTag.key",
            tagPattern.test(key) && key.length <= 128 && !/^aws:/i.test(key),
            "Invalid tag key. Use at most 128 letters, digits, spaces and _ . : / = + - @, without the prefix aws:",
        ],
        [
            "workerTag.value",
            tagPattern.test(value) && value.length <= 256,
            'Invalid tag value. It must not be empty, because an empty value could match machines by accident. Use 1 to 256 letters, digits, spaces and _ . : / = + - @, for example "True".',
        ],
        checkRoleLabels("readers", readers),
    ];
}

/** Validates a setting by building the SSM document with it, so that the document's rules are not duplicated. */
function checkDocumentSetting(
    property: "user" | "keyOptions",
    setting: { readonly user?: string; readonly keyOptions?: string },
): readonly ArgumentCheck[] {
    try {
        buildAuthorizedKeysDocument({ user: "any", marker: "any", ...setting });
        return [];
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        return [[property, false, `${error.problem} ${error.remedy}`]];
    }
}

function checkTiming(args: SshKeyRotationArgs): readonly ArgumentCheck[] {
    // For `window` and `overlap`, these fallbacks are not the defaults, only values that pass the checks.
    const { schedule = "rate(30 days)", window = "1h", overlap = "5m", reconcileEvery = "15m" } = args;
    const { logRetentionDays = 365 } = args;
    const parsedSchedule = parseRotationSchedule(schedule);
    const shortestGapMs = parsedSchedule?.shortest ?? DAY;
    const longestWindow = parsedSchedule?.longestWindow ?? DAY;
    const windowMs = /^[1-9]\d?h$/.test(window) ? Number.parseInt(window) * HOUR : Number.NaN;
    const overlapMs = tryParseDuration(overlap) ?? 0;
    return [
        [
            "schedule",
            parsedSchedule !== undefined,
            'Invalid schedule for Secrets Manager, or one that never occurs. Use the form "rate(30 days)", or "cron(0 3 1 * ? *)", whose fields are 0, hours, days of the month, months, weekdays and *, with ? for one of the two day fields.',
        ],
        [
            "schedule",
            shortestGapMs >= MIN_ROTATION_INTERVAL,
            `Secrets Manager rotates a secret at most every 4 hours, but two rotations in this schedule are ${shortestGapMs / HOUR} h apart. Leave at least 4 hours between them.`,
        ],
        [
            "window",
            windowMs <= longestWindow,
            `A window must end on the day it starts, and before the next window starts. Use whole hours, at most "${longestWindow / HOUR}h" with this schedule.`,
        ],
        [
            "overlap",
            overlapMs >= 5 * MINUTE,
            'Clients that have just read the key would be locked out. Use a duration of at least 5 minutes, for example "1d".',
        ],
        [
            "overlap",
            overlapMs <= shortestGapMs,
            `Keys would pile up on the workers: with this schedule, the next key comes after ${shortestGapMs / HOUR} h. Use an overlap of at most that time, or a schedule with longer intervals.`,
        ],
        checkReconcileEvery((tryParseDuration(reconcileEvery) ?? 0) / 1_000),
        checkLogRetention(logRetentionDays),
    ];
}

function checkKeyAndNetwork(args: SshKeyRotationArgs): readonly ArgumentCheck[] {
    const { maxAbsent = "10%", keyType = "ed25519", keyOptions, address = "private", vpc } = args;
    const keyTypes: readonly string[] = ["ed25519", "rsa-4096"];
    const addressKinds: readonly string[] = ["private", "public"];
    return [
        checkMaxAbsent(String(maxAbsent), "At least one worker must have the new key."),
        ["keyType", keyTypes.includes(keyType), 'Use "ed25519", or "rsa-4096" for old servers.'],
        ...checkDocumentSetting("keyOptions", { keyOptions }),
        ["address", addressKinds.includes(address), 'Use "private" or "public".'],
        checkWorkersReachable(address !== "private" || vpc !== undefined),
    ];
}
