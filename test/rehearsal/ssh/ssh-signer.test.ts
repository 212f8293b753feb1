/** `portcullis ssh` by a signer of certificates: each of its commands on real workers that trust an authority in KMS. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SSM } from "@aws-sdk/client-ssm";
import { after, before, describe, it } from "mocha";
import type { KmsAuthoritySettings } from "../../../workloads/ssh/certificates/settings";
import { issueCertificates } from "../../../workloads/ssh/certificates/signer";
import { handleTrustEvent } from "../../../workloads/ssh/certificates/trust";
import { createTrustDependencies } from "../../../workloads/ssh/certificates/trust-dependencies";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import { runProgram } from "../../../tools/pulumi/processes";
import { putAwsCli } from "../../support/aws/aws-cli";
import { takeEnvironment } from "../../support/aws/credentials";
import { runPortcullis } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";
import { createAuthority } from "../../support/ssh/ssh-authority";
import { findSshCluster, startSshCluster, type SshCluster } from "../../support/ssh/ssh-cluster";
import { startLambdaApi, type LambdaApi } from "../../support/ssh/ssh-signer";

const SIGNER = "arn:aws:lambda:eu-west-3:123456789012:function:signer";
const TABLE_ARN = "arn:aws:dynamodb:eu-west-3:123456789012:table/ssh-keys-workers";
const DOCUMENT = "trusted-authorities";
const TAG = { key: "RotateSSHKeys", value: "True" };

describe("portcullis ssh by a signer", function () {
    this.timeout(120_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-signer-"));
    const ends: (() => unknown)[] = [
        () => {
            rmSync(directory, { recursive: true, force: true });
        },
    ];
    let cluster: SshCluster;
    let api: LambdaApi;
    let authorities: readonly KmsAuthoritySettings[];
    /** How long certificates are valid, in seconds. */
    let validitySeconds = 300;
    /** The one that sessions run. */
    let command: string | undefined;
    let signed = 0;
    /** What the function ends with in place of an answer. */
    let failure: object | undefined;

    const pass = async (declared: readonly KmsAuthoritySettings[]) => {
        const settings = {
            authorities: [...declared],
            table: cluster.table,
            tableArn: TABLE_ARN,
            document: DOCUMENT,
            tag: TAG,
            overlapSeconds: 300,
            maxAbsent: "0",
            address: "private" as const,
        };
        const world = { ...(await createTrustDependencies(settings)), log: () => undefined };
        const run = { deps: world, deadline: new Date(Date.now() + 60_000) };
        await handleTrustEvent(run, settings, { action: "reconcile" });
        authorities = declared;
    };

    before(async function () {
        this.timeout(600_000);
        cluster = await startSshCluster(foundOrSkip(this, await findSshCluster()), { count: 2 });
        ends.push(() => cluster.end(), takeEnvironment(cluster.environment));
        const Content = buildTrustedAuthoritiesDocument({
            user: "ec2-user",
            marker: `managed-by=${TABLE_ARN}`,
        });
        await new SSM().createDocument({ Name: DOCUMENT, Content, DocumentType: "Command" });
        api = await startLambdaApi(({ event }) => {
            const rules = { principals: ["ec2-user"], extensions: ["permit-pty"], sourceAddresses: [] };
            signed += 1;
            if (failure !== undefined) return Promise.resolve(failure);
            return issueCertificates(
                { ...rules, command, validitySeconds, authorities: [...authorities], table: cluster.table },
                event,
                "r",
            );
        });
        ends.push(() => api.close());
        await pass([await createAuthority(cluster.moto.url, "2026")]);
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    const run = (command: string, ...rest: readonly string[]) =>
        runPortcullis(["ssh", command, SIGNER, ...rest], {
            directory,
            environment: { ...cluster.environment, ...api.environment },
        });
    const idOf = (index: number) => cluster.workers[index]?.id ?? "";

    it("says why there is no certificate, and what to do", async () => {
        const signedOut = { ...api.environment, AWS_EC2_METADATA_DISABLED: "true" };
        const without = await runPortcullis(["ssh", "status", SIGNER], { directory, environment: signedOut });
        assert.equal(without.code, 1);
        assert.match(
            without.err,
            /did not issue a certificate \(CredentialsProviderError: Could not load credentials from any providers\)\. Sign in to AWS first/,
        );
        failure = { errorType: "KMSInvalidStateException", errorMessage: "The key is pending deletion." };
        const failed = await run("status");
        failure = undefined;
        assert.equal(failed.code, 1);
        assert.match(
            failed.err,
            /did not issue a certificate \(The key is pending deletion\.\)\. Check the function's log/,
        );
    });

    it("copies files to the workers, and back from them", async () => {
        writeFileSync(join(directory, "app.conf"), "text");
        const there = await run("copy", "app.conf", ":app.conf");
        assert.equal(there.code, 0, there.err);
        const back = await run("copy", ":app.conf", "back");
        assert.equal(back.code, 0, back.err);
        const copies = [0, 1].map((index) =>
            readFileSync(join(directory, "back", idOf(index), "app.conf"), "utf8"),
        );
        assert.deepEqual(copies, ["text", "text"]);
    });

    it("lets ssh, scp and sftp reach workers by an agent that holds certificates", async () => {
        const script = [
            `ssh ${idOf(0)} 'echo in'`,
            `scp -q app.conf ${idOf(1)}:copied`,
            `echo 'get copied again' | sftp -q -b - ${idOf(1)} >/dev/null`,
            "cat again",
            "ssh-add -L",
        ].join(" && ");
        const { code, out, err } = await run("with", "--", "sh", "-c", script);
        assert.equal(code, 0, err);
        assert.match(
            out,
            /^in\ntextecdsa-sha2-nistp256-cert-\S+ \S+ portcullis\nssh-ed25519-cert-\S+ \S+ portcullis\n$/,
        );
    });

    it("certifies somebody's own key by the AWS CLI, for ssh without this command", async function () {
        await putAwsCli(this, join(directory, "bin"));
        const [worker] = cluster.workers;
        assert(worker !== undefined);
        const { user, address, port, hostKeys } = worker.ssh;
        writeFileSync(
            join(directory, "known"),
            hostKeys.map((key) => `[${address}]:${port} ${key}\n`).join(""),
        );
        // The package on PyPI is version 1, which takes text as it is and knows no --cli-binary-format.
        const script = [
            `${cluster.openSsh.keygen} -q -t ed25519 -N '' -C 'alice@laptop' -f id`,
            `aws lambda invoke --function-name ${SIGNER} --payload "{\\"publicKey\\": \\"$(cat id.pub)\\"}" answer.json`,
            "jq -r '.certificates[0]' answer.json > id-cert.pub",
            `ssh -F none -o UserKnownHostsFile=known -i id -p ${port} ${user}@${address} 'echo in'`,
        ].join(" && ");
        const { code, stdout, stderr } = await runProgram("sh", ["-c", script], {
            cwd: directory,
            environment: {
                ...cluster.environment,
                ...api.environment,
                HOME: directory,
                AWS_DEFAULT_REGION: cluster.environment.AWS_REGION,
                PATH: `${join(directory, "bin")}:${process.env.PATH ?? ""}`,
            },
            timeoutMs: 60_000,
        });
        assert.equal(code, 0, stderr);
        assert.match(stdout, /\nin\n$/);
    });

    it("runs the one command that the signer allows, or copies files alone", async () => {
        command = "echo allowed, not $SSH_ORIGINAL_COMMAND";
        const ran = await run("exec", "--json", "--", "whoami");
        assert.deepEqual([ran.code, ran.out.match(/"allowed, not whoami\\n"/g)?.length], [0, 2], ran.err);
        const refused = await run("copy", "app.conf", ":other.conf");
        assert.equal(refused.code, 2);
        assert.match(refused.err, /does not offer SFTP, or only lets sessions run another command \(/);

        command = "internal-sftp";
        const copied = await run("copy", "app.conf", ":other.conf");
        assert.equal(copied.code, 0, copied.err);
        const other = await run("exec", "--", "whoami");
        assert.equal(other.code, 2, other.out);
        command = undefined;
    });

    it("has certificates renewed while a command lasts for longer than they do", async () => {
        validitySeconds = 30;
        const before = signed;
        // They are valid a minute back, too, and are renewed after a quarter of all.
        const { code, out, err } = await run("with", "--", "sh", "-c", `sleep 32; ssh ${idOf(0)} 'echo in'`);
        validitySeconds = 300;
        assert.deepEqual([code, out], [0, "in\n"], err);
        // Two keys at the start, and two at the renewal.
        assert.equal(signed - before, 4);
    });

    it("tells how workers and authorities stand, also while one takes the other's place", async () => {
        const alone = await run("status");
        assert.equal(alone.code, 0, alone.out + alone.err);
        assert.match(
            alone.out,
            /\nCERTIFICATE AUTHORITIES\n +SHA256:\S+ +current since [^\n]*\n\nAll is well as of [0-9-]+ [0-9:]+\.\n$/,
        );

        await pass([...authorities, await createAuthority(cluster.moto.url, "2027")]);
        const { code, out, err } = await run("status", "--json");
        assert.equal(code, 0, err);
        const { keys, workers } = JSON.parse(out) as {
            readonly keys: readonly { readonly status: string }[];
            readonly workers: readonly { readonly lastSeen: string | null }[];
        };
        assert.deepEqual(
            keys.map(({ status }) => status),
            ["current", "outgoing"],
        );
        assert.equal(workers.filter(({ lastSeen }) => lastSeen !== null).length, 2);
        const login = await run("with", "--", "ssh", idOf(1), "echo in");
        assert.deepEqual([login.code, login.out], [0, "in\n"], login.err);
    });

    it("reaches workers that accept one type of key and allow one attempt, side by side", async () => {
        const ids: string[] = [];
        for (const accepted of ["ssh-ed25519*", "ecdsa-*"]) {
            const { id, ssh } = await cluster.launch();
            const file = join(ssh.home, "../sshd_config");
            writeFileSync(
                file,
                `PubkeyAcceptedKeyTypes ${accepted}\nMaxAuthTries 1\n${readFileSync(file, "utf8")}`,
            );
            await ssh.stop();
            await ssh.start();
            ids.push(id);
        }
        await pass(authorities);
        const script = ids.map((id) => `ssh ${id} 'echo in'`).join(" && ");
        const { code, out, err } = await run("with", "--", "sh", "-c", script);
        assert.deepEqual([code, out], [0, "in\nin\n"], err);
    });
});
