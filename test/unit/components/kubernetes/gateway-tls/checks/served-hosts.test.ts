/** Which changes GatewayTls refuses or warns of, because they take TLS from a host that it serves. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs } from "../../../../../../components/kubernetes/gateway-tls/args";
import { reviewServedHosts } from "../../../../../../components/kubernetes/gateway-tls/checks/served-hosts";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy, preview } from "../../../../../../sdk/testing";
import { LEAST, PLAIN, parseAndPlan } from "../../../../../support/kubernetes/gateway-arguments";
import { scriptProviders, useQuietConsole } from "../../../vault/scripted-providers";

const STAGING = { ...PLAIN, name: "letsencrypt-staging" };
const PRODUCTION = { ...PLAIN, name: "letsencrypt-production" };
const SHARING = { secretPerListener: false };

const listen = (name: string, host = name, more: object = {}) => ({
    name,
    hostname: `${host}.example.org`,
    ...more,
});
const from = (name: string) => ({ tls: { certificateRefs: [{ name }] } });
const own = (name: string, namespace?: string) => ({
    tls: { certificateRefs: [{ name, namespace }], ownCertificate: true },
});
const serve = (...listeners: object[]) => ({ listeners });
const numbered = (...hosts: string[]) => serve(...hosts.map((host, index) => listen(`https-${index}`, host)));
const names = (...hosts: string[]) => ({ dnsNames: hosts.map((host) => `${host}.example.org`) });
/** Declares the secrets of these hosts, each with its settings in `certificates`. */
const declared = (secrets: Readonly<Record<string, string>>, certificates: object = {}) => ({
    secretPerListener: false,
    listeners: Object.entries(secrets).map(([host, secret]) =>
        listen(host.replace("*", "all"), host, from(secret)),
    ),
    certificates: {
        ...Object.fromEntries(Object.values(secrets).map((secret) => [secret, {}])),
        ...certificates,
    },
});

const BASE = { ...LEAST, issuer: PLAIN, secretPerListener: true, listeners: [listen("shop")] };
const plan = (changes: object) => parseAndPlan("edge", { ...BASE, ...changes });

/** @param halfway what a failed update has given the Certificates, but not the Gateway */
function review(before: object, after: object, halfway = before) {
    const objects = [plan(before).gateway, ...Object.values(plan(halfway).certificates)];
    const deployed = objects.map((object) => ({ outputs: { ...object } }));
    const { failures, warnings } = reviewServedHosts(deployed, plan(after), undefined);
    return { refusals: failures.map(({ reason }) => reason), warnings };
}

const QUIET = { refusals: [], warnings: [] };
const about = (host: string, text: string) =>
    expect.stringContaining(`Clients of ${host}.example.org ${text}`);

useQuietConsole();

