/** The changes by hand to each kind of object that the components own in AWS. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { Policy } from "@pulumi/aws/iam/policy";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import { after, before, describe, it } from "mocha";
import { toExportedState } from "../../../../provider/engine/state/exported-state";
import { normalizeLists } from "../../../../provider/shared/iam/policy";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../../sdk/aws";
import { HsmCluster } from "../../../../sdk/cloudhsm";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { NETWORK } from "../../../../tools/services/aws/mock/network";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callJson, callQuery, getPath, REGION } from "../../../../tools/services/aws/moto-calls";
import { awsCliIn } from "../../aws/aws-cli";
import { awsStacks } from "../../aws/aws-stacks";
import { readIam } from "../../aws/existing-account/iam";
import { callIam, declareGroup, declareRole, listElements } from "../../aws/lives/account";
import { HSM_CLUSTER } from "../../cloudhsm/hsm-cluster-life";
import { requireProviders } from "../../shared/providers";
import { foundOrSkip } from "../../shared/skip";
import { assertFoundAndUndone, assertNoFault, type HandChange, type Service } from "./rounds";

const ADMIN = "arn:aws:iam::aws:policy/AdministratorAccess";
const OWN = "arn:aws:iam::123456789012:policy/own";
const PROVIDER = "arn:aws:iam::123456789012:oidc-provider/ci.example.org";
const STRANGER = { AWS: "arn:aws:iam::210987654321:root" };

const toPolicy = (Action: string, more: object = {}): string =>
    JSON.stringify({
        Version: "2012-10-17",
        Statement: [{ Effect: "Allow", Action, Resource: "*", ...more }],
    });
const toTrust = (...subjects: string[]): string =>
    toPolicy("sts:AssumeRoleWithWebIdentity", {
        Resource: undefined,
        Principal: { Federated: PROVIDER },
        Condition: { StringEquals: { "ci.example.org:aud": "aws", "ci.example.org:sub": subjects } },
    });

/** The scripts get each of these outputs as a variable. */
const VARIABLES = {
    KEY: ["certificates-authority-2026", "keyId"],
    SIGNER: ["certificates-signer-function", "name"],
    FUNCTION_ROLE: ["keys-role", "name"],
    SECRET: ["keys-secret", "arn"],
    GROUP: ["hsm-cluster", "securityGroupId"],
    RULE: ["hsm-client-runner", "id"],
} as const;
type Variables = Readonly<Record<string, string>>;

const BESIDE: readonly HandChange[] = [
    {
        by: `aws iam put-role-policy --role-name ci --policy-name AWSRevokeOlderSessions --policy-document '${toPolicy("*", { Effect: "Deny", Condition: { DateLessThan: { "aws:TokenIssueTime": "2020-01-01T00:00:00Z" } } })}'`,
        listed: /ci has the inline policy AWSRevokeOlderSessions/,
    },
    { by: `aws iam attach-role-policy --role-name master --policy-arn ${ADMIN}` },
];

