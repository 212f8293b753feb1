/** Revokes former administrators' access when a Vault cluster is recovered or adopted, but not by accident. */
import { isSecretInput } from "../../engine/secret-inputs";
import { reviewAccess } from "../../shared/access/review";
import type { Session } from "../client/calls";
import { findLostValues } from "../client/lost-values";
import { getRoleName, buildAdministratorRole, findChangedOrRemoved, findRemoved } from "./administrators";
import {
    buildNodeRole,
    hasProperties,
    NODE_ROLE,
    readRole,
    removeRole,
    removeUndeclaredAdministrators,
} from "./configure";
import type { VaultInitializationInputs } from "./inputs";
import { NODE_POLICY } from "./policies";
import { revokeRoleTokens } from "./role-tokens";

/** Roles of the auth method `cert` by name, as the server returned them. */
type RolesByName = ReadonlyMap<string, Readonly<Record<string, unknown>>>;

/** Reads the administrator roles that differ from their declaration, and so may have let a stranger sign in. */
export async function readDriftedRoles(
    session: Session,
    { administrators }: VaultInitializationInputs,
): Promise<RolesByName> {
    const driftedRoles = new Map<string, Readonly<Record<string, unknown>>>();
    for (const admin of administrators) {
        const name = getRoleName(admin);
        const role = await readRole(session, name);
        if (role !== undefined && !hasProperties(role, buildAdministratorRole(admin)))
            driftedRoles.set(name, role);
    }
    return driftedRoles;
}

/** @throws PortcullisError `Lockout` if an adoption would remove something from a role, unless that is confirmed */
export async function assertRolesKept(session: Session, inputs: VaultInitializationInputs): Promise<void> {
    const { administrators, node, allowLockout } = inputs;
    const isSecret = isSecretInput("administrators", inputs) || isSecretInput("node", inputs);
    const compare = async (name: string, body: object = {}) =>
        findLostValues(isSecret ? "a role" : name, await readRole(session, name), body, isSecret);
    const ofAdmins = administrators.map((each) => compare(getRoleName(each), buildAdministratorRole(each)));
    const removals = await Promise.all([...ofAdmins, compare(NODE_ROLE, node && buildNodeRole(node))]);
    const change = { deployed: [], planned: [], protect: [], removals, allowLockout, now: new Date() };
    const { refusal } = reviewAccess(change);
    if (refusal !== undefined) throw refusal;
}

/**
 * Deletes the roles that the program no longer declares, and revokes the tokens of every deleted or changed role.
 * @param driftedRoles the roles that differed from their declaration before this run rewrote them
 * @param lastInputs the inputs of the last deployment, if the state has them
 */
export async function revokeFormerAccess(
    session: Session,
    inputs: VaultInitializationInputs,
    driftedRoles: RolesByName,
    lastInputs: VaultInitializationInputs | undefined,
): Promise<void> {
    const previous = lastInputs?.administrators ?? [];
    const changedOrRemoved = findChangedOrRemoved(previous, inputs.administrators);
    for (const admin of findRemoved(previous, inputs.administrators))
        await removeRole(session, getRoleName(admin));
    await revokeRoleTokens(session, [...changedOrRemoved.map(getRoleName), ...driftedRoles.keys()]);
    // Remove undeclared administrators, unless the cluster is adopted (it existed before this program managed it).
    if (!inputs.adopt) await removeUndeclaredAdministrators(session, inputs);
    // Keep the nodes' sign-in role if it is declared, or if the cluster is adopted and never declared it.
    if (inputs.node !== undefined || (inputs.adopt && lastInputs?.node === undefined)) return;
    // Remove the role only if its policy shows that this package created it.
    if (hasProperties(await readRole(session, NODE_ROLE), { token_policies: [NODE_POLICY] }))
        await removeRole(session, NODE_ROLE);
}
