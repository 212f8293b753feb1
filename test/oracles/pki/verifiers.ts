/** What OpenSSL's strict check, Go and Java make of a chain: "valid", "revoked", or their reason to refuse it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findProgram } from "../../../tools/pulumi/cli";
import { runProgram } from "../../../tools/pulumi/processes";
import { buildGo } from "../../../tools/services/shared/go-build";
import { ensureCached, hashFolder } from "../../../tools/services/shared/program-cache";

export const BUILDING_VERIFIERS = 10 * 60_000;

/** PEM texts. The chain begins with the leaf, and has no root. */
export interface Presented {
    readonly roots: string;
    readonly chain: string;
    /** Without lists, OpenSSL and Go check no revocation, and Java fetches those that the certificates name. */
    readonly lists?: string;
}

export interface Verifiers {
    readonly goProgram: string;
    readonly openssl: (presented: Presented, ...flags: readonly string[]) => Promise<string>;
    readonly go: (presented: Presented) => Promise<string>;
    readonly java: (presented: Presented) => Promise<string>;
    /** The distinct verdicts of all three. */
    readonly all: (presented: Required<Presented>) => Promise<readonly string[]>;
}

export async function findVerifiers(): Promise<Verifiers | { readonly missing: string }> {
    if ((await findProgram("javac", process.env.PATH ?? "")) === undefined)
        return { missing: "there is no Java Development Kit" };
    const folder = join(__dirname, "go-pki");
    const cached = await ensureCached(`go-pki-${hashFolder(folder)}`, "go-pki", (target) =>
        buildGo({
            folder,
            path: ".",
            output: join(target, "go-pki"),
            name: "Go's verifier",
            timeoutMs: BUILDING_VERIFIERS,
        }),
    );
    if ("why" in cached) return { missing: cached.why };
    const listFiles = ({ lists }: Presented) => ["roots", "chain", ...(lists === undefined ? [] : ["lists"])];
    const go = (presented: Presented) => run(presented, cached.path, ["verify", ...listFiles(presented)]);
    const java = (presented: Presented) =>
        run(presented, "java", [
            "-XX:TieredStopAtLevel=1",
            join(__dirname, "CheckRevocation.java"),
            ...listFiles(presented),
        ]);
    const all = async (presented: Presented) => [
        ...new Set(await Promise.all([openssl(presented), go(presented), java(presented)])),
    ];
    return { goProgram: cached.path, openssl, go, java, all };
}

function openssl(presented: Presented, ...flags: readonly string[]): Promise<string> {
    return verifyWithOpenSsl(presented, "-x509_strict", ...flags);
}

/** OpenSSL's usual check, as curl runs it. */
export async function verifyWithOpenSsl(presented: Presented, ...flags: readonly string[]): Promise<string> {
    const revocation = presented.lists === undefined ? [] : ["-crl_check_all", "-CRLfile", "lists"];
    const verify = ["verify", "-purpose", "sslserver", ...revocation, ...flags];
    const printed = await run(presented, "openssl", [
        ...verify,
        "-trusted",
        "roots",
        "-untrusted",
        "chain",
        "chain",
    ]);
    if (printed === "chain: OK") return "valid";
    return printed.includes("certificate revoked") ? "revoked" : printed;
}

async function run(
    { roots, chain, lists = "" }: Presented,
    command: string,
    args: readonly string[],
): Promise<string> {
    const cwd = mkdtempSync(join(tmpdir(), "portcullis-verify-"));
    try {
        for (const [name, text] of Object.entries({ roots, chain, lists }))
            writeFileSync(join(cwd, name), text);
        const { stdout, stderr } = await runProgram(command, args, { cwd, timeoutMs: 120_000 });
        return (stdout || stderr).trim();
    } finally {
        rmSync(cwd, { recursive: true });
    }
}
