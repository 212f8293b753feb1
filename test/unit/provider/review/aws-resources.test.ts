/** The rows for resources that carry a policy, and for security groups. */
import { expect, test } from "@jest/globals";
import {
    declare,
    listLines,
    review,
    toDocument,
    UNKNOWN,
    type Declared,
} from "../../../support/review/plans";

const admit = (AWS: string) => toDocument({ Action: "sqs:SendMessage", Resource: "*", Principal: { AWS } });
const queue = (name: string, policy?: string) => declare("aws:sqs/queue", name, { name, policy });
const queuePolicy = (queueUrl: string) =>
    declare("aws:sqs/queuePolicy", "p", { queueUrl, policy: admit("111111111111") });
const ROW = "sqs:SendMessage on * for account 111111111111";
const bucket = declare("aws:s3/bucket", "logs", { bucket: "logs" });
const denial = declare("aws:s3/bucketPolicy", "tls", {
    bucket: "logs",
    policy: toDocument({ Effect: "Deny", Action: "s3:*", Resource: "*", Principal: "*" }),
});
const permission = (more: object = {}) =>
    declare("aws:lambda/permission", "call", {
        action: "lambda:InvokeFunction",
        function: "api",
        principal: "*",
        ...more,
    });

const group = (...ingress: object[]) => declare("aws:ec2/securityGroup", "db", { name: "db", ingress });
const from = (range: string, toPort = 5432) => ({
    protocol: "tcp",
    fromPort: 5432,
    toPort,
    cidrBlocks: [range],
});
const rule = (inputs: object, more: object = {}) =>
    declare(
        "aws:vpc/securityGroupIngressRule",
        "rule",
        { securityGroupId: "db", ipProtocol: "6", fromPort: 5432, toPort: 5432, ...inputs },
        more,
    );
const web = declare("aws:ec2/securityGroup", "web", { name: "web" });

test.each<[string, Declared[], Declared[], string[]]>([
    ["a queue's own policy", [queue("a")], [queue("a", admit("111111111111"))], [`+ queue a: ${ROW}`]],
    [
        "a policy that moves out of its queue",
        [queue("a", admit("111111111111"))],
        [queue("a"), queuePolicy("a")],
        [],
    ],
    [
        "a policy that moves to another queue",
        [queue("a"), queue("b"), queuePolicy("a")],
        [queue("a"), queue("b"), queuePolicy("b")],
        [`- queue a: ${ROW}`, `+ queue b: ${ROW}`],
    ],
    [
        "a type that nobody has listed",
        [],
        [declare("aws:future/thing", "x", { rules: [{ text: admit("111111111111") }] })],
        [`+ thing x: ${ROW}`],
    ],
    [
        "a document as an object",
        [],
        [declare("aws-native:sns:Topic", "x", { policyDocument: JSON.parse(admit("111111111111")) })],
        [`+ topic x: ${ROW}`],
    ],
    [
        "a denial that leaves its bucket",
        [bucket, denial],
        [bucket],
        ["+ bucket logs: no longer limited by a denial of s3:* on * for anybody"],
    ],
    ["a denial that goes with its bucket", [bucket, denial], [], []],
    [
        "a function's permission",
        [],
        [permission({ principal: "s3.amazonaws.com", sourceAccount: "1" })],
        [
            "+ function api: lambda:InvokeFunction on it for s3.amazonaws.com if aws:SourceAccount StringEquals 1",
        ],
    ],
    [
        "a wider range",
        [group(from("10.0.0.0/16"))],
        [group(from("10.0.0.0/8"))],
        ["+ security group db: tcp 5432 from 10.0.0.0/8"],
    ],
    [
        "fewer ports",
        [group(from("10.0.0.0/8", 5440))],
        [group(from("10.0.0.0/8"))],
        ["- security group db: tcp 5432-5440 from 10.0.0.0/8, except tcp 5432 from 10.0.0.0/8"],
    ],
    [
        "a rule that moves out of its group",
        [group(from("10.0.0.0/8"))],
        [group(), rule({ cidrIpv4: "10.0.0.0/8" })],
        [],
    ],
    [
        "a rule for a new group",
        [group()],
        [
            group(),
            web,
            rule(
                { referencedSecurityGroupId: UNKNOWN },
                { propertyDependencies: { referencedSecurityGroupId: [web.urn] } },
            ),
        ],
        ["+ security group db: tcp 5432 from security group web"],
    ],
    [
        "a rule for an address that is not known",
        [group()],
        [group(), rule({ cidrIpv4: UNKNOWN })],
        ['? security group db: cidrIpv4 of "rule" is not known yet'],
    ],
    [
        "egress",
        [group()],
        [
            group(),
            declare("aws:ec2/securityGroupRule", "out", {
                type: "egress",
                securityGroupId: "db",
                ...from("0.0.0.0/0"),
            }),
        ],
        [],
    ],
])("%s", (_what, before, after, lines) => {
    expect(listLines(before, after)).toEqual(lines);
});

