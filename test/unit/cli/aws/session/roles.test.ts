/** Which roles an assertion names, in every way that identity providers write them, and which one is meant. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { chooseRole, parseRolePairs } from "../../../../../cli/aws/session/roles";
import { SignInFailed } from "../../../../../cli/aws/sign-in/failure";
import { parseAssertion } from "../../../../../cli/aws/session/assertion";

const ROLE = "arn:aws:iam::123456789012:role/Deploy";
const IDP = "arn:aws:iam::123456789012:saml-provider/Staff";

describe("reading", () => {
    test("a thousand roles, but not tags that would block the parser", () => {
        const values = `<AttributeValue>${ROLE},${IDP}</AttributeValue>`.repeat(1_000);
        const xml = `<Attribute Name="https://aws.amazon.com/SAML/Attributes/Role">${values}</Attribute>`;
        expect(parseAssertion(btoa(xml)).roles).toHaveLength(1_000);
        expect(() => parseAssertion(btoa("<a>".repeat(10_001)))).toThrow("more than 10000 tags");
    });

    test.each([
        ["role first", `${ROLE},${IDP}`],
        ["provider first", `${IDP},${ROLE}`],
        ["spaces and line ends", `\n  ${ROLE} , \n ${IDP}\n`],
    ])("%s", (_what, value) => {
        expect(parseRolePairs([value])).toEqual([{ role: ROLE, idp: IDP }]);
    });

    test.each(["aws-cn", "aws-us-gov", "aws-eusc", "aws-iso-b"])("the partition %s", (partition) => {
        const [role, idp] = [ROLE, IDP].map((arn) => arn.replace("arn:aws:", `arn:${partition}:`));
        expect(parseRolePairs([`${idp},${role}`])).toEqual([{ role, idp }]);
    });

    test.each([
        "",
        ROLE,
        `${ROLE},${ROLE}`,
        `${IDP},${IDP}`,
        `${ROLE},${IDP},${IDP}`,
        `${ROLE};${IDP}`,
        "Deploy,Staff",
        `${ROLE},arn:aws:iam::123456789012:oidc-provider/Staff`,
    ])("%j is no pair", (value) => {
        expect(parseRolePairs([value])).toEqual([]);
    });

    test("any names, in any order, each pair once", async () => {
        const letters = Array.from("abzABZ019+=,.@_-");
        const name = fc.string({ unit: fc.constantFrom(...letters), minLength: 1, maxLength: 64 });
        const path = fc.array(fc.stringMatching(/^[\w-]{1,9}$/), { maxLength: 3 });
        const pair = fc.record({ name, path, idp: fc.stringMatching(/^[\w.-]{1,20}$/), swap: fc.boolean() });
        await fc.assert(
            fc.property(fc.uniqueArray(pair, { selector: (each) => JSON.stringify(each) }), (pairs) => {
                const expected = pairs.map((each) => ({
                    role: `arn:aws:iam::123456789012:role/${[...each.path, each.name].join("/")}`,
                    idp: `arn:aws:iam::123456789012:saml-provider/${each.idp}`,
                }));
                const values = expected.map(({ role, idp }, index) =>
                    (pairs[index]?.swap === true ? [idp, role] : [role, idp]).join(","),
                );
                const once = new Map(expected.map((each) => [JSON.stringify(each), each]));
                expect(parseRolePairs([...values, ...values])).toEqual([...once.values()]);
            }),
        );
    });
});

describe("choosing", () => {
    const other = { role: `${ROLE}-2`, idp: IDP };
    const twice = { role: ROLE, idp: `${IDP}-2` };
    const pair = { role: ROLE, idp: IDP };

    test.each([
        ["the only one", [pair], {}, pair],
        ["by role", [other, pair], { role: ROLE }, pair],
        ["by role and provider", [pair, twice], { role: ROLE, idp: twice.idp }, twice],
        ["by provider", [pair, twice], { idp: twice.idp }, twice],
    ])("%s", (_what, pairs, asked, chosen) => {
        expect(chooseRole(pairs, asked)).toEqual(chosen);
    });

    test.each([
        ["none", [], {}, "The identity provider lists no AWS role for this user."],
        ["another", [other], { role: ROLE }, `The identity provider does not list ${ROLE} for this user.`],
        [
            "another provider",
            [pair],
            { role: ROLE, idp: twice.idp },
            `${twice.idp} for this user. Set \`--idp\` to one of ${IDP}.`,
        ],
        ["several", [pair, other], {}, `Choose one with \`--role\`: ${ROLE}, ${other.role}.`],
        [
            "several providers",
            [pair, twice],
            { role: ROLE },
            `Choose one with \`--idp\`: ${IDP}, ${twice.idp}.`,
        ],
    ])("%s is refused", (_what, pairs, asked, words) => {
        const choose = () => chooseRole(pairs, asked);
        expect(choose).toThrow(SignInFailed);
        expect(choose).toThrow(
            expect.objectContaining({ reason: "role", message: expect.stringContaining(words) }),
        );
    });
});
