/**
 * Pulumi's engine as far as it decides what a change does: aliases, inherited protection, replacements and deletions. A
 * run takes milliseconds, so that every argument of every component can be tried.
 */
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type {
    RegisterResourceOutputsRequest,
    RegisterResourceRequest,
    ResourceInvokeRequest,
} from "@pulumi/pulumi/proto/resource_pb";
import { isSameValue, unwrapSecrets, type Properties } from "../../../../tools/pulumi/plugins/values";
import { apply, findFaults, invoke, isReplaced, writeOnlyInputs, type Resource } from "./providers";

const load = createRequire(require.resolve("@pulumi/pulumi/package.json"));
// Parts of the SDK that its types leave out.
const { withLocalStorage } = load("./runtime/state") as { withLocalStorage: <T>(work: () => T) => T };
const { Struct } = load("google-protobuf/google/protobuf/struct_pb") as {
    Struct: { fromJavaScript: (value: unknown) => unknown };
};

export interface Stored extends Resource {
    readonly id: string;
    readonly outputs: Properties;
    readonly isComponent: boolean;
    readonly isProtected: boolean;
    /** URNs, including those in `propertyDependencies`. */
    readonly dependencies: readonly string[];
    readonly propertyDependencies: Readonly<Record<string, readonly string[]>>;
}

export type State = ReadonlyMap<string, Stored>;

export interface Step {
    readonly operation: "create" | "update" | "replace" | "delete";
    readonly resource: Stored;
    /** What the state had of it, perhaps under an alias. */
    readonly old: Stored | undefined;
    /** The inputs that differ. */
    readonly changed: readonly string[];
}

export interface Run {
    readonly state: State;
    readonly steps: readonly Step[];
    /** The component's own refusal. */
    readonly refusal: string | undefined;
    /** What the engine or a service would refuse. */
    readonly errors: readonly string[];
}

export interface RunOptions {
    readonly isPreview?: boolean;
    /** Whether the program is to take the engine for Pulumi's mocks, and so neither looks anything up nor imports. */
    readonly isMocked?: boolean;
    /** More outputs of a resource, and other answers of functions. */
    readonly outputs?: (resource: Resource) => Properties | undefined;
    readonly functions?: Readonly<Record<string, Properties>>;
}

type Reply = (error: Error | null, response: object) => void;
const LIMIT = 30_000;
const NEVER = new Promise<never>(() => undefined);

/** Runs a program against a state, which stays as it is. */
export function simulate(before: State, program: () => void, options: RunOptions = {}): Promise<Run> {
    const frames = Error.stackTraceLimit;
    // The SDK takes several stack traces for each property, which is most of a run's time.
    Error.stackTraceLimit = 0;
    return runProgram(before, program, options).finally(() => (Error.stackTraceLimit = frames));
}

function runProgram(before: State, program: () => void, options: RunOptions): Promise<Run> {
    return withLocalStorage(async () => {
        const monitor = new Monitor(before, options);
        await pulumi.runtime.setMocks(
            { newResource: () => NEVER, call: () => NEVER },
            "project",
            "stack",
            options.isPreview,
            "organization",
        );
        const mocks = pulumi.runtime.getMonitor() ?? {};
        Object.assign(mocks, monitor.methods());
        if (options.isMocked !== true) Reflect.deleteProperty(mocks, "mocks");
        let thrown: string | undefined;
        const ran = pulumi.runtime.runInPulumiStack(() => {
            try {
                program();
            } catch (error) {
                if (!(error instanceof Error) || error.name !== "PortcullisError") throw error;
                thrown = error.message;
            }
            return Promise.resolve({});
        });
        const refusal = await Promise.race([
            ran.then(() => pulumi.runtime.disconnect()).then(() => thrown),
            monitor.refused,
            sleep(LIMIT, undefined, { ref: false }).then(() =>
                Promise.reject(new Error("The program hangs.")),
            ),
        ]);
        return refusal === undefined ? monitor.finish() : { state: before, steps: [], refusal, errors: [] };
    });
}

class Monitor {
    readonly refused: Promise<string>;
    #refuse: (message: string) => void = () => undefined;
    readonly #state = new Map<string, Stored>();
    readonly #steps: Step[] = [];
    readonly #errors: string[] = [];
    /** The URNs in the state that the program has declared again. */
    readonly #found = new Map<string, string>();

