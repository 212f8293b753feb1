/** A CloudHSM cluster on the real engine: from its request, signed by the commands that it gives, to what hangs on an active one. */
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import * as pulumi from "@pulumi/pulumi";
import { HsmCluster, type HsmClusterArgs } from "../../../sdk/cloudhsm";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import {
    hsmRequest,
    startHsmControlPlane,
    type HsmControlPlane,
} from "../../support/cloudhsm/hsm-control-plane";
import { MAIN } from "../../support/shared/portcullis";
import { assertHidden, failureOf } from "../../support/shared/secrets";
import { readStatus } from "../../support/status/stack-status";

const ROOT = resolve(__dirname, "..", "..", "..");
const PASSWORD = "Kmsuser0123456789";
const PASSPHRASE = "an-authority-kept-offline";

/** Reads its arguments as the command line of AWS does, and calls the same operation: for machines without that. */
const AWS = `#!/usr/bin/env node
const { parseArgs } = require("node:util");
const text = { type: "string" };
const options = { region: text, "cluster-id": text, "signed-cert": text, "trust-anchor": text };
const { values, positionals } = parseArgs({ options, allowPositionals: true });
if (positionals.join() !== "cloudhsmv2,initialize-cluster") throw new Error(positionals.join());
const body = { ClusterId: values["cluster-id"], SignedCert: values["signed-cert"], TrustAnchor: values["trust-anchor"] };
const headers = { "x-amz-target": "BaldrApiService.InitializeCluster" };
fetch(process.env.AWS_ENDPOINT_URL, { method: "POST", headers, body: JSON.stringify(body) }).then(async (answer) => {
    console.log(await answer.text());
    process.exitCode = answer.ok ? 0 : 1;
});
`;

