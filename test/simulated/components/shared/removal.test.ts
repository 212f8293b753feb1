/** Deploys each component's smallest program as two stacks, and then loses it. A new component needs its answers here. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { afterAll, beforeAll, describe, expect, jest, test } from "@jest/globals";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { COMPONENTS } from "../../../../provider/catalogue";
import { ANCHOR_TYPE } from "../../../../provider/engine/engine-names";
import { deploy, type TestStack } from "../../../../sdk/testing";
import { withAdvice } from "../../../support/shared/advice";
import { getAnchorName } from "../../../support/shared/components/anchor";
import { withOutputs } from "../../../support/shared/ordinary/positions";
import { simulate, type State } from "../../../support/shared/ordinary/simulate";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf } from "../../../unit/components/shared/declare";
import { programs, type Bag } from "../../../unit/components/shared/programs";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { createSubjects, type Subject } from "./ordinary-subjects";

interface Answer {
    /** The optional arguments that the component's smallest program needs. */
    readonly needs?: string;
    /**
     * The types of children whose name is the same in every stack, by what keeps the second stack from the first's
     * object. The providers for AWS and Kubernetes refuse a name that is taken. Vault would overwrite, so a preview asks
     * it first. Other children are within such an object.
     */
    readonly shared?: Partial<Record<"providerRefuses" | "previewRefuses" | "within", string>>;
}

const ANSWERS: Readonly<Record<string, Answer>> = {
    AccountMfa: {},
    CertIssuers: {
        needs: "vault",
        shared: { providerRefuses: "ClusterIssuer Release Role RoleBinding ServiceAccount" },
    },
    DevelopmentVault: {
        shared: {
            providerRefuses: "Group Secret",
            within: "BackendConfigCluster LifecycleHook Mount Policy SecretBackendRole",
        },
    },
    FederatedCredentials: { needs: "oidc", shared: { providerRefuses: "Role" } },
    GatewayTls: { needs: "gatewayClassName issuer", shared: { providerRefuses: "Certificate Gateway" } },
    HsmCluster: {},
    OfflineAuthority: { needs: "organization country" },
    ProductionVault: { needs: "subnetIds shareHolders" },
    SshCertificates: { needs: "callers vpc" },
    SshKeyRotation: { needs: "vpc" },
    TrustBundle: { shared: { providerRefuses: "Bundle" } },
    VaultAccess: {
        needs: "workloads",
        shared: { previewRefuses: "AuthBackend", within: "AuthBackendRole Endpoint" },
    },
    VaultBackup: {
        needs: "oidcProviderArn region",
        shared: {
            providerRefuses: "Bucket ConfigMap CronJob ExternalSecret ServiceAccount",
            within: `BucketLifecycleConfiguration BucketOwnershipControls BucketPolicy BucketPublicAccessBlock
                BucketServerSideEncryptionConfiguration BucketVersioning`,
        },
    },
    VaultCluster: {
        needs: "subnets vpcId image",
        shared: { providerRefuses: "Group Secret", within: "LifecycleHook" },
    },
    VaultMonitoring: { shared: { providerRefuses: "ConfigMap PrometheusRule" } },
    VaultPki: {
        needs: "certManager",
        shared: {
            previewRefuses: "AuthBackend AuthBackendRole Mount Policy",
            within: "AuthBackendRoleSecretId BackendConfigCluster SecretBackendRole",
        },
    },
};

/** The default keys take seconds to generate. */
const EC = { keyAlgorithm: "EC-P256" };
const QUICK_KEYS: Readonly<Record<string, Bag>> = { AccountMfa: { authority: EC, clients: { ada: EC } } };

const REFUSAL = getAnchorName("example");
const PAGE = readFileSync("docs/operate/stacks.md", "utf8");
const NAME_INPUTS = ["name", "bucket", "path", "roleName", "customKeyStoreName", "metadata"];

let all: Readonly<Record<string, readonly Bag[]>>;
let subjects: Readonly<Record<string, Subject>>;
beforeAll(async () => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    [all, subjects] = [programs(await tlsFiles()), await createSubjects()];
}, 60_000);
afterAll(removeMaterial);
afterAll(() => void jest.restoreAllMocks());

/** What is left of a program after a bad merge. */
const rest = () => new pulumi.ComponentResource("team:index:Other", "other");

