/** Derives an HsmCluster's stage, size and warnings from its checked arguments. */
import * as pulumi from "@pulumi/pulumi";
import type { SignedCluster, SignedClusterArgs } from "./args";
import { checkChainLengthForKms, parseAuthorityChain } from "./authority-chain";
import { defaultKeyStoreName, type ClusterSettings } from "./schema";
import { readSingleCertificate } from "../../../provider/pki/x509/file-formats";
import { spellArgument } from "../../../provider/shared/text/naming";

/** "requested" until the cluster's CSR is signed, "signed" until the cluster is activated, then "active". */
export type ClusterStage = "requested" | "signed" | "active";

/** The validated arguments, with the defaults applied. */
export interface ClusterPlan {
    readonly stage: ClusterStage;
    readonly hsmCount: number;
    /** Undefined without `customKeyStore`. */
    readonly keyStoreName: string | undefined;
    /** The certificates as normalised PEM, without any surrounding text. */
    readonly signed: SignedCluster<pulumi.Input<string>> | undefined;
    readonly warnings: readonly string[];
}

export function planCluster(name: string, settings: ClusterSettings): ClusterPlan {
    const { subnetIds, activated, customKeyStore } = settings;
    // The schema requires `hsmCount` if the list is an output.
    const { hsmCount = Array.isArray(subnetIds) ? subnetIds.length : 0 } = settings;
    const signed = settings.signed && normalizeSigned(settings.signed);
    const singleHsmWarning = `There is only one HSM. If it fails, keys created since the last backup are lost, and older keys cannot be used until the HSM is replaced. Set ${spellArgument("hsmCount")} to at least 2 for anything that matters.`;
    return {
        stage: signed === undefined ? "requested" : activated ? "active" : "signed",
        hsmCount,
        keyStoreName: customKeyStore && (customKeyStore.name ?? defaultKeyStoreName(name)),
        signed,
        warnings: [
            ...(hsmCount === 1 ? [singleHsmWarning] : []),
            ...(activated || signed === undefined ? [] : checkChainLengthForKms(signed.authority)),
        ],
    };
}

function normalizeSigned({ cluster, authority }: SignedClusterArgs): ClusterPlan["signed"] {
    return {
        cluster:
            typeof cluster === "string"
                ? readSingleCertificate(cluster)
                : pulumi.output(cluster).apply(readSingleCertificate),
        authority: parseAuthorityChain(authority).pem,
    };
}
