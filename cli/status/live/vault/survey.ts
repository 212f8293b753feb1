/** Reads a component's objects in Vault, and lists those that a restore or a person has added to its mounts. */
import pLimit from "p-limit";
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { ROLE_PROPERTIES } from "../../../../provider/shared/access/record";
import { joinNames } from "../../../../provider/shared/text/join-names";
import { filterByType, parseAll, parseOutputs } from "../deployed";
import {
    added,
    changed,
    formatCommand,
    describeSetChange,
    judgeDrift,
    type Observation,
    type Observations,
} from "../drift";
import { otherTargetError, type Verdict } from "../probe";
import type { Read } from "./api";

export const AUTH_MOUNT_TYPE = "vault:index/authBackend:AuthBackend";
export const GROUP_TYPE = "vault:identity/group:Group";

const MOUNT_TABLES = {
    "sys/auth": { type: AUTH_MOUNT_TYPE, noun: "auth method" },
    "sys/mounts": { type: "vault:index/mount:Mount", noun: "mount" },
};
const MAX_CONCURRENT_READS = 4;

export const mountSchema = z.object({ path: z.string(), accessor: z.string() });
const keysSchema = z.object({ keys: z.array(z.string()) }).optional();
const mountsSchema = z.record(
    z.string(),
    z.object({ accessor: z.string(), description: z.string().default("") }),
);

const scalarSchema = z.union([z.string(), z.number(), z.boolean()]);
const scalarsSchema = z.union([scalarSchema, z.array(scalarSchema)]);
const propertySchema = z.union([scalarsSchema, z.record(z.string(), scalarsSchema)]).nullish();
const propertiesSchema = z.object(Object.fromEntries(ROLE_PROPERTIES.map((name) => [name, propertySchema])));
/** What Vault answers for a property that was never set. */
const UNSET = ["", "0", "false"];
const DEFAULTS: Readonly<Record<string, string>> = { token_type: "default", bound_claims_type: "string" };

interface Cluster {
    readonly namespace?: string | undefined;
    /** Whether the server is known to be the one that the stack has deployed to. */
    readonly isStacks?: () => Promise<boolean>;
}

export class Survey {
    readonly read: Read;
    #incompleteList: string | undefined;

    /** @param stack what it declares beside the component is in the program too */
    constructor(
        read: Read,
        readonly stack: readonly ExportedResource[],
        private readonly cluster: Cluster = {},
    ) {
        const limit = pLimit(MAX_CONCURRENT_READS);
        this.read = (path) => limit(read, path);
    }

    formatCommand(action: "write" | "patch" | "delete", ...words: string[]): string {
        const { namespace } = this.cluster;
        return formatCommand("bao", action, ...(namespace ? [`-namespace=${namespace}`] : []), ...words);
    }

    /** @param subject such as "The role" */
    reportAdded(subject: string, path: string, detail = ""): Observation & { readonly kind: "added" } {
        return added(
            `${subject} ${path}${detail} is not in the program.`,
            this.formatCommand("delete", path),
        );
    }

    /** Vault answers 404 for an empty list, so only a list that has all `expected` names counts as whole. */
    async list(folder: string, expected: readonly string[] = []): Promise<readonly string[]> {
        const { keys = [] } = keysSchema.parse(await this.read(`${folder}?list=true`)) ?? {};
        this.expectListed(folder, keys, expected);
        return keys;
    }

    expectListed(folder: string, keys: readonly string[], expected: readonly string[]): void {
        if (expected.some((name) => !keys.includes(name))) this.#incompleteList = folder;
    }

    /** Lists the paths of the roles in a folder that the stack lacks. The provider gives a role its path as its id. */
    async listUndeclared(folder: string, declared: readonly string[]): Promise<readonly string[]> {
        // Auth methods store names in lower case.
        const fold = (name: string) => (folder.startsWith("auth/") ? name.toLowerCase() : name);
        const names = declared.map(fold);
        const ids = new Set(this.stack.flatMap(({ id = "", isExternal }) => (isExternal ? [] : fold(id))));
        return (await this.list(folder, names))
            .filter((name) => !names.includes(name) && !ids.has(fold(`${folder}/${name}`)))
            .map((name) => `${folder}/${name}`);
    }

    isDeclared(id: string): boolean {
        return this.stack.some((resource) => resource.id === id && !resource.isExternal);
    }

    async readMounts(table: keyof typeof MOUNT_TABLES): Promise<z.output<typeof mountsSchema>> {
        return mountsSchema.parse(await this.read(table));
    }

