// Bundles the type declarations into one file per exported subpath, with only the types that its exports need.
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { rollup } from "rollup";
import { dts } from "rollup-plugin-dts";
import { toRelativePath } from "./bundle-common.mjs";
import { recordLibraries } from "./bundle-licenses.mjs";

/** Modules that `sdk/index.ts` exports as namespaces. A namespace cannot be inlined, so each gets a separate file. */
const NAMESPACES = ["./outscale", "./pki"];
const externalNamespacesPlugin = {
    name: "namespaces",
    resolveId: (path) => (NAMESPACES.includes(path) ? { id: path, external: true } : undefined),
};

/** The folder in which tsc writes one declaration file per source file; see tsconfig.build.json. */
const TSC_OUTPUT = "dist/declarations";

export async function bundleTypes() {
    execFileSync(process.execPath, ["node_modules/@typescript/native/bin/tsc", "-p", "tsconfig.build.json"], {
        stdio: "inherit",
    });
    const { exports } = JSON.parse(readFileSync("package.json", "utf8"));
    const files = Object.values(exports).flatMap(({ types }) => (types === undefined ? [] : [types]));
    files.push(...NAMESPACES.map((path) => `dist/${join("sdk", path)}.d.ts`));
    const bundle = await rollup({
        input: Object.fromEntries(
            files.map((file) => {
                const name = toRelativePath("dist", file).replace(/\.d\.ts$/, "");
                return [name, join(TSC_OUTPUT, `${name}.d.ts`)];
            }),
        ),
        // Leave imports of packages as they are: bundle only relative and absolute paths.
        external: (id) => !id.startsWith(".") && !isAbsolute(id),
        plugins: [externalNamespacesPlugin, dts()],
        onLog(level, log, handle) {
            // This warning is expected: some classes deliberately extend a base class that is not exported.
            if (!log.message.includes("private shared type")) handle(level, log);
        },
    });
    recordLibraries(bundle.watchFiles.map((file) => toRelativePath(".", file)));
    await bundle.write({
        dir: "dist",
        entryFileNames: "[name].d.ts",
        chunkFileNames: "types/[name].ts",
    });
    rmSync(TSC_OUTPUT, { recursive: true });
}
