/** Declares an auth method of VaultAccess with its configuration and its roles. */
import * as pulumi from "@pulumi/pulumi";
import type * as Vault from "@pulumi/vault";
import type { ResourceChain } from "../../shared/pulumi/chain";
import type { DeployedContext } from "../../shared/children/context";
import type { InputGate } from "../../shared/pulumi/guard";
import { markDescription } from "../ownership/decision";
import { loadVault } from "../vault-pki/vault";
import { SIGNING_ALGORITHMS } from "./settings";
import { applyTakeover, type TakeoverPlan } from "../vault-pki/transforms";

export interface AccessContext extends DeployedContext {
    /** Declares resources so that Pulumi creates them one at a time, once the lock-out check has passed. */
    readonly chain: ResourceChain;
    readonly takeover: Promise<TakeoverPlan>;
    /** The Vault provider's namespace, "" for the root. */
    readonly namespace: Promise<string>;
    /** The component's URN, with which it marks what it owns. */
    readonly owner: Promise<string>;
    /** Delays work on the arguments until they are validated. */
    readonly whenValid: InputGate;
}

export type RoleFields = Omit<Vault.jwt.AuthBackendRoleArgs, "roleName">;

interface AuthMountOptions {
    readonly type: "jwt" | "oidc";
    readonly path: string;
    readonly description: string;
    /** The fields of Vault's `auth/<path>/config`. Vault resets those that are left out. */
    readonly config: Readonly<Record<string, pulumi.Input<string | string[]> | undefined>>;
}

/**
 * The children are named after the path, so that a renamed label keeps them. The provider's `jwt.AuthBackend` is not
 * used: if Vault cannot reach the issuer, it leaves a mount behind that it can neither import nor create again.
 */
export function createAuthMount(
    { name, chain, takeover, owner }: AccessContext,
    { type, path, description, config }: AuthMountOptions,
): Vault.AuthBackend {
    const { AuthBackend, generic } = loadVault("VaultAccess");
    const mountArgs = { type, path, description: owner.then((urn) => markDescription(description, urn)) };
    const options = applyTakeover(takeover, `auth-${path}`);
    const mount = chain.create(AuthBackend, `${name}-auth-${path}`, mountArgs, options);
    const configArgs = {
        path: `auth/${path}/config`,
        dataJson: pulumi.jsonStringify({ ...config, jwt_supported_algs: SIGNING_ALGORITHMS }),
        // Vault does not return the client's secret, and adds defaults.
        ignoreAbsentFields: true,
        // Vault has no call for it. The configuration goes with the mount.
        disableDelete: true,
    };
    // The provider records a failed update as done, whereas a failed creation is tried again.
    chain.create(generic.Endpoint, `${name}-config-${path}`, configArgs, { replaceOnChanges: ["dataJson"] });
    return mount;
}

export function declareRole(
    { name, chain, takeover }: AccessContext,
    backend: string,
    roleName: string,
    fields: RoleFields,
): pulumi.Resource {
    const [{ jwt }, suffix] = [loadVault("VaultAccess"), `role-${backend}.${roleName}`];
    const args = { backend, roleName, ...fields };
    return chain.create(jwt.AuthBackendRole, `${name}-${suffix}`, args, applyTakeover(takeover, suffix));
}
