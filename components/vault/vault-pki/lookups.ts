/** Reads a PKI mount's keys and issuers, and an AppRole's last sign-in, for VaultPki, through the program's Vault provider. */
import { z } from "zod";
import { tryParseJson } from "../../../provider/shared/json";
import { VaultReader } from "../ownership/reader";
import type { StoredIssuer } from "./authority/issuer-chains";
import { loadVault } from "./vault";

const keysSchema = z.record(z.string(), z.object({ key_name: z.string() }));
const issuerSchema = z.object({
    issuer_id: z.string(),
    issuer_name: z.string(),
    /** "" if Vault has only the certificate. */
    key_id: z.string(),
    certificate: z.string(),
    ca_chain: z.array(z.string()),
});
const defaultSchema = z.object({ default: z.string() }).optional();
/** The results of the provider's functions. Every field is absent under mocks or an unknown provider config. */
const resultSchema = z.object({ keyInfoJson: z.string().nullish(), keys: z.array(z.string()).optional() });
const aliasSchema = z.object({ name: z.string(), metadata: z.record(z.string(), z.string()).catch({}) });
const entitySchema = z.object({ aliases: z.array(aliasSchema).default([]) });

type ExistingIssuer = z.output<typeof issuerSchema>;

export class VaultLookups extends VaultReader {
    /** Returns the names of the keys, by id. */
    async listKeys(backend: string): Promise<Readonly<Record<string, string>>> {
        const list = () => loadVault().pkisecret.getBackendKeys({ backend }, this.options);
        const { keyInfoJson } = resultSchema.parse(await this.callOnce(`keys ${backend}`, list));
        const keys = Object.entries(keysSchema.parse(tryParseJson(keyInfoJson || "{}")));
        return Object.fromEntries(keys.map(([id, key]) => [id, key.key_name]));
    }

    /** Lists the issuers as they were before this run's writes. */
    async listExistingIssuers(backend: string): Promise<readonly ExistingIssuer[]> {
        return Promise.all(
            (await this.list(`${backend}/issuers`)).map((id) => this.#readIssuer(backend, id)),
        );
    }

    async readDefaultIssuer(backend: string): Promise<ExistingIssuer | undefined> {
        if ((await this.list(`${backend}/issuers`)).length === 0) return undefined;
        const id = defaultSchema.parse(await this.readExisting(`${backend}/config/issuers`))?.default ?? "";
        return id === "" ? undefined : this.#readIssuer(backend, id);
    }

    /** Lists the issuers as they are now. */
    async listIssuers(backend: string): Promise<readonly StoredIssuer[]> {
        const { getBackendIssuer, getBackendIssuers } = loadVault().pkisecret;
        const response = await this.call(() => getBackendIssuers({ backend }, this.options));
        const issuers: StoredIssuer[] = [];
        for (const issuerRef of resultSchema.parse(response).keys ?? []) {
            const issuer = await this.call(() => getBackendIssuer({ backend, issuerRef }, this.options));
            if (issuer !== undefined) issuers.push(issuer);
        }
        return issuers;
    }

    /**
     * Returns the metadata of the secret id that last signed in as an AppRole, which Vault copies to the role's alias.
     * @param paths where the auth method may be, if this update moves it
     */
    async readLastSignIn(
        paths: readonly string[],
        aliasName: string,
    ): Promise<Record<string, string> | undefined> {
        const mounts = await Promise.all(paths.map((path) => this.findMount("sys/auth", path, "approle")));
        const aliasMountAccessor = mounts.find((mount) => mount?.accessor)?.accessor;
        const find = () => loadVault().identity.getEntity({ aliasMountAccessor, aliasName }, this.options);
        const { aliases } = entitySchema.parse((await this.call(find)) ?? {});
        return aliases.find(({ name }) => name === aliasName)?.metadata;
    }

    async #readIssuer(backend: string, id: string): Promise<ExistingIssuer> {
        return issuerSchema.parse(await this.readExisting(`${backend}/issuer/${id}`));
    }
}
