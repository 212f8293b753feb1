/** Defines the commands of the emulated CloudHSM CLI. Their descriptions imitate the real CLI's help. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { readFileText } from "../../provider/shared/input/file-text";
import type { SessionUser } from "./approvals";
import { REFUSAL } from "./undocumented";
import { listHsms } from "./hsms";
import * as keys from "./keys";
import * as quorum from "./quorum";
import { refuse } from "./refusal";
import { type Cluster, ADMIN_SERVICES, type AdminService, type Role } from "./state";
import { updateCluster, connect, type Connection } from "./store";
import * as users from "./users";
import type { FlagDefinitions } from "./command-line";

/** The state of one running CLI. */
export interface Client {
    /** The folder that stores the cluster. */
    readonly folder: string;
    /** Prompts on the terminal without echoing the input. */
    readonly promptPassword: (question: string) => string;
    session: { readonly connection: Connection; readonly caller: SessionUser } | undefined;
}

/** Flag values, already validated against the command's flag definitions. */
type Flags = Readonly<Record<string, string>>;

export interface Command {
    readonly description: string;
    readonly flags: FlagDefinitions;
    /** Runs the command and returns the "data" field of its JSON output. Throws a Refusal if the command fails. */
    readonly run: (client: Client, flags: Flags) => unknown;
}

const required = { isRequired: true };
const optional = { isRequired: false };
const userFlags: FlagDefinitions = {
    username: required,
    role: { isRequired: true, values: ["crypto-user", "admin"] },
};