    constructor(
        private readonly before: State,
        private readonly options: RunOptions,
    ) {
        this.refused = new Promise((resolve) => (this.#refuse = resolve));
    }

    methods(): object {
        return {
            registerResource: (request: RegisterResourceRequest, reply: Reply): void => {
                if (request.getType().endsWith(":Refusal")) {
                    this.#refuse(request.getObject()?.getFieldsMap().get("message")?.getStringValue() ?? "");
                    return;
                }
                const { urn, id, outputs, isComponent } = this.#register(request);
                reply(null, {
                    getUrn: () => urn,
                    getId: () => id,
                    getObject: () => Struct.fromJavaScript(isComponent ? {} : outputs),
                    getPropertydependenciesMap: () => undefined,
                    getResult: () => 0,
                });
            },
            registerResourceOutputs: (request: RegisterResourceOutputsRequest, reply: Reply): void => {
                const resource = this.#state.get(request.getUrn());
                const outputs = request.getOutputs()?.toJavaScript() ?? {};
                if (resource !== undefined) this.#state.set(resource.urn, { ...resource, outputs });
                reply(null, {});
            },
            invoke: (request: ResourceInvokeRequest, reply: Reply): void => {
                const answer = this.#invoke(request.getTok(), request.getArgs()?.toJavaScript() ?? {});
                reply(null, { getFailuresList: () => [], getReturn: () => Struct.fromJavaScript(answer) });
            },
        };
    }

    finish(): Run {
        const found = new Set(this.#found.values());
        for (const old of this.before.values())
            if (!found.has(old.urn))
                this.#steps.push({ operation: "delete", resource: old, old, changed: [] });
        const refused = this.#steps
            .filter(({ operation, old }) => old?.isProtected === true && operation !== "update")
            // One update may lift the protection and replace the resource.
            .filter(({ operation, resource }) => operation !== "replace" || resource.isProtected)
            .map(({ operation, resource }) => `${resource.name} is protected against this ${operation}.`);
        return {
            state: this.#state,
            steps: this.#steps,
            refusal: undefined,
            errors: [...this.#errors, ...refused],
        };
    }

    #invoke(token: string, inputs: Properties): unknown {
        if (token === "pulumi:pulumi:getResource")
            return { state: this.#state.get(String(inputs.urn))?.outputs ?? {} };
        const given = this.options.functions?.[token];
        if (given !== undefined) return given;
        if (token !== "pulumi:pulumi:readStackResourceOutputs") return invoke(token, inputs);
        const all = [...this.before.values()].map(
            ({ urn, type, outputs }) => [urn, { type, outputs }] as const,
        );
        return { outputs: Object.fromEntries(all) };
    }

    #register(request: RegisterResourceRequest): Stored {
        const [type, name, parent] = [request.getType(), request.getName(), request.getParent()];
        const urn = urnOf(parent, type, name);
        const old = [urn, ...this.#aliasesOf(request)].flatMap((each) => this.before.get(each) ?? [])[0];
        if (this.#state.has(urn) || (old !== undefined && [...this.#found.values()].includes(old.urn)))
            this.#errors.push(`${name} is declared twice.`);
        if (old !== undefined) this.#found.set(urn, old.urn);
        const given = Object.entries(request.getObject()?.toJavaScript() ?? {});
        const inputs = Object.fromEntries(given.filter(([key]) => !key.startsWith("__")));
        const resource = { urn, type, name, inputs };
        const isComponent = !request.getCustom();
        const changed = Object.keys({ ...old?.inputs, ...inputs }).filter(
            (key) => !isSameValue(unwrapSecrets(old?.inputs[key]), unwrapSecrets(inputs[key])),
        );
        // `replaceOnChanges` is only followed where it keeps a failed update from counting as done.
        const isForced = writeOnlyInputs(type).some(
            (key) => changed.includes(key) && request.getReplaceonchangesList().includes(key),
        );
        const operation =
            old === undefined
                ? "create"
                : !isComponent && (isForced || isReplaced(resource, old))
                  ? "replace"
                  : "update";
        const isSame = old !== undefined && changed.length === 0;
        const result = isSame
            ? old
            : apply(resource, operation === "update" ? old : undefined, this.options.isPreview ?? false);
        const byProperty = request.getPropertydependenciesMap();
        const stored: Stored = {
            ...resource,
            id: result.id,
            outputs: { ...result.outputs, ...(!isSame && this.options.outputs?.(resource)) },
            isComponent,
            isProtected: request.hasProtect()
                ? request.getProtect() === true
                : this.#state.get(parent)?.isProtected === true,
            dependencies: request.getDependenciesList(),
            propertyDependencies: Object.fromEntries(
                Object.keys(inputs).map((key) => [key, byProperty.get(key)?.getUrnsList() ?? []]),
            ),
        };
        this.#state.set(urn, stored);
        if (!isSame) {
            this.#steps.push({ operation, resource: stored, old, changed });
            this.#errors.push(...findFaults(resource).map((fault) => `${name}: ${fault}`));
        }
        return stored;
    }

    /** Its own aliases, and the one that follows from a renamed parent. */
    #aliasesOf(request: RegisterResourceRequest): readonly string[] {
        const [type, name, parent] = [request.getType(), request.getName(), request.getParent()];
        const [parentName, formerParentName] = [parent, this.#found.get(parent) ?? parent].map((urn) =>
            urn.replace(/.*::/, ""),
        );
        const own = request.getAliasesList().map((alias) => {
            const spec = alias.getSpec();
            const orElse = (given: string, standard: string): string => (given === "" ? standard : given);
            return spec === undefined
                ? alias.getUrn()
                : urnOf(parent, orElse(spec.getType(), type), orElse(spec.getName(), name));
        });
        return [...own, urnOf(parent, type, name.replace(parentName ?? "", formerParentName ?? ""))];
    }
}

function urnOf(parent: string, type: string, name: string): string {
    const above = parent.split("::")[2] ?? "pulumi:pulumi:Stack";
    return `urn:pulumi:stack::project::${above === "pulumi:pulumi:Stack" ? "" : `${above}$`}${type}::${name}`;
}
