/** Looks at Vault before VaultAccess writes: refuses others' objects, and imports its own that the state lacks. */
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { resolvePlanned } from "../../shared/access/planned-values";
import type { Context } from "../../shared/component";
import { warn } from "../../shared/warn";
import { checkClaims } from "../ownership/claims";
import type { VaultReader } from "../ownership/reader";
import { shouldRetain } from "../ownership/retention";
import { withTransform, type TransformOptions } from "../vault-pki/transforms";
import {
    describeMove,
    listForeignRoles,
    listGroupClaims,
    listMethodClaims,
    listMethods,
    type Existing,
} from "./claims";
import { listDeployedMounts } from "./deployed";
import type { PlannedSettings } from "./planned";
import type { AccessSettings } from "./settings";

/** Both parts name children by the suffixes of their names. */
export interface Takeover {
    readonly importIds: ReadonlyMap<string, string | undefined>;
    /** The auth methods that `destroy` must leave, because others have roles in them. */
    readonly retained: ReadonlySet<string>;
}

/**
 * @throws PortcullisError as `checkClaims` does
 * @internal
 */
export async function planTakeover(
    { kind, parent, readChildren, readResources }: Omit<Context, "tags">,
    reader: VaultReader,
    settings: AccessSettings,
    adopt: boolean,
): Promise<Takeover> {
    const { all, nonSecret } = await resolvePlanned(settings);
    // The casts are safe: only the settings' inputs can be unknown.
    const [planned, shown] = [all as PlannedSettings, nonSecret as PlannedSettings];
    const roles = await readResources("vault:jwt/authBackendRole:AuthBackendRole");
    const existing: Existing = {
        reader,
        children: await readChildren(true),
        stackRoles: roles.map(
            ({ outputs }) => `auth/${String(outputs.backend)}/role/${String(outputs.roleName).toLowerCase()}`,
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
    const report = (message: string): void => {
        warn(message, parent);
    };
    const retained = new Set<string>();
    // `destroy` runs no program, and `pulumi state unprotect` allows it without an update. So every run looks.
    for (const method of methods) {
        const suffix = `auth-${method.mount}`;
        if (!importIds.has(suffix) && !listDeployedMounts(existing.children).includes(method.mount)) continue;
        const shared = {
            what: `The auth method "${method.mount}"`,
            listForeign: () => listForeignRoles(existing, method),
            remedy: describeMove(method.mount),
        };
        if (await shouldRetain(shared, report)) retained.add(suffix);
    }
    return { importIds, retained };
}

/** Returns the options that import or retain a child, if the takeover calls for it. */
export function applyTakeover(takeover: Promise<Takeover>, suffix: string): TransformOptions {
    return withTransform(async (child) => {
        const { importIds, retained } = await takeover;
        const id = importIds.get(suffix);
        if (id === undefined && !retained.has(suffix)) return undefined;
        return replaceOptions(child, {
            ...child.opts,
            ...(id !== undefined && { import: id }),
            ...(retained.has(suffix) && { retainOnDelete: true }),
        });
    });
}
