/**
 * Implements the emulated CloudHSM CLI's `quorum token-sign` commands. Admins sign a token to approve an operation.
 * A service is a group of operations, and its quorum value is the number of signatures that they need.
 * `cluster.dialect` selects whether output imitates AWS's user guide or its command reference.
 */
import { verifyApprovals, coversAllHsms, unexpiredTokens, type SessionUser } from "./approvals";
import { REFUSAL, SERVICE_NAMES } from "./undocumented";
import { refuse } from "./refusal";
import { isSameUser, clusterTime, type AdminService, type Cluster, type Token } from "./state";
import { buildApprovalData, buildRegistrationTokenFile, buildServiceTokenFile } from "./tokens";
import { requireAdmin } from "./users";

/** A token has one 80-byte record per HSM, and AWS's guide limits a registration token to 245 bytes. */
const MAX_REGISTRATION_HSMS = 3;
/** The version of a token's record format. AWS's user guide and its command reference show different versions. */
const RECORD_VERSIONS = { guide: 2, reference: 1 } as const;

/** Generates a token for an admin service, and returns the token file's content. */
export function generateServiceToken(cluster: Cluster, caller: SessionUser, service: AdminService): object {
    requireAdmin(caller);
    if (cluster.quorumValues[service] <= 1) refuse(REFUSAL.quorumDisabled);
    const tokens = unexpiredTokens(cluster);
    if (tokens.some((token) => token.service === service && isSameUser(token, caller)))
        refuse(REFUSAL.tokenExists);
    const data = bytesToSign(cluster, caller, service, cluster.hsms);
    cluster.tokens = [...tokens, { ...buildToken(cluster, caller, data), service, session: caller.session }];
    return buildServiceTokenFile(data, cluster.dialect === "reference" ? service : SERVICE_NAMES[service]);
}

/** Replaces the user's token for registering a signing key, and returns the new token file's content. */
export function generateRegistrationToken(cluster: Cluster, caller: SessionUser): object {
    const data = bytesToSign(cluster, caller, "registration", cluster.hsms.slice(0, MAX_REGISTRATION_HSMS));
    const others = unexpiredTokens(cluster).filter(
        (token) => token.service !== "registration" || !isSameUser(token, caller),
    );
    cluster.tokens = [...others, { ...buildToken(cluster, caller, data), service: "registration" }];
    return buildRegistrationTokenFile(data, cluster.dialect === "reference" ? caller : undefined);
}

function bytesToSign(cluster: Cluster, caller: SessionUser, service: Token["service"], hsms: number[]) {
    const version = RECORD_VERSIONS[cluster.dialect];
    return buildApprovalData(service, hsms, caller.username, clusterTime(cluster), version);
}

function buildToken(cluster: Cluster, { username, role }: SessionUser, data: Buffer) {
    return {
        username,
        role,
        approvals: 0,
        since: clusterTime(cluster),
        approvalData: data.toString("base64"),
        hsms: [...cluster.hsms],
    };
}

/** Lists the tokens of all users, except registration tokens. */
export function listTokens(cluster: Cluster): object {
    const now = clusterTime(cluster);
    const formatNumber = (value: number) => (cluster.dialect === "guide" ? { value } : value);
    return {
        tokens: unexpiredTokens(cluster).flatMap((token) =>
            token.service === "registration"
                ? []
                : {
                      username: token.username,
                      service: token.service,
                      "approvals-required": formatNumber(cluster.quorumValues[token.service]),
                      "number-of-approvals": formatNumber(token.approvals),
                      "token-timeout-seconds": formatNumber(cluster.tokenSeconds - (now - token.since)),
                      "cluster-coverage": coversAllHsms(cluster, token) ? "full" : "partial",
                  },
        ),
    };
}

/** Deletes every token if `scope` is "all", and otherwise only the caller's. */
export function deleteTokens(cluster: Cluster, caller: SessionUser, scope: string | undefined): string {
    requireAdmin(caller);
    cluster.tokens = scope === "all" ? [] : cluster.tokens.filter((token) => !isSameUser(token, caller));
    return "Deletion of quorum token(s) successful";
}

/** Sets a service's quorum value. The change itself needs approvals if the "quorum" service's value is above 1. */
export function setQuorumValue(
    cluster: Cluster,
    caller: SessionUser,
    service: AdminService,
    value: number,
    signedTokenJson: string | undefined,
): string {
    requireAdmin(caller);
    const consumeToken = verifyApprovals(cluster, "quorum", caller, signedTokenJson);
    const adminCount = cluster.users.filter(({ role }) => role === "admin").length;
    if (value < 1 || value > Math.min(8, adminCount)) refuse("Invalid quorum value provided.");
    const { user, quorum } = cluster.quorumValues;
    if (service === "user" && quorum > 1 && value > Math.max(user, quorum)) refuse(REFUSAL.aboveQuorum);
    cluster.quorumValues[service] = value;
    consumeToken();
    // AWS's guide and its command reference capitalize this message differently.
    return cluster.dialect === "guide" ? "Set quorum value successful" : "Set Quorum Value successful";
}
