/** Tests that a Gateway's certificates follow their Vault role, also across updates. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { CertIssuers } from "../../../../../../components/kubernetes/cert-issuers/cert-issuers";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { VaultPki } from "../../../../../../components/vault/vault-pki/vault-pki";
import { deploy, preview, type TestStack } from "../../../../../../sdk/testing";
import {
    certificate,
    LEAST,
    one,
    parseAndPlan,
    PLAIN,
    refusals,
    route,
} from "../../../../../support/kubernetes/gateway-arguments";
import { VAULT } from "../../../../../support/kubernetes/issuer-arguments";
import { useQuietConsole } from "../../../../../unit/components/vault/scripted-providers";

const domains = ["priv.example.org"];
const LONG = one({ hostname: `${"x".repeat(60)}.priv.example.org` });
const RSA = { privateKey: { algorithm: "RSA", size: 2048 } };
const EC = { privateKey: { algorithm: "ECDSA", size: 256 } };

const withRole = (limits: object) => ({
    issuer: { ...PLAIN, type: "vault", limits: { domains, ...limits } },
});
const listWarnings = (changes: object) => parseAndPlan("edge", { ...LEAST, ...changes }).warnings;
const listSpecs = ({ resources }: Pick<TestStack, "resources">) =>
    resources.filter(({ inputs }) => inputs.kind === "Certificate").map(({ inputs }) => inputs.spec);

const declare =
    (issuerArgs: object, changes: object = {}) =>
    () => {
        const certManager = { existingVersion: "v1.21.3" };
        const { issuers } = new CertIssuers("certs", {
            certManager,
            vault: { vault: { ...VAULT, ...issuerArgs } },
        });
        new GatewayTls("edge", { ...LEAST, issuer: issuers.vault, ...changes });
    };

class Role extends pulumi.CustomResource {}

useQuietConsole();

test.each<[string, object, object]>([
    ["only signs RSA keys of at least 4096", { keyBits: 4096 }, certificate({ keyAlgorithm: "RSA-3072" })],
    ["only signs ECDSA", {}, certificate({ ...withRole({ keyType: "ec" }), keyAlgorithm: "RSA-2048" })],
    ['Invalid size for the keyType "rsa"', { keyBits: 256 }, {}],
    ["would have no common name", { requireCommonName: true }, LONG],
    ["is not in any domain", {}, certificate({ commonName: "shop.example.com" })],
    ["limits.domains is empty", { domains: [] }, {}],
    ["is not a host name", {}, certificate({ commonName: "The Shop" })],
    ["renewed endlessly", { leafLifetime: "15d" }, certificate({ validity: "90d", renewBefore: "15d" })],
])("refuses: %s", (reason, limits, changes) => {
    expect(refusals({ ...withRole(limits), ...changes })).toEqual([expect.stringContaining(reason)]);
});

test.each<[string, object, object, object]>([
    ["may only sign RSA", {}, certificate({ keyAlgorithm: "EC-P256" }), { keyType: "any" }],
    ["probably requires", {}, LONG, { requireCommonName: false }],
    ["bare domain", {}, one({ hostname: "priv.example.org" }), { allowBareDomains: true }],
    ["browsers cannot connect", { keyType: "ed25519" }, {}, { keyType: "any" }],
    ["soon after", { leafLifetime: "16d" }, certificate({ renewBefore: "15d" }), { leafLifetime: "90d" }],
    ["longer than 30d", { leafLifetime: "30d" }, certificate({ validity: "90d" }), { leafLifetime: "90d" }],
])("warns until the limits allow it: %s", (text, limits, changes, allowing) => {
    expect(listWarnings({ ...withRole(limits), ...changes })).toEqual([expect.stringContaining(text)]);
    expect(listWarnings({ ...withRole(allowing), ...changes })).toEqual([]);
});

test("warns that cert-manager ignores a renewal time above what the role grants", () => {
    const changes = certificate({ validity: "90d", renewBefore: "15d" });
    expect(listWarnings({ ...withRole({ leafLifetime: "7d" }), ...changes })).toEqual([
        expect.stringContaining("longer than 7d"),
        expect.stringContaining("ignores this"),
    ]);
});

test("a wildcard listener serves the hosts that its certificate lists, by a role without wildcards", () => {
    const dnsNames = ["grafana.priv.example.org", "harbor.priv.example.org"];
    const args = {
        ...withRole({ allowWildcards: false, leafLifetime: "90d" }),
        ...one({ hostname: "*.priv.example.org" }),
        ...certificate({
            dnsNames,
            commonName: "gateway.priv.example.org",
            validity: "2160h",
            renewBefore: "360h",
        }),
    };
    expect(listWarnings({ ...args, ...route({ hostnames: dnsNames }) })).toEqual([]);
    expect(refusals({ ...args, ...route({ hostnames: ["wiki.priv.example.org"] }) })).toEqual([
        expect.stringContaining("does not cover it"),
    ]);
    expect(refusals({ ...args, ...one({ hostname: "*.eu.priv.example.org" }) })).toEqual([
        expect.stringContaining("None of the dnsNames"),
    ]);
});

test("a certificate with names may exist before its listener", () => {
    const certificates = { "platform-tls": {}, next: { dnsNames: ["next.priv.example.org"] } };
    expect(listWarnings({ certificates })).toEqual([]);
});

describe("a deployment", () => {
    test.each([{ limits: { domains } }, { certificateDefaults: { renewBeforePercentage: 40 } }])(
        "follows Vault's defaults with %j",
        async (issuerArgs) => {
            const stack = await deploy(declare(issuerArgs));
            expect(listSpecs(stack)).toMatchObject([{ ...RSA, commonName: "shop.priv.example.org" }]);
            expect((await stack.preview(declare(issuerArgs))).warnings).toEqual([]);
        },
    );

    test("follows VaultPki's key type", async () => {
        const program = (leafKeyType: "any" | "rsa") => () => {
            const subject = { commonName: "Issuer", organization: "Example", country: "FR" };
            const pki = new VaultPki("pki", {
                ...subject,
                address: "https://vault.example.org",
                domains,
                workloads: {},
                leafKeyType,
            });
            declare({ path: pki.signPath, limits: pki.limits })();
        };
        const stack = await deploy(program("any"));
        expect(listSpecs(stack)).toMatchObject([EC]);
        const planned = await stack.preview(program("rsa"));
        expect(listSpecs(planned)).toMatchObject([RSA]);
    }, 60_000);

    test("keeps EC keys, also for a new listener, until the key type is stated", async () => {
        const stack = await deploy(declare({ limits: { domains, keyType: "ec" } }));
        const listeners = [...LEAST.listeners, { name: "wiki", hostname: "wiki.priv.example.org" }];
        const program = declare({ limits: { domains } }, { listeners });
        await stack.update(program);
        expect(listSpecs(stack)).toMatchObject([EC, EC]);
        expect(await stack.preview(program)).toMatchObject({
            changes: [],
            warnings: [],
        });
        const stated = await stack.preview(declare({ limits: { domains, keyType: "rsa" } }, { listeners }));
        expect(listSpecs(stated)).toMatchObject([RSA, RSA]);
        expect(stated.warnings).toEqual([]);
    });

    test.each<[string, object, object]>([
        ["may only sign RSA", { keyAlgorithm: "EC-P256" }, { keyType: "any" }],
        [
            "bare domain",
            { dnsNames: ["shop.priv.example.org", "priv.example.org"] },
            { allowBareDomains: true },
        ],
    ])("changes an issued certificate only if the limits allow it: %s", async (reason, changes, allowing) => {
        const withLimits = (limits: object, settings: object) =>
            declare({}, { ...withRole(limits), ...certificate(settings) });
        const stack = await deploy(withLimits({}, {}));
        await expect(stack.preview(withLimits({}, changes))).rejects.toThrow(
            new RegExp(`would expire if Vault rejects this change.*${reason}`),
        );
        await stack.update(withLimits(allowing, changes));
        // The request stays the same, so a role that has signed it goes on doing so.
        const { warnings } = await stack.preview(withLimits({}, { ...changes, validity: "30d" }));
        expect(warnings).toEqual([expect.stringContaining(reason)]);
    });

    test("does not keep an EC key that the role never signed", async () => {
        const status = { conditions: [{ type: "Ready", status: "False", reason: "DoesNotExist" }] };
        const newResource = ({ type }: pulumi.runtime.MockResourceArgs) =>
            type.endsWith(":Certificate") ? { state: { status } } : undefined;
        const stack = await deploy(declare({}));
        await stack.update(declare({ limits: { keyType: "ec" } }, { waitForReady: true }), {
            mocks: { newResource },
        });
        await stack.update(declare({ limits: { domains } }));
        expect(listSpecs(stack)).toMatchObject([RSA]);
    });

    test("checks limits that the preview does not know", async () => {
        const program = () => {
            const limits = new Role("test:index:Role", "role").id.apply(() => ({ keyType: "rsa" }));
            declare({}, { issuer: { ...PLAIN, limits }, ...certificate({ keyAlgorithm: "EC-P256" }) })();
        };
        await preview(program);
        await expect(deploy(program)).rejects.toThrow("only signs RSA keys");
    });
});
