/** examples/vault-development on the real engine, before its server is there and after it is gone. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { runPulumiProgram } from "../../../tools/quickstart/program";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { LateNode } from "../../support/vault/cluster/late-node";

const ROOT = resolve(__dirname, "..", "..", "..");
const EXAMPLE = join(ROOT, "examples", "vault-development", "index.ts");

describe("DevelopmentVault on the real engine", function () {
    this.timeout(240_000);
    this.bail(true);
    let directory = "";
    let node: LateNode | undefined;
    let stack: EngineStack;
    const inFolder = (): string => join(directory, "project", ".vault", "test", "dev-vault");

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await requireProviders(this, "tls", "vault");
        const openBao = foundOrSkip(this, await findOpenBao());
        directory = mkdtempSync(join(tmpdir(), "portcullis-development-vault-"));
        const { address } = (node = await LateNode.reserve(openBao, join(directory, "node")));
        // The node is on loopback instead of in a VPC, and the inline program does not run in a project's folder.
        const local = JSON.stringify({ address, folder: join(directory, "project", ".vault") }).slice(1, -1);
        const edit = (source: string): string =>
            source.replace('domains: ["apps.example.org"]', `${local}, domains: ["apps.example.org"]`);
        const cli = await findPulumi();
        const sha256 = createHash("sha256").update("an archive").digest("hex");
        stack = await openStack({
            project: "example",
            stack: "test",
            program: () => {
                node?.watchProgram();
                return Promise.resolve(runPulumiProgram(EXAMPLE, edit));
            },
            directory: join(directory, "stack"),
            workDir: ROOT,
            cli,
            plugins: await choosePlugins(["aws", "tls", "vault"], { cli, workDir: ROOT }),
            config: {
                "aws:region": "eu-west-3",
                "example:binary": JSON.stringify({ url: "s3://example-artifacts/bao.tar.gz", sha256 }),
            },
        });
    });

    after(async () => {
        await node?.end();
        if (directory !== "") rmSync(directory, { recursive: true, force: true });
    });

    it("previews the empty stack without a server, and writes no file", async () => {
        const { diagnostics, resources } = await stack.preview();
        const warnings = diagnostics.filter(({ severity }) => severity === "warning");
        assert.deepEqual(warnings, []);
        assert.ok(resources.some(({ type }) => type.endsWith(":SecretBackendIssuer")));
        assert.equal(existsSync(inFolder()), false);
    });

    it("is destroyed even if its node and its files are gone", async () => {
        await stack.up({ outputs: false });
        await node?.end();
        rmSync(inFolder(), { recursive: true });
        await stack.destroy();
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /urn:pulumi/);
    });
});
