/** Describes who gets in with the key of SshKeyRotation. */
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import type { Access, Entry, Expiry, Gate } from "../../../provider/shared/access/gate";
import { EXPIRED_SSH_STEP } from "../../../provider/shared/access/stored/record";
import { joinNames } from "../../../provider/shared/text/join-names";
import type { WorkerTag } from "../../../workloads/ssh/rotation/settings";
import { buildLoginEntry, describeRoleGate, TAG_FIX, UNCHECKED_ON_WORKERS, type Roles } from "../access";
import { listPermissions, parseKeyOptions } from "./key-options";
import { readField, type ListAllowances } from "../../shared/access/gains";
import { parseRotationSchedule } from "./schedule";
import {
    BOUNDARY_GAIN,
    readDuration,
    readText,
    type UncheckedArguments,
} from "../../shared/access/unchecked-arguments";
import type { Setting } from "../../../provider/shared/access/unchecked";

/** Where the key is installed, and with which options of `authorized_keys`. */
export interface Installation {
    readonly user: string;
    readonly tag: WorkerTag;
    readonly keyOptions: string;
    readonly isSecret?: boolean;
}

export const LOGINS_GATE = "logins";

/** Only `expiry-time` ends the access: otherwise the key works until a newer one has replaced it. */
export function describeAccess(
    name: string,
    user: string,
    planned: Roles & { readonly keyOptions: Planned<string>; readonly tag: unknown },
): Access {
    const { keyOptions } = planned;
    // The cast is safe: the tag comes from no output, so it is always known.
    const tag = planned.tag as WorkerTag;
    const readerGates = describeReaders(name, planned);
    if (keyOptions === UNKNOWN)
        return {
            gates: [...readerGates, { ...describeLogins(name, []), unknown: ["keyOptions"] }],
            expiries: [],
        };
    const { expiresAt } = parseKeyOptions(keyOptions);
    const toExpiry = (at: string): Expiry => ({
        what: `the \`expiry-time\` of the SSH key of "${name}"`,
        at,
        renewal:
            "Set a later `expiry-time` in `keyOptions`, or remove it, and run `pulumi up`. A rotation does not extend it.",
        afterExpiry: EXPIRED_SSH_STEP,
    });
    return {
        gates: [...readerGates, describeLogins(name, [{ user, tag, keyOptions }])],
        expiries: expiresAt === undefined ? [] : [toExpiry(expiresAt)],
    };
}

export function toListCondition(attribute: string, items: readonly string[]): Entry["conditions"] {
    return items.length === 0 ? {} : { [attribute]: { equals: items.join(" ") } };
}

export function describeReaders(name: string, readers: Roles): Gate[] {
    const title = `the secret with the SSH key of "${name}"`;
    return describeRoleGate({ argument: "readers", title, policyOutput: "readPolicy" }, readers);
}

export function describeLogins(name: string, installations: readonly Installation[]): Gate {
    const entries = installations.flatMap(buildEntries);
    const hasPatterns = entries.some(
        ({ conditions: { address = {}, excludedAddresses } }) =>
            "like" in address || excludedAddresses !== undefined,
    );
    const hasUnknownOptions = entries.some(({ conditions }) => "unknownOptions" in conditions);
    const optionsFix = hasUnknownOptions
        ? "remove the unknown option from `keyOptions`, or try it on one worker and then confirm the change. For another network, keep"
        : "keep";
    return {
        id: LOGINS_GATE,
        title: `SSH with the key of "${name}"`,
        entries,
        protectBy: ["address"],
        unchecked: [
            ...UNCHECKED_ON_WORKERS,
            "who else can read the secret",
            ...(hasPatterns ? ["which addresses the patterns in `from=` match"] : []),
        ],
        fix: `${optionsFix} the old network in the \`from=\` of \`keyOptions\` beside the new one. Deploy, rotate the key, log in, and only then remove the old one. For another \`user\`, make sure that no client needs the old one, and then confirm the change. ${TAG_FIX}`,
        briefRecovery: "Correct the program, and run `pulumi up`, which needs no SSH.",
        recovery:
            "Correct the program and run `pulumi up`: it reaches the workers through Systems Manager, and needs none of your logins. New `keyOptions` reach them with the next rotation or hourly check.",
    };
}

export function buildEntries({ user, tag, keyOptions, isSecret = false }: Installation): Entry[] {
    const { origins, hasForcedCommand, expiresAt, unknownNames } = parseKeyOptions(keyOptions);
    return origins.map(({ address, exclusions, text }) => {
        const login = { principal: user, address, addressText: text, tag, hasForcedCommand };
        const { who, how, conditions } = buildLoginEntry(login);
        if (expiresAt !== undefined) how.push([`until ${expiresAt.slice(0, 10)}`]);
        if (unknownNames.length > 0) how.push([`if sshd knows ${joinNames(unknownNames)}`, "unknownOptions"]);
        return {
            who,
            how,
            conditions: {
                ...conditions,
                ...toListCondition("excludedAddresses", exclusions),
                ...toListCondition("unknownOptions", unknownNames),
            },
            ...(expiresAt !== undefined && { notAfter: expiresAt }),
            ...(isSecret && { isSecret }),
        };
    });
}

export const ROTATION_UNCHECKED: UncheckedArguments = {
    keyOptions: [readPermissions, { so: "sessions may do more" }],
    overlap: [readDuration("1d"), { so: "a replaced key works longer" }],
    permissionsBoundary: [readText(), BOUNDARY_GAIN],
};

/** The entries have the other options: where the key works from, until when, and whether it has a forced command. */
function readPermissions(keyOptions: unknown): Setting {
    return { value: listPermissions(String(keyOptions)) };
}

export function compareSchedules(planned: string): ListAllowances {
    return (children) => {
        const rules = children.find(({ suffix, outputs }) => suffix === "rotation" && outputs.rotationRules)
            ?.outputs.rotationRules;
        const deployed = readField(rules, "scheduleExpression");
        return [
            {
                argument: "schedule",
                gain: { so: "a key is in use longer" },
                read: readSchedule,
                deployed,
                planned,
            },
        ];
    };
}

function readSchedule(text: unknown): Setting | undefined {
    const schedule = typeof text === "string" ? parseRotationSchedule(text) : undefined;
    return schedule && { value: schedule.longest, text: String(text) };
}
