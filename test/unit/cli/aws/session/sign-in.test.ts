/** Tests which proofs are not sent to STS, and which of its answers are not taken for a session. */
import { expect, test } from "@jest/globals";
import type { SessionRequest } from "../../../../../cli/aws/session/request";
import { listRoles, signInAndAssumeRole } from "../../../../../cli/aws/session/sign-in";
import type { FailureReason } from "../../../../../cli/aws/sign-in/failure";
import type { IdentityProof } from "../../../../../cli/aws/sign-in/identity-provider";
import { personWith, refusalOf } from "../../../../support/aws/sign-in/sign-in";
import { useFakeAws, type AwsReply } from "../fake-aws";

const aws = useFakeAws();
const ROLE = "arn:aws:iam::123456789012:role/reader";
const toProof = (xml: string): IdentityProof => ({
    kind: "saml",
    response: Buffer.from(xml).toString("base64"),
});
const offerRole = (value: string) =>
    toProof(
        `<Attribute Name="https://aws.amazon.com/SAML/Attributes/Role"><AttributeValue>${value}</AttributeValue></Attribute>`,
    );
const SAML = offerRole(`${ROLE},arn:aws:iam::123456789012:saml-provider/sso`);
const ENCRYPTED = toProof("<EncryptedAssertion></EncryptedAssertion>");
const OIDC: IdentityProof = { kind: "oidc", idToken: "e30.e30.c2ln" };

const signIn = (proof: IdentityProof, request: Partial<SessionRequest> = {}) =>
    signInAndAssumeRole({
        request: { provider: {}, endpoint: aws.url, ...request },
        getProof: () => Promise.resolve(proof),
        prompter: personWith(),
        network: {},
        signal: new AbortController().signal,
    });

function grantSession(minutes: number, now = Date.now()): AwsReply {
    const fields = {
        AccessKeyId: "id",
        SecretAccessKey: "secret",
        SessionToken: "token",
        Expiration: new Date(now + minutes * 60_000).toISOString(),
    };
    const body = Object.entries(fields)
        .map(([name, value]) => `<${name}>${value}</${name}>`)
        .join("");
    return { body, headers: { date: new Date(now).toUTCString() } };
}

test.each<[string, IdentityProof, Partial<SessionRequest>, FailureReason, string]>([
    ["an invalid ARN", SAML, { role: "reader" }, "settings", "Invalid ARN"],
    ["a role that is not offered", SAML, { role: `${ROLE}2` }, "role", "reader2"],
    ["a role without its provider", offerRole(ROLE), {}, "role", "not a pair"],
    ["an encrypted assertion without --idp", ENCRYPTED, { role: ROLE }, "role", "Set both"],
    ["an ID token without --role", OIDC, {}, "settings", "which role"],
])("sends nothing for %s", async (...[, proof, request, reason, phrase]) => {
    expect(await refusalOf(signIn(proof, request), reason)).toContain(phrase);
    expect(aws.requests).toEqual([]);
});

test.each<[string, () => AwsReply, FailureReason]>([
    ["a denial", () => ({ status: 403, body: "<Code>AccessDenied</Code>" }), "role"],
    ["an answer without credentials", () => ({ body: "<html></html>" }), "answer"],
    ["a session of ten minutes", () => grantSession(10), "duration"],
    ["a clock that is an hour off", () => grantSession(60, Date.now() + 3_600_000), "clock"],
])("fails after one call for %s", async (_case, respond, reason) => {
    aws.respond = respond;
    await refusalOf(signIn(SAML), reason);
    expect(aws.requests).toHaveLength(1);
});

test.each<[Partial<SessionRequest>, string, boolean]>([
    [{}, "ada", true],
    [{ sessionName: "portcullis" }, "portcullis", false],
])("with %j, it only tries the session name %s", async (request, name, suggestsFlag) => {
    aws.respond = () => ({ status: 403, body: "<Code>AccessDenied</Code>" });
    const idToken = `e30.${Buffer.from('{"sub":"ada"}').toString("base64url")}.c2ln`;
    const refusal = await refusalOf(signIn({ kind: "oidc", idToken }, { role: ROLE, ...request }), "role");
    expect(aws.requests.map((body) => new URLSearchParams(body).get("RoleSessionName"))).toEqual([name]);
    expect(refusal).toContain("signed in as ada");
    expect(refusal.includes("such as portcullis, set it with `--session-name`")).toBe(suggestsFlag);
});

test("takes a session of an hour", async () => {
    aws.respond = () => grantSession(60);
    expect(await signIn(SAML)).toMatchObject({ sessionToken: "token" });
});

test("says why it cannot list roles", () => {
    expect(() => listRoles(OIDC)).toThrow("lists no AWS roles");
    expect(() => listRoles(ENCRYPTED)).toThrow("is encrypted");
});
