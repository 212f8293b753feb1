/** Lists the expiries of the certificates that a stack issues, with the steps that fit the accounts that accept them. */
import type { AccessPart } from "../../engine/state/stored-resources";
import { hasExpired, readAuthorityId } from "../../pki/clients/history";
import {
    describeRenewal,
    type IssuedCertificates,
    type StoredClient,
    type StoredIssued,
} from "../../pki/clients/stored-clients";
import { tryParseCertificate } from "../../pki/x509/parsed-certificate";
import { markRefused, planEndings } from "../certificates/admission";
import { listEarlierExpiries } from "../certificates/expiries";
import { formatRecovery, readClientHistory, UNKNOWN_RULE, type AccountCertificates } from "./certificates";
import { nameArgument } from "../../shared/text/naming";

/** @param accounts by the ids of their owners */
export function listIssuedExpiries(
    issued: IssuedCertificates,
    accounts: ReadonlyMap<string, AccountCertificates>,
    now: Date,
): readonly AccessPart[] {
    const findAccounts = (issuer: string | undefined) =>
        [...accounts.values()].filter(({ authorities }) =>
            [...authorities.values()].some(({ id }) => id === issuer),
        );
    // While the account has a valid authority, an update gets in with the certificate that it has just issued.
    const findRecovery = (
        { state }: StoredIssued,
        account: AccountCertificates | undefined,
    ): string | undefined => {
        const at = new Date(Math.max(now.getTime(), Date.parse(state.notAfter)));
        const isClosed = [...(account?.authorities.values() ?? [])].some((authority) =>
            hasExpired(authority, at),
        );
        return account && isClosed ? formatRecovery(account.rules) : undefined;
    };
    const describeClient = (client: StoredClient): readonly AccessPart[] => {
        const own = accounts.get(client.owner.id);
        if (own !== undefined) return [describeRenewal(client, "client", findRecovery(client, own))];
        const history = readClientHistory(client);
        const accepting = findAccounts(history.at(-1)?.issuer);
        const rules = accepting.length === 0 ? [UNKNOWN_RULE] : accepting.flatMap((account) => account.rules);
        const expiries = listEarlierExpiries(markRefused(history, rules), {
            source: `the output ${nameArgument("certificatePem")}, with ${nameArgument("privateKeyPem")} if there is one`,
            describeEnding: planEndings(history, rules, "plain"),
            // Plain rules do not record when they changed, so this is the earliest time that it can have been.
            findRefusalTime: () => tryParseCertificate(client.state.certificatePem)?.notBefore.toISOString(),
            now,
        });
        return [
            describeRenewal(client, "client", findRecovery(client, accepting[0])),
            { owner: client.owner, expiries },
        ];
    };
    return [
        ...issued.authorities.map((item) =>
            describeRenewal(
                item,
                "authority",
                findRecovery(item, findAccounts(readAuthorityId(item.state.certificatePem))[0]),
            ),
        ),
        ...issued.clients.flatMap(describeClient),
        ...issued.unread,
    ];
}
