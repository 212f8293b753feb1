/** Answers for all other providers, with the user's own mocks on top of the built-in ones. */
import * as pulumi from "@pulumi/pulumi";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import type { OwnMocks } from "../options";
import { callAws, computeAwsOutputs, DEFAULT_REGION } from "../services/aws";
import { MockNetwork } from "../services/aws-network";
import { computeKubernetesOutputs } from "../services/kubernetes";
import type { ComputedOutputs, MockedResource } from "../services/mocked-resource";
import { computeTlsOutputs } from "../services/tls";
import { computeVaultOutputs } from "../services/vault";
import { parseProviderName, type Registration, type StoredResource } from "../state";
import { listForcedReplaces } from "../steps";
import { asText, markSecrets, revealSecrets, serializeValues, type Properties } from "../values";
import type { ProviderResult } from "./contract";

type Outcome = Pick<ProviderResult, "id" | "outputs">;

/** The types whose mocks generate or sign something anew at every change. */
const REGENERATED_TYPES = /^tls:|^vault:.*CertRequest$/;

export class OtherProviders {
    /** The regions of the program's AWS providers, by name. */
    readonly #regions = new Map<string, string | undefined>();
    readonly #network = new MockNetwork();

    constructor(
        private readonly isPreview: boolean,
        private readonly mocks: OwnMocks = {},
    ) {}

    /** Returns a resource's id and outputs. An unchanged resource keeps both, and so keeps its generated keys. */
    async apply(resource: Registration, old: StoredResource | undefined): Promise<ProviderResult> {
        const { type, name, inputs, isCustom, existingId } = resource;
        const plainInputs = revealSecrets(inputs);
        if (type === "pulumi:providers:aws") this.#regions.set(name, asText(plainInputs.region));
        const change = await planChange(resource, old);
        // A preview reads existing objects too, once it knows their ids.
        const isLookedUp =
            (resource.isRead === true || change.operation === "import") &&
            existingId !== pulumi.runtime.unknownValue;
        let outcome: Outcome;
        if (isCustom && old && change.operation === "same") outcome = old;
        else if (!this.isPreview || isLookedUp) outcome = await this.#deploy(resource, old);
        else if (isCustom && old && change.operation === "update")
            outcome = await this.#predictUpdate(resource, old);
        else outcome = { id: "", outputs: inputs };
        if (outcome.id !== "") this.#network.remember(type, outcome.id, plainInputs);
        return { ...change, id: outcome.id, outputs: outcome.outputs };
    }

    /** Keeps the computed outputs that do not follow from a changed input, such as the ARN of a role with new tags. */
    async #predictUpdate({ type, inputs, provider }: Registration, old: StoredResource): Promise<Outcome> {
        if (REGENERATED_TYPES.test(type)) return { id: "", outputs: inputs };
        const compute = (from: Properties) =>
            this.#compute({ type, name: old.firstName, inputs: revealSecrets(from) }, provider);
        const [before, after] = [await compute(old.inputs), await compute(inputs)];
        const changed = await listChanged(before, after);
        const kept = Object.entries(old.outputs).filter(([name]) =>
            name in after ? !changed.includes(name) : !(name in old.inputs),
        );
        // A service may add to an input, as Kubernetes does to `metadata`.
        const completed = Object.entries(after).filter(
            ([name]) => name in inputs && inputs[name] !== pulumi.runtime.unknownValue,
        );
        const outputs = { ...Object.fromEntries(kept), ...inputs, ...Object.fromEntries(completed) };
        return { id: changed.includes("id") ? "" : old.id, outputs: markSecrets(outputs, inputs, []) };
    }

    async #deploy(
        { type, name, inputs, isCustom, provider, existingId }: Registration,
        old: StoredResource | undefined,
    ): Promise<Outcome> {
        const resource = { type, name: old?.firstName ?? name, inputs: revealSecrets(inputs) };
        const args = { type, name, inputs, custom: isCustom, provider: provider ?? "", id: existingId ?? "" };
        const own = await this.mocks.newResource?.(args);
        const { id = `${resource.name}-id`, ...computed } = isCustom
            ? await this.#compute(resource, provider)
            : {};
        const outputs = { ...inputs, ...computed, ...dropEchoes(own?.state, inputs) };
        return { id: existingId ?? own?.id ?? id, outputs: markSecrets(outputs, inputs, []) };
    }

    /** Returns undefined if no mock answers. Rejects if the user's mock does. */
    async call(args: pulumi.runtime.MockCallArgs): Promise<Properties | undefined> {
        const { token, provider } = args;
        // The SDK types the inputs as `any`. They are always an object.
        const inputs = args.inputs as Properties;
        const builtIn = this.#callBuiltIn(token, revealSecrets(inputs), provider);
        const own = await this.mocks.call?.(args);
        return builtIn === undefined ? own : { ...builtIn, ...dropEchoes(own, inputs) };
    }

    async #compute(resource: MockedResource, provider: string | undefined): Promise<ComputedOutputs> {
        switch (resource.type.slice(0, resource.type.indexOf(":"))) {
            case "aws":
                return computeAwsOutputs(resource, this.#getRegion(provider));
            case "kubernetes":
                return computeKubernetesOutputs(resource);
            case "tls":
                return await computeTlsOutputs(resource);
            case "vault":
                return await computeVaultOutputs(resource);
            default:
                return {};
        }
    }

    #callBuiltIn(token: string, inputs: Properties, provider: string | undefined): Properties | undefined {
        if (token === "kubernetes:helm:template") return { result: [] };
        // Components read an empty answer from Vault as "nothing there".
        if (token.startsWith("vault:")) return {};
        const region = this.#getRegion(provider);
        return this.#network.call(token, inputs, region) ?? callAws(token, inputs, region);
    }

    #getRegion(provider: string | undefined): string {
        const explicitRegion = this.#regions.get(parseProviderName(provider));
        return explicitRegion ?? pulumi.runtime.getConfig("aws:region") ?? DEFAULT_REGION;
    }
}

/** The usual mocks return their inputs. That is no answer: a lookup by name would seem to find what it asks for. */
function dropEchoes(answer: Properties | undefined, inputs: Properties): Properties {
    return Object.fromEntries(Object.entries(answer ?? {}).filter(([name, value]) => value !== inputs[name]));
}

/** Only the real provider knows which inputs cannot change in place, so only `replaceOnChanges` makes a replacement. */
async function planChange(
    resource: Registration,
    old: StoredResource | undefined,
): Promise<Pick<ProviderResult, "operation" | "replaces">> {
    if (old === undefined) return { operation: resource.existingId === undefined ? "create" : "import" };
    const changed = await listChanged(old.inputs, resource.inputs);
    if (changed.length === 0) return { operation: "same" };
    const replaces = resource.isCustom ? listForcedReplaces(resource, changed) : [];
    return { operation: replaces.length === 0 ? "update" : "replace", replaces };
}

async function listChanged(before: Properties, after: Properties): Promise<readonly string[]> {
    const [olds, news] = [await serializeValues(before), await serializeValues(after)];
    return Object.keys({ ...olds, ...news }).filter(
        (name) => canonicalJson(olds[name] ?? null) !== canonicalJson(news[name] ?? null),
    );
}
