/** Answers for all other providers, with the user's own mocks on top of the built-in ones. */
import * as pulumi from "@pulumi/pulumi";
import { canonicalJson } from "../../provider/shared/canonical-json";
import type { OwnMocks } from "./options";
import { callAws, computeAwsOutputs, DEFAULT_REGION } from "./services/aws";
import { MockNetwork } from "./services/aws-network";
import { computeKubernetesOutputs } from "./services/kubernetes";
import type { ComputedOutputs, MockedResource } from "./services/mocked-resource";
import { computeTlsOutputs } from "./services/tls";
import { computeVaultOutputs } from "./services/vault";
import { parseProviderName, type Registration, type StoredResource } from "./state";
import { asText, markSecrets, revealSecrets, type Properties } from "./values";

export class OtherProviders {
    /** The regions of the program's AWS providers, by name. */
    readonly #regions = new Map<string, string | undefined>();
    readonly #network = new MockNetwork();

    constructor(private readonly mocks: OwnMocks = {}) {}

    /** Returns a resource's id and outputs. An unchanged resource keeps both, and so keeps its generated keys. */
    async apply(
        { type, name, inputs, isCustom, provider, existingId }: Registration,
        old: StoredResource | undefined,
    ): Promise<Pick<StoredResource, "id" | "outputs">> {
        const plainInputs = revealSecrets(inputs);
        if (type === "pulumi:providers:aws") this.#regions.set(name, asText(plainInputs.region));
        if (isCustom && old && (await toJson(inputs)) === (await toJson(old.inputs)))
            return { id: old.id, outputs: old.outputs };
        const resource = { type, name: old?.firstName ?? name, inputs: plainInputs };
        const args = { type, name, inputs, custom: isCustom, provider: provider ?? "", id: existingId ?? "" };
        const own = await this.mocks.newResource?.(args);
        const { id = `${resource.name}-id`, ...computed } = isCustom
            ? await this.#compute(resource, provider)
            : {};
        const outputs = { ...inputs, ...computed, ...dropEchoes(own?.state, inputs) };
        this.#network.remember(type, existingId ?? own?.id ?? id, plainInputs);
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

async function toJson(inputs: Properties): Promise<string> {
    return canonicalJson(await pulumi.runtime.serializeProperties("inputs", inputs));
}
