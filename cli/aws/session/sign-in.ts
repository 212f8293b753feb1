/** Gets temporary AWS credentials: signs the user in, chooses the role, assumes it, and checks the session's length. */
import { isRoleArn, isSamlProviderArn } from "../../../provider/shared/iam/arn";
import { toShortLine } from "../../../provider/shared/text/one-line";
import { SignInFailed } from "../sign-in/failure";
import type { Prompter, IdentityProof } from "../sign-in/identity-provider";
import { listUserNames, parseClaims } from "../sign-in/oidc/tokens";
import { parseAssertion } from "./assertion";
import { isFresh, type Credentials } from "./credentials";
import { chooseStsEndpoint, type SignInNetwork } from "./endpoint";
import type { SessionRequest } from "./request";
import { chooseRole, noRolesError, parseRolePairs, type RolePair } from "./roles";
import { assumeRole, type AssumeRoleParams } from "./sts";
import { findClockError } from "./sts-response";
import { locatePage } from "../../../provider/shared/manual";

export interface SignInContext {
    readonly request: SessionRequest;
    /** Returns a SAML response or ID token (the "proof"). A saved one may be reused, unless `isRejected`. */
    readonly getProof: (isRejected: boolean) => Promise<IdentityProof>;
    readonly prompter: Prompter;
    readonly network: SignInNetwork;
    readonly signal: AbortSignal;
}

const DEFAULT_SECONDS = 3_600;
/** Tolerance for comparing durations: STS rounds to seconds, and its response takes time to arrive. */
const DURATION_TOLERANCE_MS = 60_000;

/** Signs in and assumes the role. If a saved sign-in is rejected, retries once with a new one. @throws SignInFailed */
export async function signInAndAssumeRole(context: SignInContext): Promise<Credentials> {
    validateArns(context.request);
    const proof = await context.getProof(false);
    try {
        return await assumeRoleWithProof(proof, context);
    } catch (error) {
        if (!(error instanceof SignInFailed && shouldSignInAgain(proof, error, context.request))) throw error;
        return assumeRoleWithProof(await context.getProof(true), context);
    }
}

function shouldSignInAgain(proof: IdentityProof, { reason }: SignInFailed, request: SessionRequest): boolean {
    if (proof.isReused !== true) return false;
    if (proof.kind === "oidc") return reason === "proof" || reason === "clock";
    // Profiles without `--user` share a sign-in, so the saved one may belong to a user who lacks this role.
    const { provider, role } = request;
    if (reason !== "role" || provider.user !== undefined || role === undefined) return false;
    const { roles, isEncrypted } = parseAssertion(proof.response);
    // An encrypted assertion hides its roles. Retry only with `--idp`, without which no role can be assumed.
    if (isEncrypted) return request.idp !== undefined;
    return !parseRolePairs(roles).some((pair) => pair.role === role);
}

/** Adds the user's name to a role error: the browser may have chosen the wrong account, and it names the session. */
function withSignedInUser(error: unknown, proof: IdentityProof, { sessionName }: SessionRequest): unknown {
    const user = proof.kind === "oidc" ? readUserName(proof.idToken) : undefined;
    if (user === undefined || !(error instanceof SignInFailed) || error.reason !== "role") return error;
    const naming =
        sessionName === undefined
            ? " The session has that name too: if the trust policy requires another, such as portcullis, set it with `--session-name`, or with `sessionName` in a CliProfile."
            : "";
    const remedy = `${error.remedy} You are signed in as ${user}: to change that, set \`--user\`, or run \`portcullis credentials forget\`.${naming}`;
    return new SignInFailed(error.reason, error.problem, remedy);
}

async function assumeRoleWithProof(
    proof: IdentityProof,
    { request, prompter, network, signal }: SignInContext,
): Promise<Credentials> {
    const { params, issued: issuedAt } = prepareCall(proof, request);
    const endpoint = chooseStsEndpoint(params.RoleArn, request.region, request.endpoint, network.sts);
    const call = { endpoint, network, signal, issued: issuedAt };
    const seconds = request.seconds ?? DEFAULT_SECONDS;
    const { credentials, serviceTime } = await assumeRole(params, seconds, call).catch((error: unknown) => {
        throw withSignedInUser(error, proof, request);
    });
    const clockError = findClockError({ serviceTime, now: new Date() });
    if (clockError !== undefined) throw clockError;
    checkSessionLength(credentials, serviceTime, request.seconds, prompter);
    return credentials;
}

/** Checks `--role` and `--idp` before the user has to enter a password. */
function validateArns({ role, idp }: SessionRequest): void {
    const invalidFlags = [
        ...(role === undefined || isRoleArn(role) ? [] : ["--role"]),
        ...(idp === undefined || isSamlProviderArn(idp) ? [] : ["--idp"]),
    ];
    if (invalidFlags.length === 0) return;
    throw new SignInFailed(
        "settings",
        `Invalid ARN in ${invalidFlags.join(" and ")}.`,
        "Use the form `arn:aws:iam::123456789012:role/deployer`, or `…:saml-provider/keycloak`.",
    );
}

