/** A certificate of which only the names are known gets the same answer as any other. */
import { expect, test } from "@jest/globals";
import { acceptsCertificate } from "../../../../../provider/outscale/certificates/admission";

test.each([
    [["a"], ["ada"], "a", "ada", true],
    [["a"], ["ada"], "b", "ada", false],
    [["a"], ["ada"], "a", "eve", false],
    [["a"], ["ada"], undefined, "", true],
    [[undefined], [], "b", "eve", true],
    [[], [], "a", "ada", false],
])(
    "a rule for the CAs %j and the names %j, and %s's certificate for %j",
    (issuers, cns, issuer, commonName, isAccepted) => {
        expect(acceptsCertificate({ issuers, cns, ipRanges: ["192.0.2.0/24"] }, { issuer, commonName })).toBe(
            isAccepted,
        );
    },
);
