/** Which statements of an IAM policy another one lacks. */
import { expect, test } from "@jest/globals";
import { listLostStatements } from "../../../../../provider/shared/iam/statements";

const read = { Effect: "Allow", Action: "s3:GetObject", Resource: "a" };
const list = { ...read, Action: "s3:ListBucket" };
const secure = { Condition: { Bool: { "aws:SecureTransport": true } } };
const except = (...NotAction: string[]) => ({ Effect: "Deny", NotAction, Resource: "*" });

test.each<[string, unknown, unknown, string[]]>([
    ["merged statements", [read, list], { ...read, Sid: "A", Action: ["s3:listbucket", "s3:GetObject"] }, []],
    ["a wider pattern", read, { ...read, Action: "s3:*", Resource: "*" }, []],
    [
        "an account for its root",
        { ...read, Principal: { AWS: "arn:aws:iam::123456789012:root" } },
        { ...read, Principal: { AWS: "123456789012" } },
        [],
    ],
    [
        "a value as text",
        { ...read, ...secure },
        { ...read, Condition: { Bool: { "aws:securetransport": ["true"] } } },
        [],
    ],
    ["an unknown form", { Action: {} }, read, ["statements that could not be read"]],
    ["one action fewer", [read, list], read, ["the statement Allow s3:ListBucket on a"]],
    [
        "no condition",
        { ...read, ...secure },
        read,
        ["the statement Allow s3:GetObject on a if aws:SecureTransport Bool true"],
    ],
    [
        "anybody for one service",
        { ...read, Principal: { Service: "s" } },
        { ...read, Principal: "*" },
        ["the statement Allow s3:GetObject on a for s"],
    ],
    ["no denial", { ...read, Effect: "Deny" }, read, ["the statement Deny s3:GetObject on a"]],
    ["a wider exception", except("s3:Get"), except("s3:*"), ["the statement Deny s3:* but not s3:Get on *"]],
])("a policy with %s", (_case, before, after, lost) => {
    expect(listLostStatements(JSON.stringify({ Statement: before }), { Statement: after })).toEqual(lost);
});

test("text that is no JSON keeps no statement, and is not quoted", () => {
    expect(listLostStatements({ Statement: read }, "{ secret")).toEqual([
        "the statement Allow s3:GetObject on a",
    ]);
});
