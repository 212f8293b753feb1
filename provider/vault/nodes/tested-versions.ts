/** Warns about releases of OpenBao and Vault that are newer than those this package is tested with. */
import { isOlderThan, parseReleaseLine } from "./release-lines";

const NEWEST_TESTED = {
    openbao: { name: "OpenBao", major: 2, minor: 7 },
    vault: { name: "Vault", major: 2, minor: 0 },
} as const;

/** Returns a warning if `version`, such as "2.8.0", has a newer major or minor number than the newest tested one. */
export function untestedVersionWarning(
    product: keyof typeof NEWEST_TESTED,
    version: string,
): string | undefined {
    const { name, ...tested } = NEWEST_TESTED[product];
    if (!isOlderThan([tested.major, tested.minor], parseReleaseLine(version))) return undefined;
    return `${name} ${version} is newer than ${tested.major}.${tested.minor}, the newest release that this package is tested with.`;
}
