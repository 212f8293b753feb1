/** Drives an interactive CloudHSM CLI process: sends one command at a time, and returns its response. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toShortLine, sanitizeLine } from "../../shared/text/one-line";
import { redactSecrets, listSecretForms } from "../../shared/text/redaction";
import { SerialQueue } from "../../shared/serial-queue";
import { parseResponse } from "./responses";
import { unknownResponseError, unexpectedPromptError, hsmRefusalError, unsafeInputError } from "./errors";
import { openTerminal, type Terminal } from "./terminal";
import { openTranscript } from "./transcript";

const PROMPT = /aws-cloudhsm ?> ?$/;
const PASSWORD_PROMPT = /password: ?$/i;
/**
 * Matches a command or password prompt on a line of its own. It must not match a prompt that the line editor redraws
 * while typing, nor a partial JSON response that contains "password".
 */
const NEXT_PROMPT = /\n(?:aws-cloudhsm ?> ?)+$|\n[^\n"]*password: ?$|^[^\n"]*confirm password: ?$/i;

/** Formats the CLI's error data as one printable line, with the passwords redacted in every encoding. */
function formatReason(data: unknown, passwords: readonly string[]): string {
    const text = typeof data === "string" ? data : JSON.stringify(data ?? null);
    const secrets = passwords.flatMap(listSecretForms).map(sanitizeLine);
    // Redact before truncating: a truncated password would no longer be recognised.
    return toShortLine(redactSecrets(sanitizeLine(text), secrets, "[password]"));
}

export class CliProcess {
    readonly #queue = new SerialQueue();
    readonly #terminal: Terminal;
    /** Every password typed so far, for redaction: the CLI may repeat an earlier one. */
    readonly #passwords: string[];
    readonly #folder: string;
    #fileCount = 0;
    #isAtPrompt = true;

    private constructor(terminal: Terminal, passwords: string[], folder: string) {
        this.#terminal = terminal;
        this.#passwords = passwords;
        this.#folder = folder;
    }

    /** Starts the CLI in interactive mode, and waits for its prompt. Copies its output to `transcriptPath`, if set. */
    public static async start(
        command: readonly string[],
        timeoutMs: number,
        transcriptPath?: string,
    ): Promise<CliProcess> {
        const passwords: string[] = [];
        const onOutput = transcriptPath === undefined ? undefined : openTranscript(transcriptPath, passwords);
        const terminal = openTerminal(command, timeoutMs, onOutput);
        let cli: CliProcess | undefined;
        try {
            cli = new CliProcess(terminal, passwords, await mkdtemp(join(tmpdir(), "portcullis-hsm-")));
            await terminal.waitFor(PROMPT);
            return cli;
        } catch (error) {
            await (cli ?? terminal).end();
            throw error;
        }
    }

    /** Runs a command and returns the response's `data`. `password` answers any prompt. The other texts are for errors. */
    public runCommand(
        purpose: string,
        words: readonly string[],
        password = "",
        conditions?: string,
    ): Promise<unknown> {
        return this.#queue.run(async () => {
            // Reject characters that could inject a second command.
            const unsafeWord = words.find((word) => !/^[\w./:@+,=~-]+$/.test(word));
            if (unsafeWord !== undefined)
                throw unsafeInputError(
                    JSON.stringify(unsafeWord),
                    "Use letters, digits and underscores in a name, and a TMPDIR without spaces.",
                );
            if (/\p{Cc}/u.test(password))
                throw unsafeInputError(
                    "a password with control characters",
                    "Correct it in the file that PORTCULLIS_CLOUDHSM names.",
                );
            const response = parseResponse(await this.#sendLine(purpose, words.join(" "), password));
            if (response === undefined) throw unknownResponseError(purpose);
            if (response.error_code === 0) return response.data;
            throw hsmRefusalError(purpose, formatReason(response.data, this.#passwords), conditions);
        });
    }

    async #sendLine(purpose: string, line: string, password: string): Promise<string> {
        this.#isAtPrompt = false;
        this.#passwords.push(password);
        let output = await this.#terminal.type(line, NEXT_PROMPT);
        // The CLI prompts at most twice: for the password and for its confirmation.
        for (let prompts = 0; PASSWORD_PROMPT.test(output); prompts += 1) {
            if (password === "" || prompts === 2) {
                await this.#terminal.end();
                throw unexpectedPromptError(purpose);
            }
            output = await this.#terminal.type(password, NEXT_PROMPT);
        }
        this.#isAtPrompt = true;
        return output;
    }

    /** Calls `work` with a temporary path that only this user can read, and removes the file afterwards. */
    public async withTempFile<T>(work: (path: string) => Promise<T>): Promise<T> {
        const path = join(this.#folder, `file-${(this.#fileCount += 1)}`);
        try {
            return await work(path);
        } finally {
            await rm(path, { force: true });
        }
    }

    /** Stops the CLI, which ends its session. Safe to call more than once. */
    public async end(): Promise<void> {
        // At a password prompt, "quit" would count as a wrong password.
        await this.#terminal.end(this.#isAtPrompt ? "quit" : undefined);
        await rm(this.#folder, { recursive: true, force: true });
    }
}
