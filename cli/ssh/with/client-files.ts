/** Generates files, free of secrets, that let OpenSSH and Ansible reach the workers (the managed machines) by ID. */
import { isIP } from "node:net";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import type { WorkerLogin, WorkerRecord } from "../../../workloads/ssh/workers/records";
import { buildHopArguments, expandProxyCommand, findRouteTo, type Route } from "../jump/route";

export interface ClientPaths {
    /** The script that starts ssh with the generated config. */
    readonly ssh: string;
    /** The socket of the SSH agent that holds the workers' key. */
    readonly agent: string;
    /** The socket of an agent with the same keys, which lists those of type Ed25519 first. */
    readonly ed25519Agent: string;
    readonly knownHosts: string;
}

type ReachableWorker = Pick<WorkerRecord, "id"> & { readonly login: WorkerLogin };

const DIRECT_ROUTE: Route = { userHops: [], proxyCommand: undefined, workerHops: [] };

/** Returns the workers whose ID, user and address have no special characters, which could inject ssh settings. */
export function filterReachable(workers: readonly WorkerRecord[]): readonly ReachableWorker[] {
    return workers.flatMap(({ id, login }) => {
        if (login === undefined) return [];
        const isSafe =
            /^\w[\w.-]*$/.test(id) && /^[\w][\w.-]*\$?$/.test(login.user) && isIP(login.address) !== 0;
        return isSafe ? [{ id, login }] : [];
    });
}

/** Returns whether offering Ed25519 first spares one of these workers a failed attempt, and costs none of them one. */
export function needsEd25519First(logins: readonly (WorkerLogin | undefined)[]): boolean {
    const types = logins.map((login) => login?.onlyKeyType);
    return types.includes("ed25519") && !types.includes("ecdsa");
}

/** Builds an ssh config. The user's and the system's settings apply to every host except the workers. */
export function buildSshConfig(
    workers: readonly ReachableWorker[],
    paths: ClientPaths,
    route = DIRECT_ROUTE,
): string {
    const addresses = workers.map(({ login }) => login.address);
    const isUnique = (address: string) => addresses.filter((other) => other === address).length === 1;
    const entries = workers.map(({ id, login }) => ({
        id,
        // A worker that is also a jump host uses its hop's login, whose address `--jump` may override.
        login: findRouteTo(route, id).asHop?.login ?? login,
        names: isUnique(login.address) ? [id, login.address] : [id],
    }));
    const workerBlocks = entries.map(({ id, names, login }) =>
        [
            `Host ${names.join(" ")}`,
            `HostName ${login.address}`,
            `Port ${login.port}`,
            `User ${login.user}`,
            ...buildProxyLines(route, id, login, paths.ssh),
            `HostKeyAlias ${names[0]}`,
            `UserKnownHostsFile ${quotePath(paths.knownHosts)}`,
            "GlobalKnownHostsFile none",
            "StrictHostKeyChecking yes",
            "UpdateHostKeys no",
            `IdentityAgent ${quotePath(needsEd25519First([login]) ? paths.ed25519Agent : paths.agent)}`,
            "IdentityFile none",
            "IdentitiesOnly no",
            // With agent forwarding, an attacker who controls one worker could log in to all the others.
            "ForwardAgent no",
        ].join("\n    "),
    );
    const otherHostsBlock = [
        // The included files must not apply to workers. Those files might route instance IDs (`i-*`) through Session
        // Manager, route every host through a proxy, or disable something that the login to a worker needs.
        `Host ${["*", ...entries.flatMap(({ names }) => names.map((name) => `!${name}`))].join(" ")}`,
        "Include ~/.ssh/config",
        "Include /etc/ssh/ssh_config",
    ].join("\n    ");
    return `${[...workerBlocks, otherHostsBlock].join("\n\n")}\n`;
}

/** Returns a worker's ProxyCommand, if any. ProxyJump is avoided because ssh does not quote its paths. */
function buildProxyLines(route: Route, id: string, login: WorkerLogin, sshScript: string): readonly string[] {
    const { userHops, proxyCommand } = route;
    // Jump hosts that are workers have their own ProxyCommand in this config, so only the last one is named.
    const lastHop = findRouteTo(route, id).via.at(-1);
    if (lastHop === undefined && proxyCommand !== undefined)
        return [`ProxyCommand ${escapePercent(expandProxyCommand(proxyCommand, id, login))}`];
    const hops = lastHop === undefined ? userHops : [lastHop.id];
    if (hops.length === 0) return [];
    const hopArgs = buildHopArguments(hops).map(shellQuote).join(" ");
    return [`ProxyCommand ${escapePercent(shellQuote(sshScript))} -W '[%h]:%p' ${escapePercent(hopArgs)}`];
}

export function buildKnownHosts(workers: readonly ReachableWorker[]): string {
    return workers
        .flatMap(({ id, login }) => login.hostKeys.map((key) => `${id} ${key.split(" ", 2).join(" ")}\n`))
        .join("");
}

export function buildAnsibleInventory(workers: readonly ReachableWorker[]): string {
    return `[workers]\n${workers.map(({ id }) => `${id}\n`).join("")}`;
}

/**
 * Builds a script that runs `program` with `config`. It replaces `commandAgent` with the user's own agent, so that no
 * other host is offered the workers' key. An agent that the command has started stays.
 */
export function buildWrapperScript(
    program: string,
    config: string,
    commandAgent: string,
    userAgent: string | undefined,
): string {
    const restoreAgent =
        userAgent === undefined ? "unset SSH_AUTH_SOCK" : `SSH_AUTH_SOCK=${shellQuote(userAgent)}`;
    // `-ef` also recognises a link to the socket, as people make for tmux.
    return `#!/bin/sh\n[ ! "$SSH_AUTH_SOCK" -ef ${shellQuote(commandAgent)} ] || ${restoreAgent}\nexec ${shellQuote(program)} -F ${shellQuote(config)} "$@"\n`;
}

function quotePath(path: string): string {
    return `"${escapePercent(path)}"`;
}

function escapePercent(text: string): string {
    return text.replaceAll("%", "%%");
}
