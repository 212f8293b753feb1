/** The search for the active node: which address it tries beside the given one, and when it gives up. */
import { describe, expect, test } from "@jest/globals";
import { TransportFailure, type TransportReason } from "../../../../../provider/shared/https/failure";
import {
    VaultRefusal,
    VaultUnreachable,
    VaultUnusableAnswer,
} from "../../../../../provider/vault/client/errors";
import {
    buildDirectTarget,
    getSearchError,
    type SearchState,
} from "../../../../../provider/vault/snapshot/find-active";

describe("the active node's own address", () => {
    const given = { address: "https://vault.example.org:8200", caCertificatePem: "PEM" };

    test("is verified by the name that was given", () => {
        expect(buildDirectTarget("https://10.0.0.9:8200", given)).toEqual({
            address: "https://10.0.0.9:8200",
            serverName: "vault.example.org",
            caCertificatePem: "PEM",
        });
        expect(
            buildDirectTarget("https://[fd00::9]:8200", { ...given, serverName: "vault.internal" }),
        ).toMatchObject({
            address: "https://[fd00::9]:8200",
            serverName: "vault.internal",
        });
    });

    test.each(["https://10.0.0.1:8200", "https://[fd00::1]:8200"])(
        "is verified by itself if only an address was given: %s",
        (address) => {
            expect(buildDirectTarget("https://10.0.0.9:8200", { address })).toEqual({
                address: "https://10.0.0.9:8200",
            });
        },
    );

    test.each([
        ["https://vault.example.org", "http://10.0.0.9:8200", false, true],
        ["http://127.0.0.1:8200", "http://vault-0.vault-internal:8200", false, true],
        ["http://127.0.0.1:8200", "http://127.0.0.1:8202", true, true],
        ["http://localhost:8200", "https://10.0.0.9:8200", true, true],
        ["https://vault.example.org", "http://127.0.0.1:8200", false, false],
    ])("from %s to %s is used: %s, and after the opt-in: %s", (address, leader, without, withOptIn) => {
        const isUsed = (allowPlainHttp: boolean) =>
            buildDirectTarget(leader, { address, allowPlainHttp })?.address === leader;
        expect([isUsed(false), isUsed(true)]).toEqual([without, withOptIn]);
    });

    test.each(["", "http://10.0.0.9:8200", "10.0.0.9:8200", "ftp://x"])(
        "is not used without TLS: %j",
        (text) => {
            expect(buildDirectTarget(text, given)).toBeUndefined();
        },
    );
});

describe("the search", () => {
    const silence = (reason: TransportReason): Error =>
        new VaultUnreachable({
            call: "GET sys/leader",
            host: "node",
            failure: new TransportFailure(reason, false),
        });
    const after = (ms: number, state: SearchState): Error | undefined =>
        getSearchError(state, "https://balancer", ms, 30_000);
    const missed = (misses: number, sinceMs = 0): SearchState => ({
        answered: true,
        leader: { address: "https://10.0.0.9:8200", sinceMs, misses },
        directFailure: silence("timeout"),
    });

    test.each([silence("untrustedServer"), new VaultUnusableAnswer("GET sys/leader", 200)])(
        "ends at once on what no other try changes: %s",
        (failure) => {
            expect(after(0, { answered: false, failure })).toBe(failure);
        },
    );

    test.each([silence("reset"), new VaultRefusal("GET sys/leader", 503, [])])(
        "gets past a node that is down or sealed, unless all are: %s",
        (failure) => {
            expect(after(20_000, { answered: true, failure })).toBeUndefined();
            expect(after(4_000, { answered: false, failure })).toBeUndefined();
            expect(after(5_000, { answered: false, failure })).toBe(failure);
        },
    );

    test("waits for an election until its patience ends", () => {
        expect(after(29_000, { answered: true })).toBeUndefined();
        expect(after(30_000, { answered: true })?.message).toMatch(/has no active node/);
    });

    test("gives up on standbys once neither chance nor an election explains them", () => {
        expect(after(20_000, missed(119))).toBeUndefined();
        expect(after(20_000, missed(200, 11_000))).toBeUndefined();
        expect(after(10_000, missed(120))?.message).toMatch(
            /120 connections to https:\/\/balancer all reached/,
        );
    });

    test("waits longer for a new leader if the old one's host refuses connections", () => {
        const state = { ...missed(200), directFailure: silence("refused") };
        expect(after(29_000, state)).toBeUndefined();
        expect(after(30_000, state)?.message).toMatch(/node refused the connection/);
    });
});
