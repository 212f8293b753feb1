/**
 * Lists the CloudHSM emulator's guesses about undocumented behaviour, in which a real cluster may differ. Everything
 * else follows AWS's user guide for CloudHSM CLI, or output that people observed on cloudhsm-cli 5.18.
 */

/** Error messages that AWS does not document. Programs must not depend on them. */
export const REFUSAL = {
    notLoggedIn: "You must be logged in to run this command",
    alreadyLoggedIn: "Already logged in. Log out first",
    wrongLogin: "Login failed: the username, role or password is incorrect",
    locked: "Login failed: the user is locked out",
    needsMfa: "Login failed: the user has multi-factor authentication enabled",
    mfaKeysUnsupported: "This emulated cluster registers no keys for multi-factor authentication",
    notAllowed: "The role of this user does not allow this command",
    noSuchUser: "The user does not exist",
    userExists: "The user already exists",
    userLoggedIn: "The user is currently logged in",
    ownsKeys: "The user owns keys",
    tooManyUsers: "The cluster has the maximum number of users",
    noSuchKey: "The filter does not match exactly one key of this user",
    aboveQuorum: "The quorum value of the user service cannot exceed that of the quorum service",
    badUsername: "Invalid username: up to 31 letters, digits and underscores",
    badPassword: "Invalid password: 8 to 32 characters",
    passwordMismatch: "The passwords do not match",
    alreadyActivated: "The cluster is already activated",
    notActivated: "The cluster is not activated",
    quorumDisabled: "The quorum value of this service must be greater than 1 to generate a token",
    tokenExists: "A token of this user for this service is already active",
    keyServicesUnsupported: "This emulated cluster has no tokens for key services",
    badTokenFile: "Invalid token file",
    badPublicKey: "Invalid public key: PEM of an RSA key of 2048 bits is needed",
    fileError: "Unable to read or write the file",
} as const;

/**
 * The number that identifies each service (a group of admin commands) in a quorum token. The only example token in
 * AWS's guide contains 3. AWS's older command-line tool uses 3 for user management and 4 for quorum values, so the
 * emulator does too. The numbers 5 and 6 are invented.
 */
export const SERVICE_NUMBERS = { user: 3, quorum: 4, cluster: 5, registration: 6 } as const;

/** The service names in token files. AWS's guide shows the first; the other two follow its pattern. */
export const SERVICE_NAMES = {
    user: "user-management",
    quorum: "quorum-management",
    cluster: "cluster-management",
} as const;

/** How many consecutive wrong passwords lock a user out. They are counted per cluster, not per HSM. */
export const MAX_WRONG_PASSWORDS = 5;

/** The exit code of a command that fails outside interactive mode. */
export const FAILURE_EXIT_CODE = 1;

/*
 * Guesses that have no constant:
 * - Tokens for admin commands use format version 2, which the guide shows only for tokens about keys.
 * - A name has one role, as the guide's page on inconsistent users suggests. A signature without a role is an admin's.
 * - Several users may register the same key, and each user's signature counts.
 * - A locked-out user can still approve, since only the registered key is checked.
 * - A quorum value can be set back to 1, which disables the service's quorum.
 * - Adding or removing an HSM invalidates existing tokens: "Quorum Failed".
 * - If an operation fails after its approvals were verified, the token stays approved and reusable.
 * - Crypto users change their own passwords without approvals, since only admins can get "user" tokens.
 * - A registration token is valid for 600 seconds in any session of its user, and covers at most three HSMs.
 * - MFA is enabled only by an emulator option, and a user with MFA cannot log in.
 * - Removing MFA succeeds even if the user had no MFA.
 * - The guide says to raise "quorum" before "user". The other order is refused once "quorum" is above 1.
 * - AWS's appliance user counts towards the maximum of users.
 * - Locking a user out leaves their sessions open.
 * - Tokens are deleted with their session. With the option `keepsTokens`, they stay and block new tokens.
 * - While a user is logged in, only their sole session can change their password or remove their MFA.
 * - A syntax error is reported as plain text, not as JSON.
 */
