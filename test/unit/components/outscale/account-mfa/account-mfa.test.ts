/** AccountMfa as a component: whose children its resources are, what is encrypted, its outputs, and what it refuses. */
import * as pulumi from "@pulumi/pulumi";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { AccountMfa } from "../../../../../components/outscale/account-mfa/account-mfa";
import type { AccountMfaArgs } from "../../../../../components/outscale/account-mfa/args";
import { listGenerations } from "../../../../../components/outscale/account-mfa/authority";
import { providerSource } from "../../../../../provider/engine/classes/dynamic";
import { PortcullisError } from "../../../../../provider/shared/errors";
import { children, settled, type Child } from "../../../../support/shared/components/children";

const DYNAMIC = "pulumi-nodejs:dynamic/";
const COMPONENT = "portcullis:index:AccountMfa";

const args: AccountMfaArgs = {
    clients: {
        operator: {},
        given: { certificatePem: "GIVEN", privateKeyPem: "GIVEN KEY" },
        card: { csrPem: "CSR" },
    },
    backupIpRanges: ["192.0.2.10/32"],
    keepCockpitRule: true,
};

let account: AccountMfa;
let found: readonly Child[];
beforeAll(async () => {
    const all = await children(
        (opts) => {
            account = new AccountMfa("account", args, opts);
            return account;
        },
        {
            certificatePem: "PEM",
            privateKeyPem: "KEY",
            credentials: [{ certificatePem: "PEM", privateKeyPem: "KEY", notAfter: "" }],
            caId: "ca-1",
            otherRules: ["aar-2 [IP 0.0.0.0/0]"],
        },
    );
    // Every component has an anchor, which has its own tests.
    found = all.filter(({ type }) => type !== "portcullis:index:Anchor");
});

test("every resource is a child of the component, of its dynamic type, and there is no other", () => {
    const [component, ...resources] = found;
    expect(component).toMatchObject({ name: "account", type: COMPONENT, parent: undefined });
    expect(component?.urn).toBe(`urn:pulumi:stack::project::${COMPONENT}::account`);
    expect(resources.map(({ name, type }) => [name, type.replace(DYNAMIC, "")]).sort()).toEqual([
        ["account-authority-1", "pki:CertificateAuthority"],
        ["account-backup-rule", "outscale:ApiAccessRule"],
        ["account-ca-1", "outscale:Ca"],
        ["account-client-card", "pki:ClientCertificate"],
        ["account-client-operator", "pki:ClientCertificate"],
        ["account-cockpit-rule-record", "outscale:ApiAccessRuleRecord"],
        ["account-default-rule", "outscale:RetiredApiAccessRule"],
        ["account-default-rule-record", "outscale:ApiAccessRuleRecord"],
        ["account-plan", "outscale:ApiAccessPlan"],
        ["account-proof", "outscale:ApiAccessProof"],
        ["account-rule-certificate-1", "outscale:ApiAccessRule"],
        ["account-settled", "outscale:ApiAccessProof"],
    ]);
    for (const { name, type, parent, urn } of resources) {
        expect(type.startsWith(DYNAMIC)).toBe(true);
        expect({ name, parent }).toEqual({ name, parent: "account" });
        expect(urn).toBe(`urn:pulumi:stack::project::${COMPONENT}$${type}::${name}`);
    }
});

test("every resource is served by the frozen text of its type", () => {
    for (const { type, inputs } of found.slice(1))
        expect(inputs.__provider).toBe(providerSource(type.replace(DYNAMIC, "")));
});

test("private keys and credentials are encrypted, going in and coming out", () => {
    const secrets = Object.fromEntries(
        found.slice(1).map(({ name, secretInputs, secretOutputs }) => [name, [secretInputs, secretOutputs]]),
    );
    const shared = [["clientCertificates"], ["clientCertificates"]];
    /** What is left to the plan has none of its own. */
    const leftToPlan = [[], ["clientCertificates"]];
    expect(secrets).toEqual({
        "account-authority-1": [[], ["privateKeyPem"]],
        "account-client-operator": [
            ["authorityPrivateKeyPem"],
            ["privateKeyPem", "authorityPrivateKeyPem", "credentials"],
        ],
        "account-client-card": [
            ["authorityPrivateKeyPem"],
            ["privateKeyPem", "authorityPrivateKeyPem", "credentials"],
        ],
        "account-ca-1": leftToPlan,
        "account-rule-certificate-1": leftToPlan,
        "account-plan": [["clientCertificates"], ["clientCertificates", "formerCertificates"]],
        "account-settled": [["clientCertificates"], ["probe", "clientCertificates"]],
        "account-backup-rule": leftToPlan,
        "account-proof": [[], ["probe", "clientCertificates"]],
        "account-cockpit-rule-record": shared,
        "account-default-rule-record": leftToPlan,
        "account-default-rule": shared,
    });
});

test("no key stands in any input unencrypted", () => {
    for (const { name, inputs, secretInputs } of found) {
        const open = Object.entries(inputs).filter(([key]) => !secretInputs.includes(key));
        expect({ name, open: JSON.stringify(open).includes("KEY") }).toEqual({ name, open: false });
    }
});

