/** `portcullis ssh with`: OpenSSH's own client on real workers, by an agent that alone has the key. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { generateKeyPair } from "../../../../workloads/ssh/login/key-pair";
import { runProgram } from "../../../../tools/pulumi/processes";
import { foundOrSkip } from "../../../support/shared/skip";
import { SECRET, secretOf, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";
import { giveSshConfig } from "../../../support/ssh/ssh-user";
import { Traces } from "../../../support/shared/traces";
import { startAgent } from "../../../../cli/ssh/with/agent";

describe("portcullis ssh with", function () {
    let scene: SshScene;
    let traces: Traces;
    let end = () => Promise.resolve();

    before(async function () {
        const client = await runProgram("ssh", ["-V"], { timeoutMs: 10_000 }).catch(() => ({
            missing: "there is no ssh",
        }));
        foundOrSkip(this, client);
        scene = await sshScene(this, 3);
        traces = new Traces(scene.home);
        end = async () => {
            traces.end();
            await scene.end();
        };
    });
    after(() => end());

    const sh = (script: string) => scene.run(["with", SECRET, "--", "sh", "-c", script]);

    it("lets ssh, scp and sftp reach workers by their ids, with no option", async () => {
        writeFileSync(join(scene.home, "notes"), "text");
        const { code, out, err } = await sh(
            "ssh i-1 'echo in $USER' && scp -q notes i-2:copied && echo 'get copied back' | sftp -q -b - i-2 >/dev/null && cat back",
        );
        assert.equal(code, 0, err);
        assert.equal(out, "in ec2-user\ntext");
        assert.equal(readFileSync(join(scene.worker(2).home, "copied"), "utf8"), "text");
    });

    it("reaches them whatever the user's own settings say, which count for all other hosts", async () => {
        const own = [
            // As AWS's guide to Session Manager has it.
            "Host i-* mi-*\n  ProxyCommand false",
            "Host *\n  User alice\n  IdentityFile ~/.ssh/work\n  IdentitiesOnly yes\n  PubkeyAuthentication no",
            "  HostKeyAlgorithms rsa-sha2-512\n  KnownHostsCommand /bin/false\n  AddressFamily inet6",
            "  RemoteCommand tmux\n  ControlMaster auto\n  ControlPath ~/.ssh/master\n  ControlPersist 1m",
        ];
        const environment = giveSshConfig(scene, own);
        const script = "ssh i-1 'echo $USER'; ssh -G i-new | grep -E '^(user|proxycommand) '";
        const { code, out, err } = await scene.run(["with", SECRET, "--", "sh", "-c", script], {
            environment,
        });
        assert.deepEqual([code, out], [0, "ec2-user\nuser alice\nproxycommand false\n"], err);
        assert.equal(existsSync(join(scene.home, ".ssh", "master")), false);
    });

    it("shows the key to no other host, also where the user's settings name the agent by its variable", async () => {
        const { port } = scene.worker(1);
        const environment = giveSshConfig(scene, [
            `Host elsewhere\n  HostName 127.0.0.1\n  Port ${port}\n  User ec2-user\n  IdentityAgent SSH_AUTH_SOCK`,
            "  StrictHostKeyChecking no\n  UserKnownHostsFile /dev/null\n  BatchMode yes",
        ]);
        const { code, err } = await scene.run(["with", SECRET, "--", "ssh", "elsewhere", "true"], {
            environment,
        });
        assert.equal(code, 255);
        assert.match(err, /Permission denied/);
    });

    it("leaves the command the keys of the user's own agent, as for signing a commit", async () => {
        const own = await generateKeyPair("ecdsa");
        const environment = { SSH_AUTH_SOCK: join(scene.home, "own-agent") };
        symlinkSync("own-socket", environment.SSH_AUTH_SOCK);
        const agent = await startAgent(join(scene.home, "own-socket"), () => Promise.resolve([own]));
        writeFileSync(join(scene.home, "own.pub"), own.publicKey);
        // The link is replaced as in the usual setup for tmux.
        const script =
            "ln -sf $SSH_AUTH_SOCK own-agent; timeout 20 ssh-add -T own.pub && ssh i-1 true && ssh-add -L | wc -l";
        const { out, err } = await scene.run(["with", SECRET, "--", "sh", "-c", script], { environment });
        agent.close();
        assert.equal(out, "2\n", err);
    });

    it("fails if Ansible got no hosts, because a folder has its own inventory", async () => {
        const { code, err } = await sh(
            'mkdir project; cd project; echo inventory=x >ansible.cfg; "$ANSIBLE_INVENTORY" --list',
        );
        assert.deepEqual([code, err.includes("no host is listed")], [1, true]);
    });

    it("ends with the command's own status, and takes its folder along", async () => {
        const { code, out } = await sh(
            'printf %s "$SSH_AUTH_SOCK"; ls -ld "$(dirname "$SSH_AUTH_SOCK")" >&2; exit 41',
        );
        assert.equal(code, 41);
        assert.match(out, /\/portcullis-ssh-\w+\/agent$/);
        assert.equal(existsSync(out), false);
        assert.equal((await sh("kill -9 $$")).code, 137);
        const absent = await scene.run(["with", SECRET, "--", "no-such-program"]);
        assert.deepEqual([absent.code, absent.out], [1, ""]);
        assert.match(absent.err, /^portcullis: The program no-such-program cannot be run \(ENOENT\)\./);
    });

    it("refuses a worker that shows another host key", async () => {
        const { publicKey } = await generateKeyPair("ed25519");
        const { user, address, port } = scene.worker(0);
        await scene.recordWorker(0, { login: { user, address, port, hostKeys: [publicKey] } });
        const { code, err } = await sh("ssh i-0 true");
        assert.equal(code, 255);
        assert.match(err, /Host key verification failed/);
        await scene.recordWorker(0);
    });

    it("keeps a worker's words from becoming settings", async () => {
        const { address, port, hostKeys } = scene.worker(0);
        const user = "ec2-user\n    ProxyCommand touch owned";
        await scene.recordWorker(0, { login: { user, address, port, hostKeys } });
        const { err } = await sh("ssh -o BatchMode=yes i-0 true");
        assert.match(err, /^i-0 is skipped/);
        assert.equal(existsSync(join(scene.home, "owned")), false);
        await scene.recordWorker(0);
    });

    it("signs with a key of RSA too", async () => {
        const [before, rsa] = [scene.key(), await generateKeyPair("rsa-4096")];
        scene.admit(before, rsa);
        await scene.change(rsa);
        const { code, out, err } = await sh("ssh i-1 'echo in'");
        await scene.change(before);
        assert.deepEqual([code, out], [0, "in\n"], err);
        assert.match(
            readFileSync(scene.worker(1).log, "utf8"),
            /Accepted publickey for ec2-user .* RSA SHA256:/,
        );
    });

    it("gives the private key to no file, argument or environment", async () => {
        const { code, out, err } = await sh(
            'tar -C "$(dirname "$SSH_AUTH_SOCK")" --exclude "*agent" -cf all.tar . && ssh-add -L && ssh i-1 "sleep 1; env; ls -la"',
        );
        assert.equal(code, 0, err);
        assert.ok(out.startsWith(`${scene.key().publicKey} portcullis\n`), out);
        assert.ok(readFileSync(join(scene.home, "all.tar"), "utf8").includes("HostKeyAlias i-1"));
        traces.add("output", out + err);
        for (const index of [0, 1, 2])
            traces.add(`log ${index}`, readFileSync(scene.worker(index).log, "utf8"));
        assert.match(traces.processes, /ssh with cluster\/ssh/);
        assert.deepEqual(traces.holding(secretOf(scene.key())), []);
        // As a careless program would.
        writeFileSync(join(scene.home, "id_ed25519"), scene.key().privateKey);
        assert.deepEqual(traces.holding(secretOf(scene.key())), [join(scene.home, "id_ed25519")]);
    });
});
