/** Tests what `status --live` makes of AWS's answers about roles, policies, keys and workers. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { marshall } from "@aws-sdk/util-dynamodb";
import { checkLive } from "../../../../cli/status/live/check-live";
import { ENCRYPTED_VALUE, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { serializeAccess } from "../../../../provider/shared/access/stored/record";
import { computeSshFingerprint } from "../../../../provider/ssh/public-key";
import { generateKeyPair } from "../../../../workloads/ssh/login/key-pair";
import { ACCESS_DENIED, toXmlError, toXmlReply, useFakeAws, type AwsReply } from "../aws/fake-aws";

/** By action, or by the end of Lambda's path. A text is the content of an XML answer, and a list has its pages. */
type Replies = Readonly<Record<string, string | readonly (string | AwsReply)[] | AwsReply>>;

const aws = useFakeAws();
const ADMIN = "arn:aws:iam::aws:policy/AdministratorAccess";
const PROXY_PAGE = { body: "<html><body>Sign in.</body></html>" };
const NOT_FOUND = { status: 404, body: '{"__type":"ResourceNotFoundException"}' };
const IAM_DENIED = toXmlError(403, "AccessDenied");
const toJson = (value: object): AwsReply => ({ body: JSON.stringify(value) });
const toPolicy = (Principal: string) => JSON.stringify({ Statement: [{ Effect: "Allow", Principal }] });
const toArn = (service: string, resource: string) => `arn:aws:${service}:eu-west-3:123456789012:${resource}`;
const toUrn = (type: string) => `urn:pulumi:prod::platform::${type}::it`;

function declare(type: string, outputs: Record<string, unknown>, parent?: string): ExportedResource {
    const name = "it-signer-function";
    return {
        urn: toUrn(type),
        type,
        name,
        outputs,
        isPendingDelete: false,
        ...(parent && { parent: toUrn(parent) }),
    };
}

async function check(resources: readonly ExportedResource[], replies: Replies, topic = "drift") {
    aws.respond = (body, { headers, url = "" }) => {
        const form = new URLSearchParams(body);
        const action =
            form.get("Action") ??
            String(headers["x-amz-target"] ?? url)
                .split(/[./]/)
                .at(-1) ??
            "";
        if (action === "GetCallerIdentity") return toXmlReply(action, "<Account>123456789012</Account>");
        const pages = [replies[action.startsWith("arn") ? "GetFunction" : action] ?? ACCESS_DENIED].flat();
        const reply = pages[Number(form.get("Marker") ?? form.get("NextToken"))] ?? "";
        return typeof reply === "string" ? toXmlReply(action, reply) : reply;
    };
    return (await checkLive(resources)).find((finding) => finding.topic === topic);
}

const ROLE_TYPE = "aws:iam/role:Role";
const ATTACHMENT_TYPE = "aws:iam/rolePolicyAttachment:RolePolicyAttachment";
const INLINE_TYPE = "aws:iam/rolePolicy:RolePolicy";
const ROLE = { name: "reader", arn: toArn("iam", "role/reader"), assumeRolePolicy: toPolicy("sso") };
const describeRole = (more = "") =>
    `<Role><AssumeRolePolicyDocument>${toPolicy("sso")}</AssumeRolePolicyDocument>${more}</Role>`;
const TRUST = describeRole();
const listMembers = (list: string, members: string[]) =>
    `<${list}>${members.map((each) => `<member>${each}</member>`).join("")}</${list}>`;
const attached = (...arns: string[]) =>
    listMembers(
        "AttachedPolicies",
        arns.map((arn) => `<PolicyName>any</PolicyName><PolicyArn>${arn}</PolicyArn>`),
    );

