/** CliProfile: one profile is written for every tool of AWS, watched, and taken back. */
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import os from "node:os";
import { join, resolve } from "node:path";
import { cliProfile, type CliProfileState } from "../../../../../provider/aws/profile/cli-profile";
import type { CliProfileInputs } from "../../../../../provider/aws/profile/inputs";
import { findStablePath, findCliCommand } from "../../../../../provider/aws/profile/command-path";
import { NOW } from "../../../../support/shared/holders";
import { all, context, home, modeAt, put, refusal, textAt, withOwnHome } from "../../engine/own-home";
import { digestValue } from "../../../../../provider/shared/canonical-json";

withOwnHome();

const CONFIG = ".aws/config";
const CREDENTIALS = ".aws/credentials";
const ROLE = "arn:aws:iam::123456789012:role/deployer";
const KEYCLOAK = { keycloak: { url: "https://sso.example.org/realms/main/protocol/saml/clients/aws" } };
const LINE = `portcullis credentials --provider keycloak --url ${KEYCLOAK.keycloak.url} --role ${ROLE}`;

const inputsOf = (over: Partial<CliProfileInputs> = {}): CliProfileInputs => ({
    profile: "deployer",
    roleArn: ROLE,
    signIn: KEYCLOAK,
    command: ["portcullis"],
    adopt: false,
    ...over,
});
const create = async (over: Partial<CliProfileInputs> = {}): Promise<CliProfileState> =>
    (await cliProfile.create(inputsOf(over), context)).state;
const update = (state: CliProfileState, over: Partial<CliProfileInputs> = {}): Promise<CliProfileState> =>
    cliProfile.update("id", state, inputsOf(over), context);
const read = async (state: CliProfileState): Promise<CliProfileState | undefined> =>
    (await cliProfile.read("id", state, context))?.state;
const destroy = (state: CliProfileState): Promise<void> => cliProfile.delete("id", state, context);

const variables = ["AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"] as const;
const before = variables.map((name) => process.env[name]);
beforeEach(() => {
    for (const name of variables) Reflect.deleteProperty(process.env, name);
});
afterEach(() => {
    variables.forEach((name, index) => {
        if (before[index] !== undefined) process.env[name] = before[index];
        else Reflect.deleteProperty(process.env, name);
    });
});

describe("the profile", () => {
    test("is written, read again without a change, and goes with the file that was made for it", async () => {
        const { id, state } = await cliProfile.create(inputsOf({ region: "eu-west-3" }), context);
        expect([id, state.configFile]).toEqual(["~/.aws/config#deployer", "~/.aws/config"]);
        expect(state.credentialProcess).toBe(LINE.replace(" --role", " --region eu-west-3 --role"));
        expect(textAt(CONFIG)).toBe(
            `# Made by pulumi-portcullis, which removes it once it has no profile.\n\n[profile deployer]\ncredential_process = ${state.credentialProcess}\nregion = eu-west-3\n`,
        );
        expect(modeAt(CONFIG)).toBe("600");
        expect(await read(state)).toEqual(state);
        expect(cliProfile.diff(state, inputsOf({ region: "eu-west-3" }), NOW).changed).toEqual([]);
        await destroy(state);
        expect(all()).toEqual([".aws"]);
    });

    test("is one of several, which go in any order and leave the file as it was", async () => {
        const found = "[default]\r\nregion = eu-west-3\r\n# the end";
        put(CONFIG, found);
        const states = await Promise.all(["a", "b", "c"].map((profile) => create({ profile })));
        expect(
            textAt(CONFIG)
                .match(/^\[.*\]/gm)
                ?.sort(),
        ).toEqual(["[default]", "[profile a]", "[profile b]", "[profile c]"]);
        for (const index of [1, 0, 2]) await destroy(states[index] as CliProfileState); // there are three
        expect(textAt(CONFIG)).toBe(found);
    });

    test("is in the file that tools read, and stays there when they are told of another", async () => {
        process.env.AWS_CONFIG_FILE = join(home, "elsewhere");
        const state = await create();
        expect(state.configFile).toBe(join(home, "elsewhere"));
        process.env.AWS_CONFIG_FILE = join(home, "third");
        const changed = await update(state, { duration: "2h" });
        expect(textAt("elsewhere")).toContain(" --duration 2h ");
        await destroy(changed);
        expect(all()).toEqual([]);
        process.env.AWS_CONFIG_FILE = "config";
        expect((await refusal(create())).problem).toMatch(/^AWS_CONFIG_FILE is a relative path/);
    });

    test("of somebody else is refused, or taken over and given back", async () => {
        const found = '[profile "deployer"]\naws_secret_access_key = HIDDEN\n\n[profile b]\nregion = r';
        put(CONFIG, found);
        const error = await refusal(create());
        expect([error.code, error.property]).toEqual(["AmbiguousMatch", "profile"]);
        const state = await create({ adopt: true });
        expect(textAt(CONFIG)).toBe(
            `[profile deployer]\ncredential_process = ${LINE}\n\n[profile b]\nregion = r`,
        );
        // The run ended before its state was kept.
        expect(await create()).toEqual({ ...state, adopt: false });
        await destroy(state);
        expect(textAt(CONFIG)).toBe(found);
        expect(all()).toEqual([".aws", CONFIG]);
    });

    test("that the credentials file has too is refused, and seen where it comes later", async () => {
        const state = await create();
        put(
            CREDENTIALS,
            "[default]\naws_access_key_id = HIDDEN\n[profile deployer]\na = b\n[deployer]\n# nothing\n",
        );
        expect(await read(state)).toEqual(state);
        put(CREDENTIALS, "[deployer]\naws_access_key_id = HIDDEN\n");
        const seen = await read(state);
        expect(seen?.driftedKeys).toEqual(["aws_access_key_id"]);
        const problem = `~/.aws/credentials also has a profile "deployer", which tools would use instead of this one; nothing has been written.`;
        expect((await refusal(update(state))).problem).toBe(problem);
        await destroy(state);
        expect((await refusal(create())).problem).toBe(problem);
        expect(await cliProfile.onMachine?.findFailures(inputsOf())).toMatchObject([
            { reason: expect.stringContaining(problem) },
        ]);
        process.env.AWS_SHARED_CREDENTIALS_FILE = join(home, "none");
        await create();
    });
});

