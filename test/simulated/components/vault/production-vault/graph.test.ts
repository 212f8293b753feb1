/** In a refused `destroy`, Pulumi 3.256 walks every path from each protected resource through its dependencies. */
import { afterEach, jest, test, expect } from "@jest/globals";
import { memoize } from "../../../../../provider/shared/memo";
import { deploy } from "../../../../../sdk/testing";
import { Run } from "../../../../../sdk/testing/run";
import { runPulumiProgram } from "../../../../../tools/quickstart/program";
import { createExampleFiles, EXAMPLE_CONFIG } from "../../../../support/shared/releases/vault-example";
import { writeFiles } from "../../../../support/vault/production-files";
import { useTemporaryFolders } from "../../../../unit/cleanup";

const createFolder = useTemporaryFolders();
afterEach(() => void jest.restoreAllMocks());

async function deployExample(groupCount: number) {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    const folder = createFolder();
    writeFiles(folder, await createExampleFiles());
    const groups = Array.from(
        { length: groupCount },
        (_, index) => [`team${index}`, { policies: ["reader"] }] as const,
    );
    const people = { ...EXAMPLE_CONFIG.people, groups: Object.fromEntries(groups) };
    const addAppRole = (source: string) =>
        source.replace(
            "issuer: { workloads",
            'issuer: { certManager: { boundCidrs: ["10.0.0.0/16"] }, workloads',
        );
    const runs = jest.spyOn(Run.prototype, "listSteps");
    await deploy(() => runPulumiProgram("examples/vault/index.ts", addAppRole), {
        config: { ...EXAMPLE_CONFIG, people, folder },
    });
    return [...(runs.mock.instances.at(-1) as unknown as Run).resources.values()];
}

test("the example with twelve groups has few paths, and its sign-in still comes after the cluster and the issuer", async () => {
    const resources = await deployExample(12);
    const walk: (urn: string) => { paths: number; reached: Set<string> } = memoize((urn: string) => {
        const {
            dependencies = [],
            propertyDependencies = {},
            provider = "",
        } = resources.find((each) => each.urn === urn) ?? {};
        const edges = [
            ...dependencies,
            ...Object.values(propertyDependencies).flat(),
            provider.replace(/::[^:]*$/, ""),
        ];
        const below = edges.filter(Boolean).map((edge) => walk(edge));
        return {
            paths: below.reduce((sum, { paths }) => sum + paths, 1),
            reached: new Set([urn, ...below.flatMap(({ reached }) => [...reached])]),
        };
    });
    // The Gateway comes after all the rest, on five paths.
    for (const { urn } of resources.filter(({ isProtected }) => isProtected))
        expect(walk(urn).paths).toBeLessThan(urn.includes(":GatewayTls$") ? 2_500_000 : 750_000);

    const { reached } = walk(resources.find(({ name }) => name.endsWith("-auth-jwt-eks"))?.urn ?? "");
    const earlier = resources.filter(({ urn, isCustom }) => isCustom && /:Vault(Cluster|Pki)\$/.test(urn));
    expect(earlier.length).toBeGreaterThan(60);
    expect(earlier.filter(({ urn }) => !reached.has(urn)).map(({ name }) => name)).toEqual([]);
}, 120_000);
