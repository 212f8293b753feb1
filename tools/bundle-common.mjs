// Provides helpers for the build's esbuild bundles: plugins that shrink zod, and `bundleProgram`.
import { build } from "esbuild";
import { appendFileSync, readFileSync } from "node:fs";
import { dirname, relative } from "node:path";
import { formatLicenses } from "./bundle-licenses.mjs";

/** Returns a relative path with forward slashes, which bundlers and `require` use on Windows too. */
export const toRelativePath = (from, to) => relative(from, to).replaceAll("\\", "/");

/** An esbuild plugin that drops all of zod's fifty locales except English. */
export const dropZodLocales = {
    name: "only-english",
    setup({ onLoad }) {
        const contents = 'export { default as en } from "./en.js";';
        onLoad({ filter: /[\\/]zod[\\/]v4[\\/]locales[\\/]index\.c?js$/ }, ({ path }) => ({
            contents,
            resolveDir: dirname(path),
        }));
    },
};

/** An esbuild plugin that rewrites `import { z }` to `import * as z`, the only form that esbuild can tree-shake. */
export const treeShakeZod = {
    name: "only-used-zod",
    setup({ onLoad }) {
        onLoad({ filter: /\.ts$/ }, ({ path }) => ({
            contents: readFileSync(path, "utf8").replace(
                'import { z } from "zod"',
                'import * as z from "zod"',
            ),
            loader: "ts",
        }));
    },
};

/** Bundles a program and its dependencies into one minified file that needs only Node, and appends their licences. */
export async function bundleProgram(entry, outfile, options = {}) {
    const { metafile } = await build({
        entryPoints: [entry],
        outfile,
        allowOverwrite: true,
        bundle: true,
        minify: true,
        metafile: true,
        // Prefer each package's ES module build, which can be tree-shaken.
        mainFields: ["module", "main"],
        plugins: [dropZodLocales, treeShakeZod],
        format: "cjs",
        platform: "node",
        // These programs run in Lambda, in a job's image or on an offline machine, whose Node may be older than ours.
        target: "node22",
        sourcemap: false,
        legalComments: "none",
        ...options,
    });
    appendFileSync(outfile, formatLicenses(Object.keys(metafile.inputs)));
}
