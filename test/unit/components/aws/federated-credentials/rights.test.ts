/** Which of a role's policies count as rights, and which as limits. */
import { expect, test } from "@jest/globals";
import { describeRights } from "../../../../../components/aws/federated-credentials/rights";
import { UNKNOWN } from "../../../../../provider/engine/resource";

const ALL = { Effect: "Allow", Action: "*", Resource: "*" };
const inline = (Statement: object) => ({ inline: { own: JSON.stringify({ Statement }) } });
const managed = (name: string, account = "aws") => ({
    managed: { own: `arn:aws-cn:iam::${account}:policy/${name}` },
});

test.each<[object, rights: number, limits: number, hasAllRights: boolean]>([
    [inline(ALL), 1, 0, true],
    [inline({ ...ALL, Condition: { Bool: { "aws:ViaAWSService": "true" } } }), 1, 0, false],
    [inline({ Effect: "Allow", NotAction: "iam:*", Resource: "*" }), 1, 0, false],
    [inline({ ...ALL, Effect: "Deny" }), 0, 1, false],
    [{ inline: { own: "not JSON" } }, 1, 0, false],
    [{ inline: { own: "" }, boundary: UNKNOWN }, 0, 1, false],
    [managed("AdministratorAccess"), 1, 0, true],
    [managed("AdministratorAccess-Amplify"), 1, 0, false],
    [managed("AdministratorAccess", "123456789012"), 1, 0, false],
    [managed("AWSCompromisedKeyQuarantineV3"), 0, 1, false],
])("%j has %d rights and %d limits, and allows everything: %p", (policies, ...expected) => {
    const {
        role: { rights = [], limits = [] },
        hasAllRights = false,
    } = describeRights(policies);
    expect([rights.length, limits.length, hasAllRights]).toEqual(expected);
});
