/** What happens to a running cluster: spot notices, renewals, upgrades and mistakes. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { makeGpgHolders } from "../../pki/pgp-holders";
import { shellBlocks } from "../../shared/pages";
import { findUnloggedWrites } from "../cluster/audit-entries";
import { issueCertificate, signIntermediate } from "./deploying";
import { addToCluster, CLIENT_RANGE, EDITS, setClients } from "./edits";
import {
    block,
    findRoute,
    listNotes,
    MINUTES,
    runJob,
    runOnNode,
    signIn,
    waitForFullCluster,
    whileWriting,
} from "./manual";
import { API_PORT, OFFICE_ADDRESS, SERVER_NAME, type Ground } from "./ground";
import type { Platform } from "./platform";
import type { Release } from "./release";
import { setServerProgram } from "./server-program";

/** A client in the VPC reaches the nodes' port for metrics, and not their API. */
export async function scrapeMetrics(platform: Platform): Promise<void> {
    const { address } = await waitForFullCluster(platform);
    const scrape = async (port: number): Promise<string> => {
        const url = `https://127.0.0.1:${await platform.office.network.exportAddress(address, port)}/v1/sys/metrics?format=prometheus`;
        return (
            await sendVaultRequest(url, "GET", {
                ca: platform.workstation.read("root-ca.pem"),
                servername: SERVER_NAME,
            })
        ).text;
    };
    assert.match(await scrape(8203), /^vault_core_active\b.* 1$/m);
    await assert.rejects(scrape(8200), { name: "AbortError" });
}

/** For each change of `clients`, the preview refuses exactly if the firewall then stops the protected office. */
export async function changeClients(platform: Platform): Promise<void> {
    const { workstation } = platform;
    const program = workstation.read("index.ts");
    const declare = (cidrs: readonly string[], clusterArgument?: string): void => {
        workstation.write("index.ts", program);
        workstation.edit("index.ts", ...setClients(cidrs));
        if (clusterArgument !== undefined) workstation.edit("index.ts", ...addToCluster(clusterArgument));
    };
    const { url, connection } = await findRoute(platform);
    const isReachable = () =>
        sendVaultRequest(`${url}/v1/sys/health`, "GET", connection).then(
            () => true,
            () => false,
        );
    // Each preview runs the whole program again, and the one that matters is run by itself.
    const update = () => workstation.run("pulumi up --skip-preview");
    for (const cidr of ["10.0.128.0/17", "10.0.0.0/17", "10.1.0.0/16"]) {
        declare([cidr], `protect: ["${OFFICE_ADDRESS}"]`);
        const { code, stdout } = await workstation.attempt("pulumi preview");
        if (code !== 0) assert.match(stdout, /would lock out/);
        const [token] = /from-[0-9a-f]{8}/.exec(stdout) ?? [];
        declare([cidr], token && `allowLockout: "${token}"`);
        await update();
        const agrees = async () => (await isReachable()) === (code === 0);
        await pollUntil(`the firewall agrees with the preview of ${cidr}`, MINUTES, agrees);

        if (code !== 0) {
            declare([cidr, CLIENT_RANGE]);
            await workstation.run(block("emergency/locked-out", "Nobody can connect to Vault"));
            await pollUntil("the office is back in", MINUTES, isReachable);
            assert.match(
                await workstation.run(block("emergency/locked-out", "Nobody can connect to Vault", 1)),
                /Sealed +false/,
            );
            await workstation.run("pulumi up --refresh --skip-preview");
        }
        workstation.write("index.ts", program);
        await update();
    }
}

/** Gives the paths of the writes that were acknowledged meanwhile. */
export async function interruptLeader(platform: Platform): Promise<readonly string[]> {
    const leader = await waitForFullCluster(platform);
    return whileWriting(platform, "spot", async () => {
        await platform.region.group.interrupt(leader);
        await pollUntil("the instance is gone", 3 * MINUTES, () => leader.state === "Terminated");
        assert.notEqual((await waitForFullCluster(platform)).id, leader.id);
    });
}

