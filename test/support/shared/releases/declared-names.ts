/** Lists what a program declares, by the parts of each URN that decide whether a resource is replaced. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { runtime, type Resource } from "@pulumi/pulumi";
import { z } from "zod";
import type { Release } from "./releases";

const aliasSchema = z.object({ type: z.string().optional(), name: z.string().optional() });

/** From now on, adds each resource of the running program to `declared`, and its former names after "was". */
export function collectDeclaredNames(declared: Set<string>): void {
    /** By resource: the types of all above it, and its own. */
    const places = new Map<Resource, string>();
    runtime.registerStackTransformation(({ resource, type, name, opts }) => {
        const above = opts.parent && places.get(opts.parent);
        const types = above === undefined ? type : `${above}$${type}`;
        places.set(resource, types);
        const add = (ownType: string, ownName: string, was = ""): void => {
            // Some are replaced whenever what they hold changes, and are named by its digest.
            const stable = ownName.replace(/-[0-9a-f]{6}$/, "-DIGEST");
            declared.add(`${was}${above === undefined ? "" : `${above}$`}${ownType}::${stable}`);
        };
        add(type, name);
        for (const alias of opts.aliases ?? []) {
            const former = aliasSchema.safeParse(alias);
            if (former.success) add(former.data.type ?? type, former.data.name ?? name, "was ");
        }
        return undefined;
    });
}

/** Lists what a release's `components.ts` declares with today's code, and the former names after "was". */
export function listDeclaredNames({ folder }: Release): string[] {
    // Mocks would stay in this process.
    const args = [
        "--require",
        require.resolve("tsx/cjs"),
        join(__dirname, "../components/declared.ts"),
        join(folder, "components.ts"),
    ];
    // It ends before what waits for the mocks does, which its exit code complains about.
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    const lines = stdout.split("\n").filter((line) => /^(was )?portcullis:/.test(line));
    if (lines.length === 0) throw new Error(stderr);
    return lines;
}