describe("a CloudHSM cluster on the real engine", function () {
    this.timeout(300_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-hsm-cluster-"));
    const commands = join(directory, "bin");
    const offline = join(directory, "offline");
    let plane: HsmControlPlane;
    let stack: EngineStack;
    let args: Partial<HsmClusterArgs> = {};
    let name = "keys";
    let password: pulumi.Output<string>;

    /** Runs a command as somebody does who copies it from an output. */
    const shell = (command: string): Promise<unknown> =>
        promisify(execFile)("sh", ["-c", command], {
            cwd: offline,
            env: {
                PATH: `${commands}${delimiter}${process.env.PATH ?? ""}`,
                HOME: directory,
                PASSPHRASE,
                AWS_ENDPOINT_URL: plane.address,
                AWS_ACCESS_KEY_ID: "test",
                AWS_SECRET_ACCESS_KEY: "test",
            },
        });
    const offlineFile = (name: string): string => readFileSync(join(offline, name), "utf8");

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        for (const folder of [commands, offline]) mkdirSync(folder);
        const script = (name: string, content: string): void => {
            writeFileSync(join(commands, name), content, { mode: 0o755 });
        };
        script("portcullis", `#!/bin/sh\nexec "${process.execPath}" "${MAIN}" "$@"\n`);
        if (spawnSync("aws", ["--version"]).status === 0) console.log("    with the command line of AWS");
        else script("aws", AWS);
        plane = await startHsmControlPlane(directory);
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws"], { cli, workDir: ROOT });
        console.log(`    ${describeSubstitutes(plugins) ?? ""}`);
        stack = await openStack({
            project: "hsm",
            stack: "test",
            workDir: ROOT,
            cli,
            plugins,
            program: () => {
                password = new pulumi.Config().requireSecret("kmsuserPassword");
                const cluster = new HsmCluster(
                    name,
                    {
                        subnetIds: ["subnet-0a", "subnet-0b"],
                        clientSecurityGroupIds: { runner: "sg-0c" },
                        customKeyStore: { password },
                        backupRetentionDays: 30,
                        ...args,
                    },
                    { aliases: [{ name: "keys" }] },
                );
                const { stage, nextStep, certificateRequest, initializeCommand, keyStoreId } = cluster;
                const active = cluster.whenActive(({ clusterId, hsmAddresses }) => ({
                    clusterId,
                    hsmAddresses,
                }));
                return Promise.resolve({
                    stage,
                    nextStep,
                    certificateRequest,
                    initializeCommand,
                    keyStoreId,
                    active,
                    backup: cluster.backupRetentionCommand,
                    connect: cluster.connectKeyStoreCommand,
                });
            },
            directory: join(directory, "stack"),
            config: {
                "aws:region": "eu-west-3",
                "aws:accessKey": "test",
                "aws:secretKey": "test",
                "aws:endpoints": JSON.stringify([{ cloudhsmv2: plane.address }]),
                "hsm:kmsuserPassword": { secret: PASSWORD },
            },
            environment: { PORTCULLIS_AWS_HOOK: plane.address },
        });
    });
    after(async () => {
        await plane.close();
        rmSync(directory, { recursive: true, force: true });
    });

    it("comes up with its first HSM, and hands out the request that this one made", async () => {
        assert.deepEqual((await stack.preview()).changes, { create: 8 });
        const { outputs, changes } = await stack.up();
        assert.deepEqual(changes, { create: 8 });
        assert.equal(plane.hsms(), 1);
        assert.equal(outputs.stage?.value, "requested");
        assert.equal(outputs.certificateRequest?.value, readFileSync(join(directory, "cluster.csr"), "utf8"));
        assert.equal(outputs.initializeCommand, undefined);
        assert.match(
            String(outputs.backup?.value),
            /^aws cloudhsmv2 modify-cluster --region eu-west-3 --cluster-id cluster-[a-z2-7]{11} --backup-retention-policy Type=DAYS,Value=30$/,
        );
        writeFileSync(join(offline, "cluster.csr"), outputs.certificateRequest.value);
        // The commands as they are told, but for what they would ask at a terminal.
        const [root = "", sign = "", signBelow = "", list = ""] = String(outputs.nextStep?.value)
            .split("\n")
            .filter((line) => line.startsWith("  "));
        await shell(`${root} --yes --passphrase-variable PASSPHRASE`);
        await shell(`${sign} -passin env:PASSPHRASE`);
        await shell("openssl verify -CAfile customerCA.crt cluster.crt");
        // The other way, which the remaining tests go on with: an intermediate that the package has signed.
        await shell(
            [
                "mv customerCA.crt root-ca.pem",
                "openssl req -new -newkey rsa:2048 -nodes -subj /CN=Intermediate -keyout intermediate-ca-key.pem -out intermediate.csr",
                "portcullis sign csr --tier intermediate --csr intermediate.csr --ca root-ca.pem --key hsm-authority-key.pem --permitted-dns example.org --out intermediate-ca.pem --yes --passphrase-variable PASSPHRASE",
                signBelow,
                list,
                "openssl verify -CAfile customerCA.crt cluster.crt",
            ].join(" && "),
        );
    });

    it("refuses at preview what was signed for another cluster", async () => {
        const right = offlineFile("cluster.crt");
        writeFileSync(join(offline, "other.csr"), hsmRequest(offline, "other"));
        await shell(
            "openssl x509 -req -days 3649 -in other.csr -CA intermediate-ca.pem -CAkey intermediate-ca-key.pem -out other.crt",
        );
        const authority = offlineFile("customerCA.crt");
        args = { signed: { cluster: offlineFile("other.crt"), authority } };
        assert.match(
            (await failureOf(stack.preview())).message,
            /signed\.cluster: Its key is not the one in the cluster's CSR/,
        );
        args = { signed: { cluster: right, authority } };
        assert.deepEqual((await stack.preview()).changes, { same: 7, update: 1 });
    });

    it("gives the command that claims the cluster, and makes nothing more before it is active", async () => {
        const { outputs } = await stack.up();
        assert.equal(outputs.stage?.value, "signed");
        await shell(String(outputs.initializeCommand?.value));
        const next = (await stack.up()).outputs;
        assert.match(String(next.nextStep?.value), /cluster activate/);
        assert.equal(next.initializeCommand?.value, "");

        args = { ...args, activated: true };
        const { message } = await failureOf(stack.up());
        assert.match(message, /AWS reports the state INITIALIZED for cluster-[a-z2-7]{11}/);
        assert.equal(plane.hsms(), 1);
    });

    it("declares the other HSMs and the key store once it is active, and then changes nothing", async () => {
        plane.activate();
        const { outputs, changes } = await stack.up();
        assert.deepEqual(changes, { same: 8, create: 3 });
        assert.equal(plane.hsms(), 2);
        assert.equal(outputs.nextStep?.value, "");
        assert.match(
            String(outputs.connect?.value),
            /^aws kms connect-custom-key-store --region eu-west-3 --custom-key-store-id cks-[0-9a-f]{17}$/,
        );
        const { clusterId, hsmAddresses } = outputs.active?.value as Record<string, unknown>;
        assert.match(String(clusterId), /^cluster-/);
        assert.equal((hsmAddresses as unknown[]).length, 2);
        assertHidden([PASSWORD], [["the state", JSON.stringify(await stack.exportState())]]);
        assert.deepEqual((await stack.preview()).changes, { same: 11 });
        // No change of the cluster looks as if its HSMs had to be made anew.
        args = { ...args, tags: { team: "keys" } };
        const { resources } = await stack.preview();
        const changed = resources
            .filter(({ operation }) => !["same", "read"].includes(operation))
            .map(({ type }) => type);
        assert.deepEqual([...new Set(changed)].sort(), [
            "aws:cloudhsmv2/cluster:Cluster",
            "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
        ]);
    });

    it("has its clients and its certificates in `portcullis status`", async () => {
        const { screen, expiries } = await readStatus(stack);
        assert.match(
            screen,
            /allowed runner: from the security group sg-0c on lock-out Add the security group/,
        );
        assert.equal(expiries.length, 3, "the cluster's certificate, the intermediate and the root");
    });

    it("adds and removes HSMs while protected, and keeps what is only reordered or relabelled", async () => {
        args = { ...args, hsmCount: 4 };
        await stack.up();
        await failureOf(stack.destroy());
        assert.equal(plane.hsms(), 4);
        const subnetIds = ["subnet-0b", "subnet-0a"];
        args = { ...args, hsmCount: 2, subnetIds, clientSecurityGroupIds: { pipeline: "sg-0c" } };
        assert.deepEqual((await stack.up()).changes, { same: 10, update: 1, delete: 2 });
        assert.equal(plane.hsms(), 2);
    });

    it("previews only a new rule for a client group that is not known yet", async () => {
        const before = args;
        // Pulumi's marker of an unknown value, which its types leave out.
        const { unknown } = pulumi as unknown as { readonly unknown: string };
        args = { ...args, clientSecurityGroupIds: { pipeline: "sg-0c", new: pulumi.output(unknown) } };
        assert.deepEqual((await stack.preview()).changes, { same: 10, update: 1, create: 1 });
        args = before;
    });

    it("refuses to replace its only client before it changes the rule, unless that is confirmed", async () => {
        const before = args;
        args = { ...args, clientSecurityGroupIds: { pipeline: "sg-0d" } };
        const { message } = await failureOf(stack.up());
        assert.match(message, /would lock out everybody/);
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /sg-0d/);
        args = { ...args, allowLockout: /allowLockout:\s+"(.+?)"/.exec(message)?.[1] ?? "" };
        const { diagnostics } = await stack.preview();
        assert.match(diagnostics.map((each) => each.message).join(), /- pipeline: .* sg-0c/);
        args = before;
    });

    it("refuses to drop what holds keys, or to rename the key store, and says what to do", async () => {
        const before = args;
        args = { ...args, activated: false };
        assert.match((await failureOf(stack.up())).message, /Keep signed and activated: true/);
        args = before;
        name = "renamed";
        assert.match((await failureOf(stack.preview())).message, /Set the argument to "hsm-test-keys"/);
        name = "keys";
    });

    it("goes, with all its HSMs, once it is unprotected", async () => {
        args = { ...args, deletionProtection: false };
        await stack.up();
        await stack.destroy();
        assert.equal(plane.hsms(), 0);
    });
});