test.each<[Declared, boolean]>([
    [queue("a", admit("*")), true],
    [permission(), true],
    [permission({ principalOrgId: "o-1" }), false],
    [group(from("0.0.0.0/0")), true],
    [rule({ cidrIpv6: "::/0" }), true],
    [group(from("10.0.0.0/8")), false],
])("a way in for strangers is flagged (%#)", (resource, isOpen) => {
    expect(review([], [resource]).openToStrangers).toBe(isOpen);
});

const block = (blockPublicPolicy: boolean, name = "block") =>
    declare("aws:s3/bucketPublicAccessBlock", name, {
        bucket: "logs",
        blockPublicAcls: true,
        blockPublicPolicy,
    });

test.each<[string, Declared[], Declared[], string[]]>([
    ["comes with its bucket", [], [bucket, block(true)], []],
    ["goes with its bucket", [bucket, block(true)], [], []],
    [
        "is loosened",
        [bucket, block(true)],
        [bucket, block(false)],
        ["+ bucket logs: no longer limited by blockPublicPolicy"],
    ],
    ["comes later", [bucket], [bucket, block(false)], ["- bucket logs: limited by blockPublicAcls"]],
    [
        "is renamed",
        [bucket, block(false)],
        [bucket, block(false, "new")],
        ["+ bucket logs: no longer limited by blockPublicAcls"],
    ],
])("a block of public access that %s", (_case, before, after, lines) => {
    expect(listLines(before, after)).toEqual(lines);
});

const attachment = (name: string, role = "api") =>
    declare("aws:iam/rolePolicyAttachment", name, {
        role,
        policyArn: "arn:aws:iam::aws:policy/ReadOnlyAccess",
    });
const inline = (resource: string, name?: string) =>
    declare("aws:iam/rolePolicy", resource, { role: "api", name, policy: toDocument({ Action: "s3:*" }) });
const LOSS = "- role api: ReadOnlyAccess";

test.each<[string, Declared[], Declared[], string[], string | undefined]>([
    ["a renamed attachment", [attachment("a")], [attachment("b")], [LOSS], "aliases"],
    [
        "one of two equal attachments",
        [attachment("a"), attachment("b")],
        [attachment("b")],
        [LOSS],
        "retainOnDelete",
    ],
    [
        "an attachment that moves",
        [attachment("a")],
        [attachment("b", "web")],
        [LOSS, "+ role web: ReadOnlyAccess"],
        undefined,
    ],
    [
        "a renamed inline policy",
        [inline("a", "s3")],
        [inline("b", "s3")],
        ["- role api: s3:* on * (policy s3)"],
        "aliases",
    ],
    ["an inline policy with a new name", [inline("a", "s3")], [inline("b", "files")], [], undefined],
    ["an inline policy without a name", [inline("a")], [inline("b")], [], undefined],
])("Pulumi deletes last: %s", (_case, before, after, lines, remedy) => {
    expect(listLines(before, after)).toEqual(lines);
    expect(review(before, after).warnings.map(({ text }) => /`(\w+)`/.exec(text)?.[1])).toEqual(
        remedy ? [remedy] : [],
    );
});
