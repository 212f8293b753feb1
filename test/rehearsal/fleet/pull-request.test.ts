/** The steps of the example's workflow, in bash: the real engine previews, the real `gh` comments. */
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { AccountMfa, outscale } from "../../../sdk";
import { FederatedCredentials } from "../../../sdk/aws";
import { findPulumi } from "../../../tools/pulumi/cli";
import { quoteForShell } from "../../../tools/pulumi/launchers";
import { makeSamlProvider } from "../../support/aws/sign-in/saml-responses";
import { findDebianProgram } from "../../../tools/services/shared/debian-program";
import { ACCOUNT, accountProgram, certificatesOf, OFFICE } from "../../support/outscale/account-program";
import { openDeployment, OPENING, type Deployment } from "../../support/shared/deployment";
import { BOT, GithubComments, PULL_REQUEST } from "../../support/fleet/github-comments";
import { ensureLanguageHost } from "../../support/shared/sdk/language-host";
import { runPortcullis } from "../../support/shared/portcullis";
import { listVisibleBlocks } from "../../support/fleet/previews";
import { assertHidden, failureOf, linesOf } from "../../support/shared/secrets";
import { DOCKER, readJob, scriptOf } from "../../support/fleet/workflow";
import { foundOrSkip } from "../../support/shared/skip";

const PACK = resolve(__dirname, "..", "..", "..", "examples", "policy-pack");
/** The shell of a step, as GitHub starts it. */
const SHELL = "bash --noprofile --norc -eo pipefail";

/** The refusal of this change: whom it locks out, what would remain, and what to do. */
const REFUSAL = [
    "This change would lock out operator and ci. Nothing was changed.",
    "  What would remain:  198.51.100.7/32 (backup)",
    "  To fix it:          keep a rule that admits them from anywhere",
    "  If you mean it:     leave them out of `protect`, and deploy from an",
    "                      address that keeps access",
    "  Manual: node_modules/pulumi-portcullis/docs/concepts/lockouts.md",
];

