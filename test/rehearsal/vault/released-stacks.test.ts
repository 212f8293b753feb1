/** Stacks that releases deployed on the real providers, upgraded to today's package. */
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { after, before, describe, it } from "mocha";
import { createCsr } from "../../../provider/pki/offline/create-csr";
import * as current from "../../../sdk/vault";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { startAwsMock } from "../../../tools/services/aws/mock";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { awsStacks, type AwsStackOptions } from "../../support/aws/aws-stacks";
import { csrArguments, EC, openOperator, rootArguments, YES } from "../../support/pki/signing";
import { certified, makeTiers } from "../../support/pki/tiers";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { installRelease, type ReleasedPackage } from "../../support/shared/releases/released-package";
import { releasesWith } from "../../support/shared/releases/releases";
import { assertRefreshFindsNothing } from "../../support/shared/releases/upgrade";
import { foundOrSkip, type Skippable } from "../../support/shared/skip";
import { CLUSTER, clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../../support/vault/cluster/mock-refreshes";
import { VaultApi } from "../../support/vault/vault-api";
import { DOMAIN, outputOf, vaultPkiProgram } from "../../support/vault/vault-pki-program";
import { VaultScene } from "../../support/vault/vault-scene";
import { openVault } from "../../support/vault/vault-stack";

const listRemoved = ({ resources }: RunResult): string[] =>
    resources.filter(({ operation }) => /delete|replace/.test(operation)).map(({ urn }) => urn);

describe("a Vault stack of a release", function () {
    this.timeout(900_000);

    const closers: (() => unknown)[] = [];
    const open = awsStacks();
    let directory: string;
    /** 0.2.0, unless a test names another release. */
    let release: ReleasedPackage;
    let released: typeof current;

    /** The same stack, in a project that has today's package. */
    async function upgrade(
        stack: EngineStack,
        program: PulumiFn,
        options: AwsStackOptions,
    ): Promise<EngineStack> {
        const upgraded = await open(program, options);
        await upgraded.importState(await stack.exportState());
        // A new service is a new version of its secret. Secrets Manager keeps the replaced one.
        const removed = listRemoved(await upgraded.preview()).filter(
            (urn) => !urn.endsWith("-service-version"),
        );
        assert.deepEqual(removed, []);
        return upgraded;
    }

    before(async function () {
        this.timeout(OPENING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-released-"));
        closers.push(() => rm(directory, { recursive: true, force: true }));
        release = foundOrSkip(this, await installRelease("0.2.0", join(directory, "0.2.0")));
        // Today's classes take all arguments of the released ones.
        released = release.load("vault") as typeof current;
    });

    after(async () => {
        for (const close of closers.reverse()) await close();
    });

    /** Upgrades a VaultCluster, which must keep its resources. Returns the numbers of refreshes and of new nodes. */
    async function upgradeCluster(test: Skippable, { load, workDir }: ReleasedPackage): Promise<number[]> {
        const moto = foundOrSkip(test, await findMoto());
        await requireProviders(test, "aws");
        const aws = await startAwsMock(moto);
        closers.push(() => aws.end());
        const refreshes = carryOutRefreshes(aws);
        const tls = await tlsFiles();
        const program =
            ({ VaultCluster }: typeof current) =>
            () => {
                const { kmsKeyArn, tlsSecretArn, loadBalancerDnsName } = new VaultCluster(CLUSTER, {
                    ...clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) }),
                    image: { id: aws.imageId },
                    subnets: NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
                });
                return Promise.resolve({ kmsKeyArn, tlsSecretArn, loadBalancerDnsName });
            };
        const old = await open(program(load("vault") as typeof current), { awsMock: aws, workDir });
        const { outputs } = await old.up();
        const oldNodes = (await refreshes.instances()).map(({ id }) => id);

        const stack = await upgrade(old, program(current), { awsMock: aws });
        assert.deepEqual((await stack.up()).outputs, outputs);
        const newNodes = (await refreshes.instances()).filter(({ id }) => !oldNodes.includes(id));
        assert.deepEqual(changesOf(await stack.preview()), {});
        await assertRefreshFindsNothing(stack);
        return [refreshes.count(), newNodes.length];
    }

    it("keeps the resources of its VaultCluster, and replaces the nodes once", async function () {
        assert.deepEqual(await upgradeCluster(this, release), [1, 5]);
    });

    it("replaces the nodes of a VaultCluster of 0.5.0 once", async function () {
        this.timeout(OPENING);
        const installed = foundOrSkip(this, await installRelease("0.5.0", join(directory, "0.5.0")));
        assert.deepEqual(await upgradeCluster(this, installed), [1, 5]);
    });

    it("keeps its OfflineAuthority, which then gets lists, and takes them over after a lost state", async function () {
        await requireProviders(this, "aws");
        const awsMock = await startAwsMock(foundOrSkip(this, await findMoto()));
        const operator = openOperator();
        closers.push(
            () => awsMock.end(),
            () => {
                operator.close();
            },
        );
        operator.request("intermediate", "/CN=Example intermediate", EC);
        await operator.signed(...rootArguments("root", ...YES));
        const authorities = () => ({
            root: operator.read("root.pem"),
            intermediate: operator.read("intermediate.pem"),
        });
        const signBoth = async (request: string, ...flags: string[]) => {
            for (const name of ["intermediate.pem", "server.pem"])
                await rm(operator.path(name), { force: true });
            operator.write("server.csr", request);
            await operator.signed(...csrArguments("intermediate", "intermediate", "root", ...flags, ...YES));
            await operator.signed(...csrArguments("server", "server", "intermediate", ...YES));
            return { ...authorities(), server: operator.read("server.pem") };
        };
        const program =
            ({ OfflineAuthority }: typeof current, args: Partial<current.OfflineAuthorityArgs> = {}) =>
            () => {
                const intermediate = { request: operator.read("intermediate.csr") };
                const { requests, tls } = new OfflineAuthority("acme", {
                    intermediate,
                    server: { dnsNames: ["vault.example.org"] },
                    ...args,
                });
                return Promise.resolve({ request: requests.server, key: tls?.privateKey });
            };
        const old = await open(program(released), { awsMock, workDir: release.workDir });
        const request = outputOf((await old.up()).outputs, "request");
        const signed = await signBoth(request);
        const { outputs } = await old.up({ program: program(released, { signed }) });
        const stack = await upgrade(old, program(current, { signed }), { awsMock });
        assert.deepEqual(
            changesOf(await stack.up()),
            { create: 2 },
            "only its root's record and its anchor are new",
        );
        await assertRefreshFindsNothing(stack);

        const lists: Record<string, string> = {};
        for (const name of ["root", "intermediate"]) {
            await operator.signed(
                "crl",
                "--ca",
                `${name}.pem`,
                "--key",
                `${name}.key`,
                "--out",
                `${name}.crl`,
                ...YES,
            );
            lists[name] = operator.read(`${name}.crl`);
        }
        const revocation = { url: "http://lists.s3.eu-west-3.amazonaws.com/pki", bucketName: "lists", lists };
        const added = await stack.up({ program: program(current, { signed, revocation }) });
        assert.match(JSON.stringify(added.diagnostics), /does not point to the CRL at/);
        const renewed = await signBoth(outputOf(added.outputs, "request"), "--crl-url", revocation.url);
        const complete = await stack.up({ program: program(current, { signed: renewed, revocation }) });
        assert.deepEqual(
            complete.diagnostics.filter(({ severity }) => severity === "warning"),
            [],
        );
        assert.deepEqual(complete.outputs.key, outputs.key);

        const adopting = program(current, {
            signed: authorities(),
            revocation: { ...revocation, adopt: true },
        });
        assert.equal((await (await open(adopting, { awsMock })).up()).changes.import, 1);
        const [path] = /\/pki\/\w+\.crl/.exec(operator.openssl("x509", "-in", "server.pem", "-text")) ?? [];
        const served = await (await fetch(`${awsMock.url}/lists${String(path)}`)).arrayBuffer();
        assert.equal(Buffer.from(served).toString("base64"), lists.intermediate?.replace(/-----.+|\n/g, ""));
    });

    // The recorded stacks have no node for it, so each release initialises one here.
    for (const { name } of releasesWith("commit.txt")) {
        it(`keeps the shares of its VaultInitialization, and a refresh finds nothing: ${name}`, async function () {
            this.timeout(OPENING);
            const { load, workDir } = foundOrSkip(
                this,
                await installRelease(name, join(directory, `initialization-${name}`)),
            );
            const scene = foundOrSkip(this, await VaultScene.set(3));
            closers.push(() => scene.close());
            // The scene gives arguments that every release takes.
            const args = scene.given((await scene.emptyNode()).server.url) as current.VaultInitializationArgs;
            const program =
                ({ VaultInitialization }: typeof current) =>
                () => {
                    const { encryptedShares, condition } = new VaultInitialization("vault", args);
                    return Promise.resolve({ encryptedShares, condition });
                };
            const environment = {
                VAULT_CLIENT_CERT: scene.alice.certificate,
                VAULT_CLIENT_KEY: scene.alice.privateKey,
                VAULT_CACERT: "",
                PORTCULLIS_VAULT_RECOVERY_TOKEN: "",
            };
            const options = { providers: [], environment };
            const old = await open(program(load("vault") as typeof current), { ...options, workDir });
            const { outputs } = await old.up();

            const stack = await upgrade(old, program(current), options);
            assert.deepEqual((await stack.up()).outputs, outputs);
            await assertRefreshFindsNothing(stack);
            await stack.preview({ expectNoChanges: true });
        });
    }

    it("keeps the key, role ids and secret ids of its VaultPki", async function () {
        await requireProviders(this, "vault");
        const vault = await openVault(foundOrSkip(this, await findOpenBao()));
        closers.push(() => vault.close());
        const providers = ["vault"] as const;
        const options = { component: released.VaultPki };
        const old = await open(vaultPkiProgram(vault, {}, options), { providers, workDir: release.workDir });
        const { root, intermediate, server } = await makeTiers();
        const issuer = await certified("issuer", outputOf((await old.up()).outputs, "request"), intermediate);
        const signed = { issuer, intermediate: intermediate.pem, root: root.pem };
        const { outputs } = await old.up({ program: vaultPkiProgram(vault, { signed }, options) });

        const stack = await upgrade(old, vaultPkiProgram(vault, { signed }), { providers });
        const upgraded = (await stack.up()).outputs;
        for (const name of ["request", "issued", "certManagerRoleId", "certManagerAccessor", "drillToken"])
            assert.equal(outputOf(upgraded, name), outputOf(outputs, name), name);
        await assertRefreshFindsNothing(stack);
        const client = await new VaultApi(vault.server.url, vault.token).signIn(
            outputOf(outputs, "certManagerRoleId"),
            outputOf(outputs, "certManagerToken"),
        );
        const names = { dnsNames: [`a.${DOMAIN}`], ipAddresses: [] };
        const subject = { commonName: `a.${DOMAIN}` };
        const csr = await createCsr({ tier: "server", subject, names }, server.key);
        await client.ok("POST", outputOf(outputs, "signPath"), { csr });
        assert.deepEqual(changesOf(await stack.preview()), {});
    });
});
