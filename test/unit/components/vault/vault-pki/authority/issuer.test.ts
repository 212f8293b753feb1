import { X509Certificate } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { SignedIssuerArgs } from "../../../../../../components/vault/vault-pki/args";
import { validateIssuer } from "../../../../../../components/vault/vault-pki/authority/issuer";
import { generatePrivateKey } from "../../../../../../provider/pki/x509/keys";
import { createCsr } from "../../../../../../provider/pki/offline/create-csr";
import { DOMAIN, material, removeMaterial, type Material } from "../fixture";

afterAll(removeMaterial);

const DAY = 86_400;
const SETTINGS = { domains: [DOMAIN], leafLifetime: 90 * DAY };
/** A minute on, for what is signed below is valid from its own second on. */
const now = new Date(Date.now() + 60_000);

let made: Material;
let given: SignedIssuerArgs;
beforeAll(() => {
    made = material();
    const { tiers, csr } = made;
    given = { issuer: tiers.signIssuer(csr), intermediate: tiers.intermediate, root: tiers.root };
});

const accept = (certificates: Partial<SignedIssuerArgs> = {}, settings = SETTINGS) =>
    validateIssuer({ ...given, ...certificates }, settings, now);

test("a signed issuer is accepted, by a name of its own", () => {
    const { certificate, parents, name, warnings } = accept();
    const fingerprint = new X509Certificate(given.issuer).fingerprint256.replaceAll(":", "").toLowerCase();
    expect(name).toBe(`issuer-${fingerprint.slice(0, 16)}`);
    expect(new X509Certificate(certificate).fingerprint256).toBe(
        new X509Certificate(given.issuer).fingerprint256,
    );
    expect(new X509Certificate(parents.intermediate).subject).toContain("Example intermediate");
    expect(new X509Certificate(parents.root).subject).toContain("Example root");
    expect(warnings).toEqual([]);
});

test("an issuer that signs nothing any more, or soon, is warned of", () => {
    const warnedOf = (days: number) => accept({ issuer: made.tiers.signIssuer(made.csr, { days }) }).expiries;
    expect(warnedOf(60)).toEqual([
        expect.stringMatching(
            /^signed.issuer: The issuer no longer signs: it expires at .*, and no certificate may outlive it\. Raise generation/,
        ),
    ]);
    expect(warnedOf(110)).toEqual([
        expect.stringMatching(/^signed.issuer: The issuer stops signing at \S+: /),
    ]);
    expect(warnedOf(130)).toEqual([]);
});

test("an issuer whose common name Java takes for a host name is warned of", async () => {
    const key = await generatePrivateKey("EC-P256");
    const warningsFor = async (commonName: string) => {
        const request = await createCsr({ tier: "issuer", subject: { commonName } }, key);
        return accept({ issuer: made.tiers.signIssuer(request) }).warnings;
    };
    expect(await warningsFor("vault-issuer")).toEqual([
        expect.stringMatching(/Java clients refuse .*"vault-issuer"/),
    ]);
    expect(await warningsFor(`issuer.${DOMAIN}`)).toEqual([]);
});

describe("refused, with what to do", () => {
    test.each<readonly [string, () => Partial<SignedIssuerArgs>, RegExp]>([
        [
            "signed by the root",
            () => ({ issuer: made.tiers.signIssuer(made.csr, { by: "root" }) }),
            /signed.issuer: It was not issued by signed.intermediate/,
        ],
        [
            "no intermediate, although the root did not sign it",
            () => ({ intermediate: undefined }),
            /signed.intermediate: The intermediate is missing, and signed.root did not issue signed.issuer/,
        ],
        [
            "a private key beside the certificate",
            () => ({ issuer: given.issuer + made.key }),
            /signed.issuer: It contains a private key/,
        ],
        [
            "a private key beside the intermediate's",
            () => ({ intermediate: made.key + String(given.intermediate) }),
            /signed.intermediate: It contains a private key/,
        ],
        [
            "chain and authorities changed round",
            () => ({ intermediate: given.root, root: given.intermediate }),
            /signed.root: /,
        ],
        ["nothing", () => ({ issuer: "" }), /signed.issuer: The text is not a PEM/],
        ["no certificate at all", () => ({ issuer: "issuer.pem" }), /signed.issuer: The text is not a PEM/],
    ])("%s", (_what, certificates, message) => {
        expect(() => accept(certificates())).toThrow(message);
    });

    test("domains outside the constraints of those above", () => {
        const settings = { ...SETTINGS, domains: [DOMAIN, "example.com"] };
        expect(() => accept({}, settings)).toThrow(
            /signed.issuer: The CA must issue for names outside the constraints of signed.intermediate: "example\.com"/,
        );
    });

    test("but only warns of an expired one", () => {
        const later = new Date(now.getTime() + 731 * DAY * 1_000);
        // Only SignedCertificates knows whether it is deployed already, and refuses it otherwise.
        expect(validateIssuer(given, SETTINGS, later).expiries).toContainEqual(
            expect.stringMatching(/signed.issuer: It expired on/),
        );
    });
});
