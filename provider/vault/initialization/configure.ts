/**
 * Writes a Vault cluster's policies, roles, audit devices and autopilot settings, and detects drift in them. Writes are
 * sequential, because OpenBao 2.6 can deadlock on concurrent ones.
 */
import { z } from "zod";
import { parseDuration } from "../../shared/duration";
import { get, listKeys, post, remove, type Session } from "../client/calls";
import { buildAdministratorRole, ROLE_PREFIX, getRoleName, type Administrator } from "./administrators";
import { DEFAULT_THRESHOLD, LOWEST_MIN_QUORUM } from "./autopilot";
import { anySchema } from "../client/client";
import type { VaultInitializationInputs } from "./inputs";
import { ADMINISTRATOR_POLICY, NODE_POLICY, POLICIES, TOKEN_SECONDS } from "./policies";
import { mountUnlessInUse, readRecord } from "./record";
import { revokeRoleTokens } from "./role-tokens";

type JsonObject = Readonly<Record<string, unknown>>;

/** The role under which nodes sign in with their server certificate. */
export const NODE_ROLE = "node";

/** Writes the minimum that administrators need to sign in. This step requires a root token. */
export async function enableAdministratorLogin(
    rootSession: Session,
    inputs: VaultInitializationInputs,
): Promise<void> {
    await ensureCertAuthMethod(rootSession);
    await writePolicy(rootSession, ADMINISTRATOR_POLICY);
    for (const administrator of inputs.administrators) await writeAdministrator(rootSession, administrator);
}

/** Writes the complete configuration. With an administrator's session, success also proves their permissions. */
export async function configureCluster(session: Session, inputs: VaultInitializationInputs): Promise<void> {
    await writeAuditDevices(session, inputs);
    await ensureCertAuthMethod(session);
    for (const name of Object.keys(POLICIES)) await writePolicy(session, name);
    for (const administrator of inputs.administrators) await writeAdministrator(session, administrator);
    if (inputs.node !== undefined) await writeRole(session, NODE_ROLE, buildNodeRole(inputs.node));
    await post(session, AUTOPILOT_PATH, buildAutopilotBody(inputs));
}

export async function writeAdministrator(session: Session, administrator: Administrator): Promise<void> {
    await writeRole(session, getRoleName(administrator), buildAdministratorRole(administrator));
}

/**
 * Deletes the administrator roles that the program does not declare, and revokes their tokens. An interrupted run may
 * have created a role that was later removed from the program.
 */
export async function removeUndeclaredAdministrators(
    session: Session,
    { administrators }: VaultInitializationInputs,
): Promise<void> {
    const undeclared = await listUndeclaredRoles(session, administrators);
    for (const name of undeclared) await removeRole(session, name);
    await revokeRoleTokens(session, undeclared);
}

export async function listUndeclaredRoles(
    session: Session,
    administrators: readonly Administrator[],
): Promise<readonly string[]> {
    const keys = await listKeys(session.server, "auth/cert/certs", session.token);
    const declared = administrators.map(getRoleName);
    return keys.filter((name) => name.startsWith(ROLE_PREFIX) && !declared.includes(name));
}

export async function removeRole(session: Session, name: string): Promise<void> {
    await remove(session, `auth/cert/certs/${name}`, { acceptStatuses: [404] });
}

/** The name under which `detectDrift` reports administrator roles that the program does not declare. */
export const UNDECLARED_ADMINISTRATORS = "undeclaredAdministrators";

/**
 * Lists the parts of the cluster's configuration that differ from the inputs. With `adopt` (the cluster was initialized
 * elsewhere), undeclared administrators are ignored. The entry "rootToken" means that a run was interrupted before it
 * revoked its root token.
 */
export async function detectDrift(
    session: Session,
    inputs: VaultInitializationInputs,
): Promise<readonly string[]> {
    const drifted: string[] = [];
    const autopilot = await read(session, AUTOPILOT_PATH);
    if (!hasProperties(autopilot, buildAutopilotBody(inputs))) drifted.push("autopilot");
    for (const [name, policy] of Object.entries(POLICIES))
        if (!hasProperties(await read(session, `sys/policies/acl/${name}`), { policy })) {
            drifted.push("policies");
            break;
        }
    for (const admin of inputs.administrators)
        if (!hasProperties(await readRole(session, getRoleName(admin)), buildAdministratorRole(admin))) {
            drifted.push("administrators");
            break;
        }
    const { node } = inputs;
    if (node !== undefined && !hasProperties(await readRole(session, NODE_ROLE), buildNodeRole(node)))
        drifted.push("node");
    if ((await findMissingAuditDevices(session, inputs)).length > 0) drifted.push("auditDevices");
    if (!inputs.adopt && (await listUndeclaredRoles(session, inputs.administrators)).length > 0)
        drifted.push(UNDECLARED_ADMINISTRATORS);
    if ((await readRecord(session))?.rootAccessor !== undefined) drifted.push("rootToken");
    return drifted;
}

