/** Says how the nodes of a deployed VaultCluster are recognised on AWS, and reads their settings from user data. */
import { gunzipSync } from "node:zlib";
import { z } from "zod";
import { parseYaml } from "../../shared/input/yaml";
import { tryParseJson } from "../../shared/json";

/** Key of the tag by which nodes find one another; its value is the cluster's name. */
export const JOIN_TAG = "portcullis:vault-cluster";
export const SETTINGS_FILE = "/etc/portcullis/node.json";

const cloudConfigSchema = z.object({
    write_files: z.array(z.object({ path: z.string(), content: z.string() })),
});

/** Parses the settings file in plain or gzipped user data. Returns undefined if the user data has none. */
export function readSettingsFile(userData: string): unknown {
    return tryParseJson(readNodeFile(userData, SETTINGS_FILE) ?? "");
}

/** Returns the text of the file that the user data writes to a path with this ending, if any. */
export function readNodeFile(userData: string, pathEnding: string): string | undefined {
    try {
        const bytes = Buffer.from(userData, "base64");
        const text = (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString();
        const files = cloudConfigSchema.parse(parseYaml(text, "The user data")).write_files;
        return files.find(({ path }) => path.endsWith(pathEnding))?.content;
    } catch {
        return undefined;
    }
}
