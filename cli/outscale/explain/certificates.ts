/** Reports which rules accept each client certificate that a state knows, including the replaced ones. */
import type { StoredResource } from "../../../provider/engine/state/stored-resources";
import { acceptsCertificate } from "../../../provider/outscale/certificates/admission";
import { toAccountAccess } from "../../../provider/outscale/lockout/account-access";
import { readAccounts } from "../../../provider/outscale/stored-access/read-accounts";
import { hasExpired, readAuthorityId, type ListedCertificate } from "../../../provider/pki/clients/history";
import { readIssuedCertificates } from "../../../provider/pki/clients/stored-clients";
import { readValidityPeriod } from "../../../provider/pki/x509/chain";
import type { AccountSnapshot } from "./explain";
import type { CertificateReport } from "./report";

const INCOMPLETE_NOTE = "The list of certificates is incomplete. `portcullis status` says what is missing.";

export function explainCertificates(
    resources: readonly StoredResource[],
    snapshot: AccountSnapshot,
    authorityPems: readonly string[],
    at: Date,
): { readonly certificates: readonly CertificateReport[]; readonly notes: readonly string[] } {
    const issued = readIssuedCertificates(resources);
    const accounts = readAccounts(resources, issued, at).map(({ certificates }) => certificates);
    const rules = toAccountAccess(snapshot.rules, snapshot.cas, authorityPems).rules.map((rule) => ({
        ...rule,
        issuers: rule.authorities
            .filter(
                ({ gone, certificatePem: pem }) =>
                    gone !== true && (pem === undefined || readValidityPeriod(pem).notAfter > at),
            )
            .map(({ certificatePem: pem }) => (pem === undefined ? undefined : readAuthorityId(pem))),
    }));
    const decide = (item: ListedCertificate): Pick<CertificateReport, "by" | "undetermined"> => {
        const possible = rules.filter((rule) => acceptsCertificate(rule, item));
        const certain = possible.filter((rule) =>
            acceptsCertificate({ ...rule, issuers: rule.issuers.filter((id) => id !== undefined) }, item),
        );
        return {
            by: certain.map(({ id }) => id),
            undetermined: possible.filter((rule) => !certain.includes(rule)).map(({ id }) => id),
        };
    };
    // Each account lists the stack's other clients too.
    const unique = new Map(
        accounts
            .flatMap(({ list }) => list)
            .map((item) => [`${item.holder} ${item.serialNumber} ${item.notAfter}`, item]),
    );
    const certificates = [...unique.values()]
        .filter((item) => item.notAfter !== "" && !hasExpired(item, at))
        .map((item) => ({
            holder: item.holder,
            serialNumber: item.serialNumber || null,
            keyFingerprint: item.keyFingerprint || null,
            notAfter: item.notAfter,
            status: item.status,
            ...decide(item),
        }));
    const isIncomplete = [...issued.unread, ...accounts.flatMap(({ parts }) => parts)].some(
        ({ unread }) => unread !== undefined,
    );
    return { certificates, notes: isIncomplete ? [INCOMPLETE_NOTE] : [] };
}
