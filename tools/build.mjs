// Builds dist/. esbuild transpiles each source file separately; the libraries, a few programs and the type declarations
// are bundled. Python scripts and shell scripts are copied.
import { build } from "esbuild";
import {
    appendFileSync,
    chmodSync,
    existsSync,
    mkdirSync,
    readFileSync,
    readdirSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { dirname, join, posix, relative } from "node:path";
import { bundleProgram, dropZodLocales, treeShakeZod } from "./bundle-common.mjs";
import { bundleFunction } from "./bundle-function.mjs";
import { formatLicenses, recordLibraries, writeNotices } from "./bundle-licenses.mjs";
import { addNodeChecks } from "./bundle-node-check.mjs";
import {
    DEPENDENCIES,
    bundleVendor,
    useVendorFiles,
    redirectToVendor,
    requireLibraries,
} from "./bundle-vendor.mjs";

const { devDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
const quiet = process.argv.includes("--quiet");
const cliEntry = "dist/sdk/cli/main.js";
const servingBundle = "dist/sdk/serving.js";
const sourceFolders = [
    "provider",
    "workloads",
    "components",
    "policy",
    "sdk",
    "cli",
    "emulators",
    "generated",
];

const nodeOptions = { format: "cjs", platform: "node", target: "node26" };

/** Lists the files with this extension in the source folders. */
function listSources(extension) {
    return sourceFolders
        .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
        .filter((entry) => entry.isFile() && entry.name.endsWith(extension))
        .map((entry) => join(entry.parentPath, entry.name));
}

rmSync("dist", { recursive: true, force: true });
const startTime = performance.now();
const { outputFiles } = await build({
    entryPoints: listSources(".ts"),
    outdir: "dist",
    outbase: ".",
    // `bundle` is on only so that `redirectToVendor` can point library imports at dist/vendor/. Nothing is inlined.
    bundle: true,
    treeShaking: false,
    plugins: [redirectToVendor],
    write: false,
    ...nodeOptions,
});
for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, requireLibraries(text));
}
// A program uses few of the components that these entry points export, so each is loaded when it is first read. They
// still load provider/engine/classes/dynamic.ts at once, which must prepare the process before Pulumi starts.
for (const file of ["aws", "kubernetes", "vault"].map((name) => `dist/sdk/${name}.js`)) {
    let text = readFileSync(file, "utf8");
    for (const [line, name, call] of text.matchAll(/^var (\w+) = (require\("\.\.\/components\/.*"\));\n/gm))
        text = text.replace(line, "").replaceAll(`=> ${name}.`, `=> ${call}.`);
    writeFileSync(file, `${text}require("../provider/engine/classes/dynamic");\n`);
}
// Pulumi's provider process loads sdk/serving.ts in every run, so that module and its imports, including zod, are
// bundled into one file. Resolving 150 small files takes three times as long as reading the bundle.
const servingBuild = await build({
    entryPoints: ["sdk/serving.ts"],
    outfile: servingBundle,
    allowOverwrite: true,
    bundle: true,
    external: DEPENDENCIES,
    plugins: [
        dropZodLocales,
        treeShakeZod,
        // These stay out of the bundle: they are small, or are loaded only to sign or to deliver a secret.
        useVendorFiles(servingBundle, [
            "@peculiar/x509",
            "reflect-metadata",
            "ipaddr.js",
            "jsonc-parser",
            "@aws-sdk/client-s3",
            "@aws-sdk/client-secrets-manager",
            "@aws-sdk/credential-provider-ini",
        ]),
    ],
    ...nodeOptions,
    metafile: true,
    // Identifiers are not minified, so that stack traces stay readable.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 500,
});
const servingLicenses = formatLicenses(Object.keys(servingBuild.metafile.inputs));
writeFileSync(servingBundle, requireLibraries(readFileSync(servingBundle, "utf8")) + servingLicenses);
// These two programs run with nothing but Node. The snapshot job is loaded from a Kubernetes ConfigMap, which holds at
// most 1 MiB. The signing program is copied to an offline machine.
await bundleProgram("cli/vault/snapshot/standalone.ts", "dist/sdk/cli/snapshot/program.js");
await bundleProgram("cli/pki/sign/standalone.ts", "dist/sdk/cli/sign/program.js");
await bundleVendor(listSources(".ts"));
for (const lambdaName of ["rotation", "signer", "trust"]) await bundleFunction(lambdaName);
// AWS tools run `portcullis credentials` before each request, so the CLI must start fast. One small bundle prints a
// cached session, and a second one is loaded only to sign in. `import()` is compiled to `require`, because starting
// Node's ES module loader would take longer than the command itself. `using` is compiled too, because an older Node
// must parse the whole entry point before it can say that it is too old.
const cliOptions = { ...nodeOptions, supported: { "dynamic-import": false, using: false } };
// Users' `~/.aws/config` files name dist/sdk/cli/main.js, so the entry point must stay at that path. This plugin points
// what the entry point loads on demand at dist/cli/.
const cliFolderPlugin = {
    name: "from-cli-folder",
    setup({ onResolve }) {
        const filter =
            /^\.\/(?:status\/main|review\/main|commands|shared\/command-line|sign-in|help|actions)\.js$/;
        onResolve({ filter }, ({ path, resolveDir }) => ({
            path: posix.join("../..", relative(".", resolveDir).replaceAll("\\", "/"), path),
            external: true,
        }));
    },
};
const signInLibraries = ["@xmldom/xmldom", "openid-client"];
// `review` and `status` are bundled too, because loading their files took as long as their work on a large stack.
// Only `status --live` needs these libraries.
const liveLibraries = [
    ...Object.keys(devDependencies).filter((name) => name.startsWith("@aws-sdk/")),
    "@peculiar/x509",
    "reflect-metadata",
    "https-proxy-agent",
    "tar-stream",
];
for (const [entryPoint, outfile, libraries, plugins = []] of [
    ["cli/main.ts", cliEntry, signInLibraries, [cliFolderPlugin]],
    ["cli/aws/credentials/sign-in.ts", "dist/cli/aws/credentials/sign-in.js", signInLibraries],
    ["cli/review/main.ts", "dist/cli/review/main.js", []],
    ["cli/status/main.ts", "dist/cli/status/main.js", liveLibraries],
]) {
    const { metafile } = await build({
        entryPoints: [entryPoint],
        outfile,
        allowOverwrite: true,
        bundle: true,
        metafile: true,
        minify: true,
        external: DEPENDENCIES,
        mainFields: ["module", "main"],
        plugins: [...plugins, dropZodLocales, treeShakeZod, useVendorFiles(outfile, libraries)],
        legalComments: "none",
        ...cliOptions,
    });
    // A file that tree shaking removed completely needs no licence notice.
    const { inputs } = metafile.outputs[outfile];
    const bundledFiles = Object.keys(inputs).filter((file) => inputs[file].bytesInOutput > 0);
    appendFileSync(outfile, formatLicenses(bundledFiles));
}
addNodeChecks();
for (const file of [".py", ".sh"].flatMap(listSources)) {
    mkdirSync(dirname(join("dist", file)), { recursive: true });
    // Git leaves CRLF in files that were checked out before .gitattributes set their line ends.
    writeFileSync(join("dist", file), readFileSync(file, "utf8").replaceAll("\r\n", "\n"));
}
// Without its indentation, Pulumi's schema is much smaller.
writeFileSync(
    "dist/generated/schema.json",
    JSON.stringify(JSON.parse(readFileSync("generated/schema.json", "utf8"))),
);
// Emulated CloudHSM clusters that were created by version 0.1.0 still run `cloudhsm-cli` from this path.
mkdirSync("dist/emulators/cloudhsm-cli", { recursive: true });
writeFileSync("dist/emulators/cloudhsm-cli/main.js", 'require("../cloudhsm/main.js");\n');
// See provider/engine/installation/inline-host.ts.
const dynamicHost = "@pulumi/pulumi/cmd/dynamic-provider";
const fallbackHost = `dist/provider/engine/installation/fallback/${dynamicHost}`;
mkdirSync(fallbackHost, { recursive: true });
writeFileSync(`${fallbackHost}/index.js`, `require("${dynamicHost}");\n`);
if (existsSync(cliEntry)) chmodSync(cliEntry, 0o755);
// npm links commands at install time, before dist/ exists. This link makes `npx portcullis` work in a clone.
// Windows lets only administrators create links.
const commandLink = "node_modules/.bin/portcullis";
if (process.platform !== "win32" && existsSync("node_modules/.bin") && !existsSync(commandLink)) {
    rmSync(commandLink, { force: true });
    symlinkSync(join("..", "..", cliEntry), commandLink);
}
// `--quiet` skips the type declarations, which take longer than the rest and which quickstarts do not need.
if (!quiet) await (await import("./bundle-types.mjs")).bundleTypes();
// esbuild writes its own helper functions into the files that it builds.
recordLibraries(["node_modules/esbuild/package.json"]);
writeNotices();
if (!quiet) console.log(`built dist in ${((performance.now() - startTime) / 1000).toFixed(1)} s`);
