/** Wraps the private parts of ssh2 that sessions need. The casts are safe because ssh2's version is pinned. */
import type { Client, ClientChannel, ParsedKey } from "ssh2";

type Sign = (signedData: Buffer, done: (signature: Buffer) => void) => void;

/** The private parts of ssh2 1.17's client. A test covers them with a real sshd. */
export interface ClientInternals {
    readonly _remoteVer?: string;
    readonly _protocol: {
        readonly _handlers: { DEBUG?: (protocol: unknown, display: boolean, message: string) => void };
        readonly _packetRW: {
            readonly write: {
                readonly allocStart: number;
                readonly alloc: (length: number) => Buffer;
                finalize: (packet: Buffer) => Buffer;
            };
        };
        authPK: (user: string, key: ParsedKey, algorithm?: string, sign?: Sign) => void;
        readonly signal: (this: unknown, channel: number, name: string) => void;
    };
}

interface ChannelInternals {
    readonly _client: ClientInternals;
    readonly _callbacks: ((failed: boolean) => void)[];
    readonly _exit: { readonly code?: number | null };
    readonly incoming: { readonly state: string };
    readonly outgoing: { readonly id: number; readonly state: string };
}

/** The information that an SSH server reveals during the login. */
export interface ServerFacts {
    /** The server's version string, such as `OpenSSH_9.2p1`. */
    readonly software: string;
    /** Whether the key's options or its certificate force a command. `ForceCommand` in sshd_config is not revealed. */
    readonly keyForcesCommand: boolean;
}

/** Matches OpenSSH's debug message about a forced command, in its wording since 7.7 and in the older one. */
const FORCED_COMMAND = /: key options:.* command\b|^Forced command/;
/** A signal request's "want reply" flag follows the type (1 byte), the channel (4), a length (4) and "signal". */
const WANT_REPLY_OFFSET = 1 + 4 + 4 + "signal".length;

/** Returns a getter for the facts that the server has revealed so far. Call this right after `connect`. */
export function watchServer(client: Client): () => ServerFacts {
    const internals = client as unknown as ClientInternals;
    let keyForcesCommand = false;
    internals._protocol._handlers.DEBUG = (_protocol, _display, message) => {
        keyForcesCommand ||= FORCED_COMMAND.test(message);
    };
    return () => ({ software: internals._remoteVer ?? "", keyForcesCommand });
}

/** "exited": the command's main process has ended, but output may follow. "closed": all output has arrived too. */
export type CommandState = "running" | "exited" | "closed";

export function getCommandState(channel: ClientChannel): CommandState {
    const { incoming, _exit: exit } = getInternals(channel);
    if (incoming.state === "closed") return "closed";
    return exit.code === undefined ? "running" : "exited";
}

/**
 * Asks the server to signal the command's process group. ssh2's `signal` method is not enough: it sends nothing after
 * the end of the input, and never requests a reply.
 * @returns whether the server delivered the signal
 */
export function requestSignal(channel: ClientChannel, name: string): Promise<boolean> {
    const { _client: client, _callbacks: replyCallbacks, outgoing } = getInternals(channel);
    if (outgoing.state !== "open" && outgoing.state !== "eof") return Promise.resolve(false);
    const { write } = client._protocol._packetRW;
    const { finalize } = write;
    // Patch `finalize` for this one packet, to set its "want reply" flag.
    write.finalize = (packet) => {
        packet[write.allocStart + WANT_REPLY_OFFSET] = 1;
        return finalize.call(write, packet);
    };
    try {
        client._protocol.signal(outgoing.id, name);
    } finally {
        write.finalize = finalize;
    }
    return new Promise((resolve) => {
        replyCallbacks.push((failed) => {
            resolve(!failed);
        });
    });
}

function getInternals(channel: ClientChannel): ChannelInternals {
    return channel as unknown as ChannelInternals;
}
