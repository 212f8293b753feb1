/** Keeps Pulumi from deleting a gate's old ways in during an update that could not create the new ones (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasRealEngine } from "../../../provider/engine/classes/engine";
import { fetchResource, keepRunning, transformLast } from "../../../provider/engine/classes/internals";
import { PortcullisError } from "../../../provider/shared/errors";
import { valueIfKnown, resolveUrn } from "../arguments/plain-values";
import { listDependencies, type Children } from "../pulumi/chain";
import type { DeployedContext } from "./context";

/** A gate's record, or a component's anchor, which has no id. */
type Registered = pulumi.Resource & Partial<pulumi.CustomResource>;

/**
 * With `--continue-on-error`, Pulumi skips what depends on a failed resource, and then deletes all that the program no
 * longer declares. The record depends on every grant, so the run is ended here if the record was skipped.
 * @param mayDelete whether the change removes or replaces anything that lets somebody in
 */
export function stopIfIncomplete(
    { name, guard }: DeployedContext,
    record: Registered,
    mayDelete: () => Promise<boolean>,
): void {
    if (!canRunProviders()) return;
    keepRunning(async () => {
        if (!(await wasSkipped(record)) || !(await mayDelete())) return;
        await guard(() => {
            throw new PortcullisError({
                code: "Lockout",
                problem: `A resource that "${name}" needs has failed, so the update stops before it deletes anything.`,
                remedy: "Fix the other error, and run `pulumi up` again. Or deploy the previous program.",
            });
        });
    });
}

/**
 * A new record also has no id in a preview, in a refresh, and if `--target` leaves it out. But the engine then knows it.
 * An existing record that `--target` leaves out keeps the grants that it depends on from being deleted.
 */
export async function wasSkipped(record: Registered): Promise<boolean> {
    if ((record.id && (await valueIfKnown(record.id))) !== undefined || !canRunProviders()) return false;
    return fetchResource(await resolveUrn(record.urn)).then(
        () => false,
        () => true,
    );
}

/** Returns whether `--target` or `--exclude` has kept an update from creating the resource. It has not failed. */
export async function isLeftOut(resource: unknown): Promise<boolean> {
    if (!pulumi.CustomResource.isInstance(resource) || pulumi.runtime.isDryRun()) return false;
    // What only stands for a URN has no id.
    if (Reflect.get<object, string>(resource, "id") === undefined) return false;
    if ((await valueIfKnown(resource.id)) !== undefined || (await wasSkipped(resource))) return false;
    return !(await hasLostInputs(resource, declaredInputs.get(resource) ?? {}));
}

const declaredInputs = new WeakMap<pulumi.Resource, pulumi.Inputs>();

/** Tells a create that has failed from one that is left out. The SDK gives only the latter its inputs as outputs. */
export async function hasLostInputs(resource: object, inputs: pulumi.Inputs): Promise<boolean> {
    const found = Object.entries(inputs).map(async ([key, input]) => {
        const output: unknown = Reflect.get(resource, key);
        const isComparable =
            pulumi.Output.isInstance(output) && (await valueIfKnown(pulumi.output(input))) !== undefined;
        return isComparable ? (await valueIfKnown(output)) === undefined : [];
    });
    const areLost = (await Promise.all(found)).flat();
    return areLost.length > 0 && !areLost.includes(false);
}

/** The children that should have waited for one that is left out. */
export const overtaking = new WeakSet<pulumi.Resource>();

/** Under `--exclude`, Pulumi would store a dependency on a child that does not exist, and then refuse its own state. */
export function dropSkippedDependencies({
    resource,
    props: inputs,
}: pulumi.ResourceTransformationArgs): void {
    if (!hasRealEngine() || pulumi.runtime.isDryRun()) return;
    declaredInputs.set(resource, inputs);
    const filter = async (dependency: unknown): Promise<unknown> => {
        const value: unknown = await dependency;
        if (Array.isArray(value)) return Promise.all(value.map(filter));
        if (!(await isLeftOut(value))) return value;
        overtaking.add(resource);
        return [];
    };
    transformLast(resource, ({ props, opts }) => ({
        props,
        // The cast is safe: the result has the shape of the dependencies.
        opts: { ...opts, dependsOn: listDependencies([filter(opts.dependsOn ?? []) as Children[number]]) },
    }));
}

/**
 * Orders grants among which access can move, such as the policies of one role. A deployed grant waits for the new ones,
 * because Pulumi would otherwise change it while they may still fail.
 */
export class GrantOrder {
    private readonly grants = new Map<string, pulumi.Resource>();

    constructor(private readonly context: Pick<DeployedContext, "readChildren">) {}

    add(suffix: string, grant: pulumi.Resource): pulumi.Resource {
        this.grants.set(suffix, grant);
        return grant;
    }

    /** @param declared resolves once the grants that are declared late have been added */
    declare(
        suffix: string,
        create: (opts: pulumi.CustomResourceOptions) => pulumi.Resource,
        declared?: Promise<unknown>,
    ): pulumi.Resource {
        const newGrants = Promise.all([this.context.readChildren(), declared]).then(([children]) => {
            const isNew = (wanted: string): boolean => children.every((child) => child.suffix !== wanted);
            return isNew(suffix)
                ? []
                : [...this.grants].flatMap(([other, grant]) => (isNew(other) ? grant : []));
        });
        return this.add(suffix, create({ dependsOn: listDependencies([newGrants.then(listUncreated)]) }));
    }
}

/**
 * Waits for the grants, and keeps as dependencies only those that the update has not created. The next run would not
 * declare a stored one, and `--target` then fails with "Duplicate resource URN" if the dependent is registered first.
 */
async function listUncreated(grants: readonly Registered[]): Promise<readonly Registered[]> {
    if (!hasRealEngine()) return grants;
    // A saved plan compares dependencies.
    if (pulumi.runtime.isDryRun()) return [];
    const ids = await Promise.all(grants.map(async ({ id }) => id && valueIfKnown(id)));
    return grants.filter((_grant, index) => ids[index] === undefined);
}
