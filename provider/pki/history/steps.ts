/** Words the steps that renew, hand over and end the certificates of a PKI with an offline root. */
import type { Expiry } from "../../shared/access/gate";
import { readListAddresses } from "../offline/list-address";
import type { Tier } from "../offline/tiers";
import { shortenSerial } from "../valid-certificates";
import { formatTime } from "../x509/chain";
import { formatCertificate, hasSameKey, isSelfSigned } from "../x509/issuance";
import type { ParsedCertificate } from "../x509/parsed-certificate";
import { locatePage } from "../../shared/manual";
import { chooseWording, nameArgument, nameOutput, quoteArgument } from "../../shared/text/naming";
import { isListed, listIssuers, type KnownCertificate, type TrustView } from "./known-certificates";

export type Steps = Required<Pick<Expiry, "renewal" | "afterExpiry">>;

const ROOT_GUIDE = `"A new root" in ${locatePage("docs/operate/pki.md")}`;
const NEW_ROOT = "Create a new root (`portcullis sign root`)";
const NODES_DELAY =
    "If that run cannot reach Vault, repeat it after ten minutes, when the nodes have the new chain.";

/** A renewal that gains less than this is not worth a signature. */
const MIN_GAIN_MS = 90 * 86_400_000;

function formatSigning(tier: Exclude<Tier, "root">, signer: string): string {
    const output = tier === "issuer" ? nameOutput("request") : quoteArgument(`requests.${tier}`);
    return `the output ${output} with ${signer} (\`portcullis sign csr --tier ${tier}\`)`;
}

/** A ProductionVault passes its files on to its issuer itself. */
function mentionIssuer(): string {
    return chooseWording(", also in VaultPki", "");
}

export function formatRootMove(): string {
    return `Install the output ${nameOutput("roots")} on every client. Then sign ${formatSigning("intermediate", "the new root")}, replace ${nameArgument("signed.root")} and ${nameArgument("signed.intermediate")}${mentionIssuer()}, put the old root in ${nameArgument("trustedRoots")}, and run \`pulumi up\` (step 2 of ${ROOT_GUIDE}).`;
}

function describeTierSteps(tier: Tier): Steps {
    if (tier === "root") {
        const rootList = `with ${nameArgument("revocation")}, also add its CRL`;
        return {
            renewal: `${NEW_ROOT}, add it to ${nameArgument("trustedRoots")} (${rootList}), and run \`pulumi up\` (step 1 of ${ROOT_GUIDE}).`,
            afterExpiry: `${NEW_ROOT}, or take the next one from ${nameArgument("trustedRoots")}, and ${chooseWording("set", "save")} it as ${nameArgument("signed.root")}${mentionIssuer()} (${rootList}, in place of the old root's). Sign the intermediate, and then the server and the issuer, again. Deploy them in one \`pulumi up\`, and install the new root on every client. ${NODES_DELAY}`,
        };
    }
    const [signer, alsoThere] =
        tier === "intermediate" ? ["the root", mentionIssuer()] : ["the intermediate", ""];
    const renewal = `Sign ${formatSigning(tier, signer)}, replace ${nameArgument(`signed.${tier}`)}${alsoThere}, and run \`pulumi up\`.`;
    const lateSteps = {
        intermediate: ` Renew an expired server certificate in the same run. ${NODES_DELAY}`,
        issuer: "",
        server: ` ${NODES_DELAY}`,
    };
    return { renewal, afterExpiry: renewal + lateSteps[tier] };
}

/**
 * Returns the steps for the first certificate of a chain. No certificate outlives its issuer, so they begin with the
 * authorities above it that end too soon.
 * @param ownRenewal replaces the tier's usual step before the expiry
 */