    /**
     * Finds the component's mounts that are gone, by the accessors that Vault chose at random.
     * @throws PortcullisError `AmbiguousMatch` if all are, and nothing else shows that this is the stack's cluster
     */
    async findDeletedMounts(
        table: keyof typeof MOUNT_TABLES,
        children: readonly ExportedResource[],
    ): Promise<Observations> {
        const { type, noun } = MOUNT_TABLES[table];
        const live = Object.values(await this.readMounts(table));
        const mounts = parseAll(children, type, mountSchema);
        const missing = mounts.filter((mount) => !live.some(({ accessor }) => accessor === mount.accessor));
        if (missing.length === mounts.length && !(await this.#isStacksCluster(table, live)))
            throw otherTargetError(
                `This Vault does not have the ${noun}s that the stack created (${joinNames(mounts.map(({ path }) => path))}), so it may be another cluster.`,
                `Set VAULT_ADDR and VAULT_NAMESPACE to those of the stack. If they are right, the ${noun}s were deleted.`,
            );
        return missing.map(({ path }) => changed(`The ${noun} ${path} was deleted.`));
    }

    /** Any random id of the stack identifies the cluster. */
    async #isStacksCluster(table: string, live: readonly { accessor: string }[]): Promise<boolean> {
        const hasAny = (mounts: typeof live) =>
            mounts.some(({ accessor }) => this.stack.some(({ outputs }) => outputs.accessor === accessor));
        if (hasAny(live) || (await this.cluster.isStacks?.())) return true;
        if (table === "sys/mounts")
            return (
                filterByType(this.stack, AUTH_MOUNT_TYPE).length > 0 &&
                hasAny(Object.values(await this.readMounts("sys/auth")))
            );
        const [group] = filterByType(this.stack, GROUP_TYPE);
        return group?.id !== undefined && (await this.read(`identity/group/id/${group.id}`)) !== undefined;
    }

    /** Finds the auth methods whose description names the component as their owner, and that the stack lacks. */
    async findFormerAuthMounts([child]: readonly ExportedResource[]): Promise<Observations> {
        return Object.entries(await this.readMounts("sys/auth")).flatMap(([at, { description }]) => {
            const path = at.slice(0, -1);
            const isKnown = this.stack.some(
                ({ type, outputs }) => (type === AUTH_MOUNT_TYPE ? outputs.path : outputs.backend) === path,
            );
            return description.endsWith(` ${String(child?.parent)}`) && !isKnown
                ? this.reportAdded("The auth method", `sys/auth/${path}`, ", with all its roles,")
                : [];
        });
    }

    /** Compares a role of any kind. A property that its kind lacks is unset on both sides. */
    async compareRole(path: string, role: ExportedResource): Promise<Observations> {
        const live = await this.read(path);
        if (live === undefined) return [changed(`The role ${path} was deleted.`)];
        const declared = parseOutputs(role, propertiesSchema);
        return ROLE_PROPERTIES.flatMap((name) => {
            // Only the provider has these in the plural.
            const key = name
                .replace(/sages$/, "sage")
                .replaceAll(/[A-Z]/g, "_$&")
                .toLowerCase();
            const value = propertySchema.parse(live[key]);
            const toSet = (each: typeof value) =>
                listValues(each).filter((item) => !UNSET.includes(item) && item !== DEFAULTS[key]);
            const wanted = toSet(declared[name]);
            const change = describeSetChange(wanted, toSet(value));
            if (change === undefined) return [];
            const isSingle = typeof value === "number" || typeof value === "boolean";
            const unset = DEFAULTS[key] ?? (isSingle ? String(typeof value === "number" && 0) : "");
            const text = `The role ${path} ${isSingle ? `has ${value} instead of ${wanted[0] ?? unset}` : change} in ${key}.`;
            // The provider plans no change for some properties that the program leaves out, and for some emptied lists.
            const isLeftOut = wanted.length === 0 && typeof role.inputs?.[name] !== "boolean";
            const isEmptied = !isSingle && toSet(value).length === 0;
            const reset = this.#describeReset(path, live, key, wanted.join(",") || unset);
            return changed(text, isLeftOut || isEmptied ? reset : undefined);
        });
    }

    #describeReset(path: string, live: ExportedResource["outputs"], key: string, value: string): string {
        // Vault cannot change one property of a signing role, and its CLI cannot write a map.
        if (live.key_type === "ca" || key === "bound_claims")
            return `Run \`${this.formatCommand("delete", path)}\`, and then \`pulumi up --refresh\`.`;
        // Without its type, a JWT role would become one for OIDC.
        const type = typeof live.role_type === "string" ? [`role_type=${live.role_type}`] : [];
        const action = path.startsWith("auth/") ? "write" : "patch";
        return `Run \`${this.formatCommand(action, path, ...type, `${key}=${value}`)}\`.`;
    }

    async judge(parts: Parameters<typeof judgeDrift>[0], unchanged: string): Promise<Verdict> {
        const verdict = await judgeDrift(parts, unchanged);
        if (verdict.state !== "ok" || this.#incompleteList === undefined) return verdict;
        const text = `Vault's list of ${this.#incompleteList} lacks an object that the stack has, so it may lack others too.`;
        return { ...verdict, state: "unknown", text, remedy: "Run again, or run `pulumi up --refresh`." };
    }
}

/** Vault and its provider give a set of values as a list, or as a text with commas. */
function listValues(value: z.output<typeof propertySchema>): string[] {
    if (typeof value !== "object" || value === null || Array.isArray(value))
        return [value ?? []].flat().flatMap((item) => String(item).split(","));
    return Object.entries(value).flatMap(([key, items]) => listValues(items).map((item) => `${key}=${item}`));
}
