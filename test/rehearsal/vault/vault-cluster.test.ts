/** VaultCluster on the real engine: what it plans and makes, what it refuses at preview, what it protects, what it hides. */
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { VaultCluster, type VaultClusterArgs } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack, type RunResult, type UpResult } from "../../../tools/pulumi/engine";
import type { LoggedOperation } from "../../../tools/pulumi/plugins/aws/provider";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import { getAnchorName } from "../../support/shared/components/anchor";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import {
    assertHidden,
    decodedUserData,
    failureOf,
    filesBelow,
    linesOf,
    recordedIn,
    toldBy,
} from "../../support/shared/secrets";
import { readStatus } from "../../support/status/stack-status";
import {
    CLUSTER,
    clusterArgs,
    SERVER_NAME,
    tlsFiles,
    type TlsFixture,
} from "../../support/vault/cluster/cluster-arguments";

const workDir = resolve(__dirname, "..", "..", "..");
/** The component, its 33 resources, and the stack. */
const WHOLE = 35;
/** Those of them that are not AWS's: the component, its anchor and three records, the stack, the check of the TLS files, and the release. */
const OURS = 8;

/** As much of an exported state as is read here. */
interface Exported {
    readonly resources: readonly { readonly urn: string; readonly protect?: boolean }[];
}

/** Returns what a run printed, with its line breaks. */
const printedBy = ({ diagnostics }: RunResult): string =>
    diagnostics.map(({ message }) => message).join("\n");

