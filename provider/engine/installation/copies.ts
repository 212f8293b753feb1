/** Finds the installed copies of this package that a project can reach, directly or through its libraries. */
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { readFileText } from "../../shared/input/file-text";
import { tryParseJson } from "../../shared/json";

export const NPM_NAME = "pulumi-portcullis";

export interface Copy {
    /** Its real path. */
    readonly folder: string;
    readonly version: string;
    /** The libraries that lead to it, each a dependency of the one before. Empty if the project resolves it itself. */
    readonly route: readonly string[];
}

const namesSchema = z.record(z.string(), z.unknown()).catch({});
const manifestSchema = z
    .object({
        version: z.string(),
        dependencies: namesSchema,
        devDependencies: namesSchema,
        optionalDependencies: namesSchema,
        peerDependencies: namesSchema,
    })
    .partial()
    .catch({});

/** Returns the acceptable copy with the shortest route from a project's folder. */
export function findCopy(
    project: string,
    isAcceptable: (copy: Copy) => boolean = () => true,
): Copy | undefined {
    // A map's iterator also visits the entries that are added on the way, and each folder only once.
    const routes = new Map<string, readonly string[]>([[project, []]]);
    for (const [folder, route] of routes) {
        const link = findPackage(folder, NPM_NAME);
        const copy = link && { folder: realpathSync(link), version: readVersion(link), route };
        // pnpm lets every library resolve some version of any package, but only a declared one is there to stay.
        const names = listDependencies(folder, route.length === 0);
        if (copy && (route.length === 0 || names.includes(NPM_NAME)) && isAcceptable(copy)) return copy;
        for (const name of names.filter((each) => each !== NPM_NAME && !each.startsWith("@pulumi/"))) {
            const library = findPackage(folder, name);
            const next = library === undefined ? folder : realpathSync(library);
            if (!routes.has(next)) routes.set(next, [...route, name]);
        }
    }
    return undefined;
}

/** Returns a path to the copy that stays valid when it is upgraded, which its real path in pnpm's store does not. */
export function findStableLink(project: string, { folder, route }: Copy): string | undefined {
    const names = [[...route, NPM_NAME].join("/node_modules/"), `.pnpm/node_modules/${NPM_NAME}`];
    return names
        .map((name) => findPackage(project, name))
        .find((link) => link !== undefined && realpathSync(link) === folder);
}

export function readVersion(folder: string): string {
    return readManifest(folder).version ?? "0";
}

/** Looks a package up as Node does, but ignores NODE_PATH, which another machine need not have. */
function findPackage(from: string, name: string): string | undefined {
    return listAncestors(from)
        .map((folder) => join(folder, "node_modules", name))
        .find((path) => existsSync(path));
}

/** A project also has its development dependencies, and the dependencies of the workspace around it. */
function listDependencies(folder: string, isProject: boolean): readonly string[] {
    return (isProject ? listAncestors(folder) : [folder]).map(readManifest).flatMap((manifest) =>
        Object.keys({
            ...manifest.dependencies,
            ...manifest.optionalDependencies,
            ...manifest.peerDependencies,
            ...(isProject && manifest.devDependencies),
        }).sort(),
    );
}

function readManifest(folder: string): z.output<typeof manifestSchema> {
    try {
        return manifestSchema.parse(tryParseJson(readFileText(join(folder, "package.json"))));
    } catch {
        // Most folders above a project have no such file.
        return {};
    }
}

/** Returns the folder, and each folder above it. */
export function listAncestors(folder: string): readonly string[] {
    return dirname(folder) === folder ? [folder] : [folder, ...listAncestors(dirname(folder))];
}
