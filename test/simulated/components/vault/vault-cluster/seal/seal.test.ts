/** VaultCluster's `seal`: the keys that it declares, and the changes that it refuses on a deployed stack. */
import * as pulumi from "@pulumi/pulumi";
import { beforeAll, describe, expect, test } from "@jest/globals";
import type { VaultClusterArgs } from "../../../../../../components/vault/vault-cluster/args";
import type { SealArgs } from "../../../../../../components/vault/vault-cluster/seal/args";
import { buildReplicaPolicy } from "../../../../../../components/vault/vault-cluster/seal/policies";
import { VaultCluster } from "../../../../../../components/vault/vault-cluster/vault-cluster";
import {
    simulate,
    type Run,
    type RunOptions,
    type State,
} from "../../../../../support/shared/ordinary/simulate";
import { describeSteps } from "../../../../../support/shared/ordinary/rules";
import { clusterArgs, tlsFiles } from "../../../../../support/vault/cluster/cluster-arguments";
import { declare } from "../../../../../unit/components/vault/vault-cluster/declare";

const KEY_ID = `mrk-${"0a".repeat(16)}`;
const OWN = `arn:aws:kms:eu-west-3:123456789012:key/${KEY_ID}`;
const OTHER = "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const DRILL_ROLE = "arn:aws:iam::123456789012:role/backup-drill";
const REPLICATED = { replicaRegions: ["eu-central-1"] };

let tls: VaultClusterArgs["tls"];
beforeAll(async () => {
    tls = await tlsFiles();
}, 60_000);

/** Deploys without deletion protection, so that only the component's own checks can refuse. */
function deploy(
    changes: () => Partial<VaultClusterArgs>,
    state: State = new Map(),
    options: RunOptions = {},
): Promise<Run> {
    const program = (): void => {
        new VaultCluster("vault", { ...clusterArgs(tls), deletionProtection: false, ...changes() });
    };
    return simulate(state, program, options);
}

async function changeSeal(before: SealArgs, after: SealArgs): Promise<Run> {
    const first = await deploy(() => ({ seal: before }));
    expect(first.refusal).toBeUndefined();
    return deploy(() => ({ seal: after }), first.state);
}

