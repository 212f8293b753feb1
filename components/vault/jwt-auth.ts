/** Declares and validates a workload's sign-in to Vault's JWT auth method, with the token of its service account. */
import type * as pulumi from "@pulumi/pulumi";
import { textField } from "../shared/arguments/fields";
import { authMountField, vaultRoleField } from "./connection-validation";

/** A role of Vault's JWT auth method. Give one of VaultAccess's `workloads.<label>.roles`, as it is. */
export interface JwtAuthArgs {
    /** The auth method's path. Default: "jwt". */
    mount?: pulumi.Input<string>; // @omissible
    /** @remedy Give the role in Vault's JWT auth method, such as one of VaultAccess's workloads. */
    role: pulumi.Input<string>;
    /** The audience that the role requires of a token. Default: "vault". */
    audience?: pulumi.Input<string>; // @omissible
    /** The Kubernetes namespace that the role is bound to. A preview fails if the workload is in another. */
    namespace?: string; // @omissible
    /**
     * The service account that the role is bound to. In CertIssuers, it defaults to "vault-issuer". VaultBackup's
     * preview fails if the job runs as another.
     */
    serviceAccount?: string; // @omissible
    /** The Vault namespace that has the role, unless the component sets one. Default: the root namespace. */
    vaultNamespace?: pulumi.Input<string | undefined>; // @omissible
    /** The URL from which Vault fetches the keys that verify tokens, if it does. Only a drill uses it, for its network. */
    discoveryUrl?: pulumi.Input<string | undefined>; // @omissible @sample "https://other.example.org"
}

/** The service account whose tokens cert-manager signs in with. */
export const DEFAULT_ISSUER_ACCOUNT = "vault-issuer";

/** The fields of `JwtAuthArgs`. */
export const jwtAuthFields = {
    mount: authMountField("jwt"),
    role: vaultRoleField,
    audience: textField(
        /./s,
        'Must not be empty: the token would be valid for the API server. Use an audience such as "vault".',
    ).default("vault"),
    discoveryUrl: textField(
        (text) => URL.parse(text)?.protocol === "https:",
        "Give the https:// URL of the cluster's token issuer, or leave it out.",
    ),
};
