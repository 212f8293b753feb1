/** A PKI whose certificates are renewed, replaced and rolled back, and the history that its deployments store. */
import { beforeAll } from "@jest/globals";
import type { Tier } from "../../../../../provider/pki/offline/tiers";
import { listReplacedChains, type ChainHistory } from "../../../../../provider/pki/replaced-chains";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { daysFromNow } from "../../../../support/pki/certificates";
import { certified, makeTiers, type Tiers } from "../../../../support/pki/tiers";

export type Signed = ChainHistory["certificates"];

/** The root of both ends on day 3000, the intermediate on day 1500, and the server on day 300. */
export let tiers: Tiers;
export let others: Tiers;

export function useTiers(): void {
    beforeAll(async () => {
        [tiers, others] = await Promise.all([makeTiers(), makeTiers("Other")]);
    });
}

export function selectChain({ root, intermediate, server }: Tiers): Signed {
    return { root: root.pem, intermediate: intermediate.pem, server: server.pem };
}

/** Signs a certificate that ends on that day, for the key that the tier has in `keys`. */
export function renew(tier: Exclude<Tier, "issuer">, day: number, keys = tiers): Promise<string> {
    const notAfter = daysFromNow(day);
    if (tier !== "root")
        return certified(tier, keys[tier].request, tiers[tier === "server" ? "intermediate" : "root"], {
            notAfter,
        });
    const { subject, publicKey } = parseCertificate(tiers.root.pem);
    return certified(tier, tiers.issuer.request, tiers.root, {
        subject,
        publicKey,
        issuerPem: undefined,
        notAfter,
    });
}

/** Deploys the first chain of `tiers`, and then each change on its day. */
export function deployChanges(...changes: (readonly [day: number, change: Signed])[]): ChainHistory {
    return changes.reduce<ChainHistory>(
        (before, [day, change]) => {
            const after = { certificates: { ...before.certificates, ...change }, overlap: "1d" };
            return { ...after, replaced: listReplacedChains(before, after, daysFromNow(day)) };
        },
        { certificates: selectChain(tiers) },
    );
}