export const COMMANDS: Readonly<Record<string, Command>> = {
    "cluster activate": {
        description: "Activate a cluster",
        flags: { password: optional },
        run: (client, flags) => {
            const password = readNewPassword(client, flags.password);
            return updateCluster(client.folder, (cluster) => users.activateCluster(cluster, password));
        },
    },
    "cluster hsm-info": {
        description: "List info about each HSM in the cluster",
        flags: {},
        run: ({ folder }) => updateCluster(folder, listHsms),
    },
    login: {
        description: "Login to your cluster",
        flags: { ...userFlags, password: optional },
        run: (client, flags) => {
            if (client.session !== undefined) refuse(REFUSAL.alreadyLoggedIn);
            const password = flags.password ?? client.promptPassword("Enter password:");
            return openSession(client, parseUser(flags), password);
        },
    },
    logout: {
        description: "Logout of your cluster",
        flags: {},
        run: (client) => {
            requireLogin(client);
            closeSession(client);
            return "Logout successful";
        },
    },
    "user list": {
        description: "List the users in your cluster",
        flags: {},
        run: ({ folder }) => updateCluster(folder, users.listUsers),
    },
    "user create": {
        description: "Create a new user",
        flags: { ...userFlags, password: optional, approval: optional },
        run: (client, flags) => {
            const caller = requireLogin(client);
            const [password, approval] = [readNewPassword(client, flags.password), readApprovalFile(flags)];
            return updateCluster(client.folder, (cluster) =>
                users.createUser(cluster, caller, parseUser(flags), password, approval),
            );
        },
    },
    "user delete": {
        description: "Delete a user",
        flags: { ...userFlags, approval: optional },
        run: (client, flags) => {
            const [caller, approval] = [requireLogin(client), readApprovalFile(flags)];
            return updateCluster(client.folder, (cluster) =>
                users.deleteUser(cluster, caller, parseUser(flags), approval),
            );
        },
    },
    "user change-password": {
        description: "Change a user's password",
        flags: { ...userFlags, password: optional, approval: optional },
        run: (client, flags) => {
            const caller = requireLogin(client);
            const [password, approval] = [readNewPassword(client, flags.password), readApprovalFile(flags)];
            return updateCluster(client.folder, (cluster) =>
                users.changePassword(cluster, caller, parseUser(flags), password, approval),
            );
        },
    },
    "user change-mfa token-sign": {
        description: "Register or Deregister a public key using token-sign mfa strategy",
        flags: {
            ...userFlags,
            "change-password": optional,
            approval: optional,
            token: optional,
            deregister: { isRequired: false, isSwitch: true },
        },
        run: (client, flags) => {
            const caller = requireLogin(client);
            if (flags.deregister === undefined) refuse(REFUSAL.mfaKeysUnsupported);
            const password = readNewPassword(client, flags["change-password"]);
            const approval = readApprovalFile(flags);
            return updateCluster(client.folder, (cluster) =>
                users.changePassword(cluster, caller, parseUser(flags), password, approval, {
                    removesMfa: true,
                }),
            );
        },
    },
    "user change-quorum token-sign register": {
        description: "Register a user for quorum authentication with a public key",
        flags: { "public-key": required, "signed-token": required },
        run: (client, flags) => {
            const caller = requireLogin(client);
            const [key, token] = [readFile(flags["public-key"]), readFile(flags["signed-token"])];
            return updateCluster(client.folder, (cluster) => users.registerKey(cluster, caller, key, token));
        },
    },
    "key generate-symmetric aes": {
        description: "Generate an AES key",
        flags: { label: required, "key-length-bytes": { isRequired: true, values: ["16", "24", "32"] } },
        run: (client, { label = "" }) =>
            updateCluster(client.folder, (cluster) => keys.createKey(cluster, requireLogin(client), label)),
    },
    "key list": {
        description: "List the keys of the current user",
        flags: {},
        run: (client) =>
            updateCluster(client.folder, (cluster) => keys.listKeys(cluster, requireLogin(client))),
    },
    "key delete": {
        description: "Delete a key in the HSM cluster",
        flags: { filter: required },
        run: (client, { filter = "" }) =>
            updateCluster(client.folder, (cluster) => keys.deleteKey(cluster, requireLogin(client), filter)),
    },
    "quorum token-sign generate": {
        description: "Generate a token",
        flags: {
            service: {
                isRequired: true,
                values: [...ADMIN_SERVICES, "registration", "key-usage", "key-management"],
            },
            token: required,
        },
        run: (client, { service, token = "" }) => {
            const caller = requireLogin(client);
            const adminService = ADMIN_SERVICES.find((name) => name === service);
            if (adminService === undefined && service !== "registration")
                refuse(REFUSAL.keyServicesUnsupported);
            const tokenFile = updateCluster(client.folder, (cluster) =>
                adminService === undefined
                    ? quorum.generateRegistrationToken(cluster, caller)
                    : quorum.generateServiceToken(cluster, caller, adminService),
            );
            return { path: writeFile(token, JSON.stringify(tokenFile, null, 2)) };
        },
    },
    "quorum token-sign list": {
        description: "List the token-sign tokens in your cluster",
        flags: {},
        run: (client) => {
            requireLogin(client);
            return updateCluster(client.folder, quorum.listTokens);
        },
    },
    "quorum token-sign list-quorum-values": {
        description: "List current quorum values",
        flags: {},
        run: ({ folder }) => updateCluster(folder, ({ quorumValues }) => quorumValues),
    },
    "quorum token-sign set-quorum-value": {
        description: "Set a quorum value",
        flags: {
            service: { isRequired: true, values: ADMIN_SERVICES },
            value: { isRequired: true, values: ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"] },
            approval: optional,
        },
        run: (client, flags) => {
            const [caller, approval] = [requireLogin(client), readApprovalFile(flags)];
            // The flag's definition allows only admin services.
            const service = flags.service as AdminService;
            return updateCluster(client.folder, (cluster) =>
                quorum.setQuorumValue(cluster, caller, service, Number(flags.value), approval),
            );
        },
    },
    "quorum token-sign delete": {
        description: "Delete one or more Quorum Tokens",
        flags: { scope: { isRequired: true, values: ["user", "all"] } },
        run: (client, { scope }) => {
            const caller = requireLogin(client);
            return updateCluster(client.folder, (cluster) => quorum.deleteTokens(cluster, caller, scope));
        },
    },
    "quorum token-sign list-timeouts": {
        description: "List timeout durations in seconds for token validity",
        flags: {},
        run: ({ folder }) => updateCluster(folder, listTimeouts),
    },
    "quorum token-sign set-timeout": {
        description: "Set the timeout duration in seconds for token validity",
        flags: { generated: { isRequired: true, values: /^\d{1,10}$/ } },
        run: (client, { generated }) => {
            users.requireAdmin(requireLogin(client));
            return updateCluster(client.folder, (cluster) => {
                cluster.tokenSeconds = Number(generated);
                return listTimeouts(cluster);
            });
        },
    },
};

/** Logs in. The session lasts until it is closed or this process exits. */
export function openSession(client: Client, user: users.UserIdentity, password: string): object {
    const connection = connect(client.folder);
    try {
        const caller = updateCluster(client.folder, (cluster) => {
            const { username, role } = users.logIn(cluster, user, password);
            cluster.sessions.push({ id: connection.id, username, role });
            return { session: connection.id, username, role };
        });
        client.session = { connection, caller };
        return { username: caller.username, role: caller.role };
    } catch (error) {
        connection.close();
        throw error;
    }
}

export function closeSession(client: Client): void {
    client.session?.connection.close();
    client.session = undefined;
}

/** Returns the lifetimes, in seconds, of a newly generated token and of an approved one. */
function listTimeouts({ tokenSeconds }: Cluster): object {
    return { generated: tokenSeconds, approved: 600 };
}

function requireLogin({ session }: Client): SessionUser {
    return session?.caller ?? refuse(REFUSAL.notLoggedIn);
}

function parseUser({ username = "", role }: Flags): users.UserIdentity {
    // The flag's definition allows only valid roles.
    return { username, role: role as Role };
}

function readNewPassword({ promptPassword }: Client, password: string | undefined): string {
    if (password !== undefined) return password;
    const entered = promptPassword("Enter password:");
    if (promptPassword("Confirm password:") !== entered) refuse(REFUSAL.passwordMismatch);
    return entered;
}

function readApprovalFile({ approval }: Flags): string | undefined {
    return approval === undefined ? undefined : readFile(approval);
}

function readFile(path = ""): string {
    try {
        return readFileText(path);
    } catch {
        return refuse(`${REFUSAL.fileError}: ${path}`);
    }
}

function writeFile(path: string, text: string): string {
    try {
        writeFileSync(path, text);
        return resolve(path);
    } catch {
        return refuse(`${REFUSAL.fileError}: ${path}`);
    }
}
