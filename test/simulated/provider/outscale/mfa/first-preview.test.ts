/** A preview refuses a lock-out before any certificate exists, and prints the tables that the guide shows. */
import { describe, expect, it } from "@jest/globals";
import type { AccountMfaArgs } from "../../../../../sdk";
import { deploy, preview } from "../../../../../sdk/testing";
import { EC } from "../../../../support/outscale/account-program";
import {
    assertSays,
    assertShown,
    listBlocks,
    readBlock,
    readReadmeRefusal,
} from "../../../../support/shared/pages";
import { AccountStack, mfa } from "../../../../unit/provider/outscale/account-stack";

const readme = (change: Partial<AccountMfaArgs> = {}) =>
    mfa({ clients: { operator: EC, pipeline: EC }, backupIpRanges: ["192.0.2.10/32"], ...change });
const MISTAKE = { rules: { certificate: { cns: ["pipeline"] } } };
const FROM_OFFICE = { rules: { certificate: { ipRanges: ["198.51.100.0/24"] } } };

describe("before the certificates are issued", () => {
    it("README's mistake is refused in README's words", async () => {
        await expect(preview(readme(MISTAKE))).rejects.toThrow(readReadmeRefusal());
    });

    it("README's program prints README's table", async () => {
        const { printed } = await new AccountStack().preview(readme());
        assertSays(printed, readBlock("README.md", "What a preview shows", "diff"));
    });

    it.each<[Partial<AccountMfaArgs>, boolean]>([
        [{ ...MISTAKE, keepCockpitRule: true }, true],
        [{ ...MISTAKE, keepDefaultRule: true }, false],
        [{ ...MISTAKE, keepDefaultRule: true, defaultRule: { description: "no such rule" } }, true],
        [{ ...MISTAKE, protect: [{ client: "pipeline" }] }, false],
        [{ ...MISTAKE, clients: { ci: { ...EC, commonName: "pipeline" } } }, false],
        [{ ...MISTAKE, clients: { pipeline: { ...EC, commonName: "ci" } } }, true],
        [FROM_OFFICE, true],
        [{ ...FROM_OFFICE, protect: [{ client: "operator", sourceIp: "198.51.100.7" }] }, false],
    ])("the preview agrees with the update on %j", async (change, isRefused) => {
        for (const run of [preview, deploy]) {
            const outcome = await run(readme(change), { sourceAddress: "198.51.100.7" }).then(
                () => "passed",
                String,
            );
            expect(outcome).toContain(isRefused ? "would lock out" : "passed");
        }
    });
});

describe("the guide's tables", () => {
    it("are what steps 2 and 4 print", async () => {
        const stack = new AccountStack();
        const first = await stack.preview(readme({ keepDefaultRule: true }));
        expect(await stack.up(readme({ keepDefaultRule: true }))).not.toMatch(
            /grants access|restores access|\+ everybody/,
        );
        const second = await stack.preview(readme());
        assertShown(first.printed, "outscale", "2. Issue the certificates");
        assertShown(second.printed, "outscale", "4. Close the account");
        // These two samples leave no line out.
        const samples = listBlocks("docs/start/outscale.md").filter(({ language }) => language === "text");
        const countLines = (text: string) => text.trim().split("\n").length;
        expect([first, second].map(({ printed }) => countLines(printed))).toEqual(
            samples.slice(0, 2).map(({ code }) => countLines(code)),
        );
        expect(second.printed).toMatch(/^- .*Cockpit/m);
    });

    it("leave Cockpit in if its rule returns or is known, and show a closed account's opening", async () => {
        const [stack, other] = [new AccountStack(), new AccountStack()];
        await stack.up(readme({ keepDefaultRule: true }));
        expect(await stack.up(readme({ keepCockpitRule: true }))).toMatch(/^ .*Cockpit/m);
        expect(stack.printed).not.toMatch(/^[-+] .*Cockpit/m);
        const knownRules = other.account
            .rules()
            .slice(-1)
            .map(({ ApiAccessRuleId }) => ApiAccessRuleId);
        expect(await other.up(readme({ knownRules }))).toMatch(/^- everybody \S+$/m);
        expect(await other.up(readme({ knownRules, keepDefaultRule: true }))).toMatch(
            /grants access to:[^]*\+ everybody/,
        );
    });
});
