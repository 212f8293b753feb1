/** The resources that AccountMfa declares: every name, type and input, and what each of them waits for. */
import { expect, test } from "@jest/globals";
import { AccountMfa } from "../../../../../components/outscale/account-mfa/account-mfa";
import type { AccountMfaArgs } from "../../../../../components/outscale/account-mfa/args";
import { captureGraph, referToCredentials, type Graph } from "../../../../support/shared/components/graph";

const graph = (args: AccountMfaArgs): Promise<Graph> => captureGraph(() => new AccountMfa("account", args));
const names = (nodes: Graph): string[] => nodes.map(({ name }) => name).sort();
const inputsOf = (nodes: Graph, name: string): Readonly<Record<string, unknown>> => {
    const found = nodes.find((node) => node.name === name);
    if (found === undefined) throw new Error(`no ${name} among ${names(nodes).join(", ")}`);
    return found.inputs;
};
const CA1 = "⟦account-authority-1.certificatePem⟧";

test("the whole account, golden", async () => {
    const protect = [
        {
            name: "operator",
            certificatePem: "⟦account-client-operator.certificatePem⟧",
            authorityPems: [CA1],
        },
        {
            name: "ci",
            sourceIp: "203.0.113.0/24",
            certificatePem: "⟦account-client-ci.certificatePem⟧",
            authorityPems: [CA1],
        },
        { name: "office", sourceIp: "192.0.2.10" },
    ];
    const clientCertificates = referToCredentials("account-client-operator");
    const plan = "account";
    const nodes = await graph({
        authority: { organization: "Example", keyAlgorithm: "EC-P256", validity: "730d", renewBefore: "60d" },
        clients: {
            operator: {},
            ci: { commonName: "ci-bot", keyAlgorithm: "EC-P384", validity: "90d", renewBefore: "9d" },
        },
        rules: {
            people: { cns: ["operator"], description: "People" },
            machines: { ipRanges: ["203.0.113.0/24"] },
        },
        backupIpRanges: ["192.0.2.10/32"],
        protect: [
            { client: "operator" },
            { client: "ci", sourceIp: "203.0.113.0/24" },
            { name: "office", sourceIp: "192.0.2.10" },
        ],
    });
    const declaredRules = [
        {
            name: "people-1",
            ruleId: "⟦account-rule-people-1.id⟧",
            authorityPems: [CA1],
            cns: ["operator"],
        },
        {
            name: "machines-1",
            ruleId: "⟦account-rule-machines-1.id⟧",
            authorityPems: [CA1],
            cns: ["operator", "ci-bot"],
            ipRanges: ["203.0.113.0/24"],
        },
        {
            name: "backup",
            ruleId: "⟦account-backup-rule.id⟧",
            ipRanges: ["192.0.2.10/32"],
        },
    ];
    const found = Object.fromEntries(nodes.map(({ name, hints: _hints, ...rest }) => [name, rest]));
    expect(found).toEqual({
        "account-authority-1": {
            token: "pki:CertificateAuthority",
            inputs: {
                commonName: "project stack account 1",
                organization: "Example",
                keyAlgorithm: "EC-P256",
                validity: "730d",
                renewBefore: "60d",
                permanent: true,
            },
            dependencies: [],
        },
        "account-client-operator": {
            token: "pki:ClientCertificate",
            inputs: {
                commonName: "operator",
                authorityCertificatePem: CA1,
                authorityPrivateKeyPem: "⟦account-authority-1.privateKeyPem⟧",
            },
            dependencies: ["account-authority-1"],
        },
        "account-client-ci": {
            token: "pki:ClientCertificate",
            inputs: {
                commonName: "ci-bot",
                keyAlgorithm: "EC-P384",
                validity: "90d",
                renewBefore: "9d",
                authorityCertificatePem: CA1,
                authorityPrivateKeyPem: "⟦account-authority-1.privateKeyPem⟧",
            },
            dependencies: ["account-authority-1"],
        },
        "account-plan": {
            token: "outscale:ApiAccessPlan",
            inputs: {
                name: "account",
                rules: [
                    { name: "people-1", authorityPems: [CA1], cns: ["operator"] },
                    {
                        name: "machines-1",
                        authorityPems: [CA1],
                        cns: ["operator", "ci-bot"],
                        ipRanges: ["203.0.113.0/24"],
                    },
                    { name: "backup", ipRanges: ["192.0.2.10/32"] },
                ],
                protect,
                clientCertificates,
                holders: [
                    {
                        name: "operator",
                        commonName: "operator",
                        issuer: "",
                    },
                    { name: "ci", commonName: "ci-bot", issuer: "" },
                ],
                stays: [],
                closes: ["everybody (0.0.0.0/0)", "Cockpit's own address"],
            },
            dependencies: ["account-authority-1", "account-client-ci", "account-client-operator"],
        },
        "account-ca-1": {
            token: "outscale:Ca",
            inputs: { caPem: CA1, description: "project/stack account-ca-1", plan },
            dependencies: ["account-authority-1", "account-plan"],
        },
        "account-rule-people-1": {
            token: "outscale:ApiAccessRule",
            inputs: {
                caIds: ["⟦account-ca-1.id⟧"],
                cns: ["operator"],
                description: "People",
                replaceToNarrow: true,
                plan,
            },
            dependencies: ["account-ca-1", "account-plan"],
        },
        "account-rule-machines-1": {
            token: "outscale:ApiAccessRule",
            inputs: {
                caIds: ["⟦account-ca-1.id⟧"],
                ipRanges: ["203.0.113.0/24"],
                description: "project/stack account-rule-machines-1",
                holders: { operator: "operator", ci: "ci-bot" },
                cns: ["operator", "ci-bot"],
                replaceToNarrow: true,
                plan,
            },
            dependencies: ["account-ca-1", "account-plan"],
        },
        "account-backup-rule": {
            token: "outscale:ApiAccessRule",
            inputs: {
                ipRanges: ["192.0.2.10/32"],
                description: "project/stack account-backup-rule",
                replaceToNarrow: true,
                plan,
            },
            dependencies: ["account-plan"],
        },
        "account-proof": {
            token: "outscale:ApiAccessProof",
            inputs: {
                rules: declaredRules.map(({ name, ruleId }) => ({ name, ruleId })),
                protectPrevious: false,
                plan,
            },
            dependencies: [
                "account-backup-rule",
                "account-plan",
                "account-rule-machines-1",
                "account-rule-people-1",
            ],
        },
        "account-settled": {
            token: "outscale:ApiAccessProof",
            inputs: {
                rules: declaredRules,
                protect,
                clientCertificates,
                restores: ["⟦account-default-rule.restores⟧", "⟦account-cockpit-rule.restores⟧"],
            },
            dependencies: [
                "account-authority-1",
                "account-backup-rule",
                "account-client-ci",
                "account-client-operator",
                "account-cockpit-rule",
                "account-default-rule",
                "account-proof",
                "account-rule-machines-1",
                "account-rule-people-1",
            ],
        },
        "account-default-rule-record": {
            token: "outscale:ApiAccessRuleRecord",
            inputs: { ipRanges: ["0.0.0.0/0"], caIds: [], cns: [], plan },
            dependencies: ["account-plan"],
        },
        "account-default-rule": {
            token: "outscale:RetiredApiAccessRule",
            inputs: {
                record: "⟦account-default-rule-record.found⟧",
                criteria: { ipRanges: ["0.0.0.0/0"], caIds: [], cns: [] },
                proof: "⟦account-proof.id⟧",
                plan,
                clientCertificates,
            },
            dependencies: [
                "account-client-operator",
                "account-default-rule-record",
                "account-plan",
                "account-proof",
            ],
        },
        "account-cockpit-rule-record": {
            token: "outscale:ApiAccessRuleRecord",
            inputs: {
                description: "Allows Outscale Cockpit of this region",
                caIds: [],
                cns: [],
                plan,
            },
            dependencies: ["account-plan"],
        },
        "account-cockpit-rule": {
            token: "outscale:RetiredApiAccessRule",
            inputs: {
                record: "⟦account-cockpit-rule-record.found⟧",
                criteria: { description: "Allows Outscale Cockpit of this region", caIds: [], cns: [] },
                proof: "⟦account-proof.id⟧",
                plan,
                clientCertificates,
            },
            dependencies: [
                "account-client-operator",
                "account-cockpit-rule-record",
                "account-plan",
                "account-proof",
            ],
        },
    });
});

test("the least: one client, one rule for any certificate, everyone protected, both default rules retired", async () => {
    const nodes = await graph({ clients: { alice: {} } });
    expect(names(nodes)).toEqual([
        "account-authority-1",
        "account-ca-1",
        "account-client-alice",
        "account-cockpit-rule",
        "account-cockpit-rule-record",
        "account-default-rule",
        "account-default-rule-record",
        "account-plan",
        "account-proof",
        "account-rule-certificate-1",
        "account-settled",
    ]);
    expect(inputsOf(nodes, "account-authority-1")).toEqual({
        commonName: "project stack account 1",
        permanent: true,
    });
    const alice = {
        name: "alice",
        certificatePem: "⟦account-client-alice.certificatePem⟧",
        authorityPems: [CA1],
    };
    const rule = { name: "certificate-1", authorityPems: [CA1] };
    expect(inputsOf(nodes, "account-plan")).toMatchObject({ rules: [rule], protect: [alice] });
    expect(inputsOf(nodes, "account-settled")).toMatchObject({
        rules: [{ ...rule, ruleId: "⟦account-rule-certificate-1.id⟧" }],
        protect: [alice],
    });
});
