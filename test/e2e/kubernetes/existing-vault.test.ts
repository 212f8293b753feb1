/** Follows docs/start/existing-vault.md beside a team's OpenBao, cert-manager, Traefik and store, which must stay as they are. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ListObjectsV2Command, PutObjectCommand } from "@aws-sdk/client-s3";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { runPulumiProgram } from "../../../tools/quickstart/program";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { findSeaweedFs, startSeaweedFs, type SeaweedFs } from "../../../tools/services/vault/seaweedfs";
import { startSingleNode } from "../../../tools/services/vault/single-node";
import { sendVaultRequest } from "../../../tools/services/vault/vault-calls";
import { curlUntilServed } from "../../support/kubernetes/curl";
import { CA_ISSUER, openGatewayCluster, type GatewayCluster } from "../../support/kubernetes/gateway-cluster";
import { useKubectl } from "../../support/kubernetes/kubectl";
import { BUILDING, TEST } from "../../support/kubernetes/kubernetes";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { assertShown, shellBlocks } from "../../support/shared/pages";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { readVaultPolicy } from "../../support/vault/deployer-token";
import { setUpByHand, type HandMadeVault } from "../../support/vault/pki/hand-made-vault";
import { prepareJob, runJob } from "../../support/vault/snapshot/deployed-jobs";

const PAGE = "docs/start/existing-vault.md";
const [, PROGRAM = ""] = /^```ts\n([^]*?)\n```$/m.exec(readFileSync(PAGE, "utf8")) ?? [];
const Bucket = "example-backups";
const TEAM_FILE = "backup/by-hand.snap";
const TEAM_OBJECTS = [
    { apiVersion: "cert-manager.io/v1", ...CA_ISSUER },
    { apiVersion: "v1", kind: "Secret", name: "backup-key", namespace: "vault" },
    { apiVersion: "v1", kind: "Service", name: "shop", namespace: "shop" },
];

/** Texts of the page's program, and what replaces each. */
type Edits = Readonly<Record<string, string>>;

function addPki(args: object): Edits {
    const subject = { commonName: "Apps", organization: "Example", country: "FR" };
    const all = JSON.stringify({ ...subject, domains: ["apps.example.org"], workloads: {}, ...args });
    return {
        "{ VaultAccess }": "{ VaultAccess, VaultPki }",
        "const roles": `new VaultPki("pki", { address, ...${all} });\nconst roles`,
    };
}

