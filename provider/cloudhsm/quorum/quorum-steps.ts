/** Describes the manual steps, with commands to paste, that make a CloudHSM cluster match its approval policy. */
import { shellQuote } from "../../shared/text/shell-quote";
import { SETTINGS_FILE_VARIABLE } from "../connect";
import { DEFAULT_CLI_PATH, isSameUser } from "../names";
import { locatePage } from "../../shared/manual";
import { MIN_QUORUM } from "./policy";
import type { QuorumPlan, QuorumChange } from "./quorum-plan";
import type { QuorumValues } from "../session";
import { joinNames } from "../../shared/text/join-names";
import { nameArgument, spellArgument } from "../../shared/text/naming";

export interface StepContext {
    /** The cluster's id. */
    readonly cluster: string;
    /** The CLI's path. Default: `DEFAULT_CLI_PATH`. */
    readonly command?: string | undefined;
    /** The administrator whom this machine logs in as. */
    readonly username: string;
    /**
     * The number of approvals that the HSMs now require for each "service" (a category of operations). `values.user`
     * covers user management: from `MIN_QUORUM` (2) upwards, every change to a user needs an ApprovedOperation
     * resource.
     */
    readonly values: QuorumValues;
    /** Approvers whose registered key may differ from the policy's. The HSMs do not show which key is registered. */
    readonly unverified: readonly string[];
}

const SYNC_GUIDE_URL =
    "https://docs.aws.amazon.com/cloudhsm/latest/userguide/troubleshoot-sdk5-inconsistent-value.html";

/** Lists the steps, simplest first. Approvers with the same problem share one step. */
export function listManualSteps(plan: QuorumPlan, context: StepContext): readonly string[] {
    const { blockedApprovers, unlistedAdmins, unsupportedServices, changesToApprove } = plan;
    const isCurrentUser = (name: string): boolean => isSameUser(name, context.username);
    // The approvers in `notAdmin` have yet to be created as administrators, and will then need a key too.
    const keyless = [...blockedApprovers.noKey, ...blockedApprovers.notAdmin];
    const unverified = context.unverified.filter((name) => !keyless.some((other) => isSameUser(other, name)));
    const formatHint = (name: string) =>
        `Set \`quorumKeyFile\` to the file of ${name}'s private key, in the settings file that ${SETTINGS_FILE_VARIABLE} names. The next update registers the key.`;
    const describeOwnKey = (names: readonly string[], problem: string) =>
        names.filter(isCurrentUser).map((name) => `${name} has ${problem} ${formatHint(name)}`);
    const unknownKey =
        "a registered key, but the HSMs do not show which one. The registered key may differ from the key in the policy.";
    return [
        ...describeOwnKey(keyless, "no registered key."),
        ...describeOwnKey(unverified, unknownKey),
        ...listUserCreationSteps(blockedApprovers.notAdmin, context),
        ...describeUsers(
            blockedApprovers.missingOnSomeHsms,
            (names, are) =>
                `${names} ${are} missing on some HSMs, and cannot approve until every HSM has them. See ${SYNC_GUIDE_URL}.`,
        ),
        ...listUnlockSteps(blockedApprovers.locked, context),
        ...listRegistrationSteps(
            keyless.filter((name) => !isCurrentUser(name)),
            unverified.filter((name) => !isCurrentUser(name)),
            context,
        ),
        ...describeUsers(
            unlistedAdmins,
            (names, are, have) =>
                `${names} ${have} a registered key, but ${are} not among the policy's approvers: the HSMs would accept their signatures. Add them to the policy, or have their deletion approved.`,
        ),
        ...unsupportedServices.map(
            (service) =>
                `The cluster does not support a quorum for the service ${service}. Remove it from ${nameArgument("approvals")}.`,
        ),
        ...listQuorumValueSteps(changesToApprove, context),
    ];
}

function listUserCreationSteps(missing: readonly string[], context: StepContext): readonly string[] {
    const { username, values } = context;
    const operations = missing.map((name) => formatAdminOperation("createUser", name)).join(", ");
    const creations = missing.map((name) => `user create --username ${name} --role admin`);
    const commands = formatCommands(...listLoginCommands(username, context), ...creations, "quit");
    const remedy =
        (values.user ?? 1) >= MIN_QUORUM
            ? `Declare an ApprovedOperation for each: ${operations}.`
            : `Run these commands one by one where the CLI can reach the cluster; they ask for your password and for each new user's password:${commands}`;
    return describeUsers(
        missing,
        (names, are) => `${names} ${are} not among the administrators of the HSMs. ${remedy}`,
    );
}

