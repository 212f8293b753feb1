/** Java's validator reads the IP constraints of our authorities. Java 17 fails on forms that later versions accept. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { createCsr } from "../../../provider/pki/offline/create-csr";
import { runProgram } from "../../../tools/pulumi/processes";
import { fileOf, start, stop } from "../../support/pki/openssl";
import { certified, makeTiers } from "../../support/pki/tiers";
import { foundOrSkip } from "../../support/shared/skip";

const VALIDATOR = join(__dirname, "..", "..", "oracles", "pki", "ValidateChains.java");

/** The permitted ranges, the leaf's addresses, and the verdict. */
const CASES: [string[] | undefined, string[], string][] = [
    [["10.0.0.0/16"], ["10.0.0.7"], "valid"],
    [["10.0.0.0/16"], ["10.1.0.7"], "refused"],
    [["10.0.0.0/16"], ["2001:db8::1"], "refused"],
    [["2001:db8::/32"], ["2001:db8::1"], "valid"],
    [["2001:db8::/32"], ["10.0.0.7"], "refused"],
    [["127.0.0.1/32"], ["127.0.0.1"], "valid"],
    [["::1/128"], ["::1"], "valid"],
    [undefined, ["127.0.0.1", "::1"], "valid"],
    [[], [], "valid"],
    [[], ["127.0.0.1"], "refused"],
];

describe("name constraints in Java", function () {
    before(async function () {
        const javac = await runProgram("javac", ["-version"], { timeoutMs: 30_000 }).catch(() => undefined);
        foundOrSkip(this, javac ?? { missing: "there is no Java Development Kit" });
        start();
    });
    after(stop);

    it("permit the declared addresses and no others, with one constrained authority or two", async () => {
        const tiers = await makeTiers();
        // Java takes a common name without a space for a DNS name, even in an authority's certificate.
        const request = await createCsr(
            { tier: "issuer", subject: { commonName: "Example Issuer" } },
            tiers.issuer.key,
        );
        const files: string[] = [];
        for (const [permittedIpRanges, ipAddresses] of CASES) {
            const constraints = { permittedDnsDomains: ["example.org"], permittedIpRanges };
            const names = { dnsNames: ["vault.example.org"], ipAddresses };
            const intermediate = await certified(
                "intermediate",
                tiers.intermediate.request,
                tiers.root,
                constraints,
            );
            const issuer = await certified("issuer", request, tiers.intermediate, constraints);
            const server = await certified("server", tiers.server.request, tiers.intermediate, { names });
            const leaf = await certified(
                "server",
                tiers.server.request,
                { ...tiers.issuer, pem: issuer },
                { names },
            );
            files.push(fileOf(server + intermediate + tiers.root.pem));
            files.push(fileOf(leaf + issuer + intermediate + tiers.root.pem));
        }
        const { stdout, stderr } = await runProgram("java", [VALIDATOR, ...files], { timeoutMs: 100_000 });
        const expected = CASES.flatMap(([, , verdict]) => [verdict, verdict]);
        assert.deepEqual(stdout.trim().split(/\r?\n/), expected, stdout + stderr);
    });
});