/** Lists what a service knows each child by, with the child's type. */
function listNames({ resources }: TestStack): readonly (readonly [string, string])[] {
    return resources.flatMap(({ type, inputs }) =>
        NAME_INPUTS.filter(
            (input) => /^(aws|vault|kubernetes):/.test(type) && inputs[input] !== undefined,
        ).map((input) => [type.split(":").at(-1) ?? "", JSON.stringify(inputs[input])] as const),
    );
}

/** Lists the conditions by which a stack's policies choose machines. */
function listSelectors({ resources }: TestStack): readonly string[] {
    const policies = resources.flatMap(({ inputs }) =>
        typeof inputs.policy === "string" ? inputs.policy : [],
    );
    return policies.flatMap((policy) => policy.match(/"(ssm|ec2|aws):resourceTag\/[^}]*/gi) ?? []);
}

/** Lists what Pulumi deletes although it has refused to delete the anchors, as it does without a preview. */
function listUnanchored(state: State): readonly string[] {
    const spared = new Set<string>();
    const spare = (urn: string | undefined): void => {
        if (urn === undefined || spared.has(urn)) return;
        spared.add(urn);
        const { dependencies = [], parent } = state.get(urn) ?? {};
        for (const each of [...dependencies, parent]) spare(each);
    };
    for (const { urn, name } of state.values()) if (name === REFUSAL) spare(urn);
    return [...state.values()]
        .filter(({ urn, isRead }) => !spared.has(urn) && !isRead)
        .map(({ name }) => name);
}

describe.each([...COMPONENTS.keys()])("%s", (kind) => {
    const row = new RegExp(`^\\| \`${kind}\` +\\| (yes|no) +\\| \\w`, "m").exec(PAGE)?.[1];
    const answer = (): Answer => ANSWERS[kind] ?? assert.fail(`Add ${kind} to ANSWERS in ${__filename}.`);
    const smallest = (more: Bag = {}) => {
        const isNeeded = (name: string) =>
            ARGUMENTS[kind]?.[name]?.required ?? answer().needs?.split(" ").includes(name);
        const args = Object.entries(all[kind]?.[0] ?? {}).filter(([name]) => isNeeded(name));
        return () =>
            new (classOf(kind))("example", { ...Object.fromEntries(args), ...QUICK_KEYS[kind], ...more }, {});
    };

    test("as two stacks shares no machine and no object, and is only removed on purpose", async () => {
        assert.ok(row, `Add ${kind} to the table "Remove a component" in docs/operate/stacks.md.`);
        const staging = await deploy(smallest(), { stack: "staging" });
        const production = await deploy(smallest(), { stack: "production" });

        expect(listSelectors(staging).filter((each) => listSelectors(production).includes(each))).toEqual([]);
        const others = listNames(production).map(String);
        const shared = listNames(staging).flatMap((name) => (others.includes(String(name)) ? name[0] : []));
        withAdvice(
            `Make these names differ between stacks, or list their types under ${kind}.shared in ANSWERS of ${__filename}.`,
            () => {
                expect(new Set(shared)).toEqual(
                    new Set(Object.values(answer().shared ?? {}).flatMap((types) => types.split(/\s+/))),
                );
            },
        );

        if (row === "yes") {
            await expect(production.preview(rest)).rejects.toThrow(REFUSAL);
            await expect(production.update(rest)).rejects.toThrow(REFUSAL);
            const { changes } = await production.preview(smallest({ deletionProtection: false }));
            expect(changes.filter(({ operation }) => operation !== "update")).toEqual([]);
            await production.update(smallest({ deletionProtection: false }));
        }
        await production.update(rest);
        expect(production.resources.filter(({ name }) => name.startsWith("example"))).toEqual([]);
    }, 120_000);

    if (row === "yes")
        test("keeps every child if the removal has no preview, whatever its arguments", async () => {
            const { programs: larger = [], options } = subjects[kind] ?? {};
            for (const args of larger) {
                const declare = () => new (classOf(kind))("example", withOutputs(args) as Bag, {});
                const { state, refusal } = await simulate(new Map(), declare, options);
                expect(refusal).toBeUndefined();
                expect([...state.values()].map(({ type }) => type)).toContain(ANCHOR_TYPE);
                expect(listUnanchored(state)).toEqual([]);
            }
        }, 120_000);
});