describe("VaultCluster on the real engine", function () {
    this.timeout(180_000);

    const opened: string[] = [];
    let directory: string;
    let stack: EngineStack;
    let tls: TlsFixture;
    let planned: RunResult;
    let first: UpResult;

    /** A program like the reference's, but for the changes. */
    const program =
        (changes: Partial<VaultClusterArgs> = {}) =>
        () => {
            const args = clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) });
            const cluster = new VaultCluster(CLUSTER, { ...args, ...changes });
            const { url, loadBalancerDnsName, autoScalingGroupName, kmsKeyArn } = cluster;
            const { tlsSecretArn, nodeRoleArn, nodeSecurityGroupId, initialization } = cluster;
            return Promise.resolve({
                url,
                loadBalancerDnsName,
                autoScalingGroupName,
                kmsKeyArn,
                tlsSecretArn,
                nodeRoleArn,
                nodeSecurityGroupId,
                initialization,
            });
        };

    /** What was asked of AWS. */
    const record = (): readonly LoggedOperation[] => recordedIn(join(directory, "aws.record"));

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-vault-cluster-"));
        opened.push(directory);
        tls = await tlsFiles();
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws"], { cli, workDir });
        console.log(`    ${describeSubstitutes(plugins) ?? ""}`);
        stack = await openStack({
            project: "example",
            stack: "test",
            program: program(),
            directory,
            workDir,
            cli,
            plugins,
            config: { "aws:region": "eu-west-3" },
            environment: { PORTCULLIS_AWS_RECORD: join(directory, "aws.record") },
        });
        planned = await stack.preview();
        assert.deepEqual(record(), [], "a preview makes nothing");
        first = await stack.up();
    });

    after(() => {
        for (const folder of opened) rmSync(folder, { recursive: true, force: true });
    });

    it("plans, makes, and then changes nothing", async () => {
        assert.deepEqual(planned.changes, { create: WHOLE });
        assert.deepEqual(first.changes, { create: WHOLE });
        assert.equal(record().length, WHOLE - OURS);
        assert.deepEqual((await stack.preview()).changes, { same: WHOLE });
    });

    it("has its clients and the dates of its certificates in `portcullis status`", async () => {
        const { screen, expiries } = await readStatus(stack);
        assert.match(screen, /example-vault The nodes' image is \d days? old/);
        assert.match(
            screen,
            /the network of Vault "example-vault": allowed 10\.0\.0\.0\/16: by address on lock-out Add/,
        );
        assert.deepEqual(
            expiries.map(({ at }) => Date.parse(at)),
            [tls.certificate, tls.authorities]
                .map((pem) => Date.parse(new X509Certificate(pem).validTo))
                .sort((a, b) => a - b),
        );
    });

    it("still warns after an earlier program has logged to an engine that is gone", async () => {
        let logLate: () => Promise<void> = () => assert.fail("the program did not run");
        await stack.preview({
            program: () => {
                logLate = AsyncResource.bind(() => pulumi.log.warn("too late"));
                return program()();
            },
        });
        // The connection is closed a second after the run.
        await sleep(1_500);
        await logLate();
        const shorter = program({ audit: { retention: "30d" } });
        assert.match(printedBy(await stack.preview({ program: shorter })), /`audit\.retention` is shorter/);
    });

    describe("who reaches the API", () => {
        const moved = { clients: { cidrs: ["10.1.0.0/16"] } };

        it("refuses another network, also without a preview, until `allowLockout` confirms it", async () => {
            const before = record().length;
            const { message } = await failureOf(stack.preview({ program: program(moved) }));
            assert.match(
                message,
                /lock out everybody.*the network of Vault "example-vault".*10\.0\.0\.0\/16/s,
            );
            const failed = await failureOf(stack.up({ program: program(moved) }));
            assert.match(failed.message, /lock out everybody/);
            assert.equal(record().length, before);
            const [allowLockout = ""] = /from-[0-9a-f]{8}/.exec(message) ?? [];
            const confirmed = await stack.preview({ program: program({ ...moved, allowLockout }) });
            assert.match(printedBy(confirmed), /- 10\.0\.0\.0\/16/);
        });

        it("adds a network on its own, with the command for the way back in", async () => {
            const both = program({ clients: { cidrs: ["10.0.0.0/16", "10.1.0.0/16"] }, volumeSize: 30 });
            const preview = await stack.preview({ program: both, target: ["**-balancer-from-**"] });
            assert.deepEqual(changesOf(preview), { create: 1 });
            assert.match(printedBy(preview), /\+ 10\.1\.0\.0\/16/);
        });

        it("keeps the rule of a network that becomes a secret output, and refuses a lock-out by one", async () => {
            const fromSecret = (cidr: string) => () =>
                program({ clients: { cidrs: pulumi.secret([cidr]) } })();
            const { changes } = await stack.preview({ program: fromSecret("10.0.0.0/16") });
            assert.deepEqual(Object.keys(changes).sort(), ["same", "update"]);
            const before = record().length;
            const { message } = await failureOf(stack.up({ program: fromSecret("10.1.0.0/16") }));
            assert.match(message, /lock out everybody/);
            assert.doesNotMatch(message, /10\.1\.0\.0/);
            assert.equal(record().length, before);
        });
    });

    it("changes nothing in AWS where the program calls it something else, and says what it was", async () => {
        const args = clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) });
        const renamed = (): Promise<object> => {
            new VaultCluster(
                "vault-prod",
                { ...args, clusterName: CLUSTER },
                { aliases: [{ name: CLUSTER }] },
            );
            return Promise.resolve({});
        };
        // Only the access record changes, because it stores the name.
        const { changes } = await stack.preview({ program: renamed });
        assert.deepEqual(changes, { same: WHOLE - 1, update: 1 });
    });

    it("gives out where the cluster is, and nothing secret", () => {
        const plain = Object.fromEntries(
            Object.entries(first.outputs).map(([name, { value, secret }]) => {
                assert.equal(secret, false, `${name} is no secret`);
                return [name, String(value)];
            }),
        );
        assert.equal(plain.url, `https://${SERVER_NAME}:8200`);
        assert.equal(plain.autoScalingGroupName, CLUSTER);
        assert.match(
            plain.loadBalancerDnsName ?? "",
            /^example-vault-lb-.*\.elb\.eu-west-3\.amazonaws\.com$/,
        );
        assert.match(plain.kmsKeyArn ?? "", /^arn:aws:kms:eu-west-3:123456789012:key\//);
        assert.match(plain.tlsSecretArn ?? "", /^arn:aws:secretsmanager:eu-west-3:123456789012:secret:/);
        assert.match(plain.nodeRoleArn ?? "", /^arn:aws:iam::123456789012:role\/example-vault-role-/);
        assert.match(plain.nodeSecurityGroupId ?? "", /^sg-/);
    });

    it("starts instances last, and the hooks that only they need after them", () => {
        const names = record().map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2));
        assert.equal(names.at(-3), `${CLUSTER}-group`);
        assert.deepEqual(names.slice(-2).sort(), [`${CLUSTER}-join`, `${CLUSTER}-leave`]);
    });

    it("tells nodes the real ARNs, in user data that is encoded once and fits", () => {
        const { inputs } = record().find(({ urn }) => urn.endsWith("-template")) ?? {};
        const size = Buffer.from(String(inputs?.userData), "base64").length;
        assert.ok(size <= 16_384, `${size} bytes`);
        const told = decodedUserData(record());
        assert.match(told, /^#cloud-config\n/);
        assert.ok(told.includes(String(first.outputs.tlsSecretArn?.value)));
        assert.ok(told.includes(String(first.outputs.kmsKeyArn?.value)));
    });

    it("gives the group a new version to start from where nodes change, and says what will run side by side", async () => {
        const image = { owner: "123456789012", name: "hardened-ubuntu-26.04-*" };
        const preview = await stack.preview({ program: program({ image }) });
        assert.deepEqual(preview.changes, { update: 3, same: WHOLE - 3 });
        const told = toldBy(preview);
        assert.match(told, /The 5 nodes of example-vault will be replaced one by one, the active one last\./);
        assert.match(
            told,
            /image: hardened-ubuntu-24\.04-\S* \(ami-\w+\) and hardened-ubuntu-26\.04-\S* \(ami-\w+\)/,
        );
        assert.match(told, /Take a snapshot first/);
        const left = await stack.preview({ program: program({ image, upgrades: { rolling: false } }) });
        assert.doesNotMatch(toldBy(left), /will be replaced/);
    });

    it("hides the private key, in whatever it keeps, shows or tells", async () => {
        const diff = await stack.preview({ program: program({ volumeSize: 30 }), diff: true });
        const renewed = await tlsFiles();
        const failure = await failureOf(
            stack.preview({
                program: program({
                    tls: {
                        ...tls,
                        certificate: renewed.certificate,
                        privateKey: pulumi.secret(tls.privateKey),
                    },
                }),
                diff: true,
            }),
        );
        assert.match(
            failure.message,
            /'example-vault-tls-check' has a problem: tls\.privateKey: The private key does not match the certificate\. Use the key/,
        );
        const { outputs: _outputs, ...up } = first;
        assertHidden(
            ["PRIVATE KEY-----", ...linesOf(tls.privateKey)],
            [
                ["the preview", toldBy(planned)],
                ["the update", toldBy(up)],
                ["the outputs", JSON.stringify(first.outputs)],
                ["the preview of a change", toldBy(diff)],
                ["the failure", toldBy(failure)],
                ["the exported state", JSON.stringify(await stack.exportState())],
                ["the user data, decoded", decodedUserData(record())],
                ...filesBelow(directory),
            ],
        );
    });

    // The other refusals are in test/simulated/components/vault/vault-cluster/refused-updates.test.ts.
    it("refuses another product at preview, also if no node is to be replaced", async () => {
        const before = record().length;
        const changed = program({ product: "vault", upgrades: { rolling: false } });
        const { message } = await failureOf(stack.preview({ program: changed }));
        assert.match(message, /VaultCluster "example-vault" is refused/);
        assert.match(
            message,
            /product: The cluster "example-vault" runs "openbao"\. .* Set product: "openbao"\./,
        );
        assert.equal(record().length, before);
    });

    describe("protects the key and the data", () => {
        it("refuses to destroy them, says why and how to, and has touched nothing", async () => {
            const before = record().length;
            const { message } = await failureOf(stack.destroy());
            // The engine names only the anchor: all that it depends on stays with it.
            assert.ok(message.includes(`${getAnchorName(CLUSTER)}" cannot be deleted`), message);
            const { resources } = (await stack.exportState()).deployment as Exported;
            const kept = resources.filter(({ protect }) => protect === true).map(({ urn }) => urn);
            assert.deepEqual(kept.map((urn) => /::example-vault-([\w-]+)/.exec(urn)?.[1]).sort(), [
                "access",
                "group",
                "is-protected",
                "join",
                "key",
                "lb",
                "leave",
                "listener",
                "record",
            ]);
            assert.equal(record().length, before);
            assert.deepEqual((await stack.preview()).changes, { same: WHOLE });
        });

        it("refuses another cluster name, which would be another cluster, without the data", async () => {
            const { message } = await failureOf(
                stack.preview({ program: program({ clusterName: "other" }) }),
            );
            assert.match(message, /example-vault-group.*protect/s);
        });

        it("lets go of them where the program says so: instances first, and never the key or the audit log", async () => {
            const free = program({ deletionProtection: false });
            await stack.up({ program: free });
            const from = record().length;
            assert.deepEqual((await stack.destroy()).changes, { delete: WHOLE });
            const deleted = record()
                .slice(from)
                .map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2));
            assert.equal(deleted.length, WHOLE - OURS - 2);
            assert.ok(!deleted.includes(`${CLUSTER}-key`) && !deleted.includes(`${CLUSTER}-audit`));
            assert.deepEqual(deleted.slice(0, 2).sort(), [`${CLUSTER}-join`, `${CLUSTER}-leave`]);
            assert.equal(deleted[2], `${CLUSTER}-group`);
        });
    });
});
