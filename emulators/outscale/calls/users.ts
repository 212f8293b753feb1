/** Implements the OUTSCALE API calls that create, read, update and delete EIM (IAM) users. */
import { formatDate, newUserId } from "../formats";
import { parameterErrors, resourceErrors } from "../refusals";
import type { AccountState, UserRecord } from "../state/state";
import { matchesFilter, type Call } from "./call";

const NAME_PATTERN = /^[A-Za-z0-9+=,.@_-]{1,64}$/;
const PATH_PATTERN = /^\/(?:[A-Za-z0-9_/]{0,510}\/)?$/;
const EMAIL_PATTERN = /^[^\s@]+@[^\s@]+$/;

/** Larger page sizes are reduced to this. The real limit is not documented. */
const MAX_PAGE_SIZE = 1000;
const DEFAULT_PAGE_SIZE = 100;

function formatUser(user: UserRecord): Record<string, unknown> {
    return {
        UserId: user.UserId,
        UserName: user.UserName,
        Path: user.Path,
        CreationDate: formatDate(user.CreationDate),
        LastModificationDate: formatDate(user.LastModificationDate),
        ...(user.UserEmail === null ? {} : { UserEmail: user.UserEmail }),
    };
}

/** Validates a user's name, path and e-mail address. UpdateUser's parameter names have the prefix "New". */
function validateFields(prefix: "" | "New", name: string, path: string, email: string | undefined): void {
    const invalid = (field: string, reason: string) => parameterErrors.invalid(prefix + field, reason);
    if (!NAME_PATTERN.test(name))
        throw invalid("UserName", "it must have 1 to 64 letters, digits or +=,.@-_.");
    if (!PATH_PATTERN.test(path))
        throw invalid("Path", "it must start and end with / and have only letters, digits, / and _.");
    if (email !== undefined && !EMAIL_PATTERN.test(email))
        throw invalid("UserEmail", "it is not an e-mail address.");
}

function requireUnusedName(state: AccountState, name: string): void {
    if (state.users.some((user) => user.UserName === name)) throw resourceErrors.duplicateUser(name);
}

export function findUser(state: AccountState, name: string): UserRecord {
    const match = state.users.find((user) => user.UserName === name);
    if (match === undefined) throw resourceErrors.noSuchUser(name);
    return match;
}

/** Lists one page of users. FirstItem is assumed to be zero-based; OUTSCALE does not document its base. */
export const readUsers: Call<"ReadUsers"> = (state, request) => {
    const { Filters = {}, FirstItem = 0, ResultsPerPage = DEFAULT_PAGE_SIZE } = request;
    if (FirstItem < 0) throw parameterErrors.invalid("FirstItem", "it must not be negative.");
    if (ResultsPerPage < 1) throw parameterErrors.invalid("ResultsPerPage", "it must be at least 1.");
    const end = FirstItem + Math.min(ResultsPerPage, MAX_PAGE_SIZE);
    const users = state.users.filter((user) => matchesFilter(Filters.UserIds, user.UserId));
    return {
        body: {
            Users: users.slice(FirstItem, end).map(formatUser),
            HasMoreItems: users.length > end,
            MaxResultsLimit: MAX_PAGE_SIZE,
            MaxResultsTruncated: ResultsPerPage > MAX_PAGE_SIZE,
        },
    };
};

/** A new user has no permissions until PutUserPolicy grants some. */
export const createUser: Call<"CreateUser"> = (state, request, { now }) => {
    const { UserName, Path = "/", UserEmail } = request;
    validateFields("", UserName, Path, UserEmail);
    requireUnusedName(state, UserName);
    const user: UserRecord = {
        UserId: newUserId(),
        UserName,
        Path,
        UserEmail: UserEmail ?? null,
        CreationDate: now,
        LastModificationDate: now,
        Policies: [],
    };
    return { state: { ...state, users: [...state.users, user] }, body: { User: formatUser(user) } };
};

/** A renamed user keeps their access keys. */
export const updateUser: Call<"UpdateUser"> = (state, request, { now }) => {
    const existing = findUser(state, request.UserName);
    const { NewUserName = existing.UserName, NewPath = existing.Path, NewUserEmail } = request;
    validateFields("New", NewUserName, NewPath, NewUserEmail);
    if (NewUserName !== existing.UserName) requireUnusedName(state, NewUserName);
    const user: UserRecord = {
        ...existing,
        UserName: NewUserName,
        Path: NewPath,
        UserEmail: NewUserEmail ?? existing.UserEmail,
        LastModificationDate: now,
    };
    const users = state.users.map((other) => (other === existing ? user : other));
    const keys = state.keys.map((key) =>
        key.UserName === existing.UserName ? { ...key, UserName: NewUserName } : key,
    );
    return { state: { ...state, users, keys }, body: { User: formatUser(user) } };
};

/** Deletes a user and their inline policies. Linked (managed) policies would block this, but are not emulated. */
export const deleteUser: Call<"DeleteUser"> = (state, { UserName }) => {
    const user = findUser(state, UserName);
    if (state.keys.some((key) => key.UserName === UserName)) throw resourceErrors.userHasKeys(UserName);
    return { state: { ...state, users: state.users.filter((other) => other !== user) }, body: {} };
};
