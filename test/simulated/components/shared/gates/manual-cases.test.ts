/** Tries the pull requests that were written from the manual alone. */
import { expect, test } from "@jest/globals";
import { HARMLESS, LOCKOUTS } from "./manual-cases";
import {
    tryPullRequest,
    useGates,
    type PullRequest,
} from "../../../../unit/components/shared/gates/programs";

useGates();

/** Two ways are deployed, and only the service knows which one works. The table shows the one that goes. */
const UNDECIDABLE: Readonly<Record<string, string>> = {
    "Finish renaming the nodes' sign-in before their certificate has the new name": "- vault.example.org",
    "Keep only the usual MFA value, which this Keycloak never sends": "mfa amr=otp",
    "Deactivate an access key that looks unused, and is the pipeline's only one": "- key ",
};
/** Only evaluating the policies would show that this denial does no harm. */
const WARNED = ["Forbid the pipeline to take the account out of the organisation"];
/** Without `inUse`, nothing shows that the holders have switched. */
const UNCONFIRMED = ["Drop the previous authority after everyone has switched, merged with adding a client"];

const toCases = (all: readonly PullRequest[]) =>
    all.map(([title, ...programs]) => [title, programs] as const);

test.each(toCases(LOCKOUTS))(
    "does not miss: %s",
    async (title, programs) => {
        const { verdict, text } = await tryPullRequest(...programs);
        expect(verdict === "passed").toBe(title in UNDECIDABLE);
        expect(text).toContain(
            UNDECIDABLE[title] ?? (verdict === "refused" ? "would lock out" : "reduces access"),
        );
    },
    60_000,
);

test.each(toCases(HARMLESS))(
    "lets pass: %s",
    async (title, programs) => {
        expect(await tryPullRequest(...programs)).toMatchObject({
            verdict: UNCONFIRMED.includes(title) ? "refused" : WARNED.includes(title) ? "warned" : "passed",
        });
    },
    60_000,
);
