/** Every component deploys under the package's mocks, and none crashes under Pulumi's usual ones. */
import { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { afterAll, afterEach, beforeEach, describe, expect, it, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { SshCertificates, SshKeyRotation } from "../../../../sdk/aws";
import { HsmCluster } from "../../../../sdk/cloudhsm";
import { createMocks, deploy, preview, type Caller, type Program } from "../../../../sdk/testing";
import { withLocalStorage } from "../../../../sdk/testing/sdk-internals";
import { OfflineAuthority, VaultCluster, VaultInitialization, VaultPki } from "../../../../sdk/vault";
import { currentAuthority } from "../../../support/pki/certificates";
import { clusterArgs, SERVER_NAME, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { ceremony, LEAST as LEAST_HSM } from "../../../unit/components/cloudhsm/hsm-cluster/fixture";
import { classOf } from "../../../unit/components/shared/declare";
import { programs, programsWithMaps } from "../../../unit/components/shared/programs";
import { LEAST, material, removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { ECHO, runUnderEcho } from "./echo";
import { loadReferenceProgram, REFERENCE_PROGRAMS } from "./reference-programs";

const LIMIT = 120_000;

function declareDevelopmentAuthority(): OfflineAuthority {
    const args = { intermediate: {}, server: { dnsNames: [SERVER_NAME] } };
    return new OfflineAuthority("ca", { mode: "development", ...args });
}

/** Deploys a development authority, and returns its certificates. */
async function issueCertificates() {
    const { outputs } = await deploy(() => declareDevelopmentAuthority().files);
    const read = (file: string): string => String(outputs[`${file}.pem`]);
    return { root: read("root-ca"), intermediate: read("intermediate-ca"), server: read("vault") };
}

function declareSignedVault(signed: Awaited<ReturnType<typeof issueCertificates>>) {
    const authority = new OfflineAuthority("ca", {
        organization: "Example",
        country: "FR",
        intermediate: { privateKeyFile: { path: "intermediate-ca-key.pem", passphraseVariable: "NOT_SET" } },
        server: { dnsNames: [SERVER_NAME] },
        signed,
    });
    authority.whenSigned((_files, tls) => new VaultCluster("vault", clusterArgs(tls)));
}

type LoadProgram = () => Program | Promise<Program>;

/** The later stages and other modes that the reference's programs do not reach. */
const OTHER_PROGRAMS: Readonly<Record<string, LoadProgram>> = {
    "a cluster with a development authority": () => () => {
        declareDevelopmentAuthority().whenSigned(
            (_files, tls) => new VaultCluster("vault", clusterArgs(tls)),
        );
    },
    "a cluster with certificates for the real stack's keys": async () => {
        const signed = await issueCertificates();
        return () => {
            declareSignedVault(signed);
        };
    },
    "a signed issuer": () => {
        const { tiers, csr } = material();
        const signed = { issuer: tiers.signIssuer(csr), intermediate: tiers.intermediate, root: tiers.root };
        return () => ({
            path: new VaultPki("pki", { ...LEAST, signed, snapshot: LEAST.certManager, drill: {} })
                .issuerPath,
        });
    },
    "an active HSM cluster": () => {
        const { cluster, issuer } = ceremony();
        const customKeyStore = { password: pulumi.secret("purplemonkey53") };
        const args = {
            ...LEAST_HSM,
            signed: { cluster, authority: issuer },
            activated: true,
            customKeyStore,
        };
        return () => ({ addresses: new HsmCluster("keys", args).hsmAddresses });
    },
    "SSH authorities in Vault": () => () => ({
        keys: new SshCertificates("ssh", {
            authorities: ["2026"],
            principals: ["ops"],
            vault: {},
            vpc: { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] },
        }).publicKeys,
    }),
};

async function loadProgram(name: string): Promise<Program> {
    return OTHER_PROGRAMS[name]?.() ?? loadReferenceProgram(name);
}

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterAll(removeMaterial);
afterEach(() => void jest.restoreAllMocks());

describe.each([...REFERENCE_PROGRAMS, ...Object.keys(OTHER_PROGRAMS)])("%s", (name) => {
    it(
        "deploys what its preview plans, with complete inputs, and again without a change",
        async () => {
            const program = await loadProgram(name);
            const { changes } = await preview(program);
            const stack = await deploy(program);
            const describeResources = () =>
                Object.fromEntries(
                    stack.resources.map((each) => [`${each.type} ${each.name}`, JSON.stringify(each.inputs)]),
                );
            const first = describeResources();
            expect(changes.length).toBeGreaterThan(1);
            expect(
                changes.filter(
                    (each) => each.operation !== "create" || !(`${each.type} ${each.name}` in first),
                ),
            ).toEqual([]);
            expect((await stack.preview(program)).changes).toEqual([]);
            // The snapshot job's source code has the word in it.
            const incomplete = Object.entries(first).filter(
                ([key, inputs]) =>
                    !key.includes(":ConfigMap") && /undefined|[[,]null|04da6b54-80e4/.test(inputs),
            );
            expect(incomplete).toEqual([]);
            expect(Object.values(stack.outputs)).not.toContain(undefined);
            const { outputs } = stack;
            await stack.update(program, { mocks: ECHO });
            expect(Object.keys(describeResources()).sort()).toEqual(Object.keys(first).sort());
            expect(stack.outputs).toEqual(outputs);
            expect(existsSync("intermediate-ca-key.pem")).toBe(false);
        },
        LIMIT,
    );

    it("runs under Pulumi's usual mocks", async () => runUnderEcho(await loadProgram(name)), LIMIT);
});

it(
    "runs components with their optional parts under both kinds of mocks",
    async () => {
        const tls = await tlsFiles();
        for (const [kind, args] of Object.entries(programsWithMaps(tls)))
            await runUnderEcho(() => new (classOf(kind))("main", args, {}));
        for (const [kind, list] of Object.entries(programs(tls)))
            for (const args of list) {
                const program = () => new (classOf(kind))("main", args, {});
                await runUnderEcho(program);
                expect((await deploy(program, { mocks: ECHO })).resources.length).toBeGreaterThan(2);
            }
    },
    LIMIT,
);

const ROLE = "arn:aws:iam::123456789012:role";

it.each<[string, string, Caller, Caller]>([
    ["federated-credentials", "keycloak", { role: "deployer" }, { role: "admin" }],
    ["hsm-cluster", "keys", { securityGroup: "sg-0123456789abcdef0" }, { securityGroup: "sg-0f" }],
    ["ssh-certificates", "cluster", { principal: "ec2-user", authority: "2026" }, { principal: "root" }],
    ["ssh-key-rotation", "cluster", { caller: `${ROLE}/cluster-master` }, { caller: `${ROLE}/other` }],
    ["vault-cluster", "vault", { address: "10.0.4.7" }, { address: "10.1.4.7" }],
    [
        "vault-cluster",
        "vault",
        { address: "10.0.4.7", securityGroup: "sg-0f" },
        { address: "10.1.4.7", securityGroup: "sg-0f" },
    ],
    [
        "ssh-certificates",
        "cluster",
        { principal: "ec2-user", address: "10.0.4.7" },
        { principal: "root", address: "10.0.4.7" },
    ],
    ["vault-pki", "example", { appRole: "cert-manager", address: "10.0.4.7" }, { address: "10.1.4.7" }],
])("tells who gets in at %s", async (file, component, insider, outsider) => {
    const stack = await deploy(await loadReferenceProgram(`${file}.ts`));
    expect([insider, outsider].map((caller) => stack.admits(component, caller))).toEqual([true, false]);
});

it.each(["10.0.0.0/16", "10.0.*", "*"])(
    "follows the SSH key's from= with %s and an exclusion",
    async (from) => {
        const keyOptions = `restrict,from="!10.0.9.0/24,${from}"`;
        const args = { user: "ops", address: "public", keyOptions } as const;
        const stack = await deploy(() => new SshKeyRotation("ssh", args));
        const addresses = ["10.0.4.7", "10.0.9.7"];
        expect(addresses.map((address) => stack.admits("ssh", { address }))).toEqual([true, false]);
    },
);

it("issues a development authority's real chain", async () => {
    const { server, intermediate } = await issueCertificates();
    expect(new X509Certificate(server).checkHost(SERVER_NAME)).toBe(SERVER_NAME);
    expect(new X509Certificate(server).verify(new X509Certificate(intermediate).publicKey)).toBe(true);
});

it("still validates signed certificates", async () => {
    const signed = { ...(await issueCertificates()), root: (await currentAuthority()).certificatePem };
    const program = () => {
        declareSignedVault(signed);
    };
    await expect(deploy(program)).rejects.toThrow("signed.");
});

it("keeps a resource's gate apart from a component with a similar name, under createMocks", async () => {
    const { certificatePem: authorityPem } = await currentAuthority("Administrators");
    const deployment = await withLocalStorage(async () => {
        const mocks = createMocks();
        await pulumi.runtime.setMocks(mocks);
        await mocks.resolve(new VaultPki("example", LEAST).urn);
        new VaultInitialization("example-vault", {
            address: "https://vault.invalid:8200",
            secretsManager: { prefix: "vault/shares", region: "eu-west-3" },
            administrators: [{ name: "ada", authorityPem, commonNames: ["ada"] }],
        });
        return mocks.finish();
    });
    expect(deployment.admits("example-vault", { subject: "ada" })).toBe(true);
    expect(deployment.admits("example", { appRole: "cert-manager" })).toBe(true);
});

it("refuses to replace all of Vault's administrators, without a server", async () => {
    const authority = await currentAuthority("Administrators");
    const program = (name: string) => () =>
        new VaultInitialization("vault", {
            address: "https://vault.invalid:8200",
            secretsManager: { prefix: "vault/shares", region: "eu-west-3" },
            administrators: [{ name, authorityPem: authority.certificatePem, commonNames: [name] }],
        });
    const stack = await deploy(program("ada"));
    await expect(stack.preview(program("grace"))).rejects.toThrow("would lock out");
    await expect(stack.update(program("grace"))).rejects.toThrow("would lock out");
    expect(["ada", "grace"].map((subject) => stack.admits("vault", { subject }))).toEqual([true, false]);
});
