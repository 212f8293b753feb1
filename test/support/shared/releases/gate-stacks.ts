/** Records the stacks of a release's `gates.ts` on the real engine, and opens them again on the day of the recording. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../../tools/pulumi/engine";
import { foundOrSkip, type Skippable } from "../skip";
import { GATE_SERVERS, type GateServers } from "./gate-servers";
import { withRecordedDate, type Release } from "./releases";
import { readRecordedClock, restoreStackRecord, writeStackRecord, type StackWithHome } from "./stack-record";

const ROOT = resolve(__dirname, "../../../..");
/** Secret scanners ignore a key with this header. */
const KEY_HEADER = ["PRIVATE KEY-----", "TEST KEY-----"] as const;

/** Arguments that replace those of a program, by the gate's class. */
type Changes = Readonly<Record<string, object>>;

/** An entry of `STACKS` in a release's `gates.ts`. */
interface GateProgram {
    readonly program: (home: string, changes: Changes) => Record<string, unknown>;
    /** How the deployments before the last one differ. Only a recording needs them. */
    readonly earlier?: readonly Changes[];
    /** The keys of `Changes` that are components. Only the last release's stacks need them. */
    readonly components?: readonly string[];
    readonly listLockouts: (home: string) => Changes;
}

export interface GateStack extends GateProgram {
    readonly name: keyof typeof GATE_SERVERS;
    readonly folder: string;
}

interface Workplace {
    readonly home: string;
    readonly servers: GateServers;
    readonly open: (environment?: Readonly<Record<string, string>>) => Promise<EngineStack>;
}

export function listGateStacks({ folder }: Release): readonly GateStack[] {
    // Each release's file is an extended copy of the first, which exports this.
    const { STACKS } = createRequire(__filename)(join(folder, "gates.ts")) as {
        STACKS: Record<GateStack["name"], GateProgram>;
    };
    return (["aws", "vault"] as const).map((name) => ({
        ...STACKS[name],
        name,
        folder: join(folder, "stacks", name),
    }));
}

export function buildProgram({ program }: GateProgram, home: string, changes: Changes = {}): PulumiFn {
    return () => Promise.resolve(program(home, changes));
}

/** Deploys the program with each of its `earlier` changes, then as it is, and writes the record. */
export async function recordGateStack(recorded: GateStack): Promise<void> {
    const { folder, earlier = [] } = recorded;
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const skip = (): never => {
        throw new Error(`The stack ${recorded.name} cannot be recorded on this machine.`);
    };
    await withServers({ skip }, recorded, async ({ home, servers, open }) => {
        const { environment, placeholders = [], afterUp } = await servers.prepare();
        const stack = await open(environment);
        for (const [index, changes] of [...earlier, {}].entries()) {
            const program = buildProgram(recorded, home, changes);
            const { outputs } = await stack.up({ program, refresh: index === earlier.length });
            await afterUp?.(outputs, index);
        }
        await servers.save?.();
        await writeStackRecord(folder, { stack, home }, [
            KEY_HEADER,
            ...servers.placeholders,
            ...placeholders,
        ]);
    });
}

/** Opens the recorded stack for some work. For the program and the plugins, it is the day of the recording. */
export function withGateStack(
    test: Skippable,
    recorded: GateStack,
    work: (opened: StackWithHome) => Promise<void>,
): Promise<void> {
    return withServers(test, recorded, async ({ home, servers, open }) => {
        const { clock, environment } = readRecordedClock(recorded.folder);
        const opened = { stack: await open(environment), home };
        await restoreStackRecord(recorded.folder, opened, [KEY_HEADER, ...servers.placeholders]);
        await servers.restore?.();
        await withRecordedDate(clock().toISOString(), () => work(opened));
    });
}

/** Starts the servers of a stack for some work, which opens the stack. */
export async function withServers(
    test: Skippable,
    recorded: GateStack,
    work: (workplace: Workplace) => Promise<void>,
): Promise<void> {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-gates-"));
    const home = join(directory, "user");
    mkdirSync(home);
    const closers: (() => unknown)[] = [];
    // This machine's settings must not lead a run to another Vault.
    const foreign = Object.keys(process.env).filter((name) => /^(PORTCULLIS_)?(VAULT|BAO)_/.test(name));
    try {
        const onClose = (close: () => unknown): void => void closers.push(close);
        const folders = { folder: recorded.folder, directory, home, onClose };
        const servers = foundOrSkip(test, await GATE_SERVERS[recorded.name](folders));
        const open: Workplace["open"] = async (environment) =>
            openStack({
                project: "gatehouse",
                stack: "test",
                program: buildProgram(recorded, home),
                directory,
                workDir: ROOT,
                cli: await findPulumi(),
                plugins: servers.plugins,
                config: { "aws:region": "eu-west-3" },
                environment: {
                    ...Object.fromEntries(foreign.map((name) => [name, ""])),
                    HOME: home,
                    ...servers.environment,
                    ...environment,
                },
                timeoutMs: 400_000,
            });
        await work({ home, servers, open });
    } finally {
        for (const close of closers.reverse()) await close();
        rmSync(directory, { recursive: true, force: true });
    }
}
