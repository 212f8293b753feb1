/** Which releases of the server program are refused by what is said of them. */
import { expect, test } from "@jest/globals";
import {
    validateServerRelease,
    listVersionWarnings,
} from "../../../../../../components/vault/vault-cluster/upgrade/server-versions";
import { NEWEST_OPENBAO_VERSION, VAULT_VERSION } from "../../../../../../tools/services/vault/programs";

const of = (product: "openbao" | "vault", version: string): string =>
    product === "vault"
        ? `https://releases.hashicorp.com/vault/${version}/vault_${version}_linux_amd64.zip`
        : `https://github.com/openbao/openbao/releases/download/v${version}/openbao_${version}_linux_amd64.deb`;

test.each<["openbao" | "vault", string, string]>([
    [
        "vault",
        "1.14.8",
        "Vault 1.14 is out of support, as all releases before 1.19 have been since 2025-03-04",
    ],
    ["vault", "1.18.5", "Use release 1.19 or later."],
    ["vault", "1.16.3+ent", "Use release 1.19 or later."],
    ["openbao", "2.0.1", 'If this is HashiCorp\'s Vault, set product: "vault".'],
    ["vault", "0.11.6", "Vault 0.11 is out of support"],
    [
        "openbao",
        "2.5.5",
        "OpenBao 2.5 is out of support, as all releases before 2.6 have been since 2026-07-14",
    ],
    ["openbao", "2.0.0", "Use release 2.6 or later."],
])("%s %s is refused", (product, version, words) => {
    const url = of(product, version);
    expect(validateServerRelease(product, { url, sha256: "" })).toEqual([
        { property: "binary.url", reason: expect.stringContaining(words) },
    ]);
});

test("a program on the image is judged by the version that is said", () => {
    const path = "/usr/bin/bao";
    expect(validateServerRelease("openbao", { path, version: "2.7.2" })).toEqual([
        { property: "binary.sealPlugin", reason: expect.stringContaining("has no built-in AWS KMS seal") },
    ]);
    expect(validateServerRelease("openbao", { path, version: "2.6.2" })).toEqual([]);
    expect(validateServerRelease("openbao", { path })).toEqual([]);
});

test.each<["openbao" | "vault", string]>([
    ["openbao", of("openbao", "2.6.0")],
    ["openbao", of("openbao", "2.6.3")],
    ["vault", of("vault", "1.19.0")],
    ["vault", of("vault", "1.21.3")],
    ["vault", of("vault", "2.0.1")],
    // An address of the server, and a version of something else on the way to the file.
    ["vault", "https://1.2.3.4/vault"],
    ["vault", "https://example.org/mirror-1.2.3/vault_1.21.3.zip"],
    ["openbao", "https://example.org/bao"],
    ["openbao", "no address"],
])("%s from %s is not", (product, url) => {
    expect(validateServerRelease(product, { url, sha256: "" })).toEqual([]);
});

const path = "/usr/bin/server";
const sealPlugin = { path: "/usr/lib/openbao-plugin-kms-aws", sha256: "a".repeat(64) };

test.each(["2.7.0", "2.10.1", "3.0.0"])("OpenBao %s needs the seal plugin", (version) => {
    expect(validateServerRelease("openbao", { url: of("openbao", version), sha256: "" })).toMatchObject([
        { property: "binary.sealPlugin" },
    ]);
    expect(validateServerRelease("openbao", { path, version, sealPlugin })).toEqual([]);
});

test("OpenBao 2.6 takes the plugin, Vault does not, and it may be in the published archive", () => {
    expect(validateServerRelease("openbao", { path, version: "2.6.2", sealPlugin })).toEqual([]);
    expect(validateServerRelease("vault", { path, sealPlugin })).toEqual([
        { property: "binary.sealPlugin", reason: "Vault has a built-in seal. Remove the plugin." },
    ]);
    const packed = { url: "https://example.org/kms-aws.tar.gz", sha256: sealPlugin.sha256 };
    expect(validateServerRelease("openbao", { path, sealPlugin: packed })).toEqual([]);
    const packaged = { ...packed, url: "https://example.org/kms-aws.deb" };
    expect(validateServerRelease("openbao", { path, sealPlugin: packaged })).toMatchObject([
        { property: "binary.sealPlugin.url" },
    ]);
});

test.each<["openbao" | "vault", string, string]>([["openbao", "2.6.2", "is no longer maintained"]])(
    "%s %s gets a warning",
    (product, version, words) => {
        for (const binary of [
            { path, version },
            { url: of(product, version), sha256: "" },
        ])
            expect(listVersionWarnings(product, binary)).toEqual([expect.stringContaining(words)]);
    },
);

test("the releases that tests run get no warning, nor do their patches and older maintained ones", () => {
    expect(listVersionWarnings("openbao", { path, version: NEWEST_OPENBAO_VERSION })).toEqual([]);
    expect(listVersionWarnings("openbao", { path, version: "2.7.10" })).toEqual([]);
    expect(listVersionWarnings("vault", { path, version: VAULT_VERSION })).toEqual([]);
    expect(listVersionWarnings("vault", { path, version: "1.21.4" })).toEqual([]);
});