describe("drift", () => {
    test("is seen, never shown, and put right", async () => {
        const state = await create();
        put(CONFIG, textAt(CONFIG).replace("--role", "--user HIDDEN --role"));
        expect((await refusal(update(state))).problem).toMatch(/has changed since it was last read/);
        expect((await refusal(destroy(state))).problem).toMatch(/has changed since it was last read/);
        const seen = await read(state);
        expect(seen?.driftedKeys).toEqual(["credential_process"]);
        expect(JSON.stringify(seen)).not.toContain("HIDDEN");
        expect(cliProfile.diff(seen ?? state, inputsOf(), NOW).changed).toEqual(["driftedKeys"]);
        expect(await update(seen ?? state)).toEqual(state);
        expect(textAt(CONFIG)).toMatch(/--role \S+\n$/);
    });

    test("is no comment, which outlasts the profile", async () => {
        const state = await create();
        put(CONFIG, textAt(CONFIG).replace("credential_process", "# mine\ncredential_process"));
        const seen = await read(state);
        expect(seen?.driftedKeys).toEqual([]);
        await destroy(seen ?? state);
        expect(textAt(CONFIG)).toMatch(/no profile.\n\n# mine\n$/);
    });

    test("of all is a profile that is gone", async () => {
        const state = await create();
        put(CONFIG, "[default]\n");
        expect(await read(state)).toBeUndefined();
        await destroy(state);
        rmSync(join(home, CONFIG));
        expect(await read(state)).toBeUndefined();
        await destroy(state);
        expect(all()).toEqual([".aws"]);
    });
});

describe("the user's settings", () => {
    const HEADER = "[profile deployer]\n";
    const add = (lines: string) => {
        put(CONFIG, textAt(CONFIG) + lines);
    };

    test.each([
        ["a region", "region = eu-west-1\n"],
        [
            "nested ones, and comments",
            "# mine\ns3 =\n    region = x\n    credential_process = y\noutput: json\n",
        ],
    ])("outlast an update, a refresh, destroy and a new start: %s", async (_title, lines) => {
        const state = await create();
        add(lines);
        expect(await read(state)).toEqual(state);
        const updated = await update(state, { duration: "2h" });
        expect(textAt(CONFIG)).toContain(
            `${HEADER}credential_process = ${updated.credentialProcess}\n${lines}`,
        );
        await destroy(updated);
        expect(textAt(CONFIG).split(HEADER)[1]).toBe(lines);
        await create();
        expect(textAt(CONFIG).split(HEADER)[1]).toBe(`${lines}credential_process = ${LINE}\n`);
    });

    test.each(["eu-west-1", "us-east-1"])(
        "get %s back when the program no longer sets a region",
        async (region) => {
            const state = await create();
            add(`Region=${region}\n`);
            const withRegion = await update(state, { region: "us-east-1" });
            expect(textAt(CONFIG).match(/^region.*/gim)).toEqual(["region = us-east-1"]);
            await update(withRegion);
            expect(textAt(CONFIG).match(/^region.*/gim)).toEqual([`region = ${region}`]);
        },
    );

    test("get back the region that a new resource replaced", async () => {
        const found = `${HEADER}output = json\nregion = eu-west-1\n`;
        put(CONFIG, found);
        await destroy(await create({ region: "us-east-1" }));
        expect(textAt(CONFIG)).toBe(found);
    });

    test("do not include a region that the program has dropped", async () => {
        await update(await create({ region: "us-east-1" }));
        expect(textAt(CONFIG)).not.toContain("region");
    });

    test.each(["\n", "\r\n"])(
        "stay in an adopted profile, which gets its credentials back: %j",
        async (end) => {
            const format = (...lines: string[]) => ["[profile deployer]", ...lines, ""].join(end);
            put(CONFIG, format("  credential_process = old", "  output = json", "  sso_session = corp"));
            const state = await create({ adopt: true });
            expect(textAt(CONFIG)).toBe(format(`  credential_process = ${LINE}`, "  output = json"));
            put(CONFIG, textAt(CONFIG).replace("json", "text"));
            await destroy(state);
            expect(textAt(CONFIG)).toBe(
                format("  output = text", "credential_process = old", "sso_session = corp"),
            );
        },
    );

    test("are named, and never deleted, if they are other credentials", async () => {
        const state = await create();
        add("aws_secret_access_key = HIDDEN\n");
        expect((await read(state))?.driftedKeys).toEqual(["aws_secret_access_key"]);
        expect((await refusal(update(state))).problem).toMatch(/also has aws_secret_access_key, which tools/);
        await destroy(state);
        expect(textAt(CONFIG).split(HEADER)[1]).toBe("aws_secret_access_key = HIDDEN\n");
    });

    test("stay although a refresh by 0.3.0 took them for drift", async () => {
        const state = await create();
        const edited = `${HEADER}credential_process = edited\nregion = eu-west-1\n`;
        put(CONFIG, edited);
        await update({
            ...state,
            digest: digestValue(edited),
            driftedKeys: ["credential_process", "region"],
        });
        expect(textAt(CONFIG)).toBe(edited.replace("edited", LINE));
    });
});

describe("the command", () => {
    test("is this package's, by paths that last", async () => {
        const folder = join(home, "project", "deep");
        mkdirSync(join(home, "project", "node_modules"), { recursive: true });
        symlinkSync(
            resolve(__dirname, "../../../../.."),
            join(home, "project/node_modules/pulumi-portcullis"),
        );
        const file = (await findCliCommand(folder)).at(-1);
        expect(file).toBe(join(home, "project/node_modules/pulumi-portcullis/dist/sdk/cli/main.js"));
        const state = await create({ command: undefined });
        expect(state.credentialProcess).toMatch(/node \S+\/dist\/sdk\/cli\/main\.js credentials --provider/);
    });

    test("is refused at preview if the home folder puts something into it that a shell would expand", async () => {
        jest.spyOn(os, "homedir").mockReturnValue(join(home, "$x"));
        const refusals = await cliProfile.onMachine?.findFailures(inputsOf({ caFile: "~/ca.pem" }));
        expect(refusals).toMatchObject([{ property: "caFile" }]);
        expect((await refusal(create({ caFile: "~/ca.pem" }))).property).toBe("caFile");
    });

    test("takes the first link that leads to the same place", async () => {
        put("cellar/22.1/node", "");
        put("other", "");
        symlinkSync("cellar/22.1/node", join(home, "node"));
        const at = (name: string): string => join(home, name);
        expect(await findStablePath(at("cellar/22.1/node"), [at("none"), at("other"), at("node")])).toBe(
            at("node"),
        );
        expect(await findStablePath(at("other"), [at("node")])).toBe(at("other"));
    });
});

test.each([
    [KEYCLOAK, `--provider keycloak --url ${KEYCLOAK.keycloak.url}`],
    [
        { adfs: { url: "https://adfs.example.org", username: "CORP/alice", relyingParty: "urn:x" } },
        "--provider adfs --url https://adfs.example.org --user CORP/alice --relying-party urn:x",
    ],
    [
        {
            adfs: {
                url: "https://a.example",
                username: "CORP\\ada",
                authenticator: "Text me",
                storePassword: true,
            },
        },
        '--provider adfs --url https://a.example --user "CORP\\ada" --authenticator "Text me" --store-password',
    ],
    [{ okta: { url: "https://a.example", storePassword: false } }, "--provider okta --url https://a.example"],
    [
        { oidc: { url: "https://a.example", clientId: "c", clientSecretFile: "/etc/client.json" } },
        "--provider oidc --url https://a.example --client-id c --client-secret-file /etc/client.json",
    ],
    [
        { oidc: { url: "https://a.example", clientId: "c", clientSecretEnv: "GOOGLE_SECRET" } },
        "--provider oidc --url https://a.example --client-id c --client-secret-env GOOGLE_SECRET",
    ],
    [
        { okta: { url: "https://o.okta.com/home/a?b=c&d", factor: "push" as const } },
        '--provider okta --url "https://o.okta.com/home/a?b=c&d" --factor push',
    ],
    [
        {
            oidc: {
                url: "https://sso.example.org/realms/main",
                clientId: "aws cli",
                flow: "device" as const,
                port: 8400,
                scopes: ["email", "groups"],
                sessionName: "alice",
            },
        },
        '--provider oidc --url https://sso.example.org/realms/main --client-id "aws cli" --flow device --port 8400 --scopes email,groups --session-name alice',
    ],
])("signs in by %j", async (signIn, flags) => {
    const { failures } = cliProfile.check(inputsOf({ signIn }), NOW, {});
    expect(failures).toEqual([]);
    const state = await create({ signIn });
    expect(state.credentialProcess).toBe(`portcullis credentials ${flags} --role ${ROLE}`);
});

test.each<[string, object, string, RegExp]>([
    ["a name with a space", { profile: "a b" }, "profile", /Not every tool can read this name/],
    ["a name that breaks tools", { profile: "__proto__" }, "profile", /Not every tool/],
    [
        "a role by its name",
        { roleArn: "deployer" },
        "roleArn",
        /Not a role ARN\. Use the form "arn:aws:iam::/,
    ],
    ["a role with a line end", { roleArn: `${ROLE}\n` }, "roleArn", /Not a role ARN/],
    ["no provider", { signIn: {} }, "signIn", /Set exactly one of: keycloak/],
    ["two providers", { signIn: { ...KEYCLOAK, okta: KEYCLOAK.keycloak } }, "signIn", /Set exactly one of/],
    ["http", { signIn: { adfs: { url: "http://a.example" } } }, "signIn.adfs.url", /Not an https URL/],
    [
        "a password",
        { signIn: { adfs: { url: "https://a:b@a.example" } } },
        "signIn.adfs.url",
        /without a user/,
    ],
    ["a shell", { signIn: { adfs: { url: "https://a.example/$(id)" } } }, "signIn.adfs.url", /or run it/],
    [
        "a secret in place of its variable",
        { signIn: { oidc: { url: "https://a.example", clientId: "c", clientSecretEnv: "GOCSPX-abc" } } },
        "signIn.oidc.clientSecretEnv",
        /name of the variable/,
    ],
    ["a short session", { duration: "15m" }, "duration", /Use 20m to 12h/],
    ["a long session", { duration: "13h" }, "duration", /Use 20m to 12h/],
    ["a region in words", { region: "Paris" }, "region", /Use the form "eu-west-3"/],
    ["a program in a folder", { command: ["bin/portcullis"] }, "command", /must be a program's full path/],
    ["a program at home", { command: ["~/portcullis"] }, "command", /must be a program's full path/],
    ["no program", { command: [] }, "command", /must be a program's full path/],
    ["a hostile program", { command: ["p", '"; id; "'] }, "command[1]", /or run it/],
    [
        "a SAML provider for OpenID Connect",
        {
            providerArn: "arn:aws:iam::123456789012:saml-provider/k",
            signIn: { oidc: { url: "https://a.example", clientId: "c" } },
        },
        "providerArn",
        /only applies to SAML/,
    ],
])("%s is refused", (_title, over, property, reason) => {
    const { failures } = cliProfile.check({ ...inputsOf(), ...over }, NOW, {});
    expect(failures).toEqual([{ property, reason: expect.stringMatching(reason) }]);
});
