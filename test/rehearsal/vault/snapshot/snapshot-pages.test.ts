/** The commands of the two pages on snapshots that restore files, force Shamir seals, use namespaces and drill. */
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { quoteForShell, writeExecutable } from "../../../../tools/pulumi/launchers";
import { runProgram } from "../../../../tools/pulumi/processes";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { callVaultApi, getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { shellBlocks } from "../../../support/shared/pages";
import { MAIN } from "../../../support/shared/portcullis";
import { foundOrSkip } from "../../../support/shared/skip";
import { onTerminal } from "../../../support/shared/terminal";
import { Drills } from "../../../support/vault/snapshot/drills";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram } from "../../../support/vault/snapshot/snapshot-program";

const RESTORE_PAGE = "docs/emergency/lost.md";
const initSchema = z.object({ root_token: z.string(), keys: z.array(z.string()) });
type Environment = Readonly<Record<string, string>>;

describe("the commands of the pages on snapshots", function () {
    this.timeout(240_000);
    const servers: RunningVault[] = [];
    let at: SnapshotGround;
    let base: Environment;

    /** Runs shell commands with the test's bucket in place of the page's. */
    const shell = (text: string, environment: Environment = {}) =>
        runProgram("sh", ["-ec", text.replaceAll("--bucket backups", `--bucket ${at.bucket}`)], {
            cwd: at.directory,
            environment: { ...base, ...environment },
            timeoutMs: 120_000,
        });
    const succeeds = async (text: string, environment?: Environment): Promise<string> => {
        const { code, stdout, stderr } = await shell(text, environment);
        assert.equal(code, 0, `${text}\n${stdout}${stderr}`);
        return stdout;
    };
    const fails = async (text: string, why: RegExp, environment?: Environment): Promise<void> => {
        const { code, stderr } = await shell(text, environment);
        assert.equal(code, 1, stderr);
        assert.match(stderr, why);
    };
    const answering = async (
        text: string,
        question: string,
        answer: string,
        environment: Environment = {},
    ) => {
        const { status, stdout } = await onTerminal(["/bin/sh", "-ec", text], {
            cwd: at.directory,
            env: { ...base, ...environment },
            answers: [[question, answer]],
        });
        assert.equal(status, 0, stdout);
        return stdout;
    };

    before(async function () {
        at = foundOrSkip(this, await snapshotGround({ extraConfig: 'cluster_name = "production"' }));
        const programs = join(at.directory, "bin");
        mkdirSync(programs);
        writeExecutable(
            join(programs, "npx"),
            `#!/bin/sh\nshift\nexec ${quoteForShell(process.execPath)} ${quoteForShell(MAIN)} "$@"\n`,
        );
        symlinkSync(at.program.command, join(programs, "bao"));
        base = {
            ...at.environment,
            PATH: [programs, process.env.PATH].join(delimiter),
            HOME: at.directory,
            AWS_EC2_METADATA_DISABLED: "true",
            VAULT_ADDR: at.bao.url,
            VAULT_TOKEN: at.rootToken,
        };
        await Drills.prepare(at, snapshotProgram(at.directory));
        copyFileSync(join(at.directory, "drill-role"), join(at.directory, "drill-role-id"));
        copyFileSync(join(at.directory, "drill-secret"), join(at.directory, "drill-secret-id"));
    });
    after(async () => {
        for (const server of servers) await server.end("SIGKILL");
        await (at as SnapshotGround | undefined)?.close();
    });

    it("drill the newest snapshot, with bao from PATH", async () => {
        assert.match(
            await succeeds(shellBlocks("docs/operate/snapshots.md", "Prove that snapshots restore").join("")),
            /"inventory"/,
        );
    });

    it("in the remedies of errors run as they say", async () => {
        const remedyCommand = async (text: string, environment?: Environment): Promise<string> => {
            const { stderr } = await shell(text, environment);
            return /"remedy":"[^`]*`([^`]+)`/.exec(stderr)?.[1] ?? assert.fail(stderr);
        };
        for (const name of ["nonsense", "20200101T000000Z-1", "latest"]) {
            const options = "--bucket backups --cluster other";
            await succeeds(
                `npx ${await remedyCommand(`npx portcullis snapshot verify ${name} ${options}`)} ${options}`,
            );
        }
        const denied = await remedyCommand("npx portcullis snapshot save --canary-mount forbidden");
        assert.match(await succeeds(denied.replace("<path>", "forbidden/snapshot")), /root/);
    });

    it("restore a file that bao saved, and change nothing if the file, the name or the token is wrong", async () => {
        const [restore = ""] = shellBlocks(RESTORE_PAGE, "Restore a file").map((text) => text.trim());
        const confirmed = `${restore} --confirm production`;
        await succeeds("bao operator raft snapshot save vault.snap; bao secrets enable -path=later kv");
        const bytes = readFileSync(join(at.directory, "vault.snap"));
        writeFileSync(join(at.directory, "short.snap"), bytes.subarray(0, -20));
        const weak = (await succeeds("bao token create -policy=default -field=token")).trim();
        await fails(confirmed.replace("vault.snap", "short.snap"), /is not a complete snapshot/);
        await fails(confirmed.replace("vault.snap", "none.snap"), /cannot be read \(ENOENT\)/);
        await fails(
            `mkfifo pipe.snap; ${confirmed.replace("vault.snap", "pipe.snap")}`,
            /is a pipe or a device/,
        );
        await fails(`${restore} --confirm staging`, /is called \\"production\\"/);
        await fails(confirmed, /The token cannot read sys\/storage\/raft\/snapshot/, { VAULT_TOKEN: weak });
        assert.notEqual((await shell(`${confirmed} latest`)).code, 0);
        assert.match(await succeeds("bao secrets list"), /later\//);

        const noBucket = { PORTCULLIS_SNAPSHOT_BUCKET: "", PORTCULLIS_SNAPSHOT_CLUSTER: "" };
        const printed = await answering(restore, "name to restore: ", "production", noBucket);
        assert.match(printed, /the cluster production at .*Restored vault.snap/s);
        assert.doesNotMatch(await succeeds("bao secrets list"), /later\//);
    });

    it("trust authorities that were joined without a line end", async () => {
        await succeeds(`{ printf %s "$(cat "$VAULT_CACERT")"; cat "$VAULT_CACERT"; } > joined.pem`);
        await succeeds(
            "VAULT_CACERT=joined.pem npx portcullis snapshot restore --file vault.snap --confirm production",
        );
    });

    it("restore a snapshot with a Shamir seal, by force and only to a server with such a seal", async () => {
        const start = async (name: string) => {
            const directory = join(at.directory, name);
            const more = 'cluster_name = "shamir"';
            const server = await startSingleNode({
                program: at.program,
                directory,
                tls: at.certificate,
                seal: "",
                extraConfig: more,
            });
            servers.push(server);
            return server;
        };
        const startUnsealed = async (name: string, shares: number) => {
            const server = await start(name);
            const body = { secret_shares: shares, secret_threshold: shares };
            const { keys, root_token: token } = initSchema.parse(
                await callVaultApi(server.url, "PUT", "sys/init", { body }),
            );
            for (const key of keys) await callVaultApi(server.url, "PUT", "sys/unseal", { body: { key } });
            await pollUntil("it is active", 60_000, async () => (await getHealthStatus(server.url)) === 200);
            return { server, keys, environment: { VAULT_ADDR: server.url, VAULT_TOKEN: token } };
        };
        const [source, target] = await Promise.all([startUnsealed("source", 2), startUnsealed("target", 1)]);
        const [force = "", unseal = ""] = shellBlocks(RESTORE_PAGE, "Snapshots with a Shamir seal").map(
            (text) => text.trim(),
        );

        await succeeds("bao operator raft snapshot save vault.snap");
        await fails(`${force} --confirm shamir`, /Do not force the restore/, target.environment);

        await succeeds(
            "bao secrets enable -path=source kv; bao operator raft snapshot save vault.snap",
            source.environment,
        );
        await fails(`${force} --confirm production`, /Start a server without a seal block/);
        const unforced = force.replace(" --force-shamir", "");
        await fails(`${unforced} --confirm shamir`, /run this again with --force-shamir/, target.environment);
        const forced = await succeeds(`${force} --confirm shamir || echo "exit $?"`, target.environment);
        assert.match(forced, /"result":"unknown".*"sealed":true.*exit 21/s);

        await target.server.end();
        const { url } = await start("target");
        for (const key of source.keys)
            await answering(`${unseal} </dev/tty`, "hidden", key, target.environment);
        await pollUntil("it is active", 60_000, async () => (await getHealthStatus(url)) === 200);
        assert.match(
            await succeeds("bao secrets list", { ...source.environment, VAULT_ADDR: url }),
            /source\//,
        );
    });

    it("save, drill and restore with VAULT_NAMESPACE, and say why a role of that namespace cannot save", async () => {
        // The folder of the other tests also has the snapshots of a second server.
        const team = { VAULT_NAMESPACE: "team/", PORTCULLIS_SNAPSHOT_CLUSTER: "team" };
        const save = "npx portcullis snapshot save";
        await succeeds("bao secrets disable team/kv; bao namespace create team");
        assert.match(await succeeds(save, team), /"mount":"portcullis-canary"/);

        const commands = shellBlocks("docs/reference/commands/snapshot.md", "Namespaces").join("");
        await succeeds(commands.replaceAll("portcullis-snapshot", "snapshot"));
        await succeeds(
            `bao auth enable approle
            echo 'path "*" { capabilities = ["create", "read", "update"] }' | bao policy write all -
            bao write auth/approle/role/job token_policies=all
            bao read -field=role_id auth/approle/role/job/role-id > team-role
            bao write -force -field=secret_id auth/approle/role/job/secret-id > team-secret`,
            team,
        );
        const role = "--role-id-file team-role --secret-id-file team-secret";
        await fails(`${save} ${role}`, /only a role of the root namespace can take one/, team);
        assert.match(await succeeds(save, team), /"mount":"team\/portcullis-canary"/);

        const drill = `npx portcullis snapshot drill --isolated --server bao --seal-file seal.hcl ${role}`;
        assert.match(await succeeds(drill, team), /"compared":"canary"/);
        assert.match(
            await succeeds("npx portcullis snapshot restore latest --confirm team", team),
            /"result":"restored"/,
        );
    });
});
