import { describe, expect, test } from "@jest/globals";
import type { VaultPkiArgs } from "../../../../../components/vault/vault-pki/args";
import { resolvePkiSettings } from "../../../../../components/vault/vault-pki/settings";
import { LEAST } from "./fixture";
import { pkiSchema } from "../../../../../components/vault/vault-pki/schema";
import { parseArgs } from "../../../../../components/shared/arguments/parse-args";

function resolve(args: VaultPkiArgs) {
    const owner = {
        kind: "VaultPki",
        name: "pki",
        guard: async <T>(work: () => T | Promise<T>) => await work(),
    };
    return resolvePkiSettings(parseArgs(owner, args, pkiSchema));
}

const DAY = 86_400;

test("what is not given has its default", () => {
    const { address: _address, certManager: _certManager, domains, ...given } = LEAST;
    expect(resolve(LEAST)).toMatchObject({
        ...given,
        limits: { domains, allowWildcards: false, allowBareDomains: false, leafLifetime: "90d" },
        mount: "pki_private_issuer",
        keyAlgorithm: "EC-P384",
        generations: [1],
        role: "server",
        leafLifetime: 90 * DAY,
        leafKeyType: "any",
        authMount: "approle",
        certManager: {
            name: "cert-manager",
            tokenTtl: 600,
            secretIdTtl: 0,
            wrappingTtl: DAY,
            secretIdGeneration: 1,
        },
        snapshot: undefined,
        drill: undefined,
    });
});

test("the canary has a place of its own, beside the engine or in another folder", () => {
    const canaryMount = (args: Partial<VaultPkiArgs>) =>
        resolve({ ...LEAST, snapshot: certManager, ...args }).snapshot?.canaryMount;
    expect(canaryMount({})).toBe("portcullis-canary");
    expect(canaryMount({ mount: "portcullis-canary-pki" })).toBe("portcullis-canary");
    const snapshot = { ...certManager, canaryMount: "team/canary" };
    expect(canaryMount({ mount: "team/pki", snapshot })).toBe("team/canary");
});

test("a generation keeps the one before at its side", () => {
    expect(resolve({ ...LEAST, generation: 3 }).generations).toEqual([3, 2]);
});

test.each<readonly [string, Partial<VaultPkiArgs>]>([
    ["beside the domains", { domains: ["apps.example.org"] }],
    [
        "that only ends like a domain",
        { address: "https://vault-priv.example.org", domains: ["priv.example.org"] },
    ],
    [
        "that is a domain itself, of which none may be",
        { domains: ["vault.example.org"], allowWildcards: true },
    ],
    ["that is an address, for which no leaf may be", { address: "https://10.0.0.1:8200" }],
])("the name of Vault may be one %s", (_what, args) => {
    expect(() => resolve({ ...LEAST, ...args })).not.toThrow();
});

test.each([
    "https://VAULT.Priv.Example.org:8200",
    "http://vault.priv.example.org.",
    "https://a.b.priv.example.org",
])("%s lies within the domains, however it is written", (address) => {
    expect(() => resolve({ ...LEAST, address })).toThrow("a reserved name");
});

const certManager = LEAST.certManager;

