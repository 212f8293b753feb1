/** Follows docs/start/aws-sign-in.md on Keycloak with AWS CLI 2. The page's programs give the emulated STS its roles. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startStsEmulator, type RunningSts } from "../../../../emulators/aws/sts";
import { jwksSchema } from "../../../../emulators/aws/sts/provider-keys";
import { FederatedCredentials } from "../../../../sdk/aws";
import { deploy } from "../../../../sdk/testing";
import { runProgram } from "../../../../tools/pulumi/processes";
import type { Keycloak } from "../../../../tools/services/aws/keycloak";
import { assertShown, readBlock, runSource } from "../../shared/pages";
import { MAIN } from "../../shared/portcullis";
import { foundOrSkip } from "../../shared/skip";
import { findAwsCli2 } from "../aws-cli";
import { startBrowser } from "./browser";
import { OIDC_CLIENT, REALM, user } from "./keycloak-realm";
import { ADA } from "./keycloak-server";

const PAGE = "docs/start/aws-sign-in.md";
const HOST = "sso.example.org";
const IAM = "arn:aws:iam::123456789012";
const ROLES = ["deployer", "reader"].map((name) => `${IAM}:role/${name},${IAM}:saml-provider/keycloak`);
/** Answers, and shows the question as a terminal would. */
const ASKPASS = `#!/bin/sh\necho "$1: " >> "$HOME/questions"\ncase "$1" in User*) echo ada ;; *) echo '${ADA.password}' ;; esac\n`;

export function followStartPage(getKeycloak: () => Keycloak): void {
    let [python, host, home] = ["", "", ""];
    let sts: RunningSts;
    let browser: ReturnType<typeof startBrowser>;

    before(async function () {
        ({ python } = foundOrSkip(this, await findAwsCli2()));
        const [, id] = /subjects = \["(.*)"\]/.exec(readBlock(PAGE, "With OIDC", "ts")) ?? [];
        const realm = {
            ...REALM,
            realm: "main",
            clients: REALM.clients.map((client, index) => ({ ...client, id: `main-${index}` })),
            roles: { client: { "urn:amazon:webservices": ROLES.map((name) => ({ name })) } },
            users: [user("ada", ADA.password, { id, clientRoles: { "urn:amazon:webservices": ROLES } })],
        };
        ({ host } = new URL(await getKeycloak().addRealm(realm)));
    });
    beforeEach(async () => {
        sts = await startStsEmulator();
        home = mkdtempSync(join(tmpdir(), "portcullis-laptop-"));
        const bin = join(home, "bin");
        mkdirSync(bin);
        browser = startBrowser(bin, getKeycloak().caPem, ADA);
        symlinkSync(MAIN, join(bin, "portcullis"));
        writeFileSync(join(bin, "aws"), `#!/bin/sh\nexec "${python}" -m awscli "$@"\n`, { mode: 0o755 });
        writeFileSync(join(bin, "askpass"), ASKPASS, { mode: 0o755 });
        writeFileSync(join(home, "ca.pem"), getKeycloak().caPem);
        writeFileSync(join(home, "questions"), "");
    });
    afterEach(async () => {
        browser.end();
        await sts.stop();
        rmSync(home, { recursive: true });
    });

    /** Runs the commands, and returns their questions and then their output. */
    async function run(commands: string): Promise<string> {
        const variables = {
            ...browser.environment,
            HOME: home,
            AWS_ENDPOINT_URL: sts.endpoint,
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_CA_BUNDLE: join(home, "ca.pem"),
            CURL_CA_BUNDLE: join(home, "ca.pem"),
            PORTCULLIS_ASKPASS: join(home, "bin", "askpass"),
        };
        const script = `(${commands.replaceAll(HOST, host)}) > output; cat questions output; : > questions`;
        const args = ["-i", ...Object.entries(variables).map((pair) => pair.join("=")), "sh", "-ec", script];
        const { code, stdout, stderr } = await runProgram("env", args, { cwd: home, timeoutMs: 240_000 });
        assert.equal(code, 0, stderr);
        return stdout.replaceAll(host, HOST);
    }
    const follow = (heading: string, index = 0) => run(readBlock(PAGE, heading, "sh", index));

    /** Deploys a program of the page, and gives STS its roles. IAM takes no issuer with a port, which Keycloak has here. */
    async function deployProgram(heading: string, metadata = "") {
        const source = readBlock(PAGE, heading, "ts");
        const stack = await deploy(() =>
            runSource(source, { FederatedCredentials, readFileSync: () => metadata }),
        );
        for (const { inputs, outputs } of stack.resources.filter(
            ({ type }) => type === "aws:iam/role:Role",
        )) {
            const trustPolicy = String(inputs.assumeRolePolicy).replaceAll(HOST, host);
            sts.account.putRole({ arn: String(outputs.arn), trustPolicy });
        }
        return stack;
    }

    it("signs in with SAML", async () => {
        await follow("1. The administrator creates the roles");
        const metadata = readFileSync(join(home, "metadata.xml"), "utf8");
        const { outputs } = await deployProgram("1. The administrator creates the roles", metadata);
        assertShown(String(outputs.deployer), "aws-sign-in", "1. The administrator creates the roles");
        sts.account.putSamlProvider({ arn: `${IAM}:saml-provider/keycloak`, metadata });

        assertShown(
            await follow("2. Everyone sets up their laptop"),
            "aws-sign-in",
            "2. Everyone sets up their laptop",
        );
        assert.match(
            await follow("2. Everyone sets up their laptop"),
            /^Profiles in .*\n(.* unchanged\n){2}/,
        );
        const identities = await follow("3. Use a profile");
        assertShown(identities, "aws-sign-in", "3. Use a profile");
        assert.doesNotMatch(identities, /Password/);
        assertShown(await follow("3. Use a profile", 1), "aws-sign-in", "3. Use a profile", 1);

        await run("portcullis credentials logout --profile 123456789012-deployer");
        assert.match(
            await follow("3. Use a profile"),
            /^User name at .*\nPassword of ada .*\narn:.*\narn:.*\n$/,
        );
    });

    it("signs in with OIDC", async () => {
        await deployProgram("With OIDC");
        const url = `https://${host}/realms/main`;
        const keys = jwksSchema.parse(JSON.parse(await run(`curl ${url}/protocol/openid-connect/certs`)));
        sts.account.putOidcProvider({ accountId: "123456789012", url, clientIds: [OIDC_CLIENT], keys });

        await follow("With OIDC");
        assertShown(await follow("3. Use a profile"), "aws-sign-in", "With OIDC");
        await run("AWS_PROFILE=123456789012-reader portcullis credentials login");
        assert.deepEqual([browser.visits(), sts.count("AssumeRoleWithWebIdentity")], [1, 3]);
    });
}
