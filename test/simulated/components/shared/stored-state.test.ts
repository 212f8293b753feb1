/** What every component leaves in the state: no secret in plaintext, and records that stop `destroy`. */
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import type { StoredResource } from "../../../../sdk/testing/state";
import { withAdvice } from "../../../support/shared/advice";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { deployToState, EC } from "../../../unit/sdk/testing/fixture";
import { classOf } from "../../../unit/components/shared/declare";
import { programs, programsWithMaps } from "../../../unit/components/shared/programs";

/** A private key, the passwords of the programs, and a wrapping token of the mocked Vault. */
const SECRET = /PRIVATE KEY-----\\+n[\w+/]{20}|purple-monkey|"s\.[0-9a-f]{24}"/;

const deployments = new Map<string, readonly StoredResource[]>();

/** The program returns the component, so the stack's outputs have all of its properties. */
async function deployComponent(kind: string): Promise<readonly StoredResource[]> {
    const tls = await tlsFiles();
    const args =
        kind === "AccountMfa"
            ? { ...programs(tls)[kind]?.[0], authority: EC, clients: { ada: EC } }
            : programsWithMaps(tls)[kind];
    const resources =
        deployments.get(kind) ?? (await deployToState(() => new (classOf(kind))("main", { ...args }, {})));
    deployments.set(kind, resources);
    return resources;
}

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

const WITH_SECRETS = [
    "AccountMfa",
    "DevelopmentVault",
    "OfflineAuthority",
    "ProductionVault",
    "VaultAccess",
    "VaultCluster",
    "VaultPki",
];

test.each(Object.keys(ARGUMENTS))(
    "%s stores no key, password or token in plaintext",
    async (kind) => {
        const hideSecrets = (_key: string, value: unknown) =>
            pulumi.runtime.isRpcSecret(value) ? "" : value;
        const properties = (await deployComponent(kind)).flatMap(({ name, inputs, outputs }) =>
            [...Object.entries(inputs), ...Object.entries(outputs)].map(([key, value]) => ({
                path: `${name}.${key}`,
                value,
            })),
        );
        expect(
            properties
                .filter((each) => SECRET.test(JSON.stringify(each, hideSecrets)))
                .map(({ path }) => path),
        ).toEqual([]);
        withAdvice(`WITH_SECRETS in ${__filename} must list ${kind} only if it stores a secret.`, () => {
            expect(SECRET.test(JSON.stringify(properties))).toBe(WITH_SECRETS.includes(kind));
        });
    },
    60_000,
);

test.each([
    ["FederatedCredentials", "access"],
    ["HsmCluster", "access"],
    ["SshCertificates", "access"],
    ["SshKeyRotation", "access"],
    ["VaultAccess", "access"],
    ["VaultCluster", "access"],
])(
    "%s has a protected %s that waits for other children",
    async (kind, suffix) => {
        const child = (await deployComponent(kind)).find(({ name }) => name === `main-${suffix}`);
        expect(child?.isProtected).toBe(true);
        const throughInputs = Object.values(child?.propertyDependencies ?? {}).flat();
        expect(child?.dependencies?.filter((urn) => !throughInputs.includes(urn)).length).toBeGreaterThan(0);
    },
    60_000,
);
