/**
 * Implements the emulated CloudHSM CLI's activation, login and `user` commands.
 * An `approval` is the content of a token file that a quorum of admins has signed.
 */
import { createPublicKey, randomBytes, scryptSync, timingSafeEqual, type KeyObject } from "node:crypto";
import { verifyApprovals, isSignedBy, unexpiredTokens, type SessionUser } from "./approvals";
import { REFUSAL, MAX_WRONG_PASSWORDS } from "./undocumented";
import { refuse } from "./refusal";
import { findUser, isSameUser, type Cluster, type Role, type User } from "./state";
import { parseTokenFile } from "./tokens";

const MAX_USERS = 1_024;

/** The name and role that identify a user in a command. */
export interface UserIdentity {
    readonly username: string;
    readonly role: Role;
}

export function activateCluster(cluster: Cluster, password: string): string {
    const admin =
        cluster.users.find(({ role }) => role === "unactivated-admin") ?? refuse(REFUSAL.alreadyActivated);
    admin.password = hashPassword(password);
    admin.role = "admin";
    return "Cluster activation successful";
}

/** Checks the password and returns the user. Wrong passwords count towards locking the user out. */
export function logIn(cluster: Cluster, identity: UserIdentity, password: string): User {
    // Until the cluster is activated, its first admin has this role.
    if (cluster.users.some(({ role }) => role === "unactivated-admin")) refuse(REFUSAL.notActivated);
    const user = findUser(cluster, identity) ?? refuse(REFUSAL.wrongLogin);
    if (isLocked(user)) refuse(REFUSAL.locked);
    if (user.hasMfa === true) refuse(REFUSAL.needsMfa);
    if (!isCorrectPassword(user, password)) {
        user.wrongPasswords += 1;
        refuse(REFUSAL.wrongLogin);
    }
    user.wrongPasswords = 0;
    return user;
}

export function listUsers({ users }: Cluster): object {
    return {
        users: users.map((user) => ({
            username: user.username,
            role: user.role,
            locked: isLocked(user).toString(),
            mfa: formatStrategies(user.hasMfa === true),
            quorum: formatStrategies(user.quorumKey !== undefined),
            "cluster-coverage": "full",
        })),
    };
}

function formatStrategies(isEnabled: boolean): readonly object[] {
    return isEnabled ? [{ strategy: "token-sign", status: "enabled" }] : [];
}

export function createUser(
    cluster: Cluster,
    caller: SessionUser,
    { username: requestedName, role }: UserIdentity,
    password: string,
    approval: string | undefined,
): object {
    requireAdmin(caller);
    const username = requestedName.toLowerCase();
    const consumeToken = verifyApprovals(cluster, "user", caller, approval);
    if (!/^[a-z0-9_]{1,31}$/.test(username)) refuse(REFUSAL.badUsername);
    if (cluster.users.some((user) => user.username === username)) refuse(REFUSAL.userExists);
    if (cluster.users.length >= MAX_USERS) refuse(REFUSAL.tooManyUsers);
    cluster.users.push({ username, role, password: hashPassword(password), wrongPasswords: 0 });
    consumeToken();
    return { username, role };
}

export function deleteUser(
    cluster: Cluster,
    caller: SessionUser,
    identity: UserIdentity,
    approval: string | undefined,
): object {
    requireAdmin(caller);
    const consumeToken = verifyApprovals(cluster, "user", caller, approval);
    const user = findUser(cluster, identity) ?? refuse(REFUSAL.noSuchUser);
    if (cluster.sessions.some((session) => isSameUser(session, user))) refuse(REFUSAL.userLoggedIn);
    if ((user.keys ?? []).length > 0) refuse(REFUSAL.ownsKeys);
    cluster.users = cluster.users.filter((candidate) => candidate !== user);
    consumeToken();
    return { username: user.username, role: user.role };
}

/**
 * Changes the password and unlocks the user. With `removesMfa`, also turns off the user's MFA, because the command that
 * removes MFA sets a new password too. Either way, a user with MFA loses their quorum key.
 */
