/** Every component that declares something on AWS uses the right names in each partition. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { VaultBackup } from "../../../../components/vault/vault-backup/vault-backup";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf, declareChildren, moveTo } from "../../../unit/components/shared/declare";
import { programs, programsWithMaps, type Bag } from "../../../unit/components/shared/programs";

const PARTITIONS = [
    ["aws", "amazonaws.com", "us-east-2", "ec2.amazonaws.com", "signin.aws.amazon.com"],
    ["aws-us-gov", "amazonaws.com", "us-gov-west-1", "ec2.amazonaws.com", "signin.amazonaws-us-gov.com"],
    ["aws-cn", "amazonaws.com.cn", "cn-north-1", "ec2.amazonaws.com.cn", "signin.amazonaws.cn"],
    ["aws-eusc", "amazonaws.eu", "eusc-de-east-1", "ec2.amazonaws.com", "signin.amazonaws-eusc.eu"],
] as const;

let cases: readonly (readonly [kind: string, args: Bag | undefined])[];
beforeAll(async () => {
    const tls = await tlsFiles();
    const all = programs(tls);
    const withMaps = programsWithMaps(tls);
    const letsEncrypt = {
        email: "ops@portcullis-test.com",
        zones: ["example.org"],
        hostedZoneId: "Z0123456789ABCDEFGHIJ",
        region: "eu-west-3",
        identity: { type: "podIdentity", clusterName: "platform" },
    };
    cases = [
        ["CertIssuers", { letsEncrypt }],
        ["FederatedCredentials", withMaps.FederatedCredentials],
        ["FederatedCredentials", all.FederatedCredentials?.[1]],
        ["HsmCluster", withMaps.HsmCluster],
        ["SshCertificates", withMaps.SshCertificates],
        ["SshKeyRotation", withMaps.SshKeyRotation],
        ["VaultBackup", withMaps.VaultBackup],
        ["VaultCluster", { ...withMaps.VaultCluster, enableSsm: true }],
    ];
});

describe.each(PARTITIONS)("in %s", (partition, dnsSuffix, region, ec2, signIn) => {
    /** The inputs of everything that is declared on AWS, as text. */
    let declared = "";
    const findAll = (pattern: RegExp): string[] => [...new Set(declared.match(pattern))].sort();

    beforeAll(async () => {
        const place = { partition, dnsSuffix, region };
        for (const [kind, args = {}] of cases) {
            const children = await declareChildren(
                kind,
                (opts) => new (classOf(kind))("example", moveTo(place, args), opts),
                place,
            );
            for (const { type, inputs } of children)
                if (type.startsWith("aws:")) declared += JSON.stringify({ ...inputs, code: undefined });
        }
    }, 60_000);

    test("every ARN is of that partition", () => {
        expect(findAll(/arn:aws[a-z-]*:/g)).toEqual([`arn:${partition}:`]);
        const backup = { account: "123456789012", bucketName: "b", partition };
        expect(VaultBackup.drillRoleArnOf(backup)).toBe(`arn:${partition}:iam::123456789012:role/b-drill`);
    });

    test("service principals, kms:ViaService and token audiences have the names that IAM knows there", () => {
        expect(findAll(/[a-z0-9.-]+\.amazonaws\.(?:com\.cn|com|eu)/g)).toEqual([
            ec2,
            "events.amazonaws.com",
            "lambda.amazonaws.com",
            "pods.eks.amazonaws.com",
            `s3.${region}.amazonaws.com`,
            "secretsmanager.amazonaws.com",
            `secretsmanager.${region}.amazonaws.com`,
            `sns.${region}.amazonaws.com`,
            "sts.amazonaws.com",
        ]);
    });

    test("SAML assertions are for its sign-in pages", () => {
        expect(findAll(/signin\.[a-z.-]+/g)).toEqual([signIn]);
    });
});
