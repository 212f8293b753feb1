/** After a refresh has stored a change by hand, `status --live` still has the program's values, for every component. */
import assert from "node:assert/strict";
import { afterAll, beforeAll, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { restoreDeclared } from "../../../../cli/status/live/declared";
import { parseStateDetails, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { withOutputs } from "../../../support/shared/ordinary/positions";
import { simulate } from "../../../support/shared/ordinary/simulate";
import { classOf } from "../../../unit/components/shared/declare";
import type { Bag } from "../../../unit/components/shared/programs";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { createSubjects } from "../../components/shared/ordinary-subjects";

const PROPERTIES = ["assumeRolePolicy", "permissionsBoundary", "policy"];

let subjects: Awaited<ReturnType<typeof createSubjects>>;
beforeAll(async () => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    subjects = await createSubjects();
}, 60_000);
afterAll(removeMaterial);
afterAll(() => void jest.restoreAllMocks());

/** Returns the state as `pulumi stack export --show-secrets` has it. */
async function deploy(kind: string, args: Bag = {}, opts: pulumi.ComponentResourceOptions = {}) {
    const program = () => {
        new (classOf(kind))("example", withOutputs(args) as Bag, opts);
    };
    const { state, refusal } = await simulate(new Map(), program, subjects[kind]?.options);
    expect(refusal).toBeUndefined();
    const resources = [...state.values()].map((each) => ({ ...each, custom: each.isCustom }));
    const { isRpcSecret, unwrapRpcSecret, specialSigKey, specialSecretSig } = pulumi.runtime;
    const reveal = (_key: string, value: unknown): unknown => {
        if (pulumi.Resource.isInstance(value)) return "a reference";
        if (!isRpcSecret(value) || "plaintext" in Object(value)) return value;
        return {
            [specialSigKey]: specialSecretSig,
            plaintext: JSON.stringify(unwrapRpcSecret(value), reveal),
        };
    };
    const details = parseStateDetails(JSON.stringify({ deployment: { resources } }, reveal), "state");
    return { details, ...(details.revealed ?? { ...details.state, outputs: details.outputs }) };
}

const isInAws = ({ type, isExternal }: ExportedResource) => type.startsWith("aws:") && !isExternal;
const listValues = (resources: readonly ExportedResource[]) =>
    resources.filter(isInAws).map(({ name, outputs }) => [name, ...PROPERTIES.map((key) => outputs[key])]);

function refresh(resource: ExportedResource): ExportedResource {
    if (!isInAws(resource)) return resource;
    const changes = PROPERTIES.filter((key) => resource.outputs[key]).map((key) => [key, "by hand"] as const);
    return {
        ...resource,
        outputs: { ...resource.outputs, maxSessionDuration: 43_199, ...Object.fromEntries(changes) },
    };
}

test.each([
    "CertIssuers",
    "FederatedCredentials",
    "DevelopmentVault",
    "SshCertificates",
    "SshKeyRotation",
    "VaultBackup",
    "VaultCluster",
])(
    "%s",
    async (kind) => {
        let count = 0;
        for (const args of subjects[kind]?.programs ?? []) {
            const { resources, outputs } = await deploy(kind, args);
            const restored = restoreDeclared(resources.map(refresh), outputs);
            expect(listValues(restored.resources)).toEqual(listValues(resources));
            expect([restored.findings, restored.outdated.size]).toEqual([[], 0]);
            for (const role of restored.resources.filter(({ type }) => type === "aws:iam/role:Role")) {
                count += 1;
                expect(role.outputs.maxSessionDuration).not.toBe(43_199);
                const rest = resources.filter(({ urn }) => urn !== role.urn);
                expect(restoreDeclared(rest, outputs).findings).toMatchObject([
                    { state: "attention", text: expect.stringContaining(`declared ${role.name},`) },
                ]);
            }
        }
        expect(count).toBeGreaterThan(0);
    },
    120_000,
);

test("a policy is the one after the program's transformations, and stays secret", async () => {
    const transformations: pulumi.ResourceTransformation[] = [
        ({ type, props, opts }) =>
            type.endsWith(":RolePolicy")
                ? { props: { ...props, policy: pulumi.secret("hidden") }, opts }
                : undefined,
    ];
    const { details, resources, outputs } = await deploy("VaultBackup", subjects.VaultBackup?.programs[0], {
        transformations,
    });
    const findPolicy = (list: readonly ExportedResource[]) =>
        list.find(({ type }) => type.endsWith(":RolePolicy")) ?? assert.fail("No policy.");
    expect(findPolicy(restoreDeclared(resources.map(refresh), outputs).resources).outputs.policy).toBe(
        "hidden",
    );
    expect(JSON.stringify([...details.outputs])).not.toContain("hidden");
});

test("a component without a record says so if an earlier release has deployed it", async () => {
    const { resources, outputs } = await deploy("VaultBackup", subjects.VaultBackup?.programs[0]);
    const earlier = new Map([...outputs.keys()].map((urn) => [urn, {}]));
    expect([...restoreDeclared(resources, earlier).outdated]).toEqual(["example"]);
});
