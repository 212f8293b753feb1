/** The AWS CLI as programs of a test call it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "mocha";
import { createCondaEnvironment } from "../../../tools/services/shared/conda";
import { ensureCached } from "../../../tools/services/shared/program-cache";
import { installPythonPackage, type PythonEnvironment } from "../../../tools/services/shared/python";
import { foundOrSkip } from "../shared/skip";

const VERSION = "1.46.3";
const VERSION_2 = "2.36.47";

/** A Python that has version 2 of the AWS CLI, which PyPI lacks; or the reason why it is missing. */
export async function findAwsCli2(): Promise<{ readonly python: string } | { readonly missing: string }> {
    const cached = await ensureCached(`awscli-${VERSION_2}`, "conda/bin/python", (staging) =>
        createCondaEnvironment({ name: "awscli", version: VERSION_2 }, join(staging, "conda")),
    );
    return "why" in cached ? { missing: cached.why } : { python: cached.path };
}

/** A Python that has the AWS CLI, and botocore with it; or the reason why it is missing. */
export function findAwsCli(): Promise<PythonEnvironment> {
    return installPythonPackage("awscli", VERSION);
}

/** Puts `aws` into the folder, for PATH; where it cannot be had, what the hook is for is skipped. */
export async function putAwsCli(hook: Context, directory: string): Promise<void> {
    foundOrSkip(hook, await awsCliIn(directory));
}

/** The path of an `aws` in the folder; or the reason why it is missing. */
export async function awsCliIn(
    directory: string,
): Promise<{ readonly path: string } | { readonly missing: string }> {
    const found = await findAwsCli();
    if ("missing" in found) return found;
    mkdirSync(directory, { recursive: true });
    const path = join(directory, "aws");
    // Where it is kept is not where it was installed, so that its own launcher leads nowhere.
    writeFileSync(path, `#!/bin/sh\nexec "${found.python}" -m awscli "$@"\n`, { mode: 0o755 });
    return { path };
}