export function changePassword(
    cluster: Cluster,
    caller: SessionUser,
    identity: UserIdentity,
    password: string,
    approval: string | undefined,
    { removesMfa = false } = {},
): object {
    const isOwnPassword = isSameUser(caller, { ...identity, username: identity.username.toLowerCase() });
    if (!isOwnPassword) requireAdmin(caller);
    const consumeToken =
        // Only an admin needs the quorum's approval. Other users have no token to consume.
        caller.role === "admin" ? verifyApprovals(cluster, "user", caller, approval) : (): void => undefined;
    const user = findUser(cluster, identity) ?? refuse(REFUSAL.noSuchUser);
    const otherSessions = cluster.sessions.filter(({ id }) => id !== caller.session);
    if (otherSessions.some((session) => isSameUser(session, user))) refuse(REFUSAL.userLoggedIn);
    user.password = hashPassword(password);
    user.wrongPasswords = 0;
    if (user.hasMfa === true) user.quorumKey = undefined;
    if (removesMfa) user.hasMfa = false;
    consumeToken();
    return { username: user.username, role: user.role };
}

/** Registers the caller's quorum public key. The signed token proves that the caller has the private key. */
export function registerKey(
    cluster: Cluster,
    caller: SessionUser,
    publicKey: string,
    signedToken: string,
): object {
    const key = parseRsa2048PublicKey(publicKey) ?? refuse(REFUSAL.badPublicKey);
    const file = parseTokenFile(signedToken) ?? refuse(REFUSAL.badTokenFile);
    const [entry, ...extraEntries] = file.tokens ?? [];
    if (entry === undefined || extraEntries.length > 0) refuse(REFUSAL.badTokenFile);
    const token = unexpiredTokens(cluster).find(
        (candidate) =>
            candidate.service === "registration" &&
            isSameUser(candidate, caller) &&
            candidate.approvalData === entry.approval_data,
    );
    const data = Buffer.from(entry.approval_data, "base64");
    if (token === undefined || !isSignedBy(key, data, entry.signed)) refuse("InvalidQuorumSignature");
    const user = findUser(cluster, caller) ?? refuse(REFUSAL.noSuchUser);
    user.quorumKey = publicKey;
    cluster.tokens = cluster.tokens.filter((candidate) => candidate !== token);
    return { username: user.username, role: user.role };
}

export function requireAdmin({ role }: SessionUser): void {
    if (role !== "admin") refuse(REFUSAL.notAllowed);
}

/** Validates a new password, and returns the salt and digest to store. */
function hashPassword(password: string): NonNullable<User["password"]> {
    if (password.length < 8 || password.length > 32 || password.includes(":")) refuse(REFUSAL.badPassword);
    const salt = randomBytes(16).toString("hex");
    return { salt, digest: computeDigest(password, salt).toString("hex") };
}

function isCorrectPassword({ password: stored }: User, password: string): boolean {
    return (
        stored !== undefined &&
        timingSafeEqual(computeDigest(password, stored.salt), Buffer.from(stored.digest, "hex"))
    );
}

/** Caches digests by password and salt, because scrypt is slow and tests log in thousands of times. */
const digestCache = new Map<string, Buffer>();

function computeDigest(password: string, salt: string): Buffer {
    const key = JSON.stringify([password, salt]);
    const digest = digestCache.get(key) ?? scryptSync(password, salt, 32, { N: 4_096 });
    digestCache.set(key, digest);
    return digest;
}

function isLocked({ wrongPasswords }: User): boolean {
    return wrongPasswords >= MAX_WRONG_PASSWORDS;
}

function parseRsa2048PublicKey(pem: string): KeyObject | undefined {
    try {
        const key = createPublicKey(pem);
        const isRsa2048 =
            key.asymmetricKeyType === "rsa" && key.asymmetricKeyDetails?.modulusLength === 2_048;
        // createPublicKey also accepts a private key, which must never be sent to the HSM.
        return isRsa2048 && pem.includes("PUBLIC KEY") ? key : undefined;
    } catch {
        return undefined;
    }
}
