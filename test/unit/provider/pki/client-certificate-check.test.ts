/** What ClientCertificate accepts as inputs. */
import { beforeAll, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { clientCertificate, type ClientCertificateInputs } from "../../../../provider/pki/client-certificate";
import { UNKNOWN } from "../../../../provider/engine/resource";
import { fixture, type Fixture } from "./client-fixture";
import { client, NOW } from "../../../support/pki/certificates";

let made: Fixture;
let inputs: ClientCertificateInputs;

/** What the engine gets: the authority's key is for this run alone. */
function kept<T extends object>(given: T): Partial<T> {
    return Object.fromEntries(
        Object.entries(given).filter(([property]) => property !== "authorityPrivateKeyPem"),
    ) as Partial<T>;
}

beforeAll(async () => {
    made = await fixture();
    inputs = made.inputs;
});

test("fills the defaults, and brings PEM to its normal form", () => {
    const given = {
        commonName: "alice",
        authorityCertificatePem: `text before\r\n${made.ca.pem.replaceAll("\n", "\r\n")}\n\n`,
        authorityPrivateKeyPem: `${made.ca.key}\n`,
    };
    expect(clientCertificate.check(given, NOW, {})).toEqual({
        inputs: { ...kept(inputs), keyAlgorithm: "RSA-4096" },
        failures: [],
        declaredInputs: { ...inputs, keyAlgorithm: undefined },
    });
});

test("fills no kind of key beside a request, and takes its own answer again", () => {
    const given = { ...inputs, keyAlgorithm: undefined, csrPem: made.csrPem.replaceAll("\n", "\r\n") };
    const { inputs: checked, failures } = clientCertificate.check(given, NOW, {});
    expect(failures).toEqual([]);
    expect(checked.keyAlgorithm).toBeUndefined();
    expect(checked.csrPem).toBe(made.csrPem);
    expect(clientCertificate.check(checked, NOW, checked)).toMatchObject({ inputs: checked, failures: [] });
});

test("needs no key of the authority for what stands already", () => {
    const given = kept(inputs);
    const [missing] = clientCertificate.check(given, NOW, {}).failures;
    expect(missing?.property).toBe("authorityPrivateKeyPem");
    expect(clientCertificate.check(given, NOW, given).failures).toEqual([]);
});

test("lets unknown values through, each of them and all", async () => {
    await fc.assert(
        fc.property(fc.subarray(Object.keys(inputs)), (unknown) => {
            const planned = { ...inputs, ...Object.fromEntries(unknown.map((key) => [key, UNKNOWN])) };
            expect(clientCertificate.check(planned, NOW, {})).toEqual({
                inputs: kept(planned),
                failures: [],
                declaredInputs: planned,
            });
        }),
    );
    const withRequest = { ...inputs, keyAlgorithm: undefined, csrPem: UNKNOWN };
    expect(clientCertificate.check(withRequest, NOW, {}).failures).toEqual([]);
});

test.each<[string, () => object, RegExp]>([
    ["commonName", () => ({ commonName: "alice " }), /no space at either end/],
    ["authorityCertificatePem", () => ({ authorityCertificatePem: "nonsense" }), /is not a PEM certificate/],
    [
        "authorityCertificatePem",
        () => ({ authorityCertificatePem: made.ca.key }),
        /Expected a certificate, but found a private key/,
    ],
    ["authorityPrivateKeyPem", () => ({ authorityPrivateKeyPem: "nonsense" }), /is not a PEM private key/],
    ["authorityPrivateKeyPem", () => ({ authorityPrivateKeyPem: 4711 }), /Give /],
    [
        "authorityPrivateKeyPem",
        () => ({ authorityPrivateKeyPem: made.otherCa.key }),
        /does not match the CA's certificate/,
    ],
    [
        "authorityPrivateKeyPem",
        () => ({ authorityPrivateKeyPem: undefined }),
        /missing\. Give it here or as authorityKeyFile/,
    ],
    [
        "authorityKeyFile",
        () => ({ authorityKeyFile: { path: "p", passphraseVariable: "V" } }),
        /Cannot be combined with authorityPrivateKeyPem/,
    ],
    [
        "csrPem",
        () => ({ keyAlgorithm: undefined, csrPem: made.ca.pem }),
        /Expected a CSR, but found CERTIFICATE\./,
    ],
    [
        "csrPem",
        () => ({ keyAlgorithm: undefined, csrPem: made.csrPem.replace(/\n.*\n/, "\nAAAA\n") }),
        /not a PKCS#10/,
    ],
    [
        "csrPem",
        () => ({ keyAlgorithm: undefined, csrPem: made.csrPem.replace(/.{8}(?==*\n-----END)/, "AAAAAAAA") }),
        /is not signed with its own key/,
    ],
    ["keyAlgorithm", () => ({ csrPem: made.csrPem }), /Cannot be combined with csrPem/],
    ["renewBefore", () => ({ renewBefore: "366d" }), /must be shorter than validity/],
])("refuses a wrong %s (case %#), without echo", (property, over, reason) => {
    const { failures } = clientCertificate.check({ ...inputs, ...over() }, NOW, {});
    expect(failures).toEqual([{ property, reason: expect.stringMatching(reason) }]);
    expect(failures[0]?.reason).not.toContain(made.ca.key.split("\n")[1]);
});

test("refuses an authority that is no CA", async () => {
    const alice = await client(made.ca.key);
    const wrong = { ...inputs, authorityCertificatePem: alice.pem, authorityPrivateKeyPem: alice.key };
    expect(clientCertificate.check(wrong, NOW, {}).failures).toEqual([
        { property: "authorityCertificatePem", reason: expect.stringContaining("is not a CA") },
    ]);
});
