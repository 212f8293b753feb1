/** What the reference's examples declare, recorded in place of being declared: for programs in other languages. */
import Module from "node:module";
import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { WITH_BACKUP_ADDRESS } from "../backup-address";

interface Declared {
    readonly type: string;
    readonly name: string;
    readonly properties: Readonly<Record<string, unknown>>;
}

const FOLDER = resolve(__dirname, "..", "..", "..", "..", "examples", "reference");
type Load = (request: string, ...others: unknown[]) => unknown;

/** Runs each example in a folder that has the files which it reads. */
export function recordedExamples(files: string): readonly Declared[] {
    const declared: Declared[] = [];
    const recording = new Proxy(
        {},
        {
            // Called by `new`, which takes an object that is returned for what it made.
            get: (_module, kind) =>
                function record(name: string, properties: Record<string, unknown>) {
                    declared.push({ type: `portcullis:${String(kind)}`, name, properties });
                    return anything;
                },
        },
    );
    // The type leaves out what every `require` goes through.
    const loader = Module as unknown as { _load: Load };
    const load = loader._load;
    const before = process.cwd();
    loader._load = (request, ...others) =>
        request.startsWith("pulumi-portcullis")
            ? recording
            : request === "@pulumi/pulumi"
              ? WITH_BACKUP_ADDRESS
              : load(request, ...others);
    process.chdir(files);
    try {
        for (const name of readdirSync(FOLDER).filter((each) => each.endsWith(".ts"))) {
            const file = resolve(FOLDER, name);
            module.require(file);
            // A module that stays cached would not run in the next call.
            Reflect.deleteProperty(require.cache, file);
        }
    } finally {
        process.chdir(before);
        loader._load = load;
    }
    return declared;
}

/** Whatever an example asks of a component's outputs. */
const anything: object = new Proxy({}, { get: () => anything });
