/** Checks the server image and the seal plugin of VaultBackup's drill (test restore). */
import { isOlderThan, parseReleaseLine } from "../../../../provider/vault/nodes/release-lines";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { untestedVersionWarning } from "../../../../provider/vault/nodes/tested-versions";
import { S3_URL_HINT, S3_URL_PATTERN } from "../../s3-downloads";
import type { DrillArgs, DrillSealPluginArgs } from "../args";
import { listUnmetRules, singleFailure, type Rule } from "../rules";

/** Returns the product and version, if the image is named like the official ones. */
function parseImageRelease(image: string) {
    const [, name, version] = /(?:^|\/)(openbao|vault)(?:-[a-z-]+)?:v?(\d+\.\d+(?:\.\d+)?)/.exec(image) ?? [];
    if (version === undefined) return undefined;
    return { product: name === "vault" ? "vault" : "openbao", version } as const;
}

/** Returns a warning if the image's release is newer than the tested ones. */
export function drillImageWarning(image: string): string | undefined {
    const release = parseImageRelease(image);
    const warning = release && untestedVersionWarning(release.product, release.version);
    return warning && `drill.image: ${warning}`;
}

export function validateDrillSealPlugin({ image = "", sealPlugin }: DrillArgs): readonly CheckFailure[] {
    const property = "drill.sealPlugin";
    const release = parseImageRelease(image);
    if (sealPlugin !== undefined) {
        if (release?.product !== "vault") return validatePluginSource(sealPlugin);
        return singleFailure(
            property,
            "Vault has its AWS KMS seal built in, and takes no plugin for it. Remove this.",
        );
    }
    // OpenBao 2.7 and later need a plugin for the AWS KMS seal.
    if (release?.product !== "openbao" || isOlderThan(parseReleaseLine(release.version), [2, 7])) return [];
    return singleFailure(
        property,
        `OpenBao ${release.version} has no built-in AWS KMS seal, so every drill would fail. Give the plugin of the cluster's nodes: { url, sha256 }, or { path, sha256 } if it is in drill.image.`,
    );
}

function validatePluginSource({ path, url, sha256 }: DrillSealPluginArgs): readonly CheckFailure[] {
    const address = url !== undefined && URL.canParse(url) ? new URL(url) : undefined;
    // A port other than 443, or credentials, would appear in `href` and break this match.
    const isHttpsOn443 =
        address?.protocol === "https:" && address.href.startsWith(`https://${address.hostname}/`);
    const rules: readonly Rule[] = [
        [(path === undefined) !== (url === undefined), "", "Give either path or url."],
        [
            path === undefined || /^(\/[\w.+-]+)+$/.test(path),
            ".path",
            "Give an absolute path in drill.image, of letters, digits and . _ + -",
        ],
        [
            url === undefined || isHttpsOn443 || S3_URL_PATTERN.test(url),
            ".url",
            `Give ${S3_URL_HINT}, or an https:// address without a port or credentials: the drill's NetworkPolicy only allows port 443.`,
        ],
        [
            /^[0-9a-f]{64}$/i.test(sha256),
            ".sha256",
            "Give the SHA-256 of the plugin's program: 64 hexadecimal digits.",
        ],
    ];
    return listUnmetRules(rules, "drill.sealPlugin");
}
