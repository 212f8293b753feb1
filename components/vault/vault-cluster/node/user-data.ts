/** Builds a Vault node's EC2 user data: a cloud-init configuration with the node's settings, and no secret. */
import { stringify } from "yaml";
import { canonicalJson } from "../../../../provider/shared/canonical-json";
import { PortcullisError } from "../../../../provider/shared/errors";
import { DISTRIBUTION_FILES, MASK_UPDATE_TIMERS } from "./distribution";
import { toServerConfiguration, getRecoverySocketPath, renderServerConfig } from "./server-config";
import { compressToBase64, readBootstrapSources } from "./service";
import { assertValidSettings } from "./schema";
import { LIBRARY_FOLDER, getNodePaths, getProductNames, SETTINGS_FILE, type NodeSettings } from "./settings";
import { BOOT_UNIT, PYTHON, buildSystemdFiles, type NodeFile } from "./units";

/** EC2's limit in bytes, before base64 encoding. */
export const USER_DATA_LIMIT = 16_384;

/**
 * Returns the cloud-init configuration, gzipped and base64-encoded for a launch template. The same settings produce the
 * same bytes on every machine, so that a preview shows only real changes.
 * @throws PortcullisError `InvalidInput` if a setting is invalid, or the result exceeds EC2's limit
 */
export function buildUserData(settings: NodeSettings): string {
    assertValidSettings(settings);
    const userData = compressToBase64(Buffer.from(renderCloudConfig(settings)));
    const size = Buffer.byteLength(userData, "base64");
    if (size <= USER_DATA_LIMIT) return userData;
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `The user data of a node would have ${size} bytes, but EC2 allows at most ${USER_DATA_LIMIT}.`,
        remedy: `Shorten the longest of the cluster's settings, ${findLongestSetting(settings)}.`,
    });
}

export function renderCloudConfig(settings: NodeSettings): string {
    return `#cloud-config\n${stringify(
        {
            write_files: [
                { path: SETTINGS_FILE, mode: "0644", text: `${canonicalJson(settings)}\n` },
                ...buildNodeFiles(settings),
            ].map(({ path, mode, text }) => ({ path, permissions: mode, content: text })),
            runcmd: [
                MASK_UPDATE_TIMERS,
                ["systemctl", "daemon-reload"],
                ["systemctl", "enable", BOOT_UNIT],
                // The boot unit waits for the node's TLS certificate, which must not block cloud-init.
                ["systemctl", "start", "--no-block", BOOT_UNIT],
            ],
        },
        { lineWidth: 0 },
    )}`;
}

function findLongestSetting(settings: NodeSettings): string {
    const getSize = (name: keyof NodeSettings): number => JSON.stringify(settings[name]).length;
    const names = Object.keys(settings) as (keyof NodeSettings)[];
    return names.reduce((longest, name) => (getSize(name) > getSize(longest) ? name : longest));
}

/** Returns every file that the user data writes on a node, except the settings file. */
export function buildNodeFiles(settings: NodeSettings): readonly NodeFile[] {
    const { program, configuration, data, audit, tls, sealPlugin } = getNodePaths(settings);
    const { unit, user } = getProductNames(settings.product);
    // The contents of places.json, from which boot.py and recover.py read the node's paths and names.
    const pathsAndNames = {
        unit,
        user,
        program,
        sealPlugin,
        configuration,
        data,
        audit,
        socket: getRecoverySocketPath({ data }),
        settings: SETTINGS_FILE,
        tls: [tls.certificate, tls.privateKey, tls.authorities],
    };
    return [
        libraryFile("places.json", `${JSON.stringify(pathsAndNames)}\n`),
        libraryFile("server.hcl", renderServerConfig(toServerConfiguration(settings))),
        ...Object.entries(readBootstrapSources()).map(([name, text]) => libraryFile(name, text)),
        // /usr/sbin rather than /usr/local/sbin, which sudo omits from PATH on some distributions.
        {
            path: "/usr/sbin/portcullis-recover",
            mode: "0755",
            text: `#!/bin/sh\nexec ${PYTHON} -B ${LIBRARY_FOLDER}/recover.py "$@"\n`,
        },
        ...buildSystemdFiles(settings),
        ...DISTRIBUTION_FILES,
    ];
}

function libraryFile(name: string, text: string): NodeFile {
    return { path: `${LIBRARY_FOLDER}/${name}`, mode: "0644", text };
}
