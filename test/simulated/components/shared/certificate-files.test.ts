/** The same files go through every argument, flag and variable that takes certificates, and get the same verdict. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { readAuthorities } from "../../../../cli/outscale/access/identities";
import { readCertificate } from "../../../../cli/pki/sign/authority";
import { readVaultTarget } from "../../../../cli/vault/snapshot/settings";
import { parseAuthorityChain } from "../../../../components/cloudhsm/hsm-cluster/authority-chain";
import { parseClusterCertificate } from "../../../../components/cloudhsm/hsm-cluster/certificates";
import { readNotAfter } from "../../../../components/vault/vault-monitoring/expiries";
import { pemSchema } from "../../../../provider/outscale/schemas";
import { loadCaCertificates } from "../../../../provider/outscale/settings/certificate";
import { element, integer, oid, sequence } from "../../../../provider/pki/x509/der-writer";
import { toReadablePem } from "../../../../provider/pki/x509/file-formats";
import { parseBundle } from "../../../../provider/pki/x509/issuance";
import { encodePem } from "../../../../provider/pki/x509/pem";
import { readCaBundle } from "../../../../provider/shared/https/trust";
import { readFileText } from "../../../../provider/shared/input/file-text";
import { loadVaultAccess } from "../../../../provider/vault/client/connect";
import { administratorSchema } from "../../../../provider/vault/initialization/administrators";
import { initializationSchema } from "../../../../provider/vault/initialization/inputs";
import { normaliseNodeCertificates } from "../../../../provider/vault/nodes/tls-pem";
import { deploy, preview } from "../../../../sdk/testing";
import {
    alternativeNames,
    CLIENT_AUTH,
    currentAuthority,
    DAY,
    SERVER_AUTH,
} from "../../../support/pki/certificates";
import { makeTiers } from "../../../support/pki/tiers";
import { useTemporaryFolders } from "../../../unit/cleanup";
import { classOf } from "../../../unit/components/shared/declare";
import {
    BASE_ARGS,
    files,
    OIDC,
    useGates,
    withWorkloads,
} from "../../../unit/components/shared/gates/programs";
import { programs, type Bag } from "../../../unit/components/shared/programs";

useGates();
const createFolder = useTemporaryFolders();
const address = "https://vault.example.org:8200";
let both: string;
let expired: string;
let request: string | undefined;
beforeAll(async () => {
    ({ request } = (await makeTiers()).intermediate);
    both = files.otherRoot + files.root;
    expired = (await currentAuthority("Old", { notAfter: new Date(Date.now() - DAY) })).certificatePem;
});

function packPkcs7(pem: string): Buffer {
    const certificates = element(0xa0, ...parseBundle(pem).map(({ x509 }) => x509.raw));
    const data = sequence(
        integer(1),
        element(0x31),
        sequence(oid("1.2.840.113549.1.7.1")),
        certificates,
        element(0x31),
    );
    return sequence(oid("1.2.840.113549.1.7.2"), element(0xa0, data));
}

type Save = (pem: string) => string;
const FORMS: readonly Save[] = [
    (pem) => Buffer.from(`\uFEFF${pem.replaceAll("\n", "\r\n")}`, "utf16le").toString("latin1"),
    (pem) => `# Roots\n${pem}${encodePem("X509 CRL", Buffer.of(1))}`.replaceAll(/^/gm, "    "),
    (pem) => pem.replaceAll("\n", "\r"),
    (pem) => btoa(pem),
    (pem) => packPkcs7(pem).toString("latin1"),
    (pem) => encodePem("CERTIFICATE", packPkcs7(pem)),
];
const CUTS: readonly Save[] = [
    (pem) => pem + expired.slice(0, 200),
    (pem) => expired.slice(200) + pem,
    (pem) => pem + expired.replace(/\n.{64}(\n.*\n-----END)/, "$1"),
];

const COMPONENTS: Readonly<Record<string, (bundle: string) => Bag>> = {
    VaultCluster: (authorities) => ({ ...BASE_ARGS.VaultCluster(), tls: { ...files.tls, authorities } }),
    TrustBundle: (roots) => ({ roots, namespaces: ["shop"] }),
    CertIssuers: (caBundle) => ({
        certManager: { existingVersion: "v1.21.3" },
        vault: {
            vault: {
                address,
                path: "pki/sign/server",
                caBundle,
                auth: { kubernetes: { role: "issuer", serviceAccount: "issuer" } },
            },
        },
    }),
    VaultBackup: (caBundle) => ({ ...programs(files.tls).VaultBackup?.[0], vault: { address, caBundle } }),
    "VaultAccess oidc": (caBundle) => ({ ...BASE_ARGS.VaultAccess(), oidc: { ...OIDC, caBundle } }),
    "VaultAccess workloads": (caBundle) => ({ address, ...withWorkloads({}, { caBundle }) }),
    OfflineAuthority: (bundle) => ({
        intermediate: { request },
        server: { dnsNames: ["vault.example.org"], keyAlgorithm: "EC-P256" },
        trustedRoots: [bundle],
    }),
};

function declare(title: string, bundle: string, changes: Bag = {}): void {
    const [kind = ""] = title.split(" ");
    new (classOf(kind))(kind.toLowerCase(), { ...COMPONENTS[title]?.(bundle), ...changes }, {});
}

const deployWith = (title: string, bundle: string, changes?: Bag) =>
    deploy(() => {
        declare(title, bundle, changes);
    });

describe.each(Object.keys(COMPONENTS))("%s", (title) => {
    test("hands plain PEM on, however the bundle was saved", async () => {
        const quote = (text: string): string => JSON.stringify(text).slice(1, -1);
        for (const save of FORMS) {
            const { resources } = await deployWith(title, save(both));
            const inputs = JSON.stringify(
                resources.filter(({ type }) => !/^portcullis:(?!.*TrustRecord)/.test(type)),
            );
            expect([quote(both), quote(quote(both)), btoa(both)].some((form) => inputs.includes(form))).toBe(
                true,
            );
        }
    }, 120_000);

    test("refuses a cut certificate, and warns once of an expired root", async () => {
        for (const cut of CUTS) await expect(deployWith(title, cut(both))).rejects.toThrow("cut short");
        const { warnings } = await preview(() => {
            declare(title, expired + both);
        });
        expect(warnings.filter((warning) => /"Old" .* expired on/.test(warning))).toHaveLength(1);
    }, 120_000);
});

function saveFile(content: string): string {
    const path = join(createFolder(), "certificates");
    writeFileSync(path, content, "latin1");
    return path;
}

function fail(message: string): never {
    throw new Error(message);
}

type Read = (content: string) => unknown;

async function expectSameReading(read: Read, pem: string, forms = FORMS): Promise<void> {
    for (const save of forms) expect(await read(save(pem))).toBe(pem);
    for (const cut of CUTS) await expect(Promise.resolve(cut(pem)).then(read)).rejects.toThrow("cut short");
}

test.each<[string, Read]>([
    ["caCertificatePem", (content) => initializationSchema.shape.caCertificatePem.parse(content)],
    [
        "node.authorityPem",
        (authorityPem) =>
            initializationSchema.shape.node.parse({ authorityPem, dnsNames: ["vault"] })?.authorityPem,
    ],
    [
        "VAULT_CACERT",
        (content) => loadVaultAccess(() => undefined, { VAULT_CACERT: saveFile(content) }).caCertificatePem,
    ],
    [
        "--vault-ca-file",
        (content) =>
            readVaultTarget({ vaultCaFile: saveFile(content) }, { VAULT_ADDR: address }).caCertificatePem,
    ],
    [
        "outscale:caFile",
        (content) =>
            loadCaCertificates(
                { name: "caFile", value: saveFile(content) },
                { home: "", readFile: readFileText, environment: {}, arguments: {} },
            ),
    ],
    ["--authority", async (content) => (await readAuthorities([saveFile(content)])).join("")],
    [
        "AWS_CA_BUNDLE",
        (content) => {
            const bundle = readCaBundle(saveFile(content));
            return "fault" in bundle ? fail(bundle.fault) : bundle.pem;
        },
    ],
])("%s reads the same bundles", (_, read) => expectSameReading(read, expired + both));

test.each<[string, Read]>([
    ["an OUTSCALE resource", (content) => pemSchema.parse(content)],
    [
        "an administrator",
        (authorityPem) =>
            administratorSchema.parse({ name: "team", authorityPem, commonNames: ["ada"] }).authorityPem,
    ],
    ["HsmCluster's authority", (content) => parseAuthorityChain(content).pem],
    ["HsmCluster's certificate", (content) => parseClusterCertificate(content).x509.toString()],
    ["sign --ca", (content) => readCertificate(saveFile(content), "--ca")],
])("%s reads one certificate in the same forms, and as DER", (_, read) =>
    expectSameReading(read, files.root, [
        ...FORMS,
        (pem) => pem.replaceAll(/-----.+/g, ""),
        (pem) => atob(pem.replaceAll(/-----.+/g, "")),
    ]),
);

test("VaultMonitoring reads the same forms", () => {
    for (const save of FORMS)
        expect(readNotAfter(save(files.root))).toEqual(parseBundle(files.root)[0]?.notAfter);
    for (const cut of CUTS) expect(readNotAfter(cut(files.root))).toBeUndefined();
});

test("AccountMfa takes an existing authority and client in another form", async () => {
    const authority = await currentAuthority();
    const client = await authority.issue("ada");
    const { resources } = await deployWith("AccountMfa", "", {
        authority: { certificates: { own: btoa(authority.certificatePem) } },
        clients: { ada: { ...client, certificatePem: packPkcs7(client.certificatePem).toString("base64") } },
        rules: { own: { cns: ["ada"] } },
        backupIpRanges: ["192.0.2.10/32"],
    });
    expect(resources.flatMap(({ inputs }) => inputs.caPem ?? [])).toEqual([authority.certificatePem]);
    expect(resources.flatMap(({ outputs }) => outputs.authorityPems ?? [])).not.toContain(
        btoa(authority.certificatePem),
    );
}, 120_000);

test("a text that its consumer already reads is stored byte for byte", () => {
    const commented = `# Roots\n${both}\n${both}`.replaceAll("\n", "\r\n").trim();
    expect(toReadablePem(commented)).toBe(commented);
    expect(normaliseNodeCertificates(`\n${both}\n${both.trim()}`)).toBe(`\n${both}\n${both.trim()}`);
});

test.each(["OfflineAuthority", "TrustBundle"])(
    "%s trusts all of Mozilla's roots",
    async (title) => {
        const { resources } = await deployWith(title, rootCertificates.join("\n"));
        const stored = JSON.stringify(resources);
        expect(
            parseBundle(rootCertificates.join("\n")).filter(
                ({ x509 }) => !stored.includes(x509.toString().replaceAll("\n", "\\n")),
            ),
        ).toEqual([]);
    },
    120_000,
);

test("a root without keyUsage gets one warning, however many components use it", async () => {
    const root = await currentAuthority("Plain", { keyUsage: null });
    const server = await root.issue("vault", {
        extendedKeyUsage: [SERVER_AUTH, CLIENT_AUTH],
        extra: [alternativeNames("vault.example.org")],
    });
    const pem = root.certificatePem;
    const issuer = await currentAuthority(
        "Issuer",
        { issuer: [{ CN: ["Plain"] }] },
        undefined,
        root.privateKeyPem,
    );
    const users: readonly (readonly [string, Bag])[] = [
        ["OfflineAuthority", { signed: { root: expired + pem } }],
        [
            "VaultCluster",
            {
                tls: {
                    certificate: server.certificatePem,
                    privateKey: server.privateKeyPem,
                    authorities: pem,
                },
            },
        ],
        ["VaultPki", { ...BASE_ARGS.VaultPki(), signed: { root: pem, issuer: issuer.certificatePem } }],
        ["TrustBundle", {}],
    ];
    for (const program of [users, ...users.map((user) => [user]), [["OfflineAuthority", {}] as const]]) {
        const { warnings } = await preview(() => {
            for (const [title, changes] of program) declare(title, pem, changes);
        });
        expect(warnings.filter((warning) => warning.includes("no keyUsage. Strict clients"))).toHaveLength(1);
    }
}, 120_000);
