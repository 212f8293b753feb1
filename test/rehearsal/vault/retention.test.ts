/** What outlives a stack, on the real AWS provider and a mock of AWS. No node boots here. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { buildListTemplate, createList } from "../../../cli/pki/sign/list-template";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { VaultBackup } from "../../../sdk/kubernetes";
import { OfflineAuthority, VaultCluster } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { putAwsCli } from "../../support/aws/aws-cli";
import { awsStacks } from "../../support/aws/aws-stacks";
import { makeTiers, SERVER_NAMES, signerOf, type Tiers } from "../../support/pki/tiers";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import {
    clusterArgs,
    SERVER_NAME,
    tlsFiles,
    type TlsFixture,
} from "../../support/vault/cluster/cluster-arguments";
import { bucketPolicyHandlers } from "../../support/vault/rehearsal/cloud/bucket-policies";
import { backup } from "../../support/vault/snapshot/backup-arguments";

const SECOND_REGION = "eu-central-1";
const COPY = "example-backup-copy";
const alarms = { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" };
/** There is no Kubernetes cluster here. The backup's anchor depends on its objects. */
const exclude = ["**VaultBackup$kubernetes:**", "**VaultBackup$portcullis:index:Anchor::**"];

describe("what outlives a stack, on the real AWS provider", function () {
    this.timeout(900_000);
    this.bail(true);

    const open = awsStacks();
    let directory: string;
    let end: (() => Promise<void>) | undefined;
    let aws: AwsMock;
    let tls: TlsFixture;
    let tiers: Tiers;
    let list: string;
    let privateZoneId: string;
    let stack: EngineStack;
    let second: EngineStack;
    let outputs: Record<string, string> = {};

    /** The stack's outputs are the shell's variables. */
    const run = async (commands: string): Promise<string> => {
        const PATH = `${directory}:${process.env.PATH ?? ""}`;
        const env = {
            ...aws.environment,
            ...outputs,
            AWS_DEFAULT_REGION: "eu-west-3",
            HOME: directory,
            PATH,
        };
        return (await promisify(execFile)("bash", ["-ec", commands], { env, cwd: directory })).stdout.trim();
    };
    const signList = async (): Promise<string> => {
        const template = buildListTemplate({
            authority: parseCertificate(tiers.root.pem),
            revoke: [],
            now: new Date(),
        });
        return (await createList(template, signerOf(tiers.root.key))).toString("base64");
    };
    const fetchList = async (): Promise<string> => {
        const response = await fetch(`${aws.url}/lists${new URL(outputs.LIST_URL ?? "").pathname}`);
        return Buffer.from(await response.arrayBuffer()).toString("base64");
    };
    const declareAuthority = (more = {}) =>
        new OfflineAuthority("pki", {
            intermediate: { request: tiers.intermediate.request },
            server: SERVER_NAMES,
            signed: { root: tiers.root.pem },
            deletionProtection: false,
            revocation: {
                url: "http://lists.s3.eu-west-3.amazonaws.com",
                bucketName: "lists",
                lists: { root: list },
                ...more,
            },
        });
    const declareBackup = (adopt = false, deletionProtection = false) => {
        const storage = { bucketName: "example-backup", copyTo: { region: SECOND_REGION } };
        return new VaultBackup(
            "backup",
            backup(tls.authorities, { ...storage, clusterName: "main", alarms, adopt, deletionProtection }),
        );
    };
    const declareAll = (adoptKeyArn?: string) => {
        const cluster = new VaultCluster("vault", {
            ...clusterArgs(tls),
            vpcId: NETWORK.vpcId,
            subnets: NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
            image: { id: aws.imageId },
            privateZoneId,
            seal: { replicaRegions: [SECOND_REGION] },
            audit: { retention: "400d" },
            alarms,
            adoptKeyArn,
            deletionProtection: false,
        });
        return Promise.resolve({
            KEY_ARN: cluster.kmsKeyArn,
            REPLICA_ARN: cluster.kmsReplicaArns[SECOND_REGION],
            COPY_KEY_ARN: declareBackup().copyKmsKeyArn,
            LIST_URL: declareAuthority().revocationLists.apply(([first]) => first?.url),
        });
    };

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        aws.use(bucketPolicyHandlers());
        directory = mkdtempSync(join(tmpdir(), "portcullis-retention-"));
        end = () => {
            rmSync(directory, { recursive: true });
            return aws.end();
        };
        await putAwsCli(this, directory);
        [tls, tiers] = [await tlsFiles(), await makeTiers()];
        list = await signList();
        privateZoneId = await run(
            `aws route53 create-hosted-zone --name example.org --caller-reference 1 --hosted-zone-config PrivateZone=true --vpc VPCRegion=eu-west-3,VPCId=${NETWORK.vpcId} --query HostedZone.Id --output text`,
        );
        stack = await open(() => declareAll(), { awsMock: aws, providers: ["aws", "kubernetes"] });
    });

    after(() => end?.());

    it("is deployed without retention, as earlier releases did", async () => {
        const program = () => {
            pulumi.runtime.registerStackTransformation(({ props, opts }) => ({
                props,
                opts: { ...opts, retainOnDelete: false },
            }));
            return declareAll();
        };
        const created = Object.entries((await stack.up({ program, exclude })).outputs);
        outputs = Object.fromEntries(created.map(([name, { value }]) => [name, String(value)]));
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /"retainOnDelete":true/);
        await run(`echo snapshot | aws s3 cp - s3://${COPY}/one.snap`);
    });

    it("refuses a region whose replica has left the state", async () => {
        const [urn = ""] =
            /urn:[^"]+:ReplicaKey::[^"]+/.exec(JSON.stringify(await stack.exportState())) ?? [];
        await stack.command(["state", "delete", "--yes", "--force", "--target-dependents", urn]);
        assert.match(
            (await failureOf(stack.preview({ exclude }))).message,
            /already has a replica.*adoptKeyArn/,
        );
    });

    it("takes it back, and then a destroy leaves keys, copy, lists and a record that leads elsewhere", async () => {
        const AliasTarget = {
            HostedZoneId: "Z1",
            DNSName: "second.example.org",
            EvaluateTargetHealth: false,
        };
        const Changes = [
            { Action: "UPSERT", ResourceRecordSet: { Name: SERVER_NAME, Type: "A", AliasTarget } },
        ];
        const zone = `--hosted-zone-id ${privateZoneId}`;
        const { changes } = await stack.up({
            program: () => declareAll(outputs.KEY_ARN),
            exclude,
            refresh: true,
        });
        assert.equal(changes.import, 1);
        await run(
            `aws route53 change-resource-record-sets ${zone} --change-batch '${JSON.stringify({ Changes })}'`,
        );
        // A refresh would restore the record.
        await stack.up({ program: () => declareAll(outputs.KEY_ARN), exclude });
        const from = aws.calls.length;
        await stack.destroy();

        const calls = aws.calls.slice(from);
        assert.deepEqual(
            calls.filter(({ path }) => path.startsWith(`/${COPY}`) || path.startsWith("/lists")),
            [],
        );
        const deletedKeys = calls.filter(({ action }) => action === "ScheduleKeyDeletion");
        assert.deepEqual(
            deletedKeys.map(({ region }) => region),
            ["eu-west-3"],
            "only the first bucket's key",
        );
        assert.match(await run('aws kms describe-key --key-id "$KEY_ARN"'), /"KeyState": "Enabled"/);
        assert.match(await run(`aws route53 list-resource-record-sets ${zone}`), /second\.example\.org/);
        assert.equal(await fetchList(), list);
    });

    it("lets a stack in another region adopt the copy, and publish the lists", async () => {
        const program = (adopt: boolean) => () => {
            declareAuthority({ region: "eu-west-3", adopt });
            return Promise.resolve({ key: declareBackup(adopt, true).copyKmsKeyArn });
        };
        second = await open(program(false), {
            awsMock: aws,
            providers: ["aws", "kubernetes"],
            config: { "aws:region": SECOND_REGION },
        });
        assert.match((await failureOf(second.preview({ exclude }))).message, /exists already.*adopt: true/s);
        list = await signList();
        const from = aws.calls.length;
        const adopted = await second.up({ program: program(true), exclude });
        assert.equal(adopted.outputs.key?.value, outputs.COPY_KEY_ARN);
        const toLists = aws.calls.slice(from).filter(({ path }) => path.startsWith("/lists"));
        assert.deepEqual(new Set(toLists.map(({ region }) => region)), new Set(["eu-west-3"]));
        assert.equal(await fetchList(), list);
        assert.deepEqual(changesOf(await second.preview({ exclude })), {});
    });

    it("is left by a protected stack that is retired with the manual's edit of its state", async () => {
        const [commands = ""] = shellBlocks(
            "docs/reference/topics/retire-vault.md",
            "Retire the first stack",
        );
        await second.command(["stack", "export", "--file", join(directory, "first-stack.json")]);
        await run(commands.replaceAll(/^pulumi .*$/gm, ""));
        await second.command(["stack", "import", "--file", join(directory, "retiring.json")]);
        const from = aws.calls.length;
        await second.destroy();
        const services = new Set(aws.calls.slice(from).map(({ service }) => service));
        assert.deepEqual(
            ["iam", "kms", "s3"].filter((service) => services.has(service)),
            ["iam"],
        );
    });

    it("gets a further replica, and is deleted by hand, as the manual says", async () => {
        assert.match(
            await run(shellBlocks("docs/reference/topics/retire-vault.md", "Add another replica").join("")),
            /kms:eu-north-1:/,
        );
        const [empty = "", remove = ""] = shellBlocks(
            "docs/reference/topics/retire-vault.md",
            "Delete what stays",
        );
        // moto schedules a deletion only by the key's id.
        const settings = `BUCKET=${COPY} KEY_ARN=\${COPY_KEY_ARN##*/} AWS_DEFAULT_REGION=${SECOND_REGION} AWS_REGION=${SECOND_REGION}\n`;
        assert.match(await run(settings + empty), /one\.snap/);
        assert.equal(await run(settings + empty), "");
        assert.match(await run(settings + remove), /DeletionDate/);
    });
});
