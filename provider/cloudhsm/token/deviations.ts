/**
 * Finds deviations of a CloudHSM quorum token from AWS's few documented examples. A deviation does not prove that the
 * token is invalid, so an approver may accept the deviation by name with `--accept` (docs/adr/0016). A token's raw data
 * (`approvalData`) holds one record per HSM. A "service" is the category of operations that the token allows.
 */
import type { Violation } from "../violations";
import type { QuorumService } from "../operation/operation";
import {
    isPlausibleServiceNumber,
    hasPlausibleTime,
    readApprovalData,
    type HsmRecord,
} from "./approval-data";
import type { ServiceToken } from "./token-file";

/** The record versions that appear in AWS's user guide. */
const KNOWN_VERSIONS: ReadonlySet<number> = new Set([1, 2]);
const KNOWN_SERVICES: ReadonlySet<string> = new Set(["user", "quorum", "cluster", "key", "registration"]);

export interface TokenDeviation {
    /** The name for `--accept`. It includes the value found, so that accepting one value accepts no other. */
    readonly name: string;
    readonly description: string;
}

/** Shortens a newer CLI's service name, such as "user-management", to "user". Returns undefined if unknown. */
export function parseServiceName(name: string): string | undefined {
    const [first = ""] = name.split("-");
    return KNOWN_SERVICES.has(first) ? first : undefined;
}

/** @param service the service that the token should be for; undefined if the operation is unknown */
export function findDeviations(
    token: ServiceToken,
    { service, now }: { readonly service?: QuorumService | undefined; readonly now: Date },
): readonly TokenDeviation[] {
    const records = readApprovalData(token.approvalData) ?? [];
    const deviations = [...findDataDeviations(token.approvalData)];
    if (new Set(records.map(({ hsm }) => hsm)).size < records.length) {
        deviations.push({ name: "records", description: "The token has several records for the same HSM." });
    }
    if (!records.every((record) => hasPlausibleTime(record, now))) {
        const description =
            "The token's creation time is in the future or years ago, so its age cannot be checked. A clock may be wrong.";
        deviations.push({ name: "time", description });
    }
    return service === undefined
        ? deviations
        : [...deviations, ...findServiceDeviations(token, records, service)];
}

/** Checks the format and version of the raw data. This also applies to registration tokens. */
export function findDataDeviations(data: Buffer): readonly TokenDeviation[] {
    const records = readApprovalData(data);
    if (records === undefined) {
        const description =
            "The token's raw data has an unknown format, so its owner, service and age cannot be checked.";
        return [{ name: "format", description }];
    }
    return [...new Set(records.map(({ version }) => version))]
        .filter((version) => !KNOWN_VERSIONS.has(version))
        .map((version) => ({
            name: `version-${version}`,
            description: `The token's records have the unknown version ${version}, and were read like those of version 2.`,
        }));
}

/** Checks the records' service number as well as the service name, which is unsigned and may have been edited. */
function findServiceDeviations(
    { service: serviceName }: ServiceToken,
    records: readonly HsmRecord[],
    expected: QuorumService,
): readonly TokenDeviation[] {
    const deviations = [...new Set(records.map(({ service }) => service))]
        .filter((number) => !isPlausibleServiceNumber(expected, number))
        .map((number) => ({
            name: `${expected}-number-${number}`,
            description: `The token's records have the service number ${number}, which is not that of "${expected}" in AWS's examples. It may allow another kind of operation.`,
        }));
    if (serviceName === undefined || parseServiceName(serviceName) !== undefined) return deviations;
    const description = `The token names the unknown service "${serviceName}", where "${expected}" is expected.`;
    return [...deviations, { name: `${expected}-named-${serviceName}`, description }];
}

export function formatAcceptFlag(deviations: readonly Pick<TokenDeviation, "name">[]): string {
    return `--accept ${[...new Set(deviations.map(({ name }) => name))].join(",")}`;
}

/** Returns a violation for each deviation that the approver has not accepted. */
export function listUnaccepted(
    deviations: readonly TokenDeviation[],
    accepted: readonly string[] = [],
): readonly Violation<"unfamiliar">[] {
    const unaccepted = deviations.filter(({ name }) => !accepted.includes(name));
    const remedy = `AWS does not document this part of a token. Ask the person who generated it whether the CloudHSM CLI wrote it like this. If so, add ${formatAcceptFlag(unaccepted)}.`;
    return unaccepted.map(({ description }) => ({ kind: "unfamiliar", problem: description, remedy }));
}
