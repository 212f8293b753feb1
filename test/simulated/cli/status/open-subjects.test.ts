/** What `portcullis status` says about the subjects of a VaultAccess that strangers can meet. */
import { expect, test } from "@jest/globals";
import { deploy } from "../../../../sdk/testing";
import { VaultAccess, type VaultAccessArgs } from "../../../../sdk/vault";
import { exportMockedStack } from "../../../support/status/mocked-export";
import { review } from "../../../support/status/review";
import { useQuietConsole } from "../../../unit/components/vault/scripted-providers";
import { ACCESS } from "../../../unit/components/vault/vault-access/fixture";

const ISSUER = "https://token.actions.githubusercontent.com";

const program =
    (subject: string, more: Partial<VaultAccessArgs> = {}) =>
    () => {
        const ci = { issuer: ISSUER, roles: { release: { subjects: [subject], policies: ["read"] } } };
        new VaultAccess("access", { ...ACCESS, workloads: { ...ACCESS.workloads, ci }, ...more });
    };

async function listFindings(declare: () => void) {
    const { report } = review(await exportMockedStack(declare), new Date());
    return report.findings.filter(({ topic }) => topic === "subjects");
}

useQuietConsole();

test("reports an open subject that was confirmed", async () => {
    const refusal = await deploy(program("repo:example*")).then(() => "", String);
    const [, allowLockout = ""] = /allowLockout:\s+"(.+?)"/.exec(refusal) ?? [];
    const findings = await listFindings(program("repo:example*", { allowLockout }));
    expect(findings).toMatchObject([{ component: "access", state: "attention" }]);
    expect(findings[0]?.text).toContain("repo:example* (role release)");
});

test("says nothing about a subject with the owner's whole name", async () => {
    expect(await listFindings(program("repo:example/*"))).toEqual([]);
});
