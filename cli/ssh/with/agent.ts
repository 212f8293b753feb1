/** Implements a minimal SSH agent, which lists keys or certificates and signs, but never reveals a private key. */
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { utils, type ParsedKey } from "ssh2";
import { encodeStrings, encodeUint32, WireReader } from "../../../provider/ssh/wire";
import { encodeSignature } from "../../../workloads/ssh/certificates/certificate";
import type { LoginKey } from "../access/secret";

/** The message types that this agent uses. Source: draft-ietf-sshm-ssh-agent. */
const FAILURE = 5;
const REQUEST_IDENTITIES = 11;
const IDENTITIES_ANSWER = 12;
const SIGN_REQUEST = 13;
const SIGN_RESPONSE = 14;

/** The RSA signature algorithms, by request flag. A request with neither flag asks for SHA-1, and is refused. */
const RSA_HASHES = [
    { flag: 4, hash: "sha512", name: "rsa-sha2-512" },
    { flag: 2, hash: "sha256", name: "rsa-sha2-256" },
] as const;

/** A generous limit: requests are short, apart from the data to sign. */
const MAX_MESSAGE_BYTES = 262_144;

/** A key to serve. The private key is in OpenSSH format. */
export type AgentKey = Pick<LoginKey, "privateKey" | "certificates" | "fallback">;

/** An identity that clients can list, with the private key that signs for it. */
interface Identity {
    /** The public key, or a certificate of it. */
    readonly blob: Buffer;
    readonly key: ParsedKey;
}

/**
 * Listens on the socket `path`, whose folder must be private. Each request calls `getKeys` (preferred key first).
 * @param userAgent the socket of an agent whose keys are listed too, and which gets every other request
 */
export async function startAgent(
    path: string,
    getKeys: () => Promise<readonly AgentKey[]>,
    userAgent?: string,
): Promise<Server> {
    const serve = async (socket: Socket): Promise<void> => {
        for await (const message of readMessages(socket)) {
            const identities = (await getKeys()).flatMap(listIdentities);
            socket.write(encodeStrings(await handleMessage(message, identities, userAgent)));
        }
    };
    const server = createServer((socket) => {
        serve(socket.on("error", () => undefined)).catch(() => socket.destroy());
    });
    await once(server.listen(path), "listening");
    return server;
}

/** Puts the Ed25519 keys first. sshd counts each certificate that it refuses against its MaxAuthTries. */
export function preferEd25519(keys: readonly AgentKey[]): readonly AgentKey[] {
    return [
        ...keys.flatMap(({ fallback }) => fallback ?? []),
        ...keys.map((key) => ({ ...key, fallback: undefined })),
    ];
}

/** Yields the length-prefixed messages of one connection. */
async function* readMessages(socket: Socket): AsyncGenerator<Buffer> {
    let buffered: Buffer = Buffer.alloc(0);
    for await (const chunk of socket as AsyncIterable<Buffer>) {
        buffered = Buffer.concat([buffered, chunk]);
        while (buffered.length >= 4) {
            const length = buffered.readUInt32BE();
            if (length > MAX_MESSAGE_BYTES) throw new RangeError("The message is too long.");
            if (buffered.length < 4 + length) break;
            yield buffered.subarray(4, 4 + length);
            buffered = buffered.subarray(4 + length);
        }
    }
}

/** Returns another agent's response, or `FAILURE` if there is no such agent. */
async function askAgent(path: string | undefined, message: Buffer): Promise<Buffer> {
    if (path === undefined) return Buffer.from([FAILURE]);
    const socket = connect({ path });
    socket.write(encodeStrings(message));
    const response = await readMessages(socket)
        .next()
        .catch(() => undefined);
    socket.destroy();
    return response?.done === false ? response.value : Buffer.from([FAILURE]);
}

/** Offers only a key's certificates if it has any: sshd would refuse the bare key and count a failed attempt. */
function listIdentities({ privateKey, certificates, fallback }: AgentKey): readonly Identity[] {
    const key = utils.parseKey(privateKey);
    if (key instanceof Error) return [];
    // A certificate has the form `<type> <base64 blob>`.
    const blobs = certificates?.map((certificate) => Buffer.from(certificate.split(" ")[1] ?? "", "base64"));
    const identities = (blobs ?? [key.getPublicSSH()]).map((blob) => ({ blob, key }));
    return fallback === undefined ? identities : [...identities, ...listIdentities(fallback)];
}

/** Returns the response to one message. Neither the message nor the response has a length prefix. */
async function handleMessage(
    message: Buffer,
    identities: readonly Identity[],
    userAgent: string | undefined,
): Promise<Buffer> {
    if (message[0] === REQUEST_IDENTITIES) {
        const blobsAndComments = encodeStrings(...identities.flatMap(({ blob }) => [blob, "portcullis"]));
        const answer = await askAgent(userAgent, message);
        const others = new WireReader(answer[0] === IDENTITIES_ANSWER ? answer.subarray(1) : encodeUint32(0));
        return Buffer.concat([
            Buffer.from([IDENTITIES_ANSWER]),
            encodeUint32(identities.length + others.uint32()),
            blobsAndComments,
            others.rest,
        ]);
    }
    const signature = message[0] === SIGN_REQUEST ? signRequest(message.subarray(1), identities) : undefined;
    return signature === undefined
        ? askAgent(userAgent, message)
        : Buffer.concat([Buffer.from([SIGN_RESPONSE]), encodeStrings(signature)]);
}

function signRequest(request: Buffer, identities: readonly Identity[]): Buffer | undefined {
    const reader = new WireReader(request);
    const [blob, data, flags] = [reader.bytes(), reader.bytes(), reader.uint32()];
    const key = identities.find((identity) => identity.blob.equals(blob))?.key;
    if (key === undefined) return undefined;
    const { hash, name } =
        key.type === "ssh-rsa"
            ? (RSA_HASHES.find(({ flag }) => (flags & flag) !== 0) ?? {})
            : { hash: undefined, name: key.type };
    if (name === undefined) return undefined;
    const signed: Buffer | Error = key.sign(data, hash);
    return signed instanceof Error ? undefined : encodeSignature(name, signed);
}
