/** Both scripts with the settings of sshd that distributions, hardening guides and administrators choose. */
import assert from "node:assert/strict";
import {
    chmodSync,
    existsSync,
    mkdirSync,
    readFileSync,
    renameSync,
    rmdirSync,
    writeFileSync,
} from "node:fs";
import { parseWorkerReport } from "../../../../workloads/ssh/workers/worker-report";
import { modeOf } from "../worker-home";
import { changeKeys, keysAfter } from "../worker-program";
import { CA, useScene } from "./scene";
import { interpose, type System } from "./systems";
import { changeAuthorities } from "./trusted-authorities";

const withCertificates = (...names: string[]) =>
    names.flatMap((name) => [name, `${name}-cert-v01@openssh.com`]).join();
const FIPS = withCertificates("ecdsa-sha2-nistp256", "rsa-sha2-256", "rsa-sha2-512");
const prepend =
    (...lines: string[]) =>
    (text: string) =>
        `${lines.join("\n")}\n${text}`;
const append =
    (...lines: string[]) =>
    (text: string) =>
        `${text}${lines.join("\n")}\n`;

const CONFIGURATIONS = {
    "Amazon Linux's command for keys, and its missing RSA host key": prepend(
        "HostKey $ETC/ssh_host_rsa_key",
        "AuthorizedKeysFile .ssh/authorized_keys",
        "AuthorizedKeysCommand /opt/aws/bin/eic_run_authorized_keys %u %f",
        "AuthorizedKeysCommandUser ec2-instance-connect",
    ),
    "RHEL's FIPS policy": prepend(
        "Ciphers aes256-gcm@openssh.com,aes256-ctr",
        "KexAlgorithms ecdh-sha2-nistp256,diffie-hellman-group16-sha512",
        `HostKeyAlgorithms ${FIPS}`,
        `PubkeyAcceptedKeyTypes ${FIPS}`,
        "CASignatureAlgorithms ecdsa-sha2-nistp256,rsa-sha2-512",
    ),
    "hardening that refuses ECDSA keys, with options that sshd has retired": prepend(
        `PubkeyAcceptedKeyTypes ${withCertificates("ssh-ed25519", "rsa-sha2-256", "rsa-sha2-512")}`,
        ...[
            "MaxAuthTries 1",
            "AuthenticationMethods publickey",
            "AllowUsers ec2-user",
            "DisableForwarding yes",
        ],
        ...[
            "Banner /etc/issue",
            "LogLevel VERBOSE",
            "Protocol 2",
            "RhostsRSAAuthentication no",
            "UseLogin no",
        ],
    ),
    "a Match block of each kind": append(
        ...[
            "Group sftp",
            "Host *.example.org",
            "Address 192.0.2.0/24",
            "LocalAddress 192.0.2.1",
            "LocalPort 22",
        ].map((criterion) => `Match ${criterion}\n  AuthorizedKeysFile none`),
    ),
    "files that depend on the port": append(
        "Match LocalPort $PORT",
        "AuthorizedKeysFile .ssh/port",
        "TrustedUserCAKeys $ETC/cas",
    ),
    "the port in ListenAddress": (text: string) =>
        text.replace(/^ListenAddress .*\nPort .*/m, () => "ListenAddress 127.0.0.1:$PORT"),
    "keys in a folder of root's that does not exist yet": prepend(
        "StrictModes no",
        "AuthorizedKeysFile $ETC/keys/%u",
    ),
    "another folder of drop-ins that does not exist yet": (text: string) =>
        text.replace("sshd_config.d/*.conf", "conf.d/*"),
    "CRLF, and keywords in capitals": (text: string) =>
        text.replaceAll(/^\w+/gm, (word) => word.toUpperCase()).replaceAll("\n", "\r\n"),
};

