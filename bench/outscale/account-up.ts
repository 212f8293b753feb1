/** Compares an AccountMfa of 100 clients with the same number of empty resources: first `up` time, and state size. */
import type { EngineStack } from "../../tools/pulumi/engine";
import { createAccountProgram } from "./account-program";
import type { Benchmark } from "../figure";
import { summarizePairs, type Pair } from "../pairs";
import { createProgram } from "./deployed-stacks";
import { declareEmptyResources } from "./programs";
import type { Scope } from "../scope";

const CLIENTS = 100;
const ROUNDS = 3;
/** The timeout of one `up`, which allows for a busy machine. */
const UP_TIMEOUT_MS = 10 * 60_000;

export const accountUp: Benchmark = {
    name: `account-${CLIENTS}-up`,
    goal: { atMost: 1.8 },
    async measure(scope) {
        const pairs: Pair[] = [];
        while (pairs.length < ROUNDS) {
            const roundLabel = `round ${pairs.length + 1} of ${ROUNDS}`;
            const { account, baseline } = await deployBothStacks(scope, roundLabel);
            pairs.push({ subject: account.milliseconds, baseline: baseline.milliseconds });
        }
        return summarizePairs(pairs);
    },
};

export const accountState: Benchmark = {
    name: `account-${CLIENTS}-state`,
    goal: { atMost: 3 },
    async measure(scope) {
        const { account, baseline } = await deployBothStacks(scope);
        const accountBytes = await measureStateBytes(account.stack);
        const baselineBytes = await measureStateBytes(baseline.stack);
        return {
            ratio: accountBytes / baselineBytes,
            detail: `${accountBytes} bytes against ${baselineBytes}, ${baseline.resources} resources each`,
        };
    },
};

/** Deploys the component to a new emulated account, then deploys as many empty resources in a second stack. */
async function deployBothStacks(scope: Scope, roundLabel?: string) {
    scope.progress.step(`bringing up ${CLIENTS} clients`, roundLabel);
    const program = createAccountProgram({ clients: CLIENTS, hasRulePerClient: true });
    const emulator = await scope.startEmulator();
    const account = await deploy(await scope.createStack("account", program, { emulator }));
    scope.progress.step(`bringing up ${account.resources} empty resources`, roundLabel);
    const baselineProgram = createProgram(declareEmptyResources, account.resources);
    const baseline = await deploy(await scope.createStack("empties", baselineProgram));
    // Each client has at least two resources: a certificate and an access rule.
    if (account.resources < 2 * CLIENTS || baseline.resources !== account.resources) {
        throw new Error(`Unexpected resource counts: ${account.resources} and ${baseline.resources}.`);
    }
    return { account, baseline };
}

/** Runs `up`, and returns its duration and the number of resources, excluding the stack itself. */
async function deploy(stack: EngineStack) {
    const started = performance.now();
    const { changes } = await stack.up({ outputs: false, timeoutMs: UP_TIMEOUT_MS });
    return { stack, resources: (changes.create ?? 0) - 1, milliseconds: performance.now() - started };
}

/** Returns the size of the exported state, with secrets encrypted as they are on disk. */
export async function measureStateBytes(stack: EngineStack): Promise<number> {
    return Buffer.byteLength(JSON.stringify(await stack.exportState()));
}
