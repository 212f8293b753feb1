/** Builds AccountMfa's output `validCertificates` from the list that its plan stores (docs/adr/0055). */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import {
    describeHistory,
    hasExpired,
    listedCertificateSchema,
    mergeHistories,
    subtractCertificates,
} from "../../../../provider/pki/clients/history";
import type { ValidCertificate } from "../../../../provider/pki/valid-certificates";
import { MAX_NAMES } from "../../../../provider/shared/access/table";
import { joinNamesTruncated } from "../../../../provider/shared/text/join-names";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { warnNow } from "../../../shared/pulumi/warn";
import type { Setup } from "../setup";

/** A client's certificate that has not expired. The rules decide whether it gets in. */
export interface ValidClientCertificate extends ValidCertificate {
    /** "current", "earlier" if its holder has a newer one, or "removed" if its holder was taken out of `clients`. */
    readonly status: string;
}

const listSchema = z.array(listedCertificateSchema).optional().catch(undefined);

/** The plan has no list while its `holders` imply it, and lags behind in a run that leaves it out. */
export function listValidCertificates(
    { clients, parent, savedOutputs }: Setup,
    planList: pulumi.Output<unknown>,
): pulumi.Output<ValidClientCertificate[]> {
    const pems = clients.map((client) => client.certificatePem);
    // A preview takes a missing output for an unknown one.
    const stored = Promise.all([valueIfKnown(planList), savedOutputs]).then(([list, saved]) => {
        const last = listSchema.parse(saved?.validCertificates);
        const isSame =
            last?.length === clients.length &&
            last.every(({ holder }) => clients.some(({ name }) => name === holder));
        return list === undefined && isSame ? last : planList;
    });
    return pulumi.all([stored, pulumi.all(pems)]).apply(([value, clientPems]) => {
        const known = listSchema.parse(value);
        const histories = new Map(
            clients.map(({ name }, index) => [name, describeHistory(name, [clientPems[index]])]),
        );
        const now = new Date();
        const list = mergeHistories(known ?? [], histories).filter((item) => !hasExpired(item, now));
        const unlisted =
            known === undefined || pulumi.runtime.isDryRun() ? [] : subtractCertificates(list, known);
        if (unlisted.length > 0) {
            const names = joinNamesTruncated([...new Set(unlisted.map(({ holder }) => holder))], MAX_NAMES);
            warnNow(
                `AccountMfa: there are new certificates for ${names}. Run a full \`pulumi up\`, which says how to hand them out, and by when.`,
                parent,
            );
        }
        return list.map(({ holder, serialNumber, keyFingerprint, notAfter, status }) => ({
            holder,
            serialNumber,
            keyFingerprint,
            notAfter,
            status,
        }));
    });
}
