/** Tells the user which of OfflineAuthority's certificates still need signing, and the exact commands to run. */
import { formatSignCommand } from "../../../provider/pki/offline/tiers";
import type { OfflineAuthorityArgs, SignedArgs } from "./args";
import { spellArgument } from "../../../provider/shared/text/naming";

/** The levels of the PKI, from the root down. Their certificates are signed offline, then passed in `signed`. */
export const SIGNED_TIERS = ["root", "intermediate", "server"] as const;
export type SignedTier = (typeof SIGNED_TIERS)[number];

const buildListSteps = (isFromFiles: boolean) => [
    {
        command: "portcullis sign crl --ca root-ca.pem --key root-key.pem --out root.crl",
        note: "in the same visit to the offline machine",
    },
    {
        command:
            "portcullis sign crl --ca intermediate-ca.pem --key intermediate-ca-key.pem --out intermediate.crl",
        note: isFromFiles
            ? "keep both CRLs with the certificates"
            : `add both CRLs to ${spellArgument("revocation.lists")}`,
    },
];

/** Returns the tiers that have no certificate yet. */
export function findUnsignedTiers(signed: SignedArgs): readonly SignedTier[] {
    return SIGNED_TIERS.filter((tier) => signed[tier] === undefined);
}

/** @param handIn what to do with the signed files. Default: add them to the arguments. */
export function formatSigningSteps(args: OfflineAuthorityArgs, signed: SignedArgs, handIn?: string): string {
    const unsignedTiers = findUnsignedTiers(signed);
    const stepsByTier = buildSteps(args);
    const listSteps =
        args.revocation !== undefined && signed.intermediate === undefined
            ? buildListSteps(handIn !== undefined)
            : [];
    const steps = [...unsignedTiers.map((tier) => stepsByTier[tier]), ...listSteps].map(
        ({ command, note }) => `  ${command}   (${note})`,
    );
    return [
        `To be signed offline: ${unsignedTiers.join(", ")}. Resources that need these certificates wait; all others are deployed.`,
        ...steps,
        handIn ??
            `Then add the text of the certificates to the program: signed: { ${SIGNED_TIERS.join(", ")} }. Do not add any key: the root's key stays where it is.`,
    ].join("\n");
}

function buildSteps({ intermediate, revocation }: OfflineAuthorityArgs) {
    const keyLocation = intermediate.request === undefined ? "in its key file" : "where its CSR was created";
    return {
        root: {
            command: formatSignCommand("root", { key: "root-key.pem", out: "root-ca.pem" }),
            note: "skip this step if you already have a root CA",
        },
        intermediate: {
            command: formatSignCommand("intermediate", {
                csr: "intermediate.csr",
                ca: "root-ca.pem",
                key: "root-key.pem",
                permittedDnsDomains: intermediate.permittedDnsDomains ?? [],
                crlUrl: revocation?.url,
                out: "intermediate-ca.pem",
            }),
            note: `save the output ${spellArgument("requests.intermediate")} as intermediate.csr`,
        },
        server: {
            command: formatSignCommand("server", {
                csr: "vault.csr",
                ca: "intermediate-ca.pem",
                key: "intermediate-ca-key.pem",
                out: "vault.pem",
            }),
            note: `save the output ${spellArgument("requests.server")} as vault.csr; the intermediate's key is ${keyLocation}`,
        },
    };
}
