/** Asks `openssl verify` about a chain at the time of the test's clock, which may have been moved. */
import "reflect-metadata";
import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { X509Crl } from "@peculiar/x509";
import type { Presented } from "./verifiers";

const datesByBlock = new Map<string, readonly number[]>();
const answers = new Map<string, { readonly text: string; readonly from: number; readonly until: number }>();

export function splitPem(text: string): readonly string[] {
    return text.match(/-----BEGIN [^]*?-----END .*-----/g)?.map((block) => `${block}\n`) ?? [];
}

/** Returns "valid", or OpenSSL's reason. An answer is reused until the next date in any of the certificates or lists. */
export function verifyNow({ roots, chain, lists }: Presented, ...flags: readonly string[]): string {
    const now = Date.now();
    const question = [roots, chain, lists ?? "unchecked", ...flags].join("\n|\n");
    const known = answers.get(question);
    if (known !== undefined && known.from <= now && now < known.until) return known.text;
    const text = runVerify({ roots, chain, lists: lists ?? "" }, [
        ...["-attime", String(Math.floor(now / 1_000)), ...flags],
        ...(lists === undefined ? [] : ["-crl_check_all", "-CRLfile", "lists"]),
    ]);
    const dates = splitPem(question).flatMap(readDates);
    answers.set(question, {
        text,
        from: now,
        until: Math.min(...dates.filter((date) => date + 1_000 > now)),
    });
    return text;
}

function readDates(block: string): readonly number[] {
    const dates = datesByBlock.get(block) ?? parseDates(block);
    datesByBlock.set(block, dates);
    return dates;
}

function parseDates(block: string): readonly number[] {
    if (block.startsWith("-----BEGIN CERTIFICATE")) {
        const { validFrom, validTo } = new X509Certificate(block);
        return [Date.parse(validFrom), Date.parse(validTo)];
    }
    const { thisUpdate, nextUpdate } = new X509Crl(block);
    return [thisUpdate.getTime(), nextUpdate?.getTime() ?? Infinity];
}

function runVerify(files: Required<Presented>, flags: readonly string[]): string {
    const cwd = mkdtempSync(join(tmpdir(), "portcullis-verify-"));
    try {
        for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
        const args = ["verify", ...flags, "-trusted", "roots", "-untrusted", "chain", "chain"];
        const { status, stderr, error } = spawnSync("openssl", args, { cwd, encoding: "utf8" });
        const answer = status === 0 ? "valid" : /depth lookup: (.*)/.exec(stderr)?.[1];
        if (answer === undefined) throw error ?? new Error(stderr);
        return answer;
    } finally {
        rmSync(cwd, { recursive: true });
    }
}
