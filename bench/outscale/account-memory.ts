/** Measures the peak memory of previewing the component AccountMfa with 1,000 client certificates. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { z } from "zod";
import { isOwnChild, killTree } from "../../tools/pulumi/processes";
import { prepareDeployedAccount } from "./deployed-account";
import type { Benchmark } from "../figure";
import { watchMemory } from "../memory";

const CLIENTS = 1_000;
/** The memory limit for the Pulumi program, the engine and its plugins together. */
const MAX_BYTES = 1.5e9;

export const accountMemory: Benchmark = {
    name: `account-${CLIENTS}-preview-memory`,
    goal: { atMost: 1 },
    async measure(scope) {
        const directory = scope.createFolder();
        scope.progress.step(`preparing ${CLIENTS} clients`);
        await prepareDeployedAccount(scope, directory, CLIENTS);
        scope.progress.step(`previewing ${CLIENTS} clients`);
        const script = join(__dirname, "account-preview.ts");
        const args = ["--require", require.resolve("tsx/cjs"), script, directory, `${CLIENTS}`];
        const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
        const { pid } = child;
        if (pid === undefined) throw new Error("The program could not be started.");
        scope.onClose(() => {
            if (isOwnChild(pid)) killTree(pid);
        });
        const memory = watchMemory(pid);
        const closed = once(child, "close");
        const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), closed]);
        const { totalBytes, rootBytes: programBytes } = memory.stop();
        if (child.exitCode !== 0) throw new Error(stderr);
        if (totalBytes === 0) throw new Error("Memory can be measured only on Linux.");
        const countsByOperation = z.record(z.string(), z.number()).parse(JSON.parse(stdout));
        if ((countsByOperation.same ?? 0) <= CLIENTS || Object.keys(countsByOperation).length > 1) {
            throw new Error(`The preview should report no changes, but reported ${stdout}.`);
        }
        const detail = `${formatGigabytes(totalBytes)}, ${formatGigabytes(programBytes)} of which in the program`;
        return { ratio: totalBytes / MAX_BYTES, detail };
    },
};

function formatGigabytes(bytes: number): string {
    return `${(bytes / 1e9).toFixed(2)} GB`;
}
