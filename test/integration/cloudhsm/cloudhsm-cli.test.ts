/** The emulated `cloudhsm-cli` as people use it: on a terminal, with openssl, by the steps of AWS's guide. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, before, beforeEach, describe, it } from "mocha";
import { openTerminal, type Terminal } from "../../../provider/cloudhsm/cli/terminal";
import { hsmCluster, hsmGround, PASSWORD, type HsmCluster } from "../../support/cloudhsm/hsm-cluster";
import { foundOrSkip } from "../../support/shared/skip";
import { runPortcullis } from "../../support/shared/portcullis";
import { onTerminal } from "../../support/shared/terminal";

const ASKED = /\naws-cloudhsm > $|password:$/;

describe("the emulated cloudhsm-cli", () => {
    let cluster: HsmCluster;
    let terminal: Terminal | undefined;
    before(function () {
        foundOrSkip(this, hsmGround);
    });
    beforeEach(() => {
        cluster = hsmCluster({ admins: [] });
    });
    afterEach(async () => {
        await terminal?.end();
        terminal = undefined;
        cluster.remove();
    });

    /** Types a command, and the password as often as it is asked for; gives the answer. */
    async function typed(line: string): Promise<{ error_code: number; data: unknown }> {
        assert(terminal !== undefined);
        let shown = await terminal.type(line, ASKED);
        while (shown.endsWith("password:")) shown = await terminal.type(PASSWORD, ASKED);
        assert(!shown.includes(PASSWORD), "a password was echoed");
        const text = shown.slice(shown.indexOf("{"), shown.lastIndexOf("}") + 1);
        return JSON.parse(text) as { error_code: number; data: unknown }; // as every answer is
    }

    function shell(command: string): string {
        return execFileSync("sh", ["-ec", command], { cwd: cluster.folder, encoding: "utf8", stdio: "pipe" });
    }

    /** The guide's way to sign: the digest out of the file, openssl, and the signature in base64. */
    function signature(name: string, digest: string): string {
        return shell(
            `echo -n '${digest}' | base64 -d > ${name}.bin
            openssl pkeyutl -sign -inkey ${name}.key -pkeyopt digest:sha256 -keyform PEM -in ${name}.bin -out ${name}.sig
            base64 -w0 ${name}.sig`,
        );
    }

    /** Copies what `edit` makes of a token file's text into it. */
    function edited(file: string, edit: (token: never) => object): void {
        const path = join(cluster.folder, file);
        writeFileSync(path, JSON.stringify(edit(JSON.parse(readFileSync(path, "utf8")) as never)));
    }

    /** Has the token approved by two. */
    function approved(file: string, ...names: readonly string[]): void {
        edited(file, (token: { token: string }) => ({
            ...token,
            signatures: names.map((username) => ({ username, signature: signature(username, token.token) })),
        }));
    }

    it("makes approvers whose keys nobody commits by accident", async () => {
        shell("git init -q .");
        const folder = join(cluster.folder, "tried");
        const args = ["emulate", "cloudhsm-cli", "--directory", folder, "--approvers", "alice,bob"];
        const ended = await runPortcullis(args, { directory: cluster.folder });
        assert.equal(ended.code, 0, ended.err);
        assert.match(readFileSync(join(folder, "alice.key"), "utf8"), /PRIVATE KEY/);
        assert.equal(shell("git status --porcelain tried"), "");
        assert.equal(shell("ls tried/rendezvous"), "");
    });

    it("goes from the first key to a user created and one deleted, each approved by two of three", async () => {
        const at = (file: string): string => join(cluster.folder, file);
        terminal = openTerminal([cluster.command, "interactive"], 20_000);
        await terminal.waitFor(/aws-cloudhsm > $/);
        assert.equal((await typed("cluster activate")).data, "Cluster activation successful");
        const admin = { username: "admin", role: "admin" };
        assert.deepEqual(await typed("login --username admin --role admin"), { error_code: 0, data: admin });
        for (const user of ["admin2 --role admin", "admin3 --role admin", "leaver --role crypto-user"])
            assert.equal((await typed(`user create --username ${user}`)).error_code, 0);
        await typed("logout");

        for (const name of ["admin", "admin2", "admin3"]) {
            shell(
                `openssl genrsa -out ${name}.key 2048 && openssl rsa -in ${name}.key -pubout -out ${name}.pub`,
            );
            await typed(`login --username ${name} --role admin`);
            const made = await typed(`quorum token-sign generate --service registration --token ${at("r")}`);
            assert.deepEqual(made, { error_code: 0, data: { path: at("r") } });
            edited("r", (file: { tokens: [{ unsigned: string }] }) => ({
                ...file,
                tokens: [{ ...file.tokens[0], signed: signature(name, file.tokens[0].unsigned) }],
            }));
            const registered = await typed(
                `user change-quorum token-sign register --public-key ${at(`${name}.pub`)} --signed-token ${at("r")}`,
            );
            assert.deepEqual(registered.data, { username: name, role: "admin" });
            await typed("logout");
        }

        await typed("login --username admin --role admin");
        const set = await typed("quorum token-sign set-quorum-value --service user --value 2");
        assert.deepEqual(set, { error_code: 0, data: "Set quorum value successful" });
        assert.deepEqual(await typed("user create --username user1 --role crypto-user"), {
            error_code: 1,
            data: "Quorum approval is required for this operation",
        });

        await typed(`quorum token-sign generate --service user --token ${at("t1")}`);
        approved("t1", "admin2", "admin3");
        const created = await typed(`user create --username user1 --role crypto-user --approval ${at("t1")}`);
        assert.deepEqual(created.data, { username: "user1", role: "crypto-user" });

        await typed(`quorum token-sign generate --service user --token ${at("t2")}`);
        approved("t2", "admin", "admin3");
        const deleted = await typed(
            `user delete --username leaver --role crypto-user --approval ${at("t2")}`,
        );
        assert.deepEqual(deleted.data, { username: "leaver", role: "crypto-user" });
        const { users } = (await typed("user list")).data as {
            users: { username: string; quorum: object[] }[];
        };
        assert.deepEqual(
            users.map(({ username, quorum }) => `${username} ${quorum.length}`),
            ["admin 1", "app_user 0", "admin2 1", "admin3 1", "user1 0"],
        );
    });

    it("asks for passwords on the terminal, whatever its standard input is, and takes none from a pipe", async () => {
        const wanted = {
            cwd: cluster.folder,
            env: process.env,
            answers: [
                ["Enter password:", PASSWORD],
                ["Confirm password:", PASSWORD],
            ],
        } as const;
        const activated = await onTerminal([cluster.command, "cluster", "activate"], wanted);
        assert.match(activated.stdout, /"Cluster activation successful"/);
        assert(!activated.stdout.includes(PASSWORD));
        const login = "login --username admin --role admin\n";
        const piped = spawnSync("setsid", ["--wait", cluster.command, "interactive"], {
            input: `${login}${PASSWORD}\n`,
            encoding: "utf8",
        });
        assert.match(piped.stdout, /"error_code": 1,\n {2}"data": "No such device or address/);
    });

    it("logs in for one command with what the environment names", () => {
        cluster.remove();
        cluster = hsmCluster();
        const run = (pin: string, ...args: readonly string[]) =>
            spawnSync(cluster.command, args, {
                env: { PATH: process.env.PATH, CLOUDHSM_ROLE: "admin", CLOUDHSM_PIN: pin },
                encoding: "utf8",
            });
        const named = ["--username", "bob", "--role", "crypto-user"];
        const created = run(`admin:${PASSWORD}`, "user", "create", ...named, "--password", PASSWORD);
        assert.deepEqual(
            [created.status, JSON.parse(created.stdout)],
            [0, { error_code: 0, data: { username: "bob", role: "crypto-user" } }],
        );
        const refused = run("admin:wrong-password", "user", "delete", ...named);
        assert.deepEqual(
            [refused.status, (JSON.parse(refused.stdout) as { error_code: number }).error_code],
            [1, 1],
        );
    });

    it("is made by `portcullis emulate cloudhsm-cli`, which changes its HSMs and its clock as well", async () => {
        const emulate = async (...flags: readonly string[]): Promise<string> => {
            const args = ["emulate", "cloudhsm-cli", "--directory", "cluster", ...flags];
            const { code, out, err } = await runPortcullis(args, { directory: cluster.folder });
            assert.deepEqual([code, err], [0, ""]);
            return out.trim();
        };
        const command = await emulate("--hsms", "2");
        assert.equal(command, join(cluster.folder, "cluster", "cloudhsm-cli"));
        /** When a token was made, and how many HSMs made it. */
        const assertToken = (hsms: number, leadSeconds: number): void => {
            const asked = Math.floor(Date.now() / 1_000);
            const path = join(cluster.folder, "token");
            const args = ["quorum", "token-sign", "generate", "--service", "registration", "--token", path];
            const env = { PATH: process.env.PATH, CLOUDHSM_ROLE: "admin", CLOUDHSM_PIN: `admin:${PASSWORD}` };
            execFileSync(command, args, { env });
            const { tokens } = JSON.parse(readFileSync(path, "utf8")) as {
                tokens: [{ approval_data: string }];
            };
            const data = Buffer.from(tokens[0].approval_data, "base64");
            assert.equal(data.length / 80, hsms);
            const made = Number(data.readBigUInt64BE(64)) - leadSeconds;
            assert.ok(made >= asked && made <= Date.now() / 1_000, `made at ${made}, asked at ${asked}`);
        };
        execFileSync(command, ["cluster", "activate", "--password", PASSWORD]);
        assertToken(2, 0);
        assert.equal(await emulate("--hsms", "3", "--advance", "1h"), command);
        assertToken(3, 3_600);
    });
});
