/** How the clients of the AWS SDK get their credentials and reach their services, behind Tinyproxy. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { EC2 } from "@aws-sdk/client-ec2";
import { KMS } from "@aws-sdk/client-kms";
import { SSM } from "@aws-sdk/client-ssm";
import { after, before, beforeEach, describe, it } from "mocha";
import { listen } from "../../../emulators/shared/listening";
import { makeTlsIdentity } from "../../../emulators/shared/tls";
import { openS3 } from "../../../provider/shared/bucket/s3";
import { buildAwsClientOptions } from "../../../workloads/ssh/lambda/client-options";
import { openRegistry } from "../../../workloads/ssh/workers/registry";
import { openShareSecrets } from "../../../provider/vault/initialization/share-secrets";
import { startInstanceMetadata, type RunningMetadata } from "../../../tools/services/aws/instance-metadata";
import { findTinyproxy, startTinyproxy, type RunningProxy } from "../../../tools/services/shared/tinyproxy";
import { withEnvironment } from "../../support/shared/environment";
import { MAIN, runPortcullis } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";

const SIGNER = "arn:aws:lambda:eu-west-3:123456789012:function:signer";
const LATER = new Date(Date.now() + 3_600_000);
const ASSUMED = `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>${LATER.toISOString()}</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`;
const FROM_SSO = { accessKeyId: "SSO", secretAccessKey: "s", sessionToken: "t", expiration: LATER.getTime() };

describe("clients of AWS behind a proxy", () => {
    let proxy: RunningProxy;
    let metadata: RunningMetadata;
    let home: string;
    let tunnel: string;
    let environment: Record<string, string>;
    /** Of each request: the service and the access key that it was signed for, or else its path. */
    const seen: string[] = [];
    const ends: (() => unknown)[] = [];

    before(async function () {
        this.timeout(400_000);
        proxy = await startTinyproxy(foundOrSkip(this, await findTinyproxy()));
        const tls = await makeTlsIdentity("127.0.0.1", "AWS");
        // It gives out credentials, and refuses everything else. Each request has a connection of its own.
        const aws = await listen(
            createServer({ cert: tls.certificatePem, key: tls.keyPem }, (request, response) => {
                const { authorization = "", "user-agent": agent = "" } = request.headers;
                const [, key, service] = /Credential=(\w+)\/\d+\/[\w-]+\/(\w+)/.exec(authorization) ?? [];
                const name =
                    service === undefined ? String(request.url?.split("?")[0]) : `${service} ${String(key)}`;
                seen.push(agent.includes("pulumi-portcullis") ? name : `${name} without the User-Agent`);
                response.setHeader("Connection", "close");
                if (service === "sts") response.end(ASSUMED);
                else if (service === undefined) response.end(JSON.stringify({ roleCredentials: FROM_SSO }));
                else response.writeHead(400, { "x-amzn-errortype": "AccessDeniedException" }).end();
            }),
        );
        const credentials = { role: "master", accessKeyId: "INSTANCE", secretAccessKey: "s", token: "t" };
        metadata = await startInstanceMetadata({ id: "i-0", address: "10.0.0.1", credentials });
        home = mkdtempSync(join(tmpdir(), "portcullis-aws-network-"));
        ends.push(proxy.end, aws.close, metadata.close, () => {
            rmSync(home, { recursive: true });
        });
        const cache = join(home, ".aws", "sso", "cache");
        mkdirSync(cache, { recursive: true });
        const start = "https://portal.test/start";
        const files = {
            "ca.pem": tls.caPem,
            "works.sh": `echo run >> ${home}/runs; echo '{"Version":1,"AccessKeyId":"PROCESS","SecretAccessKey":"s"}'`,
            "fails.sh": `echo run >> ${home}/runs; echo 'Wrong password for ada.' >&2; exit 4`,
            [`.aws/sso/cache/${createHash("sha1").update(start).digest("hex")}.json`]: JSON.stringify({
                accessToken: "t",
                expiresAt: LATER,
            }),
            ".aws/config": [
                `[profile works]\ncredential_process = sh ${home}/works.sh\nca_bundle = ${home}/ca.pem`,
                `[profile fails]\ncredential_process = sh ${home}/fails.sh --password hidden`,
                "[profile role]\nrole_arn = arn:aws:iam::123456789012:role/a\nsource_profile = works\nca_bundle = ~/ca.pem",
                "[profile broken-role]\nrole_arn = arn:aws:iam::123456789012:role/a\nsource_profile = fails",
                `[profile sso]\nsso_start_url = ${start}\nsso_region = eu-west-3\nsso_account_id = 123456789012\nsso_role_name = a`,
            ].join("\n"),
        };
        for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
        tunnel = `CONNECT 127.0.0.1:${aws.port}`;
        environment = {
            ...proxy.environment,
            AWS_CONFIG_FILE: join(home, ".aws", "config"),
            AWS_REGION: "eu-west-3",
            AWS_ENDPOINT_URL: `https://127.0.0.1:${aws.port}`,
            AWS_EC2_METADATA_SERVICE_ENDPOINT: metadata.url,
            AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: "true",
        };
    });
    beforeEach(() => {
        seen.length = 0;
        proxy.takeRequests();
        writeFileSync(join(home, "runs"), "");
    });
    after(() => Promise.all(ends.map((end) => end())));

    const exec = (key: string, more: Record<string, string>) =>
        runPortcullis(["ssh", "exec", key, "--", "true"], {
            directory: home,
            environment: { ...environment, ...more },
        });
    const runs = (): number => readFileSync(join(home, "runs"), "utf8").split("\n").length - 1;
    const assertTunnelled = (...requests: string[]): void => {
        assert.deepEqual(seen, requests);
        assert.deepEqual(
            proxy.takeRequests(),
            requests.map(() => tunnel),
        );
    };

    it("reaches each service with the profile's ca_bundle, and runs the credential process once for all", async () => {
        const calls = [
            () => new KMS(buildAwsClientOptions()).listKeys(),
            () => new EC2(buildAwsClientOptions()).describeInstances(),
            () => new SSM(buildAwsClientOptions()).listCommands(),
            async () => (await openRegistry("workers")).list(),
            async () => (await openS3({ bucket: "backups" })).getText("manifest"),
            async () =>
                (await openShareSecrets({ prefix: "share", region: "eu-west-3" }, 1)).prepare(
                    "owner",
                    undefined,
                ),
        ];
        await withEnvironment({ ...environment, AWS_PROFILE: "works" }, async () => {
            for (const call of calls) await assert.rejects(call());
        });
        assertTunnelled(
            ...["kms", "ec2", "ssm", "dynamodb", "s3", "secretsmanager"].map((name) => `${name} PROCESS`),
        );
        assert.equal(runs(), 1);
    });

    it("assumes a profile's role through it", async () => {
        assert.match((await exec("key", { AWS_PROFILE: "role" })).err, /AccessDeniedException/);
        assertTunnelled("sts PROCESS", "secretsmanager ROLE");
    });

    it("asks IAM Identity Center through it", async () => {
        await exec(SIGNER, { AWS_PROFILE: "sso", AWS_CA_BUNDLE: "ca.pem" });
        assertTunnelled("/federation/credentials", "lambda SSO");
    });

    it("asks the instance's metadata directly, whatever the proxy settings say", async () => {
        await exec("key", { AWS_CA_BUNDLE: "ca.pem" });
        assertTunnelled("secretsmanager INSTANCE");
    });

    it("asks it directly also if Node is set to use the proxy itself", async () => {
        const env = {
            ...environment,
            no_proxy: "",
            HOME: home,
            AWS_CA_BUNDLE: join(home, "ca.pem"),
            NODE_USE_ENV_PROXY: "1",
        };
        await assert.rejects(
            promisify(execFile)(process.execPath, [MAIN, "ssh", "exec", "key", "--", "true"], { env }),
        );
        assert.deepEqual([seen, proxy.takeRequests()], [["secretsmanager INSTANCE"], []]);
    });

    it("runs a failing credential process once, shows its message, and takes no other identity", async () => {
        for (const [key, profile] of [
            ["key", "fails"],
            [SIGNER, "broken-role"],
        ] as const) {
            const { err } = await exec(key, { AWS_PROFILE: profile, AWS_CA_BUNDLE: "ca.pem" });
            assert.ok(
                err.includes(
                    `the credential_process of the AWS profile ${profile} failed: Wrong password for ada`,
                ),
                err,
            );
            assert.doesNotMatch(err, /hidden/);
        }
        assert.deepEqual([runs(), seen], [2, []]);
    });

    it("says what is wrong with the proxy or the certificate", async () => {
        const refused = await exec("key", { https_proxy: proxy.host });
        assert.ok(
            refused.err.includes(`the proxy http://${proxy.host} requires a valid user name`),
            refused.err,
        );
        assert.deepEqual(proxy.takeRequests(), [tunnel]);
        assert.match(
            (await exec("key", {})).err,
            /TLS certificate could not be verified .* set AWS_CA_BUNDLE/,
        );
    });
});
