/** Tests that GatewayTls takes the names and routes that Gateway API allows, and that a team may already have. */
import { expect, test } from "@jest/globals";
import {
    LEAST,
    one,
    parseAndPlan,
    PLAIN,
    refusals,
    route,
    WILD,
} from "../../../../../support/kubernetes/gateway-arguments";

test.each([{ gatewayName: "example.org" }, one({ hostname: "wiki" })])("%j gets no warning", (changes) => {
    expect(parseAndPlan("edge", { ...LEAST, issuer: PLAIN, ...changes }).warnings).toEqual([]);
});

test("a route's wildcard may be wider than its listener, but not beside it", () => {
    expect(refusals(route({ hostnames: ["*.example.org"] }))).toEqual([]);
    expect(refusals(route({ hostnames: ["*.example.com"] })).join()).toContain("would never be served");
});

test("a route's wildcard serves the hosts that the certificate lists", () => {
    const certificates = { all: { dnsNames: ["*.example.org", "a.b.example.org"] } };
    expect(
        refusals({ ...WILD, certificates, ...route({ listener: "all", hostnames: ["*.b.example.org"] }) }),
    ).toEqual([]);
});
