// Bundles each Lambda function into one file, with identical bytes on every machine.
import { bundleProgram } from "./bundle-common.mjs";

/** Bundles one of the functions in `workloads/ssh/functions/`. Paths are relative to the repository's root. */
export async function bundleFunction(name, outfile = `dist/workloads/ssh/functions/${name}.js`) {
    await bundleProgram(`workloads/ssh/functions/${name}.ts`, outfile, {
        // Lambda's runtime provides the AWS SDK's clients. ssh2's native modules are optional.
        external: ["@aws-sdk/client-*", "@aws-sdk/credential-*", "@smithy/*", "*.node", "cpu-features"],
        // Compile `import()` to `require`, because only `require` finds the SDK that Lambda's runtime provides.
        supported: { "dynamic-import": false },
    });
}