/** The third holder is replaced. The other two consent and verify through the balancer, without an account. */
export async function replaceHolder(platform: Platform): Promise<void> {
    const { workstation, holders } = platform;
    const follow = (heading: string) => workstation.run(block("reference/topics/recovery-shares", heading));
    const followAsHolders = async (heading: string): Promise<void> => {
        const settings = `unset VAULT_CLIENT_CERT VAULT_CLIENT_KEY; VAULT_ADDR=https://${SERVER_NAME}:${API_PORT} VAULT_CACERT=root-ca.pem GNUPGHOME=${holders.home ?? ""}`;
        const commands = shellBlocks("docs/reference/topics/recovery-shares.md", heading).join("");
        await workstation.run(`(${settings}\nfor N in 0 1; do\n${commands}done)`);
    };
    const {
        holders: [successor],
        close,
    } = await makeGpgHolders(1);
    platform.onClose(close);
    assert.ok(successor);
    workstation.write("dave.asc", successor.publicKey);
    workstation.edit("index.ts", ...EDITS.replaceHolder);
    await follow("1. Start the change");
    await followAsHolders("2. Today's holders consent");
    await follow("3. Fetch the new shares");
    await followAsHolders("4. The new holders verify");
    assert.match(await follow("5. Finish the change"), /The new recovery shares are live/);
    const shares = await workstation.run("pulumi stack output shares --json --show-secrets | jq -c .");
    assert.equal(shares, await workstation.run("jq -c .encryptedShares change.json"));
    assert.match(
        await successor.decrypt((await workstation.run("jq -r '.[2]'", shares)).trim()),
        /^[0-9a-f]{64,}/,
    );
}

export async function renewIntermediate(platform: Platform): Promise<void> {
    const { workstation } = platform;
    const fingerprint = (pem: string): string => new X509Certificate(pem).fingerprint256;
    const former = fingerprint(workstation.read("intermediate-ca.pem"));
    await workstation.run("rm intermediate-ca.pem ../offline/intermediate-ca.pem");
    await signIntermediate(platform);
    await workstation.run("pulumi up");
    const { chain } = await issueCertificate(platform);
    const authorities = chain.split(/(?<=-----END CERTIFICATE-----\n)/).map(fingerprint);
    assert.ok(!authorities.includes(former));
    assert.deepEqual(
        authorities,
        ["issuer.pem", "intermediate-ca.pem"].map((name) => fingerprint(workstation.read(name))),
    );
}

/** Gives the paths of the writes that were acknowledged meanwhile. */
export async function upgrade(platform: Platform, server: Release): Promise<readonly string[]> {
    const { workstation, region } = platform;
    const oldNodes = region.group.running;
    await setServerProgram(platform, server);
    const written = await whileWriting(platform, "upgrade", async () => {
        await workstation.run("pulumi up");
        await waitForFullCluster(platform);
    });
    assert.ok(oldNodes.every(({ state }) => state === "Terminated"));
    for (const instance of region.group.running)
        assert.match(await runOnNode(instance, "bao version"), new RegExp(`v${server.version}`));
    assert.match(await workstation.run("ls snapshots"), /\.snap$/m);
    await runJob(platform, "drill");
    return written;
}

/** Waiting only helps the running nodes: what a terminated one has not sent is lost. */
export async function checkAuditLog({ cloud, region }: Ground, paths: readonly string[]): Promise<void> {
    assert.notEqual(paths.length, 0);
    const logGroup = await region.account.logGroup();
    const isComplete = (): boolean => {
        assert.deepEqual(findUnloggedWrites(cloud.logs.listMessages(logGroup), paths), []);
        return true;
    };
    await pollUntil("the audit log has every acknowledged write", MINUTES, isComplete, 2_000);
}

export async function destroyByMistake(platform: Platform): Promise<void> {
    const { workstation } = platform;
    const notes = await listNotes(await signIn(platform));
    const issuerKey = () => workstation.run("pulumi stack output issuerRequest | openssl req -noout -pubkey");
    const key = await issuerKey();
    const refused = await workstation.attempt("pulumi destroy");
    assert.match(refused.stdout + refused.stderr, /because it is protected/);
    await workstation.run("pulumi destroy --exclude-protected");
    await workstation.run("pulumi up");
    assert.equal(await issuerKey(), key);
    await waitForFullCluster(platform);
    assert.deepEqual(await listNotes(await signIn(platform)), notes);
    await issueCertificate(platform);
    await runJob(platform, "save");
}
