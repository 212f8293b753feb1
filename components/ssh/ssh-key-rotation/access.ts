/** Describes who gets in with the key of SshKeyRotation. */
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import type { Access, Entry, Expiry, Gate } from "../../../provider/shared/access/gate";
import { EXPIRED_SSH_STEP } from "../../../provider/shared/access/stored/record";
import { joinNames } from "../../../provider/shared/text/join-names";
import { SETTINGS_VARIABLE, type WorkerTag } from "../../../workloads/ssh/rotation/settings";
import { buildLoginEntry, describeRoleGate, TAG_FIX, UNCHECKED_ON_WORKERS, type Roles } from "../access";
import { listPermissions, parseKeyOptions } from "./key-options";
import { BOUNDARY, type ReadChild, type Setting } from "../../shared/access/gains";
import { readLifetime, type ReadValue } from "../../shared/access/setting-values";
import type { RotationConfig } from "./config";
import { parseRotationSchedule } from "./schedule";
import { nameArgument } from "../../../provider/shared/text/naming";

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
        mentions: name,
        at,
        renewal: `Set a later \`expiry-time\` in ${nameArgument("keyOptions")}, or remove it, and run \`pulumi up\`. A rotation does not extend it.`,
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
        ? `remove the unknown option from ${nameArgument("keyOptions")}, or try it on one worker and then confirm the change. For another network, keep`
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
        fix: `${optionsFix} the old network in the \`from=\` of ${nameArgument("keyOptions")} beside the new one. Deploy, rotate the key, log in, and only then remove the old one. For another ${nameArgument("user")}, make sure that no client needs the old one, and then confirm the change. ${TAG_FIX}`,
        briefRecovery: "Correct the program, and run `pulumi up`, which needs no SSH.",
        recovery: `Correct the program and run \`pulumi up\`: it reaches the workers through Systems Manager, and needs none of your logins. New ${nameArgument("keyOptions")} reach them with the next rotation or hourly check.`,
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

/** The entries have the other options: where the key works from, until when, and whether it has a forced command. */
const readPermissions: ReadValue = (keyOptions) => ({ value: listPermissions(String(keyOptions)) });

const readSchedule: ReadValue = (text) => {
    const schedule = typeof text === "string" ? parseRotationSchedule(text) : undefined;
    return schedule && { value: schedule.longest, text: String(text) };
};

export function listRotationSettings(read: ReadChild, config: RotationConfig): Setting[] {
    const overlap = read("function", `environment.variables.${SETTINGS_VARIABLE}.overlapSeconds`);
    const schedule = read("rotation", "rotationRules.scheduleExpression");
    return [
        ["keyOptions", "recorded", config.keyOptions, { read: readPermissions, so: "sessions may do more" }],
        [
            "overlap",
            overlap,
            config.overlapSeconds,
            { read: readLifetime, so: "a replaced key works longer" },
        ],
        ["permissionsBoundary", "recorded", config.permissionsBoundary, BOUNDARY],
        ["schedule", schedule, config.schedule, { read: readSchedule, so: "a key is in use longer" }],
    ];
}
