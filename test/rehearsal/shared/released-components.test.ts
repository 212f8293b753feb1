/** One of every component, deployed by each release's own code on the simulated engine, and previewed by today's. */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "mocha";
import { OPENING } from "../../support/shared/deployment";
import { simulate, type RunOptions } from "../../support/shared/ordinary/simulate";
import { describeSteps } from "../../support/shared/ordinary/rules";
import { installRelease } from "../../support/shared/releases/released-package";
import { releasesWith } from "../../support/shared/releases/releases";
import { foundOrSkip } from "../../support/shared/skip";
import { tlsFiles } from "../../support/vault/cluster/cluster-arguments";

function loadProgram(folder: string): () => void {
    // Each release's file exports this function.
    return (createRequire(__filename)(join(folder, "components.ts")) as { declareAll: () => void })
        .declareAll;
}

/** The programs have followed the upgrade steps, but the oldest releases need what those replace or remove. */
function readOwnProgram(release: string, folder: string): string {
    const text = readFileSync(join(folder, "components.ts"), "utf8");
    if (["0.2.0", "0.3.0"].includes(release))
        return text.replace("secure: { holder:", 'secure: { client: "osc-cli", holder:');
    if (release !== "0.1.0") return text;
    return text
        .replace("{ address, path:", "{ server: address, path:")
        .replace('image: "docker', 'server: "docker');
}

describe("the components of a release", function () {
    this.timeout(OPENING);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-released-components-"));
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    for (const { name, folder } of releasesWith("components.ts")) {
        it(`preview no replacement and no deletion: ${name}`, async function () {
            const { workDir } = foundOrSkip(this, await installRelease(name, join(directory, name)));
            cpSync(join(folder, "root.pem"), join(workDir, "root.pem"));
            writeFileSync(join(workDir, "components.ts"), readOwnProgram(name, folder));
            const { certificate, privateKey, authorities } = await tlsFiles();
            const [root, server] = [authorities, certificate].map((pem) => `${pem.trim()}\n`);
            const certificates = { root, intermediate: root, server };
            const options: RunOptions = {
                isMocked: true,
                outputs: ({ type }) =>
                    /^(aws|kubernetes):/.test(type)
                        ? undefined
                        : {
                              previous: [],
                              answered: {},
                              certificates,
                              certPem: certificate,
                              privateKeyPem: privateKey,
                              privateKeyPemPkcs8: privateKey,
                          },
            };
            const deployed = await simulate(new Map(), loadProgram(workDir), options);
            assert.equal(deployed.refusal, undefined);
            assert.ok(deployed.state.size > 150, `${deployed.state.size} resources`);

            const { steps, refusal, errors } = await simulate(deployed.state, loadProgram(folder), {
                ...options,
                // An SSH component keeps the tag that it finds in the state.
                isMocked: false,
                isPreview: true,
            });
            assert.deepEqual([refusal, errors], [undefined, []]);
            // Each release has its own program for VaultBackup's jobs, in a ConfigMap that is named after its digest.
            // Its service for the nodes is another version of a secret, which Secrets Manager keeps.
            const removed = steps.filter(
                ({ operation, resource }) =>
                    /replace|delete/.test(operation) &&
                    !["backup-program", "copied-program", "elsewhere-program"].includes(resource.name) &&
                    !(operation === "replace" && resource.name.endsWith("-service-version")),
            );
            assert.deepEqual(describeSteps(removed), []);
        });
    }
});
