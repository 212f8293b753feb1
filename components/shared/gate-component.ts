/** Defines the base class of the components that decide who gets in: it runs the check, and writes the record. */
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../provider/engine/classes/engine";
import { transformLast } from "../../provider/engine/classes/internals";
import { waitForCheck } from "./pulumi/chain";
import { Component, type ComponentKind } from "./component";
import type { Context } from "./children/context";
import { checkAccess, type AccessCheck } from "./access/check-access";
import type { AccessDeclaration, Check } from "./access/declaration";
import { GateUpdate } from "./grants/gate-update";
import { decidesAccess, isGrant, type Compared, type Grant, type Grants } from "./grants/grants";
import type { Completion } from "./access/record";
import { assertNotMoved, findExemption } from "./grants/replacements";
import type { Services } from "./grants/services";
import { GrantWrites } from "./grants/writes";
import { withTransformation } from "./pulumi/transformations";

interface GateInternals {
    check?: AccessCheck & Check;
    /** By name suffix: whether the child is the component's own. */
    readonly grants: Map<string, boolean>;
    readonly declared: (Grant & { readonly isOwn: boolean })[];
    readonly keys: Compared[];
    readonly writes: GrantWrites;
    readonly services: Services;
    readonly lateGrants: Promise<unknown>[];
    isDeclaringLate?: boolean;
    /** Set once the record is declared. */
    outputs?: pulumi.Inputs;
}

interface GateKind extends ComponentKind {
    /** How to look up the grants after an update that did not finish. */
    readonly services: Services;
}

export type DeclareLater = <Plan, Declared>(
    planned: Promise<Plan>,
    declare: (plan: Plan) => Declared,
) => Promise<Declared>;

/**
 * A constructor calls `startAccessCheck` before it declares a child that grants access, and `recordAccess` after the
 * last. Each such child waits for the check by itself. Leaving out either call throws.
 */
export abstract class GateComponent extends Component {
    /** @internal */
    private readonly __gate: GateInternals;

    protected constructor(kind: GateKind, name: string, opts?: pulumi.ComponentResourceOptions) {
        const gate: GateInternals = {
            grants: new Map(),
            declared: [],
            keys: [],
            writes: new GrantWrites(),
            services: kind.services,
            lateGrants: [],
        };
        const holdGrant: pulumi.ResourceTransformation = (child) => {
            // The cast is safe: a key is a custom resource.
            if (child.type === "aws:kms/key:Key" && gate.outputs === undefined && canRunProviders())
                gate.keys.push({ ...child, resource: child.resource as pulumi.CustomResource });
            if (!decidesAccess(child.type) || !child.name.startsWith(`${name}-`)) return undefined;
            const suffix = child.name.slice(name.length + 1);
            const isOwn = gate.outputs === undefined || gate.isDeclaringLate === true;
            if (canRunProviders() && child.opts.id === undefined) watchGrant(gate, child, suffix, isOwn);
            if (!isGrant(child.type)) return undefined;
            gate.grants.set(suffix, isOwn || gate.grants.get(suffix) === true);
            const dependsOn = waitForCheck(requireCheck(gate).passed, child.opts.dependsOn);
            return { props: child.props, opts: { ...child.opts, dependsOn } };
        };
        super(kind, name, withTransformation(opts, holdGrant));
        this.__gate = gate;
    }

    /**
     * Shows who gains and loses access, and refuses a lock-out. Resolves once the change has passed.
     * @internal
     */
    protected startAccessCheck<Inputs extends object, Rights extends object = object>(
        context: Omit<Context, "tags">,
        declaration: AccessDeclaration<Inputs, Rights>,
    ): AccessCheck["passed"] {
        const { grants, declared, keys, writes, services, lateGrants } = this.__gate;
        const own: Grants = {
            listNames: () => Promise.all(lateGrants).then(() => grants),
            listOwn: () => declared.filter(({ isOwn, suffix }) => isOwn || grants.get(suffix) === true),
            keys,
        };
        const update = new GateUpdate(context, own, writes, services);
        // The cast is safe: the check hands the declaration's functions only its own inputs and rights.
        const check = {
            context,
            declaration: declaration as AccessDeclaration<object>,
            grants: own,
            writes,
            update,
        };
        this.__gate.check = { ...check, ...checkAccess(check) };
        return this.__gate.check.passed;
    }

    /**
     * Declares grants whose names or number depend on outputs. The check waits for `planned`, which therefore must not
     * depend on a grant. Call this in the constructor, and pass the result to `recordAccess`.
     * @internal
     */
    protected declareLater<Plan, Declared>(
        planned: Promise<Plan>,
        declare: (plan: Plan) => Declared,
    ): Promise<Declared> {
        const declared = planned.then((plan) => {
            this.__gate.isDeclaringLate = true;
            const children = declare(plan);
            this.__gate.isDeclaringLate = false;
            return children;
        });
        // Avoid an unhandled rejection: the check reports the failure.
        declared.catch(() => undefined);
        this.__gate.lateGrants.push(declared);
        return declared;
    }

    /**
     * Names grants that may only be declared after the check, so that it does not take them for deleted.
     * @internal
     */
    protected expectGrants(suffixes: Promise<readonly string[]>): void {
        void this.declareLater(suffixes, (names) => {
            for (const suffix of names) this.__gate.grants.set(suffix, true);
            return [];
        });
    }

    /**
     * Declares the record, which makes this deployment the one that the next is compared with.
     * @internal
     */
    protected recordAccess(completion: Completion): pulumi.CustomResource {
        const { record, outputs } = requireCheck(this.__gate).record(completion);
        this.__gate.outputs = outputs;
        return record;
    }

    /** @internal */
    protected override listRecorded(): readonly pulumi.Resource[] {
        const { declared, keys } = this.__gate;
        return [...declared.filter(({ isOwn }) => isOwn), ...keys].map(({ resource }) => resource);
    }

    protected override registerOutputs(outputs?: pulumi.Input<pulumi.Inputs>): void {
        if (outputs === undefined) return;
        const stored = this.__gate.outputs;
        if (stored === undefined) throw new Error("The component has not called `recordAccess`.");
        super.registerOutputs(Promise.resolve(outputs).then((own) => ({ ...own, ...stored })));
    }
}

function watchGrant(
    gate: GateInternals,
    { resource, opts: { ignoreChanges = [] } }: pulumi.ResourceTransformationArgs,
    suffix: string,
    isOwn: boolean,
): void {
    transformLast(resource, (child) => {
        // The cast is safe: only custom resources decide access.
        const grant = {
            ...child,
            resource: resource as pulumi.CustomResource,
            suffix,
            unmanaged: ignoreChanges,
            isOwn,
        };
        gate.declared.push(grant);
        const exemption = findExemption(grant);
        // A constructor may declare a setting before it starts the check.
        const checked = Promise.resolve().then(async () => {
            const { context, passed, update } = requireCheck(gate);
            if (exemption !== undefined) await assertNotMoved(context, grant, exemption);
            // A child that waits for no verdict is released by its hook.
            if (isGrant(grant.type)) await passed.then(() => update.release(grant));
        });
        const { props, opts } = child;
        return {
            props,
            opts: { ...gate.writes.watch(grant, opts), dependsOn: waitForCheck(checked, opts.dependsOn) },
        };
    });
}

function requireCheck({ check }: GateInternals): NonNullable<GateInternals["check"]> {
    if (check === undefined) throw new Error("The component has not called `startAccessCheck`.");
    return check;
}
