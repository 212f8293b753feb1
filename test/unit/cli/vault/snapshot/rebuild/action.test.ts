/** Tests that `portcullis snapshot rebuild` changes only a group of VaultCluster whose name was confirmed. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import timers from "node:timers/promises";
import { afterEach, expect, jest, test } from "@jest/globals";
import { rebuild, type RebuildFlags } from "../../../../../../cli/vault/snapshot/rebuild/action";
import type { RebuildResult } from "../../../../../../cli/vault/snapshot/rebuild/rebuild";
import { formatResult } from "../../../../../../cli/vault/snapshot/rebuild/text";
import { openVault } from "../../../../../../cli/vault/snapshot/rebuild/vault";
import { formatNodeConfig } from "../../../../../../cli/vault/snapshot/drill/node-config";
import { SETTINGS_FILE } from "../../../../../../provider/vault/nodes/deployed-settings";
import { useTemporaryFolders } from "../../../../cleanup";
import { refuse, Reply, useScriptedServer, type Script } from "../../../../provider/vault/scripted-server";
import { buildArchive, MemoryStore, SEAL_KEY } from "../../../../provider/vault/snapshot/fixture";
import { runAction } from "../run-action";

const server = useScriptedServer();
const createFolder = useTemporaryFolders();
afterEach(() => void jest.restoreAllMocks());

const nest = (path: string, text = "") =>
    path.split("/").reduceRight((inner, tag) => `<${tag}>${inner}</${tag}>`, text);
const buildXml = (path: string, text = "") => Buffer.from(nest(`Response/${path}`, text));
const describeGroup = (targetGroup: string) =>
    buildXml(
        "DescribeAutoScalingGroupsResult/AutoScalingGroups/member",
        nest("MixedInstancesPolicy/LaunchTemplate/LaunchTemplateSpecification/LaunchTemplateId", "lt-1") +
            nest("TargetGroupARNs/member", targetGroup),
    );
const USER_DATA = "launchTemplateVersionSet/item/launchTemplateData/userData";
const settings = {
    path: SETTINGS_FILE,
    content: JSON.stringify({ nodes: 3, kmsKeyArn: SEAL_KEY, binary: {} }),
};
const ARCHIVE = "GET backup/vault/20260101T000000Z-42.snap";
const listChanges = () => server.listCalls(/^(?!GET|Describe|POST sys\/unseal)/);

/** Rebuilds a group without nodes. AWS denies the first change, which ends the run. */
async function run(flags: Partial<RebuildFlags>, script: Script): Promise<string> {
    const archive = await buildArchive();
    const { manifest } = new MemoryStore().addSnapshot(archive);
    server.answer({
        [ARCHIVE]: archive,
        [`${ARCHIVE}.json`]: manifest,
        "GET sys/seal-status": { initialized: false, sealed: true },
        DescribeAutoScalingGroups: describeGroup("targets"),
        DescribeLaunchTemplateVersions: buildXml(
            USER_DATA,
            btoa(JSON.stringify({ write_files: [settings] })),
        ),
        DescribeInstances: buildXml("reservationSet"),
        DescribeTargetHealth: buildXml("DescribeTargetHealthResult/TargetHealthDescriptions"),
        DescribeSnapshots: buildXml("snapshotSet"),
        DescribeKey: { KeyMetadata: { KeyState: "Enabled" } },
        CreateOrUpdateTags: new Reply(403, buildXml("Error/Code", "AccessDenied")),
        ...script,
    });
    const vaultCaFile = join(createFolder(), "ca.pem");
    writeFileSync(vaultCaFile, server.target.caCertificatePem);
    const defaults = {
        group: "vault",
        groupRegion: "eu-west-3",
        confirm: "vault",
        prefix: "",
        vaultAddress: server.target.address,
        vaultCaFile,
        s3Endpoint: server.plainAddress,
    };
    return runAction(() =>
        rebuild({ name: manifest.id, bucket: "backup", cluster: "vault" }, { ...defaults, ...flags }),
    );
}

test("a rebuild considers only its cluster's instances, and stops if it cannot record its progress", async () => {
    await expect(run({}, {})).rejects.toThrow("AWS refused autoscaling:CreateOrUpdateTags");
    expect(listChanges()).toEqual(["CreateOrUpdateTags"]);
    expect(server.calls.find(({ line }) => line === "DescribeInstances")?.bytes.toString()).toContain(
        "vault-cluster&Filter.1.Value.1=vault&",
    );
});

