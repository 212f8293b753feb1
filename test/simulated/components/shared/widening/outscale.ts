/** How the arguments of AccountMfa can widen access. */
import { getOwnKey } from "../../outscale/account-mfa/production-fixture";
import { EC } from "../../../../support/outscale/account-program";
import { currentAuthority } from "../../../../support/pki/certificates";
import type { Sweep } from "./sweep";

async function issueCertificates() {
    const [company, partner] = await Promise.all([currentAuthority("company"), currentAuthority("partner")]);
    return { company, partner, ada: await company.issue("ada"), impostor: await company.issue("ada") };
}

let issued: Awaited<ReturnType<typeof issueCertificates>>;

export async function loadOutscaleFiles(): Promise<void> {
    issued = await issueCertificates();
}

const KEY_FILE = { path: "key-{generation}.pem", passphraseVariable: "PASSPHRASE" };
const OFFICE = ["198.51.100.0/24"];

/** Uses the company's CA, and accepts the others too. */
const given =
    (more: () => object = () => ({}), ...others: readonly "partner"[]) =>
    () => ({
        authority: {
            certificates: Object.fromEntries(
                ["company" as const, ...others].map((name) => [name, issued[name].certificatePem]),
            ),
            privateKeyPem: issued.company.privateKeyPem,
        },
        onlyClients: true,
        ...more(),
    });
const made = (authority: object) => ({ authority: { ...EC, ...authority } });
const ada = (client: object) => ({
    clients: { operator: EC, ada: client },
    protect: [{ client: "operator" }],
});
const key = (settings: object) => ({ accessKeys: { ci: settings } });
const rule = (criteria: object) => ({
    rules: { all: { cns: ["operator"] }, ada: { cns: ["ada"], ...criteria } },
});
const DATED = { expirationDate: "2099-01-01" };
const LONGER = "with a longer life";

export const OUTSCALE_SWEEPS: Readonly<Record<string, Sweep>> = {
    AccountMfa: {
        base: () => ({ authority: EC, clients: { operator: EC } }),
        widens: {
            onlyClients: [
                given(),
                given(() => ({ onlyClients: false })),
                'with a certificate of "company", from anywhere, no longer limited by common name',
            ],
            "authority.certificates": [
                given(),
                given(undefined, "partner"),
                'with a certificate of "partner"',
            ],
            "authority.validity": [{}, made({ validity: "7300d" }), "with certificates that last 7300d"],
            "authority.{generation,keepPrevious}": [
                made({ generation: 2, keepPrevious: false, privateKeyFile: KEY_FILE }),
                made({ generation: 1, privateKeyFile: KEY_FILE }),
                "generation 1 of the CA",
            ],
            "authority.privateKeyFile.{path,passphraseVariable}": [
                made({ privateKeyFile: KEY_FILE }),
                made({ generation: 2 }),
                "with the CA's private key",
            ],
            "authority.privateKeyPem": [
                given(() => ({
                    authority: { certificates: { company: issued.company.certificatePem } },
                    clients: { ada: issued.ada },
                })),
                given(() => ({ clients: { ada: issued.ada } })),
                "with the CA's private key",
            ],
            "clients.*.commonName": [
                { ...ada({ ...EC, commonName: "guest" }), ...rule({}) },
                { ...ada(EC), ...rule({}) },
                "with their certificates, from anywhere",
            ],
            "clients.*.validity": [
                ada(EC),
                ada({ ...EC, validity: "730d" }),
                "with certificates that last 730d",
            ],
            "clients.*.csrPem": [
                () => ada({ csrPem: getOwnKey("ada").csrPem }),
                () => ada({ csrPem: getOwnKey("eve").csrPem }),
                "with another private key",
            ],
            "clients.*.{certificatePem,privateKeyPem}": [
                given(() => ada(issued.ada)),
                given(() => ada(issued.impostor)),
                "with another private key",
            ],
            "rules.*.cns": [rule({}), rule({ cns: ["ada", "eve"] }), "eve"],
            "rules.*.ipRanges": [rule({ ipRanges: OFFICE }), rule({}), "no longer limited by address"],
            backupIpRanges: [
                {},
                { backupIpRanges: OFFICE },
                "alone (backup), no longer limited by certificate",
            ],
            addresses: [
                {},
                { addresses: { office: OFFICE } },
                "alone (office), no longer limited by certificate",
            ],
            keepDefaultRule: [{}, { keepDefaultRule: true }, "everybody (0.0.0.0/0)"],
            keepCockpitRule: [{}, { keepCockpitRule: true }, "Cockpit's own address"],
            "accessKeys.*.adoptId": [{}, key(DATED), "as the user that Pulumi deploys as, until"],
            "accessKeys.*.userName": [key(DATED), key({ userName: "admin" }), "as the EIM user admin"],
            "accessKeys.*.state": [key({ ...DATED, state: "INACTIVE" }), key(DATED), "reactivated"],
            "accessKeys.*.expirationDate": [key(DATED), key({ expirationDate: "2099-06-30" }), LONGER],
            "accessKeys.*.lifetime": [key({ lifetime: "30d" }), key({ lifetime: "90d" }), LONGER],
            "accessKeys.*.overlap": [
                key({ lifetime: "90d", overlap: "1d" }),
                key({ lifetime: "90d", overlap: "20d" }),
                LONGER,
            ],
            "accessKeys.*.rotateBefore": [
                key({ lifetime: "90d", overlap: "1d" }),
                key({ lifetime: "90d", overlap: "1d", rotateBefore: "2d" }),
                LONGER,
            ],
            // A deployed session needs the id of the account's key: credential-changes.test.ts has those cases.
            "trustedSession.{maxAccessKeyExpiration,expire}": [
                {},
                { trustedSession: { maxAccessKeyExpiration: "90d" } },
                "without a certificate, for calls that do not manage access",
            ],
        },
    },
};