/** Builds the parameters for STS, and reads when the SAML response or ID token was issued. */
function prepareCall(
    proof: IdentityProof,
    request: SessionRequest,
): { params: AssumeRoleParams; issued: Date | undefined } {
    switch (proof.kind) {
        case "saml": {
            const { roles, isEncrypted, issued } = parseAssertion(proof.response);
            const { role, idp } = isEncrypted
                ? requireRoleAndIdp(request)
                : chooseRole(requireRolePairs(roles), request);
            const params = {
                Action: "AssumeRoleWithSAML",
                RoleArn: role,
                PrincipalArn: idp,
                SAMLAssertion: proof.response,
            } as const;
            return { params, issued };
        }
        case "oidc": {
            const { role } = request;
            if (role === undefined) {
                const problem = "OpenID Connect does not say which role to assume.";
                throw new SignInFailed("settings", problem, "Set it with `--role`.");
            }
            const params = {
                Action: "AssumeRoleWithWebIdentity",
                RoleArn: role,
                RoleSessionName: request.sessionName ?? readUserName(proof.idToken) ?? "portcullis",
                WebIdentityToken: proof.idToken,
            } as const;
            return { params, issued: readIssueTime(proof.idToken) };
        }
    }
}

/** Lists the roles in a SAML response, or the role ARNs in any claim of an ID token. @throws SignInFailed */
export function listRoles(proof: IdentityProof): readonly { readonly role: string; readonly idp?: string }[] {
    if (proof.kind === "oidc") {
        const claimValues = [...parseClaims(proof.idToken).values()].flat();
        const texts = claimValues.filter((value) => typeof value === "string");
        const arns = texts.flatMap((text) => text.split(/\s*[;,]\s*(?=arn:)/)).filter(isRoleArn);
        if (arns.length > 0) return [...new Set(arns)].map((role) => ({ role }));
        throw new SignInFailed(
            "role",
            "The ID token lists no AWS roles: with OpenID Connect, only each role's trust policy says who may assume it.",
            "Ask your administrator for the roles' ARNs, or to add them to the token in a claim such as `https://aws.amazon.com/roles`.",
        );
    }
    const { roles, isEncrypted } = parseAssertion(proof.response);
    if (isEncrypted)
        throw encryptedAssertionError(
            "To see the roles, sign in to the web console through the identity provider.",
        );
    const pairs = requireRolePairs(roles);
    if (pairs.length === 0) throw noRolesError();
    return pairs;
}

function requireRoleAndIdp({ role, idp }: SessionRequest): RolePair {
    if (role !== undefined && idp !== undefined) return { role, idp };
    throw encryptedAssertionError("Set both `--role` and `--idp`.");
}

function encryptedAssertionError(remedy: string): SignInFailed {
    const problem = "The assertion is encrypted, so only AWS can read which roles it lists.";
    return new SignInFailed("role", problem, remedy);
}

/** Parses the values of the SAML role attribute. Throws if there are values, but none is a pair of ARNs. */
function requireRolePairs(roles: readonly string[]): readonly RolePair[] {
    const pairs = parseRolePairs(roles);
    if (pairs.length > 0 || roles.length === 0) return pairs;
    throw new SignInFailed(
        "role",
        `The identity provider sends "${toShortLine(roles[0] ?? "")}" in the SAML attribute Role, which is not a pair of ARNs.`,
        `Have it send "<role ARN>,<SAML provider ARN>". Keycloak sends the names of the user's roles: assign a client role with such a name, and turn off the client's full scope. See ${locatePage("docs/reference/topics/identity-providers.md")}.`,
    );
}

/** Returns the time of a JWT's `iat` claim. */
function readIssueTime(token: string): Date | undefined {
    const seconds = parseClaims(token).get("iat");
    return typeof seconds === "number" ? new Date(seconds * 1000) : undefined;
}

/** Returns the ID token's user as a valid role session name, which CloudTrail logs with every action. */
function readUserName(token: string): string | undefined {
    return listUserNames(token)
        .map((name) => name.replaceAll(/[^\w+=,.@-]+/g, "-").slice(0, 64))
        .find((name) => name.length >= 2);
}

/** Refuses a session that is too short for AWS tools, and warns about one that is shorter than requested. */
function checkSessionLength(
    credentials: Credentials,
    serviceTime: Date,
    requestedSeconds: number | undefined,
    prompter: Prompter,
): void {
    const remainingMs = credentials.expiration.getTime() - serviceTime.getTime();
    const minutes = Math.round(remainingMs / 60_000);
    if (!isFresh(credentials, serviceTime)) {
        throw new SignInFailed(
            "duration",
            `The identity provider limits the session to only ${minutes} min.`,
            "Configure longer sessions there: tools need more than 15 min.",
        );
    }
    if (requestedSeconds !== undefined && remainingMs < requestedSeconds * 1000 - DURATION_TOLERANCE_MS)
        prompter.show(`The identity provider limits this session to ${minutes} min, less than requested.`);
}
