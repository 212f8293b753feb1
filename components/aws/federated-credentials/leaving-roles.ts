/** Keeps an adopted role from being deleted just because it has left the program (docs/adr/0081). */
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { lookUpHoldings } from "../../../provider/engine/classes/state-lookup";
import { ATTEMPT_TYPE } from "../../../provider/engine/engine-names";
import { listReleaseCommands } from "../../../provider/engine/held-objects";
import type { Removal } from "../../../provider/shared/access/removals";
import { readStoredAccess } from "../../shared/access/stored-access";
import { readLastOutputs } from "../../shared/state/read-state";
import type { CheckContext } from "./context";
import { filterRoles } from "./deployed-access";
import { isUnmanaged } from "./adoption/existing";
import { ROLE_TYPE } from "./rights";
import { listRoles, type FederationSettings } from "./schema";
import { listKnownTexts } from "./trust";

export interface AdoptedRoles {
    /** The declared ones, which the component stores as its output `adoptedRoles`. */
    readonly names: readonly string[];
    /** Those that the update would delete. */
    readonly deletions: readonly Removal[];
}

export async function findAdoptedRoles(
    context: CheckContext,
    args: FederationSettings,
): Promise<AdoptedRoles> {
    if (!canRunProviders()) return { names: [], deletions: [] };
    const { name, parent, readChildren, readResources } = context;
    const children = await readChildren();
    const [gate] = readStoredAccess(children, undefined).recorded ?? [];
    const stored = listKnownTexts((await readLastOutputs(parent)).adoptedRoles);
    // Release 0.6.0 stored no names, but left a read of each role whose adoption it began or ended.
    const reads = new Set((await readResources(ROLE_TYPE)).map((role) => role.name));
    const adopted = filterRoles(children).filter(
        ({ suffix, outputs }) =>
            stored.includes(suffix) || reads.has(`${name}:${suffix}`) || isUnmanaged(suffix, outputs, gate),
    );
    const declared = listRoles(args);
    const names = declared
        .filter((role) => role.adopt || adopted.some(({ suffix }) => suffix === role.name))
        .map((role) => role.name);
    const leaving = adopted.filter(({ suffix }) => !names.includes(suffix));
    if (leaving.length === 0) return { names, deletions: [] };

    const urns = children.map(({ urn }) => urn);
    const holdings = await lookUpHoldings(`${name}:adopted`, urns, parent);
    const deleted = leaving.filter(({ urn }) => holdings[urn]?.isRetained !== true);
    // The attempt still lists the roles, so the next table would count them as lost.
    const attempts = children.filter(({ type }) => type === ATTEMPT_TYPE);
    const released = new Set([...deleted, ...attempts].map(({ urn }) => urn));
    for (const urn of released) for (const each of holdings[urn]?.dependents ?? []) released.add(each);
    const own = Object.entries(holdings).filter(([urn]) => released.has(urn) && urns.includes(urn));
    const deletions = deleted.map(({ suffix }) => ({
        from: "IAM",
        items: [`the role "${suffix}", which was adopted`],
        fix: "to keep what was adopted as it is, run these commands, which change only the stack's state. Then run `pulumi up` again",
        commands: listReleaseCommands(new Map(own)),
    }));
    return { names, deletions };
}
