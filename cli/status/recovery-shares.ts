/** Reports who holds a Vault cluster's recovery shares, and whether those are being replaced, or are not the stack's. */
import { hasEncrypted, type ExportedResource, type StateDetails } from "../../provider/engine/exported-state";
import { filterByToken } from "../../provider/engine/stored-resources";
import { findProductionPart, rewordForPart } from "../../provider/shared/text/production-terms";
import { initializationSchema } from "../../provider/vault/initialization/inputs";
import { parsePgpKey, readPgpName } from "../../provider/vault/initialization/pgp";
import { listTexts, NOT_KNOWN, readAt } from "./gates";
import type { Finding, Row, Section } from "./report";

export function findUnsettledShares({ state }: StateDetails): readonly Finding[] {
    return filterByToken(state.resources, "vault:VaultInitialization").flatMap(
        ({ name, outputs, parent = "" }): Finding[] => {
            const base = { component: name, topic: "deployment", state: "attention" } as const;
            if (outputs.shareStep !== undefined) {
                const text =
                    "A change of the recovery shares is unfinished: Vault may no longer accept the shares in the stack's outputs.";
                return [{ ...base, text, remedy: "Run `pulumi up`, which names the next step." }];
            }
            if (outputs.liveShares === undefined || outputs.adopt === true) return [];
            const text = "The recovery shares that Vault accepts are not those that the program declares.";
            const remedy = "List today's holders in `pgpKeys`, raise `shareGeneration`, and run `pulumi up`.";
            return [{ ...base, text, remedy: rewordForPart(remedy, findProductionPart(parent)) }];
        },
    );
}

export function describeShares({ name, outputs }: ExportedResource): readonly Section[] {
    const {
        liveShares,
        pgpKeys,
        pgpFingerprints,
        shareSecrets,
        secretsManager,
        shareStep,
        recoveryThreshold,
    } = outputs;
    if (outputs.development !== undefined) return [];
    const keys = initializationSchema.shape.pgpKeys.safeParse(pgpKeys).data ?? [];
    const names = new Map(keys.map((key) => [parsePgpKey(key).fingerprint, readPgpName(key)]));
    const describe = (holders: readonly string[], threshold: unknown, when: string): Row[] =>
        holders.map((holder) => ({
            who: names.get(holder) ?? holder,
            how: `${secrets.includes(holder) ? "a secret in Secrets Manager" : `with the PGP key ${holder}`}${when}`,
            rights: [
                `a root token, with ${typeof threshold === "number" ? threshold : "an unknown number"} of the ${holders.length} shares`,
            ],
        }));
    const secrets = listTexts(shareSecrets) ?? [];
    const isSecret = hasEncrypted([liveShares, pgpKeys, pgpFingerprints, shareSecrets, secretsManager]);
    const holders = [...(listTexts(readAt(liveShares, "holders") ?? pgpFingerprints) ?? []), ...secrets];
    const isChanging = shareStep !== undefined;
    const rows = [
        ...describe(
            holders,
            readAt(liveShares, "threshold") ?? recoveryThreshold,
            isChanging ? ", until the new shares are verified" : "",
        ),
        ...describe(
            isChanging ? [...names.keys()] : [],
            recoveryThreshold,
            ", once the new shares are verified",
        ),
    ];
    const unchecked = [
        ...(isSecret || holders.length === 0 ? [`who holds the shares: that is ${NOT_KNOWN}`] : []),
        ...(secrets.length > 0 ? ["who can read these secrets"] : []),
        ...(holders.length > secrets.length && !holders.every((each) => names.get(each))
            ? ["whose keys those are that have no name here"]
            : []),
        "who has a copy of a share, or a root token that the shares have made",
        "shares that were made by hand since the last refresh, and earlier ones, which a restored snapshot brings back",
    ];
    return [
        {
            id: "shares",
            title: `the recovery shares of Vault "${name}"`,
            rows: isSecret ? [] : rows,
            unchecked,
        },
    ];
}
