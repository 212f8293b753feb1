/** Tests how statuses are understood, in the forms of Traefik, Envoy Gateway and Cilium, and how long each is waited for. */
import { expect, test } from "@jest/globals";
import {
    findGatewayProblems,
    findRouteProblems,
    liveObjectSchema,
    type Problem,
} from "../../../../../../components/kubernetes/gateway-tls/controller/conditions";
import {
    getFirstDelay,
    getNextDelay,
    isFatal,
} from "../../../../../../components/kubernetes/gateway-tls/controller/schedule";

const metadata = { uid: "1", generation: 2 };
const yes = (type: string, observedGeneration = 2) => ({ type, status: "True", observedGeneration });
const no = (type: string, reason: string) => ({ ...yes(type), status: "False", reason });
const GOOD = [yes("Accepted"), yes("Programmed")];
const STALE = [yes("Accepted", 1), yes("Programmed", 1)];
const NO_SECRET = no("ResolvedRefs", "InvalidCertificateRef");
const NO_PORT = no("Accepted", "PortUnavailable");
const UNISSUED = { unissuedSecrets: ["shop-tls"] };

test.each<[string, object[], object[], object, string]>([
    ["all accepted", GOOD, GOOD, {}, ""],
    ["the API server's defaults", [{ type: "Accepted", status: "Unknown" }], [], {}, "unclaimed"],
    ["a stale status", STALE, STALE, {}, "pending"],
    ["a stale listener", GOOD, STALE, {}, "pending"],
    ["Programmed, and a refused port", GOOD, [NO_PORT], {}, "refused"],
    ["Programmed, and a missing secret", GOOD, [yes("Accepted"), NO_SECRET], {}, "refused"],
    [
        "a certificate to come",
        [no("Accepted", "ListenersNotValid")],
        [no("Accepted", "Invalid"), NO_SECRET],
        UNISSUED,
        "deferred",
    ],
    ["a certificate to come, and a refused port", GOOD, [NO_PORT, NO_SECRET], UNISSUED, "refused"],
    [
        "a certificate to come, and bad parameters",
        [no("Accepted", "InvalidParameters")],
        [NO_SECRET],
        UNISSUED,
        "refused",
    ],
    ["no address", [no("Programmed", "AddressNotAssigned")], [no("Programmed", "Pending")], {}, "deferred"],
    ["no replicas", [no("Programmed", "NoResources")], GOOD, {}, "pending"],
    ["a parent that allows no ListenerSets", [no("Accepted", "NotAllowed")], [], {}, "refused"],
    ["a conflict", GOOD, [yes("Conflicted")], {}, "refused"],
    ["a conflict with its predecessor", GOOD, [yes("Conflicted")], { hasPredecessor: true }, "held"],
    [
        "its predecessor's address",
        [no("Programmed", "AddressNotUsable")],
        GOOD,
        { hasPredecessor: true },
        "held",
    ],
])("a Gateway with %s", (_what, conditions, ofListener, circumstances, expected) => {
    const live = liveObjectSchema.parse({
        metadata,
        spec: { listeners: [{ name: "shop", tls: { certificateRefs: [{ name: "shop-tls" }] } }] },
        status: { conditions, listeners: [{ name: "shop", conditions: ofListener }] },
    });
    const problems = findGatewayProblems(live, {
        unissuedSecrets: [],
        hasPredecessor: false,
        ...circumstances,
    });
    expect(problems.map(({ kind }) => kind).join()).toBe(expected);
});

test.each<[object[], boolean, string]>([
    [GOOD, true, ""],
    [STALE, true, "pending"],
    [[no("Accepted", "NoMatchingParent")], true, "refused"],
    [[no("Accepted", "NoMatchingParent")], false, ""],
    [[no("Accepted", "NotAllowedByListeners")], false, "refused"],
    [[yes("Accepted"), no("ResolvedRefs", "BackendNotFound")], true, "held"],
])("a route with %j, if the Gateway's readiness is %s", (conditions, isGatewayReady, expected) => {
    const parentRef = { name: "web", sectionName: "shop" };
    const parents = [
        { parentRef: { name: "former" }, conditions: GOOD },
        { parentRef, conditions },
    ];
    const live = liveObjectSchema.parse({ metadata, spec: { parentRefs: [parentRef] }, status: { parents } });
    expect(
        findRouteProblems(live, isGatewayReady)
            .map(({ kind }) => kind)
            .join(),
    ).toBe(expected);
});

test.each<[Problem["kind"], object, number, boolean]>([
    ["refused", { isStrict: true }, 10, true],
    ["refused", { isChanged: false }, 10, true],
    ["refused", { timeoutMs: 1_000 }, 1, true],
    ["pending", {}, 600, true],
    ["unclaimed", {}, 10, false],
    ["unclaimed", { isChanged: false }, 0, false],
    ["deferred", { isStrict: true }, 600, true],
    ["deferred", {}, 10, false],
    ["deferred", { isPatient: true }, 600, false],
    ["deferred", { isPatient: true, isChanged: false }, 0, false],
    ["unclaimed", { isPatient: true }, 10, false],
    ["held", { isStrict: true }, 10, false],
])("%s with %j stands after %d s, within ten reads, and is fatal: %s", (kind, changes, seconds, expected) => {
    const policy = { isStrict: false, isChanged: true, timeoutMs: 600_000, ...changes };
    const problem = { kind, text: "" };
    let waitedMs = getFirstDelay(policy);
    for (let reads = 1; reads < 10; reads++) waitedMs += getNextDelay([problem], waitedMs, policy);
    expect([waitedMs / 1_000, getNextDelay([problem], waitedMs, policy), isFatal(problem, policy)]).toEqual([
        seconds,
        0,
        expected,
    ]);
});
