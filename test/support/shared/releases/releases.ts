/** The releases whose output test/fixtures holds; its README says what there is of each. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { install } from "@sinonjs/fake-timers";
import type { z } from "zod";

const FIXTURES = resolve(__dirname, "../../../fixtures");
const PREFIX = "released-";

export interface Release {
    /** Its version. */
    readonly name: string;
    readonly folder: string;
}

/** Returns the stack's outputs. From 0.6.0 on, each component also gets the arguments in `common`. */
export type Program = (home: string, common?: object) => Record<string, unknown>;

/** What a release's `programs.ts` exports. */
export interface Programs {
    /** The first access key of the stacks' accounts. */
    readonly OWN_KEY: string;
    readonly ENVIRONMENT: Readonly<Record<string, string>>;
    /** By stack. */
    readonly PROGRAMS: Readonly<Record<string, Program>>;
    /** The stacks that the plugin serves; the first release had no plugin. */
    readonly ON_PLUGIN?: readonly string[];
}

export function releaseOf(name: string): Release {
    return { name, folder: join(FIXTURES, `${PREFIX}${name}`) };
}

/** The releases that have this file, the oldest first. */
export function releasesWith(file: string): readonly Release[] {
    return readdirSync(FIXTURES)
        .filter((name) => name.startsWith(PREFIX))
        .map((name) => releaseOf(name.slice(PREFIX.length)))
        .filter(({ folder }) => existsSync(join(folder, file)))
        .sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
}

export function isLastRelease({ name }: Release): boolean {
    return name === releasesWith("commit.txt").at(-1)?.name;
}

/** Returns the commit whose sources a release was recorded from. */
export function readCommit({ folder }: Release): string {
    return readFileSync(join(folder, "commit.txt"), "utf8").trim();
}

/** Writes a JSON file of a release, with the present time as `at`. */
export function writeRecording({ folder }: Release, file: string, content: object): void {
    writeFileSync(join(folder, file), `${JSON.stringify({ at: new Date(), ...content }, undefined, 1)}\n`);
}

/** Reads a JSON file of each release that has it. Throws if none has, because its tests would vanish unnoticed. */
export function readRecordings<T extends object>(file: string, schema: z.ZodType<T>): (Release & T)[] {
    const releases = releasesWith(file);
    if (releases.length === 0) throw new Error(`No release has ${file}.`);
    return releases.map((release) => ({
        ...release,
        ...schema.parse(JSON.parse(readFileSync(join(release.folder, file), "utf8"))),
    }));
}

/** Sets this process's date to that of a recording for some work, so that nothing in it has expired. */
export async function withRecordedDate<T>(at: string, work: () => T | Promise<T>): Promise<T> {
    const clock = install({ now: new Date(at), toFake: ["Date"] });
    try {
        return await work();
    } finally {
        clock.uninstall();
    }
}

export function programsOf({ folder }: Release): Programs {
    // Each is an extended copy of the first, which exports these.
    return createRequire(__filename)(join(folder, "programs.ts")) as Programs;
}
