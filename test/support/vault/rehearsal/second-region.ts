/** The loss of a region: the preparation in docs/operate/vault.md, and the runbook's rebuild and retirement. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "mocha";
import { z } from "zod";
import { parseRevocationList } from "../../../../provider/pki/x509/revocation-list";
import { publishUbuntu } from "../../../../tools/services/aws/mock/images";
import { createWayOut, NETWORK } from "../../../../tools/services/aws/mock/network";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { CONSENT, issueCertificate, followSigning } from "./deploying";
import { openOffice, type Ground } from "./ground";
import { openKubernetesCluster } from "./kubernetes-cluster";
import {
    block,
    commandsOf,
    findRoute,
    listNotes,
    MINUTES,
    NODES,
    runJob,
    signIn,
    waitForFullCluster,
} from "./manual";
import { interruptLeader } from "./operating";
import type { Platform } from "./platform";
import { CONFIRM_REBUILD } from "./recovering";
import type { Release } from "./release";
import { createArtifactBucket, setServerProgram } from "./server-program";

/** The region of the example's replica. */
const SECOND_REGION = "eu-central-1";
const SECOND_BUCKET = "example-artifacts-copy";
const LIST_BUCKET = "example-revocation-lists";
const SECRET = { path: "notes/before-the-outage", data: { password: "only in the first region" } };
const UNINITIALISED = 501;

const step = (index: number): string => block("emergency/lost", "Vault's region", index);

export async function copySnapshots(platform: Platform): Promise<void> {
    const api = await signIn(platform);
    await api("POST", SECRET.path, SECRET.data);
    await runJob(platform, "save");
    await runJob(platform, "copy");
}

/** Follows "Vault's region" up to the rebuild, and reads the secret. Returns the platform there. */
export async function moveToSecondRegion(hook: Context, first: Platform, server: Release): Promise<Platform> {
    const { workstation, cloud } = first;
    const notes = await listNotes(await signIn(first));
    const replicas = await workstation.run("pulumi stack output sealKeyReplicas --json");
    const replica = z.object({ [SECOND_REGION]: z.string() }).parse(JSON.parse(replicas))[SECOND_REGION];
    await cloud.switchOff(first.region);
    const firstCall = cloud.mock.calls.length;

    const { ground, subnetIds } = await openSecondRegion(first);
    const second = { ...first, ...ground, ...(await openKubernetesCluster(hook, ground, [server])) };
    const zoneId = await second.region.createPrivateZone("example.org");
    adaptProgram(second, { subnetIds, replica, zoneId });
    await workstation.run(`export AWS_REGION=${SECOND_REGION} AWS_DEFAULT_REGION=${SECOND_REGION}`);
    await workstation.run(step(0));
    await createArtifactBucket(second, SECOND_BUCKET);
    await setServerProgram(second, server, { bucket: SECOND_BUCKET });
    await followSigning(second, step(1));
    await workstation.run("pulumi up");
    await waitForEmptyNodes(second);
    await workstation.answer(step(2), [CONFIRM_REBUILD]);

    await waitForFullCluster(second);
    const api = await signIn(second);
    assert.deepEqual(z.object({ data: z.unknown() }).parse(await api("GET", SECRET.path)).data, SECRET.data);
    assert.deepEqual(await listNotes(api), notes);
    assert.deepEqual(
        cloud.mock.calls.slice(firstCall).filter(({ region }) => region === REGION),
        [],
    );
    return second;
}

/** Follows the last step of "Vault's region". The first region is still off. */
export async function takeOverSecondRegion(second: Platform): Promise<void> {
    const { workstation } = second;
    const shares = await workstation.run("pulumi stack output shares --show-secrets --json --stack prod");
    await second.startCertManager();
    const { stdout, stderr } = await workstation.attempt(step(3));
    const [token] = /"from-\w+"/.exec(stdout + stderr) ?? assert.fail(stdout + stderr);
    workstation.edit("index.ts", "access: {", `access: { allowLockout: ${token},`);
    await workstation.run(step(4));
    workstation.edit("index.ts", ` allowLockout: ${token},`, "");
    await workstation.run("pulumi preview --expect-no-changes");
    assert.equal(await workstation.run("pulumi stack output shares --show-secrets --json"), shares);
    await issueCertificate(second);
    await runJob(second, "save");
    await runJob(second, "drill");
}

