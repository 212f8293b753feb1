/** Handles the URNs and aliases of AccountMfa components, so that a renamed or moved component is recognised. */
import * as pulumi from "@pulumi/pulumi";
import { oncePerRun } from "../../../provider/engine/classes/engine";
import { parseResourceName } from "../../../provider/engine/state/exported-state";
import { resolveUrn } from "../../shared/arguments/plain-values";
import { resolveAliasUrns } from "../../shared/state/last-deployment";

interface DeclaredComponent {
    readonly name: string;
    readonly aliases: NonNullable<pulumi.ResourceOptions["aliases"]>;
}

const getComponents = oncePerRun((): DeclaredComponent[] => []);

/**
 * Adds the component to its program's list. The returned function resolves the URNs that the component may have in the
 * state (current one first), and the names of the other AccountMfa components declared so far.
 */
export function registerComponent(
    component: pulumi.Resource,
    name: string,
    opts: pulumi.ResourceOptions,
): () => Promise<{ readonly urns: readonly string[]; readonly otherNames: readonly string[] }> {
    const components = getComponents();
    const entry = { name, aliases: opts.aliases ?? [] };
    components.push(entry);
    return async () => ({
        urns: [await resolveUrn(component.urn), ...(await resolveAliasUrns(component, opts))],
        otherNames: components.filter((other) => other !== entry).flatMap(listNames),
    });
}

/** Lists the current and former names. Skips aliases that are outputs, because awaiting them could deadlock. */
function listNames({ name, aliases }: DeclaredComponent): readonly string[] {
    const formerNames = aliases.flatMap((alias) => {
        if (typeof alias === "string") return [parseResourceName(alias)];
        if (pulumi.Output.isInstance(alias) || !("name" in alias)) return [];
        return typeof alias.name === "string" ? [alias.name] : [];
    });
    return [name, ...formerNames];
}
