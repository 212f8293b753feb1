/** Measures how much the installed package adds to a project that already has Pulumi's SDK. */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { installCommand, installIn } from "../test/support/shared/installed-project";
import type { Benchmark } from "./figure";

/** The limits include this package itself. */
const MAX_PACKAGES = 30;
const MAX_MIB = 50;

export const packageSize: Benchmark = {
    name: "package-size",
    goal: { atMost: 1 },
    measure(scope) {
        scope.progress.step("packing and installing the package");
        const tarball = packInto(scope.createFolder());
        const project = scope.createFolder();
        installIn(project, "npm install");
        const before = measureModules(project);
        installIn(project, installCommand("npm", "a tarball", tarball));
        const after = measureModules(project);
        const [mebibytes, packages] = [after.mebibytes - before.mebibytes, after.packages - before.packages];
        return Promise.resolve({
            ratio: mebibytes / MAX_MIB,
            detail: `${mebibytes.toFixed(1)} MiB in ${packages} packages`,
            ...(packages > MAX_PACKAGES && { shortfall: `the limit is ${MAX_PACKAGES} packages` }),
        });
    },
};

/** Builds the package with its declarations, packs it into an empty folder, and returns the tarball's path. */
function packInto(folder: string): string {
    execFileSync("npm", ["pack", "--pack-destination", folder], { stdio: "pipe" });
    return join(folder, ...readdirSync(folder));
}

function measureModules(project: string): { readonly packages: number; readonly mebibytes: number } {
    const modules = join(project, "node_modules");
    const manifests = readdirSync(modules, { recursive: true, encoding: "utf8" }).filter((path) =>
        /(^|node_modules\/)(@[^/]+\/)?[^/]+\/package\.json$/.test(path),
    );
    const kibibytes = Number.parseInt(execFileSync("du", ["-sk", modules], { encoding: "utf8" }), 10);
    return { packages: manifests.length, mebibytes: kibibytes / 1024 };
}
