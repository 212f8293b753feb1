/** Tests that `status --live` calls nothing in order that it saw in another AWS account or HSM cluster, or not at all. */
import { afterEach, describe, expect, jest, test } from "@jest/globals";
import { checkLive } from "../../../../cli/status/live/check-live";
import { CliProcess } from "../../../../provider/cloudhsm/cli/cli-process";
import { useEnvironment } from "../../cleanup";
import { APPROVERS, CLUSTER, POLICY } from "../../provider/cloudhsm/fake-cluster";
import { ACCESS_DENIED, useFakeAws, type AwsReply } from "../aws/fake-aws";

const aws = useFakeAws();
const setVariable = useEnvironment();
afterEach(() => {
    jest.restoreAllMocks();
});

const exportResource = (type: string, outputs: Record<string, unknown>) => ({
    urn: `urn:pulumi:prod::platform::${type}::it`,
    type,
    name: "it",
    outputs,
    isPendingDelete: false,
});

describe("AWS sign-in", () => {
    const ACCOUNT = "123456789012";
    const trust = (Principal: string) => JSON.stringify({ Statement: [{ Principal }] });
    const describeRole = (principal: string) => ({
        body: `<AssumeRolePolicyDocument>${encodeURIComponent(trust(principal))}</AssumeRolePolicyDocument>`,
    });

    function check(account: string, role: AwsReply, change = {}) {
        aws.respond = (body) =>
            body.includes("GetCallerIdentity") ? { body: `<Account>${account}</Account>` } : role;
        const outputs = {
            name: "reader",
            arn: `arn:aws:iam::${ACCOUNT}:role/reader`,
            assumeRolePolicy: trust("sso"),
            ...change,
        };
        const { urn: parent } = exportResource("portcullis:index:FederatedCredentials", {});
        return checkLive([{ ...exportResource("aws:iam/role:Role", outputs), parent }]);
    }

    test.each<[string, string, AwsReply]>([
        ["ok", "as deployed", describeRole("sso")],
        ["attention", "gained Principal=*", describeRole("*")],
        ["attention", "was deleted", { status: 404, body: "<Code>NoSuchEntity</Code>" }],
        ["unknown", "AWS refused iam:GetRole", ACCESS_DENIED],
    ])("is %s: %s", async (state, phrase, role) => {
        expect(await check(ACCOUNT, role)).toMatchObject([{ state, text: expect.stringContaining(phrase) }]);
    });

    test.each([
        ["those of 999999999999", "999999999999", {}],
        ["which AWS account", ACCOUNT, { arn: undefined }],
        ["no usable value", ACCOUNT, { assumeRolePolicy: undefined }],
    ])("is unknown, and reads no role: %s", async (phrase, account, change) => {
        expect(await check(account, describeRole("sso"), change)).toMatchObject([
            { state: "unknown", text: expect.stringContaining(phrase) },
        ]);
        expect(aws.requests.join()).not.toContain("GetRole");
    });
});

test.each([
    ["ok", ["own-1"], 2, "as in the policy"],
    ["attention", ["own-1"], 1, "1 instead of 2"],
    ["unknown", ["other-1"], 2, "this stack does not know"],
    ["unknown", [], 1, "this stack does not know"],
])(
    "a quorum is %s with the recorded HSMs %j and a live value of %i",
    async (state, hsmSerials, quorum, phrase) => {
        setVariable("PORTCULLIS_CLOUDHSM", undefined);
        const admin = {
            role: "admin",
            locked: false,
            quorum: [{ strategy: "token-sign", status: "enabled" }],
            "cluster-coverage": "full",
        };
        // One object answers all three queries.
        const data = {
            hsms: [{ "serial-number": "own-1" }],
            users: APPROVERS.map(({ username }) => ({ username, ...admin })),
            user: 2,
            quorum,
        };
        const cli = { runCommand: () => Promise.resolve(data), end: () => Promise.resolve() };
        jest.spyOn(CliProcess, "start").mockResolvedValue(cli as unknown as CliProcess);
        const policy = exportResource("portcullis:cloudhsm:QuorumPolicy", {
            ...POLICY,
            cluster: CLUSTER,
            hsmSerials,
        });
        expect(await checkLive([policy])).toMatchObject([{ state, text: expect.stringContaining(phrase) }]);
    },
);
