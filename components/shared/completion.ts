/** Keeps Pulumi from deleting a gate's old ways in during an update that could not create the new ones (docs/adr/0074). */
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../provider/engine/classes/engine";
import { fetchResource, keepRunning } from "../../provider/engine/classes/internals";
import { PortcullisError } from "../../provider/shared/errors";
import { valueIfKnown, resolveUrn } from "./arguments/plain-values";
import { listDependencies } from "./chain";
import type { DeployedContext } from "./labels";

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
        return this.add(suffix, create({ dependsOn: listDependencies([newGrants]) }));
    }
}