const MORE: readonly HandChange[] = [
    {
        by: `aws iam attach-role-policy --role-name ci --policy-arn ${ADMIN}`,
        faults: [/ci has the managed policy \S+AdministratorAccess/],
    },
    {
        by: `aws iam put-role-policy --role-name $FUNCTION_ROLE --policy-name more --policy-document '${toPolicy("*")}'`,
        faults: [/keys-role\S* has the inline policy more/],
    },
    {
        by: `aws iam put-role-policy --role-name ci --policy-name read --policy-document '${toPolicy("s3:*")}'`,
        faults: [/policy read of the role ci has gained the statement Allow s3:\*/],
        row: /- role ci.*s3:\*/,
    },
    {
        by: `aws iam update-assume-role-policy --role-name ci --policy-document '${toTrust("alice", "bob", "mallory")}'`,
        faults: [/trust policy of ci has gained .*sub String\w+ mallory/],
        row: /- mallory/,
    },
    {
        by: `aws iam create-policy-version --policy-arn ${OWN} --set-as-default --policy-document '${toPolicy("sqs:*")}'`,
        faults: [/policy\/own has gained the statement Allow sqs:\*/],
    },
    {
        by: "aws iam delete-role-permissions-boundary --role-name ci",
        faults: [/lost the permissions boundary/],
    },
    {
        by: "aws iam update-role --role-name ci --max-session-duration 43200",
        faults: [/can last 43200 seconds/],
    },
    {
        by: `aws kms put-key-policy --key-id $KEY --policy-name default --policy '${toPolicy("kms:*", { Principal: { AWS: "*" } })}'`,
        faults: [/policy of \S+key\/\S+ has gained/],
    },
    {
        by: `aws kms create-grant --key-id $KEY --grantee-principal ${STRANGER.AWS} --operations Sign`,
        faults: [/grants Sign to \S+210987654321/],
    },
    {
        by: `aws secretsmanager put-resource-policy --secret-id $SECRET --resource-policy '${toPolicy("secretsmanager:GetSecretValue", { Principal: STRANGER })}'`,
        faults: [/secret:\S+ has gained .*210987654321/],
    },
    {
        by: "aws lambda add-permission --function-name $SIGNER --statement-id more --action lambda:InvokeFunction --principal 210987654321",
        faults: [/signer\S+ has gained .*210987654321/],
    },
    {
        by: "aws ec2 authorize-security-group-ingress --group-id $GROUP --protocol tcp --port 2223 --cidr 0.0.0.0/0",
        faults: [/gained tcp 2223 from 0\.0\.0\.0\/0/],
    },
];

const LESS: readonly HandChange[] = [
    {
        by: `aws iam update-assume-role-policy --role-name ci --policy-document '${toTrust("alice")}'`,
        faults: [/trust policy of ci has .*lost .*sub String\w+ bob/],
        row: /\+ bob/,
    },
    {
        by: `aws iam detach-role-policy --role-name ci --policy-arn ${OWN}`,
        faults: [/ci has lost the policy \S+own/],
        row: /\+ role ci.*sqs:SendMessage/,
    },
    {
        by: "aws iam delete-role-policy --role-name ci --policy-name read",
        faults: [/read of the role ci was deleted/],
    },
    {
        by: "for name in $(aws iam list-role-policies --role-name master --query PolicyNames --output text); do aws iam delete-role-policy --role-name master --policy-name $name; done",
        faults: [/of the role master was deleted/],
        row: /\+ master/,
    },
    { by: "aws secretsmanager delete-secret --secret-id $SECRET", faults: [/secret \S+ was deleted/] },
    { by: "aws kms disable-key --key-id $KEY", faults: [/has the state Disabled/] },
    {
        by: "aws ec2 revoke-security-group-ingress --group-id $GROUP --security-group-rule-ids $RULE",
        faults: [/lost tcp 2223-2225 from sg-/],
        row: /\+ runner/,
    },
];

function declareComponents(): Promise<void> {
    const declarePolicy = (name: string, action: string) =>
        new Policy(name, { name, policy: toPolicy(action) }).arn;
    const { roles } = new FederatedCredentials("sso", {
        oidc: { issuer: "https://ci.example.org", clientIds: ["aws"] },
        roles: {
            ci: {
                subjects: ["alice", "bob"],
                managedPolicies: { own: declarePolicy("own", "sqs:SendMessage") },
                inlinePolicies: { read: toPolicy("s3:GetObject") },
                permissionsBoundary: declarePolicy("limit", "*"),
            },
        },
    });
    const role = roles.ci.arn.apply(() => "ci");
    new RolePolicyAttachment("outside", { role, policyArn: declarePolicy("outside", "sns:Publish") });
    const [master, address] = [declareRole("master").name, "public"] as const;
    new SshKeyRotation("keys", { user: "ec2-user", address, readers: { master } });
    const logins = { authorities: ["2026"], principals: ["ec2-user"], address };
    new SshCertificates("certificates", { ...logins, callers: { master } });
    new HsmCluster("hsm", {
        subnetIds: NETWORK.subnets.slice(0, 2).map(({ id }) => id),
        clientSecurityGroupIds: { runner: declareGroup("runner").id },
    });
    return Promise.resolve();
}

