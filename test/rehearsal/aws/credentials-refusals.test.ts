/** Why `portcullis credentials` gives out nothing: for each cause its exit code, and one line without secrets. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runPortcullis } from "../../support/shared/portcullis";
import { IDP, PASSWORD, ROLE, signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";
import { assume } from "../../support/aws/sts";

const OTHER = "arn:aws:iam::123456789012:role/Reader";

interface Refusal {
    readonly of: string;
    readonly exitCode: number;
    /** All that stands on standard error, with `idp` and `sts` for where those are. */
    readonly line: string;
    /** Keycloak unless given. */
    readonly at?: "adfs" | "okta";
    /** Brings it about. */
    readonly by?: (scene: SignInScene) => unknown;
    readonly flags?: readonly string[];
    readonly environment?: Readonly<Record<string, string>>;
    /** The limit, in milliseconds, that is not waited for. */
    readonly hastened?: number;
}

const encoded = (text: string) => Buffer.from(text).toString("base64");

const SIGNING_IN: readonly Refusal[] = [
    {
        of: "a wrong password",
        exitCode: 4,
        line: 'idp rejected this user name and password. It says: "Invalid username or password." Check both, and run again. Too many failed attempts may lock the account.',
        by: ({ idp }) => Object.assign(idp.settings, { password: "another" }),
    },
    {
        of: "a wrong password, which the provider repeats",
        exitCode: 4,
        line: 'idp rejected this user name and password. It says: "It is not …!" Check both, and run again. Too many failed attempts may lock the account.',
        by: ({ idp }) => {
            const inputs = '<input name="username"/><input name="password" type="password"/>';
            const complaint = `<p id="input-error">It is not ${PASSWORD}!</p>`;
            const body = `<form id="kc-form-login" method="post">${inputs}</form>${complaint}`;
            idp.settings.outage = { body };
        },
    },
    {
        of: "a password that is too old",
        exitCode: 4,
        line: "idp requires you to choose a new password. Do this once in a browser, then run again.",
        by: ({ idp }) => Object.assign(idp.settings, { isPasswordExpired: true }),
    },
    {
        of: "a wrong one-time code",
        exitCode: 5,
        line: 'idp rejected the one-time code. It says: "Invalid authenticator code." Run again with a new code, and check the clock of the device that shows it.',
        by: ({ idp }) => Object.assign(idp.settings, { factor: "code" }),
        environment: { TEST_CODE: "314159" },
    },
    {
        of: "a one-time code that nobody gives",
        exitCode: 3,
        line: "No one-time code was given. Run this again in half a minute, and enter it.",
        by: ({ idp }) => Object.assign(idp.settings, { factor: "code" }),
        environment: { TEST_CODE: "" },
    },
    {
        of: "a second factor that wants a browser",
        exitCode: 5,
        line: "idp requires a security key or passkey, which only works in a browser. Sign in with OpenID Connect, which opens a browser, or with `aws login`, or set up one-time codes there.",
        by: ({ idp }) => Object.assign(idp.settings, { factor: "securityKey" }),
    },
    {
        of: "a telephone that nobody answers",
        exitCode: 5,
        line: "The sign-in at idp was not approved in time. Run again and approve the request on your phone.",
        at: "adfs",
        by: ({ idp }) => Object.assign(idp.settings, { factor: "push", pollsUntilPushResponse: 1_000 }),
        hastened: 1_000,
    },
    {
        of: "a provider that is not there",
        exitCode: 10,
        line: "idp cannot be reached: connection refused. Check the address and this machine's network, and run again.",
        by: ({ idp }) => {
            void idp.end();
        },
    },
    {
        of: "a provider that is down behind its balancer",
        exitCode: 10,
        line: "idp is down (status 503). Run again in a minute.",
        by: ({ idp }) =>
            Object.assign(idp.settings, { outage: { status: 503, body: "<h1>Unavailable</h1>" } }),
    },
    {
        of: "a provider that does not answer",
        exitCode: 10,
        line: "idp cannot be reached: the request timed out. Check the address and this machine's network, and run again.",
        by: ({ idp }) => Object.assign(idp.settings, { latencyMs: 5_000 }),
        hastened: 30_000,
    },
    {
        of: "a provider that answers something else",
        exitCode: 11,
        line: "idp shows an unknown page (status 200). Open the client's sign-in address in a browser: it must lead to AWS.",
        by: ({ idp }) => Object.assign(idp.settings, { outage: { body: "\u0000{]<form" } }),
    },
    {
        of: "a certificate that is not trusted",
        exitCode: 10,
        line: "idp cannot be reached: its TLS certificate is not trusted (UNABLE_TO_VERIFY_LEAF_SIGNATURE). If a private CA issued the certificate, set `--ca` or AWS_CA_BUNDLE to that CA's certificate file. The check cannot be disabled. If the CA is in the system's store, set NODE_USE_SYSTEM_CA=1.",
        environment: { AWS_CA_BUNDLE: "", NODE_TLS_REJECT_UNAUTHORIZED: "0", NODE_NO_WARNINGS: "1" },
    },
    {
        of: "a proxy that is not there",
        exitCode: 10,
        line: "idp cannot be reached: the connection to the proxy http://127.0.0.1:1 failed (ECONNREFUSED). Check HTTPS_PROXY. To connect without the proxy, add 127.0.0.1 to NO_PROXY.",
        environment: { HTTPS_PROXY: "http://ada:hidden@127.0.0.1:1", NO_PROXY: "<-loopback>" },
    },
    {
        of: "a proxy's address that is none",
        exitCode: 2,
        line: "HTTPS_PROXY is not the address of an HTTP proxy. Use the form `http://proxy.example.com:3128`, or unset it.",
        environment: { HTTPS_PROXY: "http://ada:hidden@[", NO_PROXY: "<-loopback>" },
    },
];

