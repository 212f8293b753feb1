/** A multi-region seal key and a copy of the snapshots, on the real AWS provider and a mock of AWS. No node boots here. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { VaultBackup } from "../../../sdk/kubernetes";
import { VaultCluster, type VaultClusterArgs } from "../../../sdk/vault";
import type { RunResult } from "../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { createKey, REGION } from "../../../tools/services/aws/moto-calls";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { backup } from "../../support/vault/snapshot/backup-arguments";

const SECOND = "eu-central-1";

function listImports({ resources }: RunResult): readonly string[] {
    const imports = resources.filter(({ operation }) => operation === "import");
    return [...new Set(imports.map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2)))].sort();
}

describe("a second region, on the real AWS provider", function () {
    this.timeout(900_000);

    const open = awsStacks();
    let aws: AwsMock;
    let args: VaultClusterArgs;

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        const subnets = NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone }));
        args = { ...clusterArgs(await tlsFiles()), nodes: 3, image: { id: aws.imageId }, subnets };
    });

    after(async () => {
        await (aws as AwsMock | undefined)?.end();
    });

    const cluster = (name: string, changes: Partial<VaultClusterArgs>) => () => {
        const { kmsKeyArn, kmsReplicaArns } = new VaultCluster(name, { ...args, ...changes });
        return Promise.resolve({ kmsKeyArn, replica: kmsReplicaArns[SECOND] });
    };

    it("replicates the seal key, refuses to lose the replica, and adopts both", async () => {
        const seal = { replicaRegions: [SECOND] };
        const stack = await open(cluster("one", { seal }), { stack: "first", awsMock: aws });
        const { outputs } = await stack.up();
        const primary = String(outputs.kmsKeyArn?.value);
        assert.match(primary, /:eu-west-3:\d+:key\/mrk-/);
        assert.equal(outputs.replica?.value, primary.replace(REGION, SECOND));
        assert.deepEqual(changesOf(await stack.preview()), {});
        const { message } = await failureOf(stack.preview({ program: cluster("one", {}) }));
        assert.match(message, /replica in eu-central-1 would be deleted/);

        const lost = await open(cluster("one", { seal, adopt: true }), { stack: "lost", awsMock: aws });
        const imports = listImports(await lost.preview());
        assert.deepEqual(
            imports.filter((name) => name.includes("-key")),
            ["one-key", `one-key-${SECOND}`],
        );
    });

    it("uses a given key as it is, and does not adopt it", async () => {
        const kmsKeyArn = await createKey(aws.url);
        const firstCall = aws.calls.length;
        const stack = await open(cluster("two", { seal: { kmsKeyArn } }), { stack: "given", awsMock: aws });
        assert.equal((await stack.up()).outputs.kmsKeyArn?.value, kmsKeyArn);
        const kmsCalls = aws.calls.slice(firstCall).filter(({ service }) => service === "kms");
        assert.deepEqual([...new Set(kmsCalls.map(({ action }) => action))], ["DescribeKey"]);
        assert.match(
            (await failureOf(stack.preview({ program: cluster("two", {}) }))).message,
            /would get a new key/,
        );
        const lost = await open(cluster("two", { adopt: true }), { stack: "given-lost", awsMock: aws });
        assert.match((await failureOf(lost.preview())).message, /To use it as it is, set seal/);
    });

    it("creates the second bucket in its region, and adopts it with its key", async () => {
        const { authorities } = await tlsFiles();
        const program = (adopt: boolean) => () => {
            const { copyKmsKeyArn } = new VaultBackup(
                "backup",
                backup(authorities, { copyTo: { region: SECOND }, adopt }),
            );
            return Promise.resolve({ copyKmsKeyArn });
        };
        const options = { awsMock: aws, providers: ["aws", "kubernetes"] } as const;
        // There is no Kubernetes cluster here. The anchor depends on its objects.
        const exclude = ["**VaultBackup$kubernetes:**", "**:Anchor::**"];
        const first = await open(program(true), { ...options, stack: "backup" });
        const { outputs } = await first.up({ program: program(false), exclude });
        assert.match(String(outputs.copyKmsKeyArn?.value), /^arn:aws:kms:eu-central-1:/);
        assert.deepEqual(changesOf(await first.preview({ exclude })), {});
        const lost = await open(program(true), { ...options, stack: "backup-lost" });
        assert.deepEqual(listImports(await lost.preview({ exclude })), [
            "backup-bucket",
            "backup-copy-bucket",
            "backup-copy-key",
            "backup-key",
        ]);
    });
});
