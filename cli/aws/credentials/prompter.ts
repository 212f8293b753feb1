/** Prompts the user during an AWS sign-in, on the terminal or through an askpass program. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { adviseLogin, PromptCancelled, SignInFailed } from "../sign-in/failure";
import type { Prompter, Question } from "../sign-in/identity-provider";
import { sanitizeLine } from "../../../provider/shared/text/one-line";
import { errorCode, getSystemCode } from "../../../provider/shared/error-code";
import { askOnTerminal, printOnTerminal } from "../../shared/terminal/terminal";
import { listPromptMethods, type PromptOptions, type PromptMethod } from "./prompt-methods";
import { resolveProgram } from "../../../provider/shared/files/find-program";

/** How error messages refer to each kind of question. */
const QUESTION_NAMES: Readonly<Record<Question["kind"], string>> = {
    username: "user name",
    password: "password",
    code: "one-time code",
    choice: "authenticator",
    notice: "number to choose on your phone",
};

/** Long enough for the user to find their phone. */
const ASKPASS_TIMEOUT_MS = 5 * 60_000;

export function createPrompter(options: PromptOptions, profile?: string): Prompter {
    const methods = listPromptMethods(options);
    return {
        profile,
        ask: async ({ kind, text }) => {
            const question = { kind, text: sanitizeLine(text) };
            if (kind === "notice") return showNotice(methods, question.text, profile);
            for (const method of methods) {
                const result = await askWithMethod(method, question);
                if (result === undefined) continue;
                // An empty answer would count as a wrong password. For a choice, it selects the default.
                if (result.answer !== undefined && (result.answer !== "" || kind === "choice"))
                    return result.answer;
                throw new PromptCancelled(QUESTION_NAMES[kind], method.kind === "program");
            }
            // Nobody could be asked. An empty answer selects the default choice.
            if (kind === "choice") return "";
            throw noTerminalError(`ask for the ${QUESTION_NAMES[kind]}`, profile);
        },
        // Strip control characters, since the line may quote URLs and codes from the identity provider.
        show: (line) => printOnTerminal(sanitizeLine(line)),
    };
}

function noTerminalError(action: string, profile: string | undefined): SignInFailed {
    return new SignInFailed(
        "noTerminal",
        `Cannot ${action}: there is no terminal, or another program is using it.`,
        `${adviseLogin(profile)} To be asked in a dialog, add \`--askpass <program>\` to the profile's \`credential_process\` (CliProfile: \`askpass\`), or set PORTCULLIS_ASKPASS.`,
    );
}

/** Shows the text through the askpass program until this process exits, as OpenSSH does for a security key. */
async function showNotice(methods: readonly PromptMethod[], text: string, profile?: string): Promise<string> {
    const method = methods.find((candidate) => candidate.kind === "program");
    if (method === undefined) throw noTerminalError(`show the ${QUESTION_NAMES.notice}`, profile);
    const env = { ...process.env, SSH_ASKPASS_PROMPT: "none" };
    const child = spawn(resolveProgram(method.path), [text], { stdio: "ignore", env });
    child.unref();
    process.once("exit", () => child.kill());
    await once(child, "spawn").catch((error: unknown) => {
        throw cannotRunError(method.path, errorCode(error));
    });
    return "";
}

function cannotRunError(path: string, code: string): SignInFailed {
    return new SignInFailed(
        "settings",
        `The askpass program ${path} cannot be run (${code}).`,
        "Set --askpass or PORTCULLIS_ASKPASS to the full path of an executable file. On Windows, it must be an .exe file.",
    );
}

type PromptResult = Readonly<Record<"answer", string | undefined>>;

/** Returns undefined if the method is unavailable, and an undefined `answer` if the user cancelled. */
async function askWithMethod(method: PromptMethod, question: Question): Promise<PromptResult | undefined> {
    if (method.kind === "program") return { answer: await runAskpass(method.path, question.text) };
    const isHidden = question.kind === "password";
    return askOnTerminal(`${question.text}: `, isHidden).then(
        (answer) => ({ answer }),
        () => undefined,
    );
}

async function runAskpass(path: string, question: string): Promise<string | undefined> {
    try {
        const running = promisify(execFile)(resolveProgram(path), [question], {
            timeout: ASKPASS_TIMEOUT_MS,
        });
        running.child.stdin?.end();
        return (await running).stdout.replace(/\r?\n$/, "");
    } catch (error) {
        // A string code means that the program could not run. Omit the error: it may hold secret output.
        const code = getSystemCode(error);
        if (code !== undefined) throw cannotRunError(path, code);
        return undefined;
    }
}
