/** Records the sessions and sign-ins that `portcullis credentials` saves, with their key from a real keyring. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import * as openId from "../../../../tools/services/aws/openid-provider";
import { startSecretService, type SecretService } from "../../../../tools/services/shared/secret-service";
import { startBrowser } from "../../aws/sign-in/browser";
import { ROLE, signInScene, type SignInScene } from "../../aws/sign-in/sign-in-scene";
import { ACCOUNT_ID, trusting } from "../../aws/sts";
import { runPortcullis } from "../portcullis";
import { writeRecording, type Release } from "./releases";

const keyringSchema = z.array(z.object({ account: z.string(), password: z.string() }));
const printedSchema = z.object({
    AccessKeyId: z.string(),
    SecretAccessKey: z.string(),
    SessionToken: z.string(),
    Expiration: z.string(),
});

export const signInsSchema = z.object({
    at: z.string(),
    /** The address of STS, which is part of a session's name. */
    endpoint: z.string(),
    calls: z
        .array(
            z.object({
                flags: z.array(z.string()),
                cache: z.enum(["keyring", "file"]),
                printed: printedSchema,
            }),
        )
        .nonempty(),
    /** The session folder, by file name. */
    files: z.record(z.string(), z.string()),
    keyring: keyringSchema,
});

/** Writes `sign-ins.json`. */
export async function recordSignIns(release: Release): Promise<void> {
    const scene = await signInScene();
    const closers: (() => unknown)[] = [scene.end];
    try {
        const service = await startSecretService(join(scene.home, "keyring"), { unlocked: true });
        if ("missing" in service) throw new Error(service.missing);
        closers.push(service.end);
        const oidc = await startOidc(scene);
        closers.push(...oidc.closers);
        const environment = { ...scene.environment, ...service.environment, ...oidc.environment };
        const signIn = async (flags: readonly string[], cache: string) => {
            const options = { directory: scene.home, environment, detached: true };
            const { code, out, err } = await runPortcullis(
                ["credentials", ...flags, "--cache", cache],
                options,
            );
            assert.equal(code, 0, err);
            return { flags, cache, printed: printedSchema.parse(JSON.parse(out)) };
        };
        const user = ["--user", "ada@example.com", "--role", ROLE];
        const calls = [
            await signIn(["--provider", "keycloak", "--url", scene.idp.urls.keycloak, ...user], "keyring"),
            await signIn(["--provider", "adfs", "--url", scene.idp.urls.adfs, ...user], "file"),
            await signIn(oidc.flags, "keyring"),
        ];
        const folder = join(scene.home, ".aws", "portcullis");
        const names = readdirSync(folder).filter((name) => !name.endsWith(".lock"));
        const files = Object.fromEntries(
            names.map((name) => [name, readFileSync(join(folder, name), "utf8")]),
        );
        const entries = runWithKeyring(service, "console.log(JSON.stringify(findCredentials(service)))");
        const keyring = keyringSchema.parse(JSON.parse(entries));
        writeRecording(release, "sign-ins.json", { endpoint: scene.sts.endpoint, calls, files, keyring });
    } finally {
        for (const close of closers.reverse()) await close();
    }
}

export function restoreKeyring(service: SecretService, entries: z.output<typeof keyringSchema>): void {
    for (const { account, password } of entries)
        runWithKeyring(
            service,
            `new Entry(service, ${JSON.stringify(account)}).setPassword(${JSON.stringify(password)})`,
        );
}

/** Uses the keyring's library directly, so that a test notices if the product looks under another name. */
function runWithKeyring({ environment }: SecretService, statement: string): string {
    const script = `const { Entry, findCredentials } = require("@napi-rs/keyring"), service = "pulumi-portcullis"; ${statement}`;
    return execFileSync(process.execPath, ["-e", script], { env: environment, encoding: "utf8" });
}

/** Adds an OpenID provider, a role that trusts it, and a browser to the scene. */
async function startOidc({ home, sts }: SignInScene) {
    const { issuer: url, keys, caPem, end } = await openId.startOpenIdProvider(3_600);
    const browser = startBrowser(join(home, "bin"), caPem, { username: "grace", password: openId.PASSWORD });
    const provider = sts.account.putOidcProvider({
        accountId: ACCOUNT_ID,
        url,
        clientIds: [openId.CLIENT_ID],
        keys,
    });
    const role = `arn:aws:iam::${ACCOUNT_ID}:role/Reader`;
    sts.account.putRole({ arn: role, trustPolicy: trusting(provider, "sts:AssumeRoleWithWebIdentity") });
    writeFileSync(join(home, "openid.pem"), caPem);
    const client = ["--client-id", openId.CLIENT_ID, "--ca", "openid.pem"];
    return {
        flags: ["--provider", "oidc", "--url", url, ...client, "--role", role],
        environment: browser.environment,
        closers: [end, browser.end],
    };
}
