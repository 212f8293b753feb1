/** Which certificates GatewayTls waits for, given what is deployed. */
import { describe, expect, test } from "@jest/globals";
import {
    decideWait,
    findRenameWarnings,
    type DeployedObjects,
    type WaitRequest,
} from "../../../../../components/kubernetes/gateway-tls/secret-moves";
import type { GatewayPlan } from "../../../../../components/kubernetes/gateway-tls/plan";
import { WAIT_ANNOTATIONS } from "../../../../../components/kubernetes/readiness";
import { LEAST, PLAIN, parseAndPlan } from "../../../../support/kubernetes/gateway-arguments";

type Hosts = Readonly<Record<string, string>>;

const SHOP = { shop: "shop.example.org" };
const STORE = { store: "shop.example.org" };
const ALL = { all: "*.example.org" };

function plan(hosts: Hosts, changes: object = {}): GatewayPlan {
    const listeners = Object.entries(hosts).map(([name, hostname]) => ({ name, hostname }));
    return parseAndPlan("edge", { ...LEAST, issuer: PLAIN, secretPerListener: true, listeners, ...changes });
}

function deploy({ gateway, certificates }: GatewayPlan, annotations?: object): DeployedObjects {
    const issued = Object.values(certificates).map((one) => ({
        ...one,
        metadata: { ...one.metadata, annotations },
    }));
    return [gateway, ...issued].map((object) => ({ outputs: { ...object } }));
}

function listAwaited(
    deployed: DeployedObjects,
    wanted: GatewayPlan,
    request: Partial<WaitRequest> = {},
): string[] {
    const unset = { waitForReady: undefined, waitForCertificates: undefined };
    return Object.keys(wanted.certificates).filter(
        (secretName) => decideWait(deployed, wanted, { ...unset, secretName, ...request }).isAnnotated,
    );
}

describe("by default", () => {
    test.each<[string, Hosts, Hosts, string[]]>([
        ["nothing changes", SHOP, SHOP, []],
        ["a host is added", SHOP, { ...SHOP, blog: "blog.example.org" }, []],
        ["a listener is renamed", SHOP, STORE, ["store"]],
        ["a host leaves a wildcard", ALL, { ...ALL, ...SHOP }, ["shop"]],
        ["a host falls back to a wildcard", { ...ALL, ...SHOP }, ALL, ["all"]],
        ["a wildcard replaces a host", SHOP, ALL, ["all"]],
        ["a wildcard is added beside a host", SHOP, { ...ALL, ...SHOP }, []],
        ["a narrower wildcard is added", ALL, { ...ALL, eu: "*.eu.example.org" }, ["eu"]],
        ["the bare domain is added to its wildcard", ALL, { ...ALL, bare: "example.org" }, []],
        [
            "two listeners swap hosts",
            { a: "a.example.org", b: "b.example.org" },
            { a: "b.example.org", b: "a.example.org" },
            ["a", "b"],
        ],
    ])("%s", (_, before, after, awaited) => {
        expect(listAwaited(deploy(plan(before)), plan(after))).toEqual(
            awaited.map((name) => `platform-${name}-tls`),
        );
    });

    test("a new Gateway only waits for an issuer that does not need it", () => {
        expect(listAwaited([], plan(SHOP))).toEqual([]);
        expect(listAwaited(deploy(plan(SHOP)), plan(SHOP, { gatewayName: "other" }))).toEqual([]);
        expect(listAwaited([], plan(SHOP), { waitForCertificates: true })).toEqual(["platform-shop-tls"]);
    });

    test("the same host on another port is a new one", () => {
        const listeners = [443, 8443].map((port) => ({
            name: port === 443 ? "shop" : "other",
            hostname: SHOP.shop,
            port,
        }));
        expect(listAwaited(deploy(plan(SHOP)), plan({}, { listeners }))).toEqual([]);
    });

    test("a deployed annotation stays, until the certificate gets another name or issuer", () => {
        const deployed = deploy(plan(SHOP), WAIT_ANNOTATIONS);
        const request = {
            secretName: "platform-shop-tls",
            waitForReady: undefined,
            waitForCertificates: undefined,
        };
        const quiet = { isAnnotated: true, logsWait: false, blocksGateway: false };
        expect(decideWait(deployed, plan(SHOP), request)).toEqual(quiet);
        expect(decideWait(deployed, undefined, request)).toEqual(quiet);
        expect(listAwaited(deployed, plan({ shop: "new.example.org" }))).toEqual([]);
        expect(listAwaited(deployed, plan(SHOP, { issuer: { ...PLAIN, name: "other" } }))).toEqual([]);
    });
});

test("waitForReady overrides the default both ways", () => {
    expect(listAwaited([], plan(SHOP), { waitForReady: true })).toEqual(["platform-shop-tls"]);
    const never = { waitForReady: false, waitForCertificates: true };
    expect(listAwaited(deploy(plan(SHOP)), plan(STORE), never)).toEqual([]);
});

test("warns of routes that lose their listener", () => {
    expect(findRenameWarnings(deploy(plan(SHOP)), plan(SHOP))).toEqual([]);
    expect(findRenameWarnings(deploy(plan(SHOP)), plan(STORE))).toEqual([
        expect.stringContaining('with sectionName "shop" stop serving'),
    ]);
});
