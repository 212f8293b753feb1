/** Checks that each start page is one path with real output, and holds the samples that need no server. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { parseTrustPolicy } from "../../../emulators/aws/sts/trust-policy";
import { FederatedCredentials, SshCertificates } from "../../../sdk/aws";
import { CertIssuers, GatewayTls } from "../../../sdk/kubernetes";
import { deploy, preview } from "../../../sdk/testing";
import { readWorkflow } from "../../support/fleet/workflow";
import {
    applyDiff,
    assertSays,
    assertShown,
    listBlocks,
    MANUAL,
    readBlock,
    runSource,
} from "../../support/shared/pages";

const read = (path: string) => readFileSync(path, "utf8");
const TESTS = readdirSync("test", { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts") && !name.startsWith("fixtures"))
    .map((name) => read(join("test", name)))
    .filter((text) => text.includes("assertShown("))
    .join("")
    .replaceAll(/\s+/g, " ")
    .replaceAll(", )", ")");

describe.each(MANUAL.filter((page) => page.startsWith("docs/start/")))("%s", (page) => {
    test("says what you will have, and reaches its first command within 150 words", () => {
        const [opening = ""] = read(page).split("```sh\n");
        expect(opening).toMatch(/^# .*\n\nAt the end, /);
        expect(opening.split(/\s+/).filter((word) => /[a-z\d]/i.test(word)).length).toBeLessThanOrEqual(150);
    });

    test("shows output, and a test holds each sample", () => {
        expect(read(page)).toContain("```text");
        const headings = listBlocks(page).flatMap(({ heading, language }) =>
            language === "text" ? [heading] : [],
        );
        const calls = headings.map((heading, position) => {
            const index = position - headings.indexOf(heading);
            return `"${basename(page, ".md")}", "${heading}"${index === 0 ? "" : `, ${index}`})`;
        });
        expect(calls.filter((call) => !TESTS.includes(call))).toEqual([]);
    });
});

test("a sample may leave parts out, but not change or reorder them", () => {
    const printed = "one two\n  three four";
    assertSays(printed, "one\n…\nthree\nfour");
    for (const sample of ["one three", "four … two", "one … five"])
        expect(() => {
            assertSays(printed, sample);
        }).toThrow("is missing, or out of order");
});

test("the SSH page shows its program's table", async () => {
    const source = readBlock("docs/start/ssh.md", "2. Deploy", "ts");
    const { messages } = await preview(() => {
        runSource(source, { SshCertificates });
    });
    assertShown(messages.join("\n"), "ssh", "2. Deploy");
});

test("the Gateway's page shows the refusal of its typo", async () => {
    const page = "docs/start/gateway.md";
    const source = readBlock(page, "2. Deploy", "ts")
        .replace("-staging", "-production")
        .replace("platform@example.org", "platform@example-corp.fr");
    const run = (text: string) =>
        preview(() => {
            runSource(text, { CertIssuers, GatewayTls });
        }).then(() => "passed", String);
    expect(await run(source)).toBe("passed");
    assertShown(
        await run(applyDiff(source, readBlock(page, "3. Make a typo", "diff"))),
        "gateway",
        "3. Make a typo",
    );
});

test("the role for previews admits only a maintainer's run of that workflow on the default branch", async () => {
    const source = readBlock("docs/start/pull-requests.md", "3. Create the role", "ts");
    const { resources } = await deploy(() => {
        runSource(source, { FederatedCredentials });
    });
    const role = resources.find(({ type }) => type === "aws:iam/role:Role");
    const { Statement } = parseTrustPolicy(role?.inputs.assumeRolePolicy);
    const host = "token.actions.githubusercontent.com";
    expect(Statement.map(({ Condition }) => Condition.StringLike)).toEqual([
        {
            [`${host}:sub`]: ["repo:example@12/shop@34:ref:refs/heads/main"],
            [`${host}:workflow`]: [readWorkflow().name],
            [`${host}:actor_id`]: ["56", "78"],
        },
    ]);
});
