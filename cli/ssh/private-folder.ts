/** Creates a temporary folder for Unix sockets that only the current user can access. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PortcullisError } from "../../provider/shared/errors";
import { errorCode } from "../../provider/shared/error-code";

/** A socket path is limited to about 100 characters, and ssh appends a temporary suffix to a control socket's path. */
const MAX_PARENT_LENGTH = 55;

/** Checks for a path without special characters. ssh expands `%` in paths, and does not quote them for ProxyJump. */
export function isSshSafePath(path: string): boolean {
    return /^[\w./+@-]+$/.test(path);
}

export function createPrivateFolder(): string {
    const candidates = new Set([process.env.XDG_RUNTIME_DIR ?? "", tmpdir(), "/tmp"]);
    const shortPaths = [...candidates].filter((path) => path !== "" && path.length < MAX_PARENT_LENGTH);
    const unsafePaths = shortPaths.filter((path) => !isSshSafePath(path));
    const failures: string[] = [];
    // Paths with special characters are tried last, because ssh may misread them.
    for (const parent of [...shortPaths.filter(isSshSafePath), ...unsafePaths]) {
        try {
            // mkdtemp creates the folder with mode 0700.
            return mkdtempSync(join(parent, "portcullis-ssh-"));
        } catch (error) {
            failures.push(`${parent} (${errorCode(error)})`);
        }
    }
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `No temporary folder for ssh can be created in ${failures.join(" or ")}.`,
        remedy: `Set TMPDIR to a writable folder with free space, whose path has fewer than ${MAX_PARENT_LENGTH} characters.`,
    });
}
