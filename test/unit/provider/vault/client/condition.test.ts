/** What a node's answers say about the cluster, and what a user is told to do about it. */
import { describe, expect, test } from "@jest/globals";
import { TransportFailure } from "../../../../../provider/shared/https/failure";
import {
    determineCondition,
    isClusterUnavailable,
    conditionError,
    type Condition,
    type HealthyCondition,
    type NodeObservation,
} from "../../../../../provider/vault/client/condition";
import { VaultRefusal, VaultUnreachable } from "../../../../../provider/vault/client/errors";

const ACTIVE: NodeObservation = {
    initialized: true,
    sealed: false,
    standby: false,
    removedFromCluster: false,
    signIn: "done",
    isReplicating: true,
};

describe("condition", () => {
    test.each([
        ["the active node", {}, "ready"],
        ["a standby that follows the log", { standby: true }, "ready"],
        [
            "a standby that nobody could ask",
            { standby: true, signIn: "untried", isReplicating: undefined },
            "unseen",
        ],
        [
            "a standby that knows no leader",
            { standby: true, signIn: "untried", knowsLeader: false },
            "leaderless",
        ],
        ["the active node that nobody could ask", { signIn: "untried", isReplicating: undefined }, "ready"],
        ["a standby that the log does not reach", { standby: true, isReplicating: false }, "removed"],
        ["the active node, whatever its index", { isReplicating: false }, "ready"],
        ["what says of itself that it was removed", { removedFromCluster: true, sealed: true }, "removed"],
        ["a node without data", { initialized: false, sealed: true, signIn: "untried" }, "uninitialised"],
        ["a sealed node", { sealed: true, standby: true, signIn: "untried" }, "sealed"],
        ["a node whose logins nobody carries out", { standby: true, signIn: "unavailable" }, "leaderless"],
        ["a node that refuses the administrator", { signIn: "refused" }, "shut"],
        [
            "a standby that refuses the administrator",
            { standby: true, signIn: "refused", isReplicating: undefined },
            "shut",
        ],
    ] as [string, Partial<NodeObservation>, string][])("%s: %j is %s", (_name, seen, condition) => {
        expect(determineCondition({ ...ACTIVE, ...seen })).toBe(condition);
    });
});

describe("refusals", () => {
    test.each([
        ["uninitialised", "ServiceError", /is not initialised, .* wait until it has joined.*--replace/],
        ["sealed", "ServiceError", /is sealed\. .*unseals by itself/],
        [
            "leaderless",
            "ServiceError",
            /cannot find an active node: .*quorum.*a majority of the voters is up/,
        ],
        ["removed", "ServiceError", /was removed from the cluster, although its health .*empty storage/],
        [
            "shut",
            "Lockout",
            /rejected the administrator's certificate .*portcullis-recover root-token.*PORTCULLIS_VAULT_RECOVERY_TOKEN/,
        ],
    ] as [Exclude<Condition, HealthyCondition>, string, RegExp][])(
        "%s: says where, what and what to do",
        (condition, code, message) => {
            expect(conditionError(condition, "https://vault.example:8200")).toMatchObject({
                code,
                property: "address",
                message: expect.stringMatching(message),
            });
            expect(conditionError(condition, "https://vault.example:8200").message).toContain(
                "https://vault.example:8200",
            );
            expect(conditionError(condition, "https://vault.example:8200").message).toContain(
                "Nothing was changed.",
            );
        },
    );
});

test.each([
    [new VaultRefusal("POST auth/cert/login", 307, []), true],
    [
        new VaultRefusal("POST auth/cert/login", 500, [
            "local node not active but active cluster node not found",
        ]),
        true,
    ],
    [new VaultRefusal("POST auth/cert/login", 503, []), true],
    [new VaultRefusal("POST auth/cert/login", 400, ["invalid certificate"]), false],
    [new VaultRefusal("POST auth/cert/login", 403, []), false],
    [
        new VaultUnreachable({ call: "POST x", host: "h", failure: new TransportFailure("timeout", true) }),
        true,
    ],
    [new Error("bug"), false],
])("%s is a login that nobody carried out: %j", (error, unanswered) => {
    expect(isClusterUnavailable(error)).toBe(unanswered);
});

test("an expired client certificate is not taken for a lost quorum, although its status is 500", () => {
    const message =
        "failed to verify client's certificate: x509: certificate has expired or is not yet valid";
    const refusal = new VaultRefusal("POST auth/cert/login", 500, [message]);
    expect(isClusterUnavailable(refusal)).toBe(false);
    expect(refusal.remedy).toContain('"Nobody can sign in"');
});
