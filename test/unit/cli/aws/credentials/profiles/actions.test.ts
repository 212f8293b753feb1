/** Tests the actions that write AWS profiles or take one's name, against a mock provider and the emulated STS. */
import fs, {
    appendFileSync,
    existsSync,
    mkdirSync,
    readdirSync,
    readFileSync,
    statSync,
    writeFileSync,
} from "node:fs";
import os from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { runAction } from "../../../../../../cli/aws/credentials/actions";
import { parseProfileCommand } from "../../../../../../cli/aws/credentials/calling-profile";
import { buildRequest, parseFlags } from "../../../../../../cli/aws/credentials/flags";
import { locateConsole } from "../../../../../../cli/aws/credentials/profiles/console";
import { setUpSignIn } from "../../../../../../cli/aws/credentials/provider-settings";
import { readProfiles } from "../../../../../../provider/shared/aws-profiles";
import { addRoles } from "../../../../../support/aws/sign-in/many-roles";
import { ROLE, signInScene, type SignInScene } from "../../../../../support/aws/sign-in/sign-in-scene";
import { useFakeAws } from "../../fake-aws";

const aws = useFakeAws();
const NAME = "123456789012-Deploy";
let scene: SignInScene;
let config: string;

beforeEach(async () => {
    scene = await signInScene();
    jest.spyOn(os, "homedir").mockReturnValue(scene.home);
    mkdirSync(join(scene.home, "elsewhere"));
    config = join(scene.home, "elsewhere", "config");
    const variables = {
        ...scene.environment,
        AWS_CONFIG_FILE: config,
        AWS_SHARED_CREDENTIALS_FILE: `${config}-keys`,
        PORTCULLIS_SESSIONS: join(scene.home, "sessions"),
        // `logout` must not reach this machine's keyring, nor `console` its browser.
        DBUS_SESSION_BUS_ADDRESS: `unix:path=${scene.home}/none`,
        BROWSER: undefined,
        DISPLAY: undefined,
        WAYLAND_DISPLAY: undefined,
    };
    for (const [name, value] of Object.entries(variables)) aws.setVariable(name, value);
});
afterEach(async () => {
    jest.restoreAllMocks();
    await scene.end();
});

const run = (...words: string[]) => runAction(parseFlags(words));
const runWithProvider = (...words: string[]) => run(...scene.args.slice(1), "--cache=file", ...words);
const setUp = (...words: string[]) => runWithProvider("setup", ...words);
const readConfig = () => readFileSync(config, "utf8");

/** Returns what an action prints on stderr. */
async function readNotices(action: () => Promise<string>): Promise<string> {
    const printed: string[] = [];
    const write = fs.writeSync;
    const spy = jest.spyOn(fs, "writeSync").mockImplementation((...args: Parameters<typeof write>) => {
        if (args[0] !== 2) return write(...args);
        printed.push(Buffer.from(args[1]).toString());
        return args[1].length;
    });
    await action().finally(() => {
        spy.mockRestore();
    });
    return printed.join("");
}

test("a sign-in that cannot ask names the profile to log in to", async () => {
    await setUp("--role", ROLE, "--profile=work");
    for (const name of ["PORTCULLIS_ASKPASS", "SSH_ASKPASS"]) aws.setVariable(name, undefined);
    const args = parseProfileCommand(readProfiles().get("work")?.credential_process) ?? parseFlags([]);
    const { prompter } = setUpSignIn(args, buildRequest(args, undefined), {});
    await expect(prompter.ask({ kind: "notice", text: "42" })).rejects.toThrow("login --profile work`");
});