function listUnlockSteps(locked: readonly string[], context: StepContext): readonly string[] {
    const { values, command = DEFAULT_CLI_PATH } = context;
    return describeUsers(locked, (names, are) => {
        const problem = `${names} ${are} locked out, until another administrator changes their password.`;
        if ((values.user ?? 1) < MIN_QUORUM) {
            const lines = locked.map((name) => `user change-password --username ${name} --role admin`);
            return `${problem} In ${command}:${formatCommands(...lines)}`;
        }
        return `${problem} Declare an ApprovedOperation for each: ${locked.map((name) => formatAdminOperation("changePassword", name)).join(", ")}.`;
    });
}

/**
 * Returns one step that tells approvers to register their keys. The step shows only the first approver's commands,
 * because the others' commands differ only in the user name.
 */
function listRegistrationSteps(
    keyless: readonly string[],
    unverified: readonly string[],
    context: StepContext,
): readonly string[] {
    const names = [...keyless, ...unverified];
    const [firstApprover] = names;
    if (firstApprover === undefined) return [];
    const reasons = [
        ...describeUsers(
            keyless,
            (nameList, _are, have) =>
                `${nameList} ${have} no registered key, and cannot approve without one.`,
        ),
        ...describeUsers(
            unverified,
            (nameList, _are, have) =>
                `${nameList} ${have} a new key in the policy, but the registered one may be different: the HSMs do not show which key is registered.`,
        ),
    ];
    const instruction =
        names.length === 1
            ? `${firstApprover} must run these commands one by one, in the folder with their private key ${firstApprover}.key`
            : `Each of them must run these commands one by one, with their own user name and in the folder with their private key. For ${firstApprover}, with ${firstApprover}.key`;
    // Under quorum, even a change of one's own password needs approvals.
    const canChangePassword = (context.values.user ?? 1) < MIN_QUORUM;
    const passwordCommands = [
        ...listLoginCommands(firstApprover, context),
        `user change-password --username ${firstApprover} --role admin`,
        "quit",
    ];
    if (keyless.length > 0)
        reasons.push(
            `Whoever typed an approver's first password can register another key for them, so ${canChangePassword ? "each approver changes it before the next update" : `each approver must also change it: see "Change your own password" in ${locatePage("docs/operate/cloudhsm.md")}`}.`,
        );
    const generateCommands = formatCommands(
        ...(canChangePassword ? passwordCommands : []),
        `openssl rsa -in ${firstApprover}.key -pubout -out ${firstApprover}.pub`,
        ...listLoginCommands(firstApprover, context),
        `quorum token-sign generate --service registration --token ${firstApprover}.token`,
    );
    const signCommand = `portcullis approve ${firstApprover}.token --username ${firstApprover} --key ${firstApprover}.key`;
    const registerCommands = formatCommands(
        `user change-quorum token-sign register --public-key ${firstApprover}.pub --signed-token ${firstApprover}.token`,
        "quit",
    );
    return [
        `${reasons.join(" ")} ${instruction}:${generateCommands}\n     then in a second terminal, in the same folder:${formatCommands(signCommand)}\n     and in the first one again:${registerCommands}`,
    ];
}

function listQuorumValueSteps(changes: readonly QuorumChange[], { values }: StepContext): readonly string[] {
    if (changes.length === 0) return [];
    const differences = changes.map(
        ([service, value]) => `${service}: ${values[service] ?? 1}, not ${value}`,
    );
    const declarations = changes.map(
        ([service, value]) =>
            `{ ${spellArgument("action")}: "setQuorumValue", ${spellArgument("service")}: "${service}", ${spellArgument("value")}: ${value} }`,
    );
    return [
        `The HSMs require other numbers of approvals than the policy (${differences.join("; ")}). Changing them also requires approvals: declare an ApprovedOperation${declarations.length > 1 ? " for each, one after the other," : ""} with ${declarations.join(", then ")}.`,
    ];
}

function formatAdminOperation(action: string, username: string): string {
    return `{ ${spellArgument("action")}: "${action}", ${spellArgument("username")}: "${username}", ${spellArgument("role")}: "admin" }`;
}

function listLoginCommands(username: string, { cluster, command = DEFAULT_CLI_PATH }: StepContext): string[] {
    return [
        `${shellQuote(command)} interactive --cluster-id ${cluster}`,
        `login --username ${username} --role admin`,
    ];
}

/** Puts each command on an indented line, ready to paste. */
function formatCommands(...lines: readonly string[]): string {
    return lines.map((line) => `\n      ${line}`).join("");
}

/** Returns one sentence about the users, with singular or plural verbs, or nothing if there are no users. */
function describeUsers(
    names: readonly string[],
    sentence: (names: string, are: string, have: string) => string,
): readonly string[] {
    if (names.length === 0) return [];
    const nameList = joinNames(names);
    return [names.length === 1 ? sentence(nameList, "is", "has") : sentence(nameList, "are", "have")];
}
