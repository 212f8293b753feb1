/** Records the CloudHSM CLI's output in a file for bug reports, with passwords redacted. */
import { appendFileSync } from "node:fs";
import { redactSecrets, listSecretForms } from "../../shared/text/redaction";
import { transcriptError } from "./errors";

/**
 * Appends a timestamp to the transcript file, and returns a function that appends output.
 * @param secrets the passwords to redact; the caller may add to this array later
 * @throws PortcullisError `InvalidConfiguration` if the file cannot be written
 */
export function openTranscript(path: string, secrets: readonly string[]): (output: string) => void {
    const append = (text: string): void => {
        appendFileSync(path, text, { mode: 0o600 });
    };
    try {
        append(`--- ${new Date().toISOString()}\n`);
    } catch (error) {
        throw transcriptError(path, error);
    }
    return (output) => {
        try {
            append(`${redactSecrets(output, secrets.flatMap(listSecretForms), "[password]")}\n`);
        } catch {
            // Ignore write errors such as a full disk: throwing here would leave an HSM operation half done.
        }
    };
}
