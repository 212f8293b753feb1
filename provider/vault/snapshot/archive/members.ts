/** Validates the members (files) of a Vault snapshot archive: their names, sizes and digests. */
import { z } from "zod";
import { SnapshotRefused } from "../errors";
import { findSealKeyId } from "./sealed-sums";
import { tryParseJson } from "../../../shared/json";

/** The files in an archive of OpenBao 2.6 or Vault, in any order. `state.bin` holds the cluster's data. */
export const MEMBERS = ["meta.json", "state.bin", "SHA256SUMS", "SHA256SUMS.sealed"] as const;
export type MemberName = (typeof MEMBERS)[number];

export interface Member {
    readonly size: number;
    /** The SHA-256, in lower-case hexadecimal. */
    readonly sha256: string;
    /** The content; empty for `state.bin`, which is only hashed. */
    readonly content: Buffer;
}

export interface SnapshotMeta {
    /** The Raft index of the snapshot's last entry. */
    readonly index: number;
    /** The Raft term of that entry. */
    readonly term: number;
    /** The cluster's Raft nodes, each as `<id>@<address>`. */
    readonly nodes: readonly string[];
    /** The size of `state.bin` in bytes. */
    readonly stateSize: number;
    /** The id of the server's seal key, if the archive names one. */
    readonly sealKey?: string | undefined;
    /** The archive's digests, encrypted by the server's seal, in base64. */
    readonly sealedSums: string;
}

export function invalidArchiveError(problem: string, cause?: unknown): SnapshotRefused {
    const remedy = "The server sent no valid snapshot: check its log and any proxy before it, and run again.";
    return new SnapshotRefused(problem, remedy, cause);
}

const metaSchema = z.object({
    Version: z.int().nonnegative(),
    Index: z.int().positive(),
    Term: z.int().positive(),
    Size: z.int().nonnegative(),
    Configuration: z
        .object({ Servers: z.array(z.object({ ID: z.string(), Address: z.string() })).nullish() })
        .nullish(),
});

export function isMemberName(name: string): name is MemberName {
    return (MEMBERS as readonly string[]).includes(name);
}

/**
 * Checks that all members exist and are consistent, and returns the archive's metadata.
 * @throws SnapshotRefused naming the invalid member
 */
export function validateMembers(members: ReadonlyMap<MemberName, Member>): SnapshotMeta {
    const requireMember = (name: MemberName): Member => {
        const member = members.get(name);
        if (member === undefined) throw invalidArchiveError(`The archive has no ${name}.`);
        return member;
    };
    const meta = parseMeta(requireMember("meta.json").content);
    const state = requireMember("state.bin");
    const sums = parseSha256Sums(requireMember("SHA256SUMS").content.toString("utf8"));
    for (const name of ["meta.json", "state.bin"] as const) {
        if (sums.get(name) === requireMember(name).sha256) continue;
        throw invalidArchiveError(`The archive's ${name} does not match its digest in SHA256SUMS.`);
    }
    const sealed = requireMember("SHA256SUMS.sealed");
    if (sealed.size === 0)
        throw invalidArchiveError("The archive's SHA256SUMS.sealed is empty, so no server would restore it.");
    if (meta.stateSize !== state.size)
        throw invalidArchiveError(
            `The archive's state.bin has ${state.size} bytes, but its meta.json says ${meta.stateSize}.`,
        );
    return { ...meta, sealKey: findSealKeyId(sealed.content), sealedSums: sealed.content.toString("base64") };
}

function parseMeta(content: Buffer): Omit<SnapshotMeta, "sealedSums"> {
    const parsed = metaSchema.safeParse(tryParseJson(content.toString("utf8")));
    if (!parsed.success) throw invalidArchiveError("The archive's meta.json is not from a Raft snapshot.");
    const { Index, Term, Size, Configuration } = parsed.data;
    const nodes = (Configuration?.Servers ?? []).map(({ ID, Address }) => `${ID}@${Address}`);
    return { index: Index, term: Term, nodes, stateSize: Size };
}

/** Parses lines of `<digest>  <name>`. Requires exactly one line each for meta.json and state.bin. */
function parseSha256Sums(text: string): ReadonlyMap<string, string> {
    const lines = text.split("\n").filter((line) => line !== "");
    const matches = lines.map((line) => /^([0-9a-f]{64}) [ *](meta\.json|state\.bin)$/.exec(line));
    const sums = new Map(matches.map((match) => [match?.[2] ?? "", match?.[1] ?? ""]));
    if (matches.length !== 2 || sums.size !== 2 || sums.has(""))
        throw invalidArchiveError(
            "The archive's SHA256SUMS does not list meta.json and state.bin exactly once each.",
        );
    return sums;
}
