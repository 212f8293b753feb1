/** What `status --live` compares with after a refresh. test/rehearsal/shared/engine-options has the real engine. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { restoreDeclared } from "../../../../cli/status/live/declared";
import { parseDigests } from "../../../../components/shared/grants/digests";
import { parseStateDetails, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { parseAttempt } from "../../../../provider/shared/access/attempt";
import { exportResources } from "../../../../sdk/testing/state";
import { simulate, type State } from "../../../support/shared/ordinary/simulate";
import { runChecks } from "../../../support/status/findings";
import { declare, MAIN, useGates, withDeployRole, type Kind } from "../../components/shared/gates/programs";

useGates();

async function update(program: () => void, before: State = new Map()): Promise<State> {
    const { state, refusal, errors } = await simulate(before, program);
    expect([refusal, errors]).toEqual([undefined, []]);
    return state;
}

function exportState(state: State) {
    const resources = [...state.values()].map((each) => ({ ...each, custom: each.isCustom }));
    return parseStateDetails(JSON.stringify({ deployment: { resources } }), "state").state.resources;
}

/** Changes an output as a refresh does after a change by hand. */
const refresh = (resources: readonly ExportedResource[], type: RegExp, property: string) =>
    resources.map((each) =>
        type.test(each.type) ? { ...each, outputs: { ...each.outputs, [property]: "by hand" } } : each,
    );
const listOutputs = (resources: readonly ExportedResource[]) => resources.map(({ outputs }) => outputs);

