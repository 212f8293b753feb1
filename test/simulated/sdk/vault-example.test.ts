/** examples/vault with the changes that the manual asks for, under the package's mocks. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { deploy } from "../../../sdk/testing";
import { runPulumiProgram } from "../../../tools/quickstart/program";
import { shellBlocks } from "../../support/shared/pages";
import { createExampleFiles, EXAMPLE_CONFIG } from "../../support/shared/releases/vault-example";
import { addToCluster, EDITS, setClients, type Edit } from "../../support/vault/rehearsal/edits";

const LIMIT = 120_000;
let folder: string;

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    folder = mkdtempSync(join(tmpdir(), "portcullis-example-"));
});
afterEach(() => {
    jest.restoreAllMocks();
    rmSync(folder, { recursive: true });
});

/** The first run already checks the arguments of all parts. */
function deployFirstRun([from, to]: Edit) {
    const edit = (source: string): string => {
        expect(source.split(from)).toHaveLength(2);
        return source.replace(from, to);
    };
    return deploy(() => runPulumiProgram("examples/vault/index.ts", edit), {
        // HashiCorp's Vault takes no seal plugin.
        config: { ...EXAMPLE_CONFIG, binary: { ...EXAMPLE_CONFIG.binary, sealPlugin: undefined }, folder },
    });
}

test.each(Object.entries({ ...EDITS, setClients: setClients(["10.0.0.0/17"]) }))(
    "the rehearsal's edit %s fits the example",
    async (_name, edit) => {
        const { resources } = await deployFirstRun(edit);
        expect(resources.filter(({ type }) => type.endsWith(":CertificateRequest"))).toHaveLength(2);
    },
    LIMIT,
);

test(
    "an edit of the wrong part fails in the first run",
    async () => {
        await expect(deployFirstRun(addToCluster("generation: 2"))).rejects.toThrow("cluster.generation");
    },
    LIMIT,
);

test(
    "the guide's commands remove Kubernetes, and leave the issuer, the audit log and the alarms",
    async () => {
        cpSync("examples/vault", folder, { recursive: true });
        symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
        for (const [name, text] of Object.entries(await createExampleFiles()))
            writeFileSync(join(folder, name), text);
        execFileSync(
            "sh",
            ["-ec", shellBlocks("docs/reference/topics/vault-on-aws.md", "Without Kubernetes").join("")],
            {
                cwd: folder,
            },
        );

        const { people: _people, ...config } = { ...EXAMPLE_CONFIG, folder };
        const { resources } = await deploy(() => runPulumiProgram(join(folder, "index.ts")), { config });
        const types = resources.map(({ type }) => type);
        expect(types.filter((type) => /^(kubernetes|vault:jwt)/.test(type))).toEqual([]);
        expect(types.map((type) => type.split(":").at(-1))).toEqual(
            expect.arrayContaining([
                "SecretBackendIntermediateSetSigned",
                "LogGroup",
                "MetricAlarm",
                "ReplicaKey",
            ]),
        );
    },
    LIMIT,
);
