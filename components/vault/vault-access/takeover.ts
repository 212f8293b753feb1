/** Looks at Vault before VaultAccess writes: refuses others' objects, and imports its own that the state lacks. */
import { resolvePlanned } from "../../shared/arguments/planned-values";
import type { Context } from "../../shared/children/context";
import { checkClaims } from "../ownership/claims";
import type { VaultReader } from "../ownership/reader";
import type { TakeoverPlan } from "../vault-pki/transforms";
import {
    listForeignRoles,
    listGroupClaims,
    listMethodClaims,
    listMethods,
    readAttempt,
    type Existing,
} from "./claims";
import { listDeployedMounts } from "./deployed";
import { compareCluster, comparePeople, type Comparison } from "./overwritten";
import type { PlannedSettings } from "./planned";
import type { AccessSettings } from "./settings";

/**
 * Returns a plan whose keys are the children's suffixes.
 * @throws PortcullisError as `checkClaims` does
 * @internal
 */
export async function planTakeover(
    { kind, parent, readChildren, readResources }: Omit<Context, "tags">,
    reader: VaultReader,
    settings: AccessSettings,
    adopt: boolean,
): Promise<TakeoverPlan & Comparison<PlannedSettings>> {
    const { all, nonSecret, hasSecrets } = await resolvePlanned(settings);
    // The casts are safe: only the settings' inputs can be unknown.
    const [planned, shown] = [all as PlannedSettings, nonSecret as PlannedSettings];
    const roles = await readResources("vault:jwt/authBackendRole:AuthBackendRole");
    const children = await readChildren();
    // A role that an unfinished update has created is nobody else's.
    const created = (readAttempt(children)?.writes ?? []).flatMap((write) =>
        write.created.map(({ values }) => values),
    );
    const existing: Existing = {
        reader,
        children,
        stackRoles: [...roles.map(({ outputs }) => outputs), ...created].map(
            ({ backend, roleName }) => `auth/${String(backend)}/role/${String(roleName).toLowerCase()}`,
        ),
    };
    const methods = listMethods(planned);
    const { mount = "", groups = [] } = planned.people ?? {};
    const own = await checkClaims(parent, { kind, adopt }, [
        ...listMethodClaims(existing, methods),
        ...groups.flatMap((group, index) =>
            listGroupClaims(existing, mount, group, shown.people?.groups[index]?.name !== group.name),
        ),
    ]);
    const imports = await Promise.all(own.flatMap(({ listImports }) => listImports?.() ?? []));
    const importIds = new Map(imports.flatMap((ids) => Object.entries(ids)));
    const retained = new Set<string>();
    // `destroy` runs no program, and `pulumi state unprotect` allows it without an update. So every run looks.
    for (const method of methods) {
        const suffix = `auth-${method.mount}`;
        if (!importIds.has(suffix) && !listDeployedMounts(existing.children).includes(method.mount)) continue;
        // Roles that cannot be listed may be somebody else's.
        const others = await listForeignRoles(existing, method).catch(() => undefined);
        if (others?.length !== 0) retained.add(suffix);
    }
    const people =
        planned.people && comparePeople(planned.people, planned.address, reader.objects, hasSecrets);
    const clusters = planned.clusters.map((cluster) => compareCluster(cluster, reader.objects, hasSecrets));
    const found = { ...planned, people: people?.found, clusters: clusters.map((each) => each.found) };
    const removals = [...clusters, people].flatMap((each) => each?.removals ?? []);
    return { importIds, retained, found, removals };
}
