/** The procedures of docs/emergency/leaked.md and docs/operate/pki.md, as printed, and what clients and a thief see of them. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import type { Verifiers } from "../../../oracles/pki/verifiers";
import { readOutageTokens } from "../../pki/outage";
import { CONSENT, followSigning, issueCertificate, NEW_PASSPHRASE, PASSPHRASE } from "./deploying";
import { EDITS } from "./edits";
import {
    block,
    commandsOf,
    findRoute,
    MINUTES,
    NODES,
    runJob,
    runOnNode,
    waitForFullCluster,
} from "./manual";
import type { Platform } from "./platform";
import type { StrictClient } from "./strict-client";

export interface LeakScene {
    readonly platform: Platform;
    readonly client: StrictClient;
    readonly verifiers: Verifiers;
}

export async function revokeLeaf(scene: LeakScene): Promise<void> {
    const { platform, client, verifiers } = scene;
    const chain = await issueValidLeaf(scene);
    await assertVerdict(scene, await client.readVaultChain(), "valid");
    await platform.workstation.run(
        block("emergency/leaked", "A key of Vault's PKI") + block("emergency/leaked", "A leaf"),
    );
    const isListed = async () => (await verifiers.go(await client.addLists(chain))) === "revoked";
    await pollUntil("the leaf is on its list", 5 * MINUTES, isListed, 5_000);
    await assertVerdict(scene, chain, "revoked");
}

export async function replaceServerKey(scene: LeakScene): Promise<void> {
    const { platform } = scene;
    const stolen = await stealNodeIdentity(platform);
    platform.workstation.edit("index.ts", ...EDITS.replaceServerKey);
    await followSigning(platform, block("emergency/leaked", "The server's key"));
    await reloadNodes(scene);
    await assertVerdict(scene, stolen.cert, "revoked");
    const { stdout } = await platform.workstation.attempt(
        `exec 2>&1\n${block("emergency/leaked", "Check the result")}`,
    );
    assert.match(stdout, /certificate revoked/);
    assert.match(stdout, /^vault.pem: OK/m);
    await lockOutThief(platform, stolen);
}

export async function replaceIssuer(scene: LeakScene): Promise<void> {
    const { platform } = scene;
    const chain = await issueValidLeaf(scene);
    platform.workstation.edit("index.ts", ...EDITS.replaceIssuerKey);
    await followAndConfirm(
        platform,
        block("emergency/leaked", "The issuer"),
        /CRL revokes "Example Vault Issuer"/,
    );
    await assertVerdict(scene, chain, "revoked");
    await issueValidLeaf(scene);
}

export async function replaceIntermediate(scene: LeakScene): Promise<void> {
    const { platform, client, verifiers } = scene;
    const step = (index: number): string => block("operate/pki", "Rotate the intermediate CA", index);
    const before = await client.addLists(await issueValidLeaf(scene));
    const stolen = await stealNodeIdentity(platform);
    platform.workstation.edit("index.ts", ...EDITS.replaceIntermediateKey);
    await followSigning(platform, step(0));
    // A thief has the intermediate's key, and so can always supply a list of the intermediate.
    const [leafList, thiefsList] = before.lists.split(/(?=-----BEGIN)/);
    await visitOfflineMachine(
        platform,
        "intermediate.csr former-intermediate.pem earlier.txt root.crl",
        step(1) + step(3),
        "intermediate-ca.pem root.crl",
    );
    await followAndConfirm(platform, `rm former.crl\n${step(2)}`, /CRL revokes "Example Intermediate CA"/);
    await reloadNodes(scene);
    const { lists: rootList } = await client.addLists(platform.workstation.read("former-intermediate.pem"));
    assert.deepEqual(await verifiers.all({ ...before, lists: [leafList, thiefsList, rootList].join("") }), [
        "revoked",
    ]);
    await issueValidLeaf(scene);
    await lockOutThief(platform, stolen);
}

export async function replaceRoot(scene: LeakScene): Promise<void> {
    const { platform, client, verifiers } = scene;
    const { workstation } = platform;
    const step = (index: number): string => block("operate/pki", "A new root", index);
    const installRoots = async () => (client.roots = await workstation.run("pulumi stack output roots"));
    const gateway = { chain: await issueValidLeaf(scene) };
    const before = await client.addLists(gateway.chain);
    const oldNode = await stealNodeIdentity(platform);
    await visitOfflineMachine(
        platform,
        "intermediate.csr",
        step(0),
        "root-2.pem intermediate-2.pem root-2.crl",
    );
    await whileVerifying(scene, gateway, async () => {
        await followSigning(platform, step(1));
        await installRoots();
        await reloadNodes(scene);
        await followSigning(platform, step(2));
        assert.equal(await signInAsNode(scene.platform, oldNode, client.roots), 200);
        await reloadNodes(scene);
        gateway.chain = await issueValidLeaf(scene);
        await followAndConfirm(
            platform,
            step(3),
            /still used by .*the leaf certificates of VaultPki "example-vault-pki" \(until/,
        );
        await installRoots();
        await reloadNodes(scene);
    });
    assert.ok(!(await verifiers.all({ ...before, roots: client.roots })).includes("valid"));
    assert.notEqual(await signInAsNode(platform, oldNode), 200);
    await stealNodeIdentity(platform);
    await issueValidLeaf(scene);
    await runJob(platform, "save");
    await waitForFullCluster(platform);
}

/** Verifies Vault's chain and the Gateway's once a second during the work, with all lists. No attempt may fail. */
async function whileVerifying(
    { client, verifiers }: LeakScene,
    gateway: { chain: string },
    work: () => Promise<void>,
): Promise<void> {
    const verdicts: string[] = [];
    const progress = { isDone: false };
    const verify = async (chain: string) => verifiers.openssl(await client.addLists(chain));
    const watch = async (): Promise<void> => {
        while (!progress.isDone) {
            verdicts.push(await client.readVaultChain().then(verify).catch(String));
            verdicts.push(await verify(gateway.chain).catch(String));
            await sleep(1_000);
        }
    };
    await Promise.all([watch(), work().finally(() => (progress.isDone = true))]);
    console.log(`      the client verified ${verdicts.length} chains`);
    assert.deepEqual([...new Set(verdicts)], ["valid"]);
}

