/** The federation example on the real engine: profiles that tools of AWS use, and a configuration that is as it was in the end. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import { runPulumiProgram } from "../../../tools/quickstart/program";
import { findTool, type Ask } from "../../oracles/aws/aws-profile";
import { makeSamlProvider } from "../../support/aws/sign-in/saml-responses";
import { OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";
import { foundOrSkip } from "../../support/shared/skip";

const ROOT = resolve(__dirname, "..", "..", "..");
const EXAMPLE = join(ROOT, "examples", "aws", "index.ts");
/** Nobody answers there. */
const SIGN_IN_URL = "https://127.0.0.1:1/realms/main/protocol/saml/clients/amazon-aws";
const FOUND = "\uFEFF# mine\r\n[default]\r\nregion = eu-west-1\r\ns3 =\r\n  addressing_style = path";

describe("the federation example on the real engine", function () {
    this.timeout(120_000);
    let directory: string;
    let stack: EngineStack;

    const home = (): string => join(directory, "home");
    const config = (): string => join(home(), ".aws", "config");

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-federation-"));
        mkdirSync(join(home(), ".aws"), { recursive: true });
        writeFileSync(config(), FOUND);
        const metadata = join(directory, "metadata.xml");
        writeFileSync(metadata, (await makeSamlProvider()).metadata);
        const cli = await findPulumi();
        const plugins = await choosePlugins(["aws"], { cli, workDir: ROOT });
        const notice = describeSubstitutes(plugins);
        if (notice !== undefined) console.log(`    ${notice}`);
        stack = await openStack({
            project: "federation",
            stack: "test",
            workDir: ROOT,
            cli,
            plugins,
            program: () => Promise.resolve(runPulumiProgram(EXAMPLE)),
            directory: join(directory, "stack"),
            config: {
                "federation:metadata": metadata,
                "federation:signInUrl": SIGN_IN_URL,
                "aws:region": "eu-west-3",
            },
            environment: { HOME: home(), AWS_CONFIG_FILE: "", AWS_SHARED_CREDENTIALS_FILE: "" },
        });
    });
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    it("previews from nothing, and has written nothing", async () => {
        const { changes, diagnostics } = await stack.preview();
        // Stack, component, provider, two roles with a policy each, their attempt, record and anchor, and two profiles.
        assert.deepEqual(changes, { create: 12 });
        assert.equal(diagnostics.length, 1);
        assert.match(diagnostics[0]?.message ?? "", /\+ role deployer: [^]*\+ role reader: /);
        assert.equal(readFileSync(config(), "utf8"), FOUND);
    });

    it("comes up with a profile for each role, and stays as it is", async () => {
        const { outputs } = await stack.up();
        assert.deepEqual(
            outputs.samlAttributes?.value,
            ["reader", "deployer"].map(
                (role) =>
                    `arn:aws:iam::123456789012:role/${role},arn:aws:iam::123456789012:saml-provider/keycloak`,
            ),
        );
        assert.match(String(outputs.guardPolicy?.value), /"iam:CreateAccessKey"/);
        const text = readFileSync(config(), "utf8");
        assert.ok(text.startsWith(FOUND));
        assert.deepEqual(text.match(/^\[.*\]/gm)?.sort(), [
            "[default]",
            "[profile acme-deployer]",
            "[profile acme-reader]",
        ]);
        assert.equal(statSync(config()).mode & 0o777, 0o600);
        const again = await stack.up({ refresh: true });
        assert.deepEqual(again.changes, { same: 12 });
        assert.equal(readFileSync(config(), "utf8"), text);
    });

    it("has botocore run the command of this package, which goes to sign in", async function () {
        this.timeout(360_000);
        const { ask }: { readonly ask: Ask } = foundOrSkip(this, await findTool("botocore"));
        // A byte order mark is more than botocore reads.
        const plain = join(directory, "config");
        writeFileSync(plain, readFileSync(config(), "utf8").slice(1));
        const environment = { HOME: home(), AWS_CONFIG_FILE: plain, AWS_PROFILE: "acme-deployer" };
        await assert.rejects(ask(environment), /custom-process: .*127\.0\.0\.1:1/);
    });

    it("goes, and leaves the configuration byte for byte as it was", async () => {
        await unprotectAndDestroy(stack);
        assert.equal(readFileSync(config(), "utf8"), FOUND);
        assert.deepEqual(
            readdirSync(join(home(), ".aws")).filter((name) => name !== "portcullis"),
            ["config"],
        );
    });
});
