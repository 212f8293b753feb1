/** Looks up the objects of a gate's grants in Vault, with the provider's functions. */
import { posix } from "node:path";
import { mapValues } from "../../../provider/shared/group-by";
import { tryParseJson } from "../../../provider/shared/json";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import type { GrantKind, Properties, Service } from "../../shared/grants/services";
import { isObject } from "../../shared/arguments/type-guards";
import { VaultReader } from "./reader";

export const lookUpInVault: Service = ({ parent, provider }) => {
    const reader = new VaultReader(parent, provider);

    /** @param locate returns the object's path and data, or undefined if there is none */
    const describe = (
        naming: readonly string[],
        locate: (values: Properties) => Promise<{ path: string; data: unknown } | undefined>,
    ): GrantKind => ({
        naming,
        async find(values) {
            const namespace = await reader.readNamespace();
            if (namespace === undefined) return undefined;
            const { path = "", data } = (await locate(values)) ?? {};
            if (!isObject(data)) return [];
            const words = [...(namespace === "" ? [] : [`-namespace=${namespace}`]), path].map(shellQuote);
            const names = Object.fromEntries(naming.map((key) => [key, values[key]]));
            return [
                { properties: { ...toOutputs(data), ...names }, remove: `bao delete ${words.join(" ")}` },
            ];
        },
    });
    /** Vault ignores the case of most names. */
    const readListed = async (path: string) => {
        const [folder, wanted] = [posix.dirname(path), posix.basename(path)];
        const names = await reader.list(folder);
        const name = [wanted, wanted.toLowerCase()].find((each) => names.includes(each));
        return name === undefined ? undefined : { path, data: await reader.readListed(folder, name) };
    };
    const authRole = describe(["backend", "roleName"], ({ backend, roleName }) =>
        readListed(`auth/${String(backend)}/role/${String(roleName)}`),
    );
    const engineRole = describe(["backend", "name"], ({ backend, name }) =>
        readListed(`${String(backend)}/roles/${String(name)}`),
    );
    const findGroup = async (name: unknown) =>
        (await readListed(`identity/group/name/${String(name)}`))?.data;

    return {
        "vault:index/authBackend:AuthBackend": describe(["path"], async ({ path, type }) => {
            const mount = await reader.findMount("sys/auth", String(path), String(type));
            return mount?.accessor === undefined ? undefined : { path: `sys/auth/${String(path)}`, data: {} };
        }),
        "vault:appRole/authBackendRole:AuthBackendRole": authRole,
        "vault:jwt/authBackendRole:AuthBackendRole": authRole,
        "vault:pkiSecret/secretBackendRole:SecretBackendRole": engineRole,
        "vault:ssh/secretBackendRole:SecretBackendRole": engineRole,
        "vault:index/policy:Policy": describe(["name"], ({ name }) =>
            readListed(`sys/policies/acl/${String(name)}`),
        ),
        // The names of a group and its alias may be secret, so their commands have their ids.
        "vault:identity/group:Group": describe(["name"], async ({ name }) => {
            const data = await findGroup(name);
            return isObject(data) ? { path: `identity/group/id/${String(data.id)}`, data } : undefined;
        }),
        "vault:identity/groupAlias:GroupAlias": describe(["mountAccessor", "name"], async (values) => {
            const group = await reader.findAliasGroup(String(values.mountAccessor), String(values.name));
            const found = group && (await findGroup(group.groupName));
            const data = isObject(found) ? found.alias : undefined;
            return isObject(data) ? { path: `identity/group-alias/id/${String(data.id)}`, data } : undefined;
        }),
        "vault:generic/endpoint:Endpoint": describe([], async ({ path, dataJson, disableRead }) => {
            // Such a write is a command, which leaves nothing to read.
            if (disableRead === true) return { path: String(path), data: { path, data_json: dataJson } };
            const [live, written] = [await reader.readOptional(String(path)), tryParseJson(String(dataJson))];
            if (!isObject(live) || !isObject(written)) return undefined;
            // Vault does not return a client's secret, and adds defaults.
            const config = mapValues(written, (value, key) => live[key] ?? value);
            return { path: String(path), data: { path, data_json: JSON.stringify(config) } };
        }),
    };
};

/** The provider's outputs are Vault's fields, in another case. */
function toOutputs(data: Properties): Properties {
    const rename = (key: string): string =>
        key.replaceAll(/_(.)/g, (_all, letter: string) => letter.toUpperCase());
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [rename(key), value]));
}
