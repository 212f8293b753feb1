/** Which of Auto Scaling's activities explains missing nodes, and with which credentials they are read. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "@jest/globals";
import { createAwsApi } from "../../../../../provider/aws/api/calls";
import { connectAsProvider } from "../../../../../provider/aws/api/provider-settings";
import { explainLaunchFailure } from "../../../../../provider/vault/nodes/launch-failure";
import { errorResponse, queryResponse, type Handlers } from "../../../../../tools/services/aws/mock/calls";
import { MotoProxy } from "../../../../../tools/services/aws/mock/moto-proxy";
import { formatActivities, SPOT_QUOTA } from "../../../../support/vault/cluster/scaling-activities";
import { useTemporaryFolders } from "../../../cleanup";
import { toXmlReply, useFakeAws } from "../../../cli/aws/fake-aws";

const createFolder = useTemporaryFolders();
const QUERY = { groupName: "vault", groupArn: "own", since: new Date(0) };
const at = (seconds: number, StatusCode = "Failed") => ({
    StartTime: new Date(seconds * 1_000).toISOString(),
    StatusCode,
});
const fakeAws = useFakeAws();
const { setVariable } = fakeAws;
function explain(...activities: Record<string, string>[]) {
    const result = `<DescribeScalingActivitiesResult>${formatActivities(...activities)}</DescribeScalingActivitiesResult>`;
    fakeAws.respond = () => toXmlReply("DescribeScalingActivities", result);
    return explainLaunchFailure(() => Promise.resolve(createAwsApi("eu-west-3")), QUERY);
}

test.each([
    [SPOT_QUOTA, "L-34B43A08"],
    ["You have requested more vCPU capacity than your current vCPU limit of 5 allows.", "L-1216C47A"],
    ["The specified instance type is not eligible for Free Tier.", "paid plan"],
    ["Termination Reason: Client.InvalidKMSKey.InvalidState", "default key for EBS"],
    ["There is no Spot capacity available that matches your request.", "more types"],
    ["Something <new>.", "Auto Scaling reports"],
])("quotes %s", async (StatusMessage, remedy) => {
    const text = await explain({ StatusMessage });
    expect(text).toContain(`"${StatusMessage}"`);
    expect(text).toContain(remedy);
});

test.each<[string, Record<string, string>[]]>([
    ["the newest failure", [at(90), { ...at(5), StatusMessage: "Access denied." }]],
    ["an attempt that launched only some nodes", [at(6, "Successful"), at(5)]],
    ["a cancelled launch that is being repeated", [at(90, "PreInService"), at(5, "Cancelled")]],
])("reports %s", async (_title, activities) => {
    expect(await explain(...activities)).toContain(SPOT_QUOTA);
});

test.each<[string, Record<string, string>[]]>([
    ["a failure before this run", [at(-5)]],
    ["a failure that is over", [at(90, "Successful"), at(5)]],
    ["a failure before a node that is joining", [at(90, "MidLifecycleAction"), at(5)]],
    ["a termination", [{ Description: "Terminating EC2 instance: i-1" }]],
    ["another account's group", [{ AutoScalingGroupARN: "other" }]],
])("does not blame %s", async (_title, activities) => {
    expect(await explain(...activities)).toBeUndefined();
});

describe("with a provider's settings", () => {
    let aws: MotoProxy;
    let url: string;
    const explainAs = (settings: Record<string, unknown>) =>
        explainLaunchFailure(() => connectAsProvider((name) => settings[name], "eu-west-3"), QUERY);
    const listKeys = () => aws.calls.map(({ accessKeyId }) => accessKeyId);

    beforeEach(async () => {
        // The handlers answer every call, so there is no moto behind them.
        aws = new MotoProxy("");
        const startSession: Handlers[string] = (call) =>
            queryResponse(
                call,
                `<Credentials><AccessKeyId>${call.form.RoleArn ?? ""}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken></Credentials>`,
            );
        aws.use({
            "autoscaling:*": (call) => queryResponse(call, formatActivities({})),
            "sts:*": startSession,
            // The call is not signed, so it names no service.
            ":AssumeRoleWithWebIdentity": startSession,
        });
        url = await aws.listen("127.0.0.1");
        for (const name of ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]) setVariable(name, "ambient");
        setVariable("AWS_ENDPOINT_URL", url);
    });
    afterEach(() => {
        aws.close();
    });

    test("assumes its roles in turn, from its keys, at its endpoints", async () => {
        const other = new MotoProxy("");
        setVariable("AWS_ENDPOINT_URL", await other.listen("127.0.0.1"));
        const text = await explainAs({
            accessKey: "own",
            secretKey: "s",
            assumeRoles: JSON.stringify([
                { roleArn: "first", externalId: "x", tags: { team: "a" } },
                { roleArn: "second" },
            ]),
            endpoints: [{ sts: url }, { autoscaling: url }],
        });
        other.close();
        expect(text).toContain(SPOT_QUOTA);
        expect(listKeys()).toEqual(["own", "first", "second"]);
        expect(aws.calls[0]?.form).toMatchObject({ ExternalId: "x", "Tags.member.1.Key": "team" });
    });

    test("signs in with its web identity, without any keys, and then assumes its roles", async () => {
        for (const name of ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]) setVariable(name, undefined);
        setVariable("AWS_EC2_METADATA_DISABLED", "true");
        const file = join(createFolder(), "token");
        writeFileSync(file, "from-file\n");
        const text = await explainAs({
            assumeRoleWithWebIdentity: JSON.stringify({ roleArn: "web", webIdentityTokenFile: file }),
            assumeRoles: [{ roleArn: "second" }],
        });
        expect(text).toContain(SPOT_QUOTA);
        await explainAs({ assumeRoleWithWebIdentity: { roleArn: "web", webIdentityToken: "given" } });
        expect(aws.calls.flatMap(({ form }) => form.WebIdentityToken ?? [])).toEqual(["from-file", "given"]);
        expect(listKeys().filter(Boolean)).toEqual(["web", "second", "web"]);
    });

    test("prefers its profile to the environment", async () => {
        const file = join(createFolder(), "credentials");
        writeFileSync(file, "[prod]\naws_access_key_id = profile\naws_secret_access_key = s\n");
        await explainAs({ profile: "prod", sharedCredentialsFiles: [file] });
        await explainAs({});
        expect(listKeys()).toEqual(["profile", "ambient"]);
    });

    test("calls the endpoint of its profile", async () => {
        const file = join(createFolder(), "config");
        const keys = "aws_access_key_id = profile\naws_secret_access_key = s";
        writeFileSync(
            file,
            `[default]\nendpoint_url = ${fakeAws.url}\n[profile prod]\nendpoint_url = ${url}\n${keys}`,
        );
        setVariable("AWS_CONFIG_FILE", file);
        setVariable("AWS_ENDPOINT_URL", undefined);
        expect(await explainAs({ profile: "prod" })).toContain(SPOT_QUOTA);
    });

    test("says why it cannot read the reason", async () => {
        aws.use({ "autoscaling:*": (call) => errorResponse(call, "AccessDenied", "No.", 403) });
        expect(await explainAs({})).toMatch(/could not be read: .*autoscaling:DescribeScalingActivities/);
        expect(aws.calls).toHaveLength(1);
    });
});
