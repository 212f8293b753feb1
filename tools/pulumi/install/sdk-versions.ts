/** Installs the oldest and the newest version of Pulumi's SDK that the package supports. */
import { installNpmPackage } from "../../services/shared/npm-package";

/** The first is the start of the peer range in package.json. Raise the second with each release. */
export const SDK_VERSIONS = ["3.216.0", "3.280.0"];

export function findSdk(version: string): ReturnType<typeof installNpmPackage> {
    return installNpmPackage("@pulumi/pulumi", version);
}