test.each<[string, Partial<RebuildFlags>, Script]>([
    ["not the name you gave", { confirm: "other" }, {}],
    ["Unknown region", { groupRegion: "nowhere" }, {}],
    [
        "There is no Auto Scaling group",
        {},
        { DescribeAutoScalingGroups: buildXml("DescribeAutoScalingGroupsResult/AutoScalingGroups") },
    ],
    ["was not created by VaultCluster", {}, { DescribeLaunchTemplateVersions: buildXml(USER_DATA, "other") }],
    ["has no target group", {}, { DescribeAutoScalingGroups: describeGroup("") }],
    ["is in the state Disabled", {}, { DescribeKey: { KeyMetadata: { KeyState: "Disabled" } } }],
    ["does not match its manifest", {}, { [ARCHIVE]: Buffer.from("damaged") }],
])("nothing is changed: %s", async (reason, flags, script) => {
    await expect(run(flags, script)).rejects.toThrow(reason);
    expect(listChanges()).toEqual([]);
});

test("the result ends with the live status", () => {
    // The cast is safe: the text reads no other part of the situation.
    const result = { hasChanged: true, situation: { volumeSnapshots: [] } } as unknown as RebuildResult;
    expect(formatResult("vault", "vault.snap", result)).toMatch(/`portcullis status --live`.*\n$/);
});

test("no step is taken until AWS returns the progress that was written", async () => {
    jest.spyOn(timers, "setTimeout").mockResolvedValue(undefined);
    await expect(run({}, { CreateOrUpdateTags: buildXml("ResponseMetadata") })).rejects.toThrow(
        "was just written",
    );
    expect(listChanges()).toEqual(["CreateOrUpdateTags"]);
});

test("a new node that stays sealed is initialised only once", async () => {
    server.answer({
        "POST sys/init": { root_token: "s.root" },
        "GET sys/seal-status": () => {
            const later = Date.now() + 3_600_000;
            jest.spyOn(Date, "now").mockReturnValue(later);
            return { initialized: true, sealed: true };
        },
    });
    await expect(openVault(server.target, undefined).initialise("i-1")).rejects.toThrow(
        /i-1 .* does not become active/,
    );
    expect(listChanges()).toEqual(["POST sys/init"]);
});

/** Lets each test upload take as long as on a link of this speed. */
function serveLink(bytesPerSecond: number): Script {
    let now = Date.now();
    jest.spyOn(Date, "now").mockImplementation(() => Math.round(now));
    return {
        "GET sys/seal-status": { initialized: false, sealed: true },
        "POST sys/unseal": ({ bytes }) => {
            now += (bytes.length / bytesPerSecond) * 1_000;
            return refuse(400, "'key' must be specified");
        },
    };
}

test("a link's speed is estimated from a sample, which has neither a key nor a reset", async () => {
    server.answer(serveLink(500_000));
    expect(await openVault(server.target, undefined).estimateUploadMs(40e6)).toBeCloseTo(80_000, -2);
    expect(server.listBodies("POST sys/unseal").flatMap(Object.keys)).toEqual(Array(5).fill("padding"));
});

test.each([400, 503])(
    "a link's speed is unknown if HTTP %d may have come before the body's end",
    async (status) => {
        server.answer({ ...serveLink(500_000), "POST sys/unseal": refuse(status, "other") });
        expect(await openVault(server.target, undefined).estimateUploadMs(1)).toBeUndefined();
    },
);

test.each([
    ["end an upload after 30 s", "", []],
    [
        "AWS refused",
        formatNodeConfig({
            folder: "/",
            seal: { type: "awskms", settings: [] },
            ports: { api: 1, cluster: 2 },
        }),
        ["CreateOrUpdateTags"],
    ],
])("the launch template decides whether a slow link will do: %s", async (reason, content, changes) => {
    const files = [settings, { path: "/usr/local/lib/portcullis/server.hcl", content }];
    const template = buildXml(USER_DATA, btoa(JSON.stringify({ write_files: files })));
    await expect(run({}, { ...serveLink(5), DescribeLaunchTemplateVersions: template })).rejects.toThrow(
        reason,
    );
    // The link has moved the clock, and the SDK may repeat a refused call after it has corrected for that.
    expect([...new Set(listChanges())]).toEqual(changes);
});
