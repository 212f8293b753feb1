/** Checks that the declared OpenBao or Vault version is still maintained, and has the seal plugin if it needs one. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import {
    getServerVersion,
    isOlderThan,
    parseReleaseLine,
    type ReleaseLine,
} from "../../../../provider/vault/nodes/release-lines";
import type { NodeSettings } from "../node/settings";
import { locatePage } from "../../../../provider/shared/manual";
import { spellArgument } from "../../../../provider/shared/text/naming";

type Product = NodeSettings["product"];

interface SupportPolicy {
    readonly name: string;
    /** The oldest accepted release line. */
    readonly oldest: ReleaseLine;
    /** The date on which the lines before `oldest` stopped getting fixes. */
    readonly since: string;
    /** The URL of the vendor's support policy. */
    readonly source: string;
}

/**
 * The policies as of November 2026. OpenBao maintains only its newest release line. Existing clusters run 2.6, so 2.6
 * is accepted with a warning. Vault's community edition also maintains only its newest line, but 1.19 is accepted
 * because it has long-term support.
 */
const SUPPORT_POLICIES: Readonly<Record<Product, SupportPolicy>> = {
    openbao: {
        name: "OpenBao",
        oldest: [2, 6],
        since: "2026-07-14",
        source: "https://openbao.org/community/policies/support/",
    },
    vault: {
        name: "Vault",
        oldest: [1, 19],
        since: "2025-03-04",
        source: "https://developer.hashicorp.com/vault/docs/enterprise/lts",
    },
};

/** The last OpenBao line that has a built-in AWS KMS seal. */
const LAST_LINE_WITH_SEAL: ReleaseLine = [2, 6];

/** Validates the server's version, if it is known, and its seal plugin. */
export function validateServerRelease(
    product: Product,
    binary: NodeSettings["binary"],
): readonly CheckFailure[] {
    return [...validateVersion(product, binary), ...validateSealPlugin(product, binary)];
}

function validateVersion(product: Product, binary: NodeSettings["binary"]): readonly CheckFailure[] {
    const version = getServerVersion(binary);
    // The schema reports a malformed version.
    if (version === undefined || !/^\d+\.\d+/.test(version)) return [];
    const line = parseReleaseLine(version);
    const { name, oldest, since, source } = SUPPORT_POLICIES[product];
    const isDeclared = "path" in binary || binary.version !== undefined;
    const versionHint = isDeclared
        ? ""
        : ` If the version in the URL is not the server's, set ${spellArgument("binary.version")}.`;
    const refuse = (reason: string, property = isDeclared ? "binary.version" : "binary.url") => [
        { property, reason: `${reason}${versionHint}` },
    ];
    if (product === "openbao" && line[0] < 2)
        return refuse(`${line.join(".")} is a version of HashiCorp's Vault. Set product: "vault".`);
    if (isOlderThan(line, oldest)) {
        return refuse(
            `${name} ${line.join(".")} is out of support, as all releases before ${oldest.join(".")} have been since ${since} (${source}): it no longer gets security fixes. Use release ${oldest.join(".")} or later.${product === "openbao" ? ' If this is HashiCorp\'s Vault, set product: "vault".' : ""}`,
        );
    }
    if (product === "openbao" && isOlderThan(LAST_LINE_WITH_SEAL, line) && binary.sealPlugin === undefined) {
        return refuse(
            `OpenBao ${line.join(".")} has no built-in AWS KMS seal, so no node would unseal. Give its AWS KMS plugin, from github.com/openbao/openbao-plugins: { ${spellArgument("path")}, ${spellArgument("sha256")} } on the image, or { ${spellArgument("url")}, ${spellArgument("sha256")} }.`,
            "binary.sealPlugin",
        );
    }
    return [];
}

/** Archive formats that nodes cannot unpack, and would mistake for the executable. */
export const UNSUPPORTED_ARCHIVE = /\.(?:deb|rpm|apk|tar|xz|bz2|zst|7z|(?<!\.tar\.)gz)$/i;

function validateSealPlugin(
    product: Product,
    { sealPlugin }: NodeSettings["binary"],
): readonly CheckFailure[] {
    if (sealPlugin === undefined) return [];
    if (product === "vault")
        return [{ property: "binary.sealPlugin", reason: "Vault has a built-in seal. Remove the plugin." }];
    const [property, location] = "path" in sealPlugin ? ["path", sealPlugin.path] : ["url", sealPlugin.url];
    if (!UNSUPPORTED_ARCHIVE.test(location)) return [];
    const reason =
        "Nodes can only unpack .zip, .tar.gz and .tgz. Give the published .tar.gz or the binary itself, with the SHA-256 of the binary.";
    return [{ property: `binary.sealPlugin.${property}`, reason }];
}

/** Returns a warning if an accepted version is no longer maintained. */
export function listVersionWarnings(product: Product, binary: NodeSettings["binary"]): readonly string[] {
    const version = getServerVersion(binary);
    if (version === undefined) return [];
    if (product === "openbao" && !isOlderThan(LAST_LINE_WITH_SEAL, parseReleaseLine(version))) {
        return [
            `OpenBao ${version} is no longer maintained: security fixes go only into the newest release (${SUPPORT_POLICIES.openbao.source}). Move to 2.7, as "From OpenBao 2.6 to 2.7" in ${locatePage("docs/reference/vault-cluster.md")} describes.`,
        ];
    }
    return [];
}
