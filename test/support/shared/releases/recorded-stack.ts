/** A stack, its account and the files that it wrote, as a release left them: recorded, and opened again on that day. */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import type { OutscaleAccountOptions } from "../../../../emulators/outscale";
import { openDeployment, pluginConfigFor, type Deployment } from "../deployment";
import type { Program } from "./releases";
import { readRecordedClock, restoreStackRecord, writeStackRecord, type Placeholders } from "./stack-record";

/** The state names the account's place, too. */
const listPlaceholders = ({ emulator }: Deployment): Placeholders => [
    [emulator.caFile, "/recorded/outscale-ca.pem"],
    [emulator.endpoint, "https://recorded.invalid/api/v1"],
];

export interface RecordedStack {
    readonly program: Program;
    /** Holds the record, `stack.json`, and the account's state file. */
    readonly folder: string;
    readonly environment: Readonly<Record<string, string>>;
    /** Whether the plugin serves its resources. */
    readonly isOnPlugin: boolean;
    /** How long after the recording it is opened. Default: 0. */
    readonly daysLater?: number;
}

export interface Recording extends RecordedStack {
    /** The account's first access key. */
    readonly accessKey: string;
    /** Puts into the home directory what the program needs; gives what ends what it started. */
    readonly prepare?: ((home: string) => Promise<() => void>) | undefined;
}

/** Brings the program up on a new account, and writes the record. */
export async function recordStack({ accessKey, prepare, ...recorded }: Recording): Promise<void> {
    const { folder } = recorded;
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const account = { accessKey, stateFile: join(folder, "account.json") };
    await within(account, recorded, async (deployment) => {
        const { stack, home } = deployment;
        const end = await prepare?.(home);
        try {
            await stack.up();
        } finally {
            end?.();
        }
        // What nothing could know before its own update, the next one sees.
        await stack.up({ refresh: true });
        await writeStackRecord(folder, deployment, listPlaceholders(deployment));
    });
}

/** Opens the recorded stack and account for some work. For both, and for the provider, it is the day of the record. */
export async function withRecordedStack(
    recorded: RecordedStack,
    work: (deployment: Deployment) => Promise<void>,
): Promise<void> {
    const { clock, environment: clockVariables } = readRecordedClock(recorded.folder, recorded.daysLater);
    const environment = { ...recorded.environment, ...clockVariables };
    // The record stays as it is.
    const scratch = mkdtempSync(join(tmpdir(), "portcullis-record-"));
    const stateFile = join(scratch, "account.json");
    copyFileSync(join(recorded.folder, "account.json"), stateFile);
    try {
        await within({ clock, stateFile }, { ...recorded, environment }, async (deployment) => {
            await restoreStackRecord(recorded.folder, deployment, listPlaceholders(deployment));
            await work(deployment);
        });
    } finally {
        rmSync(scratch, { recursive: true, force: true });
    }
}

/** Opens a deployment of the program on this account. */
async function within(
    account: OutscaleAccountOptions,
    { program, environment, isOnPlugin }: RecordedStack,
    work: (deployment: Deployment) => Promise<void>,
): Promise<void> {
    let home = "";
    const run: PulumiFn = () => Promise.resolve(program(home));
    const served = isOnPlugin && { plugin: true, config: pluginConfigFor };
    const deployment = await openDeployment({ program: run, environment, account, ...served });
    home = deployment.home;
    try {
        await work(deployment);
    } finally {
        await deployment.close();
    }
}
