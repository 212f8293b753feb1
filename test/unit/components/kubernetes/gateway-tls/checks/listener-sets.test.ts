/** Listeners that are added to a Gateway of another team's, and those of TLS without HTTP. */
import { describe, expect, test } from "@jest/globals";
import { addClaims } from "../../../../../../components/kubernetes/gateway-tls/checks/claims";
import {
    declareObjects,
    LEAST,
    one,
    refusals,
    RULE,
    parseAndPlan,
    type KnownArgs,
} from "../../../../../support/kubernetes/gateway-arguments";

const { gatewayClassName: _class, ...WITHOUT_CLASS } = LEAST;
const PARENT = { name: "public", namespace: "infra" };
const plan = (changes: object) => parseAndPlan("edge", { ...(WITHOUT_CLASS as KnownArgs), ...changes });

describe("listeners for another Gateway", () => {
    test("are a ListenerSet, which routes attach to", async () => {
        const routes = { shop: { listener: "shop", rules: [RULE] } };
        const { listeners: gateway, "route-shop": route } = await declareObjects({
            ...WITHOUT_CLASS,
            namespace: "shop",
            parentGateway: PARENT,
            routes,
        });
        expect(gateway).toMatchObject({
            apiVersion: "gateway.networking.k8s.io/v1",
            kind: "ListenerSet",
            metadata: { namespace: "shop" },
            spec: { parentRef: { ...PARENT, kind: "Gateway" }, listeners: [{ name: "shop" }] },
        });
        expect(gateway?.spec).not.toHaveProperty("gatewayClassName");
        expect(route?.spec).toMatchObject({
            parentRefs: [{ kind: "ListenerSet", name: "platform", namespace: "shop", sectionName: "shop" }],
        });
    });

    test("leave what is the Gateway's own to it", () => {
        const own = { gatewayClassName: "cilium", allowedListeners: "All", redirectHttp: true };
        const said = refusals({ ...own, parentGateway: PARENT });
        expect(said.map((line) => line.split(":")[0])).toEqual(Object.keys(own));
        expect(refusals({ gatewayClassName: undefined })).toEqual([
            'gatewayClassName: The class name is missing. Use the name of a GatewayClass in the cluster, such as "cilium".',
        ]);
    });

    test.each([
        [{ matchLabels: {} }, /^allowedListeners\.matchLabels: The selector is empty/],
        [["team-a"], /^allowedListeners: Use "Same", "All"/],
    ])("are not admitted from everywhere by mistake: %j", (allowedListeners, expected) => {
        expect(refusals({ allowedListeners })).toEqual([expect.stringMatching(expected)]);
        const allowedRoutes = refusals(one({ allowedRoutes: allowedListeners }));
        expect(allowedRoutes).toEqual([expect.stringMatching(/^listeners\[0\]\.allowedRoutes/)]);
    });

    test("of two components are refused where both are for one host", () => {
        const claims = new Map<string, string>();
        const made = (gatewayName: string) =>
            plan({ gatewayName, namespace: gatewayName, parentGateway: PARENT });
        expect(addClaims(claims, "a", made("team-a"))).toEqual([]);
        expect(addClaims(claims, "b", made("team-b")).map(({ reason }) => reason)).toEqual([
            'GatewayTls "a" also declares the listener for "shop.priv.example.org" on port 443 of the Gateway "public" in the namespace "infra". Change one of them.',
        ]);
    });

    test("are admitted by the Gateway from the namespaces that it says", () => {
        const allowedListeners = { matchLabels: { team: "shop" } };
        expect(parseAndPlan("edge", { ...LEAST, allowedListeners }).gateway.spec).toMatchObject({
            allowedListeners: { namespaces: { from: "Selector", selector: allowedListeners } },
        });
    });
});

describe("a listener of TLS without HTTP", () => {
    const TLS = one({ protocol: "TLS", port: 5432 });

    test("has TLSRoutes, which name its host", async () => {
        const routes = { shop: { listener: "shop", rules: [RULE] } };
        const { gateway, "route-shop": route } = await declareObjects({ ...LEAST, ...TLS, routes });
        expect(gateway?.spec).toMatchObject({ listeners: [{ protocol: "TLS", tls: { mode: "Terminate" } }] });
        expect(route).toMatchObject({
            kind: "TLSRoute",
            spec: {
                hostnames: ["shop.priv.example.org"],
                rules: [{ backendRefs: [{ name: "shop", port: 80 }] }],
            },
        });
    });

    test("has no paths, and is nothing to redirect to", () => {
        const rules = [{ ...RULE, pathPrefix: "/api" }];
        expect(refusals({ ...TLS, routes: { shop: { listener: "shop", rules } } })).toEqual([
            'routes["shop"].rules: The listener "shop" is for TLS without HTTP, which has no paths. Use one rule, without pathPrefix.',
        ]);
        expect(refusals({ ...TLS, redirectHttp: true })).toEqual([
            "redirectHttp: There is no HTTPS listener to redirect to. Remove redirectHttp.",
        ]);
    });
});
