/** What the package uses of Pulumi's internals works on the oldest and the newest supported SDK. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "mocha";
import { findSdk, SDK_VERSIONS } from "../../../tools/pulumi/install/sdk-versions";
import { OLDER_PULUMI } from "../../../tools/pulumi/install/version";
import { runProgram } from "../../../tools/pulumi/processes";
import { foundOrSkip } from "../../support/shared/skip";

const FOLDER = "./test/support/shared/sdk";

describe("Pulumi's SDK", function () {
    this.timeout(300_000);

    it("is tested from the start of the peer range", () => {
        assert.ok(
            readFileSync("package.json", "utf8").includes(`"@pulumi/pulumi": ">=${String(SDK_VERSIONS[0])} `),
        );
    });

    it("and its CLI are named in the manual by the oldest versions that tests run", () => {
        const nameVersion = (name: string, version = "") => `${name} ${version.replace(/\.0$/, "")} or later`;
        assert.ok(
            readFileSync("README.md", "utf8").includes(nameVersion("`@pulumi/pulumi`", SDK_VERSIONS[0])),
        );
        for (const page of ["README.md", "docs/start/install.md", "docs/start/languages.md"])
            assert.ok(readFileSync(page, "utf8").includes(nameVersion("Pulumi", OLDER_PULUMI.version)), page);
    });

    for (const version of SDK_VERSIONS) {
        it(`${version} finds a moved component, and refuses its lock-out`, async function () {
            const { folder } = foundOrSkip(this, await findSdk(version));
            const directory = mkdtempSync(join(tmpdir(), "portcullis-sdk-"));
            try {
                const args = [
                    "--require",
                    `${FOLDER}/use-sdk.cjs`,
                    "--require",
                    "tsx/cjs",
                    `${FOLDER}/scenario.ts`,
                    directory,
                ];
                const { stdout, stderr } = await runProgram(process.execPath, args, {
                    cwd: process.cwd(),
                    environment: { ...process.env, SDK_FOLDER: folder },
                    timeoutMs: 240_000,
                });
                assert.ok(stdout.includes(`passed on ${version}`), stdout + stderr);
            } finally {
                rmSync(directory, { recursive: true, force: true });
            }
        });
    }
});
