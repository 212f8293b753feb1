/** Provides the settings and files of the last run of examples/vault, and deploys it under the package's mocks. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { buildListTemplate, createList } from "../../../../cli/pki/sign/list-template";
import { createCsr } from "../../../../provider/pki/offline/create-csr";
import { getListAddress } from "../../../../provider/pki/offline/list-address";
import { parseCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { deploy, type DeployedResource } from "../../../../sdk/testing";
import { runPulumiProgram } from "../../../../tools/quickstart/program";
import { currentAuthority, DAY } from "../../pki/certificates";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../../pki/pgp-keys";
import { certified, makeTiers, signerOf, type Rung } from "../../pki/tiers";

const EXAMPLE = resolve(__dirname, "../../../../examples/vault");
const LISTS_URL = "http://example-revocation-lists.s3.eu-west-3.amazonaws.com/";
export const EXAMPLE_CONFIG = {
    "aws:region": "eu-west-3",
    binary: {
        url: "s3://example-artifacts/bao.tar.gz",
        sha256: "a1".repeat(32),
        sealPlugin: { url: "s3://example-artifacts/kms-aws.tar.gz", sha256: "b2".repeat(32) },
    },
    people: {
        oidc: {
            issuer: "https://login.example.org",
            clientId: "vault",
            clientSecret: "opens-nothing",
            mfa: { values: ["mfa"] },
        },
        groups: { developers: { policies: ["reader"] }, platform: { administrators: true } },
    },
};

export async function deployVaultExample(): Promise<readonly DeployedResource[]> {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-example-"));
    try {
        for (const [name, text] of Object.entries(await createExampleFiles()))
            writeFileSync(join(folder, name), text);
        const program = () => runPulumiProgram(join(EXAMPLE, "index.ts"));
        return (await deploy(program, { config: { ...EXAMPLE_CONFIG, folder } })).resources;
    } finally {
        rmSync(folder, { recursive: true });
    }
}

/** Creates the public files of the third run, by name. */
export async function createExampleFiles(): Promise<Record<string, string>> {
    const { root, intermediate, issuer, server } = await makeTiers();
    const issuerRequest = await createCsr(
        { tier: "issuer", subject: { commonName: "Example Vault Issuer" } },
        issuer.key,
    );
    const getCrlUrl = ({ pem }: Rung) => getListAddress(LISTS_URL, parseCertificate(pem));
    const administrator = await (
        await currentAuthority()
    ).issue("platform", { notAfter: new Date(Date.now() + 90 * DAY) });
    return {
        "root-ca.pem": root.pem,
        "intermediate-ca.pem": await certified("intermediate", intermediate.request, root, {
            permittedDnsDomains: ["priv.cloud.example.org", "vault.cloud.example.org", "cluster.local"],
            crlUrl: getCrlUrl(root),
        }),
        "vault.pem": await certified("server", server.request, intermediate, {
            names: { dnsNames: ["vault.cloud.example.org"], ipAddresses: ["127.0.0.1"] },
            crlUrl: getCrlUrl(intermediate),
        }),
        "issuer.pem": await certified("issuer", issuerRequest, intermediate, {
            crlUrl: getCrlUrl(intermediate),
        }),
        "root-ca.crl": await signEmptyList(root),
        "intermediate-ca.crl": await signEmptyList(intermediate),
        "administrator.pem": administrator.certificatePem,
        "alice.asc": HOLDER_A.armored,
        "bob.asc": HOLDER_B.armored,
        "carol.asc": HOLDER_C.armored,
    };
}

async function signEmptyList({ pem, key }: Rung): Promise<string> {
    const template = buildListTemplate({
        authority: parseCertificate(pem),
        previous: undefined,
        revoke: [],
        validityMs: 180 * DAY,
        now: new Date(),
    });
    const der = await createList(template, signerOf(key));
    const lines = der.toString("base64").replaceAll(/.{1,64}/g, "$&\n");
    return `-----BEGIN X509 CRL-----\n${lines}-----END X509 CRL-----\n`;
}
