/** Installs other versions of sshd from conda-forge. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, normalize } from "node:path";
import { createCondaEnvironment } from "../shared/conda";
import { ensureCached } from "../shared/program-cache";
import { findOpenSsh, type OpenSsh } from "./sshd";

/** The oldest and the newest version that conda-forge has. */
export const [OLDEST_OPENSSH, NEWEST_OPENSSH] = ["8.7p1", "10.5p1"];

/** Returns this version's server, with Debian's client. */
export async function findCondaOpenSsh(version: string): Promise<OpenSsh | { readonly missing: string }> {
    const debian = await findOpenSsh();
    if ("missing" in debian) return debian;
    const cached = await ensureCached(`openssh-${version}`, "conda/bin/sshd", (staging) =>
        createCondaEnvironment({ name: "openssh", version }, join(staging, "conda")),
    );
    if ("why" in cached) return { missing: cached.why };
    const prefix = join(cached.path, "../..");
    const helpers = ["sshd-session", "sshd-auth"]
        .map((name) => join(prefix, "libexec", name))
        .filter((path) => existsSync(path));
    const linked =
        execFileSync("ldd", [cached.path, ...helpers], { encoding: "utf8" }).match(/(?<==> ).*(?= \()/g) ??
        [];
    const libraries = new Set(
        linked.map((path) => normalize(path)).filter((path) => path.startsWith(prefix)),
    );
    return { ...debian, sshd: cached.path, helpers, libraries: [...debian.libraries, ...libraries] };
}
