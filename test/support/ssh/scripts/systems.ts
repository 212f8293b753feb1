/** Starts workers with another shell, other tools or another OpenSSH, and replaces single programs on them. */
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Context } from "mocha";
import { fetchDebianPackages, findPackagedFile } from "../../../../tools/services/shared/debian";
import { findCondaOpenSsh } from "../../../../tools/services/ssh/conda-openssh";
import {
    findOpenSsh,
    startSshWorkers,
    type SshWorker,
    type SshWorkersOptions,
} from "../../../../tools/services/ssh/sshd";
import { foundOrSkip } from "../../shared/skip";

export interface System {
    /** With BusyBox, its tools are used too. */
    readonly shell: "dash" | "bash" | "busybox";
    /** A version in conda-forge. Default: Debian's. */
    readonly openSsh?: string;
}

const locate = (name: string, env: NodeJS.ProcessEnv = process.env) =>
    execFileSync("/bin/sh", ["-c", `command -v ${name}`], { env, encoding: "utf8" }).trim();

export async function startSystem(
    context: Context,
    { shell, openSsh }: System,
    options: SshWorkersOptions = {},
) {
    const programs = foundOrSkip(
        context,
        await (openSsh === undefined ? findOpenSsh() : findCondaOpenSsh(openSsh)),
    );
    if (shell !== "busybox")
        return startSshWorkers(programs, { ...options, shell: { path: locate(shell), names: ["sh"] } });
    const { folders } = foundOrSkip(context, await fetchDebianPackages(["busybox"]));
    const path = findPackagedFile(folders, "bin/busybox") ?? join(folders[0] ?? "", "bin/busybox");
    const applets = execFileSync(path, ["--list"], { encoding: "utf8" }).trim().split("\n");
    // The workers' `sshd` wrapper needs util-linux's setpriv.
    return startSshWorkers(programs, {
        ...options,
        shell: { path, names: applets.filter((name) => name !== "setpriv") },
    });
}

/**
 * Returns a folder for PATH, in which each program first runs these commands. There, `$real` is the program, `$here`
 * the folder, and `once` succeeds only the first time.
 */
export function interpose(worker: SshWorker, programs: Readonly<Record<string, string>>): string {
    const folder = mkdtempSync(join(worker.home, "..", "programs-"));
    chmodSync(folder, 0o777);
    for (const [name, commands] of Object.entries(programs)) {
        const start = `#!/bin/sh\nreal=${locate(name, worker.environment)} here=${folder}\nonce() { [ ! -e $0.done ] && : >$0.done; }`;
        writeFileSync(join(folder, name), `${start}\n${commands}\nexec $real "$@"\n`, { mode: 0o755 });
    }
    return folder;
}

/** Waits until a program in that folder has created `$here/paused`. */
export async function waitForPause(folder: string): Promise<void> {
    for (let turn = 0; !existsSync(join(folder, "paused")); turn++) {
        if (turn === 3_000) throw new Error("The script did not reach that program.");
        await sleep(20);
    }
}
