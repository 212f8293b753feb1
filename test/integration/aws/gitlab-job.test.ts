/** The manual's job for GitLab CI gets the role of the manual's program, with the AWS CLI and the emulated STS. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { parse } from "yaml";
import { z } from "zod";
import { startStsEmulator, type RunningSts } from "../../../emulators/aws/sts";
import { FederatedCredentials } from "../../../sdk/aws";
import { deploy } from "../../../sdk/testing";
import { runProgram } from "../../../tools/pulumi/processes";
import { putAwsCli } from "../../support/aws/aws-cli";
import { ACCOUNT_ID } from "../../support/aws/sts";
import { readBlock, runSource } from "../../support/shared/pages";

const jobSchema = z.object({
    id_tokens: z.object({ ID_TOKEN: z.object({ aud: z.string() }) }),
    variables: z.record(z.string(), z.string()),
    script: z.array(z.string()),
});
const readSample = (language: string) => readBlock("docs/operate/aws.md", "Give GitLab CI a role", language);

describe("the job for GitLab CI", () => {
    const job = z.object({ deploy: jobSchema }).parse(parse(readSample("yaml"))).deploy;
    let home: string;
    let sts: RunningSts;
    let signToken: (subject: string) => Promise<string>;

    before(async function () {
        home = mkdtempSync(join(tmpdir(), "portcullis-gitlab-"));
        sts = await startStsEmulator();
        await putAwsCli(this, home);
        const { exportJWK, generateKeyPair, SignJWT } = await import("jose");
        const { privateKey, publicKey } = await generateKeyPair("RS256");
        signToken = (sub) =>
            new SignJWT({ iss: "https://gitlab.com", aud: job.id_tokens.ID_TOKEN.aud, sub })
                .setProtectedHeader({ alg: "RS256" })
                .setIssuedAt()
                .setExpirationTime("5m")
                .sign(privateKey);

        const { resources } = await deploy(() => void runSource(readSample("ts"), { FederatedCredentials }));
        const findInputs = (type: string) => resources.find((each) => each.type.endsWith(type))?.inputs;
        const { url, clientIdLists: clientIds } = z
            .object({ url: z.string(), clientIdLists: z.array(z.string()) })
            .parse(findInputs(":OpenIdConnectProvider"));
        const keys = { keys: [await exportJWK(publicKey)] };
        sts.account.putOidcProvider({ accountId: ACCOUNT_ID, url, clientIds, keys });
        const role = z.object({ name: z.string(), assumeRolePolicy: z.string() }).parse(findInputs(":Role"));
        sts.account.putRole({
            arn: `arn:aws:iam::${ACCOUNT_ID}:role/${role.name}`,
            trustPolicy: role.assumeRolePolicy,
        });
    });
    after(async () => {
        await sts.stop();
        rmSync(home, { recursive: true });
    });

    async function runJob(branch: string) {
        const inherited = Object.keys(process.env).filter((name) => name.startsWith("AWS_"));
        return runProgram("sh", ["-ec", job.script.join("\n")], {
            timeoutMs: 120_000,
            environment: {
                ...Object.fromEntries(inherited.map((name) => [name, undefined])),
                ...job.variables,
                ID_TOKEN: await signToken(`project_path:example/shop:ref_type:branch:ref:${branch}`),
                PATH: [home, process.env.PATH].join(delimiter),
                HOME: home,
                TMPDIR: home,
                NO_PROXY: "*",
                no_proxy: "*",
                AWS_ENDPOINT_URL: sts.endpoint,
                AWS_EC2_METADATA_DISABLED: "true",
            },
        });
    }

    // The CLI caches a session by its role, so the refusal comes first.
    it("is refused on another branch", async () => {
        const { code, stderr } = await runJob("feature");
        assert.notEqual(code, 0);
        assert.match(stderr, /Not authorized to perform sts:AssumeRoleWithWebIdentity/);
    });

    it("gets the role on main", async () => {
        const { code, stdout, stderr } = await runJob("main");
        assert.equal(code, 0, stderr);
        assert.match(stdout, new RegExp(`arn:aws:sts::${ACCOUNT_ID}:assumed-role/deploy/`));
    });
});
