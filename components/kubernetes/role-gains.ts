/** Compares who may assume the IAM role of a service account, and the role's boundary, with the deployed role. */
import type * as pulumi from "@pulumi/pulumi";
import { listClauses } from "../../provider/shared/iam/clauses";
import { BOUNDARY, type ReadChild, type Setting } from "../shared/access/gains";
import type { ReadValue } from "../shared/access/setting-values";
import type { PolicyDocument } from "../shared/aws/policies";

/** Names each service account of a trust policy, with its cluster. */
const readAccounts: ReadValue = (policy) => ({
    value: listClauses(policy).map(({ principal, conditions }) => {
        const parts = conditions.filter(({ key }) => !key.endsWith(":aud"));
        parts.sort((a, b) => a.key.localeCompare(b.key));
        return `${parts.flatMap(({ values }) => values).join("/")} at ${principal}`;
    }),
});

export function compareRole(
    read: ReadChild,
    trustPolicy: pulumi.Output<PolicyDocument>,
    boundary: pulumi.Input<string> | undefined,
    [suffix, argument, may]: readonly [suffix: string, argument: string, may: string],
): Setting[] {
    const trusted = read(suffix, "assumeRolePolicy") ?? { value: {} };
    return [
        [argument, trusted, trustPolicy, { read: readAccounts, may, isDerived: true }],
        ["permissionsBoundary", read(suffix, "permissionsBoundary"), boundary, BOUNDARY],
    ];
}
