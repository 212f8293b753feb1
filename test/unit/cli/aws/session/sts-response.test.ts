/** Why STS refuses, told apart by its codes and words, without what it repeats of the proof. */
import { expect, test } from "@jest/globals";
import { readXmlElement } from "../../../../../provider/aws/api/xml-element";
import { isRetryable, explainStsError } from "../../../../../cli/aws/session/sts-response";

const NOW = new Date("2026-03-01T12:00:00Z");
const role = "arn:aws:iam::123456789012:role/Deploy";

function answer(code: string, message: string, status = 400) {
    return {
        status,
        body: `<ErrorResponse><Error><Code>${code}</Code><Message>${message}</Message></Error></ErrorResponse>`,
    };
}

const EXPIRED = answer("ExpiredTokenException", "Response has expired");
const EARLY = answer("InvalidIdentityToken", "Response is not yet valid");
const later = (minutes: number) => new Date(NOW.getTime() + minutes * 60_000);

test.each([
    [
        "ValidationError",
        "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.",
        "duration",
    ],
    ["ExpiredTokenException", "Token must be redeemed within 5 minutes of issuance", "proof"],
    ["InvalidIdentityToken", "Response signature invalid", "proof"],
    ["IDPRejectedClaim", "The identity provider (IdP) reported that authentication failed.", "proof"],
    ["AccessDenied", "Not authorized to perform sts:AssumeRoleWithSAML", "role"],
    ["RegionDisabledException", "STS is not activated in this region for this account.", "settings"],
    ["IDPCommunicationError", "The identity provider could not be reached.", "unreachable"],
    ["Throttling", "Rate exceeded", "unreachable"],
    ["MalformedPolicyDocument", "", "answer"],
])("%s: %s", (code, message, reason) => {
    expect(explainStsError(answer(code, message), { serviceTime: NOW, now: NOW, role })).toMatchObject({
        reason,
    });
});

test.each([
    ["this machine's, ahead", EXPIRED, { now: later(7) }, "This machine's clock is 7 min ahead of AWS's."],
    ["this machine's, behind", EARLY, { now: later(-90) }, "This machine's clock is 90 min behind AWS's."],
    [
        "the provider's, behind",
        EXPIRED,
        { issued: later(-12) },
        "The identity provider's clock is 12 min behind AWS's.",
    ],
    [
        "the provider's, ahead",
        EARLY,
        { issued: later(3) },
        "The identity provider's clock is 3 min ahead of AWS's.",
    ],
])("a clock is to blame: %s", (_whose, refusal, times, problem) => {
    const circumstances = { serviceTime: NOW, now: NOW, role, ...times };
    expect(explainStsError(refusal, circumstances)).toMatchObject({ reason: "clock", problem });
});

test("the proof, which STS repeats where it does not like it, is not in the error", () => {
    const proof = Buffer.from("<samlp:Response>".repeat(9)).toString("base64");
    const words = `1 validation error detected: Value '${proof}' at 'sAMLAssertion' failed`;
    const { message } = explainStsError(answer("ValidationError", words), {
        serviceTime: NOW,
        now: NOW,
        role,
    });
    expect(message).toContain("Value '…' at 'sAMLAssertion' failed");
    expect(message).not.toContain(proof.slice(0, 20));
});

test.each([
    [answer("InternalFailure", "", 500), true],
    [answer("Throttling", "Rate exceeded"), true],
    [answer("IDPCommunicationError", ""), true],
    [{ status: 429, body: "" }, true],
    [answer("AccessDenied", "", 403), false],
    [{ status: 200, body: "<AssumeRoleWithSAMLResponse/>" }, false],
])("%j may pass: %s", (refusal, passes) => {
    expect(isRetryable(refusal)).toBe(passes);
});

test("the text of an element is as it was meant", () => {
    expect(readXmlElement("<a><Name> &lt;R&amp;D&gt; &amp;lt; </Name></a>", "Name")).toBe("<R&D> &lt;");
    expect(readXmlElement("<a/>", "Name")).toBeUndefined();
});
