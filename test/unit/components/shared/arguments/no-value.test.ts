/** Tests that every optional argument is classified for an output without a value, and deploys some such programs. */
import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { ValueSpec } from "../../../../../components/shared/arguments/description";
import { findOmitter } from "../../../../../components/shared/arguments/no-value";
import { ARGUMENTS } from "../../../../../generated/component-arguments";
import { RESOURCE_TYPES, type TypeDeclaration } from "../../../../../provider/catalogue";
import { AccountMfa, pki } from "../../../../../sdk";
import { GatewayTls, VaultMonitoring } from "../../../../../sdk/kubernetes";
import { deploy } from "../../../../../sdk/testing";
import { LEAST } from "../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../vault/scripted-providers";
import { OMISSIBLE } from "./omissible";

const listClassified = (type: string): string[] => (OMISSIBLE[type]?.split(/\s+/) ?? []).sort();

function listOmissible(key: string, { each, of = {} }: ValueSpec): string[] {
    if (each !== undefined) return listOmissible(`${key}.*`, each);
    return Object.entries(of).flatMap(([name, part]) => {
        const isOmissible = findOmitter(`${key}.${name}`, part) !== "nobody";
        return [...(isOmissible ? [`${key}.${name}`] : []), ...listOmissible(`${key}.${name}`, part)];
    });
}

useQuietConsole();

test.each(Object.entries(ARGUMENTS))("each optional argument of %s is a limit or omissible", (kind, of) => {
    expect(listOmissible(kind, { of }).sort()).toEqual(listClassified(kind).map((path) => `${kind}.${path}`));
});

const { resources } = JSON.parse(readFileSync("generated/schema.json", "utf8")) as {
    resources: Record<string, { inputProperties?: object; requiredInputs?: string[] }>;
};

test.each(Object.entries<TypeDeclaration>(RESOURCE_TYPES))(
    "each optional input of %s is a limit or omissible",
    (token, { limits = [] }) => {
        const { inputProperties = {}, requiredInputs = [] } = resources[`portcullis:${token}`] ?? {};
        const others = Object.keys(inputProperties).filter(
            (name) => ![...requiredInputs, ...limits].includes(name),
        );
        expect(others.sort()).toEqual(listClassified(token));
    },
);

test.each<[string, (none: never) => unknown]>([
    [
        "AccountMfa",
        (none) =>
            new AccountMfa("account", {
                authority: { keyAlgorithm: "EC-P256", organization: none },
                clients: { ada: { keyAlgorithm: "EC-P256", renewBefore: none } },
                defaultRule: { ruleId: none, ipRanges: ["0.0.0.0/0"] },
                knownRules: none,
                accessKeys: { ci: { lifetime: "20d", overlap: none } },
            }),
    ],
    [
        "a ListenerSet",
        (none) =>
            new GatewayTls("edge", {
                ...LEAST,
                listeners: [...LEAST.listeners],
                gatewayClassName: none,
                parentGateway: { name: "main", namespace: none },
            }),
    ],
    [
        "VaultMonitoring",
        (root) =>
            new VaultMonitoring("vault", {
                namespace: "vault",
                selector: { job: "vault" },
                nodes: 3,
                certificates: { root },
            }),
    ],
    [
        "a CSR",
        (permittedIpRanges) =>
            new pki.CertificateRequest("issuer", {
                tier: "intermediate",
                commonName: "Issuer",
                permittedDnsDomains: ["example.org"],
                permittedIpRanges,
            }),
    ],
])("%s stays as it is if outputs without a value take the place of omitted arguments", async (_, declare) => {
    const stack = await deploy(() => void declare(undefined as never));
    const { changes } = await stack.preview(() => void declare(pulumi.output(undefined) as never));
    expect(changes).toEqual([]);
});