describe("setup", () => {
    test("names no argument of CliProfile if the file cannot be used", async () => {
        mkdirSync(config);
        await expect(setUp("--role", ROLE)).rejects.toThrow(
            `${config} is not a file; nothing has been written. Move it away, or use another path.`,
        );
    });

    test("can be repeated, and keeps every other byte", async () => {
        const own = "; mine\r\n[profile other]\r\nregion=us-east-2  \r\n";
        writeFileSync(config, own);
        await setUp("--duration=2h");
        appendFileSync(config, "output = text\r\n");
        const first = readConfig();
        expect(first.startsWith(own)).toBe(true);
        expect(readProfiles().get(NAME)).toMatchObject({ region: "eu-west-3" });
        aws.setVariable("AWS_REGION", "us-west-2");
        expect(await setUp()).toContain(`${NAME}  unchanged`);
        expect(readConfig()).toBe(first);

        addRoles(scene, 1);
        await setUp();
        expect(readConfig().startsWith(first)).toBe(true);
        expect([...readProfiles().keys()]).toEqual(["other", NAME, "100000000000-Deploy"]);
        expect(await setUp("--role", ROLE, "--region=eu-west-1")).toContain("updated");
        expect(readProfiles().get(NAME)).toMatchObject({ region: "eu-west-1", output: "text" });
    });

    test("keeps a chosen region until --region is a new one", async () => {
        const repeat = (region: string) => readNotices(() => setUp("--role", ROLE, "--region", region));
        expect((await repeat("eu-west-3")) + (await repeat("eu-west-3"))).toBe("");
        const chosen = readConfig().replace("region = eu-west-3", "region = us-east-1");
        writeFileSync(config, chosen);
        expect(await repeat("eu-west-3")).toContain("keeps the region us-east-1");
        expect(readConfig()).toBe(chosen);
        expect(await repeat("eu-west-1")).toContain("no longer has the region us-east-1");
        expect(readProfiles().get(NAME)?.region).toBe("eu-west-1");
    });

    test("gives a new --region only to profiles that have the old one, or none", async () => {
        const readRegions = () => [...readProfiles().values()].map(({ region }) => region);
        addRoles(scene, 3);
        await setUp("--region=eu-west-3");
        const chosen = readConfig().replace("region = eu-west-3", "region = us-east-1");
        writeFileSync(config, chosen.replace("region = eu-west-3\n", ""));
        expect(await readNotices(() => setUp("--region=eu-central-1"))).toContain(
            "keeps the region us-east-1",
        );
        expect(readRegions()).toEqual(["us-east-1", "eu-central-1", "eu-central-1"]);
    });

    test("replaces a chosen region if --profile names the profile", async () => {
        writeFileSync(config, "[profile work]\nregion = us-east-1\n");
        await setUp("--profile=work", "--region=eu-central-1");
        expect(readProfiles().get("work")?.region).toBe("eu-central-1");
    });

    test("needs no region for a --role whose profile has one", async () => {
        await setUp("--role", ROLE);
        aws.setVariable("AWS_REGION", undefined);
        expect(await setUp("--role", ROLE, "--duration=8h")).toContain(`${NAME}  updated`);
        expect(readProfiles().get(NAME)).toEqual({
            region: "eu-west-3",
            credential_process: expect.stringContaining("--duration 8h"),
        });
        const before = readConfig();
        await expect(setUp(`--role=${ROLE},${ROLE}2`, "--duration=2h")).rejects.toThrow("need a region");
        expect(readConfig()).toBe(before);
    });

    test("keeps --idp unless a sign-in shows it needless, and general options at a new provider", async () => {
        const idp = "arn:aws:iam::123456789012:saml-provider/Former";
        const readFlags = () => parseProfileCommand(readProfiles().get(NAME)?.credential_process)?.flags;
        await setUp("--role", ROLE, "--idp", idp);
        await setUp("--role", ROLE, "--duration=2h");
        expect(readFlags()?.idp).toBe(idp);
        await setUp();
        expect(readFlags()?.idp).toBeUndefined();
        await setUp("--role", ROLE, "--idp", idp, "--askpass=ask", "--authenticator=1");
        const oidc = { provider: "oidc", url: "https://127.0.0.1:1", "client-id": "aws", role: ROLE };
        await run("setup", ...Object.entries(oidc).map(([name, value]) => `--${name}=${value}`));
        expect(readFlags()).toEqual({ ...oidc, duration: "2h", cache: "file", askpass: "ask" });
    });

    test.each(["", "  output = text\n"])("swallows no indented header after %j", async (own) => {
        const text = `[profile ${NAME}]\n${own}# next\n  [profile next]\n  region = us-east-2\n`;
        writeFileSync(config, text);
        await expect(setUp("--role", ROLE)).rejects.toThrow("Move that header");
        expect(readConfig()).toBe(text);
        await setUp("--role", ROLE, "--profile=last");
        expect([...readProfiles().keys()]).toEqual([NAME, "next", "last"]);
    });

    test("goes on if a setting has swallowed the next header already", async () => {
        writeFileSync(config, `[profile ${NAME}]\noutput = text\n  [profile next]\n`);
        expect(await setUp("--role", ROLE)).toContain("added");
    });

    test("takes the roles of OIDC from a list, without a sign-in", async () => {
        const oidc = ["setup", "--provider=oidc", "--url=https://127.0.0.1:1", `--role=${ROLE},${ROLE},2`];
        await expect(run(...oidc)).rejects.toThrow("requires --client-id");
        await run(...oidc, "--client-id=aws");
        expect([...readProfiles().keys()]).toEqual([NAME, `${NAME}-2`]);
    });

    test.each([
        ["", `[profile ${NAME}]\ncredential_process = aws-vault export a\n`],
        [
            "",
            `[profile ${NAME}]\ncredential_process = portcullis credentials --provider okta --url u --role ${ROLE}2\n`,
        ],
        ["", `[profile ${NAME}]\nsso_session = work\n`],
        ["-keys", `[${NAME}]\naws_access_key_id = AKIA\n`],
    ])("leaves a name that is taken in config%s by %j", async (suffix, text) => {
        writeFileSync(config + suffix, text);
        await expect(setUp("--role", ROLE, "--profile", NAME)).rejects.toThrow("choose another --profile");
        expect(readFileSync(config + suffix, "utf8")).toBe(text);
        expect(await setUp("--role", ROLE)).toContain(`${NAME}:2  added`);
        expect(await setUp("--role", ROLE)).toContain(`${NAME}:2  unchanged`);
        expect(readFileSync(config + suffix, "utf8").startsWith(text)).toBe(true);
    });

    test("drops a byte order mark, with which the AWS CLI reads no profile", async () => {
        writeFileSync(config, "\uFEFF[default]\n");
        await setUp("--role", ROLE);
        expect(readConfig()).toMatch(/^\[default\]\n/);
    });

    test("uses a name that has only preferences", async () => {
        writeFileSync(config, "[default]\nregion = us-east-2\n");
        await setUp("--profile=default");
        expect(readConfig()).toMatch(/^\[default\]\nregion = us-east-2\ncredential_process = .*Deploy\n$/);
    });

    test("gives a role with two SAML providers two profiles, which stay apart", async () => {
        scene.claims.roles = ["A", "B"].map(
            (idp) => `${ROLE},arn:aws:iam::123456789012:saml-provider/${idp}`,
        );
        await setUp();
        expect(await setUp()).not.toMatch(/added|updated/);
        expect(readConfig().match(/(?<=saml-provider\/)./g)).toEqual(["A", "B"]);
    });

    test.each([
        [["--role=admin"], "take ARNs"],
        [["--profile=my name"], "--profile must be"],
        [["--profile=one", `--role=${ROLE},${ROLE}2`], "names one profile"],
        [["--region=Paris"], "Invalid region"],
        [["--role", ROLE, "--flow=device"], "does not apply"],
    ])("writes nothing for %j", async (words, reason) => {
        await expect(setUp(...words)).rejects.toThrow(reason);
        expect([existsSync(config), scene.idp.countPasswordAttempts()]).toEqual([false, 0]);
    });

    test("needs a region from somewhere", async () => {
        aws.setVariable("AWS_REGION", undefined);
        await expect(setUp()).rejects.toThrow("need a region");
        await expect(setUp("--role", ROLE)).rejects.toThrow("need a region");
        expect([existsSync(config), scene.idp.countPasswordAttempts()]).toEqual([false, 0]);
    });

    test("explains a file that has a profile twice", async () => {
        writeFileSync(config, `[profile ${NAME}]\n`.repeat(2));
        await expect(setUp("--role", ROLE)).rejects.toMatchObject({ reason: "settings" });
    });
});