export function describeRenewal(
    tier: Tier,
    [certificate, ...above]: readonly ParsedCertificate[],
    ownRenewal = describeTierSteps(tier).renewal,
): Steps {
    const { afterExpiry } = describeTierSteps(tier);
    const limit = (certificate?.notAfter.getTime() ?? 0) + MIN_GAIN_MS;
    const ending = above.findLast(({ notAfter }) => notAfter.getTime() < limit);
    if (ending === undefined) return { renewal: ownRenewal, afterExpiry };
    const end = `which ends on ${formatTime(ending.notAfter)}`;
    const first = isSelfSigned(ending)
        ? `Replace the root first, ${end}: follow ${ROOT_GUIDE}.`
        : `Renew the intermediate first, ${end}: have its request signed again, and replace ${nameArgument("signed.intermediate")}${chooseWording(" in each component", "")}.`;
    const ifRootExpired = isSelfSigned(ending) ? "If the root has expired, take its step instead. " : "";
    return { renewal: `${first} ${ownRenewal}`, afterExpiry: `${ifRootExpired}${first} ${afterExpiry}` };
}

export function formatIssuerRenewal(nextGeneration: number): string {
    return `Set ${nameArgument("generation", String(nextGeneration))} and run \`pulumi up\`. ${describeTierSteps("issuer").renewal}`;
}

export function formatHandoverStep(serialNumber: string): string {
    return `Give the output ${quoteArgument("tls")} to every server that presents it. Then add "${shortenSerial(serialNumber)}" to ${nameArgument("inUse")}, and run \`pulumi up\`.`;
}

export function formatRootHandoverStep(fingerprint: string): string {
    return `Install the output ${nameOutput("roots")} on every client. Then add "${shortenSerial(fingerprint)}" to ${nameArgument("inUse")}, and run \`pulumi up\`.`;
}

export function formatRootDrop(inUseUntil: string): string {
    return `Wait until ${formatTime(new Date(inUseUntil))}, and until every server has the new chain. Then remove the old root from ${nameArgument("trustedRoots")}, and its CRL from ${nameArgument("revocation.lists")}, run \`pulumi up\`, and remove the old root from every client (step 3 of ${ROOT_GUIDE}).`;
}

/** Returns one command for each authority that has signed some of the certificates. */
export function formatRevokeCommands(items: readonly KnownCertificate[], { known }: TrustView): string {
    const flagsBySigner = new Map<string, string>();
    for (const { certificate } of items) {
        const issuers = listIssuers(certificate, known);
        const issuer = issuers.find(({ isCurrent }) => isCurrent) ?? issuers.at(-1);
        const signer =
            issuer === undefined
                ? "its issuer"
                : `the ${issuer.tier} ${formatCertificate(issuer.certificate)}`;
        flagsBySigner.set(
            signer,
            `${flagsBySigner.get(signer) ?? ""} --revoke-serial ${certificate.serialNumber}`,
        );
    }
    return [...flagsBySigner]
        .map(
            ([signer, flags]) => `\`portcullis sign crl --ca CA --key KEY --out CRL${flags}\` with ${signer}`,
        )
        .join(", and ");
}

/** Returns the step that ends a replaced key, which must cover all of its certificates. */
export function formatKeyEnding({ certificate, tier }: KnownCertificate, view: TrustView): string {
    const ofKey = view.known.filter((other) => hasSameKey(other.certificate, certificate));
    const unrevoked = ofKey.filter((other) => !isListed(other.certificate, view.lists));
    const lastUse = ofKey.map(({ inUseUntil }) => (inUseUntil === "" ? 0 : Date.parse(inUseUntil)));
    const wait =
        tier === "server"
            ? "once no server uses it"
            : `after ${formatTime(new Date(Math.max(...lastUse)))}, when nothing depends on it`;
    const revoke = `Revoke it ${wait}: run ${formatRevokeCommands(unrevoked, view)}, put the CRL in ${nameArgument("revocation.lists")}${chooseWording(" of OfflineAuthority", "")}, and run \`pulumi up\`.`;
    if (ofKey.every((other) => readListAddresses(other.certificate).length > 0))
        return `${revoke} Only clients that check revocation then refuse it, so also follow "Give Vault the CRLs" in ${locatePage("docs/emergency/leaked.md")}.`;
    const otherClients = `Its certificate has no CRL URL, so other clients accept the key until you move to ${tier === "intermediate" ? "a new root" : "a new root and a new intermediate key"}.`;
    return `${unrevoked.length > 0 ? `${revoke} ` : ""}Give each client the CRL that revokes it, and follow "Give Vault the CRLs" in ${locatePage("docs/emergency/leaked.md")}. ${otherClients}`;
}
