/** Describes the CloudHSM operations on users: create, delete, change password and remove MFA. */
import { isSameUser } from "../names";
import type { HsmUser } from "../session";
import type { HsmRole, UserOperation } from "./operation";
import type { OperationFlag, OperationTraits } from "./operation-traits";

const ROLE_NAMES: Readonly<Record<HsmRole, string>> = {
    admin: "administrator",
    "crypto-user": "crypto user",
};

/** The value that the CloudHSM CLI's `user list` shows for a property that differs between HSMs. */
const INCONSISTENT = "inconsistent";

interface ActionDefinition {
    /** Describes the operation. `user` is already quoted, and `role` is spelled out. */
    readonly describe: (user: string, role: string) => string;
    /** Returns the warning for approvers, by the user's role. */
    readonly warnings: Partial<Record<HsmRole, (user: string) => string>>;
    /** The subcommand of `cloudhsm-cli user`, with its fixed flags. */
    readonly words: readonly string[];
    /** The phrase that precedes the user's name in errors. */
    readonly purpose: string;
    readonly setsPassword?: true;
    /** Checks whether the operation took effect, given the entries of `user list` that match the user. */
    readonly isApplied?: (entries: readonly HsmUser[]) => boolean;
    /** The flag of `portcullis propose` that selects this action. `help` is the flag's help text. */
    readonly flag: string;
    readonly help: string;
}

const ACTIONS: Readonly<Record<UserOperation["action"], ActionDefinition>> = {
    createUser: {
        describe: (user, role) => `create ${user} as ${role}`,
        warnings: {
            admin: (user) =>
                `An administrator can register a key. The HSMs then accept approvals by ${user}, whatever the policy says.`,
        },
        words: ["create"],
        purpose: "create the user",
        setsPassword: true,
        isApplied: existsOnAllHsms,
        flag: "--create-user",
        help: "create a user",
    },
    deleteUser: {
        describe: (user, role) => `delete ${user} (${role})`,
        warnings: {
            "crypto-user": (user) =>
                `A key under quorum that needs the approval of ${user} may become unusable for good. Have its owner share it with a successor first.`,
        },
        words: ["delete"],
        purpose: "delete the user",
        isApplied: (entries) => entries.length === 0,
        flag: "--delete-user",
        help: "delete a user",
    },
    changePassword: {
        describe: (user, role) => `change the password of ${user} (${role})`,
        warnings: { admin: formatPasswordWarning },
        words: ["change-password"],
        purpose: "change the password of the user",
        setsPassword: true,
        flag: "--change-password",
        help: "change a user's password",
    },
    removeMfa: {
        describe: (user, role) => `let ${user} (${role}) log in without a second factor, with a new password`,
        warnings: { admin: formatPasswordWarning },
        words: ["change-mfa", "token-sign", "--deregister"],
        purpose: "remove the second factor of the user",
        setsPassword: true,
        isApplied: (entries) => existsOnAllHsms(entries) && entries.every(({ hasMfa }) => !hasMfa),
        flag: "--remove-mfa",
        help: "let a user log in without a second factor, with a new password",
    },
};

/** Returns the messages, CLI command and expected effect of an operation on a user. */
export function getUserTraits({ action, username, role }: UserOperation): OperationTraits {
    const { describe, warnings, words, purpose, setsPassword, isApplied, flag } = ACTIONS[action];
    const hasSameName = (user: HsmUser): boolean => isSameUser(user.username, username);
    const isOtherUser = (user: HsmUser): boolean => !hasSameName(user) || user.role !== role;
    // An entry with an inconsistent role may have the requested role on some HSMs.
    const isMatch = (user: HsmUser): boolean => hasSameName(user) && [role, INCONSISTENT].includes(user.role);
    return {
        service: "user",
        description: describe(`"${username}"`, ROLE_NAMES[role]),
        warning: warnings[role]?.(`"${username}"`),
        command: {
            words: ["user", ...words, "--username", username, "--role", role],
            purpose: `${purpose} ${username}`,
        },
        proposeFlags: [flag, username, "--role", role],
        ...(setsPassword === true && { setsPasswordOf: { username, role } }),
        subject: `${role}/${username.toLowerCase()}`,
        isApplied: isApplied && (({ users }) => isApplied(users.filter(isMatch))),
        predictState: (before) =>
            action === "deleteUser" ? { ...before, users: before.users.filter(isOtherUser) } : before,
    };
}

export function getUserFlag(action: UserOperation["action"]): OperationFlag {
    const { flag, help } = ACTIONS[action];
    return {
        flag: `${flag} <name>`,
        help,
        remedy: "Use the name of an HSM user: at most 31 letters, digits and underscores.",
        parse: (username, role) => ({ action, username, role }),
    };
}

/** Checks that every HSM has the user. AWS advises repeating an operation that reached only some HSMs. */
function existsOnAllHsms(entries: readonly HsmUser[]): boolean {
    return entries.some(({ role, clusterCoverage }) => role !== INCONSISTENT && clusterCoverage === "full");
}

function formatPasswordWarning(user: string): string {
    return `The requester will know the password of ${user}, and can then register another key for them and approve in their name. If ${user} has a second factor, AWS removes their quorum key, and they must register it again.`;
}
