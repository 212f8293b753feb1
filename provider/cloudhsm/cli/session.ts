/** Runs CloudHSM commands in one CLI process, because a quorum token is only valid in the session that generated it. */
import { writeFile } from "node:fs/promises";
import { readFileTextAsync } from "../../shared/input/file-text";
import { describeConditions } from "../operation/conditions";
import type { HsmOperation, QuorumService } from "../operation/operation";
import { getTraits } from "../operation/traits";
import { DEFAULT_CLI_PATH } from "../names";
import type { AnonymousSession, HsmLogin, HsmSession } from "../session";
import { findContradictions, DEFAULT_TOKEN_LIFETIME_MS } from "../token/token-check";
import { readTokenFile, withRegistrationSignatures } from "../token/token-file";
import { parseQuorumValues, parseSerials, parseTokenLifetime, parseUsers } from "./responses";
import { CliProcess } from "./cli-process";
import { unknownResponseError, missingPasswordError } from "./errors";

export interface CliOptions {
    /** The program and any arguments before `interactive`. Default: `DEFAULT_CLI_PATH`. */
    readonly command?: readonly string[];
    /** The cluster ID, such as "cluster-likphkxygsn". Required if the CLI is configured for several clusters. */
    readonly clusterId?: string | undefined;
    /** The timeout for each response. Default: one minute. */
    readonly timeoutMs?: number | undefined;
    /** A file that receives the CLI's output, with passwords redacted. Default: none. */
    readonly transcript?: string | undefined;
}

/** The public methods of the CLI process, so that tests can pass a fake. */
export type CliCommands = Pick<CliProcess, keyof CliProcess>;

/** Starts the CLI and logs in; the caller must close the session. A refused login throws `ServiceError`. */
export async function openSession(options: CliOptions & { login: HsmLogin }): Promise<HsmSession> {
    const { username, role, password } = options.login;
    const cli = await startCli(options);
    try {
        const words = ["login", "--username", username, "--role", role];
        await cli.runCommand(`log in as ${username}`, words, password);
    } catch (error) {
        await cli.end();
        throw error;
    }
    return createSession(cli, username);
}

/** Starts the CLI without logging in. */
export async function openAnonymousSession(options: CliOptions): Promise<AnonymousSession> {
    const cli = await startCli(options);
    const { users, quorumValues, close } = createSession(cli, "");
    return { users, quorumValues, serials: () => listSerials(cli), close };
}

const listSerials = (cli: CliCommands) => query(cli, "list its HSMs", ["cluster", "hsm-info"], parseSerials);

function startCli(options: CliOptions): Promise<CliProcess> {
    const { command = [DEFAULT_CLI_PATH], clusterId, timeoutMs = 60_000, transcript } = options;
    const clusterFlags = clusterId === undefined ? [] : ["--cluster-id", clusterId];
    return CliProcess.start([...command, "interactive", ...clusterFlags], timeoutMs, transcript);
}

/** Creates a session on a CLI in which `username` is already logged in. */
export function createSession(cli: CliCommands, username: string): HsmSession {
    return {
        users: () => query(cli, "list its users", ["user", "list"], parseUsers),
        quorumValues: () => {
            const words = ["quorum", "token-sign", "list-quorum-values"];
            return query(cli, "list its quorum values", words, parseQuorumValues);
        },
        countHsms: async () => (await listSerials(cli)).length,
        tokenLifetimeMs: () => readTokenLifetime(cli),
        generateToken: (service) => generateToken(cli, service),
        deleteTokens: async () => {
            const words = ["quorum", "token-sign", "delete", "--scope", "user"];
            await cli.runCommand("delete older tokens", words);
        },
        run: (operation, options) => runOperation(cli, operation, options),
        registerKey: (publicKey, sign) => registerKey(cli, username, publicKey, sign),
        close: () => cli.end(),
    };
}

async function query<T>(
    cli: CliCommands,
    purpose: string,
    words: readonly string[],
    parse: (data: unknown) => T | undefined,
): Promise<T> {
    const value = parse(await cli.runCommand(purpose, words));
    if (value === undefined) throw unknownResponseError(purpose);
    return value;
}

/** Reads the token lifetime, which administrators can change. Falls back to the default if the CLI cannot report it. */
async function readTokenLifetime(cli: CliCommands): Promise<number> {
    const words = ["quorum", "token-sign", "list-timeouts"];
    // Errors can be ignored: if the CLI has exited, the next command reports that.
    const response = await cli.runCommand("list its token timeouts", words).catch(() => undefined);
    return parseTokenLifetime(response) ?? DEFAULT_TOKEN_LIFETIME_MS;
}

function generateToken(cli: CliCommands, service: QuorumService | "registration"): Promise<string> {
    return cli.withTempFile(async (file) => {
        const words = ["quorum", "token-sign", "generate", "--service", service, "--token", file];
        await cli.runCommand(`make a token for the service "${service}"`, words);
        return await readFileTextAsync(file);
    });
}

async function runOperation(
    cli: CliCommands,
    operation: HsmOperation,
    { approval, password }: Parameters<HsmSession["run"]>[1],
): Promise<void> {
    const { command, setsPasswordOf } = getTraits(operation);
    const { purpose, words } = command;
    if (setsPasswordOf !== undefined && (password ?? "") === "") throw missingPasswordError(purpose);
    await cli.withTempFile(async (file) => {
        if (approval !== undefined) await writeFile(file, approval, { mode: 0o600 });
        const flags = approval === undefined ? [] : ["--approval", file];
        await cli.runCommand(purpose, [...words, ...flags], password, describeConditions(operation));
    });
}

async function registerKey(
    cli: CliCommands,
    username: string,
    publicKey: string,
    sign: (digest: Buffer) => Promise<Buffer>,
): Promise<void> {
    const purpose = "register a key for approvals";
    const tokenFileText = await generateToken(cli, "registration");
    const registration = readTokenFile(tokenFileText);
    if (registration.kind !== "registration") throw unknownResponseError(purpose);
    const signatures: Buffer[] = [];
    for (const { approvalData, unsigned } of registration.tokens) {
        // Reject a token with a wrong digest or owner. Raw data in an unknown format is accepted, because this
        // session's own CLI generated the token.
        const violations = findContradictions({ approvalData, token: unsigned }, { requester: username });
        if (violations.length > 0) throw unknownResponseError(purpose);
        signatures.push(await sign(unsigned));
    }
    await cli.withTempFile((tokenFile) =>
        cli.withTempFile(async (keyFile) => {
            await writeFile(tokenFile, withRegistrationSignatures(tokenFileText, signatures));
            await writeFile(keyFile, publicKey);
            const files = ["--public-key", keyFile, "--signed-token", tokenFile];
            const words = ["user", "change-quorum", "token-sign", "register", ...files];
            await cli.runCommand(purpose, words);
        }),
    );
}
