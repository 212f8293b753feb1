/** Reads a plan's rules and their CAs for the access table, as far as a preview knows them. */
import { z } from "zod";
import { hasUnknown } from "../../engine/inputs";
import { readAuthorityId } from "../../pki/clients/history";
import { computeKeyIdentifier } from "../../pki/x509/certificates";
import { parseCertificate } from "../../pki/x509/parsed-certificate";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { EVERYBODY } from "../../shared/access/table";
import { ANY_IPV4 } from "../../shared/ranges";
import type { NamedAuthority, NamedRule } from "../certificates/admission";

/** By fingerprint. A renewal keeps the `key` and the `subject`, and so accepts the same certificates. */
export type Authorities = ReadonlyMap<string, NamedAuthority & Record<"key" | "subject", string>>;

/** A rule with the fingerprints of its CAs. "" stands for a CA, a common name or an address that is not known yet. */
export interface ComparedRule extends NamedRule {
    /** Whether the account came with it, or the program only relies on it. */
    readonly isDefault?: boolean;
    /** Whom a default rule admits, in words. Its addresses may then be missing. */
    readonly who?: string;
}

export const listSchema = z.array(z.string().catch("")).default([]).catch([""]);
const ruleSchema = z
    .object({
        name: z.string().catch("a rule"),
        authorityPems: listSchema,
        cns: listSchema,
        ipRanges: listSchema,
        isKept: z.boolean().catch(false),
    })
    .catch({ name: "a rule", authorityPems: [], cns: [], ipRanges: [""], isKept: false });

export interface PlannedRules {
    readonly rules: readonly ComparedRule[];
    /** The rules that the program relies on, and does not manage. */
    readonly kept: readonly ComparedRule[];
    readonly pems: readonly string[];
}

export function readPlannedRules(declared: unknown): PlannedRules {
    const all = [declared].flat().map((item) => {
        const rule = ruleSchema.parse(item);
        return { ...rule, caIds: rule.authorityPems.map((pem) => pem && fingerprintSha1(pem)) };
    });
    return {
        rules: all.filter(({ isKept }) => !isKept),
        kept: all.filter(({ isKept }) => isKept),
        pems: [...new Set(all.flatMap(({ authorityPems }) => authorityPems))].filter((pem) => pem !== ""),
    };
}

/** Returns the default rule of callers who are only described, such as those in `stays`. */
export function toDefaultRule(who: string): ComparedRule {
    return {
        name: who,
        who,
        isDefault: true,
        caIds: [],
        cns: [],
        ipRanges: who === EVERYBODY ? [ANY_IPV4] : [],
    };
}

export function describeAuthorities(pems: readonly string[]): Authorities {
    return new Map(
        pems.map((pem) => {
            const { commonNames, publicKey, x509 } = parseCertificate(pem);
            const [name = "", key] = [commonNames[0], computeKeyIdentifier(publicKey)];
            return [fingerprintSha1(pem), { name, id: readAuthorityId(pem), key, subject: x509.subject }];
        }),
    );
}

/** Describes a CA whose certificate the program does not have. It is the same as no other. */
export function describeMissingAuthority(id: string, name = id) {
    return { name, id, key: id, subject: "" };
}

const holdersSchema = z.array(z.object({ name: z.string(), commonName: z.unknown().optional() })).default([]);

/** Names the values of the plan's unvalidated `holders` that a preview does not know. */
export function listUnknownHolders(holders: unknown): readonly string[] {
    const known = holdersSchema.safeParse(holders).data;
    if (known === undefined) return ["who holds a certificate"];
    return known.flatMap(({ name, commonName }) =>
        hasUnknown(commonName) ? `the common name of ${name}` : [],
    );
}
