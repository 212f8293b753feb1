/** Snapshots of a server that AWS KMS unseals: a server under another key could open them, and is refused them. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { after, before, describe, it } from "mocha";
import { createKey, CREDENTIALS } from "../../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import {
    getHealthStatus,
    initialiseVault,
    sendVaultRequest,
} from "../../../../tools/services/vault/vault-calls";
import { Drills } from "../../../support/vault/snapshot/drills";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram, type SnapshotProgram } from "../../../support/vault/snapshot/snapshot-program";
import { foundOrSkip } from "../../../support/shared/skip";

const OTHER_KEY = /seal key \(arn:aws:kms:\S+\) is not the snapshot's \(arn:aws:kms:/;

describe("a snapshot under a key of AWS KMS", function () {
    this.timeout(180_000);
    let at: SnapshotGround;
    let program: SnapshotProgram;
    let drills: Drills;
    let other: string;
    const servers: RunningVault[] = [];

    before(async function () {
        at = foundOrSkip(this, await snapshotGround({ kms: true }));
        program = snapshotProgram(at.directory);
        drills = await Drills.prepare(at, program);
        other = renderKmsSeal(at.moto, await createKey(at.moto.url));
    });
    after(async () => {
        for (const server of servers) await server.end("SIGKILL");
        await (at as SnapshotGround | undefined)?.close();
    });

    /** The server's own seal, as its configuration has it. */
    const own = (): string =>
        /seal "awskms" \{[^}]+\}/.exec(readFileSync(join(at.directory, "bao", "server.hcl"), "utf8"))?.[0] ??
        "";

    const restoreUnder = async (name: string, seal: string) => {
        const directory = join(at.directory, name);
        mkdirSync(directory);
        const server = await startSingleNode({
            program: at.program,
            directory,
            tls: at.certificate,
            seal,
            environment: CREDENTIALS,
        });
        servers.push(server);
        const { token } = await initialiseVault(server.url);
        return program.run(["restore", "latest", "--confirm", "main"], {
            ...at.environment,
            VAULT_ADDR: server.url,
            VAULT_TOKEN: token,
        });
    };

    it("is restored under that key, and under no other", async () => {
        const refused = await restoreUnder("other", other);
        assert.equal(refused.code, 1);
        assert.match(refused.err, OTHER_KEY);
        const restored = await restoreUnder("same", own());
        assert.equal(restored.code, 0, restored.err);
    });

    it("is restored to its own cluster after a change of key, which then no longer needs the former key", async () => {
        assert.equal((await restoreUnder("changed", own())).code, 0);
        await servers.at(-1)?.end("SIGINT");
        const directory = join(at.directory, "changed");
        const server = await startSingleNode({
            program: at.program,
            directory,
            tls: at.certificate,
            seal: other,
            environment: CREDENTIALS,
        });
        servers.push(server);
        await pollUntil("it is active", 60_000, async () => (await getHealthStatus(server.url)) === 200);
        const environment = { ...at.environment, VAULT_ADDR: server.url, VAULT_TOKEN: at.rootToken };
        const restored = await program.run(["restore", "latest", "--confirm", "main"], environment);
        assert.equal(restored.code, 0, restored.err);
        // Each entry that the seal has wrapped names its key.
        const { bytes } = await sendVaultRequest(`${server.url}/v1/sys/storage/raft/snapshot`, "GET", {
            token: at.rootToken,
        });
        const keys = new Set(
            gunzipSync(bytes)
                .toString("latin1")
                .match(/arn:aws:kms:[\w:-]+\/[\w-]{36}/g),
        );
        assert.deepEqual(
            [...keys].map((key) => other.includes(key)),
            [true],
        );
    });

    it("passes a drill under that key, and fails one under another", async () => {
        const under = (name: string, seal: string) => {
            const file = join(at.directory, `${name}.hcl`);
            writeFileSync(file, seal);
            return drills.run({ environment: { PORTCULLIS_SNAPSHOT_SEAL_FILE: file } });
        };
        drills.refused(await under("drill-other", other), OTHER_KEY);
        const passed = await under("drill-same", own());
        assert.equal(passed.code, 0, passed.err);
    });
});
