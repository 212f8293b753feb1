/** Watches the children that decide access and belong to no gate. No row shows what they get back, so it is unknown. */
import type * as pulumi from "@pulumi/pulumi";
import { transformLast } from "../../../provider/engine/classes/internals";
import { nameComponent } from "../../../provider/shared/text/naming";
import { valueIfKnown } from "../arguments/plain-values";
import { resolvePlanned } from "../arguments/planned-values";
import type { DeployedContext } from "../labels";
import { readLastOutputs } from "../state/read-state";
import { report } from "../warn";
import { advanceDigests, findDrift, listUndescribed, listUndone, parseDigests, storeDigests } from "./drift";
import { decidesAccess, findDeployed, type Grant } from "./grants";
import { GrantWrites, isWatched } from "./writes";

/** Besides a gate's types: what has a policy of its own, and the Kubernetes objects that say who is trusted or served. */
const POLICY_TYPES =
    /^aws:.*:(\w*Policy|Key|ReplicaKey|BucketPublicAccessBlock|Permission)$|^kubernetes:.*:(Role|NetworkPolicy|\w*Issuer|Bundle|Gateway|ListenerSet|\w+Route)$/;

export class PolicyWatch {
    private readonly writes = new GrantWrites();
    private readonly policies: Grant[] = [];

    constructor(private readonly context: DeployedContext & { readonly parent: pulumi.Resource }) {}

    /** Call it from the component's last transformation, for everything below the component. */
    public watch({ resource, type, name, opts }: pulumi.ResourceTransformationArgs): void {
        const prefix = `${this.context.name}-`;
        if (opts.id !== undefined || !name.startsWith(prefix)) return;
        if (!decidesAccess(type) && !POLICY_TYPES.test(type)) return;
        transformLast(resource, (child) => {
            // A gate or a nested component comes first.
            if (isWatched(resource)) return undefined;
            const suffix = name.slice(prefix.length);
            // The cast is safe: only custom resources decide access.
            const policy = { ...child, resource: resource as pulumi.CustomResource, suffix, unmanaged: [] };
            this.policies.push(policy);
            return { props: child.props, opts: this.writes.watch(policy, child.opts) };
        });
    }

    /**
     * Prints what the run overwrites, and returns the outputs for the next.
     * @param outputs the component's own, which wait for the children that it declares late
     */
    public async finish(outputs: unknown): Promise<pulumi.Inputs> {
        await resolvePlanned(outputs);
        const { context, policies, writes } = this;
        if (policies.length === 0) return {};
        const { kind, name, parent } = context;
        const [stored, { policyDigests }] = await Promise.all([
            context.readChildren(),
            readLastOutputs(parent),
        ]);
        await Promise.allSettled(policies.map(({ resource }) => valueIfKnown(resource.urn)));
        const last = parseDigests(policyDigests);
        const children = await writes.refresh(stored);
        const drift = findDrift(last, stored, children);
        const dropped = (last ?? []).filter(
            (each) => findDeployed(each, stored) && !findDeployed(each, policies),
        );
        const unknown = [
            ...listUndescribed(name, await listUndone(drift, policies, writes, children), [], false),
            ...(await writes.listUnseen(context, children, dropped)),
        ];
        report({ title: nameComponent(kind, name), unknown }, parent);
        return { policyDigests: storeDigests(advanceDigests(last, policies, writes, stored), policyDigests) };
    }
}
