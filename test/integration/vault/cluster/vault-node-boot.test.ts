/** A node's user data, run as an image runs it: by the real cloud-init, under a real systemd, unchanged. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { packService, readServiceSources } from "../../../../components/vault/vault-cluster/node/service";
import { runProgram } from "../../../../tools/pulumi/processes";
import { findCloudInit, type CloudInit } from "../../../../tools/services/vault/cloud-init";
import { fetchDebianPackages, buildLibraryEnvironment } from "../../../../tools/services/shared/debian";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { startNodeMachine, type BootedNode } from "../../../support/vault/cluster/booted-node";
import { ground, type Ground } from "../../../support/vault/cluster/cluster-ground";
import { foundOrSkip } from "../../../support/shared/skip";

describe("a node's user data", function () {
    this.timeout(240_000);
    let at: Ground;
    let cloudInit: CloudInit;
    let node: BootedNode;
    let folder: string;
    let token: string;
    let share: string;

    before(async function () {
        const skip = (why: string): never => {
            console.log(`      skipped: ${why}`);
            return this.skip();
        };
        const found = await findCloudInit();
        if ("missing" in found) return skip(found.missing);
        cloudInit = found;
        const grounds = await ground();
        if ("missing" in grounds) return skip(grounds.missing);
        at = grounds;
        folder = mkdtempSync(join(tmpdir(), "portcullis-boot-"));
        const started = await startNodeMachine({
            directory: folder,
            program: at.program,
            // The server's own AWS libraries do not know this partition.
            region: "eusc-de-east-1",
            moto: at.moto,
            cloudInit,
        });
        if ("missing" in started) return skip(started.missing);
        node = started;
    });
    after(async () => {
        await (node as BootedNode | undefined)?.close();
        await (at as Ground | undefined)?.close();
        if ((folder as string | undefined) !== undefined) rmSync(folder, { recursive: true, force: true });
    });

    const on = async (...command: [string, ...string[]]): Promise<string> =>
        (await node.machine().run(command)).stdout.trim();
    const show = (unit: string, property: string): Promise<string> =>
        on("systemctl", "show", "-P", property, unit);
    const server = "openbao.service";
    const boot = "portcullis-boot.service";
    const healthy = (status: number) =>
        pollUntil(
            `the server's health is ${status}`,
            60_000,
            async () => (await node.ask("GET", "sys/health")).status === status,
        );

    const waitForReport = (pattern: RegExp) =>
        pollUntil("the console has the server's state", 60_000, () => {
            assert.match(node.readConsole().findLast((line) => line.includes(": server: ")) ?? "", pattern);
            return true;
        });

    it("is valid for cloud-init's own schema, which knows an invalid one", async () => {
        const judged = async (text: string): Promise<number | null> => {
            const file = join(folder, "user-data.yaml");
            writeFileSync(file, text);
            const [command, ...args] = cloudInit.command;
            const { code } = await runProgram(command, [...args, "schema", "--config-file", file], {
                timeoutMs: 60_000,
                environment: cloudInit.environment,
            });
            return code;
        };
        assert.equal(await judged(node.told), 0);
        assert.equal(await judged(node.told.replace('permissions: "0644"', "permissions: 0644")), 1);
    });

    it("installs no service that has another digest, and says so", async () => {
        await node.putService(packService({ ...readServiceSources(), "boot.py": "print('another')" }).value);
        await node.cloudInit();
        await pollUntil("it has refused the service", 60_000, async () =>
            (await on("journalctl", "-o", "cat", "-u", boot)).includes(
                `no version has the SHA-256 ${packService().sha256}`,
            ),
        );
        assert.equal(
            await on("ls", "/usr/local/lib/portcullis"),
            "aws.py\nbootstrap.py\nplaces.json\nserver.hcl",
        );
    });

    it("finds its service behind a newer one, waits for the TLS files, and starts nothing before", async () => {
        await node.putService(packService().value);
        await node.putService(packService({ "boot.py": "print('newer')" }).value);
        await node.putService("not a service");
        await pollUntil("it has asked for the secret", 60_000, async () =>
            (await on("journalctl", "-o", "cat", "-u", boot)).includes("fetching the TLS files failed"),
        );
        assert.equal(await show(boot, "ActiveState"), "activating");
        assert.equal(await show(server, "ActiveState"), "inactive");
        await node.putSecret();
        await healthy(501);
        assert.equal(await show(boot, "ActiveState"), "active");
        assert.equal(await show("portcullis-agent.service", "ActiveState"), "active");
    });

    it("looks for its peers at the EC2 endpoint of its partition", async () => {
        await pollUntil("EC2 has answered", 30_000, async () =>
            /discover-aws: Found \d+ reservations/.test(await on("journalctl", "-o", "cat", "-u", server)),
        );
    });

    it("says on the console what it waited for, that it is not initialised, and that EC2 is away", async () => {
        await waitForReport(/not initialised: .* waits for VaultInitialization/);
        node.ec2(false);
        await waitForReport(/cannot find its peers through EC2: https:\/\/ec2\.\S+ cannot be reached/);
        node.ec2(true);
        const text = node.readConsole().join("\n");
        assert.match(text, /portcullis-boot: .*no version has the SHA-256/);
        assert.equal(text.match(/fetching the TLS files failed.*ResourceNotFound/g)?.length, 1);
        assert.doesNotMatch(text, /ready to serve/);
    });

    it("has switched apt's updates off, and only its server listens", async () => {
        for (const timer of ["apt-daily.timer", "apt-daily-upgrade.timer"])
            assert.equal(await show(timer, "LoadState"), "masked");
        assert.equal(await on("apt-config", "shell", "on", "APT::Periodic::Unattended-Upgrade"), "on='0'");
        const listeners = await on("ss", "-Hltnp", "src", "10.0.0.5");
        assert.deepEqual(new Set(listeners.match(/"\w+"/g)), new Set(['"bao"']));
    });

    it("has put every file in place, for its owner and nobody else", async () => {
        const paths = [
            ...["/etc/portcullis/node.json", "/etc/portcullis/tls", "/etc/portcullis/tls/private-key.pem"],
            ...["/etc/openbao", "/etc/openbao/server.hcl", "/var/lib/openbao", "/var/log/openbao"],
            ...[
                "/usr/local/bin/bao",
                "/usr/local/lib/portcullis/boot.py",
                "/usr/local/lib/portcullis/agent.py",
            ],
        ];
        assert.deepEqual((await on("stat", "-L", "-c", "%a %U:%G %n", ...paths)).split("\n"), [
            "644 root:root /etc/portcullis/node.json",
            "750 root:openbao /etc/portcullis/tls",
            "640 root:openbao /etc/portcullis/tls/private-key.pem",
            "750 root:openbao /etc/openbao",
            "640 root:openbao /etc/openbao/server.hcl",
            "700 openbao:openbao /var/lib/openbao",
            "750 openbao:openbao /var/log/openbao",
            "755 root:root /usr/local/bin/bao",
            "644 root:root /usr/local/lib/portcullis/boot.py",
            "644 root:root /usr/local/lib/portcullis/agent.py",
        ]);
        assert.deepEqual(JSON.parse(await on("cat", "/etc/portcullis/node.json")), node.settings);
        assert.doesNotMatch(await on("cat", "/etc/openbao/server.hcl"), /@/);
    });

    it("runs the server with no right but its own files, and no dump of its memory", async () => {
        const pid = await show(server, "MainPID");
        const status = await on("cat", `/proc/${pid}/status`);
        assert.equal(await on("stat", "-c", "%U", `/proc/${pid}`), "openbao");
        assert.match(status, /^CapBnd:\t0+$/m);
        assert.match(status, /^NoNewPrivs:\t1$/m);
        assert.match(status, /^Seccomp:\t2$/m);
        assert.match(await on("cat", `/proc/${pid}/limits`), /^Max core file size +0 +0 /m);
        const exposure = async (unit: string): Promise<number> =>
            Number(/: ([\d.]+) OK/.exec(await on("systemd-analyze", "--no-pager", "security", unit))?.[1]);
        assert((await exposure(server)) < 2);
        assert((await exposure("portcullis-agent.service")) < 3);
    });

    it("forms a cluster, under the instance's id, that writes both of its audit logs", async () => {
        const answer = await node.ask("PUT", "sys/init", {
            body: { recovery_shares: 1, recovery_threshold: 1 },
        });
        assert.equal(answer.status, 200);
        // What a successful initialisation answers.
        const made = JSON.parse(answer.text) as { root_token: string; recovery_keys: [string] };
        [token, share] = [made.root_token, made.recovery_keys[0]];
        await healthy(200);
        const raft = await node.ask("GET", "sys/storage/raft/configuration", { token });
        assert.match(raft.text, new RegExp(`"node_id":"${node.id}","address":"10.0.0.5:8201"`));
        assert.equal(await on("stat", "-c", "%a %U", "/var/log/openbao/audit.log"), "600 openbao");
        for (const log of [
            await on("cat", "/var/log/openbao/audit.log"),
            await on("journalctl", "-o", "cat", "-u", server),
        ])
            assert.match(log, /"path":"sys\/storage\/raft\/configuration"/);
    });

    it("serves the web UI", async () => {
        // A server that was built without the UI's files serves a page that says so.
        assert.equal((await node.ask("GET", "../ui/")).status, 200);
    });

    it("makes a root token from a recovery share with portcullis-recover, for root only", async () => {
        // Test-only shares may be in arguments.
        const run = await on("sh", "-c", `echo ${share} | portcullis-recover root-token`);
        assert.equal((await node.ask("GET", "sys/mounts", { token: run })).status, 200);
        const { stderr } = await node
            .machine()
            .run(["runuser", "-u", "nobody", "portcullis-recover", "save"]);
        assert.match(stderr, /^Usage, as root/);
    });

    it("saves its data and leads again with portcullis-recover, once its server is down", async () => {
        await on("systemctl", "stop", server);
        const { stdout, stderr } = await node.machine().run(["portcullis-recover", "lead"]);
        const [, copy = ""] = /Saved in (\S+)\nThis node is active/.exec(stdout) ?? [];
        assert.equal(await on("stat", "-c", "%a %U", copy), "700 openbao", stderr);
        assert.equal(await on("sh", "-c", "ls /var/lib/openbao/raft/peers.json"), "");
        assert.equal((await node.ask("GET", "sys/mounts", { token })).status, 200);
    });

    it("may run its boot program again: nothing changes, and the server goes on", async () => {
        const state = async () => [
            await show(server, "MainPID"),
            await on("sh", "-c", "sha256sum /etc/openbao/server.hcl /etc/portcullis/tls/*.pem"),
            await on("stat", "-c", "%Y", "/usr/local/bin/bao"),
        ];
        const before = await state();
        assert.equal((await node.machine().run(["systemctl", "restart", boot])).code, 0);
        assert.deepEqual(await state(), before);
    });

    it("has its audit log turned when it is large, and the server writes to the new one", async function () {
        const packages = foundOrSkip(this, await fetchDebianPackages(["logrotate", "libpopt0"]));
        const program = join(packages.folders[0] ?? "", "usr", "sbin", "logrotate");
        const turn = () =>
            node
                .machine()
                .run(
                    [program, "--force", "--state", "/run/logrotate.status", "/etc/logrotate.d/portcullis"],
                    buildLibraryEnvironment(packages.folders),
                );
        const turned = await turn();
        assert.equal(turned.code, 0, turned.stderr);
        const log = "/var/log/openbao/audit.log";
        await pollUntil("the server writes to the new file", 20_000, async () => {
            await node.ask("GET", "sys/mounts", { token });
            return (await on("cat", log)).includes('"path":"sys/mounts"');
        });
        assert.equal(await on("stat", "-c", "%a %U", log, `${log}.1`), "600 openbao\n600 openbao");
        // What the server's user may not read is not read for it either: root would compress it beside the log.
        await on("install", "-m", "600", "/etc/hostname", `${log}.1`);
        assert.notEqual((await turn()).code, 0);
        assert.equal(await on("sh", "-c", `ls ${log}*.gz || true`), "");
        await on("rm", `${log}.1`);
    });

    it("has the system log turned when it is large, though its own rule is weekly", async function () {
        const packages = foundOrSkip(this, await fetchDebianPackages(["logrotate", "libpopt0"]));
        const script = [
            "printf '/var/log/syslog {\\nrotate 4\\nweekly\\n}\\n' > /etc/logrotate.d/rsyslog",
            "echo 'include /etc/logrotate.d' > /run/logrotate.conf",
            "truncate -s 300M /var/log/syslog",
            `${packages.folders[0] ?? ""}/usr/sbin/logrotate --state /run/logrotate.status /run/logrotate.conf`,
            "ls /var/log/syslog*",
        ].join("\n");
        const { stdout, stderr } = await node
            .machine()
            .run(["sh", "-c", script], buildLibraryEnvironment(packages.folders));
        assert.equal(stdout, "/var/log/syslog.1\n", stderr);
    });

    it("is started again and again while the key service is away, and unseals once it is back", async () => {
        node.keys(false);
        await on("systemctl", "restart", "--no-block", server);
        await pollUntil(
            "systemd has started it three times",
            60_000,
            async () => Number(await show(server, "NRestarts")) >= 3,
        );
        assert.notEqual(await show(server, "ActiveState"), "failed");
        await waitForReport(/does not serve: .* seal key in KMS: https:\/\/kms\.\S+ cannot be reached/);
        node.keys(true);
        await healthy(200);
        await waitForReport(/this node is ready to serve$/);
    });

    it("quotes on the console why its server cannot start", async () => {
        await on("chmod", "0", "/var/lib/openbao/vault.db");
        await on("systemctl", "restart", "--no-block", server);
        await waitForReport(/does not serve: .*vault\.db: permission denied/);
        await on("chmod", "600", "/var/lib/openbao/vault.db");
        await healthy(200);
    });

    it("comes back by itself after the power was cut, with its data and its service", async () => {
        await on(
            "truncate",
            "-s",
            "0",
            "/usr/local/lib/portcullis/boot.py",
            "/usr/local/lib/portcullis/group.py",
        );
        await on("sync");
        await node.restart();
        await healthy(200);
        assert.equal((await node.ask("GET", "sys/storage/raft/configuration", { token })).status, 200);
        await pollUntil(
            "its boot program is done",
            30_000,
            async () => (await show(boot, "ActiveState")) === "active",
        );
        assert.equal(
            await on("cat", "/usr/local/lib/portcullis/group.py"),
            readServiceSources()["group.py"]?.trim(),
        );
    });

    it("leaves no key and no token in the journal or on the console, and carries none", async () => {
        const key = readFileSync(node.tls.paths.privateKey, "utf8").split("\n")[1] ?? "";
        assert(key.length > 40);
        const journal = await on("journalctl", "--no-pager", "-o", "cat");
        const consoleText = node.readConsole().join("\n");
        assert.doesNotMatch(consoleText, /hmac-sha256|"request"/);
        for (const text of [journal, consoleText, node.told]) {
            assert.equal(text.includes(key), false);
            assert.equal(text.includes(token), false);
            assert.doesNotMatch(text, /PRIVATE KEY/);
        }
    });
});

describe("the boot program, when it looks at the server program of the image", function () {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-judge-"));
    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });
    const driver = join(__dirname, "../../../../workloads/vault/node");

    /** What it says of a program that names this version. */
    async function judged(
        said: string,
        product: string,
        version?: string,
        start = "#!/bin/sh",
    ): Promise<string> {
        const path = join(folder, "program");
        writeFileSync(path, `${start}\necho '${said}'\n`, { mode: 0o755 });
        const program =
            "import sys, json; sys.path.insert(0, sys.argv[1]); import boot; boot.check_program(sys.argv[2], json.loads(sys.argv[3]))";
        const settings = JSON.stringify({ product, binary: { path, ...(version && { version }) } });
        const { stderr } = await runProgram("python3", ["-Bc", program, driver, path, settings], {
            timeoutMs: 20_000,
        });
        return stderr.trim();
    }

    it("takes what was declared, and what can unseal where nothing was", async () => {
        const bao = "OpenBao v2.6.2 (abc), built 2026-09-01T00:00:00Z";
        assert.equal(await judged(bao, "openbao"), "");
        assert.equal(await judged(bao, "openbao", "2.6.2"), "");
        assert.equal(await judged("Vault v1.21.0 (abc)", "vault"), "");
    });

    it("names the machine's architecture if the program cannot be run", async () => {
        assert.match(
            await judged("", "openbao", undefined, "\u007fELF"),
            /Exec format error\. Declare a `binary` for Linux on \w+$/,
        );
    });

    it("refuses another version, and one without the seal, with what to do", async () => {
        assert.match(
            await judged("OpenBao v2.6.1", "openbao", "2.6.2"),
            /program is of version 2\.6\.1, and 2\.6\.2 was declared$/,
        );
        assert.match(
            await judged("OpenBao v2.7.2", "openbao"),
            /OpenBao 2\.7\.2 has no built-in AWS KMS seal: set binary\.sealPlugin$/,
        );
    });
});
