/** What QuorumPolicy leaves to people, as previews on the real engine tell it. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { QuorumPolicy } from "../../../provider/cloudhsm/classes/quorum-policy";
import { findPulumi } from "../../../tools/pulumi/cli";
import type { StackConfig } from "../../../tools/pulumi/config";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { hsmCluster, hsmGround, PASSWORD } from "../../support/cloudhsm/hsm-cluster";
import { CLUSTER_ID, policyFor } from "../../support/cloudhsm/hsm-world";
import { makeApprovers } from "../../support/cloudhsm/quorum";
import { failureOf, toldBy } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { readStatus } from "../../support/status/stack-status";

describe("QuorumPolicy on the real engine", function () {
    let stackWith: (name: string, config?: StackConfig) => Promise<EngineStack>;
    /** Who is left out of the policy, who is protected, and whose name is secret. */
    let change: {
        readonly without?: string;
        readonly protect?: readonly pulumi.Input<string>[];
        readonly secret?: string;
        readonly allowLockout?: string;
    } = {};
    let deployed: EngineStack;
    /** Nothing was opened where the suite is skipped. */
    const opened: (() => void)[] = [];

    before(async function () {
        skipWherePlain(this);
        foundOrSkip(this, hsmGround);
        this.timeout(OPENING);
        const directory = mkdtempSync(join(tmpdir(), "portcullis-quorum-"));
        opened.push(() => {
            rmSync(directory, { recursive: true, force: true });
        });
        const cluster = hsmCluster({ admins: ["admin", "alice"] });
        opened.push(cluster.remove);
        const settings = join(directory, "cloudhsm.json");
        const login = { command: cluster.command, username: "admin", password: PASSWORD };
        writeFileSync(settings, JSON.stringify(login), { mode: 0o600 });
        const [absent] = makeApprovers(1);
        const { approvers, approvals } = policyFor(cluster);
        const all = [...approvers, { username: "bob", quorumKey: absent?.publicPem ?? "" }];
        const cli = await findPulumi();
        stackWith = (stack, config = {}) =>
            openStack({
                project: "quorum",
                stack,
                cli,
                config,
                workDir: resolve(__dirname, "..", "..", ".."),
                directory: join(directory, stack),
                program: () => {
                    const { without, secret, protect = [], allowLockout } = change;
                    const listed = all
                        .filter(({ username }) => username !== without)
                        .map((each) =>
                            each.username === secret ? { ...each, username: pulumi.secret(secret) } : each,
                        );
                    new QuorumPolicy("quorum", {
                        cluster: CLUSTER_ID,
                        approvers: listed,
                        approvals,
                        protect,
                        ...(allowLockout !== undefined && { allowLockout }),
                    });
                    return Promise.resolve({});
                },
                environment: { PORTCULLIS_CLOUDHSM: settings },
            });
    });
    after(() => {
        for (const close of opened) close();
    });

    it("refuses settings in the stack's configuration, and tells none of them", async () => {
        const stack = await stackWith("configured", {
            "portcullis:cloudhsm": { secret: '{ "password": "hunter2-hunter2" }' },
        });
        const told = toldBy(await failureOf(stack.up()));
        assert.match(told, /run `pulumi config rm portcullis:cloudhsm`/);
        assert.doesNotMatch(told, /hunter2/);
    });

    it("tells at previews, which see no change, who has to run what", async () => {
        const stack = await stackWith("set");
        deployed = stack;
        await stack.up();
        // Once more: whether the policy's key was registered for "admin" was not known.
        await stack.up();
        const { changes, diagnostics } = await stack.preview();
        assert.deepEqual(changes, { same: 2 });
        const [{ message } = { message: "" }, ...others] = diagnostics.filter(({ message: text }) =>
            text.startsWith("quorum: these steps must"),
        );
        assert.deepEqual(others, []);
        assert.match(
            message,
            /1\. bob is not among.*createUser.*2\. bob has no registered key.*--key bob\.key/s,
        );
    });

    it("has its approvers in `portcullis status`", async () => {
        assert.match((await readStatus(deployed)).screen, /allowed admin, alice and bob: as approvers/);
    });

    it("shows who no longer approves, and refuses that for a protected approver", async () => {
        change = { without: "bob", allowLockout: "from-00000000" };
        const { stdout, diagnostics } = await deployed.preview();
        assert.match(stdout, /- bob: as approvers/);
        const warnings = diagnostics
            .filter(({ severity }) => severity === "warning")
            .map(({ message }) => message);
        assert.match(warnings.join("\n"), /^`allowLockout` is set, but confirms no/m);
        change = { without: "bob", protect: ["bob"] };
        assert.match((await failureOf(deployed.preview())).message, /would lock out bob/);
    });

    it("prints no secret name, even in the change that removes it", async () => {
        change = { secret: "bob" };
        const { stdout } = await deployed.up();
        assert.match(stdout, /read them in the output `pending`/);
        change = { without: "bob", protect: [pulumi.secret("bob")] };
        const refusal = (await failureOf(deployed.preview())).message;
        assert.match(refusal, /would lock out \[secret\]/);
        for (const text of [stdout, refusal]) assert.doesNotMatch(text, /\bbob\b/);
        change = { without: "bob" };
        assert.match((await deployed.preview()).stdout, /- \[secret\]/);
    });
});
