/** Tests that `status --live` calls nothing in order that it saw in another AWS account or HSM cluster, or not at all. */
import { afterEach, describe, expect, jest, test } from "@jest/globals";
import { checkLive } from "../../../../cli/status/live/check-live";
import { CliProcess } from "../../../../provider/cloudhsm/cli/cli-process";
import { assertFinding, runChecks } from "../../../support/status/findings";
import { useEnvironment } from "../../cleanup";
import { APPROVERS, CLUSTER, POLICY } from "../../provider/cloudhsm/fake-cluster";
import { toXmlError, toXmlReply, useFakeAws, type AwsReply } from "../aws/fake-aws";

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
    const trust = (Principal: string) => JSON.stringify({ Statement: [{ Effect: "Allow", Principal }] });
    const describeRole = (principal: string) =>
        toXmlReply(
            "GetRole",
            `<Role><AssumeRolePolicyDocument>${encodeURIComponent(trust(principal))}</AssumeRolePolicyDocument></Role>`,
        );

    function check(
        account: string,
        role: AwsReply,
        change = {},
        reads: ReturnType<typeof exportResource>[] = [],
        provider = role,
    ) {
        aws.respond = (body) => {
            const action = new URLSearchParams(body).get("Action") ?? "";
            if (action === "GetCallerIdentity") return toXmlReply(action, `<Account>${account}</Account>`);
            if (action === "GetOpenIDConnectProvider") return provider;
            return action.startsWith("List") ? toXmlReply(action, "") : role;
        };
        const outputs = {
            name: "reader",
            arn: `arn:aws:iam::${ACCOUNT}:role/reader`,
            assumeRolePolicy: trust("sso"),
            ...change,
        };
        const { urn: parent } = exportResource("portcullis:index:FederatedCredentials", {});
        return checkLive([
            { ...exportResource("aws:iam/role:Role", outputs), parent },
            ...reads.map((read) => ({ ...read, parent, isExternal: true as const })),
        ]);
    }

    test.each<[string, string, AwsReply]>([
        ["ok", "as deployed", describeRole("sso")],
        ["attention", "for anybody", describeRole("*")],
        ["attention", "was deleted", toXmlError(404, "NoSuchEntity")],
        ["unknown", "AWS refused iam:GetRole", toXmlError(403, "AccessDenied")],
        ["unknown", "(HTTP 404)", { status: 404, body: "<html>A proxy's page</html>" }],
    ])("is %s: %s", async (state, phrase, role) => {
        expect(await check(ACCOUNT, role)).toMatchObject([{ state, text: expect.stringContaining(phrase) }]);
    });

    test.each([
        [{}, /^To undo a change, run `pulumi up --refresh`/],
        [{ unmanaged: ["reader"] }, /^No update changes a role with `adopt`/],
    ])("has a remedy that works if the record says %j", async (more, remedy) => {
        const gates = [{ id: "sign-in", title: "", fix: "", recovery: "", entries: [], ...more }];
        const record = exportResource("portcullis:shared:AccessRecord", { access: { gates, expiries: [] } });
        expect(await check(ACCOUNT, describeRole("*"), {}, [record])).toMatchObject([
            { remedy: expect.stringMatching(remedy) },
        ]);
    });

    test.each([
        ["ok", "sso"],
        ["attention", "theirs"],
    ])(
        "is %s if a shared provider keeps only the client %s, whatever the role was before its adoption",
        async (state, kept) => {
            const provider = exportResource("aws:iam/openIdConnectProvider:OpenIdConnectProvider", {
                arn: `arn:aws:iam::${ACCOUNT}:oidc-provider/a`,
                clientIdLists: ["sso", "theirs"],
            });
            const former = exportResource("aws:iam/role:Role", {
                name: "reader",
                assumeRolePolicy: trust("*"),
            });
            const clients = `<ClientIDList><member>${kept}</member><member>new</member></ClientIDList>`;
            const provided = toXmlReply("GetOpenIDConnectProvider", clients);
            expect(
                await check(
                    ACCOUNT,
                    describeRole("sso"),
                    {},
                    [
                        { ...provider, name: "it-provider" },
                        { ...former, name: "it:reader" },
                    ],
                    provided,
                ),
            ).toMatchObject([{ state }]);
        },
    );

    test("does not repeat AWS's message, which may quote the session token", async () => {
        const body =
            "<ErrorResponse><Error><Code>SignatureDoesNotMatch</Code><Message>x-amz-security-token:hush</Message></Error></ErrorResponse>";
        const printed = JSON.stringify(await check(ACCOUNT, { status: 403, body }));
        expect(printed).toContain("SignatureDoesNotMatch");
        expect(printed).not.toContain("hush");
    });

    test.each([
        ["those of 999999999999", "999999999999", {}],
        ["which AWS account", ACCOUNT, { arn: undefined }],
        ["Unknown AWS partition", ACCOUNT, { arn: `arn:aws-new:iam::${ACCOUNT}:role/reader` }],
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
    ["unknown", ["other-1"], 2, "not the HSMs that this stack knows"],
    ["unknown", [], 1, "not the HSMs that this stack knows"],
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

test.each(["", "half-a-key"])(
    "an existing bucket's store is not asked with only the key id %j",
    async (keyId) => {
        const settings = { S3_ENDPOINT: aws.url, BUCKET: "backup", REGION: "eu-west-2", CLUSTER: "vault" };
        const env = [
            { name: "AWS_ACCESS_KEY_ID" },
            ...Object.entries(settings).map(([name, value]) => ({
                name: `PORTCULLIS_SNAPSHOT_${name}`,
                value,
            })),
        ];
        const template = { spec: { containers: [{ name: "save", env }] } };
        const job = exportResource("kubernetes:batch/v1:CronJob", {
            spec: {
                schedule: "17 1 * * *",
                startingDeadlineSeconds: 60,
                jobTemplate: { spec: { activeDeadlineSeconds: 60, template } },
            },
        });
        const { urn: parent } = exportResource("portcullis:index:VaultBackup", {});
        const findings = await runChecks([{ ...job, parent }], {
            AWS_ACCESS_KEY_ID: keyId,
            AWS_SECRET_ACCESS_KEY: "",
        });
        assertFinding(findings, "it snapshot", "unknown", /No access key is set/);
        expect(aws.requests).toEqual([]);
    },
);
