/** Describes where an access key came from, for headings. */
import { homedir } from "node:os";
import { sep } from "node:path";
import type { OutscaleSettings } from "./settings";

/** Completes "key from …". The home directory is left out, because previews are posted to pull requests. */
export function describeKeySource({ accessKeyName }: OutscaleSettings): string | undefined {
    if (accessKeyName === "accessKeyId") return "the setting accessKeyId";
    return accessKeyName?.replace(/^access_key of /, "").replace(` in ${homedir()}${sep}`, ` in ~${sep}`);
}
