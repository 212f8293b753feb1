/** Reads the confirmations that a refused change of certificates asks for. */
import assert from "node:assert/strict";

/** Returns each value for `allowOutage` once. Fails if the output names none. */
export function readOutageTokens(output: string): string[] {
    return [
        ...new Set(
            output.match(/(?<=add ")[^"]+(?=" to `(authority\.)?allowOutage`)/g) ?? assert.fail(output),
        ),
    ];
}