describe("a role of FederatedCredentials", () => {
    const HEALTHY = {
        GetRole: TRUST,
        GetRolePolicy: `<PolicyDocument>${toPolicy("own")}</PolicyDocument>`,
        ListAttachedRolePolicies: attached("arn:own"),
        ListRolePolicies: listMembers("PolicyNames", ["work"]),
    };
    const BY_HAND = {
        ListAttachedRolePolicies: attached("arn:own", ADMIN),
        ListRolePolicies: listMembers("PolicyNames", ["work", "more"]),
    };
    const checkRole = (
        replies: Replies,
        { role = {}, policy = {}, others = [] as ExportedResource[] } = {},
    ) => {
        const outputs = {
            role: "reader",
            policyArn: "arn:own",
            name: "work",
            policy: toPolicy("own"),
            ...policy,
        };
        const resources = [
            declare(ROLE_TYPE, { ...ROLE, ...role }, "portcullis:index:FederatedCredentials"),
            ...[INLINE_TYPE, ATTACHMENT_TYPE].map((type) => declare(type, outputs, ROLE_TYPE)),
        ];
        return check([...resources, ...others], { ...HEALTHY, ...replies });
    };

    test("has nothing to add if it is as deployed", async () => {
        const text = "The objects in AWS are as deployed.";
        expect(await checkRole({})).toEqual({ component: "it", topic: "drift", state: "ok", text });
    });

    test("needs attention with policies that were added by hand, also on a later page, and says how to remove them", async () => {
        const first = `${attached("arn:own")}<IsTruncated>true</IsTruncated><Marker>1</Marker>`;
        const ListAttachedRolePolicies = [first, attached(ADMIN, "arn:$(id)")];
        expect(await checkRole({ ...BY_HAND, ListAttachedRolePolicies })).toMatchObject({
            state: "attention",
            text: `The role reader has the inline policy more. The role reader has the managed policy arn:$(id). The role reader has the managed policy ${ADMIN}.`,
            remedy: [
                "Run `aws iam delete-role-policy --role-name reader --policy-name more`.",
                "Run `aws iam detach-role-policy --role-name reader --policy-arn 'arn:$(id)'`.",
                `Run \`aws iam detach-role-policy --role-name reader --policy-arn ${ADMIN}\`.`,
                "To keep a change, first declare it in the program.",
            ].join(" "),
        });
    });

    test.each([
        [["Deny"], "ok"],
        [["Deny", "Allow"], "attention"],
        [[], "attention"],
    ])("with an added policy that has the effects %j, is %s", async (effects, state) => {
        const Statement = effects.map((Effect) => ({ Effect, Action: "*", Resource: "*" }));
        const finding = await checkRole({
            ListAttachedRolePolicies: attached("arn:own", "arn:added"),
            GetPolicy: "<Policy><DefaultVersionId>v2</DefaultVersionId></Policy>",
            GetPolicyVersion: `<PolicyVersion><Document>${JSON.stringify({ Statement })}</Document></PolicyVersion>`,
        });
        expect(finding?.state).toBe(state);
        expect(JSON.stringify(finding)).toContain("has the managed policy arn:added");
    });

    test.each([
        [["reader"], [ADMIN], "ok"],
        [["reader"], [], "attention"],
        [["writer"], [ADMIN], "attention"],
    ])("if %j is adopted, and the role had %j at the last update, is %s", async (unmanaged, had, state) => {
        const gate = { id: "sign-in", title: "", fix: "", recovery: "", entries: [], unmanaged };
        const access = serializeAccess({ gates: [gate], expiries: [] });
        const record = declare(
            "portcullis:shared:AccessRecord",
            { access },
            "portcullis:index:FederatedCredentials",
        );
        const role = { managedPolicyArns: had, inlinePolicies: [{ name: "more" }] };
        const finding = await checkRole(BY_HAND, { role, others: [record] });
        expect(finding?.state).toBe(state);
        expect(JSON.stringify(finding)).toContain(ADMIN);
    });

    test.each<[string, Record<string, unknown>, number]>([
        [ATTACHMENT_TYPE, { role: "reader", policyArn: ADMIN }, 1],
        [ATTACHMENT_TYPE, { role: "writer", policyArn: ADMIN }, 2],
        [INLINE_TYPE, { role: "reader", name: "more" }, 1],
        [
            "aws:iam/policyAttachment:PolicyAttachment",
            { name: "more", roles: ["reader"], policyArn: ADMIN },
            1,
        ],
        ["aws-native:iam:RolePolicy", { roleName: "reader", policyName: "more" }, 1],
    ])("counts a %s with %j outside the component as declared", async (type, outputs, count) => {
        const finding = await checkRole(BY_HAND, { others: [declare(type, outputs)] });
        expect(finding?.text.match(/reader has the/g)).toHaveLength(count);
    });

    test.each([{ policyArn: ENCRYPTED_VALUE }, { role: ENCRYPTED_VALUE }])(
        "names no policy that may be a secret of the stack",
        async (secret) => {
            const others = [declare(ATTACHMENT_TYPE, { role: "reader", policyArn: ADMIN, ...secret })];
            const finding = await checkRole(BY_HAND, { others });
            expect(finding).toMatchObject({ state: "unknown", needsSecrets: true });
            expect(JSON.stringify(finding)).not.toContain(ADMIN);
        },
    );

    test.each<[string, Replies, object]>([
        ["reader has lost the policy arn:own.", { ListAttachedRolePolicies: attached("arn:own-2") }, {}],
        [
            "work of the role reader has gained",
            { GetRolePolicy: `<PolicyDocument>${toPolicy("*")}</PolicyDocument>` },
            {},
        ],
        ["The role reader was deleted.", { ListRolePolicies: toXmlError(404, "NoSuchEntity") }, {}],
        [
            "can last 43200 seconds instead of 3600",
            { GetRole: describeRole("<MaxSessionDuration>43200</MaxSessionDuration>") },
            { maxSessionDuration: 3_600 },
        ],
        ["has lost the permissions boundary arn:limit", {}, { permissionsBoundary: "arn:limit" }],
    ])("needs attention: %s", async (phrase, replies, role) => {
        const text = expect.stringContaining(phrase);
        expect(await checkRole(replies, { role })).toMatchObject({ state: "attention", text });
    });

    const GetPolicy = "<Policy><DefaultVersionId>v2</DefaultVersionId></Policy>";
    const toVersion = (name: string) =>
        `<PolicyVersion><Document>${toPolicy(name)}</Document></PolicyVersion>`;
    test.each<[Replies, document: string, expected: object]>([
        [{ GetPolicy, GetPolicyVersion: toVersion("own") }, toPolicy("own"), { state: "ok" }],
        [{ GetPolicy, GetPolicyVersion: toVersion("*") }, toPolicy("own"), { state: "attention" }],
        [{ GetPolicy: toXmlError(404, "NoSuchEntity") }, toPolicy("own"), { state: "attention" }],
        [{ GetPolicy: IAM_DENIED }, toPolicy("own"), { state: "unknown" }],
        [{}, "", { state: "ok", unchecked: [expect.stringContaining("is a secret")] }],
    ])("compares the stack's own managed policy with %j", async (replies, policyDocument, expected) => {
        expect(await checkRole(replies, { policy: { policyDocument } })).toMatchObject(expected);
    });

    test("needs attention with another thumbprint, which no update restores", async () => {
        const outputs = {
            arn: toArn("iam", "oidc-provider/sso"),
            clientIdLists: [],
            thumbprintLists: ["aa"],
        };
        const type = "aws:iam/openIdConnectProvider:OpenIdConnectProvider";
        const others = [declare(type, outputs, "portcullis:index:FederatedCredentials")];
        const GetOpenIDConnectProvider = listMembers("ThumbprintList", ["aa", "bb"]);
        expect(await checkRole({ GetOpenIDConnectProvider }, { others })).toMatchObject({
            state: "attention",
            remedy: expect.stringContaining("--thumbprint-list aa`"),
        });
    });

    test("stays OK with a boundary that was added by hand", async () => {
        const GetRole = describeRole(
            "<PermissionsBoundary><PermissionsBoundaryArn>arn:limit</PermissionsBoundaryArn></PermissionsBoundary>",
        );
        const additions = ["The role reader has the permissions boundary arn:limit."];
        expect(await checkRole({ GetRole })).toMatchObject({ state: "ok", additions });
    });

    describe.each(["GetRolePolicy", "ListAttachedRolePolicies", "ListRolePolicies"])(
        "without %s",
        (action) => {
            test("is unknown if it is denied, and names the right", async () => {
                expect(await checkRole({ [action]: IAM_DENIED })).toMatchObject({
                    state: "unknown",
                    remedy: `Grant this role iam:${action}.`,
                });
            });

            test.each([PROXY_PAGE, { body: "" }, toXmlError(403, "ExpiredToken")])(
                "is unknown after %j",
                async (reply) => {
                    expect(await checkRole({ [action]: reply })).toMatchObject({ state: "unknown" });
                },
            );
        },
    );

    test("is unknown if a list never reaches its next page", async () => {
        const finding = await checkRole({ ListRolePolicies: "<IsTruncated>true</IsTruncated>" });
        expect(finding).toMatchObject({ state: "unknown", text: expect.stringContaining("is not AWS's") });
    });

    test("is unknown with a secret policy, which hides no other finding", async () => {
        const secret = { policy: { policy: ENCRYPTED_VALUE } };
        expect(await checkRole({}, secret)).toMatchObject({
            state: "unknown",
            remedy: expect.stringContaining("--show-secrets"),
            needsSecrets: true,
        });
        expect(await checkRole({ ListAttachedRolePolicies: "" }, secret)).toMatchObject({
            state: "attention",
            unchecked: [expect.stringContaining("only an encrypted value for policy")],
        });
    });
});

