/** Passes the Vault namespace of VaultAccess and VaultPki on to the components that use their outputs. */
import * as pulumi from "@pulumi/pulumi";
import { isObject } from "../shared/arguments/type-guards";
import type { JwtAuthArgs } from "./jwt-auth";

type Auth = { readonly jwt: JwtAuthArgs } | { readonly appRole: { readonly roleId?: unknown } } | object;

/** A role id and a signing path are strings, which cannot carry a namespace as a JWT role does. */
const namespacesByOutput = new WeakMap<object, Promise<string>>();

export function registerNamespace(output: pulumi.Output<string>, namespace: Promise<string>): void {
    namespacesByOutput.set(output, namespace);
}

/**
 * Returns the first namespace that one of the roles or the path is in. Undefined stands for the root namespace.
 * @param auths as the program gave them, because checked outputs are copies
 */
export function inheritNamespace(
    auths: readonly (Auth | undefined)[],
    path?: unknown,
): pulumi.Output<string | undefined> | undefined {
    const lookUp = (value: unknown) =>
        pulumi.Output.isInstance(value) ? namespacesByOutput.get(value) : undefined;
    const namespaces = [
        ...auths.map((auth = {}) => {
            if ("jwt" in auth && isObject(auth.jwt)) return auth.jwt.vaultNamespace;
            return "appRole" in auth && isObject(auth.appRole) ? lookUp(auth.appRole.roleId) : undefined;
        }),
        lookUp(path),
    ].filter((namespace) => namespace !== undefined);
    return namespaces.length === 0 ? undefined : pulumi.all(namespaces).apply((all) => all.find(Boolean));
}
