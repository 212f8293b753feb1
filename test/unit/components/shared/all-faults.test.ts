/** Components whose checks come from several places name all faults in one refusal, before they declare anything. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import { AccountMfa } from "../../../../components/outscale/account-mfa/account-mfa";
import { OfflineAuthority } from "../../../../components/pki/offline-authority/offline-authority";
import { VaultPki } from "../../../../components/vault/vault-pki/vault-pki";
import { children } from "../../../support/shared/components/children";

type Component = new (name: string, args: never, opts: pulumi.ComponentResourceOptions) => pulumi.Resource;

async function listFaults(component: Component, args: object): Promise<readonly (string | undefined)[]> {
    let message = "";
    const declared = await children((opts) => {
        try {
            // As in a program without types.
            return new component("main", args as never, opts);
        } catch (error) {
            message = String(error);
            return new pulumi.ComponentResource("test:index:Empty", "empty");
        }
    });
    if (message !== "") expect(declared.map(({ name }) => name)).toEqual(["main"]);
    return [...message.matchAll(/^ {2}- (\S+):/gm)].map(([, property]) => property).sort();
}

test("VaultPki", async () => {
    const faults = await listFaults(VaultPki, {
        address: "vault",
        commonName: "Issuer",
        organization: "Example",
        country: "France",
        domains: ["*.org", "example.org", "*.example.org"],
        reservedNames: ["vault.example.org"],
        leafLifetime: "9999d",
        allowWildcards: "yes",
        certManager: { boundCidrs: ["0.0.0.0/0", Promise.resolve("10.0.0.0/8")], tokenTtl: "33d" },
        drill: {},
        signed: { issuer: "a", intermediate: "b", root: "c" },
    });
    expect(faults).toEqual([
        "address",
        "allowWildcards",
        "certManager.boundCidrs[0]",
        "certManager.tokenTtl",
        "country",
        "domains",
        "domains[0]",
        "domains[2]",
        "drill",
        "leafLifetime",
        "signed.root",
    ]);
});

test("OfflineAuthority", async () => {
    const args = {
        country: "France",
        intermediate: { permittedDnsDomains: ["*.example.org"], generation: 0 },
        server: { dnsNames: ["vault.example.org"], ipAddresses: ["10.0.0"] },
        signed: { root: "no PEM" },
    };
    const faults = [
        "country",
        "intermediate",
        "intermediate.generation",
        "intermediate.permittedDnsDomains[0]",
        "server.ipAddresses[0]",
        "signed.root",
    ];
    expect(await listFaults(OfflineAuthority, args)).toEqual(faults);
    expect(await listFaults(OfflineAuthority, { ...args, mode: "online" })).toEqual(
        [...faults, "mode"].sort(),
    );
});

test("AccountMfa", async () => {
    const faults = await listFaults(AccountMfa, {
        authority: { generation: 0, validity: "a year" },
        clients: {
            ada: { validity: "10d" },
            card: { csrPem: "a request", commonName: "" },
            ci: { validity: Promise.resolve("1y") },
        },
        rules: { office: { ipRanges: ["10.0.0.0/33"] } },
        backupIpRanges: ["home"],
        protect: [{ client: "bob" }, { client: "ada", sourceIp: "here" }],
        operator: "card",
        onlyClients: "yes",
        accessKeys: { ci: { lifetime: "soon" }, old: {} },
        trustedSession: { maxAccessKeyExpiration: "never" },
        profiles: { p: { client: "sdk", holder: "ada", accessKey: "none", region: "Paris" } },
        bundles: { ada: { password: "short" } },
    });
    expect(faults).toEqual([
        'accessKeys["ci"].lifetime',
        'accessKeys["old"]',
        "authority.generation",
        "authority.validity",
        "backupIpRanges",
        "backupIpRanges[0]",
        'bundles["ada"].password',
        'clients["ada"].renewBefore',
        'clients["card"].commonName',
        "onlyClients",
        "operator",
        'profiles["p"]',
        'profiles["p"].region',
        "protect",
        "protect[1].sourceIp",
        'rules["office"].ipRanges[0]',
        "trustedSession.maxAccessKeyExpiration",
    ]);
});

test("AccountMfa leaves a date in the past to its resource, which knows whether it was deployed", async () => {
    const args = { clients: { ada: {} }, accessKeys: { old: { expirationDate: "2020-01-01" } } };
    expect(await listFaults(AccountMfa, args)).toEqual([]);
});
