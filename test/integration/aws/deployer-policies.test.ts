/** The IAM policies in examples/permissions, on a simulator: what they deny, and what they allow that no life calls. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { before, describe, it } from "mocha";
import { findSimulator, readArnFormats, type Simulator } from "../../oracles/aws/iam-simulate";
import {
    ACCOUNT,
    assertVerdicts,
    buildArn,
    formatRequest,
    isUnlimited,
    listActions,
    parsePolicy,
    PLACEHOLDER,
    POLICY_FILES,
    readPolicy,
    readPolicyFile,
    type Policy,
} from "../../support/aws/deployer-policies";
import type { Attempted } from "../../support/aws/used-rights";
import { foundOrSkip } from "../../support/shared/skip";

const PAGE = readFileSync("docs/reference/topics/permissions.md", "utf8");
const VAULT = readPolicy("vault-cluster", {
    component: ["vault"],
    cluster: ["production"],
    shares: ["shares"],
    zone: ["Z1"],
    host: ["vault.example.org"],
    "given-key": ["given"],
    "template-id": ["lt-1"],
});
const NODE_ROLE = "role/vault-role-1234567";
const VIA_SECRETS = { "kms:ViaService": "secretsmanager.eu-west-3.amazonaws.com" };
const TO_EC2 = { "iam:PassedToService": "ec2.amazonaws.com" };
/** The simulator is slow for actions with many types of resources. These four types stand for all that EC2 can tag. */
const OTHER_TAGS = /^ec2:(Create|Delete)Tags (?!.*:(instance|launch-template|security-group|volume)\/)/;

function request(action: string, resource: string, context: Attempted["context"] = {}): Attempted {
    return { action, resource: buildArn(action.split(":")[0] ?? "", resource), context };
}

function listPlaceholders(text: string): string[] {
    return [...new Set([...text.matchAll(new RegExp(PLACEHOLDER, "g"))].map(([, name = ""]) => name))].sort();
}

/** What a caller can choose, so that only the resource can be the reason for a denial. */
function listContexts(action: string): Attempted["context"][] {
    if (action !== "iam:PassRole") return [action.startsWith("kms:") ? VIA_SECRETS : {}];
    return ["ec2", "events", "lambda", "pods.eks"].map((to) => ({
        "iam:PassedToService": `${to}.amazonaws.com`,
    }));
}

function buildStrangersArn(format: string): string {
    const parts: Record<string, string> = {
        Partition: "aws",
        Region: "eu-west-3",
        Account: ACCOUNT,
        PolicyType: "service_control_policy",
    };
    return format.replaceAll(/\$\{(\w+)\}/g, (_all, part: string) => parts[part] ?? "stranger");
}

