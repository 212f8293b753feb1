/** Finds out who gets in, from OpenSSL and the roles in the cluster, and compares that with what the product lists. */
import assert from "node:assert/strict";
import { z } from "zod";
import type { StackReport } from "../../../../cli/status/report";
import { verifyNow } from "../../../oracles/pki/verify-now";
import { DAY_MS } from "../calendar";
import type { SignedCertificate } from "./folder";
import { FILES } from "./manual";
import type { Platform } from "./platform";
import { AS_SERVER, parseOnce } from "./server";

const LEAF_LIFETIME_MS = 90 * DAY_MS;
const listedSchema = z.array(
    z.object({ holder: z.string(), serialNumber: z.string(), notAfter: z.string() }),
);

const getEnd = (pem: string): number => Date.parse(parseOnce(pem).validTo);
const getFingerprint = (pem: string): string =>
    parseOnce(pem).fingerprint256.replaceAll(":", "").slice(0, 8).toLowerCase();

/** Returns the reason of each refusal, by the name of the refused. Clients check revocation. */
export function findRefused(platform: Platform): Readonly<Record<string, string>> {
    const { cluster, held, leaf, mount, clientRoots: roots, publishedLists: lists } = platform;
    const signIn = (chain: string) => (cluster.findRole(chain) === undefined ? "no role matches" : "valid");
    const verdicts = {
        ...Object.fromEntries([...held].map(([name, { certificatePem }]) => [name, signIn(certificatePem)])),
        nodes: signIn(cluster.tls.certificate),
        server: verifyNow({ roots, lists, chain: cluster.tls.certificate }, ...AS_SERVER),
        leaf: leaf && leaf.notAfter > Date.now() ? verifyNow({ roots, lists, chain: leaf.chain }) : "expired",
        "new leaves": mount.issueLeaf() === undefined ? "the issuer ends too soon" : "valid",
    };
    return Object.fromEntries(Object.entries(verdicts).filter(([, verdict]) => verdict !== "valid"));
}

/** Lists the signed certificates that a client or Vault accepts, with any intermediate that their holder could send. */
export function listWorking(platform: Platform): readonly SignedCertificate[] {
    const { cluster, folder, clientRoots: roots, publishedLists: lists } = platform;
    const unexpired = folder.signed.filter(({ pem }) => getEnd(pem) > Date.now());
    const intermediates = unexpired.filter(({ tier }) => tier === "intermediate").map(({ pem }) => pem);
    return unexpired.filter(({ tier, pem }) =>
        (tier === "root" || tier === "intermediate" ? [""] : intermediates).some((parent) => {
            const chain = pem + parent;
            if (tier === "server" && cluster.findRole(chain) !== undefined) return true;
            // A missing list stops only some clients.
            const isRevoked = (part: string) =>
                part !== "" && verifyNow({ roots, lists, chain: part }) === "certificate revoked";
            return verifyNow({ roots, chain }) === "valid" && !isRevoked(parent) && !isRevoked(chain);
        }),
    );
}

export function assertAllListed(platform: Platform, { gates, expiries }: StackReport): void {
    const { cluster, everHeld, held, folder, stack } = platform;
    const admitted = everHeld
        .map(({ certificatePem }) => certificatePem)
        .filter((pem) => getEnd(pem) > Date.now() && cluster.findRole(pem) !== undefined);
    const entries = gates.find(({ id }) => id === "administrators")?.entries ?? [];
    assert.deepEqual(
        entries.map(({ how }) => /certificate (\w+)/.exec(how)?.[1] ?? how).sort(),
        cluster.isTrustedBy(platform.clientRoots) ? admitted.map(getFingerprint).sort() : [],
        "`status` names exactly the administrators who get in",
    );
    // While the server's certificate is expired, those who do not verify it still get in.
    for (const pem of admitted)
        assert.ok(
            expiries.some(({ what, at }) => what.includes("administrator") && Date.parse(at) === getEnd(pem)),
        );
    const current = [...held.values()].map(({ certificatePem }) => certificatePem);
    assert.ok(
        admitted.every((pem) => current.includes(pem)),
        "A leaver or a former key still signs in.",
    );

    const output = listedSchema.parse(stack.outputs.validCertificates);
    const inFiles = Object.values(FILES).map((name) => folder.read(`${name}.pem`));
    for (const { tier, pem } of listWorking(platform)) {
        const { serialNumber } = parseOnce(pem);
        const isCurrent = inFiles.includes(pem);
        const end = getEnd(pem) - (isCurrent && tier === "issuer" ? LEAF_LIFETIME_MS : 0);
        const name = isCurrent
            ? tier
            : tier === "root"
              ? parseOnce(pem).subject.replace("CN=", "")
              : serialNumber.slice(-8);
        assert.ok(
            expiries.some(({ what, at }) => what.includes(name) && Date.parse(at) === end),
            `The ${tier}'s certificate ${serialNumber} works, but \`status\` lacks it.`,
        );
        assert.ok(
            tier === "issuer" ||
                output.some(
                    (item) =>
                        item.holder === tier &&
                        item.serialNumber === serialNumber &&
                        Date.parse(item.notAfter) === end,
                ),
            `The ${tier}'s certificate ${serialNumber} works, but \`validCertificates\` lacks it.`,
        );
    }
}

/** Counts the expired certificates that the state still has, by a line of their text. */
export function countStoredExpired({ folder, everHeld, stack }: Platform): number {
    const state = stack.export();
    return [
        ...folder.signed.map(({ pem }) => pem),
        ...everHeld.map(({ certificatePem }) => certificatePem),
    ].filter((pem) => getEnd(pem) < Date.now() && state.includes(pem.split("\n")[1] ?? "")).length;
}
