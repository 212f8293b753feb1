/** Builds the IAM policy that lets cert-manager answer ACME DNS challenges in one Route 53 hosted zone. */
import type { ResolvedAcmeArgs } from "./issuers/acme";
import { policyDocument, allow, type PolicyDocument } from "../../shared/aws/policies";

/**
 * Allows writing only TXT records in the hosted zone. Unless `followCnames` is set, only the challenge names of `zones`
 * are allowed. No list permission is needed, because cert-manager's issuers specify the hosted zone's ID.
 */
export function buildDnsPolicy(
    partition: string,
    args: Pick<ResolvedAcmeArgs, "hostedZoneId" | "zones" | "followCnames">,
): PolicyDocument {
    const { hostedZoneId, zones, followCnames = false } = args;
    const namesKey = "route53:ChangeResourceRecordSetsNormalizedRecordNames";
    const typesKey = "route53:ChangeResourceRecordSetsRecordTypes";
    return policyDocument([
        // Change IDs are not known in advance.
        allow("SeeChangesDone", ["route53:GetChange"], [`arn:${partition}:route53:::change/*`]),
        {
            Sid: "WriteProofs",
            Effect: "Allow",
            Action: ["route53:ChangeResourceRecordSets"],
            Resource: [`arn:${partition}:route53:::hostedzone/${hostedZoneId}`],
            Condition: {
                "ForAllValues:StringEquals": { [typesKey]: ["TXT"] },
                ...(!followCnames && {
                    "ForAllValues:StringLike": { [namesKey]: zones.flatMap(listChallengeNames) },
                }),
                // `ForAllValues` is also true for a missing key, so require the keys to be present.
                Null: { [typesKey]: "false", ...(!followCnames && { [namesKey]: "false" }) },
            },
        },
    ]);
}

/** Returns IAM patterns for the names of a zone's challenge records (RFC 8555, 8.4). */
function listChallengeNames(zone: string): readonly string[] {
    return [`_acme-challenge.${zone}`, `_acme-challenge.*.${zone}`];
}