describe("the SSH components", () => {
    const parent = "portcullis:index:SshKeyRotation";
    const secret = declare(
        "aws:secretsmanager/secret:Secret",
        { arn: toArn("secretsmanager", "secret:a") },
        parent,
    );
    const resources = [
        secret,
        declare(ROLE_TYPE, ROLE, parent),
        declare("aws:kms/key:Key", { arn: toArn("kms", "key/1"), policy: toPolicy("own") }, parent),
        declare("aws:lambda/function:Function", { arn: toArn("lambda", "function:signer") }, parent),
    ];
    const HEALTHY = {
        GetRole: TRUST,
        ListAttachedRolePolicies: "",
        ListRolePolicies: "",
        GetKeyPolicy: toJson({ Policy: toPolicy("own") }),
        DescribeKey: toJson({ KeyMetadata: { KeyState: "Enabled" } }),
        GetResourcePolicy: toJson({ ARN: "arn" }),
        DescribeSecret: toJson({ ARN: "arn" }),
        ListGrants: toJson({ Grants: [] }),
        policy: NOT_FOUND,
        GetFunction: toJson({ Configuration: { FunctionArn: "arn" } }),
    };

    test.each<[string, string, Replies]>([
        ["ok", "objects in AWS are as deployed", {}],
        ["attention", "function:signer was deleted", { GetFunction: NOT_FOUND }],
        [
            "attention",
            "has the state PendingDeletion",
            { DescribeKey: toJson({ KeyMetadata: { KeyState: "PendingDeletion" } }) },
        ],
        ["attention", "trust policy of reader has gained", { GetRole: TRUST.replace("sso", "*") }],
        ["unknown", "Grant this role lambda:GetFunction.", { GetFunction: ACCESS_DENIED }],
        ["unknown", "Grant this role kms:DescribeKey.", { DescribeKey: ACCESS_DENIED }],
        ["unknown", "Grant this role iam:GetRole.", { GetRole: IAM_DENIED }],
        ["attention", `has the managed policy ${ADMIN}`, { ListAttachedRolePolicies: attached(ADMIN) }],
        [
            "attention",
            "--grant-id g1",
            { ListGrants: toJson({ Grants: [{ GrantId: "g1", GranteePrincipal: "arn" }] }) },
        ],
        [
            "ok",
            "as deployed",
            { ListGrants: toJson({ Grants: [{ GranteePrincipal: "ssm.amazonaws.com" }] }) },
        ],
        ["attention", "restore-secret", { DescribeSecret: toJson({ DeletedDate: 1 }) }],
        ["unknown", "kms:GetKeyPolicy is not AWS's", { GetKeyPolicy: PROXY_PAGE }],
        ["attention", "kms:GetKeyPolicy is not AWS's", { GetKeyPolicy: PROXY_PAGE, GetFunction: NOT_FOUND }],
        ["unknown", "The request failed", { policy: toJson({ Policy: "?" }) }],
        [
            "attention",
            "A part whose request failed.",
            { policy: toJson({ Policy: "?" }), DescribeKey: NOT_FOUND },
        ],
        ["unknown", "Grant this role lambda:GetPolicy.", { policy: ACCESS_DENIED }],
        ["unknown", "lambda:GetPolicy is not AWS's", { policy: toJson({}) }],
        ["unknown", "lambda:GetFunction is not AWS's", { GetFunction: toJson({}) }],
        ["unknown", "GetResourcePolicy is not AWS's", { GetResourcePolicy: toJson({}) }],
    ])("are %s: %s", async (state, phrase, replies) => {
        const finding = await check(resources, { ...HEALTHY, ...replies });
        expect(finding?.state).toBe(state);
        expect(JSON.stringify(finding)).toContain(phrase);
    });

    const [Service, rule] = ["events.amazonaws.com", "arn:aws:events:eu-west-1:1:rule/renew"];
    test.each([
        ["ok", "as deployed", { Service }, rule],
        ["attention", `has lost ${Service} from renew`, "*", rule],
        ["attention", `has lost ${rule} from renew`, { Service }, `${rule}*`],
    ])("have a function's permission that is %s: %s", async (state, phrase, Principal, source) => {
        const outputs = { function: "signer", statementId: "renew", principal: Service, sourceArn: rule };
        const permission = declare("aws:lambda/permission:Permission", outputs, parent);
        const Statement = [{ Sid: "renew", Principal, Condition: { ArnLike: { "AWS:SourceArn": source } } }];
        const policy = toJson({ Policy: JSON.stringify({ Statement }) });
        const finding = await check([...resources, permission], { ...HEALTHY, policy });
        expect([finding?.state, JSON.stringify(finding)]).toEqual([state, expect.stringContaining(phrase)]);
    });

    const FLEET = { id: "fleet", tag: { key: "worker", value: "yes" }, document: "keys" };
    const SECRET = { RotationEnabled: true, VersionIdsToStages: { v1: ["AWSCURRENT"] } };
    const listInstances = (...ids: string[]) => {
        const state =
            "<launchTime>2020-01-01T00:00:00Z</launchTime><instanceState><name>running</name></instanceState>";
        const items = ids.map((id) => `<item><instanceId>${id}</instanceId>${state}</item>`).join("");
        return `<reservationSet><item><instancesSet>${items}</instancesSet></item></reservationSet>`;
    };
    let records: object[];
    beforeAll(async () => {
        const { publicKey } = await generateKeyPair("ed25519");
        const [id, since] = [computeSshFingerprint(publicKey), new Date().toISOString()];
        records = [
            { id, publicKey, versionId: "v1", since },
            { id: "i-1", status: "ready", since, seen: { [id]: since } },
        ];
    });

    test.each<[string, string, Replies, object?]>([
        ["ok", "1 of 1", {}, FLEET],
        [
            "attention",
            "i-2 is quarantined",
            { DescribeInstances: [`${listInstances("i-1")}<nextToken>1</nextToken>`, listInstances("i-2")] },
            FLEET,
        ],
        [
            "unknown",
            "Cannot ask EC2",
            {
                DescribeInstances: {
                    status: 403,
                    body: "<Response><Errors><Error><Code>UnauthorizedOperation</Code></Error></Errors></Response>",
                },
            },
            FLEET,
        ],
        ["unknown", "(UnexpectedAnswer)", { DescribeInstances: PROXY_PAGE }, FLEET],
        ["unknown", "(UnexpectedAnswer)", { DescribeInstances: { body: "" } }, FLEET],
        ["unknown", "does not have the workers' tag", {}, { id: "other" }],
        ["attention", "secret with the SSH key was deleted", { DescribeSecret: NOT_FOUND }, FLEET],
        [
            "attention",
            "secret with the SSH key was deleted",
            { DescribeSecret: toJson({ ...SECRET, DeletedDate: 1e9 }) },
            FLEET,
        ],
    ])("have workers that are %s: %s", async (state, phrase, replies, fleet = {}) => {
        const table = declare("aws:dynamodb/table:Table", { name: "workers" }, parent);
        const healthy = {
            Scan: toJson({ Items: [...records, fleet].map((item) => marshall(item)) }),
            DescribeSecret: toJson(SECRET),
            DescribeInstances: listInstances("i-1"),
        };
        const finding = await check([secret, table], { ...healthy, ...replies }, "workers");
        expect(finding).toMatchObject({ state, text: expect.stringContaining(phrase) });
    });
});

