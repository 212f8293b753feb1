/**
 * Knows the owners and names of Canonical's Ubuntu images, from "Find Ubuntu images on AWS" in Canonical's
 * documentation.
 */
import type { UbuntuImageArgs, VaultClusterArgs } from "../args";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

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
    return nameArgument(
        "image",
        `{ ${spellArgument("ubuntu")}: "${ubuntu}", ${spellArgument("serial")}: "${serial}" }`,
    );
}

export function isStockImage(image: VaultClusterArgs["image"]): image is UbuntuImageArgs | undefined {
    return image === undefined || "ubuntu" in image;
}