describe("the values that the program has declared", () => {
    test.each<[Kind, RegExp, string]>([
        ["FederatedCredentials", /:Role$/, "assumeRolePolicy"],
        ["FederatedCredentials", /:Role$/, "permissionsBoundary"],
        ["FederatedCredentials", /:OpenIdConnectProvider$/, "clientIdLists"],
        ["HsmCluster", /IngressRule$/, "cidrIpv4"],
        ["VaultCluster", /IngressRule$/, "toPort"],
        ["SshKeyRotation", /:RolePolicy$/, "policy"],
        ["SshCertificates", /kms.*:Key$/, "policy"],
        ["VaultAccess", /:AuthBackendRole$/, "boundClaims"],
        ["VaultAccess", /:Group$/, "policies"],
        ["VaultPki", /:AuthBackendRole$/, "tokenBoundCidrs"],
        ["VaultPki", /:Policy$/, "policy"],
    ])("outlast a refresh of %s: %s, %s", async (kind, type, property) => {
        const deployed = exportState(await update(declare(kind)));
        const refreshed = refresh(deployed, type, property);
        expect(refreshed).not.toEqual(deployed);
        const { resources, findings, outdated } = restoreDeclared(refreshed);
        // Only the record has the digest.
        const restored = listOutputs(resources).map(({ caDigest: _digest, ...outputs }) => outputs);
        expect(restored).toEqual(listOutputs(deployed));
        expect([findings, outdated.size]).toEqual([[], 0]);
    });

    test("lack a property of a Vault role that an update has left in place", async () => {
        const byHand = exportState(await update(declare("VaultAccess"))).map((each) => {
            const grantValues = each.inputs?.grantValues;
            if (typeof grantValues !== "string")
                return { ...each, outputs: { ...each.outputs, tokenPeriod: 60 } };
            const inputs = { grantValues: grantValues.replaceAll('"tokenPeriod":null', '"tokenPeriod":60') };
            expect(inputs.grantValues).not.toBe(grantValues);
            return { ...each, inputs };
        });
        const roles = restoreDeclared(byHand).resources.filter(({ type }) =>
            type.endsWith(":AuthBackendRole"),
        );
        expect(new Set(roles.map(({ outputs }) => outputs.tokenPeriod))).toEqual(new Set([undefined]));
    });

    test("follow a change that leaves the record as it is", async () => {
        const first = await update(declare("FederatedCredentials"));
        const longer = declare("FederatedCredentials", withDeployRole({ maxSessionDuration: "2h" }));
        const { resources } = restoreDeclared(exportState(await update(longer, first)));
        expect(resources.find(({ name }) => name === "gate-deploy")?.outputs.maxSessionDuration).toBe(7_200);
    });

    test("outlast a refresh if they are so many that they are packed", async () => {
        const roles = Object.fromEntries(
            Array.from({ length: 180 }, (_none, index) => [`app-${index}`, { subjects: [MAIN] }]),
        );
        const first = await update(declare("FederatedCredentials", { roles, protect: [] }));
        const deployed = exportState(first);
        const findOutputs = (state: State, name: string) =>
            [...state.values()].find((each) => each.name === name)?.outputs ?? {};
        const attempt = findOutputs(first, "gate-attempt");
        const { grantValues } = deployed.find(({ name }) => name === "gate-access")?.inputs ?? {};
        expect([attempt.gates, grantValues]).toEqual(Array(2).fill(expect.stringMatching(/^deflate:/)));
        expect(parseAttempt(attempt)?.gates?.planned[0]?.entries).toHaveLength(180);
        const { resources } = restoreDeclared(refresh(deployed, /:Role$/, "assumeRolePolicy"));
        expect(listOutputs(resources)).toEqual(listOutputs(deployed));
        const digests: unknown = pulumi.runtime.unwrapRpcSecret(findOutputs(first, "gate").grantDigests);
        expect(digests).toMatch(/^deflate:/);
        expect(parseDigests(digests)).toHaveLength(181);
    });

    test("are those of the program if a change has not reached the grant", async () => {
        const first = await update(
            declare("FederatedCredentials", withDeployRole({ subjects: [MAIN, "repo:example/leaver:*"] })),
        );
        const transformations = [
            ({ props, opts }: pulumi.ResourceTransformationArgs) => ({
                props,
                opts: "assumeRolePolicy" in props ? { ...opts, ignoreChanges: ["assumeRolePolicy"] } : opts,
            }),
        ];
        const state = exportState(
            await update(declare("FederatedCredentials", {}, "gate", { transformations }), first),
        );
        const readTrust = (resources: readonly ExportedResource[]) =>
            resources.find(({ name }) => name === "gate-deploy")?.outputs.assumeRolePolicy;
        expect(readTrust(state)).toContain("leaver");
        expect(readTrust(restoreDeclared(state).resources)).not.toContain("leaver");
    });

    test("stay secret, and outlast a refresh in an export with secrets", async () => {
        const subjects = () => withDeployRole({ subjects: [MAIN, pulumi.secret("repo:example/hidden:*")] });
        const state = await update(declare("FederatedCredentials", subjects));
        const { inputs } = [...state.values()].find(({ name }) => name === "gate-access") ?? {};
        expect(inputs?.grantValues).toContain("gate-deploy");
        expect(inputs?.grantValues).not.toContain("hidden");
        expect(pulumi.runtime.isRpcSecret(inputs?.secretGrantValues)).toBe(true);
        const revealed = exportResources([...state.values()]).map((each) =>
            each.name === "gate-access"
                ? {
                      ...each,
                      inputs: {
                          ...inputs,
                          secretGrantValues: pulumi.runtime.unwrapRpcSecret(
                              inputs?.secretGrantValues,
                          ) as unknown,
                      },
                  }
                : each,
        );
        const { resources } = restoreDeclared(refresh(revealed, /:Role$/, "assumeRolePolicy"));
        expect(resources.find(({ name }) => name === "gate-deploy")?.outputs.assumeRolePolicy).toContain(
            "repo:example/hidden:*",
        );
    });
});

describe("the finding", () => {
    test("names a grant that a refresh has dropped", async () => {
        const state = exportState(await update(declare("FederatedCredentials")));
        const findings = await runChecks(
            state.filter(({ name }) => name !== "gate-deploy-all"),
            {},
        );
        expect(findings.get("gate drift")).toMatchObject({
            state: "attention",
            text: expect.stringMatching(/declared gate-deploy-all, but the state has lost it/),
        });
    });

    test("says what a record of 0.5.0 cannot tell", async () => {
        const state = exportState(await update(declare("FederatedCredentials")));
        const readUnchecked = async (resources: readonly ExportedResource[]) =>
            (await runChecks(resources, {})).get("gate drift")?.unchecked;
        expect(await readUnchecked(state)).toBeUndefined();
        expect(await readUnchecked(state.map((each) => ({ ...each, inputs: {} })))).toEqual([
            expect.stringContaining("a refresh has copied"),
        ]);
    });
});
