/** Keeps VaultInitialization from writing over roles, policies and mounts that others made under its names. */
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import { formatTruncatedList } from "../../shared/text/shorten";
import { getRoleName } from "../initialization/administrators";
import { hasProperties, listUndeclaredRoles, NODE_ROLE, read, readRole } from "../initialization/configure";
import type { VaultInitializationInputs } from "../initialization/inputs";
import { ADMINISTRATOR_POLICY, NODE_POLICY, POLICIES, RECORD_MOUNT } from "../initialization/policies";
import { RECORD_DESCRIPTION } from "../initialization/record";
import type { Session } from "./calls";

const roleSchema = z.object({ token_policies: z.array(z.string()).catch([]) });
const mountSchema = z.object({ type: z.string(), description: z.string() }).optional();

/**
 * Checks a cluster that this package has never configured.
 * @throws PortcullisError `AmbiguousMatch`, which names every object that is in the way
 */
export async function assertNamesFree(session: Session, inputs: VaultInitializationInputs): Promise<void> {
    const conflicts: string[] = [];
    const engine = mountSchema.parse((await read(session, "sys/mounts"))?.[`${RECORD_MOUNT}/`]);
    if (engine !== undefined && engine.description !== RECORD_DESCRIPTION)
        conflicts.push(`The secrets engine "${RECORD_MOUNT}". Move it with \`bao secrets move\`.`);
    for (const [name, policy] of Object.entries(POLICIES)) {
        const existing = await read(session, `sys/policies/acl/${name}`);
        if (existing !== undefined && !hasProperties(existing, { policy }))
            conflicts.push(`The policy "${name}". Give its users a copy under another name, and delete it.`);
    }
    const method = mountSchema.parse((await read(session, "sys/auth"))?.["cert/"]);
    if (method !== undefined && method.type !== "cert")
        conflicts.push(`The auth method "cert", of type "${method.type}". Move it with \`bao auth move\`.`);
    else {
        // Once `adopt` is removed, an update deletes the undeclared roles that are named like administrators.
        const undeclared = await listUndeclaredRoles(session, inputs.administrators);
        conflicts.push(...(await findForeignRoles(session, [...listRoleNames(inputs), ...undeclared])));
    }
    throwIfAny(inputs.address, conflicts);
}

/** @throws PortcullisError `AmbiguousMatch` if a role that `last` did not declare exists, and is somebody else's */
export async function assertNewRolesFree(
    session: Session,
    inputs: VaultInitializationInputs,
    last: VaultInitializationInputs,
): Promise<void> {
    const added = listRoleNames(inputs).filter((name) => !listRoleNames(last).includes(name));
    throwIfAny(inputs.address, await findForeignRoles(session, added));
}

export function listRoleNames({ administrators, node }: VaultInitializationInputs): readonly string[] {
    return [...administrators.map(getRoleName), ...(node === undefined ? [] : [NODE_ROLE])];
}

/** A role is this package's if it grants this package's policy. */
async function findForeignRoles(session: Session, names: readonly string[]): Promise<readonly string[]> {
    const conflicts: string[] = [];
    for (const name of names) {
        const role = roleSchema.optional().parse(await readRole(session, name));
        const policy = name === NODE_ROLE ? NODE_POLICY : ADMINISTRATOR_POLICY;
        if (role !== undefined && !role.token_policies.includes(policy))
            conflicts.push(
                `The role "auth/cert/certs/${name}". Copy it to another name and delete it, or let this stack take it over by adding "${policy}" to its policies.`,
            );
    }
    return conflicts;
}

function throwIfAny(address: string, conflicts: readonly string[]): void {
    if (conflicts.length === 0) return;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        problem: `The cluster at ${address} already has other objects under names that VaultInitialization needs:\n${formatTruncatedList(conflicts, (line) => `- ${line}`).join("\n")}\nNone of these was changed.`,
        remedy: "Free the names, and run again. If you administer this Vault yourself, leave out VaultInitialization: the other components do not need it.",
    });
}
