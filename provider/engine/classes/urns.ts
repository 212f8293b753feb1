/** Computes the URNs that the engine gives a resource of this run, and those that its aliases stand for. */
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { parseUrn } from "../engine-names";

/** Returns the URN of a resource of this run. `parent` is a URN, or empty. */
export function formatUrn(parent: string, type: string, name: string): string {
    const root = pulumi.runtime.rootPulumiStackTypeName;
    const parentTypes = parent.split("::")[2] ?? root;
    const types = parentTypes === root ? type : `${parentTypes}$${type}`;
    return `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::${types}::${name}`;
}

/** Lists a resource's own aliases, and those that follow from a renamed or moved parent. */
export function listAliases(
    request: RegisterResourceRequest,
    formerUrns: ReadonlyMap<string, string> = new Map(),
): string[] {
    const [type, name, parent] = [request.getType(), request.getName(), request.getParent()];
    const formatUrns = (aliasParent: string, aliasType: string, aliasName: string): string[] => {
        const formerParent = formerUrns.get(aliasParent) ?? aliasParent;
        const prefix = parseUrn(aliasParent).name;
        const inheritedName = aliasName.startsWith(prefix)
            ? `${parseUrn(formerParent).name}${aliasName.slice(prefix.length)}`
            : aliasName;
        return [
            formatUrn(aliasParent, aliasType, aliasName),
            formatUrn(formerParent, aliasType, inheritedName),
        ];
    };
    const own = request.getAliasesList().flatMap((alias) => {
        const spec = alias.getSpec();
        if (spec === undefined) return alias.getUrn();
        return formatUrns(
            spec.getNoparent() ? "" : spec.getParenturn() || parent,
            spec.getType() || type,
            spec.getName() || name,
        );
    });
    return [...own, ...formatUrns(parent, type, name)];
}
