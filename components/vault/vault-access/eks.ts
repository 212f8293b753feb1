/** Recognises the usual mistakes with the token issuer of an EKS cluster. */
import * as pulumi from "@pulumi/pulumi";
import { warn } from "../../shared/pulumi/warn";
import type { VaultWorkloadsArgs } from "./args";
import { nameProperty } from "../../../provider/shared/text/naming";

const ISSUER = /^https:\/\/oidc[.-]eks\./;
/** The issuer as IAM writes it, without a scheme, and the API server's endpoint. */
const NOT_THE_ISSUER = /^oidc[.-]eks\.|\.eks\.amazonaws\.com\/?$/;

export function isMistakenEksIssuer(issuer: string): boolean {
    return NOT_THE_ISSUER.test(issuer);
}

export function warnOfFixedKeys(
    { label, ...cluster }: Omit<VaultWorkloadsArgs, "roles"> & { label: string },
    parent: pulumi.Resource,
): void {
    if (cluster.publicKeys === undefined) return;
    const warning = `${nameProperty(`workloads["${label}"].publicKeys`)}: EKS replaces its signing key every seven days, and its workloads are then locked out. Leave this out, and let Vault's nodes reach the issuer.`;
    pulumi.output(cluster.issuer).apply((url) => {
        if (ISSUER.test(url)) warn(warning, parent);
    });
}
