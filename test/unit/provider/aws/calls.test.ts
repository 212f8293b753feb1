/** Tests where calls to AWS go, and which answers count as AWS's. */
import { expect, test } from "@jest/globals";
import { createAwsApi } from "../../../../provider/aws/api/calls";
import { LIMITS } from "../../../../provider/shared/input/limits";
import { toXmlError, toXmlReply, useFakeAws } from "../../cli/aws/fake-aws";

const aws = useFakeAws();
const connect = () => createAwsApi("eu-west-3", { maxAttempts: 1 });
const getRole = () => connect().call("iam", "GetRole", { RoleName: "any" });

test("a service's own variable takes precedence over AWS_ENDPOINT_URL", async () => {
    aws.setVariable("AWS_ENDPOINT_URL_IAM", `${aws.url}/iam`);
    aws.respond = (_body, { url }) => toXmlReply("GetRole", `<Role><Path>${url ?? ""}</Path></Role>`);
    expect((await getRole())?.Role?.Path).toMatch(/^\/iam/);
});

test("only a 404 with one of AWS's codes means that the object is gone", async () => {
    aws.respond = () => toXmlError(404, "NoSuchEntity");
    expect(await getRole()).toBeUndefined();
    aws.respond = () => ({ status: 404, body: "<Response><Text>No route.</Text></Response>" });
    await expect(getRole()).rejects.toThrow("AWS refused iam:GetRole");
});

test("an outage is not blamed on the credentials", async () => {
    aws.respond = () => toXmlError(503, "ServiceUnavailable");
    await expect(getRole()).rejects.toMatchObject({ remedy: "Run again in a minute." });
});

test("an answer has a size limit, in XML and in JSON", async () => {
    aws.respond = () => ({ body: " ".repeat(LIMITS.response.bytes + 1) });
    await expect(getRole()).rejects.toThrow("is larger than");
    await expect(connect().call("kms", "DescribeKey", { KeyId: "any" })).rejects.toThrow("is larger than");
});

test("an answer that is not AWS's names its sender and its status", async () => {
    aws.respond = () => ({ status: 403, body: "<html>Blocked</html>" });
    await expect(connect().call("cloudhsm", "DescribeClusters", {})).rejects.toThrow(
        `${new URL(aws.url).host} sent a body in another format (HTTP 403).`,
    );
});