async function assertVerdict(
    { client, verifiers }: LeakScene,
    chain: string,
    verdict: string,
): Promise<void> {
    assert.deepEqual(await verifiers.all(await client.addLists(chain)), [verdict]);
}

async function issueValidLeaf(scene: LeakScene): Promise<string> {
    const { leaf, chain } = await issueCertificate(scene.platform);
    await assertVerdict(scene, leaf + chain, "valid");
    return leaf + chain;
}

/** A node's service fetches the TLS files when it starts. That spares the ten minutes until its next turn. */
export async function restartAgents({ region, workstation }: Platform): Promise<void> {
    const declared = new X509Certificate(workstation.read("vault.pem")).toString();
    const roots = await workstation.run("pulumi stack output roots");
    for (const node of region.group.running) {
        const restart = async (): Promise<string> =>
            (await runOnNode(node, "date +@%s.%6N; systemctl restart portcullis-agent")).trim();
        let since = await restart();
        const servesDeclared = async (): Promise<boolean> => {
            const served = await runOnNode(node, `openssl s_client -connect ${node.address}:8200 || true`);
            const trusted = await runOnNode(node, "cat /etc/portcullis/tls/authorities.pem");
            if (served.includes(declared) && trusted.trim() === roots.trim()) return true;
            const journal = await runOnNode(node, `journalctl -u portcullis-agent --since ${since} -o cat`);
            // Nodes give AWS five seconds, which the mock can exceed on a busy machine. The next try is ten minutes away.
            assert.match(journal, /: tls: .*timed out/, journal);
            console.log(`      AWS's mock was too slow for ${node.id}, whose service is restarted again`);
            since = await restart();
            return false;
        };
        await pollUntil(`${node.id} has the declared TLS files`, 2 * MINUTES, servesDeclared, 1_000);
    }
}

async function reloadNodes(scene: LeakScene): Promise<void> {
    const { region, workstation } = scene.platform;
    await restartAgents(scene.platform);
    const chain = workstation.read("vault.pem") + workstation.read("intermediate-ca.pem");
    await pollUntil("all nodes present the declared chain", 2 * MINUTES, async () => {
        for (let count = 0; count < 3 * NODES; count++)
            assert.equal(await scene.client.readVaultChain(), chain);
        return true;
    }).catch(async (error: unknown) => {
        for (const node of region.group.running)
            console.log(await runOnNode(node, "journalctl -u portcullis-agent -n 5 -o cat"));
        throw error;
    });
    await assertVerdict(scene, chain, "valid");
}

interface Identity {
    readonly cert: string;
    readonly key: string;
}

/** Copies a node's chain and key, and checks that they sign in. */
async function stealNodeIdentity(platform: Platform): Promise<Identity> {
    const node = platform.region.group.running[0] ?? assert.fail("no node runs");
    const read = (name: string) => runOnNode(node, `cat /etc/portcullis/tls/${name}.pem`);
    const identity = { cert: await read("certificate"), key: await read("private-key") };
    assert.equal(await signInAsNode(platform, identity), 200);
    return identity;
}

async function signInAsNode(platform: Platform, identity: Identity, roots?: string): Promise<number> {
    const { url, connection } = await findRoute(platform);
    const options = { ...connection, ...identity, ca: roots ?? connection.ca, body: { name: "node" } };
    return (await sendVaultRequest(`${url}/v1/auth/cert/login`, "POST", options)).status;
}

async function lockOutThief(platform: Platform, stolen: Identity): Promise<void> {
    assert.equal(await signInAsNode(platform, stolen), 200);
    await platform.workstation.run(
        block("emergency/leaked", "A key of Vault's PKI") + block("emergency/leaked", "Give Vault the CRLs"),
    );
    await pollUntil("every node refuses the thief", MINUTES, async () => {
        for (let count = 0; count < 3 * NODES; count++)
            assert.notEqual(await signInAsNode(platform, stolen), 200);
        return true;
    });
    await stealNodeIdentity(platform);
}

/** Follows commands whose last one is refused, and confirms it. */
async function followAndConfirm(platform: Platform, commands: string, refusal: RegExp): Promise<void> {
    const { workstation } = platform;
    await followSigning(platform, commandsOf(commands).slice(0, -1).join("\n"));
    const { code, stdout } = await workstation.attempt(commandsOf(commands).at(-1) ?? "");
    assert.notEqual(code, 0, stdout);
    assert.match(stdout, refusal);
    await workstation.run(
        `TOKEN=${readOutageTokens(stdout).join(",")}\n${block("operate/pki", "Confirm a refused change")}`,
    );
}

export async function visitOfflineMachine(
    { workstation }: Platform,
    take: string,
    commands: string,
    bringBack: string,
): Promise<void> {
    await workstation.run(`cp ${take} ../offline`);
    for (const command of commandsOf(commands)) {
        const passphrase = command.includes("sign.js root") ? NEW_PASSPHRASE : [PASSPHRASE];
        const answers = command.includes("sign.js") ? [...passphrase, CONSENT] : [];
        await workstation.answer(command, answers, join(workstation.project, "..", "offline"));
    }
    await workstation.run(`cd ../offline && cp ${bringBack} ../project`);
}
