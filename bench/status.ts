/** Measures `portcullis status` on a large stack: against parsing its export, and against a smaller stack. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { MAIN } from "../test/support/shared/portcullis";
import type { Benchmark } from "./figure";
import { prepareDeployedAccount } from "./outscale/deployed-account";
import { summarizePairs, timePairs } from "./pairs";
import type { Scope } from "./scope";

const [LARGE_COUNT, SMALL_COUNT] = [1_000, 250];
const ROUNDS = { atLeast: 7, atMost: 21, timeBudgetMs: 15_000 };
const PARSE_SCRIPT = 'JSON.parse(require("node:fs").readFileSync(process.argv[1], "utf8"))';

const runNode = (...args: string[]) => promisify(execFile)(process.execPath, args);

export const statusSpeed: Benchmark = {
    name: `status-${LARGE_COUNT}`,
    goal: { atMost: 5 },
    async measure(scope) {
        const { file, runStatus } = await prepareExport(scope, LARGE_COUNT);
        return summarizePairs(await timePairs(runStatus, () => runNode("-e", PARSE_SCRIPT, file), ROUNDS));
    },
};

export const statusGrowth: Benchmark = {
    name: "status-growth",
    goal: { atMost: LARGE_COUNT / SMALL_COUNT },
    async measure(scope) {
        const [large, small] = [
            await prepareExport(scope, LARGE_COUNT),
            await prepareExport(scope, SMALL_COUNT),
        ];
        return summarizePairs(await timePairs(large.runStatus, small.runStatus, ROUNDS));
    },
};

/** Writes the export of an AccountMfa whose rule names all its clients, and checks that the command counts them. */
async function prepareExport(scope: Scope, clientCount: number) {
    scope.progress.step(`preparing ${clientCount} clients`);
    const stack = await prepareDeployedAccount(scope, scope.createFolder(), clientCount);
    const state = await stack.exportState();
    const file = join(scope.createFolder(), "state.json");
    // `pulumi stack export` indents by four spaces.
    writeFileSync(file, JSON.stringify(state, undefined, 4));
    const runStatus = () => runNode(MAIN, "status", "--state", file);
    const { stdout } = await runStatus();
    if (!stdout.includes(`and ${clientCount - 1} more like it`))
        throw new Error(`The report does not have every client:\n${stdout}`);
    return { file, runStatus };
}
