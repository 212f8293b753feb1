/** The IAM policies in examples/permissions: against AWS's reference, and against what no life in CI declares. */
import assert from "node:assert/strict";
import { execFileSync, execFile } from "node:child_process";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import { buildListTemplate, createList } from "../../../cli/pki/sign/list-template";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { FederatedCredentials } from "../../../sdk/aws";
import { CertIssuers, VaultBackup } from "../../../sdk/kubernetes";
import { OfflineAuthority, VaultCluster } from "../../../sdk/vault";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto, type Moto } from "../../../tools/services/aws/moto";
import { findPythonTool } from "../../../tools/services/shared/python";
import { findSimulator, type Simulator } from "../../oracles/aws/iam-simulate";
import { awsStacks } from "../../support/aws/aws-stacks";
import { listActions, POLICY_FILES, readPolicy, type Names } from "../../support/aws/deployer-policies";
import { watchPermissions } from "../../support/aws/lives/permissions";
import { makeTiers, SERVER_NAMES, signerOf } from "../../support/pki/tiers";
import { OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../../support/vault/cluster/mock-refreshes";
import { backup } from "../../support/vault/snapshot/backup-arguments";

const POLICIES = POLICY_FILES.filter((file) => !file.endsWith("-compute"));
const readActions = (policy: string) => listActions(readPolicy(policy));
/** Dependent actions that only external key stores, capacity providers, images named in SSM and multi-region keys need. */
const UNUSED =
    /needs (ec2:DescribeVpcEndpointServices|lambda:PassCapacityProvider|ssm:GetParameters)$|^(ssh-.*|vault-backup): kms:CreateKey needs iam:CreateServiceLinkedRole$/;
const alarms = { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" };
const BOUNDARY = "arn:aws:iam::aws:policy/ReadOnlyAccess";

describe("the printed IAM policies", function () {
    this.timeout(OPENING);
    const open = awsStacks();
    let moto: Moto;
    let simulator: Simulator;
    let aws: AwsMock;

    before(async function () {
        moto = foundOrSkip(this, await findMoto());
        simulator = foundOrSkip(this, await findSimulator());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
    });
    after(() => (aws as AwsMock | undefined)?.end());

    async function assertLifePermitted(
        component: string,
        names: Names,
        declare: (isChanged: boolean, tags: Record<string, string>) => unknown,
    ) {
        // There is no Kubernetes cluster here. These components' anchors depend on its objects.
        const anchors = ["VaultBackup", "CertIssuers"].map((type) => `**${type}$portcullis:index:Anchor::**`);
        const exclude = ["**$kubernetes:**", ...anchors];
        const program = (isChanged: boolean) => () => {
            declare(isChanged, isChanged ? { owner: "platform" } : { team: "platform" });
            return Promise.resolve();
        };
        const stack = await open(program(false), { awsMock: aws, providers: ["aws", "kubernetes"] });
        const assertPermitted = watchPermissions(stack, aws, moto);
        for (const isChanged of [false, true]) {
            await stack.preview({ program: program(isChanged), exclude });
            await stack.up({ program: program(isChanged), exclude, outputs: false });
        }
        await stack.refresh();
        await stack.destroy();
        // The test makes this call, in place of Auto Scaling.
        await assertPermitted(simulator, component, {
            names,
            otherCalls: [/^autoscaling:TerminateInstance/],
        });
    }

    it("name only actions that exist, with their dependent actions", async function () {
        const { python } = foundOrSkip(this, await findPythonTool("policy-sentry"));
        const input = JSON.stringify(
            [...new Set(POLICIES.flatMap(readActions))].filter((action) => !action.endsWith("*")),
        );
        const output = execFileSync(python, ["test/oracles/aws/iam_actions.py"], { input, encoding: "utf8" });
        const reference = JSON.parse(output) as Record<string, { dependents: string[] } | null>;
        const faults = POLICIES.flatMap((policy) =>
            readActions(policy).flatMap((action, _index, all) =>
                reference[action] === null
                    ? `${action} does not exist`
                    : (reference[action]?.dependents ?? [])
                          .filter((other) => !all.includes(other))
                          .map((other) => `${policy}: ${action} needs ${other}`),
            ),
        );
        assert.deepEqual(
            faults.filter((fault) => !UNUSED.test(fault)),
            [],
        );
    });

    it("allow a VaultCluster with every option, and its upgrade", async () => {
        carryOutRefreshes(aws);
        const zone = `Name="example.org", CallerReference="1", HostedZoneConfig={"PrivateZone": True}, VPC={"VPCRegion": "eu-west-3", "VPCId": "${NETWORK.vpcId}"}`;
        const script = `import boto3; print(boto3.client("route53", "us-east-1").create_hosted_zone(${zone})["HostedZone"]["Id"])`;
        const { stdout } = await promisify(execFile)(moto.python, ["-c", script], { env: aws.environment });
        const [tls, renewed] = [await tlsFiles(), await tlsFiles()];
        const { serverName, clients } = clusterArgs(tls);
        await assertLifePermitted(
            "VaultCluster",
            {
                component: ["example-vault"],
                cluster: ["production"],
                zone: [stdout.trim().replace("/hostedzone/", "")],
                host: [serverName],
            },
            (isChanged, tags) =>
                new VaultCluster("example-vault", {
                    clusterName: "production",
                    mode: "ha",
                    nodes: 3,
                    serverName,
                    tls: isChanged ? { ...tls, authorities: tls.authorities + renewed.authorities } : tls,
                    clients: isChanged ? { cidrs: ["10.0.0.0/8"] } : clients,
                    binary: {
                        url: `s3://programs/bao-${isChanged ? "b" : "a"}.tar.gz`,
                        sha256: "a1".repeat(32),
                    },
                    subnetIds: NETWORK.subnets.map(({ id }) => id),
                    privateZoneId: stdout.trim(),
                    seal: { replicaRegions: ["eu-central-1"] },
                    audit: { retention: isChanged ? "400d" : "365d" },
                    enableSsm: isChanged,
                    deletionProtection: !isChanged,
                    alarms,
                    tags,
                }),
        );
    });

    it("allow a VaultBackup with a copy and alarms", async () => {
        const { authorities } = await tlsFiles();
        const more = { copyTo: { region: "eu-central-1" }, alarms, deletionProtection: false };
        await assertLifePermitted(
            "VaultBackup",
            { component: ["backup"], bucket: ["example-vault-backup"] },
            (_isChanged, tags) => new VaultBackup("backup", backup(authorities, { ...more, tags })),
        );
    });

    it("allow an OfflineAuthority that publishes a CRL", async () => {
        const { root, intermediate } = await makeTiers();
        const template = buildListTemplate({
            authority: parseCertificate(root.pem),
            revoke: [],
            now: new Date(),
        });
        const lists = { root: (await createList(template, signerOf(root.key))).toString("base64") };
        await assertLifePermitted(
            "OfflineAuthority",
            { bucket: ["lists"] },
            () =>
                new OfflineAuthority("pki", {
                    intermediate: { request: intermediate.request },
                    server: SERVER_NAMES,
                    signed: { root: root.pem },
                    deletionProtection: false,
                    revocation: {
                        url: "http://lists.s3.eu-west-3.amazonaws.com",
                        bucketName: "lists",
                        lists,
                    },
                }),
        );
    });

    it("allow CertIssuers with a role for DNS challenges", () =>
        assertLifePermitted(
            "CertIssuers",
            { component: ["certs"], eks: ["blue", "green"] },
            (isChanged, tags) =>
                new CertIssuers("certs", {
                    certManager: { existingVersion: "v1.21.3" },
                    letsEncrypt: {
                        email: "platform@mycompany.io",
                        zones: ["mycompany.io"],
                        hostedZoneId: "Z0123456789ABCDEFGHIJ",
                        region: "eu-west-3",
                        identity: { type: "podIdentity", clusterName: isChanged ? "green" : "blue" },
                    },
                    ...(isChanged && { permissionsBoundary: BOUNDARY }),
                    waitForReady: false,
                    tags,
                }),
        ));

    it("allow FederatedCredentials with OIDC", () =>
        assertLifePermitted(
            "FederatedCredentials",
            { role: ["reader"], provider: ["login.example.org"] },
            (_isChanged, tags) =>
                new FederatedCredentials("sso", {
                    oidc: { issuer: "https://login.example.org", clientIds: ["aws"] },
                    roles: { reader: { subjects: ["ada"], managedPolicies: { read: BOUNDARY } } },
                    deletionProtection: false,
                    tags,
                }),
        ));
});
