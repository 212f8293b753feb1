/**
 * Reads an OpenID Connect client secret from a file or an environment variable. Google requires a client secret even
 * for desktop apps.
 */
import { z } from "zod";
import { readFileText } from "../../../../provider/shared/input/file-text";
import { InputRefused } from "../../../../provider/shared/input/limits";
import { tryParseJson } from "../../../../provider/shared/json";
import { adviseOnFile, errorCode } from "../../../../provider/shared/error-code";
import { SignInFailed } from "../failure";

const clientSchema = z.object({ client_id: z.string().optional(), client_secret: z.string().min(1) });
/** Google's JSON file nests the client under its application type. */
const secretFileSchema = z.union([
    z.object({ installed: clientSchema }).transform(({ installed }) => installed),
    z.object({ web: clientSchema }).transform(({ web }) => web),
    clientSchema,
]);

const FILE_REMEDY = "Use the client's JSON file from Google, or a file with only the secret in it.";

/**
 * Returns the secret from the file or the environment variable, or undefined if neither is named. Errors never quote
 * the options' values, in case the user passed the secret itself by mistake.
 */
export function readClientSecret(
    { file, variable }: Readonly<Record<"file" | "variable", string | undefined>>,
    clientId: string,
    environment: NodeJS.ProcessEnv,
): string | undefined {
    if (file !== undefined && variable !== undefined) {
        throw usageError("--client-secret-file and --client-secret-env are both set.", "Remove one of them.");
    }
    if (file !== undefined) return parseSecretFile(file, clientId);
    if (variable === undefined) return undefined;
    const secret = environment[variable]?.trim() ?? "";
    if (secret !== "") return secret;
    throw usageError(
        "The variable that --client-secret-env names is not set.",
        "Pass the variable's name to the option, and set the variable in the environment of the tool that asks for credentials.",
    );
}

function readSecretFile(path: string): string {
    try {
        return readFileText(path).trim();
    } catch (error) {
        if (error instanceof InputRefused) throw usageError(error.problem, FILE_REMEDY);
        const problem = `The file in --client-secret-file cannot be read (${errorCode(error)}).`;
        throw usageError(problem, adviseOnFile(error));
    }
}

function parseSecretFile(path: string, clientId: string): string {
    const text = readSecretFile(path);
    // A single word that does not start like JSON is the secret itself.
    if (/^[^\s{]\S*$/.test(text)) return text;
    const client = secretFileSchema.safeParse(tryParseJson(text)).data;
    if (client === undefined)
        throw usageError(`The file ${path} in --client-secret-file has no client secret.`, FILE_REMEDY);
    if ((client.client_id ?? clientId) === clientId) return client.client_secret;
    throw usageError(
        `The file ${path} in --client-secret-file is for another client.`,
        "Set --client-id to the file's `client_id`, or use this client's file.",
    );
}

function usageError(problem: string, remedy: string): SignInFailed {
    return new SignInFailed("settings", problem, remedy);
}
