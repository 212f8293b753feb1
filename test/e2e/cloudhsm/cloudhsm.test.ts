/** The CloudHSM example on the real engine: an operation from its proposal to the ledger, against the emulated CLI. */
import assert from "node:assert/strict";
import {
    cpSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { runCommandsAs } from "../../../emulators/cloudhsm/administrators";
import { readLedger } from "../../../provider/cloudhsm/ledger/ledger";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack, type RunResult } from "../../../tools/pulumi/engine";
import { runPulumiProgram } from "../../../tools/quickstart/program";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
import { CLUSTER_ID } from "../../support/cloudhsm/hsm-world";
import { runPortcullis, startPortcullis, type Started } from "../../support/shared/portcullis";
import { assertHidden, failureOf, filesBelow, linesOf, toldBy } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

const ROOT = resolve(__dirname, "..", "..", "..");
const settingsForm = z.object({ password: z.string(), newPasswords: z.record(z.string(), z.string()) });
const EXAMPLE = join(ROOT, "examples", "cloudhsm", "index.ts");

describe("the CloudHSM example on the real engine", function () {
    this.timeout(300_000);
    let settings: z.output<typeof settingsForm>;
    let directory: string;
    let folder: string;
    let stack: EngineStack;
    const agents: Started[] = [];
    /** Nothing was opened where the suite is skipped. */
    const opened: (() => void)[] = [];
    const told: [string, string][] = [];
    /** Arguments and environments of all that this machine ran meanwhile, as far as they can be read. */
    const processes = new Set<string>();
    let watch: NodeJS.Timeout;

    before(async function () {
        skipWherePlain(this);
        foundOrSkip(this, hsmGround);
        this.timeout(OPENING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-hsm-"));
        opened.push(() => {
            rmSync(directory, { recursive: true, force: true });
        });
        folder = join(directory, "repository");
        mkdirSync(folder);
        // As docs/start/cloudhsm.md has people try it.
        await portcullis(
            "emulate",
            "cloudhsm-cli",
            "--directory",
            "../hsm",
            "--approvers",
            "alice,bob,carol,dave",
        );
        cpSync(join(directory, "hsm", "quorum.json"), join(folder, "quorum.json"));
        const file = join(directory, "hsm", "settings.json");
        settings = settingsForm.parse(JSON.parse(readFileSync(file, "utf8")));
        stack = await openStack({
            project: "hsm-quorum",
            stack: "test",
            workDir: ROOT,
            cli: await findPulumi(),
            program: () => Promise.resolve(runPulumiProgram(EXAMPLE)),
            directory: join(directory, "stack"),
            config: { "hsm-quorum:cluster": CLUSTER_ID, "hsm-quorum:folder": folder },
            environment: { PORTCULLIS_CLOUDHSM: file },
        });
        watch = setInterval(() => {
            look(processes);
        }, 50);
    });

    after(async () => {
        clearInterval(watch);
        for (const { child } of agents.filter((agent) => agent.child.exitCode === null)) {
            const ended = new Promise((done) => child.once("close", done));
            child.kill("SIGTERM");
            await ended;
        }
        for (const close of opened) close();
    });

    const saidBy = ({ diagnostics }: Pick<RunResult, "diagnostics">): string =>
        diagnostics.map(({ message }) => message).join("\n");
    const asAdmin = (...commands: readonly (readonly string[])[]): readonly unknown[] =>
        runCommandsAs(join(directory, "hsm"), settings.password, "admin", ...commands);
    const usernames = (): readonly string[] => {
        const [{ users }] = asAdmin(["user", "list"]) as [{ users: { username: string }[] }];
        return users.map(({ username }) => username);
    };
    async function preview(): Promise<string> {
        const result = await stack.preview();
        told.push(["a preview", toldBy(result)]);
        return saidBy(result);
    }
    async function portcullis(...args: readonly string[]): Promise<string> {
        const ended = await runPortcullis(args, { directory: folder, detached: true });
        assert.equal(ended.code, 0, ended.err);
        told.push([`portcullis ${args[0] ?? ""}`, `${ended.out}${ended.err}`]);
        return ended.err;
    }
    const approve = (username: string): Promise<string> =>
        portcullis(
            ...["approve", "operations/payments.json", "--policy", "quorum.json", "--yes"],
            ...["--key", `../hsm/${username}.key`],
        );

    it("says at preview how the manifest is written, and that command writes it once", async () => {
        const said = await preview();
        const [, command = ""] = /commit it: portcullis (propose .*)$/m.exec(said) ?? [];
        assert.match(command, /--create-user payments --role crypto-user/, said);
        const written = await portcullis(...command.trim().split(" "));
        assert.match(written, /to create "payments" as crypto user/);
        assert.match(await preview(), /has 0 of 2 approvals; still missing: 2 of alice, bob, carol, dave/);
    });

    it("names the digest and who is missing, and refuses to run the operation", async () => {
        await approve("alice");
        assert.match(
            await preview(),
            /the manifest [0-9a-f]{64} has 1 of 2 approvals \(alice\); still missing: 1 of bob, carol, dave/,
        );
        assert.deepEqual(readdirSync(join(directory, "hsm", "rendezvous")), [], "a preview makes no token");
        const error = await failureOf(stack.up());
        told.push(["a refused update", toldBy(error)]);
        assert.match(
            toldBy(error),
            /has 1 of 2 approvals \(alice\)\. Ask 1 of bob, carol, dave to run `portcullis approve`/,
        );
        assert.ok(!usernames().includes("payments"));
        assert.ok(!existsSync(join(folder, "cloudhsm-ledger.jsonl")));
        assert.deepEqual(
            asAdmin(["quorum", "token-sign", "list-quorum-values"]),
            [{ user: 2, quorum: 2, cluster: 1 }],
            "the quorum is set",
        );
    });

    it("comes up once it is approved, with tokens that agents sign", async () => {
        await approve("bob");
        for (const username of ["alice", "bob"]) {
            const own = ["--key", `../hsm/${username}.key`, "--record", `../${username}.json`];
            const args = [
                "approve",
                "--watch",
                "../hsm/rendezvous",
                "--policy",
                "quorum.json",
                "--unattended",
                ...own,
            ];
            agents.push(startPortcullis(args, { directory: folder, detached: true }));
        }
        const result = await stack.up();
        const { outputs, ...others } = result;
        told.push(["an update", toldBy({ ...others, diagnostics: result.diagnostics })]);
        assert.deepEqual([...(outputs.approvedBy?.value as string[])].sort(), ["alice", "bob"]);
        assert.ok(usernames().includes("payments"));
        const { entries } = readLedger(readFileSync(join(folder, "cloudhsm-ledger.jsonl"), "utf8"));
        assert.deepEqual(
            entries.map(({ event }) => event),
            ["begun", "done"],
        );
    });

    it("stays as it is, has nothing more to say, and completes a ledger that is behind", async () => {
        const again = await stack.up({ refresh: true });
        assert.deepEqual(again.changes, { same: 3 });
        assert.equal(saidBy(again), "");
        const file = join(folder, "cloudhsm-ledger.jsonl");
        const whole = readFileSync(file, "utf8");
        writeFileSync(file, `${whole.split("\n")[0] ?? ""}\n`);
        assert.match(toldBy(await stack.up({ refresh: true })), /lacks the operation/);
        assert.equal(readFileSync(file, "utf8"), whole);
    });

    it("goes, and undoes nothing", async () => {
        await stack.destroy();
        assert.ok(usernames().includes("payments"));
    });

    it("has told no password and no private key: in state, ledger, arguments, environments, or what it printed", () => {
        const keys = ["alice", "bob", "carol", "dave"].map((name) =>
            readFileSync(join(directory, "hsm", `${name}.key`), "utf8"),
        );
        const { password, newPasswords } = settings;
        const secrets = [password, ...Object.values(newPasswords), ...keys.flatMap(linesOf)];
        assert.ok(
            [...processes].some((text) => text.includes("interactive")),
            "the CLI was seen",
        );
        assertHidden(secrets, [
            ...told,
            ...[...processes].map((text) => ["a process", text] as const),
            ...[join(directory, "stack"), join(directory, "hsm", "rendezvous"), folder].flatMap((path) => [
                ...filesBelow(path),
            ]),
        ]);
    });
});

/** Adds what the processes of this machine were started with. */
function look(seen: Set<string>): void {
    for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
        for (const name of ["cmdline", "environ"]) {
            try {
                seen.add(readFileSync(join("/proc", pid, name), "utf8"));
            } catch {
                // It has ended, or is another user's.
            }
        }
    }
}
