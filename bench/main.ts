/** `npm run bench`: compares this package with the simplest alternatives, and reports each result as a ratio. */
import { createProgress } from "../tools/progress";
import { accessExplain } from "./outscale/access-explain";
import { accountMemory } from "./outscale/account-memory";
import { accountState, accountUp } from "./outscale/account-up";
import { ecCertificates, rsaCertificates } from "./certificates";
import * as credentials from "./credentials";
import type { Benchmark } from "./figure";
import { parseOptions, USAGE, type BenchOptions } from "./options";
import { previewNew, previewPlugin, previewUnchanged, previewPluginUnchanged } from "./outscale/previews";
import { providerBytes } from "./outscale/provider-bytes";
import { refreshCalls } from "./outscale/refresh";
import { packageSize } from "./package-size";
import { formatJsonLine, formatTable } from "./report";
import { measureAll } from "./run";
import type { Scope } from "./scope";
import { refusedDestroy } from "./vault/refused-destroy";
import { signatures } from "./vault/signatures";
import { snapshotRestore, snapshotSave } from "./vault/snapshot-openbao";
import { reviewGrowth, reviewSpeed } from "./review";
import { statusGrowth, statusSpeed } from "./status";
import { sshRotation } from "./ssh-rotation";
import { vaultClusterStart, vaultFailover } from "./vault/cluster";
import { leavingOpenBao, leavingVault } from "./vault/leaving";
import { federationGrowth, federationPolicyEdit, federationPreview, federationState } from "./federation";
import { federationOrdinary, federationUp } from "./federation-projects";

const BENCHMARKS: readonly Benchmark[] = [
    providerBytes,
    previewNew,
    previewUnchanged,
    previewPluginUnchanged,
    previewPlugin,
    federationOrdinary,
    federationPreview,
    federationState,
    federationUp,
    federationPolicyEdit,
    ...federationGrowth,
    refreshCalls,
    accountUp,
    accountState,
    accountMemory,
    accessExplain,
    statusSpeed,
    statusGrowth,
    reviewSpeed,
    reviewGrowth,
    ecCertificates,
    rsaCertificates,
    signatures,
    snapshotSave,
    snapshotRestore,
    vaultFailover,
    vaultClusterStart,
    leavingOpenBao,
    leavingVault,
    refusedDestroy,
    credentials.warmBenchmark,
    credentials.versusAwsVaultBenchmark,
    credentials.coldBenchmark,
    credentials.concurrentBenchmark,
    credentials.profilesBenchmark,
    sshRotation,
    packageSize,
];
const NAMES = BENCHMARKS.map(({ name }) => name);

async function runBenchmarks({ json, selectedNames }: BenchOptions): Promise<void> {
    const print = (line: string): void => void process.stdout.write(`${line}\n`);
    // Owns the running benchmark's resources, which must be cleaned up if a signal ends the process.
    let scope: Scope | undefined;
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
        process.once(signal, () => void Promise.resolve(scope?.close()).finally(() => process.exit(130)));
    }
    const { figures, failures } = await measureAll(
        BENCHMARKS.filter(({ name }) => selectedNames.includes(name)),
        {
            progress: createProgress(process.stderr),
            onScope: (newScope) => (scope = newScope),
            onFigure: (figure) => {
                if (json) print(formatJsonLine(figure));
            },
        },
    );
    if (!json && figures.length > 0) print(formatTable(figures));
    if (failures.length > 0) process.exitCode = 1;
}

async function main(): Promise<void> {
    const options = parseOptions(process.argv.slice(2), NAMES);
    if (options.help) process.stdout.write(`${USAGE}${NAMES.join(", ")}\n`);
    else await runBenchmarks(options);
}

main().catch((error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 2;
});
