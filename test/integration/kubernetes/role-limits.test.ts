/** Compares GatewayTls's verdict on each certificate with the answer of a real OpenBao role to cert-manager's request. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import type { IssuerLimits } from "../../../components/kubernetes/api/issuer";
import { gatewaySchema } from "../../../components/kubernetes/gateway-tls/checks/gateway-schema";
import { planGateway } from "../../../components/kubernetes/gateway-tls/plan";
import { VaultPki } from "../../../components/vault/vault-pki/vault-pki";
import { preview } from "../../../sdk/testing";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../tools/services/vault/vault-calls";
import {
    certificate,
    LEAST,
    one,
    PLAIN,
    refusals,
    type KnownArgs,
} from "../../support/kubernetes/gateway-arguments";
import { parseAs } from "../../support/shared/components/parsed";
import { foundOrSkip } from "../../support/shared/skip";

const DOMAIN = "priv.example.org";
const SHOP = `shop.${DOMAIN}`;
const LONG = `${"x".repeat(60)}.${DOMAIN}`;
const BASE_ROLE = { allowed_domains: DOMAIN, allow_subdomains: true, max_ttl: "720h" };
const BASE_LIMITS = {
    domains: [DOMAIN],
    leafLifetime: "30d",
    keyType: "rsa",
    requireCommonName: true,
    allowBareDomains: false,
} as const;

const ROLES: readonly (readonly [role: object, limits: IssuerLimits])[] = [
    [{}, {}],
    [{ key_bits: 3072 }, { keyBits: 3072 }],
    [
        { key_type: "ec", key_bits: 224 },
        { keyType: "ec", keyBits: 224 },
    ],
    [
        { key_type: "ec", key_bits: 384 },
        { keyType: "ec", keyBits: 384 },
    ],
    [
        { key_type: "ec", key_bits: 521 },
        { keyType: "ec", keyBits: 521 },
    ],
    [
        { key_type: "any", key_bits: 4096 },
        { keyType: "any", keyBits: 4096 },
    ],
    [
        { require_cn: false, allow_bare_domains: true },
        { requireCommonName: false, allowBareDomains: true },
    ],
    [{ allow_wildcard_certificates: false }, { allowWildcards: false }],
    [{ allowed_domains: `s*.${DOMAIN}`, allow_glob_domains: true }, { domains: [`s*.${DOMAIN}`] }],
    [
        { allowed_domains: [DOMAIN, SHOP], allow_subdomains: false, allow_bare_domains: true },
        { domains: [DOMAIN, SHOP], allowSubdomains: false, allowBareDomains: true },
    ],
];

/** A certificate in `certificates` and a default one, without settings. Every role must sign them. */
const DEFAULTS = [certificate({}), {}];
const KEYS = ["RSA-2048", "RSA-3072", "EC-P256", "EC-P384"].map((keyAlgorithm) =>
    certificate({ keyAlgorithm }),
);
const NAMES: readonly object[] = [
    ...[`other.${DOMAIN}`, DOMAIN, "shop.example.com", "The Shop"].map((commonName) =>
        certificate({ commonName }),
    ),
    ...[DOMAIN, `*.${DOMAIN}`, `a.${SHOP}`, `not${DOMAIN}`, LONG].flatMap((hostname) =>
        DEFAULTS.map((mode) => ({ ...mode, ...one({ hostname }) })),
    ),
    { ...one({ hostname: LONG }), ...certificate({ commonName: SHOP }) },
    { ...one({ hostname: `*.${DOMAIN}` }), ...certificate({ dnsNames: [SHOP] }) },
    certificate({ validity: "100d" }),
];

const requestSchema = z.object({
    commonName: z.string().default(""),
    dnsNames: z.array(z.string()),
    duration: z.string(),
    privateKey: z.object({ algorithm: z.string(), size: z.number().optional() }),
});
type Request = z.output<typeof requestSchema>;

/** Returns what cert-manager would request if the preview let everything pass. */
function planRequest(issuer: object, changes: object): Request {
    const args: KnownArgs = { ...LEAST, issuer: PLAIN, ...changes };
    const settings = parseAs("GatewayTls", "edge", args, gatewaySchema);
    Object.assign(settings, { issuer });
    return requestSchema.parse(Object.values(planGateway("edge", settings).certificates)[0]?.spec);
}

