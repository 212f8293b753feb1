/**
 * Parses and updates the CloudHSM CLI's token files: service tokens, which approve an operation, and registration
 * tokens, which register an approver's key.
 */
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import { parseJson } from "../../shared/input/json";
import { usernameSchema } from "../names";
import type { HsmRole } from "../operation/operation";

export interface TokenSignature {
    readonly username: string;
    readonly signature: Buffer;
}

/** A token from `quorum token-sign generate --service user`, or for another service. */
export interface ServiceToken {
    readonly kind: "service";
    readonly approvalData: Buffer;
    /** The value that approvers sign. In a valid file it is the SHA-256 of `approvalData`. */
    readonly token: Buffer;
    readonly signatures: readonly TokenSignature[];
    /** The service name that newer CLI versions write, converted to kebab-case. */
    readonly service?: string;
}

/** A token from `--service registration`. Each part has a digest (`unsigned`) and its signature (`signed`). */
export interface RegistrationToken {
    readonly kind: "registration";
    readonly tokens: readonly {
        readonly approvalData: Buffer;
        readonly unsigned: Buffer;
        readonly signed?: Buffer;
    }[];
}

const base64Schema = z.base64().transform((text) => Buffer.from(text, "base64"));

// The schemas are loose, so that fields added by newer CLI versions are allowed.
const serviceTokenSchema = z.looseObject({
    approval_data: base64Schema,
    token: base64Schema,
    signatures: z.array(z.looseObject({ username: usernameSchema, signature: base64Schema })).default([]),
    service: z.string().nullish(),
});
const registrationPartSchema = z.looseObject({
    approval_data: base64Schema,
    unsigned: base64Schema,
    signed: base64Schema.nullish(),
});
const registrationTokenSchema = z.looseObject({ tokens: z.array(registrationPartSchema).min(1).max(28) });

/** Parses a token file. Throws `InvalidInput`, without quoting the text, if the file is invalid. */
export function readTokenFile(text: string): ServiceToken | RegistrationToken {
    const json = parseTokenJson(text);
    const service = serviceTokenSchema.safeParse(json);
    if (service.success) {
        const { approval_data: approvalData, token, signatures, service: name } = service.data;
        return {
            kind: "service",
            approvalData,
            token,
            signatures: signatures.map((entry) => ({ username: entry.username, signature: entry.signature })),
            ...(typeof name === "string" && { service: normalizeServiceName(name) }),
        };
    }
    const registration = registrationTokenSchema.safeParse(json);
    if (!registration.success) throw invalidTokenFileError();
    return {
        kind: "registration",
        tokens: registration.data.tokens.map(({ approval_data: approvalData, unsigned, signed }) => ({
            approvalData,
            unsigned,
            ...(signed !== undefined && signed !== null && signed.length > 0 && { signed }),
        })),
    };
}

/**
 * Returns the file's text with the signatures added, replacing any by the same users. Newer CLI versions (observed in
 * 5.18) name the service in the file and a role in each signature.
 */
export function withSignatures(text: string, added: readonly TokenSignature[]): string {
    const addedUsers = added.map((entry) => entry.username.toLowerCase());
    const schema = z.looseObject({
        signatures: z.array(z.looseObject({ username: z.string() })).default([]),
        service: z.string().nullish(),
    });
    const file = parseWithSchema(schema, text);
    const retained = file.signatures.filter((entry) => !addedUsers.includes(entry.username.toLowerCase()));
    const newEntries = added.map((entry) => ({
        username: entry.username,
        ...(file.service !== undefined && { role: getSignerRole(file.service) }),
        signature: entry.signature.toString("base64"),
    }));
    return formatFile({ ...file, signatures: [...retained, ...newEntries] });
}

/** Crypto users approve the use and the management of keys, and administrators everything else. */
export function getSignerRole(service: string | null | undefined): HsmRole {
    return /^key/i.test(service ?? "") ? "crypto-user" : "admin";
}

/** Returns the text of a registration token with one signature for each part, in order. */
export function withRegistrationSignatures(text: string, signatures: readonly Buffer[]): string {
    const file = parseWithSchema(z.looseObject({ tokens: z.array(z.looseObject({})) }), text);
    const tokens = file.tokens.map((part, index) => ({
        ...part,
        signed: signatures[index]?.toString("base64"),
    }));
    return formatFile({ ...file, tokens });
}

/** Converts a service name to safe kebab-case. The name is printed, also as part of a flag that approvers copy. */
function normalizeServiceName(name: string): string {
    return name
        .replaceAll(/(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]+/g, "-")
        .toLowerCase()
        .slice(0, 64);
}

function parseWithSchema<Schema extends z.ZodType>(schema: Schema, text: string): z.output<Schema> {
    const result = schema.safeParse(parseTokenJson(text));
    if (result.success) return result.data;
    throw invalidTokenFileError();
}

function formatFile(file: unknown): string {
    return `${JSON.stringify(file, null, 2)}\n`;
}

const CHECK_CLI_REMEDY = "Check which version of the CloudHSM CLI wrote it.";

function parseTokenJson(text: string): unknown {
    return parseJson(text, "No token was signed or used: the token file", { remedy: CHECK_CLI_REMEDY });
}

function invalidTokenFileError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: "No token was signed or used: the token file has an unknown format.",
        remedy: CHECK_CLI_REMEDY,
    });
}
