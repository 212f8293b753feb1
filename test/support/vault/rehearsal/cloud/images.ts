/** The roots of container images, as bare as the real ones: programs and their libraries, and no certificate authorities. */
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fetchNodeRelease } from "../../../../../tools/services/shared/node-release";
import { filesOf, type Release } from "../release";

export const IMAGE_PATH = "/usr/local/bin:/usr/bin:/bin";

/** The folder with the image's root, built at the first call. `servers` are the releases of the server that exist. */
export async function imageRoot(
    image: string,
    servers: readonly Release[],
    directory: string,
): Promise<string> {
    const root = join(directory, image.replace(/\W/g, "-"));
    if (existsSync(root)) return root;
    const programs = await programsOf(image, servers);
    for (const [path, source] of Object.entries(programs)) {
        const libraries =
            spawnSync("ldd", [source], { encoding: "utf8" }).stdout.match(/\/\S+(?= \()/g) ?? [];
        // The image has no ld.so.cache, so its loader only searches the default folders.
        const copies = libraries.flatMap((each) =>
            [each, `/usr/lib/${basename(each)}`].map((to) => [to, each] as const),
        );
        for (const [target, file] of [[path, source], ...copies] as const) {
            mkdirSync(dirname(join(root, target)), { recursive: true });
            copyFileSync(realpathSync(file), join(root, target));
        }
    }
    for (const folder of ["etc", "tmp", "dev", "proc"]) mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(
        join(root, "etc/passwd"),
        "root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n",
    );
    execFileSync("chmod", ["-R", "a+rX", root]);
    return root;
}

/** The files of the image's programs, by their paths in it. */
async function programsOf(image: string, servers: readonly Release[]): Promise<Record<string, string>> {
    const [, name, version = ""] = /([a-z]+):(\d+\.\d+\.\d+)/.exec(image) ?? [];
    if (name === "node") {
        const found = await fetchNodeRelease(version);
        if ("missing" in found) throw new Error(found.missing);
        return { "/usr/local/bin/node": found.node, "/bin/sh": "/bin/sh" };
    }
    const server = servers.find((each) => each.product === name && each.version === version);
    if (server === undefined) throw new Error(`The rehearsal has no image ${image}.`);
    return { ...filesOf(server), "/bin/sh": "/bin/sh", "/bin/cp": "/bin/cp", "/bin/chmod": "/bin/chmod" };
}
