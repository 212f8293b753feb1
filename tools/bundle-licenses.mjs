// Checks the licence of each library that the build bundles, and writes the notices and the lists of versions.
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const PERMISSIVE_LICENSES = ["0BSD", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "ISC", "MIT", "Unlicense"];
/** Licences that apply to a part of a library, although its package.json does not name them. */
const UNDECLARED_LICENSES = new Map([["tldts", "MPL-2.0, for its copy of the Public Suffix List"]]);
const LICENSE_FILE = /^((un)?licen[cs]e|copying)/i;
const NOTICE_FILE = /notice|^copyright|^third.?party/i;
/** Matches a path up to its innermost package, and captures the package's name. */
const PACKAGE_FOLDER = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/;

const NOTICES_HEADER = `Third-party software in pulumi-portcullis

The files in dist/ contain code of the libraries below. Pass this file on with any copy of them, including the Lambda
functions, the snapshot program and the signing program. The dependencies in package.json are not listed: they are
installed separately, with their own licences.`;

/** Every library in a bundle so far, by its folder. */
const libraries = new Map();

const readText = (path) => readFileSync(path, "utf8");

function refuseLibrary(id, reason) {
    throw new Error(
        `${id} cannot be bundled: ${reason}. Move it, or the library that imports it, to "dependencies" in ` +
            "package.json. Programs that ship as one file cannot import it.",
    );
}

function readLibrary(folder, name) {
    const manifest = JSON.parse(readText(join(folder, "package.json")));
    const id = `${name}@${manifest.version}`;
    // `licenses` is npm's former field, which ssh2 still uses.
    const declared = manifest.license ?? manifest.licenses?.map(({ type }) => type).join(" AND ");
    const license = UNDECLARED_LICENSES.get(name) ?? declared ?? "unknown";
    if (!PERMISSIVE_LICENSES.includes(license))
        refuseLibrary(id, `its licence (${license}) is none of ${PERMISSIVE_LICENSES.join(", ")}`);
    const names = readdirSync(folder).sort();
    const readMatching = (pattern) =>
        names.filter((each) => pattern.test(each)).map((each) => readText(join(folder, each)));
    const texts = readMatching(LICENSE_FILE);
    if (texts.length === 0) {
        // Some of AWS's packages lack the file. Apache's terms name no copyright holder, so any copy of them will do.
        if (license !== "Apache-2.0") refuseLibrary(id, "it has no licence file");
        const ownLicense = readText(new URL("../LICENSE", import.meta.url));
        texts.push(ownLicense.split("APPENDIX:")[0]);
    }
    return {
        name,
        version: manifest.version,
        id,
        license,
        texts,
        notices: new Set(readMatching(NOTICE_FILE)),
    };
}

/** Names the packages that a library's own bundler put into a file, from the comments and source map that it left. */
function findInlinedPackages(file, text) {
    const comments = text.match(/^[ \t]*\/[/*].*node_modules\/\S+\.[cm]?[jt]s\b/gm) ?? [];
    const { sources = [] } = existsSync(`${file}.map`) ? JSON.parse(readText(`${file}.map`)) : {};
    return [...new Set([...comments, ...sources].flatMap((path) => PACKAGE_FOLDER.exec(path)?.[1] ?? []))];
}

/** Returns a file's copyright comments, which minifying removes. They can name holders that the licence file omits. */
function findCopyrightComments(text) {
    const comments = text.match(/^[ \t]*\/\*[^]*?\*\/|(?:^[ \t]*\/\/.*\r?\n)+/gm) ?? [];
    return comments.filter((comment) => /copyright|@license|@preserve|^\s*\/\*!/i.test(comment));
}

/**
 * Records the libraries that contain `files` for `writeNotices`, and returns them.
 * Throws for a library without a permissive licence, or with copies of others, whose versions are then unknown.
 */
export function recordLibraries(files) {
    const found = new Set();
    for (const file of files) {
        const [folder, name] = PACKAGE_FOLDER.exec(file) ?? [];
        if (folder === undefined) continue;
        if (!libraries.has(folder)) libraries.set(folder, readLibrary(folder, name));
        const library = libraries.get(folder);
        const text = readText(file);
        const inlined = findInlinedPackages(file, text);
        if (inlined.length > 0) refuseLibrary(library.id, `${file} contains copies of ${inlined.join(", ")}`);
        for (const comment of findCopyrightComments(text)) library.notices.add(comment);
        found.add(library);
    }
    return [...found];
}

/** Groups pairs of a label and a text by their text. Returns pairs of sorted labels and a text. */
function groupByText(pairs) {
    const groups = new Map();
    for (const [label, text] of pairs) groups.set(text, (groups.get(text) ?? new Set()).add(label));
    return [...groups].map(([text, labels]) => [[...labels].sort(), text]);
}

/**
 * Records the libraries that contain `files`, and returns the comment that ends their bundle. It only names the long
 * Apache licence. A change to its format makes users redeploy their Lambda functions and snapshot jobs.
 */
export function formatLicenses(files) {
    const pairs = recordLibraries(files).map(({ name, license, texts }) => [
        name,
        license === "Apache-2.0" ? license : texts[0],
    ]);
    const notices = groupByText(new Map(pairs)).map(
        ([names, text]) => `${names.join(", ")}:\n\n${text.trim().replaceAll("*/", "* /")}\n`,
    );
    return notices.length === 0 ? "" : `/*!\n${notices.join("\n")}*/\n`;
}

function describeComponent({ name, version, license }) {
    const purl = `pkg:npm/${name.replace("@", "%40")}@${encodeURIComponent(version)}`;
    return {
        type: "library",
        "bom-ref": purl,
        name,
        version,
        purl,
        licenses: [{ license: { id: license } }],
    };
}

/** Builds a CycloneDX SBOM. It has no timestamp or serial number, so that every build writes the same bytes. */
function buildSbom(bundled) {
    const component = describeComponent(JSON.parse(readText(new URL("../package.json", import.meta.url))));
    const components = bundled.map(describeComponent);
    const dependencies = [{ ref: component.purl, dependsOn: components.map(({ purl }) => purl) }];
    return {
        bomFormat: "CycloneDX",
        specVersion: "1.5",
        version: 1,
        metadata: { component },
        components,
        dependencies,
    };
}

/** Writes the notices of all recorded libraries, and their versions, which `npm audit` in users' projects cannot see. */
export function writeNotices() {
    const sorted = [...libraries.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    const unique = new Map(sorted.map((library) => [library.id, library]));
    writeFileSync("dist/vendor/versions.txt", `${[...unique.keys()].join("\n")}\n`);
    writeFileSync(
        "dist/vendor/sbom.cdx.json",
        `${JSON.stringify(buildSbom([...unique.values()]), null, 2)}\n`,
    );
    const pairs = sorted.map(({ id, license, texts, notices }) => [
        `${id} (${license})`,
        [...texts, ...[...notices].sort()].map((text) => text.trim()).join("\n\n"),
    ]);
    const sections = groupByText(pairs).map(([labels, text]) => `${labels.join("\n")}\n\n${text}`);
    const separator = `\n\n${"=".repeat(120)}\n`;
    writeFileSync("dist/THIRD-PARTY-NOTICES.txt", `${[NOTICES_HEADER, ...sections].join(separator)}\n`);
}
