/** Chooses AccountMfa's operator: the client whose certificate Pulumi itself presents to the API. */
import * as pulumi from "@pulumi/pulumi";
import { acceptsCertificate } from "../../../provider/outscale/certificates/admission";
import { ANY_IPV4 } from "../../../provider/shared/ranges";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { isDeferred } from "../../shared/arguments/type-guards";
import type { CertificateRuleArgs } from "./args";
import type { Client } from "./clients";
import { findLastOperator } from "./outputs/saved-outputs";
import { findOperator, isProtectedClient } from "./references";
import type { AccountSettings } from "./schema";
import type { RawSavedOutputs, Operator } from "./setup";

/** How widely the rules admit a client. Lower is better. */
const RANK = { fromAnywhere: 0, perhapsFromAnywhere: 1, fromSomewhere: 2, fromNowhere: 3 };

/** @param savedOutputs the outputs of the last finished deployment, which name the previous operator */
export function chooseOperator(
    args: AccountSettings,
    clients: readonly Client[],
    savedOutputs: Promise<RawSavedOutputs | undefined>,
): Operator {
    const { operator } = args;
    if (operator === undefined) return chooseDefaultOperator(args, clients, savedOutputs);
    if (typeof operator === "object") return { credentials: [operator], argument: "operator" };
    const client = findOperator(operator, clients);
    const isRefused = rankClient(client, args.rules) === RANK.fromNowhere;
    return { ...toOperator(client), ...(isRefused && { refusedName: operator }) };
}

function toOperator({ name, listCredentials }: Client) {
    return { credentials: listCredentials?.(), argument: `clients["${name}"]` };
}

function rankClient(client: Client, rules: AccountSettings["rules"]): number {
    return Math.min(RANK.fromNowhere, ...Object.values(rules).map((rule) => rankAdmission(rule, client)));
}

/** Picks the most widely admitted client. Ignores the order of `clients`, which not every Pulumi language preserves. */
function chooseDefaultOperator(
    { rules, protect }: AccountSettings,
    clients: readonly Client[],
    savedOutputs: Promise<RawSavedOutputs | undefined>,
): Operator {
    const candidates = clients
        .filter(({ listCredentials }) => listCredentials !== undefined)
        .map((client) => ({
            client,
            rank: rankClient(client, rules),
            isProtected: isProtectedClient(client.name, protect),
        }))
        .sort(
            (a, b) =>
                a.rank - b.rank ||
                Number(b.isProtected) - Number(a.isProtected) ||
                Number(b.client.name === "operator") - Number(a.client.name === "operator") ||
                (a.client.name < b.client.name ? -1 : 1),
        );
    const [best] = candidates;
    if (best === undefined) return { credentials: undefined };
    const tiedClients = candidates.filter(({ rank }) => rank === best.rank).map(({ client }) => client);
    const refusal = best.rank === RANK.fromNowhere && { refusedName: best.client.name };
    if (tiedClients.length === 1 || !canRunProviders()) return { ...toOperator(best.client), ...refusal };
    // Among tied clients, keep the operator of the last deployment.
    const chosen = savedOutputs.then((outputs) => {
        const previousName = findLastOperator(outputs);
        return toOperator(tiedClients.find(({ name }) => name === previousName) ?? best.client);
    });
    const credentials = pulumi.output(chosen.then((client) => client.credentials ?? []));
    return { credentials, argument: chosen.then(({ argument }) => argument), ...refusal };
}

/** A Pulumi output may turn out to be any value. */
function rankAdmission({ cns = [], ipRanges = [] }: CertificateRuleArgs, { commonName }: Client): number {
    // The casts are safe: names are only compared, and an output equals itself.
    const rule = { issuers: [undefined], cns: [cns].flat() as string[], ipRanges: [] };
    const isNamed = acceptsCertificate(rule, { commonName: commonName as string });
    const ranges = [ipRanges].flat();
    const isAnywhere = ranges.length === 0 || ranges.includes(ANY_IPV4);
    if (!isNamed && ![...rule.cns, commonName].some(isDeferred)) return RANK.fromNowhere;
    if (!isAnywhere && !ranges.some(isDeferred)) return RANK.fromSomewhere;
    return isNamed && isAnywhere ? RANK.fromAnywhere : RANK.perhapsFromAnywhere;
}
