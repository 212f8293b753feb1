/** Reads what exists in Vault, through the program's Vault provider, and so in that provider's namespace. */
import { posix } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { tryParseJson } from "../../../provider/shared/json";
import { loadVault } from "../vault-pki/vault";
import { readOwner, type Found } from "./decision";

/** The provider reports errors only as text. These two patterns show that Vault was reachable and responded. */
const NOT_FOUND = /no (secrets?|Identity (Group|Entity)) found/;
const CLIENT_ERROR = /Code: 4\d\d/;

const mountsSchema = z.record(
    z.string(),
    z.object({
        type: z.string(),
        description: z.string(),
        accessor: z.string().optional(),
        options: z.record(z.string(), z.unknown()).nullish(),
    }),
);
/** The results of the provider's functions. Every field is absent under mocks or an unknown provider config. */
const resultSchema = z.object({
    id: z.string().optional(),
    dataJson: z.string().transform(tryParseJson).pipe(z.looseObject({}).optional()).optional(),
    names: z.array(z.string()).optional(),
});
const groupSchema = z.object({ groupId: z.string(), groupName: z.string() });

export type VaultObjects = Record<string, Readonly<Record<string, unknown>> | undefined>;
export type MountTable = "sys/mounts" | "sys/auth";

export interface FoundMount extends Found {
    readonly description: string;
    readonly accessor?: string | undefined;
    readonly options?: Readonly<Record<string, unknown>>;
}

/**
 * Asks for each path only once, so the answers describe Vault before the component's writes. Once a request has failed
 * to reach Vault, later calls reject immediately. While a preview does not know the provider, nothing seems to exist.
 */
export class VaultReader {
    /** What has been read, by path. Claims read only those roles, groups and policies that the state lacks. */
    readonly objects: VaultObjects = {};
    protected readonly options: pulumi.InvokeOptions;
    readonly #answers = new Map<string, Promise<unknown>>();
    #unreachable: Error | undefined;

    constructor(component: pulumi.Resource | undefined, provider?: pulumi.ProviderResource) {
        this.options = { parent: component, provider };
    }

    /** Finds the mount at a path, or one above or below it, beside which Vault would refuse to create it. */
    async findMount(table: MountTable, path: string, type: string): Promise<FoundMount | undefined> {
        const mounts = mountsSchema.parse((await this.readExisting(table)) ?? {});
        const wanted = `${path}/`;
        const mount = mounts[wanted];
        if (mount === undefined) {
            const other = Object.keys(mounts).find((at) => at.startsWith(wanted) || wanted.startsWith(at));
            if (other === undefined) return undefined;
            return { description: "", obstacle: `overlaps with the mount "${other.slice(0, -1)}"` };
        }
        return {
            description: mount.description,
            accessor: mount.accessor,
            options: mount.options ?? {},
            owner: readOwner(mount.description),
            obstacle: mount.type === type ? undefined : `is of type "${mount.type}", not "${type}"`,
        };
    }

    /** Lists the paths of the secrets engines that are one level below a path. */
    async listMountsBelow(parentPath: string): Promise<readonly string[]> {
        const mounts = mountsSchema.parse((await this.readExisting("sys/mounts")) ?? {});
        return Object.keys(mounts)
            .map((at) => at.slice(0, -1))
            .filter((path) => posix.dirname(path) === parentPath);
    }

    /** Finds the group that has an alias of this name, in any case, in an auth method. */
    async findAliasGroup(
        aliasMountAccessor: string,
        aliasName: string,
    ): Promise<z.output<typeof groupSchema> | undefined> {
        const find = () => loadVault().identity.getGroup({ aliasMountAccessor, aliasName }, this.options);
        return groupSchema.safeParse(await this.call(find)).data;
    }

    /** Returns the text of an ACL policy. Vault stores the names of policies in lower case. */
    async readPolicy(name: string): Promise<string | undefined> {
        const data = await this.readListed("sys/policies/acl", name.toLowerCase());
        return z.object({ policy: z.string() }).optional().parse(data)?.policy;
    }

    /** Lists the names in a folder, such as `pki/roles`. A folder or mount that does not exist has none. */
    async list(path: string): Promise<readonly string[]> {
        const list = () => loadVault().kv.getSecretsList({ path }, this.options);
        return resultSchema.parse((await this.callOnce(`list ${path}`, list)) ?? {}).names ?? [];
    }

    /** Returns an object's data, or undefined if its folder does not list that exact name. */
    async readListed(folder: string, name: string): Promise<unknown> {
        return (await this.list(folder)).includes(name) ? this.readExisting(`${folder}/${name}`) : undefined;
    }

    /** Reads a path that is known to exist. The provider reports a denied read as "not found", unlike a denied list. */
    async readExisting(path: string): Promise<unknown> {
        const read = () => loadVault().generic.getSecret({ path }, this.options);
        const response = await this.callOnce(`read ${path}`, read);
        if (response === undefined) throw new Error(`permission denied to read "${path}"`);
        return (this.objects[path] = resultSchema.parse(response).dataJson);
    }

    /** Reads a path that no folder lists, or returns undefined. Unlike the generic function, KV's rejects a denied read. */
    async readOptional(path: string): Promise<unknown> {
        const read = () => loadVault().kv.getSecret({ path }, this.options);
        const response = await this.callOnce(`optional ${path}`, read);
        return (this.objects[path] = resultSchema.parse(response ?? {}).dataJson);
    }

    /** Reads the provider's namespace, however it was configured: "" for the root, undefined without an answer. */
    async readNamespace(): Promise<string | undefined> {
        const response = await this.callOnce("namespace", () => loadVault().getNamespace({}, this.options));
        return resultSchema.parse(response).id?.replace(/^\/+|\/+$/g, "");
    }

    /** Calls a provider function. Returns undefined if the provider finds nothing at the requested path. */
    protected async call<Result>(invoke: () => Promise<Result>): Promise<Result | undefined> {
        if (this.#unreachable !== undefined) throw this.#unreachable;
        try {
            return await invoke();
        } catch (error) {
            if (NOT_FOUND.test(String(error))) return undefined;
            if (error instanceof Error && !CLIENT_ERROR.test(error.message)) this.#unreachable = error;
            throw error;
        }
    }

    protected callOnce(key: string, invoke: () => Promise<unknown>): Promise<unknown> {
        // The SDK resolves an empty result to undefined, which must not pass for "not found".
        const answer = this.#answers.get(key) ?? this.call(async () => (await invoke()) ?? {});
        this.#answers.set(key, answer);
        return answer;
    }
}
