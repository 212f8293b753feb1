/** Creates the errors for failures of the CloudHSM CLI, each with a remedy. No error contains a password. */
import { PortcullisError } from "../../shared/errors";
import { sanitizeLine } from "../../shared/text/one-line";
import { errorCode, adviseOnFile } from "../../shared/error-code";

type Remedies = readonly (readonly [text: RegExp, remedy: string])[];

/** The remedies for error texts of the CLI that were observed or are documented. */
const REMEDIES: Remedies = [
    [
        /quorum approval is required/i,
        "Have the operation approved by as many admins as its quorum requires, and run it with their signatures.",
    ],
    [/too few quorum approvals/i, "Add signatures of more admins to the token file, and run it again."],
    [
        /invalid username-signature pair/i,
        "Generate a new token and have it signed again. Each signature must come from a different admin, made with their registered key over the digest itself. A token can be used once, within 10 minutes, and only in the session that generated it.",
    ],
    [/no token signatures/i, "Ask approvers to sign the token, and add their signatures to its file."],
    [/quorum failed/i, "Generate a new token, so that it covers the HSMs that the cluster has now."],
    [
        /invalidquorumsignature/i,
        "Sign the registration token with the private key that belongs to the public key you register.",
    ],
    [/invalid quorum value/i, "Choose a value from 2 to 8, but not more than the cluster has admins."],
];

/** Words that suggest why a login has failed. The first match wins. */
const LOGIN_REMEDIES: Remedies = [
    [
        /activat/i,
        "Activate the cluster with `cluster activate` in `cloudhsm-cli interactive`. This sets the password of its first admin.",
    ],
    [
        /multi-?factor|\bmfa\b/i,
        "Use an administrator without a second factor: Portcullis cannot enter one. The operation `removeMfa` removes a user's second factor.",
    ],
    [/lock/i, "Ask an admin to change the user's password: this unlocks the user."],
    [
        /login|password|credential/i,
        "Check user, role and password before you try again: five wrong passwords lock the user out.",
    ],
];

/** Appended to errors that omit the CLI's output, since a bug report needs that output. */
const TRANSCRIPT_HINT =
    "To see the CLI's output, set `transcript` to a path, in the file that PORTCULLIS_CLOUDHSM names.";

/**
 * Reports that the HSMs refused an action (`purpose`, such as "list its users"). `text` is the CLI's reason. AWS does
 * not document the texts for unmet `conditions`, so any unknown text is answered with them.
 */
export function hsmRefusalError(purpose: string, text: string, conditions?: string): PortcullisError {
    const remedies = conditions === undefined ? [...REMEDIES, ...LOGIN_REMEDIES] : REMEDIES;
    const [, remedy] = remedies.find(([pattern]) => pattern.test(text)) ?? [];
    return new PortcullisError({
        code: "ServiceError",
        // After an unknown error, the command may have reached some HSMs.
        problem: `CloudHSM refused to ${purpose}: "${text}".${remedy === undefined ? "" : " Nothing has changed."}`,
        remedy:
            remedy ??
            `${conditions ?? "Look up the message in the AWS CloudHSM user guide."} Check with \`user list\` that all HSMs agree, and run it again.`,
    });
}

/** Reports a response in an unknown format. The message omits the response, which could contain a secret. */
export function unknownResponseError(purpose: string): PortcullisError {
    return new PortcullisError({
        // `Unreachable` marks an unknown outcome; `ServiceError` would mean a definite refusal.
        code: "Unreachable",
        problem: `The CloudHSM CLI was told to ${purpose}, and its answer has an undocumented format. It is not known whether the command succeeded.`,
        remedy: `Check the users and quorum values of the cluster, and use version 5.9 or later of the CLI. ${TRANSCRIPT_HINT}`,
    });
}

const START_BY_HAND_REMEDY =
    "Start the CLI by hand (`cloudhsm-cli interactive`), read its output, and check the cluster's users.";

function cliStoppedError(cause: string, remedy = START_BY_HAND_REMEDY): PortcullisError {
    const problem = `${cause} It is not known whether the CLI ran its last command.`;
    return new PortcullisError({ code: "Unreachable", problem, remedy });
}

export function cliExitedError(): PortcullisError {
    return cliStoppedError("The CloudHSM CLI exited before it answered.");
}

/** No password has been typed yet, so the output can be shown. */
export function cliStartError(event: string, output: string): PortcullisError {
    const text = sanitizeLine(output).slice(-1_000);
    return new PortcullisError({
        code: "Unreachable",
        problem: `The CloudHSM CLI ${event} at startup, so no command was sent. It printed ${text === "" ? "nothing" : `"${text}"`}.`,
        remedy: "Check its configuration (`configure-cli`), and that this machine can reach the HSMs on ports 2223 to 2225.",
    });
}

export function outputLimitError(): PortcullisError {
    return cliStoppedError("The CloudHSM CLI did not stop printing, and was terminated.");
}

export function cliTimeoutError(timeoutMs: number): PortcullisError {
    return cliStoppedError(
        `The CloudHSM CLI did not answer within ${timeoutMs / 1_000} seconds, and was terminated.`,
        `Check that this machine can reach the cluster's HSMs on ports 2223 to 2225, and check the cluster's users. ${TRANSCRIPT_HINT}`,
    );
}

export function cliNotFoundError(path: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `The CloudHSM CLI could not be started: ${path} does not exist or cannot be run.`,
        remedy: "Install the CloudHSM CLI of Client SDK 5 on this machine, or set `command` to its path, in the file that PORTCULLIS_CLOUDHSM names.",
    });
}

export function transcriptError(path: string, error: unknown): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        property: "transcript",
        problem: `The transcript ${path} cannot be written (${errorCode(error)}). Nothing was started.`,
        remedy: `${adviseOnFile(error)} Or remove \`transcript\` from the file that PORTCULLIS_CLOUDHSM names.`,
    });
}

export function scriptNotFoundError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem:
            "The `script` command of util-linux was not found on this machine. It provides the terminal in which the CloudHSM CLI asks for passwords.",
        remedy: "Run this on Linux with util-linux (on Debian: bsdutils).",
    });
}

/** Reports a value that cannot be typed safely at the CLI's prompt. `input` describes the value. */
export function unsafeInputError(input: string, remedy: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: `Cannot pass ${input} to the CloudHSM CLI: it would read a different command. Nothing has changed.`,
        remedy,
    });
}

export function missingPasswordError(purpose: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: `CloudHSM needs the user's new password to ${purpose}, and none was given. Nothing has changed.`,
        remedy: "Put it in `newPasswords`, under the user's name, in the file that PORTCULLIS_CLOUDHSM names.",
    });
}

/** The CLI prompted for a password that was not supplied, or prompted more than twice. */
export function unexpectedPromptError(purpose: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: `The CloudHSM CLI was told to ${purpose}, and asked for a password that was not provided. Nothing has changed.`,
        remedy: "In the file that PORTCULLIS_CLOUDHSM names, set `password` for the user who logs in, and `newPasswords` for a user who is created or changed.",
    });
}
