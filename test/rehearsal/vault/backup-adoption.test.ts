/** A VaultBackup whose stack has lost its state, on the real AWS provider and a mock of AWS. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { VaultBackup } from "../../../sdk/kubernetes";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { findMoto } from "../../../tools/services/aws/moto";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { tlsFiles } from "../../support/vault/cluster/cluster-arguments";

describe("a VaultBackup after a lost state, on the real AWS provider", function () {
    this.timeout(900_000);

    const open = awsStacks();
    let aws: AwsMock | undefined;

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
    });

    after(async () => {
        await aws?.end();
    });

    it("imports both buckets, their keys and the drill's role, in and outside the provider's region", async () => {
        assert.ok(aws);
        const { authorities } = await tlsFiles();
        const auth = { appRole: { secretStore: { name: "store" }, remoteKey: "platform/vault" } };
        const program = (adopt: boolean) => () => {
            const backup = new VaultBackup("backup", {
                bucketName: "example-backup",
                region: "eu-central-1",
                copyTo: { region: "eu-west-3" },
                namespace: "vault",
                oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC",
                vault: { address: "https://vault.example.org:8200", caBundle: authorities },
                auth,
                drill: {
                    image: "docker.io/openbao/openbao:2.6.2",
                    seal: { kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d" },
                    auth,
                },
                clusterName: "main",
                adopt,
            });
            return Promise.resolve({ kmsKeyArn: backup.kmsKeyArn, copyKmsKeyArn: backup.copyKmsKeyArn });
        };
        const options = { awsMock: aws, providers: ["aws", "kubernetes"] } as const;

        // There is no Kubernetes cluster here, and its objects need no import. The anchor depends on them.
        const exclude = ["**VaultBackup$kubernetes:**", "**:Anchor::**"];
        const first = await open(program(true), { ...options, stack: "first" });
        const { outputs } = await first.up({ program: program(false), exclude });
        assert.match(String(outputs.kmsKeyArn?.value), /^arn:aws:kms:eu-central-1:/);
        assert.match(String(outputs.copyKmsKeyArn?.value), /^arn:aws:kms:eu-west-3:/);
        assert.deepEqual(
            changesOf(await first.preview({ exclude })),
            {},
            "a stack that has them imports nothing",
        );

        const second = await open(program(true), { ...options, stack: "second" });
        const adopted = await second.up({ exclude });
        const imported = adopted.resources.filter(({ operation }) => operation === "import");
        assert.deepEqual([...new Set(imported.map(({ urn }) => urn.split("::").at(-1)))].sort(), [
            "backup-bucket",
            "backup-copy-bucket",
            "backup-copy-key",
            "backup-drill-role",
            "backup-key",
        ]);
        assert.deepEqual(adopted.outputs, outputs);
    });
});
