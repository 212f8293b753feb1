/** Locates or downloads Vault's auto-unseal plugin for a drill (a test restore), and checks the plugin's SHA-256. */
import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, type WriteStream } from "node:fs";
import { access, constants, mkdir, realpath } from "node:fs/promises";
import { basename, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { extract } from "tar-stream";
import { openS3, type S3Location } from "../../../../provider/shared/bucket/s3";
import { StoreFailed } from "../../../../provider/shared/bucket/store-failed";
import { download } from "../../../../provider/shared/https/download";
import { errorCode } from "../../../../provider/shared/error-code";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";

export interface PluginFile {
    readonly path: string;
    /** Hexadecimal, in lower case. */
    readonly sha256: string;
}

interface PluginObject {
    readonly location: S3Location;
    readonly key: string;
}

type RemotePlugin = { readonly url: string } | PluginObject;

export type SealPlugin = PluginFile | (RemotePlugin & { readonly sha256: string });

/** The start of the program's name in OpenBao's archives. */
const PUBLISHED_NAME = "openbao-plugin-kms-aws";
const DOWNLOAD_TIMEOUT_MS = 300_000;

/**
 * Verifies the plugin and resolves symbolic links, because Vault refuses links that leave its plugin directory.
 * @param folder the folder into which a plugin with a URL is downloaded
 * @throws PortcullisError `InvalidConfiguration`
 */
export async function preparePlugin(plugin: SealPlugin, folder: string): Promise<PluginFile> {
    const source = "path" in plugin ? plugin.path : await downloadPlugin(plugin, join(folder, "plugins"));
    const hash = createHash("sha256");
    let path: string;
    try {
        path = await realpath(source);
        await pipeline(createReadStream(path), hash);
        await access(path, constants.X_OK);
    } catch (error) {
        throw invalidSettingError(
            "--seal-plugin",
            `The seal's plugin ${source} cannot be read and run (${errorCode(error)}).`,
            errorCode(error) === "EACCES"
                ? "Make it readable and executable."
                : "Set --seal-plugin to the plugin's binary.",
        );
    }
    const sha256 = hash.digest("hex");
    if (sha256 === plugin.sha256) return { path, sha256 };
    throw invalidSettingError(
        "--seal-plugin-sha256",
        `The seal's plugin has the SHA-256 ${sha256}, not ${plugin.sha256}. Nothing was started.`,
        "Use the same plugin and digest as the cluster's nodes. The digest must be that of the binary, not of an archive.",
    );
}

async function downloadPlugin(plugin: RemotePlugin, folder: string): Promise<string> {
    const [downloaded, unpacked] = [join(folder, "seal-plugin"), join(folder, "unpacked-seal-plugin")];
    await mkdir(folder, { mode: 0o700 });
    if ("url" in plugin) await downloadUrl(new URL(plugin.url), downloaded);
    else await downloadObject(plugin, downloaded);
    if (!/\.(tar\.gz|tgz)$/.test("url" in plugin ? new URL(plugin.url).pathname : plugin.key))
        return downloaded;
    await unpackPlugin(downloaded, unpacked);
    return unpacked;
}

function createProgramFile(path: string): WriteStream {
    return createWriteStream(path, { mode: 0o700 });
}

async function downloadUrl(url: URL, path: string): Promise<void> {
    const failure = await download(url, () => createProgramFile(path), DOWNLOAD_TIMEOUT_MS);
    if (failure === undefined) return;
    throw invalidSettingError(
        "--seal-plugin",
        `The seal's plugin cannot be downloaded from ${url.host} (${failure.why}).`,
        `${failure.remedy} Or use a local file.`,
    );
}

async function downloadObject({ location, key }: PluginObject, path: string): Promise<void> {
    const store = await openS3(location);
    try {
        await pipeline(store.get(key), createProgramFile(path));
    } catch (error) {
        if (!(error instanceof StoreFailed)) throw error;
        throw invalidSettingError(
            "--seal-plugin",
            `The seal's plugin cannot be downloaded. ${error.problem}`,
            `${error.remedy} The bucket must be in the region of the snapshots.`,
        );
    } finally {
        store.close();
    }
}

/** Copies only the plugin's content, so no path, link or mode in the archive has any effect. */
async function unpackPlugin(archive: string, path: string): Promise<void> {
    const members = extract();
    // An error of any of the streams also ends the loop below.
    pipeline(createReadStream(archive), createGunzip(), members).catch(() => undefined);
    let reason = `it has no file named ${PUBLISHED_NAME}*`;
    try {
        for await (const member of members) {
            const { type, name } = member.header;
            if (type === "file" && basename(name).startsWith(PUBLISHED_NAME)) {
                await pipeline(member, createProgramFile(path));
                return;
            }
            member.resume();
        }
    } catch (error) {
        reason = errorCode(error);
    }
    throw invalidSettingError(
        "--seal-plugin",
        `The archive of the seal's plugin cannot be unpacked (${reason}).`,
        "Give the archive that OpenBao publishes, or the plugin's binary.",
    );
}
