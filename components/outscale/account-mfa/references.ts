/** Finds the clients and access keys that AccountMfa's arguments refer to by name. */
import { PortcullisError } from "../../../provider/shared/errors";
import type { AccountMfaArgs } from "./args";
import { nameArgument } from "../../../provider/shared/text/naming";

/** The part of a client that is needed to validate a reference to it. */
interface NamedClient {
    readonly name: string;
    readonly privateKeyPem?: object | symbol;
}

export function findClient<T extends NamedClient>(name: string, clients: readonly T[], property: string): T {
    const client = clients.find((candidate) => candidate.name === name);
    if (client !== undefined) return client;
    throw new PortcullisError({
        code: "InvalidInput",
        property,
        problem: `${nameArgument(property)} names the client "${name}", which is not in ${nameArgument("clients")}.`,
        remedy: `Use one of: ${clients.map((candidate) => candidate.name).join(", ") || "(none declared)"}.`,
    });
}

export function findClientWithKey<T extends NamedClient>(
    name: string,
    clients: readonly T[],
    property: string,
): T & { readonly privateKeyPem: NonNullable<T["privateKeyPem"]> } {
    const client = findClient(name, clients, property);
    const { privateKeyPem } = client;
    if (privateKeyPem !== undefined) return { ...client, privateKeyPem };
    throw new PortcullisError({
        code: "InvalidInput",
        property,
        problem: `${nameArgument(property)} needs the private key of the client "${name}", which is not available.`,
        remedy: "Use a client whose private key is available. For a key on a smart card or in an HSM, configure that tool by hand.",
    });
}

export function findOperator<T extends NamedClient>(name: string, clients: readonly T[]): T {
    const client = findClient(name, clients, "operator");
    if (client.privateKeyPem !== undefined) return client;
    throw new PortcullisError({
        code: "InvalidInput",
        property: "operator",
        problem: `The client "${name}" cannot be the operator: its private key is not available.`,
        remedy: `Use a client whose private key is available. Or remove ${nameArgument("operator")}, and set OSC_X509_CLIENT_CERT and OSC_X509_CLIENT_KEY to this client's files. Pulumi cannot use a key on a smart card.`,
    });
}

export function findAccessKey<Key>(accessKey: string, keys: ReadonlyMap<string, Key>, argPath: string): Key {
    const key = keys.get(accessKey);
    if (key !== undefined) return key;
    throw new PortcullisError({
        code: "InvalidInput",
        property: argPath,
        problem: `${nameArgument(argPath)} names the access key "${accessKey}", which is not in ${nameArgument("accessKeys")}.`,
        remedy: `Use one of: ${[...keys.keys()].join(", ") || "(none declared)"}; or set ${nameArgument("accessKeyId")} and ${nameArgument("secretKey")}.`,
    });
}

/** Without `protect`, every client is protected from being locked out. */
export function isProtectedClient(name: string, protect: AccountMfaArgs["protect"]): boolean {
    return protect?.some((entry) => "client" in entry && entry.client === name) ?? true;
}