const ASSUMING: readonly Refusal[] = [
    {
        of: "a role that the provider does not name",
        exitCode: 6,
        line: `The identity provider does not list ${OTHER} for this user. Set \`--role\` to one of ${ROLE}.`,
        flags: ["--role", OTHER],
    },
    {
        of: "a role that the account does not have",
        exitCode: 6,
        line: `${OTHER} does not exist, or its trust policy does not allow this user to assume it. Check the role's trust policy: provider, action and conditions.`,
        by: ({ claims }) => Object.assign(claims, { roles: [`${OTHER},${IDP}`] }),
    },
    {
        of: "a user without roles",
        exitCode: 6,
        line: "The identity provider lists no AWS role for this user. Configure it to send the attribute `https://aws.amazon.com/SAML/Attributes/Role` with the ARNs of the role and the provider.",
        by: ({ claims }) => Object.assign(claims, { roles: [] }),
    },
    {
        of: "several roles of which none was chosen",
        exitCode: 6,
        line: `The identity provider lists several roles for this user. Choose one with \`--role\`: ${OTHER}, ${ROLE}.`,
        by: ({ claims }) => Object.assign(claims, { roles: [`${ROLE},${IDP}`, `${OTHER},${IDP}`] }),
    },
    {
        of: "a role's maximum below the request",
        exitCode: 7,
        line: `${ROLE} does not allow sessions this long. Request a shorter one with \`--duration\`, or raise the role's maximum session duration.`,
        flags: ["--duration", "3h"],
    },
    {
        of: "a session that the provider ends before the request",
        exitCode: 7,
        line: "The identity provider limits the session to only 10 min. Configure longer sessions there: tools need more than 15 min.",
        by: ({ claims }) => Object.assign(claims, { sessionEnd: 10 * 60 }),
        flags: ["--duration", "2h"],
    },
    {
        of: "an assertion that is not signed",
        exitCode: 8,
        line: "STS rejected the identity provider's assertion (InvalidIdentityToken: Response (with optional signature) must contain an assertion with a mandatory signature). Configure the identity provider to sign the assertions, not only the response around them.",
        by: ({ posts, signer, claims }) => {
            posts.response = () => encoded(signer.draft(claims));
        },
    },
    {
        of: "an assertion that was altered",
        exitCode: 8,
        line: "STS rejected the identity provider's assertion (InvalidIdentityToken: Response signature invalid). Run this again. If it still fails, compare the provider's metadata or keys, audience and recipient with those in the AWS account: see node_modules/pulumi-portcullis/docs/emergency/locked-out.md.",
        by: ({ posts, signer, claims }) => {
            posts.response = () => encoded(signer.sign(signer.draft(claims)).replace(">alice<", ">mallory<"));
        },
    },
    {
        of: "an assertion that somebody has used before",
        exitCode: 8,
        line: "STS rejected the identity provider's assertion (InvalidIdentityToken: Response has been used before). Run this again. If it still fails, compare the provider's metadata or keys, audience and recipient with those in the AWS account: see node_modules/pulumi-portcullis/docs/emergency/locked-out.md.",
        by: async ({ posts, sts }) => {
            const response = posts.response();
            posts.response = () => response;
            const { outcome } = await assume(sts, response, { RoleArn: ROLE, PrincipalArn: IDP });
            assert.equal(outcome, "ok");
        },
    },
    {
        of: "an assertion that has expired",
        exitCode: 8,
        line: "STS rejected the identity provider's assertion (ExpiredTokenException: Response has expired). Configure the identity provider's assertions and tokens to be valid for at least a minute.",
        by: ({ claims }) => Object.assign(claims, { lifetime: 0 }),
    },
    {
        of: "a provider's clock that is behind",
        exitCode: 9,
        line: "The identity provider's clock is 20 min behind AWS's. Synchronise it with a time server.",
        by: ({ claims }) => Object.assign(claims, { now: new Date(Date.now() - 20 * 60_000) }),
    },
    {
        of: "a clock here that is behind",
        exitCode: 9,
        line: "This machine's clock is 30 min behind AWS's. Synchronise it with a time server.",
        by: ({ claims, sts }) => {
            sts.faults.clockOffsetMs = 30 * 60_000;
            claims.now = new Date(Date.now() + sts.faults.clockOffsetMs);
        },
    },
    {
        of: "an STS that is not there",
        exitCode: 10,
        line: "sts cannot be reached: connection refused. Check the address and this machine's network, and run again.",
        by: ({ sts }) => sts.stop(),
        // Neither is asked for what is on this machine.
        environment: { HTTP_PROXY: "http://127.0.0.1:1" },
    },
    {
        of: "an STS that does not answer",
        exitCode: 10,
        line: "sts cannot be reached: the request timed out. Check the address and this machine's network, and run again.",
        by: ({ sts }) => Object.assign(sts.faults, { latencyMs: 5_000 }),
        hastened: 10_000,
    },
    {
        of: "an STS that has too much to do",
        exitCode: 10,
        line: "STS is unavailable (Throttling: Rate exceeded). Run this again in a minute.",
        by: ({ sts }) => {
            sts.faults.refuseNext(3, "Throttling");
        },
    },
    {
        of: "an STS that fails",
        exitCode: 10,
        line: "STS is unavailable (InternalFailure: The request has failed for an unknown reason). Run this again in a minute.",
        by: ({ sts }) => {
            sts.faults.refuseNext(3, "InternalFailure");
        },
    },
    {
        of: "an STS that is switched off in the region",
        exitCode: 2,
        line: "STS is not activated for this account in the region. Choose another region with `--region`, or activate STS in the account's settings.",
        by: ({ sts }) => {
            sts.faults.refuseNext(1, "RegionDisabledException");
        },
    },
];

