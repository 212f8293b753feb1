/** Changes a service by hand, many objects at a time, and holds `status --live` and `preview --refresh` against it. */
import assert from "node:assert/strict";
import { z } from "zod";
import type { EngineStack } from "../../../../tools/pulumi/engine";
import { runPortcullis } from "../../shared/portcullis";

export interface HandChange {
    /** Commands of the service's own CLI. */
    readonly by: string;
    /** What needs attention. */
    readonly faults?: readonly RegExp[];
    /** What is listed, and is no fault. */
    readonly listed?: RegExp;
    /** What `preview --refresh` prints about access. It knows nothing of an object that the program lacks. */
    readonly row?: RegExp;
}

export interface Service {
    readonly stack: EngineStack;
    /** Leads `status` to the service. */
    readonly environment: Readonly<Record<string, string>>;
    runShell(script: string): Promise<unknown>;
    /** Reads from the service itself all that decides who gets in. */
    observe(): Promise<unknown>;
}

const lines = z.array(z.string()).default([]);
const findingSchema = z.object({
    topic: z.string(),
    state: z.string(),
    text: z.string(),
    remedy: z.string().default(""),
    differences: lines,
    additions: lines,
    unchecked: lines,
});

async function runStatus({ stack, environment }: Service, format: string) {
    const input = JSON.stringify(await stack.exportState());
    return runPortcullis(["status", "--state", "-", "--live", format], {
        directory: ".",
        environment,
        input,
    });
}

async function readDrift(service: Service) {
    const { code, out } = await runStatus(service, "--json");
    const { findings } = z.object({ findings: z.array(findingSchema) }).parse(JSON.parse(out));
    return { code, drift: findings.filter(({ topic }) => topic === "drift") };
}

/** Makes changes that are no fault, or none. They stay for the later rounds. */
export async function assertNoFault(service: Service, changes: readonly HandChange[] = []): Promise<void> {
    for (const { by } of changes) await service.runShell(by);
    const { drift } = await readDrift(service);
    assert.ok(drift.length > 0);
    assert.deepEqual(
        drift.filter(({ state, unchecked }) => state !== "ok" || unchecked.length > 0),
        [],
    );
    const additions = drift.flatMap((finding) => finding.additions).join("\n");
    assert.deepEqual(
        listMissing(
            changes.flatMap(({ listed }) => listed ?? []),
            additions,
        ),
        [],
        additions,
    );
}

/** Makes the changes, and runs the printed commands, after which the service must be as it was. */
export async function assertFoundAndUndone(service: Service, changes: readonly HandChange[]): Promise<void> {
    const before = await service.observe();
    for (const { by } of changes) await service.runShell(by);
    assert.notDeepEqual(await service.observe(), before);

    const { code, drift } = await readDrift(service);
    const faults = drift.filter(({ state }) => state === "attention");
    const said = faults.flatMap(({ text, differences }) => [text, ...differences]).join("\n");
    assert.deepEqual(
        listMissing(
            changes.flatMap((change) => change.faults ?? []),
            said,
        ),
        [],
        JSON.stringify(drift),
    );
    assert.equal(code, 20);
    assert.match((await runStatus(service, "--prometheus")).out, /topic="drift",state="attention"\} 1/);

    const rows = changes.flatMap(({ row }) => row ?? []);
    const { diagnostics } = await service.stack.preview({ refresh: true });
    const table = diagnostics.map(({ message }) => message.replaceAll(/\s+/g, " ")).join("\n");

    const commands = faults.flatMap(
        ({ remedy }) => remedy.match(/(?<=`)(aws|bao|octl|pulumi up) [^`]*/g) ?? [],
    );
    const updates = commands.filter((command) => command.startsWith("pulumi"));
    for (const command of commands.filter((each) => !updates.includes(each))) await service.runShell(command);
    const replace = updates.flatMap((command) => /--replace '?([^']+)/.exec(command)?.[1] ?? []);
    if (updates.length > 0) await service.stack.up({ refresh: true, replace, outputs: false });
    assert.deepEqual(await service.observe(), before);
    await assertNoFault(service);
    // Last, so that the next round starts from a service that is in order.
    assert.deepEqual(listMissing(rows, table), [], table);
}

/** Makes changes that an update leaves in place, which must not make them a part of the program. */
export async function assertFoundAfterUpdate(
    service: Service,
    changes: readonly HandChange[],
): Promise<void> {
    for (const { by } of changes) await service.runShell(by);
    await service.stack.up({ refresh: true, outputs: false });
    const said = JSON.stringify((await readDrift(service)).drift);
    assert.deepEqual(
        listMissing(
            changes.flatMap(({ faults = [] }) => faults),
            said,
        ),
        [],
        said,
    );
}

function listMissing(patterns: readonly RegExp[], text: string): RegExp[] {
    return patterns.filter((pattern) => !pattern.test(text));
}
