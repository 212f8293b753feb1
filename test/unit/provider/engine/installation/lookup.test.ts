/** The provider's code finds the right copy of the package, in folders that are laid out as pnpm does. */
import { mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { beforeEach, expect, test } from "@jest/globals";
import {
    assertDynamicHost,
    chooseLookup,
    inspectInstallation,
} from "../../../../../provider/engine/installation/lookup";
import { providerSource } from "../../../../../provider/engine/installation/provider-source";
import { useTemporaryFolders } from "../../../cleanup";

const [NAME, RECORD, RULE] = ["pulumi-portcullis", "shared:AccessRecord", "outscale:ApiAccessRule"];
const createFolder = useTemporaryFolders();
let root: string;
let project: string;

beforeEach(() => {
    root = realpathSync(createFolder());
    project = join(root, "stack");
});

/** Writes a package that has links to its dependencies in `modules`. */
function writePackage(
    folder: string,
    dependencies: Record<string, string>,
    version = "1",
    modules = join(folder, "node_modules"),
): string {
    rmSync(modules, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const exports = { "./runtime": "./runtime.js" };
    writeFileSync(join(folder, "package.json"), JSON.stringify({ version, dependencies, exports }));
    writeFileSync(join(folder, "runtime.js"), `exports.provider = () => "${version}";`);
    for (const [name, target] of Object.entries(dependencies)) {
        mkdirSync(dirname(join(modules, name)), { recursive: true });
        symlinkSync(target, join(modules, name));
    }
    return folder;
}

function store(name: string, version: string, dependencies = {}): Record<string, string> {
    const modules = join(root, "node_modules/.pnpm", `${name}@${version}`, "node_modules");
    return { [name]: writePackage(join(modules, name), dependencies, version, modules) };
}

const storeLibrary = (version: string) => store("@acme/platform", version, store(NAME, version));

function buildSource(token: string, files: string[] = [], isProjectKnown = true): string {
    return providerSource(
        token,
        chooseLookup(token, inspectInstallation(project, "0.4.0", files), isProjectKnown),
    );
}

/** Evaluates the code with the library that Pulumi's host uses, and returns the version that it has loaded. */
function load(source: string, cwd = project): string {
    const host = join(project, "host.js");
    const evaluate = JSON.stringify(join(process.cwd(), "node_modules/require-from-string"));
    writeFileSync(host, `console.log(require(${evaluate})(process.argv[2]).handler());`);
    return execFileSync(process.execPath, [host, source], {
        cwd,
        env: {},
        encoding: "utf8",
        stdio: "pipe",
    }).trim();
}

test("a library's copy is found after an upgrade, and once the project has the package instead", () => {
    writePackage(project, store("outer", "1", storeLibrary("0.4.0")));
    const source = buildSource(RULE);
    expect(source).not.toContain(root);
    expect(load(source)).toBe("0.4.0");
    writePackage(project, store("outer", "2", storeLibrary("0.5.0")));
    expect(load(source)).toBe("0.5.0");
    writePackage(project, store(NAME, "0.6.0"));
    expect(load(source)).toBe("0.6.0");
});

test("without the library, a record can still be deleted, and other types say what to install", () => {
    writePackage(project, storeLibrary("0.4.0"));
    const [record, rule] = [buildSource(RECORD), buildSource(RULE)];
    writePackage(project, {});
    expect(load(record)).toBe("{ check: [Function: check] }");
    expect(() => load(rule)).toThrow("Error: Cannot find pulumi-portcullis: add it");
});

test("a library that is imported by its path is found", () => {
    writePackage(project, {});
    const library = writePackage(join(root, "library"), store(NAME, "0.4.0"));
    expect(load(buildSource(RULE, [join(project, "index.js"), join(library, "index.js")]))).toBe("0.4.0");
});

test("a copy that pnpm has only hoisted is not the way to the package", () => {
    writePackage(join(root, "node_modules/.pnpm"), store(NAME, "0.2.0"));
    writePackage(project, { ...store("@acme/other", "1"), ...storeLibrary("0.4.0") });
    expect(load(buildSource(RULE))).toBe("0.4.0");
});

test("an inline program's copy is found from another folder", () => {
    writePackage(project, store(NAME, "0.4.0"));
    expect(load(buildSource(RULE, [], false), createFolder())).toBe("0.4.0");
});

test.each(["0.4.0", "0.10.0"])(
    "the project's own %s serves a library's resources with the released code",
    (version) => {
        writePackage(project, { ...storeLibrary("0.4.0"), ...store(NAME, version) });
        expect(buildSource(RULE)).toBe(providerSource(RULE));
    },
);

test("the project's older copy serves nothing of a newer library", () => {
    writePackage(project, { ...storeLibrary("0.4.0"), ...store(NAME, "0.2.0") });
    expect(load(buildSource(RECORD))).toBe("0.4.0");
    expect(() => buildSource(RULE)).toThrow(
        "with 0.2.0. Install pulumi-portcullis 0.4.0 or later in the project itself.",
    );
});

test("a project in another language learns what to install", () => {
    const check = (folder: string) => () => {
        assertDynamicHost(folder, inspectInstallation(folder, "0.4.0", []));
    };
    expect(check(root)).toThrow("Install the npm packages @pulumi/pulumi and pulumi-portcullis 0.4.0");
    expect(check(process.cwd())).not.toThrow();
});