describe("You already have a Vault", function () {
    this.timeout(400_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-existing-"));
    const servers: { end: () => Promise<unknown> }[] = [];
    let vault: HandMadeVault;
    let cluster: GatewayCluster;
    let store: SeaweedFs;
    let stack: EngineStack;
    let addresses: Edits;
    let original: Record<string, unknown>;

    function editProgram(edits: Edits = {}) {
        let source = PROGRAM;
        for (const [text, replacement] of Object.entries({ ...addresses, ...edits })) {
            assert.ok(source.includes(text), text);
            source = source.replace(text, replacement);
        }
        return { program: () => Promise.resolve(runPulumiProgram(PAGE, () => source)) };
    }

    async function readObjects(): Promise<Record<string, unknown>> {
        const objects = await vault.readObjects();
        for (const name of TEAM_OBJECTS) {
            const { spec, data, metadata } = asProperties(await cluster.client.read(name));
            objects[name.kind] = { spec, data, uid: asProperties(metadata).uid };
        }
        return objects;
    }

    /** Asserts that the team's objects are as they were, and returns the paths of the others. */
    async function listAdditions(): Promise<readonly string[]> {
        const objects = await readObjects();
        for (const [path, object] of Object.entries(original)) assert.deepEqual(objects[path], object, path);
        return Object.keys(objects).filter((path) => !(path in original));
    }

    async function assertServed(host: string): Promise<void> {
        const { body, certificate } = await curlUntilServed(`https://${host}:${cluster.ports.https}/`, vault);
        assert.deepEqual([body, certificate?.issuer], ["shop /", "CN=Company pki"]);
    }

    useKubectl();
    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        await requireProviders(this, "vault");
        const program = foundOrSkip(this, await findOpenBao());
        const node = await startSingleNode({ program, directory: join(directory, "bao"), seal: "" });
        servers.push(node);
        vault = await setUpByHand(program, node.url, directory);
        store = await startSeaweedFs(foundOrSkip(this, await findSeaweedFs()), join(directory, "store"), [
            Bucket,
        ]);
        servers.push(store);
        await store.client.send(new PutObjectCommand({ Bucket, Key: TEAM_FILE, Body: "theirs" }));
        cluster = await openGatewayCluster(this, directory, ["shop", "vault"]);
        servers.push(cluster);
        const metadata = { name: "backup-key", namespace: "vault" };
        await cluster.client.apply(
            { apiVersion: "v1", kind: "Secret", metadata, stringData: store.environment },
            TEST,
        );

        const printed = await vault.run(
            `${shellBlocks(PAGE, "1. Write three policies").join("")}echo "$VAULT_TOKEN"`,
        );
        assertShown(printed, "existing-vault", "1. Write three policies");
        const VAULT_TOKEN = printed.trim().split("\n").at(-1) ?? "";
        assert.notEqual(VAULT_TOKEN, vault.environment.VAULT_TOKEN);
        original = await readObjects();
        const { server, caPem, token } = parseKubeconfig(cluster.kubeconfig);
        const connection = { ca: caPem, headers: { Authorization: `Bearer ${token}` } };
        const keys = await sendVaultRequest(`${server}/openid/v1/jwks`, "GET", connection);
        writeFileSync(join(directory, "jwks.json"), keys.text);
        addresses = {
            "port: 8443": `port: ${cluster.ports.https}`,
            "https://vault.example.org:8200": node.url,
            "https://k8s.example.org": server,
            "https://oos.eu-west-2.outscale.com": store.url,
            "jwks.json": join(directory, "jwks.json"),
        };
        const context = { cli: await findPulumi(), workDir: process.cwd() };
        stack = await openStack({
            ...context,
            ...editProgram(),
            project: "team",
            stack: "test",
            directory: join(directory, "stack"),
            plugins: await choosePlugins(["vault", "kubernetes"], context),
            config: { "kubernetes:kubeconfig": { secret: cluster.kubeconfig } },
            environment: { ...vault.environment, VAULT_TOKEN, BAO_TOKEN: VAULT_TOKEN },
            timeoutMs: 360_000,
        });
    });

    after(async () => {
        await Promise.all(servers.map((server) => server.end()));
        rmSync(directory, { recursive: true, force: true });
    });

    it("serves the host under the team's root, from at most 30 lines", async () => {
        assert.ok(PROGRAM.split("\n").length <= 30);
        assertShown((await stack.up({ outputs: false })).stdout, "existing-vault", "3. Deploy");
        await assertServed("shop.example.org");
        assert.deepEqual(await listAdditions(), ["sys/auth/jwt-apps/"]);
    });

    it("runs the jobs, without writing to the team's entry at the canary's path", async () => {
        for (const name of ["backup-save", "backup-prune"]) {
            const { code, stdout, stderr } = await runJob(await prepareJob(cluster, name, directory), {});
            assert.equal(code, 0, stdout + stderr);
            if (name === "backup-save") assertShown(stdout, "existing-vault", "4. Save a snapshot");
        }
        assert.deepEqual(await listAdditions(), ["sys/auth/jwt-apps/"]);
    });

    it("names the team's ClusterIssuer in the preview of one with its name", async () => {
        const edits = {
            "vault: { apps:": `vault: { ${CA_ISSUER.name}:`,
            "issuers.apps": `issuers.${CA_ISSUER.name}`,
        };
        await assert.rejects(stack.preview(editProgram(edits)), /did not create:[^]*ClusterIssuer "company"/);
    });

    it("refuses another issuer of the workloads' tokens, also without a preview", async () => {
        const edits = { "https://k8s.example.org": "https://other.example.org" };
        await assert.rejects(stack.up(editProgram(edits)), /would\s+lock\s+out/);
        const config = await vault.run("bao read -field=bound_issuer auth/jwt-apps/config");
        assert.equal(config.trim(), addresses["https://k8s.example.org"]);
    });

    it("changes the host, and adds a VaultPki under free names", async () => {
        writeFileSync(
            join(directory, "pki.hcl"),
            readVaultPolicy("vault-pki").replaceAll("pki_private_issuer", "pki_apps"),
        );
        await vault.run(
            "bao policy read portcullis-apps-deploy >> pki.hcl && bao policy write portcullis-apps-deploy pki.hcl",
        );
        const policyPath = "sys/policies/acl/portcullis-apps-deploy";
        original[policyPath] = (await readObjects())[policyPath];
        const certManager = { name: "apps", boundCidrs: ["10.0.0.0/16"] };
        const pki = addPki({
            mount: "pki_apps",
            enableAuthMount: false,
            certManager,
            keepOnDestroy: false,
            deletionProtection: false,
        });
        const unprotect = Object.fromEntries(
            ['"access", {', '"certs", {', '"web", {', '"backup", {'].map((text) => [
                text,
                `${text} deletionProtection: false,`,
            ]),
        );
        await stack.up({
            ...editProgram({ ...pki, ...unprotect, "shop.example.org": "store.example.org" }),
            outputs: false,
        });
        await assertServed("store.example.org");
        assert.ok((await listAdditions()).includes("auth/approle/role/apps"));
    });

    it("has issued one certificate for each host, although the role grants only 15 days", async () => {
        const serials = await vault.run("bao list -format=yaml pki/certs");
        assert.equal(serials.trim().split("\n").length, 3, "the root and two leaves");
    });

    it("leaves only the snapshot behind after a destroy", async () => {
        await stack.destroy();
        assert.deepEqual(await listAdditions(), []);
        const { Contents = [] } = await store.client.send(new ListObjectsV2Command({ Bucket }));
        const snapshots = Contents.flatMap(({ Key = "" }) => (Key.endsWith(".snap") ? [Key] : []));
        const [team, ...own] = snapshots.sort((a, b) => Number(b === TEAM_FILE) - Number(a === TEAM_FILE));
        assert.equal(team, TEAM_FILE);
        assert.match(own.join(), /^backup-[\w-]+\/\d{8}T\d{6}Z-\d+\.snap$/);
    });
});
