/** Reads the secrets of all accounts in a fleet, so that a missing secret is reported before any account is run. */
import { PortcullisError } from "../../provider/shared/errors";
import { mapValues } from "../../provider/shared/group-by";
import type { FleetAccount, FleetStructure, FleetValue } from "./fleet";
import { formatPath } from "./schema";
import { readFileBytes } from "../../provider/shared/input/file-text";
import { InputRefused, LIMITS } from "../../provider/shared/input/limits";
import { formatTruncatedList } from "../../provider/shared/text/shorten";
import { decodeText } from "../../provider/shared/input/encoding";
import { errorCode } from "../../provider/shared/error-code";

export interface ResolvedValue {
    readonly value: string;
    readonly secret: boolean;
}

/** An account whose secret references have been replaced by their values. Never log it. */
export interface ResolvedAccount {
    readonly name: string;
    readonly stack: string;
    readonly config: Readonly<Record<string, ResolvedValue | FleetStructure<string>>>;
    readonly environment: Readonly<Record<string, string>>;
    /** All secret values of the account, to redact from messages. */
    readonly secrets: readonly string[];
}

/**
 * Returns the accounts with their secrets read from files and from `environment`.
 * @throws PortcullisError (InvalidConfiguration) listing the secrets that cannot be read. It reveals no secret.
 */
export function resolveAccounts(
    accounts: readonly FleetAccount[],
    environment: Readonly<NodeJS.ProcessEnv>,
): readonly ResolvedAccount[] {
    const missing: { readonly path: string; readonly reason: string }[] = [];
    const resolvedAccounts = accounts.map((account): ResolvedAccount => {
        const { name, stack } = account;
        const secrets: string[] = [];
        const read = (source: FleetValue, ...path: readonly PropertyKey[]): ResolvedValue => {
            const valueOrError = resolveValue(source, environment);
            if (typeof valueOrError === "string") {
                missing.push({ path: formatPath([name, ...path]), reason: valueOrError });
                return { value: "", secret: true };
            }
            if (valueOrError.secret) secrets.push(valueOrError.value);
            return valueOrError;
        };
        const config = {
            ...mapValues(account.config, (source, key) => read(source, "config", key)),
            ...mapValues(account.structuredConfig ?? {}, (structure, key) => ({
                ...structure,
                secrets: structure.secrets.map(({ path, source }) => ({
                    path,
                    source: read(source, "config", key, ...path).value,
                })),
            })),
        };
        const variables = mapValues(
            account.environment,
            (source, key) => read(source, "environment", key).value,
        );
        return { name, stack, config, environment: variables, secrets };
    });
    const [firstMissing] = missing;
    if (firstMissing === undefined) return resolvedAccounts;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        property: firstMissing.path,
        problem: `Secrets are missing. ${formatTruncatedList(missing, ({ path, reason }) => `${path}: ${reason}`).join("\n")}`,
        remedy: "Provide them, and run the command again. Nothing has been done.",
    });
}

/** Returns the resolved value, or an error message if the secret cannot be read. */
export function resolveValue(
    value: FleetValue,
    environment: Readonly<NodeJS.ProcessEnv>,
): ResolvedValue | string {
    if (typeof value === "string") return { value, secret: false };
    const { environment: variable, file } = value;
    if (variable !== undefined) {
        const text = environment[variable] ?? "";
        return text === "" ? `The variable ${variable} is not set.` : { value: text, secret: true };
    }
    if (file === undefined) {
        return "Only a `secretRef` is given, which only the Kubernetes operator reads. Add an `environment` or a `file`.";
    }
    try {
        // Strip only the final line break: the others are part of the secret.
        const text = decodeText(readFileBytes(file, LIMITS.settings), `The file ${file}`).replace(
            /\r?\n$/,
            "",
        );
        return text === "" ? `The file ${file} is empty.` : { value: text, secret: true };
    } catch (error) {
        return error instanceof InputRefused
            ? error.problem
            : `The file ${file} cannot be read (${errorCode(error)}).`;
    }
}
