/** Vault's runbooks in docs/emergency/, as printed. */
import assert from "node:assert/strict";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { decryptShares, followSigning, issueCertificate } from "./deploying";
import { EDITS, revertEdit } from "./edits";
import { block, listNotes, MINUTES, runJob, runOnNode, signIn, waitForFullCluster } from "./manual";
import { API_PORT, SERVER_NAME } from "./ground";
import type { Platform } from "./platform";

export const CONFIRM_REBUILD = ["Type the cluster's name", "example-vault"] as const;

const runbook = (heading: string, index = 0): string => block("emergency/lost", heading, index);
const lockout = (heading: string, index = 0): string => block("emergency/locked-out", heading, index);

export async function recoverFromTheft(platform: Platform, cli: "bao" | "vault" = "bao"): Promise<void> {
    const { workstation } = platform;
    const leader = await waitForFullCluster(platform);
    const thief = await signIn(platform);
    await thief("POST", "notes/theft", { by: "the thief" });
    await workstation.run("rm administrator.pem administrator-key.pem");
    const shares = await decryptShares(platform);
    const printed = await runOnNode(
        leader,
        lockout("On the active node: make a root token"),
        `${shares.join("\n")}\n`,
    );
    const token = printed.trim().split(/\s/).at(-1) ?? "";
    await workstation.run(lockout("Declare a new administrator"));
    await workstation.run(lockout("Declare a new administrator", 1), `${token}\n`);
    const signInAgain = lockout("Sign in again").replaceAll(/^bao\b/gm, cli);
    // In a subshell, because Pulumi must go on finding Vault by the program's own settings.
    assert.match(await workstation.run(`(${signInAgain})`), new RegExp(leader.id));
    await assert.rejects(
        thief("POST", "sys/policies/acl/way-back", { policy: 'path "*" { capabilities = ["sudo"] }' }),
        /HTTP 403/,
    );
    assert.ok((await listNotes(await signIn(platform))).includes("theft"));
    const root = await workstation.attempt(
        `(read -r VAULT_TOKEN; VAULT_ADDR=https://${SERVER_NAME}:${API_PORT} VAULT_CACERT=root-ca.pem ${cli} token lookup)`,
        `${token}\n`,
    );
    assert.match(root.stderr, /Code: 403/);
}

/** Three of five instances go at once, the active one among them, after a write that no snapshot has. */
export async function recoverQuorum(platform: Platform): Promise<void> {
    const { workstation, region } = platform;
    const leader = await waitForFullCluster(platform);
    const api = await signIn(platform);
    await api("POST", "notes/after-the-last-snapshot", { kind: "precious" });
    const standbys = region.group.running.filter((instance) => instance !== leader);
    const survivors = standbys.slice(2);
    await Promise.all([leader, ...standbys.slice(0, 2)].map((instance) => region.group.terminate(instance)));
    await pollUntil("the cluster no longer answers", 3 * MINUTES, () =>
        api("GET", "notes?list=true").then(
            () => false,
            () => true,
        ),
    );

    await workstation.run(lockout("List the nodes"));
    await workstation.run(runbook("Protect the survivors"));
    const saved = [];
    for (const instance of survivors) {
        const [, term, index] =
            /Term (\d+), index (\d+)/.exec(
                await runOnNode(instance, runbook("On each survivor: save its data")),
            ) ?? [];
        saved.push({ instance, term: Number(term), index: Number(index) });
    }
    const [newest] = saved.sort((one, other) => other.term - one.term || other.index - one.index);
    assert.ok(newest);
    await runOnNode(newest.instance, runbook("On the newest survivor: make it the leader"));
    await workstation.run(runbook("Let the group refill the cluster"));
    await waitForFullCluster(platform);
    assert.ok((await listNotes(await signIn(platform))).includes("after-the-last-snapshot"));
}

export async function restoreDeletedSecret(platform: Platform): Promise<void> {
    const { workstation } = platform;
    const api = await signIn(platform);
    await api("POST", "notes/deleted", { kind: "precious" });
    const [snapshot = assert.fail()] = /\d{8}T\d{6}Z-\d+/.exec(await runJob(platform, "save")) ?? [];
    await api("DELETE", "notes/deleted");
    await runJob(platform, "save");

    assert.ok((await workstation.run(runbook("Restore a snapshot"))).includes(snapshot));
    await workstation.answer(`SNAPSHOT=${snapshot}\n${runbook("Restore a snapshot", 1)}`, [
        ["Type the cluster's name", "vault-backup"],
    ]);
    // Right after a restore, a standby may answer with a redirect, which the tests' client does not follow.
    const isRestored = async () => (await listNotes(await signIn(platform))).includes("deleted");
    await pollUntil("the deleted secret is back", MINUTES, isRestored, 1_000);
    await waitForFullCluster(platform);
}

export async function rebuildFromSnapshot(platform: Platform): Promise<void> {
    const { workstation, region } = platform;
    const api = await signIn(platform);
    const notes = await listNotes(api);
    await runJob(platform, "save");
    await api("POST", "notes/after-the-snapshot", { kind: "lost" });
    const step = (index: number): string => runbook("All of Vault's nodes", index);

    const refused = await workstation.attempt(step(0));
    const [, node] = /--discard (i-\w+)/.exec(refused.stderr) ?? [];
    assert.ok(node !== undefined, refused.stdout + refused.stderr);
    await workstation.answer(step(1).replace(/i-0123\w+/, node), [CONFIRM_REBUILD]);
    await workstation.run(step(3));
    await waitForFullCluster(platform);
    assert.equal(region.group.declared?.DesiredCapacity, 5);
    assert.deepEqual(await listNotes(await signIn(platform)), notes);
}

export async function recoverLostState(platform: Platform): Promise<void> {
    const { workstation, region } = platform;
    const nodes = region.group.running.map(({ id }) => id);
    const shares = await decryptShares(platform);
    await workstation.run("pulumi stack rm --force --preserve-config\npulumi stack init prod");

    workstation.edit("index.ts", ...EDITS.adoptLists);
    await followSigning(platform, runbook("Vault's stack"));
    workstation.edit("index.ts", ...revertEdit(EDITS.adoptLists));
    workstation.edit("index.ts", ...EDITS.adoptCluster);
    workstation.edit("kubernetes.ts", "oidcProviderArn:", "adopt: true, oidcProviderArn:");
    await workstation.run(runbook("Vault's stack", 1));
    workstation.edit("index.ts", ...revertEdit(EDITS.adoptCluster));
    workstation.edit("kubernetes.ts", "adopt: true, ", "");
    await workstation.run("pulumi up");

    await workstation.run(runbook("Compare the new state"));
    assert.deepEqual(
        region.group.running.map(({ id }) => id),
        nodes,
    );
    assert.deepEqual(await decryptShares(platform), shares);
    await issueCertificate(platform);
    await runJob(platform, "save");
    await runJob(platform, "drill");
}
