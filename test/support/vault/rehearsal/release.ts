/** A release of the server, and its files in a container image. */
import type { VaultProgram } from "../../../../tools/services/vault/programs";

export interface Release extends VaultProgram {
    readonly sealPlugin?: { readonly path: string; readonly sha256: string };
}

export const SEAL_PLUGIN_PATH = "/usr/bin/openbao-plugin-kms-aws";

/** The files that an image gets from a release, by their paths in it. */
export function filesOf({ product, command, sealPlugin }: Release): Record<string, string> {
    return {
        [`/usr/bin/${product === "vault" ? "vault" : "bao"}`]: command,
        ...(sealPlugin && { [SEAL_PLUGIN_PATH]: sealPlugin.path }),
    };
}
