/**
 * Parses the CloudHSM CLI's JSON responses. Each parser returns undefined if the data has an undocumented shape.
 * A new CLI release may also change its prompts (`cli-process.ts`), token files (`../token/`) or errors (`errors.ts`).
 */
import { z } from "zod";
import { tryParseJson } from "../../shared/json";
import type { HsmUser, QuorumValues } from "../session";

const responseSchema = z.object({ error_code: z.number(), data: z.unknown() });
export type CliResponse = z.output<typeof responseSchema>;

/** Extracts the JSON response from terminal output. Returns undefined if there is none, as after a mistyped command. */
export function parseResponse(output: string): CliResponse | undefined {
    const start = output.search(/\{\s*"error_code"/);
    if (start < 0) return undefined;
    const text = output.slice(start, output.lastIndexOf("}") + 1);
    return responseSchema.safeParse(tryParseJson(text) ?? tryParseJson(repairJson(text))).data;
}

/**
 * Repairs two JSON errors that the sample responses in AWS's documentation have, in case the real CLI prints them too:
 * missing commas at line ends, and an unquoted `inconsistent`.
 */
function repairJson(text: string): string {
    return text
        .replace(/([^\s{[,:])(\s*\n\s*)(?![\s}\]])/g, "$1,$2")
        .replace(/(": )inconsistent\b/g, '$1"inconsistent"');
}

/**
 * Makes a string safe to print. Unsafe characters become "?" rather than being dropped, because dropping them could
 * turn an invalid name into a valid one.
 */
const printableSchema = z.string().transform((text) => text.replaceAll(/[^\x21-\x7e]/gu, "?").slice(0, 64));

/** The CLI prints an integer as `{ "value": 2 }` in some releases, and as 2 in others. */
const integerSchema = z.union([z.int(), z.object({ value: z.int() }).transform(({ value }) => value)]);

const TOKEN_SIGN = "token-sign";
/**
 * A user's signing methods for MFA or for quorum approval. The CLI prints "inconsistent" instead of the list if the
 * cluster's HSMs disagree.
 */
const strategiesSchema = z.union([
    z.array(z.object({ strategy: z.string(), status: z.string() })),
    z.literal("inconsistent").transform((status) => [{ strategy: TOKEN_SIGN, status }]),
]);

const usersSchema = z.object({
    users: z.array(
        z.object({
            username: printableSchema,
            role: printableSchema,
            // Like any other property, this is "inconsistent" if the HSMs disagree.
            locked: z.union([z.boolean(), z.string()]),
            mfa: strategiesSchema.default([]),
            quorum: strategiesSchema.default([]),
            "cluster-coverage": printableSchema,
        }),
    ),
});

/** Parses `user list`. If the HSMs disagree about a user, assumes the worst: locked, no quorum key, MFA enabled. */
export function parseUsers(data: unknown): readonly HsmUser[] | undefined {
    return usersSchema.safeParse(data).data?.users.map((user) => ({
        username: user.username,
        role: user.role,
        isLocked: user.locked !== false && user.locked !== "false",
        hasQuorumKey: user.quorum.some(
            (entry) => entry.strategy === TOKEN_SIGN && entry.status === "enabled",
        ),
        hasMfa: user.mfa.some(({ status }) => status !== "disabled"),
        clusterCoverage: user["cluster-coverage"],
    }));
}

/** The number of approvals that each category of operations requires. */
const quorumValuesSchema = z.object({
    user: integerSchema,
    quorum: integerSchema,
    cluster: integerSchema.optional(),
});

export function parseQuorumValues(data: unknown): QuorumValues | undefined {
    return quorumValuesSchema.safeParse(data).data;
}

const timeoutsSchema = z.object({ generated: integerSchema });

/** Returns how long the HSMs accept a quorum token after it is generated, in milliseconds. */
export function parseTokenLifetime(data: unknown): number | undefined {
    const seconds = timeoutsSchema.safeParse(data).data?.generated;
    return seconds === undefined || seconds <= 0 ? undefined : seconds * 1_000;
}

const hsmsSchema = z.object({ hsms: z.array(z.looseObject({ "serial-number": z.string() })) });

/** Returns the HSMs' serial numbers, sorted. */
export function parseSerials(data: unknown): readonly string[] | undefined {
    const hsms = hsmsSchema.safeParse(data).data?.hsms;
    return hsms?.map((hsm) => hsm["serial-number"]).sort();
}
