/** Translates the Pulumi engine's resource and function calls into calls to a Terraform provider. */
import {
    PartialFailure,
    parseUrnType,
    warn,
    type CheckContext,
    type CheckResult,
    type ChangeContext,
    type DiffResult,
} from "../server";
import { asProperties, unwrapSecrets, type Properties } from "../values";
import { withArchiveFile } from "./archive";
import type { Catalog, TypeMapping } from "./catalog";
import { InputError, toAttributes, toProperties } from "./convert";
import type { Attributes } from "./msgpack";
import { deletesBeforeReplace, withAutoName } from "./naming";
import { toPulumiDiff, proposeState, type Plan } from "./plan";
import { toDynamicValue, listPathSteps, fromDynamicValue, type Diagnostic, type WireState } from "./protocol";
import {
    ABSENT_STATE,
    fromOutputs,
    getResourceId,
    deriveImportInputs,
    refreshInputs,
    toOutputs,
    type State,
} from "./state";
import { formatDiagnostics, type ProviderCall } from "./terraform";

export class BridgedResources {
    /**
     * @param archiveFolder the folder in which Pulumi archives are written as zip files
     * @param region the AWS provider's, which pulumi-aws gives each regional resource that names none
     */
    constructor(
        private readonly call: ProviderCall,
        private readonly catalog: Catalog,
        private readonly archiveFolder: string,
        private readonly region?: unknown,
    ) {}

    async check(urn: string, news: Properties, { olds, seed }: CheckContext): Promise<CheckResult> {
        const mapping = this.catalog.lookUp(parseUrnType(urn));
        try {
            const inputs = withAutoName(mapping, urn, { news, olds, seed });
            const { diagnostics } = await this.call("ValidateResourceTypeConfig", {
                type: mapping.type,
                config: toDynamicValue(this.buildConfig(mapping, inputs)),
                capabilities: { writeOnlyAttributes: true },
            });
            const errors = await reportDiagnostics(diagnostics, urn);
            return { inputs, failures: errors.map((reason) => ({ property: "", reason })) };
        } catch (error) {
            if (!(error instanceof InputError)) throw error;
            return { inputs: news, failures: [{ property: error.property, reason: error.message }] };
        }
    }

    async diff(urn: string, olds: Properties, news: Properties, context: ChangeContext): Promise<DiffResult> {
        const { mapping, prior, config, response } = await this.plan(urn, news, { olds, ...context });
        const requiresReplace = response.requiresReplace.map(listPathSteps);
        const plan: Plan = { prior, config, planned: fromDynamicValue(response.state), requiresReplace };
        return {
            ...toPulumiDiff(plan, mapping.shape),
            deleteBeforeReplace: deletesBeforeReplace(mapping, news),
        };
    }

    async preview(urn: string, news: Properties, existing?: ExistingResource): Promise<Properties> {
        const { mapping, response } = await this.plan(urn, news, existing);
        return toProperties(fromDynamicValue(response.state), mapping.shape);
    }

    /** Creates or updates a resource. If that fails, any state that the provider returns is still saved. */
    async apply(urn: string, news: Properties, existing?: ExistingResource) {
        const { mapping, prior, config, response: plan } = await this.plan(urn, news, existing);
        const response = await this.call("ApplyResourceChange", {
            type: mapping.type,
            prior: toDynamicValue(prior),
            planned: plan.state ?? toDynamicValue(null),
            config: toDynamicValue(config),
            privateData: plan.privateData,
        });
        const errors = await reportDiagnostics(response.diagnostics, urn);
        const state = decodeState(response);
        if (state.attributes === null)
            throw new Error(errors.join("\n") || "The provider returned no state.");
        const result = { id: getResourceId(state), outs: toOutputs(state, mapping.shape) };
        if (errors.length > 0) throw new PartialFailure(errors.join("\n"), { ...result, inputs: news });
        return result;
    }