describe("a pull request", function () {
    this.timeout(180_000);

    const github = new GithubComments();
    let deployment: Deployment;
    let secrets: string[];
    const { CI } = process.env;

    before(async function () {
        this.timeout(OPENING);
        // As GitHub has it. The program runs in this process.
        process.env.CI = "true";
        const gh = foundOrSkip(this, await findDebianProgram("gh"));
        deployment = await openDeployment({
            program: accountProgram(),
            stack: "prod",
            plugins: { standIns: ["aws"] },
            // Its keys are in the profile of whoever deploys: a pull request has none.
            config: ({ endpoint, caFile, region }) => ({
                "outscale:endpoint": endpoint,
                "outscale:caFile": caFile,
                "outscale:region": region,
            }),
        });
        const { directory, emulator, home, stack } = deployment;
        ensureLanguageHost(directory, await findPulumi());
        mkdirSync(join(home, ".osc"));
        const profile = { access_key: emulator.accessKey, secret_key: emulator.secretKey };
        writeFileSync(join(home, ".osc", "config.json"), JSON.stringify({ default: profile }));
        const up = await stack.up();
        const keys = Object.values(certificatesOf(up)).flatMap(({ privateKeyPem = "" }) =>
            linesOf(privateKeyPem),
        );
        secrets = [emulator.secretKey, github.token, "PRIVATE KEY-----", ...keys];
        await runStepsInPlaceOfEngine(directory, gh.program);
    });

    after(async () => {
        if (CI === undefined) delete process.env.CI;
        else process.env.CI = CI;
        await github.stop();
        await deployment.close();
    });

    beforeEach(() => {
        github.comments = [];
        github.labels.clear();
    });

    /**
     * The Automation API starts the engine to preview a program: here it starts the steps of the workflow, and the
     * `pulumi` of the first one is the engine, which is told where that program is.
     */
    async function runStepsInPlaceOfEngine(directory: string, gh: string): Promise<void> {
        const runner = join(directory, "runner");
        mkdirSync(join(runner, "bin"), { recursive: true });
        cpSync(PACK, join(directory, "project", "policy-pack"), { recursive: true });
        const script = (name: string, text: string): string => {
            writeFileSync(join(runner, name), text, { mode: 0o755 });
            return quoteForShell(join(runner, name));
        };
        const { command } = await findPulumi();
        script("bin/pulumi", `#!/bin/sh\nexec ${quoteForShell(command)} "$@" "$PROGRAM"\n`);
        script("bin/gh", `#!/bin/sh\nexec ${quoteForShell(gh)} "$@"\n`);
        script("bin/docker", DOCKER);
        github.permissions = readJob("report").permissions ?? {};
        github.definedLabels.add("access: gatehouse/prod");
        const variables = {
            ...(await github.start()),
            GH_TOKEN: github.token,
            PULL_REQUEST,
            COMMIT: github.commits[0] ?? "",
            GITHUB_SHA: "b2".repeat(20),
            PROJECT: "gatehouse",
            STACK: "prod",
            RUNNER_TEMP: runner,
            HOME: runner,
            npm_config_update_notifier: "false",
            PATH: [join(runner, "bin"), join(directory, "bin"), process.env.PATH ?? ""].join(delimiter),
        };
        const exports = Object.entries(variables).map(
            ([name, value]) => `export ${name}=${quoteForShell(value)}`,
        );
        const report = ["Read the preview", "Comment", "Label"]
            .map((name) => `${SHELL} ${script(`${name}.sh`, scriptOf(name))} || exit 9`)
            .join("\n");
        const steps = [
            'if [ -f "$RUNNER_TEMP/command" ]; then exec sh "$RUNNER_TEMP/command" > "$RUNNER_TEMP/preview.txt"; fi',
            `env | grep -E '^(PULUMI_|PROGRAM=)' > "$RUNNER_TEMP/secret.env"`,
            `if ${SHELL} ${script("preview.sh", scriptOf("Preview"))}; then OUTCOME=success; else OUTCOME=failure; fi`,
            "export OUTCOME",
            report,
            '[ "$OUTCOME" = success ]',
        ];
        const find = 'for each in "$@"; do case "$each" in --client=*) export PROGRAM="$each";; esac; done';
        const engine = join(directory, "bin", "pulumi");
        const job = [find, ...exports, ...steps].join("\n");
        writeFileSync(join(runner, "job"), `#!/bin/sh\n${job}\n`, { mode: 0o755 });
        writeFileSync(engine, `#!/bin/sh\nexec ${quoteForShell(join(runner, "job"))} "$@"\n`);
    }

    /** Runs the workflow on this change; gives its comments. */
    async function comments(program: PulumiFn, outcome: "success" | "failure"): Promise<readonly string[]> {
        const { account, emulator, stack, directory } = deployment;
        const found = account.snapshot();
        const calls = emulator.calls.length;
        const run = stack.preview({ program });
        if (outcome === "success") await run;
        else await failureOf(run);
        assert.equal(emulator.calls.length, calls, "the preview asks the account nothing");
        assert.deepEqual(account.snapshot(), found);
        const bodies = github.comments.filter(({ user }) => user.login === BOT).map(({ body }) => body);
        assertHidden(secrets, [
            ["the comment", bodies.join()],
            ["the log", readFileSync(join(directory, "runner", "preview.txt"), "utf8")],
        ]);
        return bodies;
    }

    it("that changes nothing gets no comment and no label, although the job cannot read the account", async () => {
        assert.deepEqual(await comments(accountProgram(), "success"), []);
        assert.deepEqual([...github.labels], []);
    });

    it("that locks somebody out gets one comment, with the refusal whole and once", async () => {
        const [comment = "", ...others] = await comments(accountProgram({ rules: {} }), "failure");
        assert.deepEqual(others, []);
        assert.match(
            comment,
            /^<!-- portcullis preview: gatehouse\/prod -->\n\nCommit .*\n\nProject .*\n\n### Preview of `prod`: refused\n/,
        );
        const callout = ["[!CAUTION]", "**`account-plan`**", "", "```text", ...REFUSAL, "```", ""];
        assert.ok(
            comment.includes(
                callout
                    .map((line) => `> ${line}`.trimEnd())
                    .join("\n")
                    .slice(0, -1),
            ),
            comment,
        );
        assert.equal(comment.split("would lock out").length, 2, "it stands there once");
    });

    it("that is mended gets its comment changed, among those of others", async () => {
        const others = Array.from({ length: 40 }, (_, index) => `comment ${index}`);
        github.say("reviewer", ...others, "<!-- portcullis preview: gatehouse/prod -->\n\nnot ours");
        github.say(BOT, "<!-- portcullis preview: staging -->\n\nof another stack");
        await comments(accountProgram({ rules: {} }), "failure");
        const refused = github.comments;
        const mended = await comments(accountProgram({ rules: { certificate: {} } }), "success");
        assert.equal(mended.length, 2);
        assert.match(
            mended[1] ?? "",
            /^<!-- portcullis preview: gatehouse\/prod -->\n\nCommit .*\n\nProject .*\n\n### Preview of `prod`: passed\n/,
        );
        assert.doesNotMatch(mended[1] ?? "", /refused/);
        assert.deepEqual(
            github.comments.slice(0, -1),
            refused.slice(0, -1),
            "all other comments are as they were",
        );
        assert.equal(github.comments.at(-1)?.id, refused.at(-1)?.id);
    });

    it("that changes several gates gets all their tables", async () => {
        const { metadata } = await makeSamlProvider("https://sso.example.org/realms/main");
        const program = () => {
            new AccountMfa("account", { ...ACCOUNT, backupIpRanges: [`${OFFICE}/32`, "192.0.2.10/32"] });
            const staff = new FederatedCredentials("staff", { saml: { metadata }, roles: { admin: {} } });
            void pulumi.log.warn("A warning above the table.", staff);
            new FederatedCredentials("guests", { saml: { metadata }, roles: { reader: {} } });
            return Promise.resolve({});
        };
        const [comment = ""] = await comments(program, "success");
        const tables = comment.match(/(?<=^```diff\n)Who gets in at [^`]+/gm) ?? [];
        assert.equal(tables.length, 3, comment);
        for (const expected of [
            /"staff".*role admin/s,
            /"guests".*role reader/s,
            /the account.*192\.0\.2\.10\/32/s,
        ])
            assert.equal(tables.filter((table) => expected.test(table)).length, 1, comment);
        assert.match(comment, /^> `A warning above the table\.`\n\n/m);
        assert.equal(comment.split("Who gets in at").length, 4, "no table is repeated");
    });

    it("that a component refuses gets the refusal under the component's name", async () => {
        const { metadata } = await makeSamlProvider("https://sso.example.org/realms/main");
        const program = () => {
            new AccountMfa("account", ACCOUNT);
            new FederatedCredentials("staff", {
                saml: { metadata },
                roles: { reader: {} },
                protect: ["admin"],
            });
            return Promise.resolve({});
        };
        const [comment = ""] = await comments(program, "failure");
        assert.match(
            comment,
            /: refused\n\n> \[!CAUTION\]\n> \*\*`staff`\*\*\n>\n> ```text\n> `protect` lists admin, which would have no access\.\n> {3}Access would go to: /,
        );
        assert.equal(comment.split("which would have no access").length, 2, "it stands there once");
    });

    it("that breaks a policy gets what the policy says", async () => {
        const program = () => {
            new AccountMfa("account", ACCOUNT);
            new outscale.ApiAccessRule("everybody", { ipRanges: ["0.0.0.0/0"] });
            return Promise.resolve({});
        };
        const [comment = ""] = await comments(program, "failure");
        assert.match(
            comment,
            /### Preview of `prod`: refused\. 1 gains access\n\n> \[!CAUTION\]\n> \*\*`no-world-open-rule` \(mandatory\) on `everybody`\*\*\n/,
        );
        assert.equal(comment.split('The rule "everybody" allows calls from anywhere.').length, 2);
    });

    describe("with other options of `pulumi preview`", () => {
        const PREVIEW = "pulumi preview --stack prod --json --show-sames";
        const program = async () => {
            const outputs = await accountProgram({ backupIpRanges: [`${OFFICE}/32`, "192.0.2.10/32"] })();
            const oidc = { issuer: "https://login.example.org", clientIds: ["aws"] };
            const staff = new FederatedCredentials("staff", {
                oidc,
                roles: { admin: { subjects: ["eve"] } },
            });
            void pulumi.log.warn("A warning\nof two lines.", staff);
            return { ...outputs, admins: ["eve"] };
        };
        let usual: readonly string[];

        async function commentOn(command: string): Promise<string> {
            const { directory, home, stack } = deployment;
            const file = join(directory, "runner", "command");
            writeFileSync(file, `export HOME=${quoteForShell(home)}\n${command}\nexit 1\n`);
            await failureOf(stack.preview({ program }));
            rmSync(file);
            const input = readFileSync(join(directory, "runner", "preview.txt"));
            const { out } = await runPortcullis(["comment", "--stack", "prod", "--outcome", "success"], {
                directory,
                input,
            });
            assertHidden(secrets, [["the comment", out]]);
            return out;
        }

        before(async () => {
            usual = listVisibleBlocks(await commentOn(`${PREVIEW} 2>&1`));
            assert.match(usual.join("\n"), /passed, with warnings\. 2 gain access/);
        });

        const SHOW = ["config", "full-output", "reads", "replacement-steps", "secrets"].map(
            (name) => `--show-${name}`,
        );
        for (const flags of [
            "--color always --emoji --urns --suppress-permalink --suppress-progress --save-plan plan.json",
            `${SHOW.join(" ")} --policy-pack policy-pack --show-policy-remediations --exclude '**::other'`,
            "--debug -v 3 --logtostderr",
        ]) {
            it(`gets the same comment with ${flags}`, async () => {
                assert.deepEqual(listVisibleBlocks(await commentOn(`${PREVIEW} ${flags} 2>&1`)), usual);
            });
        }

        for (const command of [
            "pulumi preview --stack prod 2>&1",
            "pulumi preview --stack prod --diff --debug 2>&1",
        ]) {
            it(`says that it could not read the plan of ${command}`, async () => {
                assert.match(
                    await commentOn(command),
                    /^### .*: could not read the plan\n[^]*`pulumi preview /m,
                );
            });
        }
    });
});