export function describeConfigurations(system: System): void {
    describe("both scripts", () => {
        const { worker, file, configure, assertKeyWorks, assertCertificateWorks, tryCertificate } =
            useScene(system);

        for (const [title, change] of Object.entries(CONFIGURATIONS)) {
            it(`work with ${title}`, async () => {
                await configure(change);
                await assertKeyWorks();
                await assertCertificateWorks();
            });
        }

        it("report the key type whose certificates sshd accepts, if it is only one", async () => {
            for (const [accepted, expected] of [
                ["ecdsa-*,ssh-ed25519*", undefined],
                ["ssh-ed25519*,ecdsa-*", undefined],
                [FIPS, "ecdsa"],
                ["-ecdsa-*", "ed25519"],
                ["ssh-ed25519*,ecdsa-sha2-nistp256", "ed25519"],
            ] as const) {
                await configure(prepend(`PubkeyAcceptedKeyTypes ${accepted}`), false);
                const report = parseWorkerReport((await changeKeys(worker(), {})).stdout) ?? assert.fail();
                assert.equal(report.onlyKeyType, expected, accepted);
            }
        });

        it("work with host keys in another folder, and give the drop-in the mode of sshd_config", async () => {
            mkdirSync(file("host"));
            renameSync(file("ssh_host_ecdsa_key"), file("host/key"));
            await configure((text) => text.replace("ssh_host_ecdsa_key", "host/key"));
            chmodSync(file("sshd_config"), 0o604);
            await assertCertificateWorks();
            assert.equal(modeOf(file("sshd_config.d/10-portcullis.conf")), "604");
        });

        it("read keywords in any case, as OpenSSH 10.4 prints them", async () => {
            const sshd = String.raw`$real "$@" | /bin/sed 's/^[a-z]/\U&/'; exit`;
            const path = interpose(worker(), { sshd });
            assert.deepEqual(await keysAfter(worker(), { add: [CA.publicKey] }, { path }), [CA.publicKey]);
        });

        it("change nothing without the lock that another run holds", async () => {
            const path = interpose(worker(), { timeout: '[ "$2" != flock ] || exit 124' });
            const environment = {
                ...worker().environment,
                PATH: `${path}:${worker().environment.PATH ?? ""}`,
            };
            assert.match(
                (await changeAuthorities({ ...worker(), environment }, { add: [CA.publicKey] })).stderr,
                /held the lock/,
            );
        });

        it("create the folder that an sshd which has not started yet misses", async () => {
            const error = String.raw`printf 'Missing privilege separation directory: %s\r\n' $here/run >&2`;
            const path = interpose(worker(), { sshd: `[ -d $here/run ] || { ${error}; exit 255; }` });
            await keysAfter(worker(), {}, { path });
            assert.equal(modeOf(`${path}/run`), "755");
        });

        it("give a remedy that works without Include, as on Amazon Linux 2 and RHEL 8", async () => {
            rmdirSync(file("sshd_config.d"));
            await configure((text) => text.replace(/^Include .*\n/, ""));
            await assertKeyWorks();
            const { stderr } = await changeAuthorities(worker(), { add: [CA.publicKey] });
            await configure(
                prepend(/add '(.*)' at the top of sshd_config/.exec(stderr)?.[1] ?? assert.fail(stderr)),
            );
            await assertCertificateWorks();
            assert.equal((await changeAuthorities(worker(), { release: true })).code, 0);
            assert.match((await tryCertificate()) ?? "", /rejected the certificate/);
        });

        it("pass on sshd's own error, and guess no file", async () => {
            await configure(prepend("NoSuchSetting yes", "UseLogin no", "RSAAuthentication no"), false);
            const { stderr } = await changeKeys(worker(), { add: [CA.publicKey] });
            assert.match(
                stderr,
                /^portcullis: sshd -T failed: .*line 1: Bad configuration option: NoSuchSetting *\n$/,
            );
            assert.equal(existsSync(file("home/.ssh")), false);
        });

        it("keep the key out of a file that counts for every user", async () => {
            writeFileSync(file("everyone"), "");
            await configure(prepend("AuthorizedKeysFile $ETC/everyone .ssh/authorized_keys"));
            await assertKeyWorks();
            assert.equal(readFileSync(file("everyone"), "utf8"), "");
        });

        it("retire a key in a file that is no longer the first", async () => {
            await keysAfter(worker(), { add: [CA.publicKey] });
            await configure(prepend("AuthorizedKeysFile .ssh/first .ssh/authorized_keys"), false);
            assert.deepEqual(await keysAfter(worker(), {}), [CA.publicKey]);
            assert.deepEqual(await keysAfter(worker(), { remove: [CA.publicKey] }), []);
            assert.equal(readFileSync(file("home/.ssh/authorized_keys"), "utf8"), "");
        });

        it("go on reporting a key that cannot be removed from such a file", async () => {
            await keysAfter(worker(), { add: [CA.publicKey] });
            await configure(prepend("AuthorizedKeysFile first .ssh/authorized_keys"), false);
            chmodSync(file("home/.ssh"), 0o500);
            const { stdout, stderr } = await changeKeys(worker(), { remove: [CA.publicKey] });
            assert.match(stderr, /cannot be written/);
            assert.deepEqual(parseWorkerReport(stdout)?.keys, [CA.publicKey]);
        });
    });
}
