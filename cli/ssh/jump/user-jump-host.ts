/** Tunnels through one of the user's own jump hosts, by running `ssh` with the user's keys and configuration. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { raceWithAbort } from "../../../provider/shared/abortable";
import { PortcullisError } from "../../../provider/shared/errors";
import type { Tunnel } from "../../../workloads/ssh/login/login";
import { createPrivateFolder } from "../private-folder";
import { buildHopArguments } from "./route";
import { connectThrough, spawnIgnoringInterrupts } from "./streams";
import { resolveProgram } from "../../../provider/shared/files/find-program";

export interface ConnectOptions {
    readonly connectMs: number;
    readonly signal: AbortSignal;
}

/** If this process is killed, the shared connection closes after being idle for this long. */
const PERSIST_SECONDS = 60;
const CONTROL_TIMEOUT_MS = 5_000;

/**
 * Logs in to the last of `hops`. All tunnels share this connection (ssh's ControlMaster), so the user is asked for a
 * passphrase or code only once, and sshd's MaxStartups is not reached.
 * @throws PortcullisError `Unreachable` if the login fails
 */
export async function openUserJumpHost(
    hops: readonly string[],
    options: ConnectOptions,
): Promise<{ readonly tunnel: Tunnel; readonly close: () => void }> {
    const jumpHost = hops.at(-1) ?? "";
    const targetArgs = buildHopArguments(hops);
    const createTunnel = (args: readonly string[]): Tunnel => {
        return ({ address, port }, sessionEnded) => {
            const destination = `${isIPv6(address) ? `[${address}]` : address}:${port}`;
            // Detach ssh so that Ctrl-C does not kill it. It needs no terminal: the shared connection is logged in.
            const detached = process.platform !== "win32";
            const child = spawn(resolveProgram("ssh"), [...args, "-W", destination, ...targetArgs], {
                detached,
            });
            return Promise.resolve(connectThrough(child, `The connection through ${jumpHost}`, sessionEnded));
        };
    };
    const runControlCommand = (...args: readonly string[]): boolean =>
        spawnSync(resolveProgram("ssh"), [...args, ...targetArgs], {
            stdio: "ignore",
            timeout: CONTROL_TIMEOUT_MS,
        }).status === 0;
    // On Windows, ssh cannot share a connection. Elsewhere, reuse the user's shared connection if one exists.
    if (process.platform === "win32" || runControlCommand("-O", "check"))
        return { tunnel: createTunnel([]), close: () => undefined };

    const folder = createPrivateFolder();
    const socketArgs = ["-S", join(folder, "jump")];
    const close = (): void => {
        process.off("exit", close);
        runControlCommand(...socketArgs, "-O", "exit");
        rmSync(folder, { recursive: true, force: true });
    };
    process.once("exit", close);
    try {
        await startMaster([...socketArgs, ...targetArgs], jumpHost, options);
    } catch (error) {
        close();
        throw error;
    }
    return { tunnel: createTunnel([...socketArgs, "-o", "ControlMaster=no", "-o", "BatchMode=yes"]), close };
}

async function startMaster(args: readonly string[], host: string, options: ConnectOptions): Promise<void> {
    const settings = [
        "ControlMaster=yes",
        `ControlPersist=${PERSIST_SECONDS}`,
        "ClearAllForwardings=yes",
        `ConnectTimeout=${Math.ceil(options.connectMs / 1_000)}`,
    ].flatMap((setting) => ["-o", setting]);
    // ssh prompts on the terminal. Standard input is reserved for the remote commands.
    const command = [resolveProgram("ssh"), "-f", "-N", ...settings, ...args];
    const child = spawnIgnoringInterrupts(command, ["ignore", "ignore", "inherit"]);
    await raceWithAbort(options.signal, once(child, "exit")).catch(() => child.kill());
    if (child.exitCode === 0) return;
    throw new PortcullisError({
        code: "Unreachable",
        problem: `ssh could not log in to the jump host ${host}.`,
        remedy: "Read ssh's message above. Check that ssh is installed, and that you can log in to the jump host with ssh directly.",
    });
}
