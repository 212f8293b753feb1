/** Lists a component's children in AWS that no record has, for `status --live` to compare with (docs/adr/0084). */
import * as pulumi from "@pulumi/pulumi";
import { transformLast } from "../../../provider/engine/classes/internals";
import { DECLARED_OUTPUT, identifyChild } from "../../../provider/engine/engine-names";

type Child = pulumi.ResourceTransformationArgs;

/** The inputs that decide who gets in. */
const COMPARED_INPUTS = ["assumeRolePolicy", "permissionsBoundary", "maxSessionDuration", "policy"];
const ROLE_DEFAULTS = { maxSessionDuration: 3_600 };

/** A child of nested components is kept by the innermost, whose transformation runs first. */
const watched = new WeakSet<pulumi.Resource>();

/** Adds the child to `children` as the program's transformations leave it. */
export function watchInputs({ type, resource }: Child, children: Child[]): void {
    if (!type.startsWith("aws:") || watched.has(resource)) return;
    watched.add(resource);
    transformLast(resource, (child) => {
        if (child.opts.id === undefined) children.push(child);
        return undefined;
    });
}

/** Returns the output for them. It has inputs, because `refresh --run-program` and `--target` store it too. */
export function formatDeclaredInputs(children: readonly Child[]): pulumi.Inputs {
    if (children.length === 0) return {};
    // An update may declare more than its preview, which a saved plan must allow.
    if (pulumi.runtime.isDryRun()) return { [DECLARED_OUTPUT]: pulumi.output(pulumi.unknown) };
    const entries = children.map((child) => {
        const inputs = Object.entries<unknown>(child.props).filter(
            ([key, value]) => COMPARED_INPUTS.includes(key) && value !== undefined,
        );
        const defaults = child.type === "aws:iam/role:Role" ? ROLE_DEFAULTS : {};
        return [identifyChild(child), { ...defaults, ...Object.fromEntries(inputs) }] as const;
    });
    return { [DECLARED_OUTPUT]: Object.fromEntries(entries) };
}
