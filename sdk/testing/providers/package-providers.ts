/** Runs this package's real providers in the test's process, for one deployment or preview. */
import * as pulumi from "@pulumi/pulumi";
import { Declarations, explicitProviderName } from "../../../provider/engine/declarations";
import { PACKAGE, STACK_INPUT } from "../../../provider/engine/engine-names";
import { createProvider, type ResourceProvider } from "../../../provider/engine/serve";
import { RESOURCE_TYPES, type TypeDeclaration, type TypeToken } from "../../../provider/catalogue";
import { getRunState } from "../../../provider/outscale/run-state";
import { keyFilesInMemory } from "../../../provider/pki/key-file";
import type { MockOptions } from "../options";
import { REGISTRY } from "../../../provider/registry";
import { getOfflineType } from "../resource-types";
import { openAccount, type EmulatedAccount } from "../services/outscale";
import { exportResources, parseProviderName } from "../state";
import type { Registration, StackState, StoredResource } from "../state";
import { findProtectionFailure, listForcedReplaces } from "../steps";
import { markSecrets, revealSecrets, type Properties } from "../values";
import type { ProviderResult } from "./contract";
import type { LogEntry } from "../../../provider/shared/text/log-entries";

/** What one provider process would hold: each `Provider` of the program has its own account. */
interface ProviderProcess {
    readonly declared: Declarations;
    readonly account: EmulatedAccount;
}

export class PackageProviders {
    readonly #processes = new Map<string, ProviderProcess>();
    readonly #keyFiles: Map<string, string>;

    constructor(
        private readonly before: StackState,
        private readonly caller: Pick<MockOptions, "sourceAddress" | "clientCertificate" | "trustedKey">,
        private readonly isPreview: boolean,
        /** The types that run unadapted and with real key files, each with its client. For this package's own tests. */
        private readonly realTypes: ReadonlyMap<TypeToken, unknown> = new Map(),
    ) {
        this.#keyFiles = new Map(before.keyFiles);
    }

    apply(
        token: TypeToken,
        resource: Registration,
        old: StoredResource | undefined,
    ): Promise<ProviderResult> {
        return this.#withKeyFiles(token, async (): Promise<ProviderResult> => {
            const provider = this.#createProvider(token, resource);
            // Given the stack's name, a provider would run the Pulumi CLI to read the state.
            const { [STACK_INPUT]: _stack, ...programInputs } = revealSecrets(resource.inputs);
            const { inputs, failures } = await provider.check(old?.checkedInputs ?? {}, programInputs);
            if (failures.length > 0) throw new Error(failures.map(({ reason }) => reason).join("\n"));
            const { secrets, stable = [] }: TypeDeclaration = RESOURCE_TYPES[token];
            const toStored = (id: string, state: Properties) => ({
                id,
                outputs: markSecrets(state, resource.inputs, secrets),
                checkedInputs: inputs,
            });
            const create = async () => {
                const { id, outs } = this.isPreview
                    ? { id: "", outs: inputs }
                    : await provider.create(inputs);
                return toStored(id, outs);
            };
            if (old === undefined) return { operation: "create", ...(await create()) };

            const state = revealSecrets(old.outputs);
            const { changed, deleteBeforeReplace, ...diff } = await provider.diff(old.id, state, inputs);
            if (!diff.changes) return { operation: "same", ...toStored(old.id, state) };
            // A dynamic provider cannot tell the engine which properties change, or which outputs stay.
            const isPlugin = resource.type.startsWith(`${PACKAGE}:`);
            const replaces = [
                ...new Set([...diff.replaces, ...(isPlugin ? listForcedReplaces(resource, changed) : [])]),
            ];
            if (replaces.length === 0) {
                const kept = Object.entries(state).filter(
                    ([name]) => isPlugin && stable.includes(name) && !changed.includes(name),
                );
                const outputs = this.isPreview
                    ? { ...Object.fromEntries(kept), ...inputs }
                    : (await provider.update(old.id, state, inputs)).outs;
                return { operation: "update", ...toStored(old.id, outputs) };
            }

            const failure = findProtectionFailure({ operation: "replace", resource, old, replaces });
            if (failure !== undefined) throw new Error(failure);
            if (deleteBeforeReplace && !old.isRetained && !this.isPreview)
                await provider.delete(old.id, state);
            return { operation: "replace", ...(await create()), replaces, leavesOld: !deleteBeforeReplace };
        });
    }

    delete(token: TypeToken, resource: StoredResource): Promise<void> {
        const provider = this.#createProvider(token, resource);
        return this.#withKeyFiles(token, () => provider.delete(resource.id, revealSecrets(resource.outputs)));
    }

    snapshot(): Omit<StackState, "resources"> {
        const accounts = new Map(this.before.accounts);
        for (const [name, { account }] of this.#processes) accounts.set(name, account.snapshot());
        return { accounts, keyFiles: this.#keyFiles };
    }

    #withKeyFiles<T>(token: TypeToken, work: () => T): T {
        return this.realTypes.has(token) ? work() : keyFilesInMemory.run(this.#keyFiles, work);
    }

    #createProvider(token: TypeToken, { provider }: Registration): ResourceProvider {
        const name = explicitProviderName(parseProviderName(provider)) ?? "";
        const { declared, account } = this.#processes.get(name) ?? this.#startProcess(name);
        // The emulated account enforces a change at once, so there is nothing to wait for.
        const skipWait = (): Promise<void> => Promise.resolve();
        const type = this.realTypes.has(token) ? REGISTRY[token].type : getOfflineType(token);
        const connect = () => this.realTypes.get(token) ?? account.api;
        return createProvider(type, connect, declared, undefined, print, skipWait);
    }

    #startProcess(name: string): ProviderProcess {
        const declared = new Declarations();
        declared.provider = name === "" ? undefined : name;
        declared.hasProgram = true;
        if (!this.isPreview) declared.markDeployment();
        getRunState({ declared }).stackState = Promise.resolve(exportResources(this.before.resources));
        const started = {
            declared,
            account: openAccount(this.before.accounts.get(name), this.caller),
        };
        this.#processes.set(name, started);
        return started;
    }
}

function print({ severity, text }: LogEntry): void {
    if (severity === "status") return;
    void (severity === "warning" ? pulumi.log.warn(text) : pulumi.log.info(text));
}
