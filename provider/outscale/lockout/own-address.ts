/** Finds the address from which OUTSCALE sees this run's calls, in the account's API log (docs/adr/0114). */
import { ignoreIf, PortcullisError } from "../../shared/errors";
import { isRange } from "../../shared/ranges";
import { isPermissionDenied } from "../api/errors";
import { getRunState } from "../run-state";
import type { ApiContext } from "./account-access";

const ADDRESS_VARIABLE = "PORTCULLIS_SOURCE_ADDRESS";
/** OUTSCALE does not document how soon its log has a call. These attempts take two minutes. */
const ATTEMPTS = 16;

/** @throws PortcullisError `Lockout` if neither the log nor the user tells it */
export function findOwnAddress(context: ApiContext, attempts = ATTEMPTS): Promise<string> {
    return (getRunState(context).ownAddress ??= readOwnAddress(context, attempts));
}

async function readOwnAddress({ client, sleep }: ApiContext, attempts: number): Promise<string> {
    const given = process.env[ADDRESS_VARIABLE]?.trim() ?? "";
    const { ResponseContext } = await client.call("ReadApiAccessRules", {});
    const Filters = { RequestIds: [ResponseContext?.RequestId ?? ""] };
    for (let attempt = 1; ; attempt += 1) {
        const answer = await client.call("ReadApiLogs", { Filters }).catch(ignoreIf(isPermissionDenied));
        const address = [answer?.Logs[0]?.QueryIpAddress ?? "", given].find(isRange);
        if (address !== undefined) return address;
        if (answer === undefined || answer.Logs.length > 0 || attempt === attempts)
            throw new PortcullisError({
                code: "Lockout",
                problem: `This change takes an address out of the access rules, and it is not known whether Pulumi calls from there: ${answer ? "OUTSCALE's log does not show its address" : "the access key may not call ReadApiLogs"}.`,
                remedy: `${answer ? "Run again" : "Allow that call"}, or set ${ADDRESS_VARIABLE} to this machine's public address. This change was not made.`,
            });
        await sleep(attempt * 1_000);
    }
}
