/** Reads mounts, roles, keys and issuers from Vault for VaultPki, through the program's Vault provider. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { tryParseJson } from "../../../provider/shared/json";
import type { StoredIssuer } from "./authority/issuer-chains";
import type { ExistingMount } from "./ownership";
import { loadVault } from "./vault";

/** The provider reports errors only as text. These two patterns show that Vault was reachable and responded. */
const NOT_FOUND = /no secrets? found/;
const CLIENT_ERROR = /Code: 4\d\d/;

const mountsSchema = z.record(z.string(), z.object({ type: z.string(), description: z.string() }));
const keysSchema = z.record(z.string(), z.object({ key_name: z.string() }));
const appRoleSchema = z.object({ token_policies: z.array(z.string()) });
/** The results of the provider's functions. Every field is absent under mocks or an unknown provider config. */
const resultSchema = z.object({
    id: z.string().optional(),
    dataJson: z.string().optional(),
    keyInfoJson: z.string().optional(),
    keys: z.array(z.string()).optional(),
});

/** A reader of Vault's objects. Once a request has failed to reach Vault, later calls reject immediately. */
export class VaultLookups {
    readonly #options: pulumi.InvokeOptions;
    #unreachable: Error | undefined;

    constructor(component: pulumi.ComponentResource) {
        this.#options = { parent: component };
    }

    async readMount(tablePath: "sys/mounts" | "sys/auth", path: string): Promise<ExistingMount | undefined> {
        return mountsSchema.parse(await this.read(tablePath))[`${path}/`];
    }

    async readAppRolePolicies(path: string): Promise<readonly string[] | undefined> {
        return appRoleSchema.optional().parse(await this.read(path))?.token_policies;
    }

    async hasRoles(backend: string): Promise<boolean> {
        const list = () => loadVault().kv.getSecretsList({ path: `${backend}/roles` }, this.#options);
        return (await this.#call(list)) !== undefined;
    }

    async listKeyNames(backend: string): Promise<readonly string[]> {
        const list = () => loadVault().pkisecret.getBackendKeys({ backend }, this.#options);
        const { keyInfoJson } = resultSchema.parse(await this.#call(list));
        return Object.values(keysSchema.parse(tryParseJson(keyInfoJson || "{}"))).map((key) => key.key_name);
    }

    async listIssuers(backend: string): Promise<readonly StoredIssuer[]> {
        const { getBackendIssuer, getBackendIssuers } = loadVault().pkisecret;
        const response = await this.#call(() => getBackendIssuers({ backend }, this.#options));
        const issuers: StoredIssuer[] = [];
        for (const issuerRef of resultSchema.parse(response).keys ?? []) {
            const issuer = await this.#call(() => getBackendIssuer({ backend, issuerRef }, this.#options));
            if (issuer !== undefined) issuers.push(issuer);
        }
        return issuers;
    }

    /** Reads the provider's namespace, however it was configured: "" for the root, undefined without an answer. */
    async readNamespace(): Promise<string | undefined> {
        const response = await this.#call(() => loadVault().getNamespace({}, this.#options));
        return resultSchema.parse(response).id?.replace(/^\/+|\/+$/g, "");
    }

    /** Returns the data at an API path, or undefined if there is none. */
    async read(path: string): Promise<unknown> {
        const response = await this.#call(() => loadVault().generic.getSecret({ path }, this.#options));
        const { dataJson } = resultSchema.parse(response ?? {});
        return dataJson === undefined ? undefined : tryParseJson(dataJson);
    }

    /** Calls a provider function. Returns undefined if nothing exists at the requested path. */
    async #call<Result>(invoke: () => Promise<Result>): Promise<Result | undefined> {
        if (this.#unreachable !== undefined) throw this.#unreachable;
        try {
            return await invoke();
        } catch (error) {
            if (NOT_FOUND.test(String(error))) return undefined;
            if (error instanceof Error && !CLIENT_ERROR.test(error.message)) this.#unreachable = error;
            throw error;
        }
    }
}
