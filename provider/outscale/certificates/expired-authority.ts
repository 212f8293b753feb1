/** Explains why an account refuses Pulumi after the authority that AccountMfa uploaded has expired. */
import { readValidityPeriod } from "../../pki/x509/chain";
import { PortcullisError } from "../../shared/errors";
import type { SavedOutputs } from "../mfa/saved-outputs";
import { describeWayBack } from "./admission";
import { toCertificateRules } from "./update-list";
import { isRefusedByRules } from "../api/client";

/** Returns undefined for other errors, and while the issuing authority of the last finished deployment is valid. */
export function explainExpiredAuthority(
    error: unknown,
    saved: SavedOutputs | undefined,
    now: Date,
): PortcullisError | undefined {
    if (!isRefusedByRules(error) && !(error instanceof Error && isRefusedByRules(error.cause)))
        return undefined;
    const [pem] = saved?.authorityPems ?? [];
    const end = pem === undefined ? undefined : readValidityPeriod(pem).notAfter;
    if (end === undefined || end > now) return undefined;
    const recorded = saved?.lastDeployment.rules.filter(({ ruleId }) => ruleId !== undefined) ?? [];
    const rules = recorded.length === 0 ? undefined : toCertificateRules(recorded);
    return new PortcullisError({
        code: "Lockout",
        problem: `The account refuses Pulumi's calls: its CA expired on ${end.toISOString().slice(0, 10)}, so it accepts none of that CA's certificates. The account was not changed.`,
        remedy: `\`pulumi up\` uploads the renewed CA, but ${describeWayBack(rules)}. Then hand out the new certificates.`,
    });
}
