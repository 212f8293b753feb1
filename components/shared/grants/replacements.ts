/** Refuses to replace a grant in a way that removes it, or removes it first (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { lookUpHoldings } from "../../../provider/engine/classes/state-lookup";
import { UNKNOWN } from "../../../provider/engine/resource";
import {
    AUTONAMING_SETTING,
    deletesFirstError,
    findAutonamingExemption,
} from "../../../provider/shared/autonaming";
import { PortcullisError } from "../../../provider/shared/errors";
import { formatItems } from "../../../provider/shared/access/text";
import { nameArgument } from "../../../provider/shared/text/naming";
import { valueIfKnown, resolveUrn } from "../arguments/plain-values";
import type { ComponentContext, DeployedContext } from "../children/context";
import { getIdentity } from "../children/held-objects";
import type { DeployedChild } from "../state/find-deployment";
import { readRegisteredOutputs } from "../state/read-state";
import { findDeployed, resolveInputs, type Grant } from "./grants";

/** The types whose deletion takes no access away. Of the invocations, only those for the whole lifecycle do. */
function isHarmless({ type, props }: Grant): boolean {
    return (
        /:(Endpoint|Function|Document)$/.test(type) || (type.endsWith(":Invocation") && !props.lifecycleScope)
    );
}

/** Tells whether the grant will be the object that is deployed. That stays open if its name is generated, or unknown. */
async function compareObject(grant: Grant, { outputs }: DeployedChild): Promise<"same" | "other" | "open"> {
    const naming = grant.type.endsWith(":Invocation")
        ? ["lifecycleScope"]
        : getIdentity(grant.type).properties;
    const isNamed = naming.length > 0 && naming.every((key) => grant.props[key] !== undefined);
    // A role has another ARN under another path, and an alias goes with its group.
    const { path = "/", ...inputs } = await resolveInputs(grant, [...naming, "path", "canonicalId"]);
    const planned = Object.entries({ ...inputs, ...(isNamed && { path }) }).filter(
        ([key]) => !grant.unmanaged.includes(key),
    );
    const deployed: DeployedChild["outputs"] = { path: "/", ...outputs };
    const isOther = ([key, value]: [string, unknown]): boolean =>
        typeof value === "string" && trimUrl(value) !== trimUrl(String(deployed[key]));
    if (planned.some(isOther)) return "other";
    return isNamed && planned.every(([, value]) => value !== UNKNOWN) ? "same" : "open";
}

function trimUrl(text: string): string {
    return text.replaceAll(/^https:\/\/|\/$/g, "");
}

/** Returns the exemption that the grant needs, if the stack's setting makes Pulumi delete it first. */
export function findExemption(grant: Grant): string | undefined {
    if (isHarmless(grant) || grant.opts.deleteBeforeReplace === true) return undefined;
    return findAutonamingExemption(pulumi.runtime.getConfig(AUTONAMING_SETTING), grant.type);
}

/** Refuses to move a grant that would be deleted first. The grant waits for this, so it also holds without a preview. */
export async function assertNotMoved(
    { guard, readChildren }: DeployedContext,
    grant: Grant,
    exemption: string,
): Promise<void> {
    const deployed = findDeployed(grant, await readChildren());
    if (deployed !== undefined && (await compareObject(grant, deployed)) === "other")
        await guard(() => Promise.reject(deletesFirstError(grant.name, [exemption])));
}

export interface Replacement {
    readonly grant: Grant;
    readonly isSameObject: boolean;
    /** Whether the provider has predicted a new object. It has not in a refresh that finds the old one deleted. */
    readonly isPlanned: boolean;
}

/**
 * Lists the deployed grants that a preview creates again, and that a replacement would harm. One that `--refresh` has
 * found deleted looks the same, so the record must confirm the replacement.
 */
export async function listRecreated(
    { name, parent }: Pick<ComponentContext, "name" | "parent">,
    grants: readonly Grant[],
    children: readonly DeployedChild[],
): Promise<readonly Replacement[]> {
    const found = grants.map(async (grant) => {
        const deployed = findDeployed(grant, children);
        if (!deployed || isHarmless(grant) || (await valueIfKnown(grant.resource.id)) !== undefined)
            return [];
        // A role's policies are replaced with it.
        const role = grants.find(({ resource }) => resource === grant.opts.parent);
        if (role !== undefined && (await valueIfKnown(role.resource.id)) === undefined) return [];
        const isSameObject = (await compareObject(grant, deployed)) === "same";
        if (!isSameObject && findExemption(grant) === undefined) return [];
        const planned = await readRegisteredOutputs(await resolveUrn(grant.resource.urn)).catch(
            () => undefined,
        );
        return [{ grant, deployed, isSameObject, isPlanned: Object.keys(planned?.outputs ?? {}).length > 0 }];
    });
    const suspects = (await Promise.all(found)).flat();
    if (suspects.length === 0) return [];
    const urns = suspects.map(({ deployed }) => deployed.urn);
    const stored = await lookUpHoldings(`${name}:replacements`, urns, parent);
    return suspects.filter(({ deployed }) => stored[deployed.urn]?.isDeleted !== true);
}

export function replacementError(replacements: readonly Replacement[]): PortcullisError {
    const same = replacements.filter(({ isSameObject }) => isSameObject);
    const names = formatItems((same.length > 0 ? same : replacements).map(({ grant }) => grant.name));
    if (same.length === 0)
        return deletesFirstError(
            names,
            replacements.flatMap(({ grant }) => findExemption(grant) ?? []),
        );
    return new PortcullisError({
        code: "Lockout",
        problem: `This update would replace ${names}, which removes access: the old and the new have the same name, so deleting one deletes both. Nothing was changed.`,
        remedy: [
            `Removing ${nameArgument("protect")} does not help. Depending on the cause:`,
            "- `--replace`, `pulumi state taint` or a resource option: leave it out, or run `pulumi state untaint`. To repair an object, run `pulumi refresh`, and then `pulumi up`.",
            "- A policy that Pulumi replaces by deleting it first: keep it as it is, and add the new one under another name and label. Remove the old one in the next deployment.",
            "- A provider that is replaced: keep its settings, or give the component a provider with the old ones.",
        ].join("\n"),
    });
}
