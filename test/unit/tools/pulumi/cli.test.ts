import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import { BuildError } from "../../../../tools/pulumi/install/build";
import { findPulumi, PulumiMissingError, type Installers } from "../../../../tools/pulumi/cli";
import { NEWEST_PULUMI, OLDER_PULUMI } from "../../../../tools/pulumi/install/version";

let root: string;
beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "portcullis-cli-"));
});
afterEach(() => {
    rmSync(root, { recursive: true, force: true });
});

/** A program that answers any command with a version. */
function fake(folder: string, name: string, version = `v${NEWEST_PULUMI.version}`): string {
    mkdirSync(folder, { recursive: true });
    const path = join(folder, name);
    writeFileSync(path, `#!/bin/sh\necho ${version}\n`);
    chmodSync(path, 0o755);
    return path;
}

const unreachable = (): Promise<void> => Promise.reject(new Error("the installer could not be reached"));

/** Ways to a CLI that note in `calls` when they are tried. */
function getters(calls: string[], ways: Partial<Installers> = {}): Installers {
    return {
        async install(folder, progress, release) {
            calls.push("install");
            await (ways.install ?? unreachable)(folder, progress, release);
        },
        async build(folder, progress, release) {
            calls.push("build");
            await ways.build?.(folder, progress, release);
            if (ways.build) return;
            await new Promise((done) => setTimeout(done, 50));
            fake(join(folder, "bin"), "pulumi");
        },
    };
}

function find(calls: string[], ways: Partial<Installers> = {}, path = join(root, "empty")) {
    const cache = join(root, "cache");
    return findPulumi({ cache, environment: { PATH: path }, installers: getters(calls, ways) });
}

test("a CLI on PATH is used as it is, of whatever version, and nothing is fetched", async () => {
    const command = fake(join(root, "bin"), "pulumi", "v3.300.1");
    const calls: string[] = [];
    expect(await find(calls, {}, `/nowhere:${join(root, "bin")}`)).toEqual({
        command,
        version: "3.300.1",
        origin: "path",
        hasLanguageHost: false,
    });
    expect(calls).toEqual([]);
});

test("a language host beside the CLI or on PATH is noticed", async () => {
    fake(join(root, "bin"), "pulumi");
    fake(join(root, "hosts"), "pulumi-language-nodejs");
    expect((await find([], {}, `${join(root, "bin")}:${join(root, "hosts")}`)).hasLanguageHost).toBe(true);
});

test("the installer comes before the build, and what it installs is complete", async () => {
    const calls: string[] = [];
    const install = (folder: string): Promise<void> => {
        fake(join(folder, "bin"), "pulumi");
        fake(join(folder, "bin"), "pulumi-language-nodejs");
        return Promise.resolve();
    };
    const command = join(root, "cache", `v${NEWEST_PULUMI.version}`, "bin", "pulumi");
    const found = { command, version: NEWEST_PULUMI.version, origin: "installed", hasLanguageHost: true };
    expect(await find(calls, { install })).toEqual(found);
    expect(await find(calls)).toEqual(found);
    expect(calls).toEqual(["install"]);
});

test("where the installer cannot be reached the CLI is built, once, even when asked for many times at once", async () => {
    const calls: string[] = [];
    const found = await Promise.all([find(calls), find(calls), find(calls)]);
    expect(new Set(found.map(({ origin }) => origin))).toEqual(new Set(["built"]));
    expect((await find(calls)).origin).toBe("built");
    expect(calls).toEqual(["install", "build"]);
    expect(existsSync(join(root, "cache", `v${NEWEST_PULUMI.version}.lock`))).toBe(false);
});

test("where every way fails, the error says what was tried and what to install", async () => {
    const build = (): Promise<void> => Promise.reject(new Error("there is no `go` to build it with"));
    const failure = find([], { build });
    await expect(failure).rejects.toBeInstanceOf(PulumiMissingError);
    await expect(failure).rejects.toThrow(
        "could not be obtained: no `pulumi` on PATH; the installer could not be reached; " +
            `there is no \`go\` to build it with. Install Pulumi ${NEWEST_PULUMI.version}`,
    );
});

test("a failed build can be tried again", async () => {
    const calls: string[] = [];
    await expect(find(calls, { build: () => Promise.reject(new BuildError("disk full")) })).rejects.toThrow(
        "disk full",
    );
    expect((await find(calls)).origin).toBe("built");
});

test("the older release is installed on request, although a CLI is on PATH", async () => {
    fake(join(root, "bin"), "pulumi");
    const install: Installers["install"] = async (folder, _progress, { version }) => {
        await Promise.resolve(fake(join(folder, "bin"), "pulumi", version));
    };
    const environment = { PATH: join(root, "bin"), PORTCULLIS_OLDER_PULUMI: "1" };
    const found = await findPulumi({ cache: root, environment, installers: getters([], { install }) });
    expect(found.version).toBe(OLDER_PULUMI.version);
});

test.each([NEWEST_PULUMI, OLDER_PULUMI])("a go.mod pins Pulumi $version", ({ module, version }) => {
    const goMod = readFileSync(join(module, "go.mod"), "utf8");
    expect(goMod).toContain(`\tgithub.com/pulumi/pulumi/pkg/v3 v${version}`);
});

test("a CLI that does not run is named", async () => {
    const path = fake(join(root, "bin"), "pulumi");
    writeFileSync(path, "#!/bin/sh\necho broken >&2\nexit 3\n");
    await expect(find([], {}, join(root, "bin"))).rejects.toThrow(
        `${path} does not run: broken. Reinstall it.`,
    );
});
