/** A company's permissions boundary reaches every role of every component, and its tags every taggable child. */
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { findDependencies } from "../../../../components/shared/pulumi/output-dependencies";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { deploy } from "../../../../sdk/testing";
import { withAdvice } from "../../../support/shared/advice";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { DRILL } from "../../../support/vault/snapshot/backup-arguments";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { classOf } from "../../../unit/components/shared/declare";
import { programs, programsWithMaps, type Bag } from "../../../unit/components/shared/programs";

const ROLE = "aws:iam/role:Role";
/** Its tags are a list. */
const GROUP = "aws:autoscaling/group:Group";
const BOUNDARY = "arn:aws:iam::123456789012:policy/boundary";
const KEY_ID = `mrk-${"0a".repeat(16)}`;
const KEY = `arn:aws:kms:eu-west-3:123456789012:key/${KEY_ID}`;

const ROLE_COUNTS: Readonly<Record<string, number>> = {
    CertIssuers: 1,
    DevelopmentVault: 1,
    FederatedCredentials: 3,
    SshCertificates: 2,
    SshKeyRotation: 2,
    VaultBackup: 7,
    VaultCluster: 3,
};

let base: Readonly<Record<string, Bag>>;
/** The arguments that bring optional roles and buckets. */
let optional: Readonly<Record<string, Bag>>;

beforeAll(async () => {
    const tls = await tlsFiles();
    const identity = { type: "podIdentity", clusterName: "blue" };
    base = programsWithMaps(tls);
    optional = {
        AccountMfa: { trustedSession: undefined, knownRules: undefined },
        CertIssuers: {
            letsEncrypt: Object.assign({}, programs(tls).CertIssuers?.at(-1)?.letsEncrypt, { identity }),
        },
        OfflineAuthority: {
            revocation: { url: "http://lists.s3.eu-west-3.amazonaws.com", bucketName: "lists" },
        },
        VaultBackup: { copyTo: { region: "eu-west-1" } },
        VaultCluster: { seal: { replicaRegions: ["eu-central-1"] } },
    };
});
afterAll(removeMaterial);

/** Deploys a component with the usual tagging transformation, which spreads `props.tags`. */
async function deployTagged(kind: string, createArgs: () => Bag) {
    const seen: pulumi.ResourceTransformationArgs[] = [];
    const addOwner: pulumi.ResourceTransformation = (child) => {
        const { type, props, opts } = child;
        // The classes of @pulumi/aws set every input that they have, if only to undefined.
        if (!type.startsWith("aws:") || !("tags" in props) || type === GROUP) return undefined;
        seen.push(child);
        // The cast is the assumption that this file tests.
        return { props: { ...props, tags: { ...(props.tags as Bag), owner: "platform" } }, opts };
    };
    const { resources } = await deploy(() => {
        new (classOf(kind))("example", { ...base[kind], ...createArgs() }, { transformations: [addOwner] });
    });
    const tagged = resources.filter(({ type, name }) =>
        seen.some((child) => child.type === type && child.name === name),
    );
    return { seen, tagged, roles: resources.filter(({ type }) => type === ROLE) };
}

test.each(Object.keys(ARGUMENTS))(
    "%s bounds all its roles, and tags all that it can",
    async (kind) => {
        const count = ROLE_COUNTS[kind] ?? 0;
        const { tagged, roles } = await deployTagged(kind, () => ({
            ...optional[kind],
            ...(count > 0 && { permissionsBoundary: pulumi.output(BOUNDARY) }),
        }));
        withAdvice(
            `Make each role of ${kind} with createRole, and give their number in ROLE_COUNTS of ${__filename}.`,
            () => {
                expect(roles.map(({ inputs }) => inputs.permissionsBoundary)).toEqual(
                    Array(count).fill(BOUNDARY),
                );
            },
        );
        expect(tagged.length).toBeGreaterThanOrEqual(count);
        const tags = Object.assign({ owner: "platform" }, base[kind]?.tags);
        expect(tagged).toMatchObject(tagged.map(({ name }) => ({ name, inputs: { tags } })));
    },
    60_000,
);

test.each<[string, string, (seal: Bag) => Bag]>([
    ["VaultCluster", "example-role", (seal) => ({ seal })],
    ["VaultBackup", "example-drill-role", (seal) => ({ drill: { ...DRILL, seal } })],
])(
    "%s tags %s with a key from another resource, and depends on it",
    async (kind, role, withSeal) => {
        let key: pulumi.CustomResource | undefined;
        class Key extends pulumi.CustomResource {}
        const { seen, roles } = await deployTagged(kind, () => {
            key = new Key("test:index:Key", "key");
            return { ...withSeal({ kmsKeyArn: key.id.apply(() => KEY) }), tags: { team: "a" } };
        });
        expect(roles.find(({ name }) => name === role)?.inputs.tags).toEqual({
            team: "a",
            owner: "platform",
            "portcullis:seal-key": KEY_ID,
        });
        const dependencies = await findDependencies(seen.findLast(({ name }) => name === role)?.props.tags);
        expect(dependencies.some((resource) => resource === key)).toBe(true);
    },
    60_000,
);

test.each([
    [KEY, { team: "a", "portcullis:seal-key": KEY_ID }],
    [DRILL.seal.kmsKeyArn, { team: "a" }],
])("the drill's role keeps tags that are one output, with the secret key %s", async (arn, expected) => {
    const { resources } = await deploy(() => {
        const drill = { ...DRILL, seal: { kmsKeyArn: pulumi.secret(arn) } };
        new (classOf("VaultBackup"))(
            "example",
            { ...base.VaultBackup, drill, tags: pulumi.output({ team: "a" }) },
            {},
        );
    });
    expect(resources.find(({ name }) => name === "example-drill-role")?.inputs.tags).toStrictEqual(expected);
});

test("a federated role's own boundary replaces the component's, also under a former name", async () => {
    const own = `${BOUNDARY}-own`;
    const subjects = ["alice"];
    const { roles } = await deployTagged("FederatedCredentials", () => ({
        permissionsBoundary: BOUNDARY,
        roles: { a: { subjects }, b: { subjects, permissionsBoundary: own, formerNames: ["c"] } },
    }));
    expect(Object.fromEntries(roles.map(({ inputs }) => [inputs.name, inputs.permissionsBoundary]))).toEqual({
        a: BOUNDARY,
        b: own,
        c: own,
    });
});
