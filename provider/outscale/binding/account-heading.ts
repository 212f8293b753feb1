/** Names the account of a run in the tables of who gets in. The key's source is only printed: colleagues' differ. */
import { ignoreIf } from "../../shared/errors";
import { withFallbackCertificates, type ApiContext } from "../lockout/account-access";
import type { ClientCertificate } from "../api/client";
import { getRunState } from "../run-state";
import { connectIfPossible, isServiceFailure, runIfOnline } from "./online";
import { isRealAccountId, readAccountId } from "./verify-account";

/** Describes the account as far as this run knows it. Returns undefined for a new stack without credentials. */
export function describeAccount(context: ApiContext): string | undefined {
    const { accountId, evidence } = getRunState(context);
    const origin = connectIfPossible(context)?.origin;
    if (isRealAccountId(accountId)) return formatAccount(accountId, origin);
    const recordedId = evidence.map((each) => each.accountId).find(isRealAccountId);
    if (recordedId !== undefined) return formatAccount(`${recordedId} according to the state`, origin);
    return origin && formatAccount("unknown", origin);
}

/** @param origin its `keySource` completes "key from …", such as `OSC_ACCESS_KEY` */
export function formatAccount(
    account: string,
    origin: { readonly region: string; readonly keySource?: string | undefined } | undefined,
): string {
    const region = origin === undefined ? "" : `, region ${origin.region}`;
    const key = origin?.keySource === undefined ? "" : `, key from ${origin.keySource}`;
    return `account ${account}${region}${key}`;
}

/** Asks for the account's id. A failure is left to the resources that need the account. */
export async function lookUpAccount(
    context: ApiContext,
    clientCertificates: readonly ClientCertificate[],
): Promise<void> {
    await runIfOnline(context, ({ client }) => {
        const api = withFallbackCertificates(client, { clientCertificates: [...clientCertificates] });
        return readAccountId(api, context).catch(ignoreIf(isServiceFailure));
    });
}
