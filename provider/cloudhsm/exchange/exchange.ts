/**
 * Implements the exchange: a shared folder or bucket (the `rendezvous` setting) through which `pulumi up` (the runner)
 * and the approvers' agents pass CloudHSM manifests, tokens and signatures.
 *
 * Files appear atomically and never change. None is secret or trusted: readers verify each file, and skip it if its
 * name does not match its content.
 *
 * | file | written by | content |
 * |---|---|---|
 * | `manifest-<manifest>.json` | runner | the manifest's text |
 * | `approval-<manifest>-<content digest>.sig` | runner | one approval of the manifest |
 * | `token-<manifest>-<token>.json` | runner | the token file, as the CLI wrote it |
 * | `signature-<token>-<content digest>.json` | agent | `{"username": …, "signature": …}`, as AWS documents it |
 *
 * `<manifest>` and `<token>` are SHA-256 digests in hexadecimal.
 */
import { hash } from "node:crypto";
import { z } from "zod";
import { tryOrUndefined } from "../../shared/errors";
import { tryParseJson } from "../../shared/json";
import { manifestDigest, manifestText, readManifest, type Manifest } from "../manifest/manifest";
import { openSharedBucket, isBucket } from "./shared-bucket";
import { openSharedFolder } from "./shared-folder";
import { parseSmallFiles } from "./small-file";
import { readTokenFile, type ServiceToken, type TokenSignature } from "../token/token-file";
import { usernameSchema } from "../names";

const TOKEN_NAME = /^token-([0-9a-f]{64})-([0-9a-f]{64})\.json$/;
const APPROVAL_NAME = /^approval-([0-9a-f]{64})-([0-9a-f]{64})\.sig$/;
const SIGNATURE_NAME = /^signature-([0-9a-f]{64})-([0-9a-f]{64})\.json$/;

/** A CloudHSM quorum token: a challenge that approvers must sign before the HSM allows an operation. */
export interface PostedToken {
    /** The digest of the manifest (the signed description of an operation) that the runner claims the token is for. */
    readonly manifest: string;
    /** The token in hexadecimal digits. */
    readonly id: string;
    readonly token: ServiceToken;
}

export interface Exchange {
    /** Posts a manifest with its approvals. Posting is idempotent. */
    readonly postManifest: (manifest: Manifest, approvals: readonly string[]) => Promise<void>;
    readonly postToken: (manifest: Manifest, tokenText: string) => Promise<void>;
    readonly postSignature: (token: ServiceToken, signature: TokenSignature) => Promise<void>;
    /** Returns the manifest with this digest; undefined if the file is missing or has a different digest. */
    readonly manifest: (digest: string) => Promise<Manifest | undefined>;
    /** Returns the approvals (SSH signatures) of the manifest with this digest. */
    readonly approvals: (manifestDigest: string) => Promise<readonly string[]>;
    readonly tokens: () => Promise<readonly PostedToken[]>;
    readonly signatures: (token: ServiceToken) => Promise<readonly TokenSignature[]>;
    /** Removes a used or expired token with its signatures. */
    readonly clearToken: (token: ServiceToken) => Promise<void>;
    /** Removes a manifest with its approvals. */
    readonly clearManifest: (digest: string) => Promise<void>;
}

/** Opens a folder, which is created if needed, or a bucket (`s3://bucket/prefix`). Methods throw if it is unusable. */
export function openExchange(location: string): Exchange {
    const files = isBucket(location) ? openSharedBucket(location) : openSharedFolder(location);
    const { put } = files;
    const listNames = async (pattern: RegExp, manifestOrTokenDigest: string): Promise<readonly string[]> =>
        (await files.names()).filter((name) => pattern.exec(name)?.[1] === manifestOrTokenDigest);
    /** Parses the files of one manifest or token. A renamed copy fails the digest check, so it is not counted twice. */
    const readAll = async <T>(
        pattern: RegExp,
        manifestOrTokenDigest: string,
        parse: (text: string) => T | undefined,
    ): Promise<readonly T[]> =>
        parseSmallFiles(files.read, await listNames(pattern, manifestOrTokenDigest), (text, name) =>
            pattern.exec(name)?.[2] === hash("sha256", text) ? parse(text) : undefined,
        );
    return {
        postManifest: async (manifest, approvals) => {
            const digest = manifestDigest(manifest);
            // Write the manifest last, so that an agent that sees it also finds its approvals.
            for (const text of approvals) await put(`approval-${digest}-${hash("sha256", text)}.sig`, text);
            await put(`manifest-${digest}.json`, manifestText(manifest));
        },
        postToken: async (manifest, text) => {
            const file = readTokenFile(text);
            if (file.kind !== "service")
                throw new TypeError("A registration token is signed by its own user.");
            await put(`token-${manifestDigest(manifest)}-${getTokenId(file)}.json`, text);
        },
        postSignature: async (token, { username: name, signature }) => {
            const text = JSON.stringify({ username: name, signature: signature.toString("base64") });
            await put(`signature-${getTokenId(token)}-${hash("sha256", text)}.json`, text);
        },
        manifest: async (digest) => {
            const text = await files.read(`manifest-${digest}.json`);
            const manifest = text === undefined ? undefined : tryOrUndefined(() => readManifest(text));
            return manifest !== undefined && manifestDigest(manifest) === digest ? manifest : undefined;
        },
        approvals: (digest) => readAll(APPROVAL_NAME, digest, (text) => text),
        tokens: async () => {
            const names = (await files.names()).filter((name) => TOKEN_NAME.test(name));
            return parseSmallFiles(files.read, names, parsePostedToken);
        },
        signatures: (token) => readAll(SIGNATURE_NAME, getTokenId(token), parseSignature),
        clearToken: async (token) => {
            const names = await files.names();
            const id = getTokenId(token);
            await files.remove(
                names.filter((name) => (TOKEN_NAME.exec(name)?.[2] ?? SIGNATURE_NAME.exec(name)?.[1]) === id),
            );
        },
        clearManifest: async (digest) => {
            await files.remove([`manifest-${digest}.json`, ...(await listNames(APPROVAL_NAME, digest))]);
        },
    };
}

const signatureSchema = z.object({
    username: usernameSchema,
    signature: z.base64().transform((text) => Buffer.from(text, "base64")),
});

const parseSignature = (text: string) => signatureSchema.safeParse(tryParseJson(text)).data;

function parsePostedToken(text: string, name: string): PostedToken | undefined {
    const [, manifest, id] = TOKEN_NAME.exec(name) ?? [];
    const token = tryOrUndefined(() => readTokenFile(text));
    if (manifest === undefined || id === undefined || token?.kind !== "service") return undefined;
    return getTokenId(token) === id ? { manifest, id, token } : undefined;
}

function getTokenId({ token }: ServiceToken): string {
    return token.toString("hex");
}