describe("a new cluster", () => {
    test("gets a multi-region key with a protected replica in each region", async () => {
        const seal = { replicaRegions: ["eu-central-1", "eu-north-1"] };
        const { child, inputs } = await declare(tls, { seal, sealUsers: [DRILL_ROLE] });
        expect(inputs("key")).toMatchObject({
            multiRegion: true,
            policy: expect.stringContaining("kms:ReplicateKey"),
        });
        for (const region of seal.replicaRegions) {
            expect(child(`key-${region}`)).toMatchObject({ isProtected: true, inputs: { region } });
            expect(inputs(`key-${region}`).policy).toContain(`secretsmanager.${region}.amazonaws.com`);
            expect(inputs(`key-${region}`).policy).toContain(DRILL_ROLE);
        }
    });

    test("uses a given key for the seal and the TLS secret, and declares no key", async () => {
        const { found, inputs } = await declare(tls, { seal: { kmsKeyArn: OWN } });
        expect(found.filter(({ type }) => type.startsWith("aws:kms"))).toEqual([]);
        expect(inputs("tls").kmsKeyId).toBe(OWN);
        expect(inputs("role").tags).toEqual({ "portcullis:seal-key": KEY_ID });
    });

    test.each<[Partial<VaultClusterArgs>, RegExp]>([
        [{ seal: { kmsKeyArn: "alias/vault" } }, /Not the ARN of a KMS key/],
        [{ seal: { kmsKeyArn: OWN.replace("eu-west-3", "eu-west-1") } }, /key is in eu-west-1/],
        [{ seal: { kmsKeyArn: OWN, ...REPLICATED } }, /either kmsKeyArn or replicaRegions/],
        [{ seal: { kmsKeyArn: OWN }, sealUsers: [DRILL_ROLE] }, /Allow these roles in that policy/],
        [{ seal: { kmsKeyArn: OWN }, adoptKeyArn: OWN }, /Remove one of the two/],
        [{ seal: { replicaRegions: ["eu-west-3"] } }, /cluster's own region/],
        [{ seal: { replicaRegions: ["us-gov-east-1"] } }, /another partition/],
        [{ seal: { replicaRegions: ["Paris"] } }, /Invalid region/],
        [{ seal: { replicaRegions: ["eu-west-1", "eu-west-1"] } }, /duplicate/],
        [{ seal: { recoveryAccounts: ["210987654321"] } }, /replicas only/],
        [{ seal: { ...REPLICATED, recoveryAccounts: ["*"] } }, /12 digits/],
    ])("is refused %j", async (changes, reason) => {
        expect((await deploy(() => changes)).refusal).toMatch(reason);
    });

    test.each([
        [{ keyManager: "AWS" }, /AWS manages this key/],
        [{ keySpec: "RSA_2048" }, /symmetric/],
        [{ keyState: "Disabled" }, /Disabled.*Enable the key/],
        [{ keyState: "PendingDeletion" }, /cancel-key-deletion/],
    ])("is refused a key with %j", async (key, reason) => {
        const options = { functions: { "aws:kms/getKey:getKey": key }, isPreview: true };
        expect((await deploy(() => ({ seal: { kmsKeyArn: OWN } }), new Map(), options)).refusal).toMatch(
            reason,
        );
    });
});

describe("a deployed cluster", () => {
    test.each<[SealArgs, SealArgs, RegExp]>([
        [{}, { kmsKeyArn: OWN }, /Remove seal.kmsKeyArn/],
        [REPLICATED, { kmsKeyArn: OWN }, /Remove seal.kmsKeyArn/],
        [REPLICATED, {}, /replica in eu-central-1 would be deleted/],
        [REPLICATED, { replicaRegions: ["eu-north-1"] }, /state delete --force .*::vault-key-eu-central-1/],
        [{ kmsKeyArn: OWN }, { kmsKeyArn: OTHER }, /ARN of the current key/],
        [{ kmsKeyArn: OWN }, {}, /would create a new key/],
        [{ kmsKeyArn: OWN }, REPLICATED, /would create a new key/],
    ])("with %j is refused %j, and nothing changes", async (before, after, reason) => {
        const { refusal, steps } = await changeSeal(before, after);
        expect(refusal).toMatch(reason);
        expect(describeSteps(steps)).toEqual([]);
    });

    test.each(["ha", "development"] as const)("in mode %s can replicate its default key", async (mode) => {
        const { state } = await deploy(() => ({ mode }));
        const { steps } = await deploy(() => ({ mode, seal: REPLICATED }), state);
        expect(describeSteps(steps).toSorted()).toEqual([
            expect.stringMatching(/create.*vault-key-eu-central-1/),
            "update vault-key policy",
        ]);
    });

    test("keeps the regional key of an earlier release, and is refused its replica", async () => {
        const regional: pulumi.ResourceTransformation = ({ type, props, opts }) =>
            type === "aws:kms/key:Key" ? { props: { ...props, multiRegion: undefined }, opts } : undefined;
        const { state } = await simulate(new Map(), () => {
            const args = { ...clusterArgs(tls), deletionProtection: false };
            new VaultCluster("vault", args, { transformations: [regional] });
        });
        const unchanged = await deploy(() => ({}), state);
        expect([unchanged.refusal, describeSteps(unchanged.steps)]).toEqual([undefined, []]);
        const { refusal } = await deploy(() => ({ seal: REPLICATED }), state);
        expect(refusal).toMatch(/cannot make a key multi-region/);
    });

    test("gets another replica, and nothing else", async () => {
        const { steps } = await changeSeal({ replicaRegions: [] }, REPLICATED);
        expect(describeSteps(steps)).toEqual([expect.stringMatching(/create.*vault-key-eu-central-1/)]);
    });

    test("keeps a multi-region key without replicas when the argument is removed", async () => {
        const { steps } = await changeSeal({ replicaRegions: [] }, {});
        expect(describeSteps(steps)).toEqual([expect.stringMatching(/update.*vault-key/)]);
    });

    test("is refused another key that is a secret, without showing it", async () => {
        const { state } = await deploy(() => ({ seal: { kmsKeyArn: pulumi.secret(OWN) } }));
        const { refusal } = await deploy(() => ({ seal: { kmsKeyArn: pulumi.secret(OTHER) } }), state);
        expect(refusal).toMatch(/ARN of the current key/);
        expect(refusal).not.toContain(OTHER);
    });
});

test("a replica lets only tagged roles and sealUsers decrypt directly, in its account and the recovery accounts", () => {
    const scope = { partition: "aws-cn", account: "123456789012", region: "cn-north-1" };
    const users = {
        keyId: KEY_ID,
        sealUsers: [DRILL_ROLE],
        recoveryAccounts: ["210987654321", scope.account],
    };
    const decrypting = buildReplicaPolicy(scope, users).Statement.filter(({ Action }) =>
        Action.includes("kms:Decrypt"),
    );
    const tagged = { StringEquals: { "aws:PrincipalTag/portcullis:seal-key": KEY_ID } };
    const throughSecrets = { StringEquals: { "kms:ViaService": "secretsmanager.cn-north-1.amazonaws.com" } };
    const [own, other] = ["arn:aws-cn:iam::123456789012:root", "arn:aws-cn:iam::210987654321:root"];
    expect(decrypting.map(({ Principal, Condition }) => [Principal, Condition])).toEqual([
        [{ AWS: own }, tagged],
        [{ AWS: own }, throughSecrets],
        [{ AWS: other }, tagged],
        [{ AWS: other }, throughSecrets],
        [{ AWS: own }, { ArnEquals: { "aws:PrincipalArn": [DRILL_ROLE] } }],
    ]);
});
