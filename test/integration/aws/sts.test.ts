/** The emulated STS as clients meet it, the official Python SDK among them. */
import assert from "node:assert/strict";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { findMoto } from "../../../tools/services/aws/moto";
import { callAws, type AwsCredentials } from "../../oracles/aws/boto";
import type { Claims } from "../../support/aws/sign-in/saml-responses";
import { foundOrSkip } from "../../support/shared/skip";
import {
    assume,
    callSts,
    PROVIDER,
    ROLE,
    startFederation,
    textIn,
    trusting,
    type Federation,
} from "../../support/aws/sts";

const ANYBODY = { accessKeyId: "AKIAIOSFODNN7EXAMPLE", secretAccessKey: "x".repeat(40) };

describe("the emulated STS", () => {
    const told: string[] = [];
    let federation: Federation;
    let moto: Awaited<ReturnType<typeof findMoto>>;
    before(async function () {
        // The first run on a machine installs moto.
        this.timeout(600_000);
        moto = await findMoto();
        federation = await startFederation({ log: (line) => told.push(line) });
    });
    afterEach(() => {
        federation.sts.faults.reset();
    });
    after(() => federation.sts.stop());

    it("gives the Python SDK credentials, and knows them from wrong, foreign and expired ones", async function () {
        // Seven processes of Python, each of which reads the SDK's models.
        this.timeout(180_000);
        const { python } = foundOrSkip(this, moto);
        const { sts, respond } = federation;
        const call = (credentials: AwsCredentials, operation: string, ...parameters: object[]) => {
            const calls = parameters.map((each) => ({ service: "sts", operation, parameters: { ...each } }));
            return callAws(python, sts.endpoint, credentials, calls);
        };
        const signIns = ["alice", "bob"].map((sessionName) => ({
            RoleArn: ROLE,
            PrincipalArn: PROVIDER,
            SAMLAssertion: respond({ sessionName }),
            DurationSeconds: 900,
        }));
        const [alice, bob] = (await call(ANYBODY, "assume_role_with_saml", ...signIns)).map(
            ({ code, answer }) => {
                assert.equal(code, "ok");
                // The SDK's own names, from a model that it reads the answer by.
                const given = answer?.["Credentials"] as Record<string, string>;
                return {
                    accessKeyId: given["AccessKeyId"] ?? "",
                    secretAccessKey: given["SecretAccessKey"] ?? "",
                    token: given["SessionToken"] ?? "",
                };
            },
        );
        assert.ok(alice !== undefined && bob !== undefined);
        const who = async (credentials: AwsCredentials) => {
            const [result] = await call(credentials, "get_caller_identity", {});
            assert.ok(result !== undefined);
            return result;
        };
        const { answer } = await who(alice);
        assert.match(String(answer?.["UserId"]), /^AROA[A-Z2-7]{17}:alice$/);
        assert.equal(answer?.["Arn"], "arn:aws:sts::123456789012:assumed-role/Deploy/alice");
        assert.equal(answer["Account"], "123456789012");
        const codes = [
            await who({ ...alice, secretAccessKey: bob.secretAccessKey }),
            await who({ ...alice, token: bob.token }),
            await who({ accessKeyId: alice.accessKeyId, secretAccessKey: alice.secretAccessKey }),
            await who(ANYBODY),
        ].map(({ code }) => code);
        assert.deepEqual(codes, [
            "SignatureDoesNotMatch",
            "InvalidClientTokenId",
            "InvalidClientTokenId",
            "InvalidClientTokenId",
        ]);
        sts.faults.clockOffsetMs = 900_000;
        assert.equal((await who(alice)).code, "ExpiredToken");
    });

    it("answers and refuses in AWS's own form, by its own clock", async () => {
        const { sts } = federation;
        sts.faults.clockOffsetMs = Date.parse("2031-02-03T04:05:06Z") - Date.now();
        const refused = await callSts(sts, "GetCallerIdentity", {});
        const requestId = refused.headers.get("x-amzn-requestid") ?? "";
        assert.match(requestId, /^[0-9a-f-]{36}$/);
        assert.equal(refused.status, 403);
        assert.equal(refused.headers.get("content-type"), "text/xml");
        assert.match(refused.headers.get("date") ?? "", /^Mon, 03 Feb 2031 04:\d\d:\d\d GMT$/);
        assert.equal(
            refused.body,
            `<ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
  <Error>
    <Type>Sender</Type>
    <Code>MissingAuthenticationToken</Code>
    <Message>Request is missing Authentication Token</Message>
  </Error>
  <RequestId>${requestId}</RequestId>
</ErrorResponse>
`,
        );
        const url = `${sts.endpoint}/?Action=GetCallerIdentity&Version=2011-06-15`;
        assert.equal(textIn({ body: await (await fetch(url)).text() }, "Code"), "MissingAuthenticationToken");
    });

    const sessions: [string, Record<string, string>, Partial<Claims>, number][] = [
        [
            "an hour, whatever the attribute for the console says",
            {},
            { attributes: { SessionDuration: "7200" } },
            3600,
        ],
        ["what was asked for", { DurationSeconds: "7200" }, {}, 7200],
        ["the identity provider's own session", { DurationSeconds: "7200" }, { sessionEnd: 1200 }, 1200],
    ];
    for (const [what, parameters, claims, seconds] of sessions) {
        it(`opens a session for ${what}`, async () => {
            const { sts, respond } = federation;
            const asked = Date.now();
            const expiration = textIn(await assume(sts, respond(claims), parameters), "Expiration");
            // STS gives whole seconds.
            const opened = Date.parse(expiration) - seconds * 1000;
            assert.ok(opened > asked - 1000 && opened <= Date.now(), expiration);
        });
    }

    for (const seconds of ["7201", "899", "43201", "1e3"]) {
        it(`opens no session of ${seconds} seconds, not even a shorter one`, async () => {
            const { sts, respond } = federation;
            const answer = await assume(sts, respond({ sessionEnd: 1200 }), { DurationSeconds: seconds });
            assert.equal(answer.outcome, seconds === "1e3" ? "MalformedInput" : "ValidationError");
        });
    }

    it("refuses roles and providers that are not there, or do not trust the caller, and tells nothing", async () => {
        const { sts, respond } = federation;
        const arn = ROLE.replace("Deploy", "Doubtful");
        const condition = { Bool: { "aws:MultiFactorAuthPresent": "true" } };
        sts.account.putRole({ arn, trustPolicy: trusting(PROVIDER, "sts:AssumeRoleWithSAML", condition) });
        const absent = ROLE.replace("Deploy", "Absent");
        const roles = [arn, absent].map((role) => `${role},${PROVIDER}`);
        const outcomes = [
            await assume(sts, respond({ roles }), { RoleArn: arn }),
            await assume(sts, respond({ roles }), { RoleArn: absent }),
            await assume(sts, respond({ roles })),
            await assume(sts, respond({ attributes: { "PrincipalTag:Team": "ops" } })),
            await assume(sts, respond(), { PrincipalArn: `${PROVIDER}2` }),
            await assume(sts, respond(), { RoleArn: "arn:aws:iam::1:role/Deploy" }),
            await assume(sts, respond(), { Policy: "{" }),
        ].map(({ status, outcome }) => `${status} ${outcome}`);
        assert.deepEqual(outcomes, [
            "403 AccessDenied",
            "403 AccessDenied",
            "400 InvalidIdentityToken",
            "403 AccessDenied",
            "400 InvalidIdentityToken",
            "400 ValidationError",
            "400 MalformedPolicyDocument",
        ]);
        assert.deepEqual(told, [
            `${arn}: Bool on aws:MultiFactorAuthPresent cannot be evaluated by the emulator, so it counts against the caller`,
        ]);
    });

    it("lets a response be used again as AWS does, or not where that is asked for", async () => {
        const response = federation.respond();
        assert.equal((await assume(federation.sts, response)).outcome, "ok");
        assert.equal((await assume(federation.sts, response)).outcome, "ok");
        const strict = await startFederation({ refuseReplays: true });
        try {
            const once = strict.respond();
            const tooLong = await assume(strict.sts, once, { DurationSeconds: "43200" });
            assert.equal(tooLong.outcome, "ValidationError");
            assert.equal((await assume(strict.sts, once)).outcome, "ok");
            assert.equal((await assume(strict.sts, once)).outcome, "InvalidIdentityToken");
            assert.equal((await assume(strict.sts, strict.respond())).outcome, "ok");
        } finally {
            await strict.sts.stop();
        }
    });

    it("is busy, slow and gone as it is told to, and counts the calls", async () => {
        const { sts, respond } = federation;
        const before = sts.count("AssumeRoleWithSAML");
        sts.faults.refuseNext(1, "Throttling");
        sts.faults.dropNext(1);
        assert.equal((await assume(sts, respond())).outcome, "Throttling");
        await assert.rejects(assume(sts, respond()), /fetch failed/);
        sts.faults.latencyMs = 300;
        const slow = assume(sts, respond());
        // The emulator runs in this process, where the shorter timer always fires first.
        assert.equal(await Promise.race([slow, sleep(290, "pending")]), "pending");
        assert.equal((await slow).outcome, "ok");
        assert.equal(sts.count("AssumeRoleWithSAML"), before + 3);
        assert.deepEqual(
            sts.calls.slice(-3).map(({ outcome }) => outcome),
            ["Throttling", "dropped", "ok"],
        );
    });

    it("speaks TLS where it is told to", async () => {
        const { sts } = await startFederation({ tls: true });
        try {
            const body = await new Promise<string>((resolve, reject) => {
                const url = `${sts.endpoint}/?Action=GetCallerIdentity&Version=2011-06-15`;
                get(url, { ca: sts.caPem }, (answer) => void text(answer).then(resolve, reject)).on(
                    "error",
                    reject,
                );
            });
            assert.equal(textIn({ body }, "Code"), "MissingAuthenticationToken");
        } finally {
            await sts.stop();
        }
    });
});
