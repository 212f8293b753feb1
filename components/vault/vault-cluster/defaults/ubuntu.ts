/**
 * Knows the owners and names of Canonical's Ubuntu images, from "Find Ubuntu images on AWS" in Canonical's
 * documentation.
 */
import type { CheckFailure } from "../../../../provider/engine/resource";
import type { UbuntuImageArgs, VaultClusterArgs } from "../args";

/** Canonical's account in each partition. Its documentation names none for the others. */
export const CANONICAL_ACCOUNTS: Readonly<Record<string, string>> = {
    aws: "099720109477",
    "aws-us-gov": "513442679011",
    "aws-cn": "837727238323",
};

/** A new cluster gets the first of these releases that its region has. */
export const LTS_RELEASES = ["26.04", "24.04"] as const;

/** Pro and minimal images have another first folder, and daily images another second one. */
const NAME_PREFIX = "ubuntu/images/hvm-ssd-gp3/ubuntu-";
const NAME_PATTERN = new RegExp(`^${NAME_PREFIX}[^-]+-(\\d\\d\\.\\d\\d)-(?:amd64|arm64)-server-([\\d.]+)$`);

export type UbuntuBuild = Required<UbuntuImageArgs>;

/** Returns the EC2 filter for the names of a release's images, or for one serial's. */
export function buildNameFilter({ ubuntu, serial = "*" }: UbuntuImageArgs, architecture: string): string {
    return `${NAME_PREFIX}*-${ubuntu}-${architecture === "arm64" ? "arm64" : "amd64"}-server-${serial}`;
}

/** Returns an image's release and serial, or undefined if it is not a standard image of Canonical's. */
export function identifyBuild(image: { name: string; ownerId: string }): UbuntuBuild | undefined {
    const [, ubuntu, serial] = NAME_PATTERN.exec(image.name) ?? [];
    if (ubuntu === undefined || serial === undefined) return undefined;
    return Object.values(CANONICAL_ACCOUNTS).includes(image.ownerId) ? { ubuntu, serial } : undefined;
}

export function isNewerBuild(build: UbuntuBuild, other: UbuntuBuild): boolean {
    const compare = (key: keyof UbuntuBuild) => build[key].localeCompare(other[key], "en", { numeric: true });
    return (compare("ubuntu") || compare("serial")) > 0;
}

/** Returns the argument that selects a build, as a program writes it. */
export function formatImageArgument({ ubuntu, serial }: UbuntuBuild): string {
    return `\`image: { ubuntu: "${ubuntu}", serial: "${serial}" }\``;
}

export function isStockImage(image: VaultClusterArgs["image"]): image is UbuntuImageArgs | undefined {
    return image === undefined || "ubuntu" in image;
}

/** Validates the choice of a stock image, and refuses paths of files that such an image does not have. */
export function validateStockImage(
    image: UbuntuImageArgs | undefined,
    binary: VaultClusterArgs["binary"] | undefined,
): readonly CheckFailure[] {
    const failures: CheckFailure[] = [];
    if (image !== undefined && !/^(?:2[468]|[3-9][02468])\.04$/.test(image.ubuntu)) {
        const reason = `Give an LTS release from 24.04 on, as a string, for example "${LTS_RELEASES[0]}".`;
        failures.push({ property: "image.ubuntu", reason });
    }
    if (image?.serial !== undefined && !/^\d{8}(?:\.\d+)?$/.test(image.serial)) {
        const reason = 'Give the date at the end of the image\'s name, for example "20250804".';
        failures.push({ property: "image.serial", reason });
    }
    if (image !== undefined && ["id", "owner", "name", "architecture"].some((key) => key in image)) {
        const reason = "Give only one of { ubuntu, serial }, { owner, name, architecture } and { id }.";
        failures.push({ property: "image", reason });
    }
    for (const [property, file] of [
        ["binary.path", binary],
        ["binary.sealPlugin.path", binary?.sealPlugin],
    ] as const) {
        if (file === undefined || !("path" in file)) continue;
        const reason =
            "Canonical's Ubuntu image does not have this file. Give { url, sha256 } for a download at boot, or set `image` to an image of your own that has it.";
        failures.push({ property, reason });
    }
    return failures;
}
