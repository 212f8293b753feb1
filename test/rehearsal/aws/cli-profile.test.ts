/** The profiles of CliProfile as the tools of AWS read and run them: each gives the program the same words. */
import assert from "node:assert/strict";
import {
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { after, before, describe, it } from "mocha";
import { cliProfile, type CliProfileState } from "../../../provider/aws/profile/cli-profile";
import {
    formatCommandLine,
    findWordProblem,
    PREFER_FOLDERS,
} from "../../../provider/aws/profile/command-line";
import { findTool, runTool, TOOLS, type Ask } from "../../oracles/aws/aws-profile";
import { findAwsCli } from "../../support/aws/aws-cli";
import { context, writeProfile } from "../../support/aws/cli-profiles";
import { foundOrSkip } from "../../support/shared/skip";

const ROLE = "arn:aws:iam::123456789012:role/deployer";

/** Stands for `portcullis`: the key that it gives is what it was told. */
const PROGRAM = `
const accessKeyId = Buffer.from(JSON.stringify(process.argv.slice(2))).toString("base64url");
const Expiration = new Date(Date.now() + 3_600_000).toISOString();
console.log(JSON.stringify({ Version: 1, AccessKeyId: accessKeyId, SecretAccessKey: "s", SessionToken: "t", Expiration }));
`;

/** Of somebody who has used these tools for years. */
const FOUND = [
    "# work",
    "[default]",
    "region = eu-west-1",
    "s3 =",
    "  max_concurrent_requests = 20",
    "",
    "[sso-session corp]",
    "sso_region = eu-west-1",
    '[profile "a b"]',
    "output=json",
    "[profile other]",
    "AWS_ACCESS_KEY_ID = OTHER",
    "aws_access_key_id_note = :=#;",
    "region=eu-west-2 ",
    "; the end",
].join("\r\n");

/** An ordinary one, with what the AWS CLI writes itself. */
const REAL = [
    ...["# work", "[default]", "region = eu-west-3", "output = json", ""],
    ...["[sso-session acme]", "sso_start_url = https://acme.awsapps.com/start", "sso_region = eu-west-1", ""],
    ...["[profile dev]", "sso_session = acme", "sso_account_id = 111122223333", "sso_role_name = Developer"],
    ...["s3 =", "    max_concurrent_requests = 20", "    addressing_style = path", ""],
    ...['[profile "with space"]', "source_profile = dev ; chained", ""],
    ...["[services local]", "s3 =", "  endpoint_url = http://127.0.0.1:9000", ""],
].join("\n");

/** Configurations as people have them, by how they came to be. */
const AS_FOUND: Readonly<Record<string, string>> = {
    "an ordinary one": REAL,
    "one that Windows saved": REAL.replaceAll("\n", "\r\n"),
    "one without a last line end": REAL.trimEnd(),
    "one that ends within a setting": `${REAL}\n    `,
    "one with tabs": REAL.replaceAll(/^ +/gm, "\t"),
    "one with spaces at the ends of lines": REAL.replaceAll(/(json|access|path)$/gm, "$1   "),
    "one with lines of spaces": REAL.replaceAll("\n\n", "\n  \n\n"),
    "one with comments behind semicolons": `; mine\n${REAL}`,
    "one with this profile as a comment": `${REAL}\n#[profile acme]\n#region = x\n`,
    "one with a profile of a longer name": `${REAL}\n[profile acme-dev]\nregion = x\n`,
    "one with a comment behind a header": `${REAL}\n[profile other] # mine\nregion = x\n`,
    "one with Unicode": `# 東京 — été\n${REAL}`,
    "one without sections": "# nothing yet\n",
    "one with a profile of one setting": `[profile one]\nregion = eu-west-1\n${REAL}`,
    "one with many line ends": `\n\n${REAL}\n\n\n`,
    "one with a plugin's section": `${REAL}\n[plugins]\nendpoint = awscli_plugin_endpoint\n`,
    "one with keys in capitals": `${REAL}\n[profile CAPS]\nREGION = eu-west-1\n`,
    "one with empty values": `${REAL}\n[profile bare]\nregion =\n`,
    "one with a chain of roles": `${REAL}\n[profile b]\nrole_arn = ${ROLE}\nsource_profile = default\n`,
    "an empty one": "",
};

describe("profiles of the AWS tools", function () {
    this.timeout(120_000);
    let folder: string;
    let program: readonly string[];

    before(() => {
        folder = mkdtempSync(join(tmpdir(), "cli-profile-"));
        // As folders of people are called.
        const home = join(folder, "o'brien & söhne (old)");
        mkdirSync(home);
        writeFileSync(join(home, "it.js"), PROGRAM);
        program = [process.execPath, join(home, "it.js")];
    });
    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    const path = (): string => join(folder, "config");
    const environment = (profile: string): Record<string, string> => ({
        HOME: folder,
        AWS_CONFIG_FILE: path(),
        AWS_SHARED_CREDENTIALS_FILE: join(folder, "credentials"),
        AWS_PROFILE: profile,
        AWS_EC2_METADATA_DISABLED: "true",
    });
    const told = ({ accessKeyId }: { readonly accessKeyId: string }): unknown =>
        JSON.parse(Buffer.from(accessKeyId, "base64url").toString("utf8"));

    const write = (profile: string, over: object = {}): Promise<CliProfileState> => {
        const url = "https://sso.example.org/home/amazon_aws/0a/272?a=b&touch=%20c";
        const given = {
            profile,
            path: path(),
            roleArn: ROLE,
            signIn: { okta: { url, username: "EXAMPLE\\ada" } },
            command: program,
        };
        return writeProfile({ ...given, ...over });
    };

    it("gives the same words by the rules that botocore has for Windows", async function () {
        const { python } = foundOrSkip(this, await findAwsCli());
        const unit = fc.constantFrom(...Array.from("aZ0_@%+=:,./~&?*()'- \\"));
        const words = [
            "C:\\Program Files\\nodejs\\node.exe",
            "\\\\host\\share\\main.js",
            "EXAMPLE\\ada",
            ...(await fc.sample(fc.string({ unit, minLength: 1 }), { numRuns: 300, seed: 7 })),
        ].filter((word, index) => index < 3 || findWordProblem(word, "win32") === undefined);
        const split = [
            "import json, sys",
            "from awscli.botocore.compat import compat_shell_split",
            "print(json.dumps(compat_shell_split(sys.argv[1], platform='win32')))",
        ].join("\n");
        const { stdout } = await runTool(
            python,
            ["-c", split, formatCommandLine(words, "win32")],
            environment("x"),
        );
        assert.deepEqual(JSON.parse(stdout), words);
    });

    for (const tool of TOOLS) {
        describe(tool, function () {
            let ask: Ask;
            before(async function () {
                this.timeout(600_000);
                ({ ask } = foundOrSkip(this, await findTool(tool)));
                writeFileSync(path(), FOUND);
            });

            it("runs what was meant, and leaves the rest of the file as it was", async () => {
                const states = [
                    await write("default-of-mine"),
                    await write("team/prod@x", { region: "eu-west-3" }),
                ];
                const found = await ask(environment("team/prod@x"));
                assert.deepEqual(told(found), [
                    ...["credentials", "--provider", "okta"],
                    ...["--url", "https://sso.example.org/home/amazon_aws/0a/272?a=b&touch=%20c"],
                    ...["--user", "EXAMPLE\\ada", "--region", "eu-west-3", "--role", ROLE],
                ]);
                assert.equal(found.region, "eu-west-3");
                for (const state of states) await cliProfile.delete("id", state, context);
                assert.equal(readFileSync(path(), "utf8"), FOUND);
            });

            it("reads the profile in any configuration as people have it, which is the same again afterwards", async () => {
                for (const [what, found] of Object.entries(AS_FOUND)) {
                    writeFileSync(path(), found);
                    const state = await write("acme", { region: "eu-west-3" });
                    const { region } = await ask(environment("acme")).catch((error: unknown) => {
                        throw new Error(`${what} is not read`, { cause: error });
                    });
                    assert.equal(region, "eu-west-3", what);
                    await cliProfile.delete("id", state, context);
                    assert.ok(readFileSync(path()).equals(Buffer.from(found)), what);
                }
            });

            it("runs a program by its name from the folder that the profile prefers", async () => {
                symlinkSync(process.execPath, join(folder, `node-for-${tool}`));
                const words = [
                    "/bin/sh",
                    "-c",
                    PREFER_FOLDERS,
                    folder,
                    `node-for-${tool}`,
                    ...program.slice(1),
                ];
                const line = formatCommandLine([...words, "a b", "end"]);
                writeFileSync(path(), `[profile x]\ncredential_process = ${line}\nregion = r\n`);
                assert.deepEqual(told(await ask(environment("x"))), ["a b", "end"]);
            });

            it("gives the program any words that a line can have, one by one, and runs nothing else", async () => {
                const unit = fc.constantFrom(...Array.from("aZ0éß_@%+=:,./~&?*()'- \\"));
                const words = (
                    await fc.sample(fc.string({ unit, minLength: 1, maxLength: 12 }), {
                        numRuns: 300,
                        seed: 7,
                    })
                ).filter((word) => findWordProblem(word) === undefined);
                assert.ok(words.length > 100, `${words.length} words`);
                const line = formatCommandLine([...program, ...words, "end"]);
                writeFileSync(path(), `[profile x]\ncredential_process = ${line}\nregion = r\n`);
                const before = readdirSync(folder);
                assert.deepEqual(told(await ask(environment("x"))), [...words, "end"]);
                assert.deepEqual(readdirSync(folder), before);
            });

            it("would take the keys of the credentials file, which is why such a profile is refused", async () => {
                rmSync(path());
                const state = await write("x", { region: "eu-west-3" });
                const keys = "[x]\naws_access_key_id = THEIRS\naws_secret_access_key = s\n";
                writeFileSync(join(folder, "credentials"), keys);
                const found = await ask(environment("x"));
                rmSync(join(folder, "credentials"));
                assert.equal(found.accessKeyId, "THEIRS");
                await cliProfile.delete("id", state, context);
            });
        });
    }
});
