// Bundles third-party libraries into dist/vendor/, so that users need not install them, and redirects imports there.
import { build, transform } from "esbuild";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { builtinModules, createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { dropZodLocales, toRelativePath } from "./bundle-common.mjs";
import { formatLicenses } from "./bundle-licenses.mjs";

const { dependencies, peerDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
/** The packages that are installed beside this one. No bundle contains them. */
export const DEPENDENCIES = Object.keys(dependencies);
/** Packages that only the Lambda functions load. Lambda's runtime provides them. */
const PROVIDED_BY_LAMBDA = ["@aws-sdk/client-ssm"];
/** Clients of AWS that are too large to ship in full. */
const PARTIAL_CLIENTS =
    /^@aws-sdk\/client-(auto-scaling|cloudhsm-v2|ec2|elastic-load-balancing-v2|iam|kms|sts)$/;
const runtimePackages = new Set([
    ...Object.keys({ ...dependencies, ...peerDependencies }),
    ...PROVIDED_BY_LAMBDA,
]);
/** The libraries to bundle. The esbuild plugins below add each library that they redirect. */
const importedLibraries = new Set();

function needsVendoring(specifier) {
    if (/^(\.|\/|node:)/.test(specifier) || builtinModules.includes(specifier)) return false;
    const [first, second] = specifier.split("/");
    return !runtimePackages.has(first.startsWith("@") ? `${first}/${second}` : first);
}

const getVendorFile = (library) => `dist/vendor/${library.replace("@", "").replaceAll("/", "-")}.js`;

/** Marks a library for bundling, and returns the relative path by which `importer` requires it in dist/. */
function registerImport(library, importer) {
    importedLibraries.add(library);
    const path = toRelativePath(dirname(join("dist", relative(".", importer))), getVendorFile(library));
    return path.startsWith(".") ? path : `./${path}`;
}

/** An esbuild plugin for the file-by-file build. It bundles nothing, and redirects libraries to dist/vendor/. */
export const redirectToVendor = {
    name: "redirect-to-vendor",
    setup({ onResolve }) {
        onResolve({ filter: /.*/ }, ({ path, importer, kind }) => {
            if (kind === "entry-point") return undefined;
            return { path: needsVendoring(path) ? registerImport(path, importer) : path, external: true };
        });
    },
};

/** Returns an esbuild plugin that makes the bundle `outfile` load `libraries` from dist/vendor/. */
export function useVendorFiles(outfile, libraries) {
    return {
        name: "use-vendor-files",
        setup({ onResolve }) {
            onResolve({ filter: /^[^./]/ }, ({ path }) =>
                libraries.includes(path)
                    ? { path: registerImport(path, relative("dist", outfile)), external: true }
                    : undefined,
            );
        },
    };
}

/**
 * Rewrites `import()` of vendor files and dependencies to `require`. `import()` is slower, misses the named exports of
 * vendor files, and fails in users' Jest tests.
 */
export function requireLibraries(text) {
    return text.replace(/\bimport\(\s*"([^"]+)"\)/g, (call, literal) => {
        // esbuild's `lineLimit` can break a line within a string.
        const path = literal.replaceAll("\\\n", "");
        const isLibrary = /^(\.\.?\/)+vendor\//.test(path) || DEPENDENCIES.includes(path);
        return isLibrary ? `Promise.resolve().then(() => require("${path}"))` : call;
    });
}

/** Of a partial client, exports its class, the paginators that the sources name, and the actions that they quote. */
function buildEntrySource(library, words) {
    const name = JSON.stringify(library);
    if (!PARTIAL_CLIENTS.test(library)) return `module.exports = require(${name});`;
    const used = Object.keys(createRequire(import.meta.url)(library)).filter((each) =>
        each.endsWith("Command")
            ? words.has(`"${each.slice(0, -"Command".length)}"`)
            : /^[A-Z].*Client$/.test(each) || (each.startsWith("paginate") && words.has(each)),
    );
    return `import { ${used} } from ${name}; export default { ${used} };`;
}

/** Bundles every library that the builds imported. Code that several libraries share goes into shared chunks. */
export async function bundleVendor(sourceFiles) {
    const words = new Set(
        sourceFiles.flatMap((file) => readFileSync(file, "utf8").match(/"\w+"|paginate\w+/g) ?? []),
    );
    const namespace = "library";
    const { outputFiles, metafile } = await build({
        entryPoints: [...importedLibraries].sort().map((library) => ({
            in: `${namespace}:${library}`,
            out: getVendorFile(library).replace(/\.js$/, ""),
        })),
        outdir: ".",
        chunkNames: "dist/vendor/shared/[hash]",
        bundle: true,
        // esbuild splits only ES modules into chunks. The loop below converts the output to CommonJS.
        splitting: true,
        format: "esm",
        write: false,
        minify: true,
        metafile: true,
        // The CommonJS builds of some libraries load files in ways that esbuild cannot follow.
        mainFields: ["module", "main"],
        // ssh2's native modules are optional.
        external: ["*.node", "cpu-features"],
        plugins: [
            dropZodLocales,
            {
                name: "libraries",
                setup({ onResolve, onLoad }) {
                    onResolve({ filter: /^library:/ }, ({ path }) => ({
                        path: path.slice(namespace.length + 1),
                        namespace,
                    }));
                    onLoad({ filter: /.*/, namespace }, ({ path }) => ({
                        contents: buildEntrySource(path, words),
                        resolveDir: ".",
                    }));
                },
            },
        ],
        platform: "node",
        target: "node26",
        legalComments: "none",
    });
    for (const { path, text } of outputFiles) {
        const file = toRelativePath(".", path);
        const { entryPoint, inputs } = metafile.outputs[file];
        const { code } = await transform(text, {
            format: "cjs",
            platform: "node",
            target: "node26",
            minify: true,
            // `import()` would see no named exports in the CommonJS output.
            supported: { "dynamic-import": false },
        });
        // The entry module of a library has only a default export, which is unwrapped here. esbuild also makes an entry
        // point of each lazily imported module, and those modules must keep their named exports.
        const isLibraryEntry = entryPoint?.startsWith(`${namespace}:`) === true;
        const unwrapDefault = isLibraryEntry ? "module.exports = module.exports.default;\n" : "";
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, `${code}${unwrapDefault}${formatLicenses(Object.keys(inputs))}`);
    }
}