    /** Refreshes a resource, or imports it if the engine has no outputs for it. */
    async read(urn: string, id: string, outputs: Properties, inputs: Properties) {
        const { type, shape } = this.catalog.lookUp(parseUrnType(urn));
        const isImport = Object.keys(outputs).length === 0;
        const before = isImport ? await this.importState(urn, type, id) : fromOutputs(outputs, id, shape);
        if (before.attributes === null) return undefined;
        const { attributes, privateData } = before;
        const response = await this.call("ReadResource", {
            type,
            state: toDynamicValue(attributes),
            privateData,
        });
        await requireSuccess(response.diagnostics, urn);
        const after = decodeState(response);
        if (after.attributes === null) return undefined;
        return {
            outs: toOutputs(after, shape),
            inputs: isImport ? deriveImportInputs(after, shape) : refreshInputs(inputs, before, after, shape),
        };
    }

    async remove(urn: string, id: string, outputs: Properties): Promise<void> {
        const { type, shape } = this.catalog.lookUp(parseUrnType(urn));
        const { attributes, privateData } = fromOutputs(outputs, id, shape);
        const change = {
            type,
            prior: toDynamicValue(attributes),
            planned: toDynamicValue(null),
            config: toDynamicValue(null),
            privateData,
        };
        await requireSuccess((await this.call("ApplyResourceChange", change)).diagnostics, urn);
    }

    async invoke(token: string, args: Properties): Promise<Properties> {
        const mapping = this.catalog.lookUp(token);
        const request = { type: mapping.type, config: toDynamicValue(this.buildConfig(mapping, args)) };
        await requireSuccess((await this.call("ValidateDataSourceConfig", request)).diagnostics);
        const response = await this.call("ReadDataSource", request);
        await requireSuccess(response.diagnostics);
        // Unwrap secrets, because Pulumi's own Terraform bridge does not mark the results of functions as secret.
        return asProperties(unwrapSecrets(toProperties(fromDynamicValue(response.state), mapping.shape)));
    }

    private async importState(urn: string, type: string, id: string): Promise<State> {
        const { resources, diagnostics } = await this.call("ImportResourceState", { type, id });
        await requireSuccess(diagnostics, urn);
        return resources[0] === undefined ? ABSENT_STATE : decodeState(resources[0]);
    }

    private async plan(urn: string, news: Properties, existing?: ExistingResource) {
        const mapping = this.catalog.lookUp(parseUrnType(urn));
        const { attributes: prior, privateData } = existing
            ? fromOutputs(existing.olds, existing.id, mapping.shape)
            : ABSENT_STATE;
        // For a property in `ignoreChanges`, `news` holds the old input. Use the value in the state (`olds`) instead,
        // so that changes made outside Pulumi are ignored too.
        const ignoredEntries = (existing?.ignoreChanges ?? [])
            .filter((name) => name in news)
            .map((name): [string, unknown] => [name, existing?.olds[name] ?? news[name]]);
        const regional = mapping.shape.fields.region?.isInput && { region: news.region ?? this.region };
        const config = this.buildConfig(mapping, {
            ...news,
            ...regional,
            ...Object.fromEntries(ignoredEntries),
        });
        const response = await this.call("PlanResourceChange", {
            type: mapping.type,
            prior: toDynamicValue(prior),
            proposed: toDynamicValue(proposeState(prior, config, mapping.shape)),
            config: toDynamicValue(config),
            privateData,
        });
        await requireSuccess(response.diagnostics, urn);
        return { mapping, prior, config, response } as const;
    }

    private buildConfig(mapping: TypeMapping, inputs: Properties): Attributes {
        const plain = asProperties(unwrapSecrets(inputs));
        return toAttributes(withArchiveFile(mapping, plain, this.archiveFolder), mapping.shape);
    }
}

interface ExistingResource extends ChangeContext {
    readonly olds: Properties;
}

function decodeState({ state, privateData }: WireState): State {
    return { attributes: fromDynamicValue(state), privateData };
}

/** Logs the warnings in the engine, and returns the error messages. */
async function reportDiagnostics(diagnostics: readonly Diagnostic[], urn?: string): Promise<string[]> {
    for (const warning of formatDiagnostics(diagnostics, "warning")) await warn(warning, urn);
    return formatDiagnostics(diagnostics, "error");
}

export async function requireSuccess(diagnostics: readonly Diagnostic[], urn?: string): Promise<void> {
    const errors = await reportDiagnostics(diagnostics, urn);
    if (errors.length > 0) throw new Error(errors.join("\n"));
}
