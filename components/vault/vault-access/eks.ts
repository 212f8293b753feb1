/** Recognises the usual mistakes with the token issuer of an EKS cluster. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure, Planned } from "../../../provider/engine/resource";
import { warn } from "../../shared/warn";
import type { ClusterSettings } from "./settings";

const ISSUER = /^https:\/\/oidc[.-]eks\./;
/** The issuer as IAM writes it, without a scheme, and the API server's endpoint. */
const NOT_THE_ISSUER = /^oidc[.-]eks\.|\.eks\.amazonaws\.com\/?$/;

export function checkEksIssuer(issuer: Planned<string>, property: string): readonly CheckFailure[] {
    if (typeof issuer !== "string" || !NOT_THE_ISSUER.test(issuer)) return [];
    const reason =
        "No token of EKS has this issuer. Give what `aws eks describe-cluster --name CLUSTER --query cluster.identity.oidc.issuer` prints.";
    return [{ property, reason }];
}

export function warnOfFixedKeys(
    { label, issuer, publicKeys }: ClusterSettings,
    parent: pulumi.Resource,
): void {
    if (publicKeys === undefined) return;
    const warning = `workloads["${label}"].publicKeys: EKS replaces its signing key every seven days, and its workloads are then locked out. Leave this out, and let Vault's nodes reach the issuer.`;
    pulumi.output(issuer).apply((url) => {
        if (ISSUER.test(url)) warn(warning, parent);
    });
}