describe("the limits of a Vault role", function () {
    let directory: string;
    let vault: RunningVault | undefined;
    let write: (path: string, body: object) => Promise<unknown>;
    const csrs = new Map<string, string>();

    before(async function () {
        directory = mkdtempSync(join(tmpdir(), "portcullis-role-limits-"));
        const program = foundOrSkip(this, await findOpenBao());
        const tls = createOpensslAuthority(join(directory, "authority")).server();
        vault = await startSingleNode({ program, directory: join(directory, "vault"), tls });
        const { url } = vault;
        const { token } = await initialiseVault(url);
        write = (path, body) => callVaultApi(url, "POST", path, { token, body });
        await write("sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
        await write("pki/root/generate/internal", { common_name: "Root", ttl: "87600h", key_type: "ec" });
    });

    after(async () => {
        await vault?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    function createCsr({ privateKey, commonName, dnsNames }: Request): string {
        const { algorithm, size } = privateKey;
        const run = (args: string[]) => execFileSync("openssl", args, { encoding: "utf8", stdio: "pipe" });
        const key = join(directory, `${algorithm}-${size}.key`);
        const options =
            { RSA: `RSA -pkeyopt rsa_keygen_bits:${size}`, ECDSA: `EC -pkeyopt ec_paramgen_curve:P-${size}` }[
                algorithm
            ] ?? algorithm;
        if (!existsSync(key)) run(["genpkey", "-out", key, "-algorithm", ...options.split(" ")]);
        const names = dnsNames.map((name) => `DNS:${name}`);
        // OpenSSL skips an attribute without a value.
        const subject = `/CN=${commonName}`;
        const args = [
            "req",
            "-new",
            "-key",
            key,
            "-subj",
            subject,
            "-addext",
            `subjectAltName=${names.join()}`,
        ];
        const csr = csrs.get(args.join()) ?? run(args);
        csrs.set(args.join(), csr);
        return csr;
    }

    async function compare(role: object, limits: IssuerLimits, variations: readonly object[]): Promise<void> {
        await write("pki/roles/web", { ...role, no_store: true });
        const issuer = {
            ...PLAIN,
            type: "vault",
            limits,
        } as const;
        for (const changes of [...DEFAULTS, ...variations]) {
            const request = planRequest(issuer, changes);
            const body = {
                csr: createCsr(request),
                common_name: request.commonName,
                ttl: request.duration,
                exclude_cn_from_sans: true,
            };
            const answer = await write("pki/sign/web", body).then(() => "signed", String);
            const reasons = refusals({ issuer, ...changes });
            const context = JSON.stringify({ changes, answer, reasons });
            assert.match(
                answer,
                reasons.length === 0 ? /^signed$/ : /not allowed|requires|is required/,
                context,
            );
            if (DEFAULTS.includes(changes)) assert.equal(answer, "signed", context);
        }
    }

    for (const [role, limits] of ROLES)
        it(`agree with a role that has ${JSON.stringify(role)}`, () =>
            compare(
                { ...BASE_ROLE, ...role },
                { ...BASE_LIMITS, ...limits },
                "key_bits" in role ? KEYS : NAMES,
            ));

    it("need not state Vault's defaults", () => compare(BASE_ROLE, { domains: [DOMAIN] }, []));

    for (const leafKeyType of ["any", "rsa", "ec", "ed25519"] as const)
        it(`agree with VaultPki's role for ${leafKeyType} keys`, async () => {
            let limits: IssuerLimits = {};
            const { resources } = await preview(() => {
                const subject = { commonName: "Issuer", organization: "Example", country: "FR" };
                ({ limits } = new VaultPki("pki", {
                    ...subject,
                    address: "https://vault.example.org",
                    domains: [DOMAIN],
                    workloads: {},
                    leafKeyType,
                }));
            });
            const fields = Object.entries(
                resources.find(({ name }) => name === "pki-role")?.inputs ?? {},
            ).map(([key, value]) => [key.replace(/[A-Z]/g, "_$&").toLowerCase(), value] as const);
            await compare(
                Object.fromEntries(fields),
                limits,
                leafKeyType === "any" ? [...KEYS, ...NAMES] : KEYS,
            );
        });
});
