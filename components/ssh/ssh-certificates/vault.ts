/** Loads the optional package @pulumi/vault, which SshCertificates needs only to keep its SSH CAs in Vault. */
import type * as Vault from "@pulumi/vault";
import { loadOptionalPeer } from "../../shared/pulumi/optional-peer";

/** @throws PortcullisError InvalidConfiguration if the package is not installed */
export function loadPulumiVault(): typeof Vault {
    const fallbackHint = "Without the argument vault, the CAs are in KMS.";
    return loadOptionalPeer("@pulumi/vault", "SshCertificates", { otherwise: fallbackHint }) as typeof Vault;
}
