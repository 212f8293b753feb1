/** The loss of a region: the preparation in docs/vault-region.md, and the rebuild by a second stack in the runbook. */
import assert from "node:assert/strict";
import { z } from "zod";
import { publishUbuntu } from "../../../../tools/services/aws/mock/images";
import { NETWORK } from "../../../../tools/services/aws/mock/network";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { openOffice, type Ground } from "./ground";
import { block, findRoute, listNotes, MINUTES, NODES, runJob, signIn, waitForFullCluster } from "./manual";
import type { Platform } from "./platform";
import { CONFIRM_REBUILD, renewServerKey } from "./recovering";
import type { Release } from "./release";
import { createArtifactBucket, setServerProgram } from "./server-program";

/** The region of the example's replica. */
const SECOND_REGION = "eu-central-1";
const SECOND_BUCKET = "example-artifacts-copy";
const SECRET = { path: "notes/before-the-outage", data: { password: "only in the first region" } };
const UNINITIALISED = 501;

export async function copySnapshots(platform: Platform): Promise<void> {
    const { workstation } = platform;
    workstation.edit(
        "kubernetes.ts",
        "oidcProviderArn:",
        `copyTo: { region: "${SECOND_REGION}" }, oidcProviderArn:`,
    );
    workstation.write(
        "index.ts",
        `${workstation.read("index.ts")}export const replica = platform?.cluster.kmsReplicaArns["${SECOND_REGION}"];\n`,
    );
    await workstation.run("pulumi up");
    const api = await signIn(platform);
    await api("POST", SECRET.path, SECRET.data);
    await runJob(platform, "save");
    await runJob(platform, "copy");
}

/** Follows "In another region" up to the rebuild, and reads the secret. The first region stays off. */
export async function moveToSecondRegion(platform: Platform, server: Release): Promise<void> {
    const { workstation, cloud } = platform;
    const notes = await listNotes(await signIn(platform));
    const replica = (await workstation.run("pulumi stack output replica")).trim();
    await cloud.switchOff(platform.region);
    const firstCall = cloud.mock.calls.length;

    const { ground, subnetIds } = await openSecondRegion(platform);
    await workstation.run(`export AWS_REGION=${SECOND_REGION} AWS_DEFAULT_REGION=${SECOND_REGION}
        pulumi stack init second
        pulumi config set aws:region ${SECOND_REGION}`);
    await createArtifactBucket(ground, SECOND_BUCKET);
    await setServerProgram(ground, server, SECOND_BUCKET);
    declareNodesAlone(ground, {
        subnetIds,
        replica,
        zoneId: await ground.region.createPrivateZone("example.org"),
    });
    await renewServerKey(ground);
    await workstation.run("pulumi up");
    await waitForEmptyNodes(ground);
    await workstation.answer(block("vault-recovery", "In another region"), [CONFIRM_REBUILD]);

    await waitForFullCluster(ground);
    const api = await signIn(ground);
    assert.deepEqual(z.object({ data: z.unknown() }).parse(await api("GET", SECRET.path)).data, SECRET.data);
    assert.deepEqual(await listNotes(api), notes);
    assert.deepEqual(
        cloud.mock.calls.slice(firstCall).filter(({ region }) => region === REGION),
        [],
    );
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

/** Changes the program as the runbook's first two steps say. */
function declareNodesAlone(
    { workstation }: Ground,
    { subnetIds, replica, zoneId }: { subnetIds: readonly string[]; replica: string; zoneId: string },
): void {
    const changes = [
        [/subnetIds: \[[^\]]+\]/, `subnetIds: ${JSON.stringify(subnetIds)}`],
        [/privateZoneId: "\w+"/, `privateZoneId: "${zoneId}"`],
        [/seal: \{.+\}/, `seal: { kmsKeyArn: "${replica}" }`],
        [/sealUsers: .+/, ""],
        [`arn:aws:sns:${REGION}`, `arn:aws:sns:${SECOND_REGION}`],
        ["const address =", "return undefined;\nconst address ="],
    ] as const;
    for (const [from, to] of changes) workstation.edit("index.ts", from, to);
}

/** The command refuses to replace nodes that it cannot ask. */
async function waitForEmptyNodes(ground: Ground): Promise<void> {
    const { group } = ground.region;
    await pollUntil("the nodes are in service", 10 * MINUTES, () => group.inService.length === NODES);
    const { url, connection } = await findRoute(ground);
    const isEmpty = async () => (await getHealthStatus(url, connection)) === UNINITIALISED;
    await pollUntil("an empty node answers", 5 * MINUTES, isEmpty, 2_000);
}
