/** Stores what a deployment is about to change at a component's gates, in case it does not finish (docs/adr/0052). */
import * as pulumi from "@pulumi/pulumi";
import { ATTEMPT_TYPE, identifyChild } from "../../../provider/engine/engine-names";
import {
    advanceNumber,
    parseAttempt,
    mergeGates,
    subtractGates,
    type Attempt,
    type Write,
} from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import type { Gate } from "../../../provider/shared/access/gate";
import { toStoredGate } from "../../../provider/shared/access/stored/gates";
import { packJson } from "../../../provider/shared/access/stored/packed";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import type { ComponentContext } from "../children/context";
import { isGrant, type DeclaredGrants } from "./grants";
import type { DeployedChild } from "../state/find-deployment";
import { readLastOutputs } from "../state/read-state";
import {
    getUnwrappedSecrets,
    markSecretsInEntries,
    packUnlessSecret,
    quotesSecret,
} from "../arguments/unwrapped-secrets";

/** A child that only has outputs. Pulumi stores them at once, even under `--target`, and finds them by any alias. */
export class AccessAttempt extends pulumi.ComponentResource {
    private resolveOutputs: ((outputs: pulumi.Inputs) => void) | undefined;

    constructor({ name, parent }: Pick<ComponentContext, "name" | "parent">) {
        // A refused first deployment must leave nothing protected. Later, the protected record depends on this.
        super(ATTEMPT_TYPE, `${name}-attempt`, {}, { parent });
        // Without a call in the constructor, the SDK would register empty outputs.
        this.registerOutputs(new Promise<pulumi.Inputs>((resolve) => (this.resolveOutputs = resolve)));
    }

    public async readLast(): Promise<Attempt | undefined> {
        return parseAttempt(await readLastOutputs(this));
    }

    /**
     * @param isKnown whether the deployment will store the same as this preview, as a saved plan demands
     */
    public store({ gates, secretGates, deployers, writes, ...others }: Attempt, isKnown: boolean): void {
        const isPreview = pulumi.runtime.isDryRun();
        const unknown = pulumi.output(pulumi.unknown);
        // The SDK sends an unknown output without its secret flag, and a plan compares that flag too.
        const unknownSecret = pulumi.secret(pulumi.runtime.unknownValue);
        const secrets = getUnwrappedSecrets(this);
        const text = serializeGates(gates);
        const outputs = {
            ...others,
            // Somebody else may deploy what this run previews.
            ...(deployers && { deployers: isPreview ? unknown : canonicalJson(deployers) }),
            ...(writes && {
                writes: isPreview ? unknownSecret : pulumi.secret(packJson(canonicalJson(writes))),
            }),
            gates: packUnlessSecret(text, this),
            secretGates:
                secretGates === undefined ? "" : pulumi.secret(packJson(serializeGates(secretGates))),
        };
        const open = {
            number: unknown,
            gates: quotesSecret(text, secrets) ? unknownSecret : unknown,
            secretGates: secretGates === undefined ? unknown : unknownSecret,
        };
        this.resolveOutputs?.(markSecretsInEntries(isKnown ? outputs : { ...outputs, ...open }, secrets));
    }
}

function serializeGates({ planned = [], removed = [] }: Partial<NonNullable<Attempt["gates"]>> = {}): string {
    return canonicalJson({ planned: planned.map(toStoredGate), removed: removed.map(toStoredGate) });
}

/** Who gets in before a deployment. */
export interface Baseline {
    readonly deployed: readonly Gate[];
    readonly unsettled: readonly Gate[] | undefined;
    readonly children: readonly DeployedChild[];
    readonly attempt: Attempt | undefined;
    readonly recordedNumber: number;
}

export function planAttempt(baseline: Baseline, planned: Gate[], grants: DeclaredGrants): Attempt {
    const { deployed, unsettled = [], children, attempt: last, recordedNumber } = baseline;
    const lastPlanned = (last?.secretGates ?? last?.gates)?.planned ?? deployed;
    const isChanged =
        subtractGates(planned, lastPlanned).length + subtractGates(lastPlanned, planned).length > 0;
    const removed = subtractGates(mergeGates(deployed, unsettled), planned);
    // A program may add children of its own, so only those count that the component is known to have declared.
    const known = new Set(last?.grants);
    const deletions = children.filter(
        ({ type, suffix }) =>
            isGrant(type) &&
            !grants.has(suffix) &&
            (last === undefined ? takesAway(removed, planned) : known.has(suffix)),
    );
    const hasSecrets = [...planned, ...removed].some(({ entries }) =>
        entries.some(({ isSecret }) => isSecret === true),
    );
    return {
        number: advanceNumber(last, recordedNumber, isChanged),
        gates: { planned: withoutSecrets(planned), removed: withoutSecrets(removed) },
        secretGates: hasSecrets ? { planned, removed } : undefined,
        grants: [
            ...[...grants.keys()].filter((suffix) => grants.get(suffix) === true),
            ...deletions.map(({ suffix }) => suffix).filter((suffix) => known.has(suffix)),
        ].sort(),
        deletions: deletions.map(identifyChild).sort(),
    };
}

/** Adds the writes. An update without a change keeps the last attempt, and so stores nothing. */
export function completeAttempt(planned: Attempt, writes: Write[], baseline: Baseline): Attempt {
    const { attempt: last, unsettled, recordedNumber } = baseline;
    if (writes.length > 0)
        return { ...planned, writes, number: Math.max(planned.number, recordedNumber + 1) };
    const describe = ({ number, gates, deployers }: Attempt): string =>
        canonicalJson([number, serializeGates({ planned: gates?.planned ?? [] }), deployers?.own ?? ""]);
    const isIdle = last?.writes !== undefined && unsettled === undefined && planned.deletions.length === 0;
    return isIdle && describe(last) === describe(planned) ? last : { ...planned, writes };
}

function withoutSecrets(gates: readonly Gate[]): Gate[] {
    return gates.map((gate) => ({
        ...gate,
        entries: gate.entries.filter(({ isSecret }) => isSecret !== true),
    }));
}
