/** Checks the server image and the seal plugin of VaultBackup's drill (test restore). */
import { isOlderThan, parseReleaseLine } from "../../../../provider/vault/nodes/release-lines";
import { spellArgument } from "../../../../provider/shared/text/naming";

/** Returns the product and version, if the image is named like the official ones. */
function parseImageRelease(image: string) {
    const [, name, version] = /(?:^|\/)(openbao|vault)(?:-[a-z-]+)?:v?(\d+\.\d+(?:\.\d+)?)/.exec(image) ?? [];
    if (version === undefined) return undefined;
    return { product: name === "vault" ? "vault" : "openbao", version } as const;
}

export function findSealPluginProblem(image: string, hasPlugin: boolean): string | undefined {
    const release = parseImageRelease(image);
    if (hasPlugin && release?.product === "vault")
        return "Vault has its AWS KMS seal built in, and takes no plugin for it. Remove this.";
    if (hasPlugin || release?.product !== "openbao" || isOlderThan(parseReleaseLine(release.version), [2, 7]))
        return undefined;
    return `OpenBao ${release.version} has no built-in AWS KMS seal, so every drill would fail. Give the plugin of the cluster's nodes: { ${spellArgument("url")}, ${spellArgument("sha256")} }, or { ${spellArgument("path")}, ${spellArgument("sha256")} } if it is in ${spellArgument("drill.image")}.`;
}