describe("a name that leaves a served secret", () => {
    const [SHARED, SPLIT] = [
        { shop: "one", api: "one" },
        { shop: "one", api: "two" },
    ];
    const BOTH = names("shop", "api");

    test.each<[string, string[], object, object, object]>([
        [
            "a host is inserted in a numbered list",
            ["shop", "api"],
            numbered("shop", "api"),
            numbered("blog", "shop", "api"),
            serve(listen("blog"), listen("shop"), listen("api")),
        ],
        [
            "two listeners swap hosts",
            ["shop", "api"],
            numbered("shop", "api"),
            numbered("api", "shop"),
            numbered("shop", "api", "blog"),
        ],
        [
            "the first of a numbered list goes",
            ["api"],
            numbered("shop", "api", "blog"),
            numbered("api", "blog"),
            numbered("shop", "api"),
        ],
        [
            "a host leaves a shared secret",
            ["api"],
            declared(SHARED),
            declared(SPLIT),
            declared(SPLIT, { one: BOTH }),
        ],
        [
            "two secrets swap names",
            ["shop", "api"],
            declared(SPLIT),
            declared({ shop: "two", api: "one" }),
            declared({ shop: "two", api: "one" }, { one: BOTH, two: BOTH }),
        ],
        [
            "a wildcard narrows while a host leaves it",
            ["api"],
            numbered("*"),
            numbered("shop", "api"),
            numbered("*", "api"),
        ],
        ["a host falls to a wildcard", ["api"], numbered("api"), numbered("shop", "*"), numbered("*")],
        [
            "a host also changes its port",
            ["shop"],
            numbered("shop"),
            serve(listen("https-0", "blog"), listen("shop", "shop", { port: 8443 })),
            serve(listen("https-0", "shop", { port: 8443 })),
        ],
    ])("is refused if %s", (_, hosts, before, after, safe) => {
        expect(review(before, after).refusals).toEqual(hosts.map((host) => about(host, "would lose TLS")));
        expect(review(before, safe)).toEqual(QUIET);
    });

    test.each<[string, object]>([
        [
            "for a bought certificate",
            { ...declared(SHARED), ...serve(listen("shop"), listen("api", "api", own("bought"))) },
        ],
        ["under a new gatewayName", { ...declared(SPLIT), gatewayName: "other" }],
    ])("is refused %s", (_, after) => {
        expect(review(declared(SHARED), after).refusals).toEqual([about("api", "would lose TLS")]);
    });

    test.each<[string, object, object]>([
        ["its host is removed", declared(SHARED), declared({ shop: "one" })],
        ["its host is replaced", numbered("shop"), numbered("blog")],
        ["its host has moved before", declared(SPLIT, { one: BOTH }), declared(SPLIT)],
        ["a wildcard covers it", declared(SHARED), declared(SHARED, { one: names("*") })],
        [
            "only a wildcard listener without a certificate for it is left",
            numbered("*", "a.eu"),
            numbered("*", "b.eu"),
        ],
        [
            "one of its host's two ports closes",
            serve(listen("shop"), listen("other", "shop", { port: 8443 })),
            serve(listen("shop"), listen("other", "blog", { port: 8443 })),
        ],
        [
            "its listener's host is replaced in a shared secret",
            { ...SHARING, ...numbered("shop", "api") },
            { ...SHARING, ...numbered("blog", "shop") },
        ],
    ])("passes if %s", (_, before, after) => {
        expect(review(before, after)).toEqual(QUIET);
    });

    test("lets an update that failed halfway finish, or go back", () => {
        const [before, after] = [numbered("shop", "api"), numbered("blog", "shop", "api")];
        expect(review(before, after, after)).toEqual(QUIET);
        expect(review(before, before, after)).toEqual(QUIET);
    });

    test("gets a warning if its wildcard listener stays", () => {
        const listing = (...hosts: string[]) => declared({ "*": "one" }, { one: names(...hosts) });
        expect(review(listing("shop", "api"), listing("shop"))).toEqual({
            refusals: [],
            warnings: [about("api", "lose TLS")],
        });
        expect(review(listing("*"), listing("shop")).warnings).toEqual([about("*", "lose TLS")]);
        expect(review(listing("shop"), listing("*"))).toEqual(QUIET);
    });
});

describe("another issuer", () => {
    const change = (before: object, after: object) =>
        review({ issuer: { ...PLAIN, ...before } }, { issuer: { ...PLAIN, ...after } });
    const EXTERNAL = { kind: "AWSPCAClusterIssuer", group: "awspca.cert-manager.io" };

    test.each<[object, object, string]>([
        [PRODUCTION, STAGING, "which no browser trusts"],
        [PRODUCTION, { name: "vault", type: "vault" }, 'ClusterIssuer "vault"'],
        [{ name: "vault-staging" }, { name: "vault" }, 'ClusterIssuer "vault"'],
        [{}, { kind: "Issuer" }, 'Issuer "plain" in the namespace "infra"'],
        [EXTERNAL, { ...EXTERNAL, group: "other.example.org" }, "(other.example.org)"],
        [EXTERNAL, { ...EXTERNAL, kind: "AWSPCAIssuer" }, "AWSPCAIssuer"],
    ])("%j to %j gets a warning", (before, after, text) => {
        const { refusals, warnings } = change(before, after);
        expect([refusals, warnings]).toEqual([[], [about("shop", "will get")]]);
        expect(warnings[0]).toContain(text);
    });

    test("staging to production is quiet, like the same issuer", () => {
        expect(change(STAGING, PRODUCTION)).toEqual(QUIET);
        expect(change(STAGING, STAGING)).toEqual(QUIET);
        expect(change({}, { group: "cert-manager.io" })).toEqual(QUIET);
    });
});

test("a warning of another CA names the hosts that stay, whatever else changes", () => {
    const after = { ...serve(listen("store", "shop"), listen("api"), listen("new")), issuer: STAGING };
    expect(review(numbered("shop", "api", "old"), after).warnings).toEqual([
        about("shop.example.org, api", "will get"),
    ]);
    const secrets = { shop: "one", api: "two" };
    expect(review(declared(secrets), declared(secrets, { two: { issuer: STAGING } })).warnings).toEqual([
        about("api", "will get"),
    ]);
    const issuer = { ...PLAIN, kind: "Issuer", waitForCertificates: true };
    expect(review({ issuer }, { issuer, namespace: "other" }).warnings).toEqual([about("shop", "will get")]);
});

