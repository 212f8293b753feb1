/** Stops a command's processes on a worker, or says why not. Wrapping the command would change SSH_ORIGINAL_COMMAND. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ServerFacts } from "../../../workloads/ssh/login/ssh2-internals";
import type { RunningCommand, Session } from "../../../workloads/ssh/login/login-session";
import { runScript } from "../workers/run-script";
import { buildStopScript, parseRemaining, TERM_GRACE_MS } from "./stop-script";

const MAX_LISTED_PROCESSES = 10;

/** @returns why the command may still be running, or undefined if it has stopped */
export async function stopCommand(
    session: Session,
    command: RunningCommand,
    user: string,
): Promise<string | undefined> {
    const server = session.getServerFacts();
    // If the key has a `command=` option, sshd would run that forced command instead of the stop script.
    if (server.keyForcesCommand) return "sshd does not signal a forced command";
    const isTermDelivered = await command.signal("TERM");
    if (!isTermDelivered && command.state() === "running" && canDeliverSignals(server, user))
        return "sshd refused to signal it, as it does if the command is forced or runs as another user";
    const remainingPids = await runScript(session, buildStopScript(isTermDelivered)).then(
        ({ stdout }) => parseRemaining(stdout),
        () => undefined,
    );
    if (remainingPids === undefined) {
        // The stop script failed. Give the command time to exit after TERM, and then ask sshd to kill it.
        await Promise.race([command.ended, sleep(TERM_GRACE_MS, undefined, { ref: false })]);
        await command.signal("KILL");
        return "the worker's processes could not be listed";
    }
    if (remainingPids.length === 0) return undefined;
    return `these processes could not be ended: ${remainingPids.slice(0, MAX_LISTED_PROCESSES).join(", ")}`;
}

/** Checks whether sshd is expected to deliver signals: OpenSSH 7.9 or newer does, but not reliably for root. */
export function canDeliverSignals({ software }: Pick<ServerFacts, "software">, user: string): boolean {
    const [, major = "0", minor = "0"] = /^OpenSSH_(\d+)\.(\d+)/.exec(software) ?? [];
    return user !== "root" && Number(major) * 100 + Number(minor) >= 709;
}