test.each<[string, string, string | AwsReply]>([
    ["ok", "as deployed", ""],
    ["attention", "has gained tcp 22 from 0.0.0.0/0", describeRule("0.0.0.0/0")],
    [
        "attention",
        "sg-1 was deleted",
        {
            status: 400,
            body: "<Response><Errors><Error><Code>InvalidGroup.NotFound</Code></Error></Errors></Response>",
        },
    ],
    ["unknown", "is not AWS's", PROXY_PAGE],
    ["unknown", "is not AWS's", "<nextToken>1</nextToken>"],
])("a security group is %s after the second page of its rules: %s", async (state, phrase, page) => {
    const outputs = {
        securityGroupId: "sg-1",
        ipProtocol: "tcp",
        fromPort: 22,
        toPort: 22,
        cidrIpv4: "10.0.0.0/8",
    };
    const type = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
    const rule = declare(type, { ...outputs, arn: toArn("ec2", "rule/1") }, "portcullis:index:VaultCluster");
    const group = { ...rule, type: "aws:ec2/securityGroup:SecurityGroup", id: "sg-1", outputs: {} };
    const DescribeSecurityGroupRules = [`${describeRule("10.0.0.0/8")}<nextToken>1</nextToken>`, page];
    const text = expect.stringContaining(phrase);
    expect(await check([group, rule], { DescribeSecurityGroupRules })).toMatchObject({ state, text });
});

function describeRule(range: string): string {
    return `<securityGroupRuleSet><item><ipProtocol>tcp</ipProtocol><fromPort>22</fromPort><toPort>22</toPort><cidrIpv4>${range}</cidrIpv4></item></securityGroupRuleSet>`;
}