describe("a secret that may not exist", () => {
    const bought = (name: string, namespace?: string) => serve(listen("shop", "shop", own(name, namespace)));

    test.each<[object, object, string]>([
        [{}, bought("bought"), "infra/bought"],
        [bought("bought"), bought("renewed"), "infra/renewed"],
        [bought("bought"), bought("bought", "other"), "other/bought"],
    ])("gets a warning: %j to %j", (before, after, secret) => {
        expect(review(before, after).warnings).toEqual([
            about("shop", "will get your own certificate"),
            about("shop", `move to the Secret "${secret}"`),
        ]);
    });

    test("is no concern for a served secret, or a new host", () => {
        expect(review(bought("bought"), bought("bought", "infra"))).toEqual(QUIET);
        expect(review({}, bought("platform-shop-tls"))).toEqual(QUIET);
        expect(review({}, serve(listen("shop"), listen("api", "api", own("bought"))))).toEqual(QUIET);
    });

    test("gets a warning if cert-manager fills it, unless the update waits", () => {
        expect(review({}, SHARING)).toEqual(QUIET);
        expect(review({}, { gatewayName: "other" }).warnings).toEqual([about("shop", "move to the secret")]);
        expect(review(SHARING, {})).toEqual(QUIET);
        expect(review(bought("bought"), {}).warnings).toEqual([about("shop", "will get a certificate")]);
    });
});

describe("the component", () => {
    const declare =
        (changes: object, name = "edge") =>
        () => {
            const args = { ...BASE, ...changes } as GatewayTlsArgs;
            new GatewayTls(name, args, { aliases: name === "edge" ? [] : [{ name: "edge" }] });
        };

    test("refuses before it changes anything, also under a new name, and takes the remedy", async () => {
        const stack = await deploy(declare(numbered("shop")));
        const cluster = scriptProviders();
        await expect(stack.update(declare(numbered("blog", "shop"), "renamed"), cluster)).rejects.toThrow(
            'listeners: Clients of shop.example.org would lose TLS: cert-manager would reissue the secret "platform-https-0-tls" for other names while the Gateway still serves them from it. Keep each listener\'s name with its host, or give the listener "https-0" a new name. With `certificates`, instead list the old and the new names in that secret\'s dnsNames for one update.',
        );
        expect(cluster.changed).toEqual([]);
        await stack.update(declare(serve(listen("blog"), listen("https-1", "shop"))));
    });

    test("warns of a secret that it does not wait for", async () => {
        const stack = await deploy(declare({}));
        const config = { "kubernetes:renderYamlToDirectory": "manifests" };
        const moved = about("shop", "move to the secret");
        expect((await stack.preview(declare(numbered("shop")))).warnings).not.toContainEqual(moved);
        expect((await stack.preview(declare(numbered("shop")), { config })).warnings).toContainEqual(moved);
        expect(
            (await stack.preview(declare({ ...numbered("shop"), waitForReady: false }))).warnings,
        ).toContainEqual(moved);
    });

    test("warns in a preview that does not know a host, and decides in the update", async () => {
        const late = () => {
            const hostname = pulumi.output(pulumi.runtime.isDryRun() ? pulumi.unknown : "blog.example.org");
            declare(serve({ name: "https-0", hostname }, listen("shop")))();
        };
        expect((await preview(late)).warnings).toEqual([]);
        const stack = await deploy(declare(numbered("shop")));
        expect((await stack.preview(late)).warnings).toEqual([expect.stringContaining("cannot tell")]);
        const cluster = scriptProviders();
        await expect(stack.update(late, cluster)).rejects.toThrow("would lose TLS");
        expect(cluster.changed).toEqual([]);
    });

    test("compares secret hosts, and names none", async () => {
        const hide = (...hosts: string[]) => hosts.map((host) => pulumi.secret(`${host}.example.org`));
        const listing =
            (hosts: string[], changes: object = {}) =>
            () => {
                declare({ ...declared({ "*": "one" }, { one: { dnsNames: hide(...hosts) } }), ...changes })();
            };
        const stack = await deploy(listing(["kept", "gone"]));
        const said = (await stack.preview(listing(["kept"], { issuer: STAGING }))).warnings.join("\n");
        expect(said).toContain("Clients of [secret] will get");
        expect(said).toContain("Clients of [secret] lose TLS");
        expect(said).not.toMatch(/kept|gone/);
    });
});
