/** Finds the version of the server that nodes run, and compares release lines. */

export type ReleaseLine = readonly [major: number, minor: number];

interface ServerProgram {
    readonly version?: string | undefined;
    readonly url?: string | undefined;
}

/** Returns the declared version, such as "2.6.2", or else the last version number in the download URL's path. */
export function getServerVersion({ version, url = "" }: ServerProgram): string | undefined {
    const path = URL.canParse(url) ? new URL(url).pathname : "";
    return version ?? [...path.matchAll(/(?<![0-9.])[0-9]{1,2}\.[0-9]{1,2}\.[0-9]+/g)].at(-1)?.[0];
}

export function isOlderThan([major, minor]: ReleaseLine, [otherMajor, otherMinor]: ReleaseLine): boolean {
    return major === otherMajor ? minor < otherMinor : major < otherMajor;
}

export function parseReleaseLine(version: string): ReleaseLine {
    const [major = 0, minor = 0] = version.split(".").map(Number);
    return [major, minor];
}