describe("the deployers' IAM policies", () => {
    let simulator: Simulator;
    const services = new Map<string, ReturnType<typeof readArnFormats>>();

    before(async function () {
        simulator = foundOrSkip(this, await findSimulator());
    });

    /** Each action of the policy, on a stranger's resource of each type that AWS has for that action. */
    function listStrangersRequests(policy: Policy): Attempted[] {
        return listActions(policy).flatMap((pattern) => {
            const service = pattern.split(":")[0] ?? "";
            const actions = services.get(service) ?? readArnFormats(simulator, service);
            services.set(service, actions);
            const matcher = new RegExp(`^${pattern.replaceAll("*", ".*")}$`);
            const matches = actions.filter(([action]) => matcher.test(action));
            assert.ok(matches.length > 0, `${pattern} does not exist`);
            return matches.flatMap(([action, formats]) =>
                (formats.length === 0 ? ["*"] : formats.map(buildStrangersArn)).flatMap((resource) =>
                    listContexts(action).map((context) => ({ action, resource, context })),
                ),
            );
        });
    }

    it("have the placeholders that the manual explains", () => {
        const text = JSON.stringify(POLICY_FILES.map((file) => readPolicyFile(file)));
        assert.deepEqual(listPlaceholders(text), listPlaceholders(PAGE));
    });

    it("fit into a managed policy with names of 36 characters, as a key's id has", () => {
        const names = Object.fromEntries(listPlaceholders(PAGE).map((name) => [name, ["x".repeat(36)]]));
        assert.deepEqual(
            POLICY_FILES.filter((file) => JSON.stringify(readPolicyFile(file, names)).length > 6_144),
            [],
        );
    });

    it("only read in previews, and remove no boundary", () => {
        for (const file of POLICY_FILES)
            for (const action of listActions(readPolicyFile(file))) {
                if (file.endsWith("-preview"))
                    assert.match(action, /:(Describe|List|Get(?!SecretValue|.*\*))/);
                assert.doesNotMatch(action, /^iam:(DeleteRolePermissionsBoundary|.*\*)/, file);
            }
    });

    it("deny each of their actions on a stranger's resources, except what the manual lists", () =>
        assertVerdicts(
            simulator,
            POLICY_FILES.map((label) => {
                const policy = readPolicyFile(label);
                return {
                    label,
                    policy,
                    denies: listStrangersRequests(policy).filter(
                        (each) => !isUnlimited(each) && !OTHER_TAGS.test(formatRequest(each)),
                    ),
                };
            }),
        ));

    it("allow Vault's launches, shares and given keys, and nothing of a neighbour", () => {
        const launched = ["instance", "volume", "network-interface", "spot-instances-request"].map(
            (type) => `${type}/1`,
        );
        const launchInto = (name: string) =>
            request("ec2:RunInstances", "security-group/sg-1", { "aws:ResourceTag/Name": name });
        const changeRecord = (name: string) =>
            request("route53:ChangeResourceRecordSets", "hostedzone/Z1", {
                "route53:ChangeResourceRecordSetsNormalizedRecordNames": [name],
            });
        const onShare = (action: string) => request(`secretsmanager:${action}`, "secret:shares-1-AbCdEf");
        const allows = [
            ...[...launched, "subnet/1", "launch-template/lt-1"].map((each) =>
                request("ec2:RunInstances", each),
            ),
            { action: "ec2:RunInstances", resource: "arn:aws:ec2:eu-west-3::image/ami-1", context: {} },
            ...launched.map((each) =>
                request("ec2:CreateTags", each, { "ec2:CreateAction": "RunInstances" }),
            ),
            launchInto("production-node-access"),
            request("ec2:CreateSecurityGroup", "vpc/vpc-1"),
            request("ec2:AuthorizeSecurityGroupIngress", "security-group-rule/sgr-1"),
            request("iam:PassRole", NODE_ROLE, TO_EC2),
            request(
                "iam:CreateServiceLinkedRole",
                "role/aws-service-role/spot.amazonaws.com/AWSServiceRoleForEC2Spot",
                { "iam:AWSServiceName": "spot.amazonaws.com" },
            ),
            changeRecord("vault.example.org"),
            ...["CreateSecret", "DescribeSecret", "PutSecretValue", "TagResource"].map(onShare),
            request("kms:DescribeKey", "key/given"),
            request("kms:GenerateDataKey", "key/given", VIA_SECRETS),
        ];
        const denies = [
            launchInto("production-2-node-access"),
            request("iam:PassRole", "role/vault-backup-restore-role-1234567", TO_EC2),
            request("iam:PutRolePolicy", "role/vault-backup-restore-role-1234567"),
            changeRecord("www.example.org"),
            onShare("GetSecretValue"),
            request("kms:PutKeyPolicy", "key/given"),
            request("kms:Decrypt", "key/given"),
        ];
        return assertVerdicts(simulator, [{ label: "deployer", policy: VAULT, allows, denies }]);
    });

    it("let `status --live` read the workers and the last drill, but no snapshot", () => {
        const viaS3 = { "kms:ViaService": "s3.eu-west-3.amazonaws.com" };
        const policy = readPolicy("status", { component: ["ssh"], bucket: ["backup"], "key-id": ["1"] });
        const allows = [
            request("dynamodb:Scan", "table/ssh-workers-1234567"),
            ...["last-drill.json", "1.snap.json", "1.snap.drill.json"].map((name) =>
                request("s3:GetObject", `backup/vault/${name}`),
            ),
            request("kms:Decrypt", "key/1", viaS3),
        ];
        const denies = [
            request("s3:GetObject", "backup/vault/1.snap"),
            request("kms:Decrypt", "key/1", VIA_SECRETS),
        ];
        return assertVerdicts(simulator, [{ label: "status", policy, allows, denies }]);
    });

    it("grant a role rights only within the boundary, with the manual's statement", () => {
        const { Statement } = parsePolicy(/```json\n(.*?)```/s.exec(PAGE)?.[1] ?? "");
        const deployer = readPolicy("federated-credentials", { role: ["ops"] });
        const listWrites = (boundary?: string) =>
            ["CreateRole", "PutRolePolicy", "AttachRolePolicy", "PutRolePermissionsBoundary"].map((action) =>
                request(
                    `iam:${action}`,
                    "role/ops",
                    boundary === undefined ? {} : { "iam:PermissionsBoundary": buildArn("iam", boundary) },
                ),
            );
        return assertVerdicts(simulator, [
            {
                label: "deployer",
                policy: { ...deployer, Statement: [...deployer.Statement, ...Statement] },
                allows: listWrites("policy/boundary"),
                denies: [...listWrites(), ...listWrites("policy/other")],
            },
        ]);
    });
});
