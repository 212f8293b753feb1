/** Refuses to drop a certificate that is already deployed, unless `keepSigned` is false. */
import { getMocks } from "../../provider/engine/classes/internals";
import { mayGoWithoutState } from "../../provider/engine/engine-names";
import { throwIfFailures } from "../../provider/shared/invalid-args";
import { isObject } from "../shared/arguments/type-guards";
import type { DeployedContext } from "../shared/children/context";
import { locatePage } from "../../provider/shared/manual";
import { getNaming, nameArgument } from "../../provider/shared/text/naming";
import { findOutputs } from "../shared/state/find-deployment";

interface SignedArgs {
    readonly keepSigned?: boolean;
    readonly mode?: string;
    readonly signed?: object;
}

export const LOST_STATE_HINT = `If the state was lost, follow "Vault's stack" in ${locatePage("docs/emergency/lost.md")} instead.`;

/** A unit test has other keys than those that a program's certificates were signed for. */
export function knowsStackKeys(): boolean {
    return getMocks() === undefined && !mayGoWithoutState();
}

/**
 * Resolves once the check has passed.
 * @param suffix the name suffix of the component's SignedCertificates, which has the deployed certificates
 */
export function checkStillSigned(
    { kind, name, guard, readChildren }: DeployedContext,
    suffix: string,
    { keepSigned = true, mode, signed }: SignedArgs,
): Promise<void> {
    return guard(async () => {
        const children = keepSigned ? await readChildren() : [];
        // Development mode signs its certificates again, unless those that are deployed were signed offline.
        if (mode === "development" && children.some((child) => child.suffix === "root-key")) return;
        const deployed = findOutputs(children, suffix)?.signed;
        const declared = listTiers(signed);
        const reason = `The certificate is missing, but the last deployment had it. Every resource that needs it would be deleted. Restore the certificate or its file. To remove it on purpose, set ${nameArgument("keepSigned", "false")} for one deployment.`;
        const failures = listTiers(deployed)
            .filter((tier) => !declared.includes(tier))
            // An issuer needs no intermediate of its own: the root may have signed it, or its file may have the chain.
            .filter((tier) => tier !== "intermediate" || !declared.includes("issuer"))
            // The authority of a ProductionVault reports the files that its issuer has too.
            .filter((tier) => getNaming()?.part !== "issuer" || tier === "issuer")
            .map((tier) => ({ property: `signed.${tier}`, reason }));
        throwIfFailures(kind, name, failures);
    });
}

function listTiers(signed: unknown): readonly string[] {
    return isObject(signed) ? Object.keys(signed).filter((tier) => typeof signed[tier] === "string") : [];
}