test("its outputs", async () => {
    expect(await settled(account.authorityPems)).toEqual(["PEM"]);
    expect(await settled(account.caIds)).toEqual(["ca-1"]);
    expect(await settled(account.ruleIds)).toEqual({
        "certificate-1": "account-rule-certificate-1-id",
        backup: "account-backup-rule-id",
    });
    expect(await settled(account.otherRules)).toEqual(["aar-2 [IP 0.0.0.0/0]"]);
    expect(await settled(account.certificates)).toEqual({
        operator: { certificatePem: "PEM", privateKeyPem: "KEY" },
        given: { certificatePem: "GIVEN", privateKeyPem: "GIVEN KEY" },
        card: { certificatePem: "PEM" },
    });
});

test("the certificates are a secret, what others may know is none", async () => {
    expect(await pulumi.isSecret(account.certificates)).toBe(true);
    expect(await pulumi.isSecret(account.authorityPems)).toBe(false);
    expect(await pulumi.isSecret(account.caIds)).toBe(false);
    expect(await pulumi.isSecret(account.ruleIds)).toBe(false);
    expect(await pulumi.isSecret(account.otherRules)).toBe(false);
});

describe("refused at construction", () => {
    const refusal = async (wrong: AccountMfaArgs): Promise<unknown> => {
        let thrown: unknown;
        await children((opts) => {
            try {
                return new AccountMfa("account", wrong, opts);
            } catch (error) {
                thrown = error;
                return new pulumi.ComponentResource("test:index:Empty", "empty");
            }
        });
        return thrown;
    };
    const clients = { alice: {} };
    const REMEDY = "Use one of: alice.";

    test.each<[string, AccountMfaArgs, { property: string; problem?: string; remedy?: string }]>([
        [
            "generation 0",
            { clients, authority: { generation: 0 } },
            {
                property: "authority.generation",
                problem: "It is not a positive whole number.",
                remedy: "Start with 1 and raise it by one each time.",
            },
        ],
        [
            "half a generation",
            { clients, authority: { generation: 1.5 } },
            { property: "authority.generation" },
        ],
        [
            "no generation",
            { clients, authority: { generation: Number.NaN } },
            { property: "authority.generation" },
        ],
        [
            "one key file for all generations",
            { clients, authority: { privateKeyFile: { path: "ca.pem", passphraseVariable: "P" } } },
            { property: "authority.privateKeyFile.path", remedy: 'Add "{generation}" to the path' },
        ],
        [
            "an authority without certificates",
            { clients, authority: { certificates: {} } },
            {
                property: "authority",
                problem: "authority.certificates has no certificate at all.",
                remedy: "Give at least one certificate, and name one of them in `authority.issuer`.",
            },
        ],
        [
            "an issuer that is not given",
            { clients, authority: { certificates: { a: "PEM" }, issuer: "b" } },
            { property: "authority", problem: 'authority.certificates has no certificate labelled "b".' },
        ],
        [
            "a client to issue for without a key",
            { clients, authority: { certificates: { a: "PEM" } } },
            {
                property: 'clients["alice"]',
                problem: 'Cannot issue a certificate for the client "alice": the CA has no private key.',
                remedy: "Set `authority.privateKeyPem` or `authority.privateKeyFile`, or the client's own `certificatePem`.",
            },
        ],
        [
            "protection of nobody's",
            { clients, protect: [{ client: "bob" }] },
            {
                property: "protect",
                problem: '`protect` names the client "bob", which is not in `clients`.',
                remedy: REMEDY,
            },
        ],
        [
            "an operator that is no client",
            { clients, operator: "bob" },
            {
                property: "operator",
                problem: '`operator` names the client "bob", which is not in `clients`.',
                remedy: REMEDY,
            },
        ],
        [
            "an operator among no clients",
            { clients: {}, operator: "bob" },
            { property: "operator", remedy: "Use one of: (none declared)." },
        ],
        [
            "an operator whose key is on a card",
            { clients: { card: { csrPem: "CSR" } }, operator: "card" },
            {
                property: "operator",
                problem: 'The client "card" cannot be the operator: its private key is not available.',
                remedy: "Use a client whose private key is available. Or remove `operator`, and set OSC_X509_CLIENT_CERT and OSC_X509_CLIENT_KEY to this client's files. Pulumi cannot use a key on a smart card.",
            },
        ],
        [
            "an operator who brings no key",
            {
                authority: { certificates: { a: "PEM" } },
                clients: { bob: { certificatePem: "BOB" } },
                operator: "bob",
            },
            {
                property: "operator",
                problem: 'The client "bob" cannot be the operator: its private key is not available.',
            },
        ],
    ])("%s", async (_title, wrong, parts) => {
        const thrown = await refusal(wrong);
        expect(thrown).toBeInstanceOf(PortcullisError);
        expect(thrown).toMatchObject({ code: "InvalidInput" });
        const { property, problem = "", remedy = "" } = parts;
        expect(String(thrown)).toContain(`- ${property}: ${problem}`);
        expect(String(thrown)).toContain(remedy);
    });
});

test.each([
    [{}, [1]],
    [{ generation: 1 }, [1]],
    [{ generation: 2 }, [2, 1]],
    [{ generation: 7 }, [7, 6]],
    [{ generation: 7, keepPrevious: false }, [7]],
    [{ generation: 1, keepPrevious: true }, [1]],
])("the generations of %j are %j", (given, expected) => {
    expect(listGenerations(given)).toEqual(expected);
});