/** Follows "Retire the first stack", and then uses all that the second stack needs of it. */
export async function retireFirstStack(second: Platform): Promise<void> {
    const { workstation, cloud } = second;
    const retire = (index: number): string =>
        block("reference/topics/retire-vault", "Retire the first stack", index);
    cloud.switchOn(REGION);
    const publishedList = await fetchList(second);
    const firstCall = cloud.mock.calls.length;
    await workstation.run(retire(0));
    await workstation.run(retire(1));
    const actions = cloud.mock.calls.slice(firstCall).map(({ action, region }) => `${action} ${region}`);
    // The mock's S3 serves objects whatever the state of their key, so look at the calls too.
    assert.deepEqual(
        actions.filter((action) => /^(DeleteAutoScalingGroup|ScheduleKeyDeletion|DisableKey) /.test(action)),
        [`DeleteAutoScalingGroup ${REGION}`],
    );
    assert.equal(await fetchList(second), publishedList);

    await interruptLeader(second);
    await workstation.run(
        "npx portcullis snapshot verify --bucket example-vault-backup-copy --cluster vault-backup",
    );
    await issueCertificate(second);
    await runJob(second, "save");

    const bucket = `revocation: { bucketName: "${LIST_BUCKET}", region: "${REGION}",`;
    workstation.edit("index.ts", "revocation: {", `${bucket} adopt: true,`);
    const [sign = "", up = ""] = commandsOf(retire(2));
    await workstation.answer(sign, [CONSENT]);
    await workstation.run(up);
    workstation.edit("index.ts", `${bucket} adopt: true,`, bucket);
    await workstation.run("pulumi preview --expect-no-changes");
    const file = readFileSync(join(workstation.project, "intermediate.crl"), "base64");
    assert.equal(await fetchList(second), parseRevocationList(file, "list").der.toString("base64"));
}

/** Fetches the list that the server's certificate names, without credentials. Gives it in base64. */
async function fetchList({ workstation, cloud }: Ground): Promise<string> {
    const certificate = await workstation.run("openssl x509 -in vault.pem -noout -text");
    const [path] = /\/\w+\.crl/.exec(certificate) ?? assert.fail(certificate);
    const response = await fetch(`${cloud.mock.url}/${LIST_BUCKET}${path}`);
    assert.equal(response.status, 200);
    return Buffer.from(await response.arrayBuffer()).toString("base64");
}

/** Gives the account a VPC in the second region, and Canonical an image. The operator moves there. */
async function openSecondRegion(first: Ground): Promise<{ ground: Ground; subnetIds: readonly string[] }> {
    const { cloud, workstation } = first;
    const account = cloud.getAccount(SECOND_REGION);
    await publishUbuntu(cloud.mock.url, "resolute-26.04", "20261101", SECOND_REGION);
    const { VpcId } = await account.get(
        "ec2.create_vpc",
        { CidrBlock: NETWORK.cidr },
        "Vpc",
        z.object({ VpcId: z.string() }),
    );
    await createWayOut(cloud.mock.url, VpcId, SECOND_REGION);
    const subnetIds = await Promise.all(
        NETWORK.subnets.map(async ({ cidr, availabilityZone }) => {
            const subnet = {
                VpcId,
                CidrBlock: cidr,
                AvailabilityZone: availabilityZone.replace(REGION, SECOND_REGION),
            };
            const schema = z.object({ SubnetId: z.string() });
            return (await account.get("ec2.create_subnet", subnet, "Subnet", schema)).SubnetId;
        }),
    );
    const region = await cloud.openRegion(SECOND_REGION, VpcId);
    const office = await openOffice(cloud, region);
    workstation.place = office;
    return { ground: { ...first, region, office }, subnetIds };
}

/** Changes the program as the runbook's first step says. */
function adaptProgram(
    { workstation }: Ground,
    { subnetIds, replica, zoneId }: { subnetIds: readonly string[]; replica: string; zoneId: string },
): void {
    const changes = [
        [/subnetIds: \[[^\]]+\]/, `subnetIds: ${JSON.stringify(subnetIds)}`],
        [/privateZoneId: "\w+"/, `privateZoneId: "${zoneId}"`],
        [/seal: \{.+\}/, `seal: { kmsKeyArn: "${replica}" }`],
        [/sealUsers: .+/, ""],
        [/bucketName: "example-revocation-lists",/, ""],
        [`secondRegion = "${SECOND_REGION}"`, 'secondRegion = "eu-north-1"'],
        [`sns:${REGION}`, `sns:${SECOND_REGION}`],
    ] as const;
    for (const [from, to] of changes) workstation.edit("index.ts", from, to);
    workstation.edit("kubernetes.ts", `oidc.eks.${REGION}`, `oidc.eks.${SECOND_REGION}`);
    workstation.edit("kubernetes.ts", '"example-vault-backup"', '"example-vault-second"');
}

/** The command refuses to replace nodes that it cannot ask. */
async function waitForEmptyNodes(ground: Ground): Promise<void> {
    const { group } = ground.region;
    await pollUntil("the nodes are in service", 10 * MINUTES, () => group.inService.length === NODES);
    const { url, connection } = await findRoute(ground);
    const isEmpty = async () => (await getHealthStatus(url, connection)) === UNINITIALISED;
    await pollUntil("an empty node answers", 5 * MINUTES, isEmpty, 2_000);
}
