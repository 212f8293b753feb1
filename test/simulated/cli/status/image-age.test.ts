/** What `portcullis status` says about the image of a deployed Vault cluster, and where its remedies lead. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { assessStack } from "../../../../cli/status/assess";
import { formatMetrics } from "../../../../cli/status/prometheus";
import type { VaultClusterArgs } from "../../../../components/vault/vault-cluster/args";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import { VaultCluster } from "../../../../sdk/vault";
import { CLUSTER, clusterArgs, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { SimulatedStack } from "../../../support/years/simulated-stack";
import { scriptProviders, type Lookups } from "../../../unit/components/vault/scripted-providers";
import { describeRunning } from "../../components/vault/vault-cluster/running";

const OLD = { id: "ami-0000000000000000a", creationDate: "2026-01-01T00:00:00.000Z" };
const NEW = { id: "ami-0000000000000000b", creationDate: "2026-05-22T00:00:00.000Z" };

function assess(state: string, day = "2026-06-01") {
    const now = new Date(day);
    const report = assessStack(parseStateDetails(state, "state.json"), { now, until: now });
    const {
        state: verdict,
        text,
        remedy = "",
    } = report.findings.find(({ topic }) => topic === "image") ?? {};
    return { report, line: `${verdict}: ${text} ${remedy}` };
}

/** Returns a function that deploys an image while a node runs another, and returns the export. */
async function openStack(changes: Partial<VaultClusterArgs>) {
    const stack = new SimulatedStack({ skipPreview: true });
    const args = clusterArgs(await tlsFiles());
    return async (image: typeof OLD, runningId?: string): Promise<string> => {
        const running: Lookups = {
            ...describeRunning(stack.state),
            getInstances: ({ filters }) => {
                const [id = runningId] = /ami-\w+/.exec(JSON.stringify(filters)) ?? [];
                if (id === NEW.id && runningId === "denied") return new Error("UnauthorizedOperation");
                return { ids: id === runningId ? ["i-1"] : [] };
            },
        };
        const { mocks } = scriptProviders({ getAmi: image, ...(runningId !== undefined && running) });
        const program = () => {
            new VaultCluster(CLUSTER, { ...args, image: { id: pulumi.secret(image.id) }, ...changes });
        };
        expect((await stack.up(program, { mocks })).error).toBeUndefined();
        return stack.export();
    };
}

test("asks for attention after 90 days, until the nodes run a newer image", async () => {
    const up = await openStack({ upgrades: { wait: false } });
    const state = await up(OLD);
    expect(assess(state, "2026-04-01").line).toBe("ok: The nodes' image is 90 days old (2026-01-01). ");
    expect(assess(state, "2026-04-02").line).toMatch(/^attention: .* 91 days .* Set `image.id`/);
    const { deployment } = JSON.parse(state) as { deployment: { resources: { urn: string }[] } };
    const type = "portcullis:index:VaultCluster";
    const parentType = "portcullis:index:ProductionVault";
    const cluster = deployment.resources.find(({ urn }) => urn.includes(`::${type}::`));
    const parent = { urn: cluster?.urn.replace(type, parentType), type: parentType };
    const nested = JSON.stringify({ deployment: { resources: [parent, ...deployment.resources] } });
    expect(assess(nested.replaceAll(`::${type}`, `::${parentType}$${type}`)).line).toContain(
        "`cluster.image.id`",
    );
    expect(assess(state, "2025-12-01").line).toMatch(/^unknown/);
    expect(formatMetrics([assess(state).report])).toMatch(
        /finding_timestamp_seconds.*topic="image"} 1767225600\n/,
    );
    expect(assess(await up(NEW, OLD.id)).line).toMatch(
        /^attention: .* 151 days .* A newer image is declared/,
    );
    expect(assess(await up(NEW, "ami-other")).line).toMatch(/^unknown: .* until all nodes are replaced/);
    expect(assess(await up(NEW, "denied")).line).toMatch(/^unknown: .* some nodes may not run/);
    expect(assess(await up(NEW, NEW.id)).line).toMatch(/^ok: .* 10 days/);
}, 60_000);

test.each<[Partial<VaultClusterArgs>, string, RegExp]>([
    [{ mode: "development" }, OLD.creationDate, /^attention: .*`pulumi destroy`, which loses/],
    [
        { image: { owner: "self", name: "own-*" }, upgrades: { rolling: false } },
        OLD.creationDate,
        /^attention: .* Publish .* Remove `upgrades.rolling/,
    ],
    [{}, "", /^unknown: .* no valid date/],
])(
    "has the step for %j and the date '%s'",
    async (changes, creationDate, expected) => {
        const up = await openStack(changes);
        expect(assess(await up({ ...OLD, creationDate })).line).toMatch(expected);
    },
    60_000,
);

test.each([
    ["ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-20260101.1", /^attention: .* 151 days/],
    ["ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-20260522", /^unknown: .*`pulumi up`/],
    ["hardened-1", /^unknown: .*`pulumi up`/],
])("is never content with an older release's state, which has only the name %s", (name, expected) => {
    const [cluster, release] = ["portcullis:index:VaultCluster", "pulumi-nodejs:dynamic/vault:NodeRelease"];
    const parent = `urn:pulumi:prod::platform::${cluster}::vault`;
    const urn = `urn:pulumi:prod::platform::${cluster}$${release}::vault-release`;
    const resources = [
        { urn: parent, type: cluster },
        { urn, type: release, parent, custom: true, outputs: { image: `${name} (${OLD.id})` } },
    ];
    expect(assess(JSON.stringify({ deployment: { resources } })).line).toMatch(expected);
});
