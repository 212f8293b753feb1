/** `--jump` and `--proxy-command` on real servers: a worker as the jump host, and a bastion of the user's own. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { generateKeyPair } from "../../../../workloads/ssh/login/key-pair";
import { runProgram } from "../../../../tools/pulumi/processes";
import type { SshWorker } from "../../../../tools/services/ssh/sshd";
import { MAIN } from "../../../support/shared/portcullis";
import { foundOrSkip } from "../../../support/shared/skip";
import { SECRET, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";
import { configureSshd, giveSshConfig, runInShell, waitForFile } from "../../../support/ssh/ssh-user";

describe("portcullis ssh through a jump host", function () {
    this.timeout(120_000);
    let scene: SshScene;
    let bastion: SshWorker;
    let environment: Record<string, string>;
    let end = () => Promise.resolve();

    const authorize = ({ home, owner }: SshWorker, line: string) => {
        mkdirSync(join(home, ".ssh"), { recursive: true, mode: 0o700 });
        writeFileSync(join(home, ".ssh", "authorized_keys"), `${line}\n`, { mode: 0o600 });
        for (const path of [".ssh", ".ssh/authorized_keys"])
            chownSync(join(home, path), owner.uid, owner.gid);
    };
    const trustBastion = (hostKey = "") => {
        writeFileSync(join(scene.home, ".ssh", "known_hosts"), `[127.0.0.1]:${bastion.port} ${hostKey}\n`);
    };
    const count = ({ log }: SshWorker, words: string) => readFileSync(log, "utf8").split(words).length - 1;
    const FORWARDED = "server_request_direct_tcpip";
    const sh = (script: string) => runInShell(scene, script, environment);

    before(async function () {
        const client = await runProgram("ssh", ["-V"], { timeoutMs: 10_000 }).catch(() => ({
            missing: "there is no ssh",
        }));
        foundOrSkip(this, client);
        scene = await sshScene(this, 3);
        end = scene.end;
        bastion = await scene.fleet.add();
        const own = await generateKeyPair("ed25519");
        environment = giveSshConfig(scene, [
            `Host gate\n  HostName localhost\n  HostKeyAlias [127.0.0.1]:${bastion.port}`,
            `Host bastion gate\n  HostName 127.0.0.1\n  Port ${bastion.port}\n  User ec2-user\n  IdentityFile ~/.ssh/own`,
        ]);
        writeFileSync(join(scene.home, ".ssh", "own"), own.privateKey, { mode: 0o600 });
        trustBastion(bastion.hostKeys[0]);
        authorize(bastion, own.publicKey);
        authorize(scene.worker(0), `restrict,pty,port-forwarding ${scene.key().publicKey}`);
        for (const each of [bastion, scene.worker(0)]) await configureSshd(each, "LogLevel DEBUG1");
    });
    after(() => end());

    it("goes through a worker at its public address, for exec, copy and with", async () => {
        const { user, address, port, hostKeys } = scene.worker(0);
        // Nothing listens at the recorded place: the server that had the port has stopped.
        const gone = await scene.fleet.add();
        await gone.stop();
        await scene.recordWorker(0, { login: { user, address, port: gone.port, hostKeys } });
        const { code, out, err } = await sh(
            `JUMP=i-0=localhost:${port}; head -c 5000000 /dev/urandom >data
             portcullis ssh copy $KEY --jump $JUMP data : && portcullis ssh exec $KEY -J $JUMP -- cmp - data <data &&
             portcullis ssh with $KEY --jump $JUMP -- ssh i-1 echo in`,
        );
        await scene.recordWorker(0);
        assert.deepEqual([code, out], [0, "in\n"], err);
        assert.equal(count(scene.worker(0), FORWARDED), 5);
    });

    it("logs in once to the user's own bastion, with their key and settings, and leaves no connection", async () => {
        const { code, out, err } = await sh("echo in | portcullis ssh exec $KEY --jump bastion -- cat");
        assert.deepEqual([code, out.match(/\| in/g)?.length], [0, 3], err);
        assert.deepEqual([count(bastion, "Accepted publickey"), count(bastion, FORWARDED)], [1, 3]);
        assert.equal(count(bastion, "Disconnected from user"), 1);
    });

    it("chains hops, and takes a proxy command", async () => {
        const before = [count(bastion, FORWARDED), count(scene.worker(0), FORWARDED)] as const;
        const { out, err } = await sh(
            `PROXY='sh -c "echo %n >&3; exec ssh -W %h:%p bastion" 3>>proxied'
             portcullis ssh exec $KEY --jump bastion,i-0 --worker i-1 -- echo a
             portcullis ssh with $KEY --jump bastion,i-0 -- ssh i-1 echo b
             portcullis ssh exec $KEY --proxy-command "$PROXY" --worker i-1 -- echo c
             portcullis ssh with $KEY --proxy-command "$PROXY" -- ssh i-2 echo d; cat proxied`,
        );
        assert.equal(out, "i-1 | a\nb\ni-1 | c\nd\ni-1\ni-2\n", err);
        assert.deepEqual(
            [count(bastion, FORWARDED) - before[0], count(scene.worker(0), FORWARDED) - before[1]],
            [4, 2],
        );
    });

    it("takes a URI, and spaces and percent signs in TMPDIR and in the path of ssh", async () => {
        const { out, err } = await sh(
            `export TMPDIR="$(mktemp -d '/tmp/a 5%.XXXXXX')"; ln -s "$(command -v ssh)" "$TMPDIR/ssh"; PATH="$TMPDIR:$PATH"
             portcullis ssh exec $KEY --jump ssh://ec2-user@bastion:${bastion.port} --worker i-1 -- echo a
             portcullis ssh with $KEY --jump ssh://gate,bastion,i-0 -- ssh i-1 echo b; rm -r "$TMPDIR"`,
        );
        assert.equal(out, "i-1 | a\nb\n", err);
    });

    it("checks the host key at each hop, and says what a jump host lacks", async () => {
        const { publicKey } = await generateKeyPair("ed25519");
        const { user, address, port } = scene.worker(2);
        await scene.recordWorker(2, { login: { user, address, port, hostKeys: [publicKey] } });
        trustBastion(publicKey);
        const cases = [
            ["--jump i-0 --worker i-2", 2, /^i-2: \S+ presents the key/m],
            ["--jump i-2", 1, /The jump host \S+ presents the key/],
            ["--jump bastion", 1, /Host key verification failed.*could not log in to the jump host bastion/s],
            [
                "--jump i-1 --worker i-0",
                2,
                /^i-0: The jump host i-1 does not allow forwarding\. Deploy keyOptions/m,
            ],
            [
                "--proxy-command absent --worker i-0",
                2,
                /absent: not found\ni-0: The proxy command ended \(.*absent: not found\)/,
            ],
        ] as const;
        const runs = await Promise.all(
            cases.map(([flags]) => sh(`portcullis ssh exec $KEY ${flags} -- echo in`)),
        );
        trustBastion(bastion.hostKeys[0]);
        await scene.recordWorker(2);
        for (const [index, [, code, message]] of cases.entries()) {
            assert.match(runs[index]?.err ?? "", message);
            assert.deepEqual([runs[index]?.code, runs[index]?.out], [code, ""]);
        }
    });

    it("still stops the command at Ctrl-C, which the terminal sends to ssh as well", async () => {
        const args = [
            "ssh",
            "exec",
            SECRET,
            "--jump",
            "bastion",
            "--worker",
            "i-1",
            "--",
            "touch begun; sleep 60",
        ];
        const env = { PATH: process.env.PATH, HOME: scene.home, ...scene.environment, ...environment };
        const child = spawn(process.execPath, [MAIN, ...args], { env, detached: true });
        let err = "";
        child.stderr.on("data", (chunk: Buffer) => (err += chunk.toString()));
        await waitForFile(join(scene.worker(1).home, "begun"));
        assert.ok(child.pid !== undefined);
        process.kill(-child.pid, "SIGINT");
        await once(child, "close");
        assert.match(err, /^i-1: interrupted by SIGINT\. The command was stopped/m);
    });
});
