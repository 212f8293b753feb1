import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { markTransient } from "../../../../provider/engine/log";
import { unreachableError } from "../../../../provider/outscale/api/unreachable";
import { TransportFailure } from "../../../../provider/shared/https/failure";
import {
    isTransient,
    collectFailureReasons,
    describeViolation,
    maskSecrets,
} from "../../../../sdk/fleet/failures";

const REFUSAL =
    "outscale:ApiAccessPlan resource 'plan' has a problem: This change would lock out watch. Nothing was changed.";

describe("may pass by itself", () => {
    test.each([
        ["OUTSCALE refused ReadApiAccessRules (HTTP 429, request 1). Wait, then run again.", true],
        ["OUTSCALE refused CreateCa (HTTP 503, request 1). Wait, then run again.", true],
        ["ReadCas could not be made: nothing accepts connections at 127.0.0.1:4 (ECONNREFUSED).", true],
        ['The client "The answer to CreateCa was lost" is unknown.', false],
        ["the stack is currently locked by 1 lock(s). Either wait for the other process to end", true],
        ["[409] Conflict: Another update is currently in progress.", true],
        ["ThrottlingException: Rate exceeded", true],
        ["read tcp 10.0.0.1:4->10.0.0.2:443: connection reset by peer", true],
        ["OUTSCALE refused ReadCas (HTTP 401, code 1, AccessDenied). Do not just try again.", false],
        ["OUTSCALE refused CreateCa (HTTP 400, code 4045). Correct what OUTSCALE reports.", false],
        ["ReadCas could not be made: unknown host api.example.org (ENOTFOUND).", false],
        ["ReadCas could not be made: the TLS certificate of api.example.org could not be verified.", false],
        ["'gate' has a problem: caPem: This is no certificate.", false],
        [REFUSAL, false],
        ["something that nobody has seen before", false],
    ])("%s: %s", (reason, transient) => {
        expect(isTransient([reason])).toBe(transient);
    });

    test.each([
        ["reset", true],
        ["timeout", true],
        ["refused", true],
        ["unknownHost", false],
        ["untrustedServer", false],
    ] as const)("OUTSCALE's failure %s: %s, also below another error", (reason, transient) => {
        const attempt = { call: "ReadCas", host: "api.example.org", timeoutMs: 1, now: new Date() } as const;
        const cause = unreachableError(new TransportFailure(reason, false), {
            ...attempt,
            certificate: undefined,
            isPinned: false,
        });
        const error = new Error("The step failed.\nRun again.", { cause });
        markTransient(error);
        expect(isTransient([`${error.message}\n`, "update failed"])).toBe(transient);
        expect(isTransient([error.message, REFUSAL])).toBe(false);
        expect(collectFailureReasons([error.message], undefined)).toEqual(["The step failed.\nRun again."]);
    });

    test("nothing does where a single reason is a refusal, or where none is known", () => {
        expect(isTransient(["HTTP 429", REFUSAL])).toBe(false);
        expect(isTransient([])).toBe(false);
    });
});

describe("reasons", () => {
    test("are the engine's errors, once each, without colours and without what says nothing", () => {
        const said = ["<{%fg 1%}>no gate<{%reset%}>\n", "no gate", "update failed", ""];
        expect(collectFailureReasons(said, new Error("code: 255"))).toEqual(["no gate"]);
    });

    test("begin with what they say, in the line that names the resource", () => {
        const said = "T resource 'plan' has a problem: \nThis change would lock out watch.\n  To fix it: …";
        expect(collectFailureReasons([said], undefined)).toEqual([
            "T resource 'plan' has a problem: This change would lock out watch.\n  To fix it: …",
        ]);
    });

    test("are what the command printed, where the engine said nothing", () => {
        const cause = new Error(
            "code: 255\n stdout: \n stderr: error: no stack named 'a' found\nplease try again\n err?: undefined\n",
        );
        expect(collectFailureReasons(["update failed"], cause)).toEqual([
            "no stack named 'a' found\nplease try again",
        ]);
        expect(collectFailureReasons([], new Error("spawn ENOENT"))).toEqual(["spawn ENOENT"]);
        expect(collectFailureReasons([], "nothing")).toEqual(["nothing"]);
    });
});

test("no secret is left in a text, be one a part of another", async () => {
    expect(maskSecrets("a hunter2 and hunter22", ["hunter2", "hunter22"])).toBe("a [secret] and [secret]");
    // The mark is made of other characters than the secrets.
    const secret = fc.string({ unit: fc.constantFrom("x", "y", "z"), minLength: 1, maxLength: 8 });
    await fc.assert(
        fc.property(fc.array(secret, { minLength: 1 }), fc.string(), (secrets, around) => {
            const shown = maskSecrets(`${around}${secrets.join(around)}`, secrets);
            for (const each of secrets) expect(shown).not.toContain(each);
        }),
    );
});

test("a violation names its policy, and is not retried whatever it quotes", () => {
    const pack = {
        policyName: "p",
        policyPackName: "k",
        policyPackVersion: "1",
        policyPackVersionTag: "1",
        color: "never",
    };
    const describe = (resourceUrn: string): string =>
        describeViolation({ ...pack, enforcementLevel: "mandatory", resourceUrn, message: "HTTP 503" });
    const violation = describe("urn:pulumi:a::b::c:d:E::rule");
    expect(violation).toBe("The mandatory policy p (k) is violated by rule: HTTP 503");
    expect(describe("urn:pulumi:a::b::pulumi:pulumi:Stack::b-a")).toContain("by the stack:");
});