test("`roles --profiles` can be appended again", async () => {
    const append = async () => {
        appendFileSync(config, await runWithProvider("roles", "--profiles"));
    };
    writeFileSync(config, "[default]\noutput = text");
    await append();
    addRoles(scene, 1);
    await append();
    scene.claims.roles = [`${ROLE},arn:aws:iam::123456789012:saml-provider/Staff`];
    await append();
    expect(readConfig().match(/^\[.*/gm)).toEqual([
        "[default]",
        `[profile ${NAME}]`,
        "[profile 100000000000-Deploy]",
    ]);
});

describe("a profile's name", () => {
    test("is enough to sign in, get a fresh session, and sign out of all its roles", async () => {
        addRoles(scene, 2);
        await setUp();
        expect((await run("list")).match(/no session/g)).toHaveLength(2);
        aws.setVariable("AWS_PROFILE", "100000000000-Deploy");
        expect(await run("login")).toContain("100000000000:assumed-role/Deploy/alice");
        await run("login");
        await run("login", "--profile=100000000001-Deploy");
        expect([scene.sts.count("AssumeRoleWithSAML"), scene.idp.countPasswordAttempts()]).toEqual([3, 1]);
        const session = { user: "alice", expiration: expect.any(String) };
        expect(JSON.parse(await run("list", "--json"))).toMatchObject([session, session]);
        await run("logout");
        expect((await run("list")).match(/no session/g)).toHaveLength(2);
    });

    test("is only called signed out already by a second `logout`", async () => {
        await setUp();
        aws.setVariable("AWS_PROFILE", NAME);
        await run("login");
        expect(await run("logout")).toMatch(/^Signed out of/);
        expect(await run("logout")).toBe(`Already signed out of ${NAME}.\n`);
        expect(await readNotices(() => run("logout"))).toBe("");
        expect(await readNotices(() => runWithProvider("forget"))).toContain("Nothing saved matches");
    });

    test.each([
        [["login", "--profile=none"], "does not exist"],
        [["forget", "--profile=other"], "does not run"],
        [["login", "--profile", NAME, "--duration=2h"], "comes from the profile"],
        [["console", "--profile=chained"], "assumes a further role"],
        [["--profile", NAME], "only applies to"],
    ])("is refused in %j", async (words, reason) => {
        writeFileSync(
            config,
            `[profile other]\n[profile chained]\nrole_arn = ${ROLE}2\nsource_profile = ${NAME}\n`,
        );
        await setUp("--role", ROLE);
        await expect(run(...words)).rejects.toThrow(reason);
        expect(await run("login", "--profile=chained", "--authenticator=1")).toContain("Signed in");
    });

    test("comes from --profile, AWS_PROFILE or AWS_DEFAULT_PROFILE, in that order", async () => {
        aws.setVariable("AWS_PROFILE", "");
        await expect(run("logout")).rejects.toThrow('"default" does not exist');
        aws.setVariable("AWS_DEFAULT_PROFILE", "third");
        await expect(run("logout")).rejects.toThrow('"third" does not exist');
        aws.setVariable("AWS_PROFILE", "second");
        await expect(run("console")).rejects.toThrow('"second" does not exist');
        await expect(run("login", "--profile=first")).rejects.toThrow('"first" does not exist');
    });

    test("signs in with a notice if other credentials will win", async () => {
        await setUp("--role", ROLE);
        const logIn = () => readNotices(() => run("login", "--profile", NAME));
        aws.setVariable("AWS_ACCESS_KEY_ID", "HIDDEN");
        expect(await logIn()).toMatch(/^portcullis: AWS_ACCESS_KEY_ID is set(?!.*HIDDEN)/);
        aws.setVariable("AWS_ACCESS_KEY_ID", "");
        expect(await logIn()).toBe("");
        appendFileSync(config, "login_session = HIDDEN\n");
        expect(await logIn()).toMatch(/also has login_session(?!.*HIDDEN)/);
    });

    test("is not called signed in while keys override it", async () => {
        await setUp();
        await run("login", "--profile", NAME);
        writeFileSync(`${config}-keys`, `[${NAME}]\naws_access_key_id = AKIA\n`);
        await expect(run("login", "--profile", NAME)).rejects.toThrow("also has access keys");
        expect(await run("list")).toMatch(/ - +overridden by access keys/);
    });
});

describe("console", () => {
    const TOKEN = "secret+token";
    let session: string;
    beforeEach(async () => {
        await setUp("--role", ROLE);
        aws.setVariable("AWS_PROFILE", NAME);
        aws.respond = (_body, { url = "" }) => {
            const { pathname, searchParams } = new URL(url, aws.url);
            session = searchParams.get("Session") ?? "";
            const isValid = pathname === "/federation" && searchParams.get("Action") === "getSigninToken";
            return { body: isValid ? JSON.stringify({ SigninToken: TOKEN }) : "" };
        };
    });
    const listLeftovers = () => readdirSync(scene.home).filter((name) => name.startsWith("portcullis"));

    test.each([
        [{ AWS_REGION: "eu-west-1", AWS_DEFAULT_REGION: "eu-west-2" }, "eu-west-1"],
        [{ AWS_REGION: undefined, AWS_DEFAULT_REGION: "eu-west-2" }, "eu-west-2"],
        [{ AWS_REGION: undefined }, "us-east-2"],
    ])("gives the opener a private file, which leads to AWS once: %j", async (variables, region) => {
        await setUp("--role", ROLE, "--region=eu-west-3");
        writeFileSync(config, readConfig().replace("region = eu-west-3", "region = us-east-2"));
        for (const [name, value] of Object.entries(variables)) aws.setVariable(name, value);
        const [opener, log] = [join(scene.home, "opener"), join(scene.home, "opened")];
        writeFileSync(opener, `#!/bin/sh\necho "$@" > ${log}.new && mv ${log}.new ${log}\n`, { mode: 0o700 });
        aws.setVariable("BROWSER", opener);
        const running = run("console");
        while (!existsSync(log)) await Promise.race([running, setTimeout(20)]);
        const file = fileURLToPath(readFileSync(log, "utf8").trim());
        expect(statSync(file).mode & 0o077).toBe(0);
        const page = readFileSync(file, "utf8");
        expect(page).not.toContain("secret");
        const local = /http:[^"]+/.exec(page)?.[0] ?? "";
        expect((await fetch(new URL("/", local), { redirect: "manual" })).status).toBe(404);

        const address = new URL((await fetch(local, { redirect: "manual" })).headers.get("location") ?? "");
        expect(Object.fromEntries(address.searchParams)).toEqual({
            Action: "login",
            Destination: `https://console.aws.amazon.com/console/home?region=${region}`,
            SigninToken: TOKEN,
        });
        expect(Object.keys(JSON.parse(session) as object)).toEqual([
            "sessionId",
            "sessionKey",
            "sessionToken",
        ]);
        expect(await running).toBe(
            "Opened the AWS console as arn:aws:sts::123456789012:assumed-role/Deploy/alice.\n",
        );
        await expect(fetch(local, { redirect: "manual" })).rejects.toThrow("fetch failed");
        expect(listLeftovers()).toEqual([]);
    });

    test("names AWS_REGION in place of --region", async () => {
        await expect(run("console", "--region=eu-north-1")).rejects.toThrow(
            "--region does not apply to `console`. Set AWS_REGION to open another region for one run.",
        );
    });

    // macOS always has an opener.
    (process.platform === "linux" ? test : test.skip)("says so if there is no browser", async () => {
        await expect(run("console")).rejects.toThrow("No browser opened");
        expect(listLeftovers()).toEqual([]);
    });

    test("does not repeat a refusal's text, which may quote the session", async () => {
        aws.respond = (_body, { url = "" }) => ({ status: 400, body: url });
        await expect(run("console")).rejects.toThrow(
            /^[\d.:]+ gave no sign-in token \(status 400\)\. Get a fresh/,
        );
    });

    test("sends the session over HTTP only to this machine", () => {
        aws.setVariable("AWS_ENDPOINT_URL_SIGNIN", "http://signin.invalid");
        expect(() => locateConsole(ROLE, [])).toThrow("AWS_ENDPOINT_URL_SIGNIN must be an https://");
    });

    test.each([
        ["aws", "signin.aws.amazon.com", "console.aws.amazon.com", "eu-west-3"],
        ["aws-cn", "signin.amazonaws.cn", "console.amazonaws.cn", "cn-north-1"],
        ["aws-us-gov", "signin.amazonaws-us-gov.com", "console.amazonaws-us-gov.com", "us-gov-west-1"],
        [
            "aws-eusc",
            "eusc-de-east-1.signin.amazonaws-eusc.eu",
            "eusc-de-east-1.console.amazonaws-eusc.eu",
            "eusc-de-east-1",
        ],
    ])("knows the partition %s", (partition, signInHost, consoleHost, region) => {
        aws.setVariable("AWS_ENDPOINT_URL", undefined);
        const { endpoint, destination } = locateConsole(`arn:${partition}:iam:`, [undefined, "eu-west-3"]);
        expect(endpoint.href).toBe(`https://${signInHost}/federation`);
        expect(destination).toBe(`https://${consoleHost}/console/home?region=${region}`);
        expect(() => locateConsole("arn:aws-iso:iam:", [])).toThrow("is not known");
    });
});
