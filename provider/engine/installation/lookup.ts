/** Decides which installed copy of this package serves a program's resources, and how it is found (docs/adr/0021). */
import { createRequire } from "node:module";
import { dirname, join, relative, sep } from "node:path";
import { PortcullisError } from "../../shared/errors";
import { findCopy, NPM_NAME, readVersion, type Copy } from "./copies";
import type { Lookup } from "./provider-source";

export interface Installation {
    /** The version of the copy that declares the resources. */
    readonly version: string;
    /** The version of the project's nearest copy, if it is older, and so may not know their inputs. */
    readonly olderVersion: string | undefined;
    /** Leads to the nearest copy that is not older. Undefined if none was found. */
    readonly route: readonly string[] | undefined;
}

/** @param loadedFiles the program's modules, among which may be a library that is imported by its path */
export function inspectInstallation(
    project: string,
    version = readOwnVersion(),
    loadedFiles: readonly string[] = Object.keys(createRequire(__filename).cache),
): Installation {
    const isRecent = (copy: Copy): boolean =>
        copy.version.localeCompare(version, "en", { numeric: true }) >= 0;
    const nearest = findCopy(project);
    if (nearest !== undefined && isRecent(nearest))
        return { version, olderVersion: undefined, route: nearest.route };
    const route = findCopy(project, isRecent)?.route ?? findRouteByPath(project, loadedFiles, isRecent);
    return { version, olderVersion: nearest?.version, route };
}

function findRouteByPath(
    project: string,
    files: readonly string[],
    isAcceptable: (copy: Copy) => boolean,
): readonly string[] | undefined {
    const sources = files.filter((file) => !file.split(sep).includes("node_modules"));
    for (const folder of new Set(sources.map((file) => dirname(file)))) {
        const copy = findCopy(folder, isAcceptable);
        if (copy !== undefined) return [`./${relative(project, folder).replaceAll(sep, "/")}`, ...copy.route];
    }
    return undefined;
}

/**
 * Chooses how the dynamic provider finds the package.
 * @param isProjectKnown false in an inline program, whose working directory need not be the project's
 * @throws PortcullisError `InvalidConfiguration` if two copies would serve OUTSCALE's resources, which check each other
 */
export function chooseLookup(token: string, installation: Installation, isProjectKnown: boolean): Lookup {
    const { route } = installation;
    if (token.startsWith("outscale:") || route === undefined) refuseOlderCopy(installation);
    if (route?.length !== 0) return route ?? [];
    return isProjectKnown ? "project" : "project or SDK";
}

/** @throws PortcullisError `InvalidConfiguration` if the project's nearest copy is older than the declaring one */
export function refuseOlderCopy({ version, olderVersion }: Installation, isPlugin = false): void {
    if (olderVersion === undefined) return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `A library uses ${NPM_NAME} ${version}, but this project would deploy its resources with ${olderVersion}.`,
        remedy: `Install ${NPM_NAME} ${version} or later in the project itself${isPlugin ? ", and run `npx portcullis plugin` again" : ""}.`,
    });
}

/** @throws PortcullisError `InvalidConfiguration` unless Pulumi can start a dynamic provider in the project's folder */
export function assertDynamicHost(project: string, { version }: Installation): void {
    if (tryResolve(join(project, "package.json"), "@pulumi/pulumi/cmd/dynamic-provider") !== undefined)
        return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `This component uses ${NPM_NAME}, whose provider Pulumi starts in the project's folder.`,
        remedy: `Install the npm packages @pulumi/pulumi and ${NPM_NAME} ${version} in ${project}.`,
    });
}

/** A program that was bundled into one file may have no package.json. Any copy is then taken as recent enough. */
function readOwnVersion(): string {
    const manifest = tryResolve(__filename, `${NPM_NAME}/package.json`);
    return manifest === undefined ? "0" : readVersion(dirname(manifest));
}

function tryResolve(from: string, name: string): string | undefined {
    try {
        return createRequire(from).resolve(name);
    } catch {
        return undefined;
    }
}
