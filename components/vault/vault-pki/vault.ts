/** Loads the optional peer dependency @pulumi/vault when a component that needs it is declared. */
import type * as Vault from "@pulumi/vault";
import { loadOptionalPeer } from "../../shared/pulumi/optional-peer";

/** @throws PortcullisError `InvalidConfiguration` if the package is not installed */
export function loadVault(component = "VaultPki"): typeof Vault {
    return loadOptionalPeer("@pulumi/vault", component) as typeof Vault;
}
