/** The objects of GatewayTls, held against the definitions of their kinds, unknown fields refused. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import type { KubernetesObject } from "../../../components/kubernetes/api/object";
import { certificateValidator, type Validate } from "../../support/kubernetes/crds";
import {
    LEAST,
    many,
    PLAIN,
    RULE,
    UNCERTIFIED,
    declareObjects,
} from "../../support/kubernetes/gateway-arguments";
import { foundOrSkip } from "../../support/shared/skip";

const declare = (changes: object) => declareObjects({ ...LEAST, ...changes });

/** Uses everything that there is. */
const EVERYTHING = {
    labels: { team: "platform" },
    annotations: { team: "platform" },
    listeners: [
        {
            name: "shop",
            hostname: "shop.priv.example.org",
            allowedRoutes: { matchLabels: { tls: "platform" } },
            tls: { mode: "Terminate", certificateRefs: [{ name: "shop-tls" }] },
        },
        {
            name: "web",
            hostname: "web.priv.example.org",
            port: 8443,
            allowedRoutes: "All",
            tls: { certificateRefs: [{ name: "web-tls", kind: "Secret", group: "", namespace: "infra" }] },
        },
    ],
    certificates: {
        "shop-tls": { commonName: "shop.priv.example.org", validity: "30d", renewBefore: "10d" },
        "web-tls": { issuer: { name: "own", kind: "Issuer", namespace: "infra" }, keyAlgorithm: "RSA-4096" },
    },
    routes: {
        shop: {
            listener: "shop",
            namespace: "shop",
            hostnames: ["shop.priv.example.org"],
            rules: [RULE, { ...RULE, pathPrefix: "/api" }],
        },
    },
    redirectHttp: true,
    alerts: { ruleLabels: { release: "prometheus" } },
};

describe("the objects of GatewayTls", function () {
    let validate: Validate;
    const faults = (object: KubernetesObject): readonly string[] => validate({ ...object });

    before(async function () {
        const found = foundOrSkip(this, await certificateValidator());
        validate = found.validate;
    });

    for (const [what, changes, count] of [
        ["of the least arguments", {}, 2],
        ["of all arguments", EVERYTHING, 6],
        ["of very many listeners", { issuer: PLAIN, listeners: many(63), redirectHttp: true }, 68],
        ["of listeners without certificates", UNCERTIFIED, 5],
        ["of wildcards", { issuer: PLAIN, listeners: [{ name: "all", hostname: "*.example.org" }] }, 2],
    ] as const) {
        it(`${what} are taken`, async () => {
            const objects = Object.values(await declare(changes));
            assert.equal(objects.length, count);
            for (const object of objects) assert.deepEqual(faults(object), []);
        });
    }

    it("would not be taken with a field too many, too few, or of another form", async () => {
        const {
            gateway,
            "certificate-shop-tls": certificate,
            "route-shop": route,
        } = await declare(EVERYTHING);
        const changed = (object: KubernetesObject | undefined, spec: object): readonly string[] => {
            assert.ok(object);
            return faults({ ...object, spec: { ...object.spec, ...spec } });
        };
        assert.deepEqual(changed(certificate, { renewBeforee: "1h" }), [
            "/spec: must NOT have additional properties (renewBeforee)",
        ]);
        assert.deepEqual(changed(certificate, { issuerRef: undefined, usages: ["server"] }), [
            "/spec: must have required property 'issuerRef'",
            "/spec/usages/0: must be equal to one of the allowed values",
        ]);
        assert.deepEqual(changed(route, { parentRefs: [{ name: "platform", section: "shop" }] }), [
            "/spec/parentRefs/0: must NOT have additional properties (section)",
        ]);
        const listener = { name: "shop", hostname: "shop.*.org", port: 0, protocol: "HTTPS" };
        assert.deepEqual(
            changed(gateway, { listeners: [listener] }).map((fault) => fault.split(":")[0]),
            ["/spec/listeners/0/hostname", "/spec/listeners/0/port"],
        );
        assert.deepEqual(changed((await declare({ issuer: PLAIN, listeners: many(64) })).gateway, {}), []);
    });
});
