/** A root shell on a node of a loopback cluster, with the programs that its boot installs. */
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { userInfo } from "node:os";
import { basename, join } from "node:path";
import {
    LIBRARY_FOLDER,
    getNodePaths,
    getProductNames,
    SETTINGS_FILE,
} from "../../../../components/vault/vault-cluster/node/settings";
import { readServiceSources } from "../../../../components/vault/vault-cluster/node/service";
import { buildNodeFiles } from "../../../../components/vault/vault-cluster/node/user-data";
import { runProgram, type ProgramResult } from "../../../../tools/pulumi/processes";
import type { AgentCluster, ServedNode } from "./vault-agents";

/** Runs a script there. These nodes share one machine, so a node's paths are replaced by those in its folder. */
export async function runOnNode(
    { settings, cluster }: AgentCluster,
    served: ServedNode,
    script: string,
    input = "",
): Promise<ProgramResult> {
    const { directory } = served.node;
    const programs = join(directory, "programs");
    const { data, configuration } = getNodePaths(settings);
    const { user, unit } = getProductNames(settings.product);
    const relocate = (text: string): string =>
        text
            .replaceAll(LIBRARY_FOLDER, programs)
            .replaceAll(data, join(directory, "data"))
            .replaceAll("/var/log", join(directory, "data", "log"))
            .replaceAll(configuration, join(directory, "server.hcl"))
            .replaceAll(SETTINGS_FILE, join(cluster.directory, "node.json"))
            .replaceAll(`chown -R ${user}:`, `chown -R ${userInfo().username}:`);
    mkdirSync(programs, { recursive: true });
    for (const { path, mode, text } of buildNodeFiles(settings))
        writeFileSync(join(programs, basename(path)), relocate(text), { mode: Number.parseInt(mode, 8) });
    for (const [name, text] of Object.entries(readServiceSources()))
        writeFileSync(join(programs, name), text);

    const socket = join(directory, "systemd.sock");
    const verbs: Readonly<Record<string, () => unknown>> = {
        stop: served.node.stop,
        start: served.startServer,
        // A process with a thread that waits for its disk does not exit, so this does not wait.
        kill: () => process.kill(served.node.process().pid, "SIGKILL"),
        reload: () => process.kill(served.node.process().pid, "SIGHUP"),
    };
    const systemd = createServer((request, response) => {
        const [, verb = "", name] = (request.url ?? "").split("/");
        const act = name === unit || `${name}.service` === unit ? verbs[verb] : undefined;
        void Promise.resolve(act?.()).then(
            () => response.writeHead(act === undefined ? 404 : 200).end(),
            () => response.writeHead(500).end(),
        );
    });
    await once(systemd.listen(socket), "listening");
    writeFileSync(
        join(programs, "systemctl"),
        `#!/bin/sh\n[ "$2" = --signal=KILL ] && set -- "$1" "$3"\nexec curl -sSf --unix-socket ${socket} "http://localhost/$1/$2"\n`,
        { mode: 0o755 },
    );
    try {
        return await runProgram("sh", ["-ec", relocate(script)], {
            environment: { ...served.environment, PATH: `${programs}:${process.env.PATH ?? ""}` },
            input,
            timeoutMs: 150_000,
        });
    } finally {
        systemd.close();
    }
}