describe("refused, with what to do", () => {
    test.each<readonly [string, Partial<VaultPkiArgs>, string]>([
        ["a country by its name", { country: "France" }, 'country: Invalid country code "France". Use "FR"'],
        [
            "leaves of twenty years",
            { leafLifetime: "7300d" },
            'leafLifetime: "7300d" is out of range. Give a duration from "1h" to "3650d".',
        ],
        ["leaves of minutes", { leafLifetime: "59m" }, 'leafLifetime: "59m" is out of range.'],
        ["a lifetime without unit", { leafLifetime: "90" }, "leafLifetime: Invalid duration"],
        [
            "no range",
            { certManager: { boundCidrs: [] } },
            "certManager.boundCidrs: Must not be empty: anyone could connect.",
        ],
        ["no domain", { domains: [] }, "domains: Must not be empty: no certificate could be issued."],
        ["a wildcard as domain", { domains: ["*.example.org"] }, "domains[0]: Invalid domain."],
        ["a domain with a space", { domains: ["exa mple.org"] }, "Invalid domain."],
        ["an address as domain", { domains: ["10.0.0.1"] }, "domains[0]: Invalid domain."],
        ["a mount that leads elsewhere", { mount: "pki/../sys" }, "mount: Invalid mount path."],
        ["a mount below Vault's own", { mount: "sys/pki" }, "mount: "],
        ["a mount with slashes around", { mount: "/pki/" }, "mount: "],
        ["a mount with a wildcard", { mount: "pki*" }, "mount: "],
        ["an auth mount below Vault's own", { authMount: "auth/x" }, "authMount: "],
        ["a role that is a path", { role: "a/b" }, "role: Invalid name."],
        ["a role that is a wildcard", { role: "+" }, "role: "],
        ["an empty common name", { commonName: "" }, "commonName: Invalid text for a certificate's subject."],
        ["an organization of 65 characters", { organization: "x".repeat(65) }, "organization: "],
        ["generation 0", { generation: 0 }, "generation: It is not a positive whole number."],
        [
            "a token that Vault would shorten",
            { certManager: { ...certManager, tokenTtl: "33d" } },
            'certManager.tokenTtl: "33d" is out of range.',
        ],
        [
            "a secret id of minutes",
            { certManager: { ...certManager, secretIdTtl: "5m" } },
            "certManager.secretIdTtl: ",
        ],
        [
            "a wrapping of two months",
            { certManager: { ...certManager, wrappingTtl: "60d" } },
            "certManager.wrappingTtl: ",
        ],
        [
            "half a secret id",
            { certManager: { ...certManager, secretIdGeneration: 1.5 } },
            "certManager.secretIdGeneration: ",
        ],
        [
            "two AppRoles of one name",
            { snapshot: { ...certManager, name: "cert-manager" } },
            "snapshot.name: It is the same as certManager.name.",
        ],
        [
            "a drill's AppRole of cert-manager's name",
            { snapshot: certManager, drill: { name: "cert-manager" } },
            "drill.name: It is the same as certManager.name.",
        ],
        [
            "a drill's AppRole of the name of whoever saves",
            { snapshot: { ...certManager, name: "drill" }, drill: {} },
            "drill.name: It is the same as snapshot.name. Give the two AppRoles different names.",
        ],
        [
            "a drill without a canary",
            { drill: {} },
            "drill: A drill (test restore) reads the canary, an entry that only the snapshot role writes. Give snapshot as well, or leave drill out.",
        ],
        [
            "a drill from elsewhere",
            // As a program without types might write it.
            { snapshot: certManager, drill: { ...certManager } },
            "drill.boundCidrs: Unknown argument.",
        ],
        [
            "half a secret id of a drill",
            { snapshot: certManager, drill: { secretIdGeneration: 0.5 } },
            "drill.secretIdGeneration: ",
        ],
        [
            "leaves for the name of Vault itself",
            { domains: ["example.org"] },
            'domains: The domain "example.org" covers "vault.example.org", a reserved name: anyone allowed to request certificates could impersonate its owner, such as Vault. Use a name for Vault outside all of `domains`, for example "vault.vault-platform.example.org" next to "apps.example.org", or use narrower domains.',
        ],
        [
            "leaves for the name of Vault, bare",
            { domains: ["vault.example.org"], allowBareDomains: true },
            'domains: The domain "vault.example.org" covers "vault.example.org"',
        ],
        [
            "leaves for another name that Vault has",
            { reservedNames: ["Bao.Priv.example.org"] },
            'domains: The domain "priv.example.org" covers "bao.priv.example.org"',
        ],
        [
            "an address as reserved name",
            { reservedNames: ["10.0.0.1"] },
            "reservedNames[0]: Invalid DNS name.",
        ],
        [
            "a wildcard as reserved name",
            { reservedNames: ["*.example.org"] },
            "reservedNames[0]: Invalid DNS name.",
        ],
        [
            "a canary in the engine's place",
            { snapshot: { ...certManager, canaryMount: "pki_private_issuer" } },
            'snapshot.canaryMount: "pki_private_issuer" conflicts with the secrets engine at "pki_private_issuer". Use two different paths, neither below the other.',
        ],
        [
            "a canary below the engine",
            { snapshot: { ...certManager, canaryMount: "pki_private_issuer/canary" } },
            "snapshot.canaryMount: ",
        ],
        [
            "an engine below the canary",
            { mount: "team/pki", snapshot: { ...certManager, canaryMount: "team" } },
            "snapshot.canaryMount: ",
        ],
        [
            "a canary that leads elsewhere",
            { snapshot: { ...certManager, canaryMount: "../sys" } },
            "snapshot.canaryMount: Invalid mount path.",
        ],
        [
            "a canary with a wildcard",
            { snapshot: { ...certManager, canaryMount: "+" } },
            "snapshot.canaryMount: ",
        ],
        [
            "an AppRole whose policy is the administrators'",
            { certManager: { ...certManager, name: "Admin" } },
            "certManager.name: This AppRole's policy would have the same name as `adminPolicy`.",
        ],
        [
            "names that differ in case",
            { snapshot: { ...certManager, name: "Cert-Manager" } },
            "It is the same as certManager.name",
        ],
        ["a role name with a slash", { snapshot: { ...certManager, name: "a/b" } }, "snapshot.name: "],
    ])("%s", (_what, args, message) => {
        expect(() => resolve({ ...LEAST, ...args })).toThrow(message);
    });
});

test("the address of a server has nothing after its port", () => {
    for (const text of [
        "vault.example.org:8200",
        "vault.example.org",
        "https://vault.example.org/v1",
        "https://me:secret@vault.example.org",
        "ldap://vault.example.org",
        "https://vault.example.org/?x=1",
    ]) {
        expect(() => resolve({ ...LEAST, address: text })).toThrow("address: Invalid server address.");
    }
});