describe("portcullis credentials refuses", () => {
    let scene: SignInScene;
    beforeEach(async () => {
        scene = await signInScene({ refuseReplays: true });
    });
    afterEach(async () => {
        await scene.end();
    });

    for (const refusal of [...SIGNING_IN, ...ASSUMING]) {
        const { of, exitCode, line, at = "keycloak", by, flags = [], environment = {}, hastened } = refusal;
        it(of, async () => {
            await by?.(scene);
            const url = scene.idp.urls[at];
            const args = [
                "credentials",
                "--provider",
                at,
                "--url",
                url,
                "--user",
                "ada@example.com",
                ...flags,
            ];
            const { code, out, err } = await runPortcullis(args, {
                directory: scene.home,
                environment: { ...scene.environment, ...environment },
                ...(hastened !== undefined && { preload: hasten(scene.home, hastened) }),
            });
            assert.deepEqual([withoutHosts(err, scene), code, out], [`portcullis: ${line}\n`, exitCode, ""]);
        });
    }
});

function withoutHosts(text: string, { idp, sts }: SignInScene): string {
    return text
        .replaceAll(new URL(idp.urls.keycloak).host, "idp")
        .replaceAll(new URL(sts.endpoint).host, "sts");
}

/** A module for Node by which timers of so many milliseconds run out after a few. */
function hasten(folder: string, milliseconds: number): string {
    const path = join(folder, "hasten.cjs");
    const program = `
        const waits = require("node:timers/promises");
        const [later, wait] = [globalThis.setTimeout, waits.setTimeout];
        const sooner = (ms, few) => (ms === ${milliseconds} ? few : ms);
        globalThis.setTimeout = (then, ms, ...rest) => later(then, sooner(ms, 200), ...rest);
        waits.setTimeout = (ms, ...rest) => wait(sooner(ms, 0), ...rest);
    `;
    writeFileSync(path, program);
    return path;
}
