/** Tests that the credentials command does not lock an account by repeating a wrong password. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { runAction } from "../../../../../cli/aws/credentials/actions";
import { buildRequest, parseFlags } from "../../../../../cli/aws/credentials/flags";
import { createPrompter } from "../../../../../cli/aws/credentials/prompter";
import {
    accountPathPrefix,
    signInOnce,
    type Occasion,
} from "../../../../../cli/aws/credentials/shared-sign-in";
import { signInForRoles } from "../../../../../cli/aws/credentials/sign-in";
import { openTimeRecord } from "../../../../../cli/aws/session/failure-record";
import { tryLock } from "../../../../../cli/aws/session/lock";
import { SessionStore } from "../../../../../cli/aws/session/store";
import type { FailureReason } from "../../../../../cli/aws/sign-in/failure";
import type { IdentityProvider } from "../../../../../cli/aws/sign-in/identity-provider";
import {
    startIdentityProvider,
    type MockIdentityProvider,
} from "../../../../../tools/services/aws/identity-provider";
import { personWith, refusalOf } from "../../../../support/aws/sign-in/sign-in";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { mockSpawn } from "../../shared/fake-processes";
import { mockBackground } from "../../shared/fake-terminal";
import { useFakeAws } from "../fake-aws";

const aws = useFakeAws();
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
let provider: MockIdentityProvider;
let folder: string;

function writeAskpass(password: string): void {
    writeFileSync(join(folder, "askpass"), `#!/bin/sh\necho ${password}\n`, { mode: 0o700 });
}

beforeEach(async () => {
    provider = await startIdentityProvider(() => Buffer.from("<Response/>").toString("base64"));
    folder = createFolder();
    writeFileSync(join(folder, "ca.pem"), provider.caPem);
    writeAskpass("wrong");
    // The keyring is empty.
    mockSpawn(() => ({ stdout: "{}" }));
});
afterEach(async () => {
    jest.restoreAllMocks();
    await provider.end();
});

function buildOptions(change: Readonly<Record<string, string>> = {}) {
    const flags = {
        provider: "okta",
        url: provider.urls.okta,
        user: "ada",
        ca: join(folder, "ca.pem"),
        askpass: join(folder, "askpass"),
        ...change,
    };
    const args = parseFlags(Object.entries(flags).map(([name, value]) => `--${name}=${value}`));
    return {
        args,
        request: buildRequest(args, aws.url),
        store: new SessionStore(folder, "file"),
        signal: new AbortController().signal,
    };
}

test("a caller that was waiting gets the failure, and does not try the password at another app", async () => {
    await refusalOf(signInForRoles(buildOptions()), "wrongPassword");
    await refusalOf(signInForRoles(buildOptions({ url: `${provider.urls.okta}3` })), "wrongPassword");
    expect(provider.countPasswordAttempts()).toBe(1);
});

test.each([
    ["a wrong code", "000000", "secondFactor"],
    ["a cancelled question", "", "noTerminal"],
] as const)("a caller that was waiting does not sign in again after %s", async (_case, code, reason) => {
    provider.settings.factor = "code";
    writeAskpass(`"$(case "$1" in One-time*) echo ${code} ;; *) echo correct horse ;; esac)"`);
    for (let caller = 0; caller < 2; caller += 1) await refusalOf(signInForRoles(buildOptions()), reason);
    expect(provider.countPasswordAttempts()).toBe(1);
});

test("gives a saved sign-in only to its own user and address", async () => {
    const findSaved = async (change: Readonly<Record<string, string>>) => {
        const { request, store, signal } = buildOptions(change);
        let saved: string | undefined;
        const recorder: IdentityProvider = {
            async signIn(_prompter, _signal, session) {
                saved = session?.state;
                await session?.save("cookies");
                return { kind: "saml", response: "" };
            },
        };
        await signInOnce(
            recorder,
            { store, identity: request.provider, occasion: "command" },
            personWith(),
            signal,
        );
        return saved;
    };
    await findSaved({});
    expect(await findSaved({ user: "grace" })).toBeUndefined();
    expect(await findSaved({ url: `${provider.urls.okta}3` })).toBeUndefined();
    expect(await findSaved({})).toBe("cookies");
});

test("tries no password if STS could not be reached with these settings", async () => {
    const signInFor = (endpoint: string) => {
        const options = buildOptions();
        return refusalOf(
            signInForRoles({ ...options, request: buildRequest(options.args, endpoint) }),
            "settings",
        );
    };
    expect(await signInFor("http://sts.test")).toContain("must be an https://");
    setVariable("https_proxy", "socks5://127.0.0.1:1");
    setVariable("no_proxy", "127.0.0.1");
    expect(await signInFor("https://sts.test")).toContain("SOCKS");
    expect(provider.log).toEqual([]);
});

test("refuses to list roles for a SAML provider that has none", async () => {
    const role = "arn:aws:iam::123456789012:role/reader,arn:aws:iam::123456789012:saml-provider/sso";
    const xml = `<Attribute Name="https://aws.amazon.com/SAML/Attributes/Role"><AttributeValue>${role}</AttributeValue></Attribute>`;
    const response = Buffer.from(xml).toString("base64");
    const form = `<form action="https://signin.aws.amazon.com/saml"><input name="SAMLResponse" value="${response}"/></form>`;
    provider.settings.outage = { body: form };
    setVariable("PORTCULLIS_SESSIONS", folder);
    const { args } = buildOptions({
        provider: "keycloak",
        url: provider.urls.keycloak,
        idp: "sso",
        cache: "file",
    });
    await expect(runAction({ ...args, positionals: ["roles"] })).rejects.toThrow("full ARN");
});

test("stops asking a program after three wrong passwords", async () => {
    let message = "";
    for (let run = 0; run < 4; run += 1) {
        message = await refusalOf(signInForRoles(buildOptions()), "wrongPassword");
        startLaterProcess();
    }
    expect(message).toContain("not asked again");
    expect(provider.countPasswordAttempts()).toBe(3);
});

test("does not sign in while another caller does", async () => {
    const options = buildOptions();
    const lock = tryLock(`${accountPathPrefix(folder, options.request.provider)}.lock`);
    const waiting = signInForRoles({ ...options, signal: AbortSignal.timeout(300) });
    await expect(waiting.finally(lock?.release)).rejects.toMatchObject({ name: "TimeoutError" });
    expect(provider.log).toEqual([]);
});

/** Removes the records of failures, which a later process would ignore. */
function startLaterProcess(): void {
    for (const name of readdirSync(folder)) if (name.endsWith("failure")) rmSync(join(folder, name));
}

