/** The rotation of SSH keys as it is shipped: over real workers, while clients go on logging in. */
import assert from "node:assert/strict";
import { chownSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { openRegistry } from "../../../workloads/ssh/workers/registry";
import type { SshWorker } from "../../../tools/services/ssh/sshd";
import { startRotatedCluster, type RotatedCluster } from "../../support/ssh/rotated-cluster";
import { foundOrSkip } from "../../support/shared/skip";
import { findSshCluster, type ClusterWorker } from "../../support/ssh/ssh-cluster";
import { startSteadyClient } from "../../support/ssh/steady-client";

const OVERLAP = 20;

/** A line of the owner's, with an option, a comment, and no newline at its end. */
const OWN =
    'from="192.0.2.0/24" ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl me@home';

function fileOf({ home }: SshWorker): string {
    return join(home, ".ssh", "authorized_keys");
}

describe("the rotation of a cluster's SSH key", function () {
    this.timeout(600_000);
    let rotated: RotatedCluster;

    before(async function () {
        const parts = foundOrSkip(this, await findSshCluster());
        rotated = await startRotatedCluster(parts, { count: 3, settings: { overlapSeconds: OVERLAP } });
    });
    after(async () => {
        // There is none where the hook above has skipped.
        await (rotated as RotatedCluster | undefined)?.end();
    });

    /** The managed keys of a worker, as its file has them. */
    const keysOf = ({ ssh }: ClusterWorker): readonly string[] =>
        readFileSync(fileOf(ssh), "utf8")
            .split("\n")
            .flatMap((line) =>
                line.endsWith(`managed-by=${rotated.secretArn}`) ? (/ssh-\S+ \S+/.exec(line) ?? []) : [],
            );

    it("locks nobody out in ten rotations, and leaves no key behind", async () => {
        const { cluster, secrets } = rotated;
        const [first] = cluster.workers;
        assert.ok(first !== undefined);
        mkdirSync(join(first.ssh.home, ".ssh"), { mode: 0o700 });
        writeFileSync(fileOf(first.ssh), OWN, { mode: 0o600 });
        for (const path of [join(first.ssh.home, ".ssh"), fileOf(first.ssh)])
            chownSync(path, first.ssh.owner.uid, first.ssh.owner.gid);

        secrets.manager.delivery = { times: 2 };
        await rotated.rotate();
        const client = startSteadyClient(
            cluster.workers.map(({ ssh }) => ssh),
            rotated.readKey,
            OVERLAP * 1_000,
        );
        const away = await cluster.launch();
        const late: ClusterWorker[] = [];
        const used = new Set<string>();
        for (let rotation = 1; rotation <= 10; rotation += 1) {
            // Off before the second rotation, on after it; off in the middle of the fifth, on in the middle of the sixth.
            if (rotation === 2) await cluster.powerOff(away);
            if (rotation === 3) await cluster.powerOn(away);
            let isDone = false;
            rotated.beforeStep = async (step) => {
                if (step !== "testSecret" || isDone) return;
                isDone = true;
                if (rotation === 5) await cluster.powerOff(away);
                if (rotation === 6) await cluster.powerOn(away);
                if (rotation === 8) late.push(await cluster.launch());
            };
            await rotated.rotate();
            used.add((await rotated.readKey()).publicKey);
            await rotated.reconcile();
        }
        const current = (await rotated.readKey()).publicKey;
        for (const worker of cluster.workers) assert.ok(keysOf(worker).includes(current), worker.id);

        await sleep(OVERLAP * 1_000);
        await rotated.reconcile();
        await client.stop();
        console.log(`      ${client.logins()} logins, with ${client.oldKeys()} keys also after their time`);
        assert.deepEqual(client.failures, []);
        assert.equal(used.size, 10);
        assert.ok(client.logins() > 100 && client.oldKeys() === 10);

        assert.equal(cluster.workers.length, 5);
        for (const worker of cluster.workers) assert.deepEqual(keysOf(worker), [current]);
        assert.ok(readFileSync(fileOf(first.ssh), "utf8").endsWith(`\n${OWN}`));
        const registry = await listed();
        assert.deepEqual(
            registry.workers.map(({ id, status }) => `${id} ${status}`).sort(),
            cluster.workers.map(({ id }) => `${id} ready`).sort(),
        );
        assert.deepEqual(
            registry.keys.map(({ publicKey }) => publicKey),
            [current],
        );
        assert.doesNotMatch(rotated.lambda.log.join("\n"), /PRIVATE KEY|RotationToken/);
    });

    /** What the table says, read as the master reads it. */
    const listed = async () => {
        Object.assign(process.env, rotated.cluster.environment);
        return (await openRegistry(rotated.cluster.table)).list();
    };
});
