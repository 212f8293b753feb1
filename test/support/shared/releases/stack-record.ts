/** Writes and restores `stack.json`: a stack's state and the files in its home directory, with the time of recording. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Deployment as StackState } from "@pulumi/pulumi/automation";
import { z } from "zod";
import type { EngineStack } from "../../../../tools/pulumi/engine";
import { filesBelow } from "../secrets";

const PRELOAD = join(__dirname, "../other-time.cjs");
/** Of a CloudHSM cluster, only the state is kept: the rest names programs of this machine, or is a lock or a key. */
const LEFT_OUT = /\/hsm\/(cloudhsm-cli|lock|\.gitignore|[a-z]+\.key|sessions\/.*|rendezvous\/.*)$|\.lock$/;
/** Where in the sources a resource was declared. */
const POSITIONS = ["sourcePosition", "stackTrace"];

export const DEFAULT_PROVIDER = /pulumi:providers:[^:]+::default/;
/** The address, and so the id, of a recorded VaultInitialization. Its node only ran during the recording. */
export const RECORDED_NODE = "https://node.invalid";

const recordForm = z.object({
    /** When it was made, ISO 8601. */
    at: z.string(),
    /** As `pulumi stack export` prints it. */
    stack: z.custom<StackState>((value) => typeof value === "object" && value !== null),
    /** What was below the home directory, by path there. */
    files: z.record(z.string(), z.string()),
});

/** Paths and addresses that differ from one deployment to the next, each with the text that stands for it in a record. */
export type Placeholders = readonly (readonly [actual: string, recorded: string])[];

export interface StackWithHome {
    readonly stack: EngineStack;
    readonly home: string;
}

const withHome = (home: string, others: Placeholders): Placeholders => [[home, "/home/recorded"], ...others];

export async function writeStackRecord(
    folder: string,
    { stack, home }: StackWithHome,
    placeholders: Placeholders,
): Promise<void> {
    const files = [...filesBelow(home)].filter(([path]) => !LEFT_OUT.test(path));
    const record: z.infer<typeof recordForm> = {
        at: new Date().toISOString(),
        stack: await stack.exportState(),
        files: Object.fromEntries(files.map(([path, text]) => [relative(home, path), text])),
    };
    const text = withHome(home, placeholders).reduce(
        (all, [actual, recorded]) => all.replaceAll(actual, recorded),
        JSON.stringify(record, (key, value: unknown) => (POSITIONS.includes(key) ? undefined : value), 1),
    );
    writeFileSync(join(folder, "stack.json"), `${text}\n`);
}

export async function restoreStackRecord(
    folder: string,
    { stack: engine, home }: StackWithHome,
    placeholders: Placeholders,
): Promise<void> {
    const text = withHome(home, placeholders).reduce(
        (all, [actual, recorded]) => all.replaceAll(recorded, actual),
        readFileSync(join(folder, "stack.json"), "utf8"),
    );
    const { stack, files } = recordForm.parse(JSON.parse(text));
    for (const [name, content] of Object.entries(files)) {
        const path = join(home, name);
        mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
        writeFileSync(path, content, { mode: 0o600 });
    }
    await engine.importState(stack);
}

function readRecord(folder: string): z.infer<typeof recordForm> {
    return recordForm.parse(JSON.parse(readFileSync(join(folder, "stack.json"), "utf8")));
}

/** Returns a clock that starts a minute and some days after the recording, and the variables that give it to the engine's plugins. */
export function readRecordedClock(folder: string, days = 0) {
    const offset = Date.parse(readRecord(folder).at) + days * 86_400_000 + 60_000 - Date.now();
    return {
        clock: (): Date => new Date(Date.now() + offset),
        environment: {
            NODE_OPTIONS: `--require ${JSON.stringify(PRELOAD)}`,
            PORTCULLIS_TEST_OFFSET: offset.toString(),
        },
    };
}

/** Lists the type of each resource that a run counts: all but the default providers. */
function listTypes({ deployment }: StackState): string[] {
    const { resources = [] } = z
        .object({ resources: z.array(z.object({ urn: z.string(), type: z.string() })).optional() })
        .parse(deployment);
    return resources.filter(({ urn }) => !DEFAULT_PROVIDER.test(urn)).map(({ type }) => type);
}

export async function countResources(stack: EngineStack): Promise<number> {
    return listTypes(await stack.exportState()).length;
}