test.each(["keycloak", "adfs", "okta"] as const)(
    "an early renewal at %s uses the cookies, and no password",
    async (kind) => {
        const options = buildOptions({ provider: kind, url: provider.urls[kind], user: "ada@example.com" });
        const signIn = (occasion: Occasion) => refusalOf(signInForRoles({ ...options, occasion }), "role");
        const failEarly = () => refusalOf(signInForRoles({ ...options, occasion: "early" }), "noTerminal");
        writeAskpass("correct horse");
        await failEarly();
        // The sign-in works, but its response lists no role. The early failure is not passed on.
        await signIn("expiry");
        await signIn("early");
        provider.expireSessions();
        setVariable("DBUS_SESSION_BUS_ADDRESS", `unix:path=${folder}/bus`);
        mockSpawn(() => ({ stdout: JSON.stringify({ value: "stale" }) }));
        await failEarly();
        expect(provider.countPasswordAttempts()).toBe(1);
        // The keyring's password is still used once the session has ended.
        expect(
            await refusalOf(signInForRoles({ ...options, occasion: "expiry" }), "wrongPassword"),
        ).toContain("keyring");
    },
);

test("a cancelled dialog stays away for half a minute, unless the user asks for it", async () => {
    const call = (occasion: Occasion, reason: FailureReason = "noTerminal") =>
        refusalOf(signInForRoles({ ...buildOptions(), occasion }), reason).finally(startLaterProcess);
    writeAskpass("; exit 1");
    expect(await call("expiry")).toContain("No password");
    expect(await call("expiry")).toContain("was cancelled");
    expect(await call("command")).toContain("No password");
    const file = `${accountPathPrefix(folder, buildOptions().request.provider)}.cancelled`;
    openTimeRecord(file).write(new Date(Date.now() - 31_000));
    writeAskpass("wrong");
    await call("expiry", "wrongPassword");
});

test("sends no empty password", async () => {
    writeAskpass("");
    expect(await refusalOf(signInForRoles(buildOptions()), "noTerminal")).toContain("No password");
    expect(provider.log).toEqual([]);
});

test.each<[string, () => Record<string, string>]>([
    ["--flow does not apply", () => ({ flow: "device" })],
    ["requires --client-id", () => ({ provider: "oidc" })],
    ["--port must be", () => ({ provider: "oidc", "client-id": "aws", port: "65536" })],
    ["The CA file", () => ({ ca: join(folder, "missing") })],
    ["cannot be run", () => ({ askpass: join(folder, "missing") })],
])("sends nothing with wrong settings: %s", async (reason, change) => {
    expect(await refusalOf(signInForRoles(buildOptions(change())), "settings")).toContain(reason);
    expect(provider.log).toEqual([]);
});

test("refuses a client secret in an argument", () => {
    expect(() => buildOptions({ "client-secret": "hunter2" })).toThrow("Other users can see arguments");
});

test.each([
    [["forget", "--profiles"], "only applies to `roles`"],
    [["role"], "Unexpected argument"],
    [["roles", "--role=admin"], "lists all roles"],
    [["roles", "--profiles", "--json"], "not both"],
    [["roles", "--profiles", "--authenticator=two\nlines"], "cannot be used in a profile"],
])("tries no password for %j", async (words, reason) => {
    setVariable("PORTCULLIS_SESSIONS", folder);
    const flags = Object.entries(buildOptions().args.flags).map(([name, value]) => `--${name}=${value}`);
    await expect(runAction(parseFlags([...words, ...flags]))).rejects.toThrow(reason);
    expect(provider.countPasswordAttempts()).toBe(0);
});

test("`forget` fails if it cannot list or remove the sessions", async () => {
    const forget = () => runAction(parseFlags(["forget"]));
    setVariable("PORTCULLIS_SESSIONS", join(folder, "ca.pem"));
    await expect(forget()).rejects.toThrow("Nothing was removed");
    setVariable("PORTCULLIS_SESSIONS", folder);
    mkdirSync(join(folder, `${"0".repeat(32)}.json`));
    await expect(forget()).rejects.toThrow("Remove that folder yourself. Then run this again.");
});

test.each(["password", "notice"] as const)("a background job gets no made-up %s", async (kind) => {
    mockBackground();
    const asking = createPrompter({ environment: {} }).ask({ kind, text: "Question" });
    expect(await refusalOf(asking, "noTerminal")).toContain("--askpass");
});
