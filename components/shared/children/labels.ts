/**
 * Keeps deployed objects when a user renames a component or a label (docs/adr/0030). A label is a key in a map
 * argument, such as `office` in `{ office: "192.0.2.0/24" }`. Pulumi identifies the child resource by the label, but
 * the cloud service identifies the object by the value.
 */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import type { DeployedChild } from "../state/find-deployment";
import { valueIfKnown } from "../arguments/plain-values";
import { isObject } from "../arguments/type-guards";
import type { DeployedContext } from "./context";
import { parseUrn } from "../../../provider/engine/engine-names";

/** The child resources that a component creates from one map argument, one for each label. */
export interface LabelledChildren {
    /** The name of the argument that contains the labels. */
    readonly property: string;
    /** Each child's value, keyed by the suffix of the child's name. */
    readonly values: Readonly<Record<string, pulumi.Input<string>>>;
    /** Returns a deployed child's value, or undefined for a child that this argument did not create. */
    readonly readValue: (child: DeployedChild) => unknown;
}

type DeployedLabel = Pick<DeployedChild, "urn" | "suffix"> & { readonly value: unknown };

/**
 * Returns a function that looks up a child's aliases by its suffix, so that a renamed label keeps its object. Without
 * an alias, Pulumi would create the same object again, and then delete it under the old label.
 */
export function createLabelAliases(
    { kind, name, guard, readChildren }: DeployedContext,
    { property, values, readValue }: LabelledChildren,
): (suffix: string) => pulumi.Input<pulumi.Alias | string>[] {
    if (!canRunProviders() || Object.keys(values).length === 0) return () => [];
    const renames = (async () => {
        const children = await readChildren();
        const deployed = children
            .map((child) => ({ urn: child.urn, suffix: child.suffix, value: readValue(child) }))
            .filter(({ value }) => typeof value === "string" && value !== "");
        if (deployed.length === 0) return new Map<string, DeployedLabel | undefined>();
        const desired = await Promise.all(
            Object.entries(values).map(
                async ([suffix, value]) => [suffix, await valueIfKnown(pulumi.output(value))] as const,
            ),
        );
        const { formerUrns, reasons } = matchLabels(deployed, new Map(desired));
        return guard(() => {
            const failures = reasons.map((reason) => ({ property, reason }));
            throwIfFailures(kind, name, failures);
            return new Map(
                [...formerUrns].map(([suffix, urn]) => [suffix, deployed.find((each) => each.urn === urn)]),
            );
        });
    })();
    // An update that moves a parent rewrites the URNs in the state, but not the names. So the aliases have only names:
    // the deployed one, and the one from which Pulumi derives it if the component is renamed in the same update.
    const toAlias = async (
        suffix: string,
        getName: (former: DeployedLabel) => string,
    ): Promise<pulumi.Alias> => {
        const former = (await renames).get(suffix);
        // An empty alias resolves to the child's own URN, and so has no effect.
        return former === undefined ? {} : { name: getName(former) };
    };
    return (suffix) =>
        suffix in values
            ? [
                  toAlias(suffix, ({ urn }) => parseUrn(urn).name),
                  toAlias(suffix, (former) => `${name}-${former.suffix}`),
              ]
            : [];
}

/** Maps each renamed label to its deployed child's URN. `reasons` lists the changes that aliases cannot express. */
export function matchLabels(
    deployed: readonly DeployedLabel[],
    desired: ReadonlyMap<string, string | undefined>,
): { readonly formerUrns: Map<string, string>; readonly reasons: readonly string[] } {
    const formerUrns = new Map<string, string>();
    const reasons: string[] = [];
    const findDeployed = (suffix: string) => deployed.find((child) => child.suffix === suffix);
    for (const { urn, suffix, value } of deployed) {
        if (desired.get(suffix) === value) continue;
        const newLabels = [...desired.keys()].filter((label) => desired.get(label) === value);
        if (newLabels.length === 0) continue;
        const freeLabel = newLabels.find((label) => !findDeployed(label) && !formerUrns.has(label));
        if (freeLabel !== undefined && !desired.has(suffix)) formerUrns.set(freeLabel, urn);
        else if (newLabels.some((label) => findDeployed(label)?.value === value))
            reasons.push(
                `The value of "${suffix}" is also deployed under another label (map key). Deleting either label would delete the object that they share. First run \`${formatStateDeleteCommand(urn)}\`.`,
            );
        else
            reasons.push(
                `The value of "${suffix}" moves to another label (map key), but the old label is reused or the new label is taken. Pulumi would delete the deployed object. First rename it to a label that is not in use, and deploy. Reuse a label only in a later deployment.`,
            );
    }
    return { formerUrns, reasons };
}

/** Returns the command that removes a child, and resources that depend on it, from the state but not the cloud. */
export function formatStateDeleteCommand(urn: string): string {
    return `pulumi state delete --force --target-dependents ${shellQuote(urn)}`;
}

/** An omitted argument whose default is derived from the component's name. */
export interface NameDerivedDefault {
    readonly property: string;
    readonly planned: string;
    /** The name suffix of the child whose outputs contain the deployed value. `read` extracts that value. */
    readonly child: string;
    readonly read: (outputs: DeployedChild["outputs"]) => unknown;
    /** A sentence for the error that says what changing the value would do. */
    readonly effect: string;
}

/** Rejects renaming a component if the new name would change the default of an argument that is already deployed. */
export async function assertSafeRename(
    { kind, name, guard, readChildren }: DeployedContext,
    ...defaults: readonly NameDerivedDefault[]
): Promise<void> {
    const children = await readChildren();
    const failures = defaults.flatMap(({ property, planned: plannedValue, child, read, effect }) => {
        const { formerName, outputs = {} } = children.find(({ suffix }) => suffix === child) ?? {};
        const deployed = read(outputs);
        if (formerName === undefined || typeof deployed !== "string" || deployed === plannedValue) return [];
        const reason = `The component was called "${formerName}", and this argument defaults to its name. ${effect} Set the argument to ${JSON.stringify(deployed)}.`;
        return [{ property, reason }];
    });
    await guard(() => {
        throwIfFailures(kind, name, failures);
    });
}

export function readObjectName({ metadata }: DeployedChild["outputs"]): string | undefined {
    return isObject(metadata) && typeof metadata.name === "string" ? metadata.name : undefined;
}
