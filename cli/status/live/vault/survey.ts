/** Collects what a probe finds in Vault, and lists the objects that a restore or a person has added to its mounts. */
import { z } from "zod";
import { hasEncrypted, type ExportedResource } from "../../../../provider/engine/exported-state";
import { ROLE_LIMITS } from "../../../../provider/shared/access/record";
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { toPartVerdict, UNDO_STEP, type Remedy, type Verdict } from "../probe";
import type { Read } from "./api";

export const AUTH_MOUNT_TYPE = "vault:index/authBackend:AuthBackend";

const REMEDY = [UNDO_STEP, "Delete what is not in the program with `bao delete` and its path."];

const keysSchema = z.object({ keys: z.array(z.string()) }).optional();
export const mountsSchema = z.record(
    z.string(),
    z.object({ accessor: z.string(), description: z.string().default("") }),
);

export class Survey {
    readonly differences: string[] = [];
    readonly additions: string[] = [];
    readonly unchecked: string[] = [];
    readonly strayPaths: string[] = [];
    #incompleteList: string | undefined;

    /** @param stack what it declares beside the component is in the program too */
    constructor(
        readonly read: Read,
        private readonly stack: readonly ExportedResource[],
    ) {}

    /** Vault answers 404 for an empty list, so only a list that has all `expected` names counts as whole. */
    async list(folder: string, expected: readonly string[] = []): Promise<readonly string[]> {
        const { keys = [] } = keysSchema.parse(await this.read(`${folder}?list=true`)) ?? {};
        this.expectListed(folder, keys, expected);
        return keys;
    }

    expectListed(folder: string, keys: readonly string[], expected: readonly string[]): void {
        if (expected.some((name) => !keys.includes(name))) this.#incompleteList = folder;
    }

    /** Lists the roles in a folder that the stack lacks. The provider gives a role its path as its id. */
    async listUndeclared(folder: string, declared: readonly string[]): Promise<readonly string[]> {
        // Auth methods store names in lower case.
        const fold = (name: string) => (folder.startsWith("auth/") ? name.toLowerCase() : name);
        const names = declared.map(fold);
        const ids = new Set(this.stack.flatMap(({ id = "", isExternal }) => (isExternal ? [] : fold(id))));
        return (await this.list(folder, names)).filter(
            (name) => !names.includes(name) && !ids.has(fold(`${folder}/${name}`)),
        );
    }

    isDeclared(id: string): boolean {
        return this.stack.some((resource) => resource.id === id && !resource.isExternal);
    }

    /** Reports the auth methods whose description names the component as their owner, and that the stack lacks. */
    compareAuthMounts([child]: readonly ExportedResource[], live: z.output<typeof mountsSchema>): void {
        for (const [at, { description }] of Object.entries(live)) {
            const path = at.slice(0, -1);
            const isKnown = this.stack.some(
                ({ type, outputs }) => (type === AUTH_MOUNT_TYPE ? outputs.path : outputs.backend) === path,
            );
            if (description.endsWith(` ${String(child?.parent)}`) && !isKnown)
                this.differences.push(
                    `The auth method sys/auth/${path}, with all its roles, is not in the program.`,
                );
        }
    }

    /** Compares those of the limits that a role's outputs have. A period makes tokens last for ever, so it always counts. */
    compareLimits(
        path: string,
        declared: ExportedResource["outputs"],
        live: ExportedResource["outputs"],
    ): void {
        const format = (value: unknown): string => [value ?? 0].flat().map(String).sort().join(",");
        for (const name of ROLE_LIMITS.filter(
            (each) => each === "tokenPeriod" || (declared[each] ?? "") !== "",
        )) {
            const key = name.replaceAll(/[A-Z]/g, "_$&").toLowerCase();
            const [wanted, found] = [format(declared[name]), format(live[key])];
            if (hasEncrypted(declared[name])) this.unchecked.push(`${key} of ${path}: it is a secret.`);
            else if (wanted !== found)
                this.differences.push(`The role ${path} has ${found} instead of ${wanted} in ${key}.`);
        }
    }

    /** Runs a part whose right the manual lists as optional. */
    async ifAllowed(subject: string, check: () => Promise<void>): Promise<void> {
        await check().catch((error: unknown) => {
            if (!(error instanceof VaultRefusal) || error.status !== 403) throw error;
            const [, path, list] = /^GET (.*?)(\?list=true)?$/.exec(error.call) ?? [];
            this.unchecked.push(
                `${subject}: the token needs "${list ? "list" : "read"}" on ${String(path)}.`,
            );
        });
    }

    toVerdict(unchanged: string, remedy: Remedy = REMEDY): Verdict {
        const verdict = toPartVerdict(this, unchanged, remedy);
        if (this.strayPaths.length > 0) return { ...verdict, strayPaths: this.strayPaths };
        if (verdict.state !== "ok" || this.#incompleteList === undefined) return verdict;
        const text = `Vault's list of ${this.#incompleteList} lacks an object that the stack has, so it may lack others too.`;
        return { ...verdict, state: "unknown", text, remedy: ["Run again.", remedy].flat() };
    }
}