async function observe(aws: AwsMock, { KEY: KeyId, SECRET: SecretId, SIGNER, GROUP }: Variables) {
    const readKey = (action: string) =>
        callJson(aws.url, "kms", `TrentService.${action}`, { KeyId, PolicyName: "default" });
    const readSecret = (action: string) =>
        callJson(aws.url, "secretsmanager", `secretsmanager.${action}`, { SecretId });
    const pick = (answer: unknown, key: string): unknown => Reflect.get(Object(answer), key);
    const rules = await callQuery(aws.url, "ec2", {
        Action: "DescribeSecurityGroups",
        Version: "2016-11-15",
        "GroupId.1": GROUP ?? "",
    });
    const versions = await callIam(aws, "ListPolicyVersions", { PolicyArn: OWN });
    const signerPolicy = await getPath(
        aws.url,
        "lambda",
        `/2015-03-31/functions/${SIGNER ?? ""}/policy`,
    ).catch(() => "");
    const { roles, providers } = await readIam(aws);
    return {
        // A policy on a caller's role gets a new name when it is created again.
        roles: { ...roles, master: Object.keys(roles.master?.inline ?? {}).length },
        providers,
        isOwnWidened: listElements(versions, "member").some(
            (each) => />true</.test(each) && !each.includes("SendM"),
        ),
        keyPolicy: normalizeLists(JSON.parse(String(pick(await readKey("GetKeyPolicy"), "Policy")))),
        keyState: pick(pick(await readKey("DescribeKey"), "KeyMetadata"), "KeyState"),
        grants: pick(await readKey("ListGrants"), "Grants"),
        secretPolicy: pick(await readSecret("GetResourcePolicy"), "ResourcePolicy"),
        secretDeleted: pick(await readSecret("DescribeSecret"), "DeletedDate"),
        hasSignerStranger: JSON.stringify(signerPolicy).includes("210987654321"),
        peers: [...listElements(rules, "cidrIp"), ...listElements(rules, "groupId")],
    };
}

export function describeAwsChanges(): void {
    describe("changes by hand in AWS", function () {
        this.timeout(900_000);
        const ends: (() => unknown)[] = [];
        const open = awsStacks();
        let service: Service;

        before(async function () {
            const moto = foundOrSkip(this, await findMoto());
            await requireProviders(this, "aws");
            const directory = mkdtempSync(join(tmpdir(), "portcullis-hand-changes-"));
            const onEnd = (end: () => unknown): void => void ends.unshift(end);
            onEnd(() => {
                rmSync(directory, { recursive: true, force: true });
            });
            foundOrSkip(this, await awsCliIn(directory));
            const aws = await startAwsMock(moto);
            onEnd(() => aws.end());
            // Only for its stand-in of CloudHSM.
            await HSM_CLUSTER.prepare({ aws, directory, hook: this, onEnd });
            const stack = await open(declareComponents, { awsMock: aws });
            await stack.up({ outputs: false });
            const { resources } = toExportedState(await stack.exportState(), "the state");
            const variables = Object.fromEntries(
                Object.entries(VARIABLES).map(([variable, [name, output]]) => [
                    variable,
                    String(resources.find((each) => each.name === name)?.outputs[output]),
                ]),
            );
            const environment = { ...aws.environment, AWS_EC2_METADATA_DISABLED: "true" };
            const PATH = [directory, process.env.PATH].join(delimiter);
            const env = { ...environment, ...variables, AWS_DEFAULT_REGION: REGION, HOME: directory, PATH };
            service = {
                stack,
                environment,
                runShell: (script) => promisify(execFile)("sh", ["-ec", script], { env, timeout: 120_000 }),
                observe: () => observe(aws, variables),
            };
        });
        after(async () => {
            for (const end of ends) await end();
        });

        it("lists a denial, and accepts what the stack or others own", () => assertNoFault(service, BESIDE));
        it("finds and undoes more access", () => assertFoundAndUndone(service, MORE));
        it("finds and undoes less access", () => assertFoundAndUndone(service, LESS));
    });
}