/** Builds the nodes' `cert` role. Reading the role from the server returns the same properties. */
export function buildNodeRole(node: NonNullable<VaultInitializationInputs["node"]>): JsonObject {
    return {
        certificate: node.authorityPem,
        allowed_dns_sans: [...node.dnsNames],
        display_name: NODE_ROLE,
        token_policies: [NODE_POLICY],
        token_no_default_policy: true,
        // Batch tokens store no lease, which matters because a node signs in repeatedly for its whole life.
        token_type: "batch",
        token_ttl: TOKEN_SECONDS.node,
    };
}

export function buildAutopilotBody({
    nodes,
    autopilot,
}: Pick<VaultInitializationInputs, "nodes" | "autopilot">): JsonObject {
    const { deadServerLastContactThreshold: threshold = DEFAULT_THRESHOLD, minQuorum } = autopilot;
    const isSingleNode = nodes < LOWEST_MIN_QUORUM;
    return {
        cleanup_dead_servers: !isSingleNode,
        dead_server_last_contact_threshold: formatGoDuration(threshold),
        min_quorum: isSingleNode ? 0 : (minQuorum ?? LOWEST_MIN_QUORUM),
        server_stabilization_time: "10s",
    };
}

/** Formats a duration as the server returns it: "5m" becomes "5m0s", and "90s" becomes "1m30s". */
export function formatGoDuration(text: string): string {
    const seconds = parseDuration(text) / 1_000;
    const [hours, minutes] = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60];
    const parts = [hours > 0 ? `${hours}h` : "", hours > 0 || minutes > 0 ? `${minutes}m` : ""];
    return `${parts.join("")}${seconds % 60}s`;
}

/** Checks that `actual` has every property of `expected`. A missing value equals an empty list. */
export function hasProperties(actual: JsonObject | undefined, expected: JsonObject): boolean {
    if (actual === undefined) return false;
    return Object.entries(expected).every(
        ([key, value]) => JSON.stringify(normalise(actual[key])) === JSON.stringify(normalise(value)),
    );
}

function normalise(value: unknown): unknown {
    if (typeof value === "string") return value.trim();
    return Array.isArray(value) && value.length === 0 ? null : (value ?? null);
}

const AUTOPILOT_PATH = "sys/storage/raft/autopilot/configuration";
const dataSchema = z.object({ data: z.record(z.string(), z.unknown()).nullish() });

export async function read(session: Session, path: string): Promise<JsonObject | undefined> {
    const response = await get(session, path, anySchema, { acceptStatuses: [404] });
    return dataSchema.safeParse(response).data?.data ?? undefined;
}

async function writePolicy(session: Session, name: string): Promise<void> {
    await post(session, `sys/policies/acl/${name}`, { policy: POLICIES[name] });
}

export function readRole(session: Session, name: string): Promise<JsonObject | undefined> {
    return read(session, `auth/cert/certs/${name}`);
}

export async function writeRole(session: Session, name: string, body: object): Promise<void> {
    // Retry a 404, because a newly enabled `cert` auth method takes a moment to reach every node.
    await post(session, `auth/cert/certs/${name}`, body, { retryStatuses: [404] });
}

async function ensureCertAuthMethod(session: Session): Promise<void> {
    const description = "pulumi-portcullis: administrators and nodes";
    await mountUnlessInUse(session, "sys/auth/cert", { type: "cert", description });
}

async function findMissingAuditDevices(
    session: Session,
    { auditDevices = [] }: VaultInitializationInputs,
): Promise<NonNullable<VaultInitializationInputs["auditDevices"]>> {
    if (auditDevices.length === 0) return [];
    const enabled = (await read(session, "sys/audit")) ?? {};
    return auditDevices.filter(({ path }) => !Object.hasOwn(enabled, `${path}/`));
}

export async function writeAuditDevices(session: Session, inputs: VaultInitializationInputs): Promise<void> {
    for (const { path, type, options } of await findMissingAuditDevices(session, inputs))
        await post(session, `sys/audit/${path}`, { type, options });
}
