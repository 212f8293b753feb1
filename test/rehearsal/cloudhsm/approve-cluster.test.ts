/** Tokens of the emulated CloudHSM CLI, signed by the commands that AWS documents and by ours: it takes either. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { closeSession, type Client } from "../../../emulators/cloudhsm/commands";
import { runCommand } from "../../../emulators/cloudhsm/run";
import { hsmCluster, PASSWORD, type HsmCluster } from "../../support/cloudhsm/hsm-cluster";
import { runPortcullis } from "../../support/shared/portcullis";

type Way = "openssl" | "portcullis";

describe("tokens signed by openssl and by portcullis approve", function () {
    this.timeout(120_000);
    let cluster: HsmCluster;

    before(function () {
        if (spawnSync("openssl", ["version"]).status !== 0) {
            console.log("      skipped: there is no openssl command");
            this.skip();
        }
        cluster = hsmCluster({ admins: ["admin", "alice", "bob"], quorum: { user: 2, quorum: 2 } });
    });

    after(() => {
        cluster.remove();
    });

    const file = (name: string): string => join(cluster.folder, name);

    /** A session that stays open, as a token needs it; each command gives its "data". */
    function openSession(username: string) {
        const client: Client = { folder: cluster.folder, promptPassword: () => PASSWORD, session: undefined };
        const run = (...words: readonly string[]): unknown => {
            const { data } = JSON.parse(runCommand(client, words).text) as { readonly data: unknown };
            return data;
        };
        run("login", "--username", username, "--role", "admin");
        return {
            run,
            close: () => {
                closeSession(client);
            },
        };
    }

    /** The signature of the token that the user guide has one decode, sign and encode. */
    function byHand(username: string, token: string): string {
        const script = [
            'printf %s "$1" | base64 -d > token.bin',
            'openssl pkeyutl -sign -inkey "$2" -pkeyopt digest:sha256 -keyform PEM -in token.bin -out token.sig.bin',
            "base64 -w0 token.sig.bin",
        ].join(" && ");
        const key = cluster.approvers[username]?.keyFile ?? file(`${username}.key`);
        return execFileSync("sh", ["-c", script, "sh", token, key], {
            cwd: cluster.folder,
            encoding: "utf8",
        });
    }

    async function byUs(username: string, name: string, ...more: readonly string[]): Promise<void> {
        const key = cluster.approvers[username]?.keyFile ?? file(`${username}.key`);
        const args = ["approve", name, "--key", key, "--yes", ...more];
        const ended = await runPortcullis(args, { directory: cluster.folder });
        assert.equal(ended.code, 0, ended.err);
    }

    async function sign(way: Way, username: string, name: string): Promise<void> {
        if (way === "portcullis") {
            await byUs(username, name, "--username", username);
            return;
        }
        const token = JSON.parse(readFileSync(file(name), "utf8")) as {
            readonly token: string;
            readonly signatures: readonly object[];
        };
        const own = { username, role: "admin", signature: byHand(username, token.token) };
        writeFileSync(file(name), JSON.stringify({ ...token, signatures: [...token.signatures, own] }));
    }

    for (const [alice, bob] of [
        ["openssl", "portcullis"],
        ["portcullis", "openssl"],
        ["portcullis", "portcullis"],
        ["openssl", "openssl"],
    ] as const) {
        it(`creates and deletes a user, approved by ${alice} and ${bob}`, async () => {
            const { run, close } = openSession("admin");
            const user = ["--username", "user1", "--role", "crypto-user"];
            for (const [command, ways] of [
                ["create", [alice, bob]],
                ["delete", [bob, alice]],
            ] as const) {
                assert.equal(run("user", command, ...user), "Quorum approval is required for this operation");
                run("quorum", "token-sign", "generate", "--service", "user", "--token", file("admin.token"));
                await sign(ways[0], "alice", "admin.token");
                const early = run("user", command, ...user, "--approval", file("admin.token"));
                assert.match(String(early), /^Too few quorum approvals: currently 1 approvals, but 2/);
                await sign(ways[1], "bob", "admin.token");
                const done = run("user", command, ...user, "--approval", file("admin.token"));
                assert.deepEqual(done, { username: "user1", role: "crypto-user" });
                const { users } = run("user", "list") as {
                    readonly users: readonly { readonly username: string }[];
                };
                assert.equal(
                    users.some(({ username }) => username === "user1"),
                    command === "create",
                );
            }
            close();
        });
    }

    it("writes the same file by either way", async () => {
        const { run, close } = openSession("admin");
        run("quorum", "token-sign", "generate", "--service", "user", "--token", file("one.token"));
        close();
        writeFileSync(file("other.token"), readFileSync(file("one.token")));
        await sign("openssl", "alice", "one.token");
        await sign("portcullis", "alice", "other.token");
        const [one, other] = ["one.token", "other.token"].map((name): unknown =>
            JSON.parse(readFileSync(file(name), "utf8")),
        );
        assert.deepEqual(one, other);
    });

    it("registers keys, in both forms of the file", async () => {
        for (const [username, dialect] of [
            ["alice", "reference"],
            ["bob", "guide"],
        ] as const) {
            cluster.change({ dialect });
            execFileSync("openssl", ["genrsa", "-out", file(`new.key`), "2048"], { stdio: "pipe" });
            execFileSync("openssl", ["rsa", "-in", file("new.key"), "-pubout", "-out", file("new.pub")], {
                stdio: "pipe",
            });
            const { run, close } = openSession(username);
            const token = ["--service", "registration", "--token", file("registration.token")];
            run("quorum", "token-sign", "generate", ...token);
            const files = ["--public-key", file("new.pub"), "--signed-token", file("registration.token")];
            const register = ["user", "change-quorum", "token-sign", "register", ...files];
            assert.equal(run(...register), "InvalidQuorumSignature");
            await byUs("new", "registration.token", "--username", username);
            assert.deepEqual(run(...register), { username, role: "admin" });
            close();
        }
    });
});
