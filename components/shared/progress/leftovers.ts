/** Fails an update while an interrupted one may have left an object that gives access (docs/adr/0003). */
import type * as pulumi from "@pulumi/pulumi";
import { readStackState } from "../../../provider/engine/classes/stack-state";
import { countComponents } from "../../../provider/engine/engine-names";
import { UNKNOWN } from "../../../provider/engine/resource";
import type { PendingCreate } from "../../../provider/engine/state/stack-export";
import { resolveUrn } from "../arguments/plain-values";
import { resolvePlanned } from "../arguments/planned-values";
import {
    canBeTakenOver,
    findLeftovers,
    leftoversError,
    listIdentifyingProperties,
    type Holder,
} from "../../../provider/engine/state/leftovers";

/** One component's check. Its errors name all components' objects, because Pulumi clears all pending creates at once. */
export class Leftovers {
    private readonly declared: pulumi.ResourceTransformationArgs[] = [];
    private left: readonly PendingCreate[] = [];
    /** Undefined stands for a component that was renamed or removed, whose objects no other check would name. */
    private parents: readonly (string | undefined)[] = [];

    constructor(private readonly stack: string) {}

    public watch(child: pulumi.ResourceTransformationArgs): void {
        this.declared.push(child);
    }

    /**
     * Throws at once for an object that cannot be created twice.
     * @param json the pending creates from before this run has written a child, whose create would be among them
     */
    public async load(
        json: string,
        component: pulumi.Resource,
        children: readonly { urn: string }[],
    ): Promise<void> {
        // The cast is safe: the provider has serialized them.
        const pending = (JSON.parse(json) as PendingCreate[]).filter(({ urn }) => countComponents(urn) > 0);
        const state = await readStackState();
        const deployed = "resources" in state ? state.resources : [];
        this.left = findLeftovers(
            pending,
            deployed.map((each) => ({ ...each, inputs: each.outputs })),
        );
        const own = await resolveUrn(component.urn);
        // A nested component checks its own children, and may be creating them already.
        const direct = children.filter(({ urn }) => countComponents(urn) === countComponents(own));
        this.parents = [undefined, own, ...direct.map(({ urn }) => urn)];
        if (!this.listOwn().every(canBeTakenOver)) throw leftoversError(this.left, this.stack);
    }

    /** Until then the update must not count as finished, or the next would not look. */
    public areSettled(): boolean {
        return this.listOwn().length === 0;
    }

    /** Call it once the children are deployed: their inputs may be each other's outputs. */
    public async assertTakenOver(): Promise<void> {
        if (this.areSettled()) return;
        this.left = findLeftovers(this.left, await Promise.all(this.declared.map(toHolder)));
        if (!this.areSettled()) throw leftoversError(this.left, this.stack);
    }

    private listOwn(): readonly PendingCreate[] {
        return this.left.filter(({ parent }) => this.parents.includes(parent));
    }
}

async function toHolder({ type, name, props }: pulumi.ResourceTransformationArgs): Promise<Holder> {
    const inputs: Readonly<Record<string, unknown>> = props;
    const entries = listIdentifyingProperties(type).map(async (path) => {
        const [property = ""] = path.split(".");
        const { all } = await resolvePlanned(inputs[property]);
        return [property, all === UNKNOWN ? null : all] as const;
    });
    return { type, name, inputs: Object.fromEntries(await Promise.all(entries)) };
}
