/** Wraps an SSH connection to a worker (a remote host) in a session for commands, SFTP and port forwarding. */
import type { Duplex, Readable } from "node:stream";
import type { Client, ClientChannel, SFTPWrapper } from "ssh2";
import { raceWithAbort } from "../../../provider/shared/abortable";
import { toShortLine } from "../../../provider/shared/text/one-line";
import { hostUnreachableError } from "./login-failed";
import { getCommandState, requestSignal, type CommandState, type ServerFacts } from "./ssh2-internals";

export interface Session {
    /** Runs a command to completion, and returns the first 64 KiB of each stream. @throws LoginFailed if the connection is lost */
    readonly run: (command: string, options?: { readonly input?: string }) => Promise<CompletedCommand>;
    /** Starts a command. Read both of its streams with `readChunks`, or the command never finishes. */
    readonly start: (command: string) => Promise<RunningCommand>;
    readonly sftp: () => Promise<SFTPWrapper>;
    /** Connects from the worker to another host. @throws ssh2's error, whose `reason` is a code from RFC 4254 */
    readonly forward: (address: string, port: number) => Promise<Duplex>;
    readonly getServerFacts: () => ServerFacts;
    /** Aborts when the session ends, with the cause as its reason. */
    readonly endSignal: AbortSignal;
    readonly close: () => void;
}

export interface CommandExit {
    /** The exit status. Null if a signal ended the command, or if the host sent no status. */
    readonly code: number | null;
    /** The signal that ended the command, if any, such as `SIGKILL`. */
    readonly signal?: string;
}

export interface CompletedCommand extends CommandExit {
    readonly stdout: string;
    readonly stderr: string;
}

export interface RunningCommand {
    /** Sends input, and waits until the worker can accept it. Never settles after the command has ended. */
    readonly write: (chunk: Buffer) => Promise<void>;
    /** Closes standard input. Call this only after the last `write` has settled. */
    readonly endInput: () => void;
    readonly stdout: Readable;
    readonly stderr: Readable;
    readonly state: () => CommandState;
    /** Signals the command's process group. @returns whether sshd delivered the signal */
    readonly signal: (name: "TERM" | "KILL") => Promise<boolean>;
    /** Rejects with LoginFailed if the connection is lost, or with the reason why the session ended. */
    readonly ended: Promise<CommandExit>;
}

export interface Connection extends Pick<Session, "close" | "endSignal" | "getServerFacts"> {
    readonly client: Client;
    /** `user@address:port`, for messages. */
    readonly host: string;
}

const MAX_OUTPUT_BYTES = 64 * 1_024;

export function createSession({ client, host, endSignal, getServerFacts, close }: Connection): Session {
    const openChannel = async <Channel, Wrapped>(
        open: (done: (error: Error | undefined, channel: Channel) => void) => unknown,
        wrapChannel: (channel: Channel) => Wrapped,
        wrapError: (error: Error) => Error,
    ): Promise<Wrapped> => {
        endSignal.throwIfAborted();
        const opened = new Promise<Wrapped>((resolve, reject) => {
            open((error, channel) => {
                // Wrap the channel synchronously, because its first events may arrive in the same packet.
                if (error === undefined) resolve(wrapChannel(channel));
                else reject(wrapError(error));
            });
        });
        return raceWithAbort(endSignal, opened);
    };
    const toUnreachable = (problem: string) => (error: Error) =>
        hostUnreachableError(host, `${problem} (${toShortLine(error.message)})`);
    const start = (command: string): Promise<RunningCommand> =>
        openChannel<ClientChannel, RunningCommand>(
            (done) => client.exec(command, done),
            (channel) => watchCommand(channel, endSignal),
            toUnreachable("did not open a channel"),
        );
    return {
        endSignal,
        getServerFacts,
        close,
        start,
        run: async (command, { input = "" } = {}) => {
            const { write, endInput, stdout, stderr, ended } = await start(command);
            void write(Buffer.from(input)).then(endInput);
            const [out, err, exit] = await Promise.all([readPrefix(stdout), readPrefix(stderr), ended]);
            return { ...exit, stdout: out, stderr: err };
        },
        sftp: () =>
            openChannel<SFTPWrapper, SFTPWrapper>(
                (done) => client.sftp(done),
                (sftp) => sftp,
                // If sshd forces a command, that command runs instead of the SFTP server.
                toUnreachable("does not offer SFTP, or only lets sessions run another command"),
            ),
        forward: (address, port) =>
            openChannel<ClientChannel, Duplex>(
                (done) => client.forwardOut("127.0.0.1", 0, address, port, done),
                (channel) => channel,
                (error) => error,
            ),
    };
}

function watchCommand(channel: ClientChannel, endSignal: AbortSignal): RunningCommand {
    const closed = new Promise<CommandExit>((resolve) => {
        channel.on("close", (code?: number | null, signal?: string) => {
            resolve({ code: code ?? null, ...(signal !== undefined && { signal }) });
        });
    });
    const ended = raceWithAbort(endSignal, closed);
    // Avoid an unhandled rejection while the caller is still reading the streams.
    ended.catch(() => undefined);
    return {
        write: (chunk) =>
            new Promise((resolve) => {
                if (!channel.writable) return;
                channel.write(chunk, () => {
                    resolve();
                });
            }),
        // After `channel.end()`, ssh2 closes the channel once the output ends, and signals can no longer be sent.
        endInput: () => {
            if (!endSignal.aborted) channel.eof();
        },
        stdout: channel,
        stderr: channel.stderr,
        state: () => getCommandState(channel),
        signal: async (name) => {
            endSignal.throwIfAborted();
            return raceWithAbort(endSignal, requestSignal(channel, name));
        },
        ended,
    };
}

/** Iterates over a command's output. A plain `for await` closes the channel at the end, cutting off stdin. */
export function readChunks(stream: Readable): AsyncIterable<Buffer> {
    // The stream has no encoding, so it yields buffers.
    return stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
}

/** Drains a stream, and returns its start as text. */
async function readPrefix(stream: Readable): Promise<string> {
    const chunks: Buffer[] = [];
    let remaining = MAX_OUTPUT_BYTES;
    for await (const chunk of readChunks(stream)) {
        if (remaining > 0) chunks.push(chunk.subarray(0, remaining));
        remaining -= chunk.length;
    }
    return Buffer.concat(chunks).toString();
}
