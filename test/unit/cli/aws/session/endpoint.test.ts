/** Whose STS is called, in every partition. */
import { expect, test } from "@jest/globals";
import { readStsPreferences } from "../../../../../provider/aws/api/partitions";
import { chooseStsEndpoint } from "../../../../../cli/aws/session/endpoint";
import { readEndpointOverride } from "../../../../../cli/aws/session/endpoint-override";

const roleIn = (partition: string) => `arn:${partition}:iam::123456789012:role/Deploy`;

test.each([
    ["aws", undefined, "https://sts.us-east-1.amazonaws.com/"],
    ["aws", "eu-west-3", "https://sts.eu-west-3.amazonaws.com/"],
    ["aws-cn", undefined, "https://sts.cn-north-1.amazonaws.com.cn/"],
    ["aws-us-gov", "us-gov-east-1", "https://sts.us-gov-east-1.amazonaws.com/"],
    ["aws-eusc", undefined, "https://sts.eusc-de-east-1.amazonaws.eu/"],
])("%s, %s", (partition, region, address) => {
    expect(chooseStsEndpoint(roleIn(partition), region, undefined).href).toBe(address);
});

test.each([
    "https://sts.internal.example/",
    "http://127.0.0.1:4566/",
    "http://localhost/",
    "http://[::1]:1/",
])("%s takes the place of AWS's own", (given) => {
    expect(chooseStsEndpoint(roleIn("aws"), undefined, given).href).toBe(given);
});

test.each([
    ["an unknown partition", "aws-moon", undefined, undefined, "Unknown partition"],
    ["no region", "aws", "evil.example/", undefined, "Invalid region"],
    ["no address", "aws", undefined, "sts", "AWS_ENDPOINT_URL_STS"],
    ["an open connection", "aws", undefined, "http://sts.example.com", "AWS_ENDPOINT_URL_STS"],
    [
        "a name that only begins like this machine's",
        "aws",
        undefined,
        "http://127.0.0.1.example.com",
        "AWS_ENDPOINT",
    ],
])("%s is refused", (_what, partition, region, given, words) => {
    expect(() => chooseStsEndpoint(roleIn(partition), region, given)).toThrow(
        expect.objectContaining({ reason: "settings", message: expect.stringContaining(words) }),
    );
});

test.each([
    ["aws", { AWS_REGION: "eu-west-1", AWS_DEFAULT_REGION: "eu-west-2" }, "sts.eu-west-1.amazonaws.com"],
    ["aws", { AWS_REGION: "", AWS_DEFAULT_REGION: "eu-west-2" }, "sts.eu-west-2.amazonaws.com"],
    ["aws", {}, "sts.eu-west-3.amazonaws.com"],
    ["aws", { AWS_REGION: "cn-north-1", AWS_DEFAULT_REGION: "us-gov-east-1" }, "sts.eu-west-3.amazonaws.com"],
    ["aws", { AWS_REGION: "us-east-2", AWS_USE_FIPS_ENDPOINT: "True" }, "sts-fips.us-east-2.amazonaws.com"],
    ["aws-us-gov", { AWS_USE_FIPS_ENDPOINT: "true" }, "sts.us-gov-west-1.amazonaws.com"],
    ["aws-cn", { AWS_REGION: "cn-evil.example/" }, "sts.cn-north-1.amazonaws.com.cn"],
])("in %s, with %j and a profile in eu-west-3", (partition, environment, host) => {
    const preferences = readStsPreferences(environment, { region: "eu-west-3" });
    expect(chooseStsEndpoint(roleIn(partition), undefined, undefined, preferences).host).toBe(host);
});

test("--region comes before the environment, and that before the profile", () => {
    const environment = { AWS_REGION: "eu-west-1", AWS_USE_FIPS_ENDPOINT: "false" };
    const preferences = readStsPreferences(environment, { use_fips_endpoint: "true" });
    expect(chooseStsEndpoint(roleIn("aws"), "us-west-2", undefined, preferences).host).toBe(
        "sts.us-west-2.amazonaws.com",
    );
});

test.each([
    [{ AWS_ENDPOINT_URL: "all", AWS_ENDPOINT_URL_STS: "own" }, "own"],
    [{ AWS_ENDPOINT_URL: "all", AWS_ENDPOINT_URL_STS: "" }, "all"],
    [{ AWS_ENDPOINT_URL: "all", AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true" }, undefined],
])("%j gives the endpoint %s", (environment, endpoint) => {
    expect(readEndpointOverride(environment)).toBe(endpoint);
});
