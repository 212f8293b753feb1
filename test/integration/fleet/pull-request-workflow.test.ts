/** The examples' workflows: what they may do, and their scripts in bash, with the real `gh`, `git` and `aws`. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import { findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { findDebianProgram } from "../../../tools/services/shared/debian-program";
import { putAwsCli } from "../../support/aws/aws-cli";
import { BOT, GithubComments, PULL_REQUEST } from "../../support/fleet/github-comments";
import { printPlan } from "../../support/fleet/previews";
import {
    DOCKER,
    readJob,
    readWorkflow,
    runJob,
    scriptOf,
    STATUS_WORKFLOW,
    WORKFLOW,
} from "../../support/fleet/workflow";
import { applyDiff, readBlock } from "../../support/shared/pages";
import { foundOrSkip } from "../../support/shared/skip";

const toPlan = (...args: Parameters<typeof printPlan>) => printPlan(...args).replaceAll("shop", "accounts");
const GAIN = toPlan(["Who gets in at the account: 1 gains access\n+ ada"]);
const SAME = toPlan([], { changeSummary: { same: 1 } });
const REFUSED = toPlan(["error: a:b:C resource 'plan' has a problem: This change would lock out ada."]);

describe("the workflow for pull requests", () => {
    const { on, permissions, jobs } = readWorkflow();

    it("only has events that run the default branch's file, and cannot write its cache", () => {
        assert.deepEqual(on, { issue_comment: { types: ["created"] }, pull_request_target: null });
    });

    it("lets the job with the pull request's code write nothing, and no other job ask for an ID token", () => {
        const posting = { "pull-requests": "write", statuses: "write" };
        assert.deepEqual(permissions, {});
        assert.deepEqual(
            Object.entries(jobs).map(([id, job]) => [id, job.permissions]),
            [
                ["push", posting],
                ["request", posting],
                ["program", { contents: "read", "id-token": "write" }],
                ["report", { contents: "read", ...posting }],
            ],
        );
    });

    it("checks the pull request out once, at the commit of a request that has passed", () => {
        const checkouts = Object.entries(jobs).flatMap(([id, { steps }]) =>
            steps.filter(({ uses }) => uses?.includes("/checkout@")).map((step) => [id, step.with]),
        );
        const ref = "${{ needs.request.outputs.commit }}";
        assert.deepEqual(checkouts, [
            ["program", { ref, "fetch-depth": 0, "persist-credentials": false }],
            ["report", { "persist-credentials": false }],
        ]);
        assert.deepEqual([readJob("program").needs, readJob("program").if], ["request", undefined]);
    });

    it("installs in a container that shares nothing with the runner", () => {
        const lines = scriptOf("Install").split("\n");
        assert.deepEqual(
            lines.filter((line) => /docker run|npm/.test(line)),
            [
                "docker run --detach --name program --workdir /project node:26 sleep infinity",
                "docker exec program npm ci --ignore-scripts --allow-git=root",
            ],
        );
    });

    it("pins its actions, and has no secret of GitHub's and no expression in a script, like the daily one", () => {
        for (const file of [WORKFLOW, STATUS_WORKFLOW]) {
            const workflow = readWorkflow(file);
            assert.doesNotMatch(JSON.stringify(workflow), /\bsecrets[.[]/);
            for (const { uses, run = "" } of Object.values(workflow.jobs).flatMap(({ steps }) => steps)) {
                if (uses !== undefined) assert.match(uses, /^(actions|aws-actions|pulumi)\/.*@[\da-f]{40}$/);
                assert.doesNotMatch(run, /\$\{\{|^npm (?!ci --ignore-scripts)/);
            }
        }
    });
});

describe("the workflows' scripts", function () {
    this.timeout(120_000);

    const [FIRST, SECOND, MAIN] = ["a1".repeat(20), "b2".repeat(20), "c3".repeat(20)];
    const LABEL = "access: accounts/prod";
    const github = new GithubComments();
    const folder = mkdtempSync(join(tmpdir(), "portcullis-workflow-"));
    const [runner, bin, project] = [join(folder, "runner"), join(folder, "bin"), join(folder, "project")];
    let moto: RunningMoto | undefined;
    let variables: Readonly<Record<string, string>>;

    const install = (name: string, text: string): void => {
        writeFileSync(join(bin, name), text, { mode: 0o755 });
    };
    const git = (...args: string[]): string =>
        execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...args], {
            cwd: project,
            encoding: "utf8",
        }).trim();

    before(async function () {
        this.timeout(20 * 60_000);
        const gh = foundOrSkip(this, await findDebianProgram("gh"));
        for (const each of [bin, project]) mkdirSync(each);
        install("gh", `#!/bin/sh\nexec '${gh.program}' "$@"\n`);
        install("docker", DOCKER);
        await putAwsCli(this, bin);
        moto = await startMoto(foundOrSkip(this, await findMoto()));
        symlinkSync(resolve("node_modules"), join(project, "node_modules"));
        writeFileSync(join(project, "Pulumi.yaml"), "name: accounts\nruntime: nodejs\n");
        git("init", "--quiet", "--initial-branch=main");
        git("commit", "--allow-empty", "--message=start");
        variables = {
            ...(await github.start()),
            PATH: [bin, process.env.PATH ?? ""].join(delimiter),
            HOME: folder,
            AWS_ENDPOINT_URL: moto.url,
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_DEFAULT_REGION: "eu-west-3",
            AWS_ACCESS_KEY_ID: "role's",
            AWS_SECRET_ACCESS_KEY: "role's",
            NO_PROXY: "127.0.0.1",
            RUNNER_TEMP: runner,
            GITHUB_OUTPUT: join(runner, "output"),
            GITHUB_SHA: MAIN,
            npm_config_update_notifier: "false",
        };
        for (const role of ["admin", "maintain", "write", "triage", "read"]) github.roles.set(role, role);
    });

    after(async () => {
        await moto?.end();
        await github.stop();
        rmSync(folder, { recursive: true });
    });

    beforeEach(() => {
        Object.assign(github, { comments: [], commits: [FIRST], base: "main" });
        for (const each of [github.labels, github.statuses]) each.clear();
        github.definedLabels.add(LABEL);
        rmSync(runner, { recursive: true, force: true });
        mkdirSync(runner);
        writeFileSync(join(runner, "output"), "");
    });

    function run(job: string, expressions = {}, more = {}, file = WORKFLOW) {
        github.permissions = readJob(job, file).permissions ?? {};
        return runJob(job, {
            file,
            cwd: project,
            variables: { ...variables, ...more },
            expressions: {
                "github.event.issue.number || github.event.pull_request.number": PULL_REQUEST,
                "github.token": github.token,
                ...expressions,
            },
        });
    }

    /** Comments as somebody with this role. Returns the job's output. */
    async function request(body: string, role = "maintain"): Promise<string> {
        const { passed } = await run("request", {
            "github.event.comment.user.login": role,
            "github.event.comment.body": body,
            "github.event.repository.default_branch": "main",
        });
        const output = readFileSync(join(runner, "output"), "utf8");
        assert.equal(passed, output !== "");
        return output;
    }

    function report(preview: string, outcome = "success", commit = FIRST) {
        writeFileSync(join(runner, "preview.txt"), preview);
        return run("report", {
            "needs.request.outputs.commit": commit,
            "needs.program.result == 'success' && 'success' || 'failure'": outcome,
        });
    }

    /** Stores both workflows' secrets with the guide's commands, in an empty account. */
    async function storeSecrets(text: string): Promise<void> {
        await fetch(`${moto?.url ?? ""}/moto-api/reset`, { method: "POST" });
        const commands = readBlock("docs/start/pull-requests.md", "2. Store the secrets", "sh");
        for (const name of ["pulumi-preview", "pulumi-status"]) {
            writeFileSync(join(folder, "preview.env"), text);
            execFileSync("sh", ["-ec", commands.replace("pulumi-preview", name)], {
                cwd: folder,
                env: variables,
            });
        }
    }

    const readStatus = (commit: string) => github.statuses.get(`${commit} preview: accounts/prod`);
    const readComments = () => github.comments.map(({ body }) => body).join("\n---\n");

    for (const role of ["admin", "maintain"]) {
        it(`starts a preview of the named commit for the role ${role}`, async () => {
            assert.equal(await request(`/preview ${FIRST}\r\n`, role), `commit=${FIRST}\n`);
            assert.equal(readStatus(FIRST), "pending");
        });
    }

    it("starts none for anybody else, and writes nothing for them", async () => {
        for (const role of ["write", "triage", "read", "stranger"])
            assert.equal(await request(`/preview ${FIRST}`, role), "");
        assert.deepEqual([github.comments, github.statuses.size], [[], 0]);
    });

    it("starts none without exactly one whole hash, and does not quote the comment", async () => {
        for (const rest of ["", FIRST.slice(0, 7), `${FIRST}\ncommit=main`, `${FIRST} $(echo main)`, "main"])
            assert.equal(await request(`/preview ${rest}`), "");
        assert.equal(readComments().match(/all 40 characters/g)?.length, 5);
        assert.doesNotMatch(readComments(), /main/);
    });

    it("starts none after a push that the maintainer has not read, or against another branch", async () => {
        github.commits.push(SECOND);
        assert.equal(await request(`/preview ${FIRST}`), "");
        github.base = "release";
        assert.equal(await request(`/preview ${SECOND}`), "");
        assert.match(readComments(), /not this pull request's latest commit[^]*base to the default branch/);
        assert.equal(github.statuses.size, 0);
    });

    it("leaves a pull request pending until it is previewed", async () => {
        assert.ok((await run("push")).passed);
        assert.deepEqual([readStatus(FIRST), github.comments], ["pending", []]);
    });

    it("names the commit, and withdraws the result at the next push", async () => {
        github.say(BOT, "<!-- portcullis preview: other/prod -->\n\nof another project");
        github.say("write", "<!-- portcullis preview: accounts/prod -->\n\nnot ours");
        const others = readComments();
        assert.ok((await report(GAIN)).passed);
        assert.deepEqual([readStatus(FIRST), [...github.labels]], ["success", [LABEL]]);
        await run("push");
        assert.match(readComments(), new RegExp(`Commit ${FIRST}, merged with ${MAIN}[^]*: passed`));

        github.commits.push(SECOND);
        await run("push");
        assert.equal(readStatus(SECOND), "pending");
        assert.match(readComments(), new RegExp(`\n### .*: out of date\n\n.*/preview ${SECOND}`));
        assert.doesNotMatch(readComments(), /passed/);

        await report(SAME, "success", SECOND);
        assert.deepEqual(
            [readStatus(SECOND), [...github.labels], github.comments.length],
            ["success", [], 3],
        );
        assert.doesNotMatch(readComments(), /out of date/);
        assert.ok(readComments().startsWith(`${others}\n---\n`));
    });

    it("posts nothing of a run that a push has overtaken", async () => {
        github.commits.push(SECOND);
        github.labels.add(LABEL);
        assert.match((await report(SAME)).log, /has moved to/);
        assert.deepEqual([github.comments, [...github.labels]], [[], [LABEL]]);
        assert.deepEqual([readStatus(FIRST), readStatus(SECOND)], ["failure", undefined]);
    });

    it("posts nothing of a preview that names another project", async () => {
        const { log } = await report(GAIN.replaceAll("accounts", "other"));
        assert.match(log, /Set PROJECT/);
        assert.deepEqual([github.comments, readStatus(FIRST)], [[], "failure"]);
    });

    it("fails the status of a failed or unreadable preview, and sets the label only for an unreadable one", async () => {
        const steps = [
            [REFUSED, "failure", [], "failure"],
            ["Previewing update (prod):\n", "success", [LABEL], "failure"],
            ["error: incorrect passphrase\n", "failure", [LABEL], "failure"],
        ] as const;
        for (const [preview, outcome, labels, status] of steps) {
            await report(preview, outcome);
            assert.deepEqual([[...github.labels], github.comments.length], [labels, 1]);
            assert.equal(readStatus(FIRST), status);
        }
    });

    it("fails the status if the repository lacks the label", async () => {
        github.definedLabels.clear();
        assert.match((await report(GAIN)).log, /create it/);
        assert.equal(readStatus(FIRST), "failure");
    });

    it("shortens a long label, and keeps it apart from another project's", async () => {
        const long = "a-project-whose-name-is-too-long-for-a-label";
        const file = join(runner, "copy.yml");
        writeFileSync(file, readFileSync(WORKFLOW, "utf8").replace("PROJECT: accounts", `PROJECT: ${long}`));
        await report(GAIN);
        writeFileSync(join(runner, "preview.txt"), GAIN.replaceAll("accounts", long));
        const expressions = {
            "needs.request.outputs.commit": FIRST,
            "needs.program.result == 'success' && 'success' || 'failure'": "success",
        };
        const { log } = await run("report", expressions, {}, file);
        github.definedLabels.add(/label '(.*)'/.exec(log)?.[1] ?? "");
        assert.ok((await run("report", expressions, {}, file)).passed);
        assert.deepEqual([github.labels.size, github.comments.length], [2, 2]);
    });

    it("previews the merge with the default branch, with the secret but none of the runner's tokens", async () => {
        const commitFile = (name: string): string => {
            writeFileSync(join(project, name), "");
            git("add", name);
            git("commit", `--message=${name}`);
            return git("rev-parse", "HEAD");
        };
        const GITHUB_SHA = commitFile("deployed.ts");
        git("checkout", "--quiet", "--detach", "HEAD~");
        commitFile("proposed.ts");
        install("pulumi", "#!/bin/sh\nls; env\n");
        const tokens = { ACTIONS_ID_TOKEN_REQUEST_TOKEN: "runner's", ACTIONS_RUNTIME_TOKEN: "runner's" };
        await storeSecrets("PULUMI_CONFIG_PASSPHRASE=100% a=b\r\n\r\nEMPTY=");
        const { passed, log } = await run(
            "program",
            {},
            { ...tokens, GITHUB_SHA, AWS_SESSION_TOKEN: "role's" },
        );
        assert.ok(passed, log);
        assert.deepEqual(log.match(/^::.*/gm), ["::add-mask::100%25 a=b"]);
        const lines = readFileSync(join(runner, "preview.txt"), "utf8").split("\n");
        for (const line of [
            "deployed.ts",
            "proposed.ts",
            "PULUMI_CONFIG_PASSPHRASE=100% a=b",
            "AWS_SESSION_TOKEN=role's",
        ])
            assert.ok(lines.includes(line), line);
        assert.doesNotMatch(log, /runner's|GITHUB_/);
    });

    it("refuses a secret of another form without quoting it, in both workflows", async () => {
        await storeSecrets('{"PULUMI_CONFIG_PASSPHRASE": "open sesame"}');
        for (const { log } of [await run("program"), await run("status", {}, {}, STATUS_WORKFLOW)])
            assert.match(log, /^::error::Each line of the secret must be NAME=value\.[^\n]*\n$/);
        await report(readFileSync(join(runner, "preview.txt"), "utf8"), "failure");
        assert.match(readComments(), /: failed\n[^]*failed before the preview/);
    });

    it("reads the secret from GitHub after the guide's change for those without AWS", async () => {
        const file = join(runner, "copy.yml");
        const diff = readBlock("docs/start/pull-requests.md", "Without AWS", "diff");
        writeFileSync(file, applyDiff(readFileSync(WORKFLOW, "utf8"), diff));
        install("pulumi", "#!/bin/sh\nenv\n");
        const secret = { "secrets.PREVIEW": "AWS_REGION=eu-west-2" };
        const { log } = await run("program", secret, { GITHUB_SHA: "HEAD" }, file);
        assert.deepEqual(log.match(/^AWS_REGION=.*/gm), ["AWS_REGION=eu-west-2"]);
    });

    it("gives the daily check the secret's variables", async () => {
        install("pulumi", '#!/bin/sh\necho "backend $PULUMI_BACKEND_URL" >&2\nexit 1\n');
        await storeSecrets("PULUMI_BACKEND_URL=s3://state?a=b c\n");
        const more = {
            GITHUB_STEP_SUMMARY: join(runner, "summary"),
        };
        const { passed, log } = await run("status", {}, more, STATUS_WORKFLOW);
        assert.match(log, /^backend s3:\/\/state\?a=b c$/m);
        assert.equal(passed, false);
    });
});
