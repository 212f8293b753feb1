/** Which records the role of CertIssuers may write in Route 53, by a simulator of IAM. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildDnsPolicy } from "../../../components/kubernetes/cert-issuers/policies";
import { findSimulator, simulate } from "../../oracles/aws/iam-simulate";
import { foundOrSkip } from "../../support/shared/skip";

const DOMAIN = "cloud.example.org";
const ZONE_ID = "Z0123456789ABCDEFGHIJ";
const CASES = [
    ["a proof for the zone itself", [""], ["TXT"], "Allowed"],
    ["proofs for several names", [".", ".a.b."], ["TXT"], "Allowed"],
    ["an address of that name", ["."], ["A"], "ImplicitlyDenied"],
    ["a proof, and an address beside it", ["."], ["TXT", "A"], "ImplicitlyDenied"],
    ["a text at the zone's own name", [DOMAIN], ["TXT"], "ImplicitlyDenied"],
    ["a proof, and another text beside it", [".", `_dmarc.${DOMAIN}`], ["TXT"], "ImplicitlyDenied"],
    ["a proof for another zone", ["_acme-challenge.example.org"], ["TXT"], "ImplicitlyDenied"],
    [
        "a proof for a zone whose name ends alike",
        ["_acme-challenge.mycloud.example.org"],
        ["TXT"],
        "ImplicitlyDenied",
    ],
    ["no record", [], [], "ImplicitlyDenied"],
] as const;

function buildAttempt(names: readonly string[], types: readonly string[]) {
    const records = {
        "route53:ChangeResourceRecordSetsNormalizedRecordNames": names.map((name) =>
            name === "" || name.startsWith(".") ? `_acme-challenge${name || "."}${DOMAIN}` : name,
        ),
        "route53:ChangeResourceRecordSetsRecordTypes": types,
    };
    return {
        principal: "arn:aws:iam::123456789012:role/certs-dns-role",
        action: "route53:ChangeResourceRecordSets",
        resource: `arn:aws:route53:::hostedzone/${ZONE_ID}`,
        identityPolicy: buildDnsPolicy("aws", { hostedZoneId: ZONE_ID, zones: [DOMAIN] }),
        context: names.length === 0 ? {} : records,
    };
}

describe("the role of issuers by ACME", () => {
    let verdicts: readonly string[];

    before(async function () {
        const attempts = CASES.map(([, names, types]) => buildAttempt(names, types));
        verdicts = await simulate(foundOrSkip(this, await findSimulator()), attempts);
    });

    for (const [index, [what, , , verdict]] of CASES.entries()) {
        it(`${verdict === "Allowed" ? "may" : "may not"} write ${what}`, () => {
            assert.equal(verdicts[index], verdict);
        });
    }
});
