/** Runs a real Keycloak with the tests' realm for the length of a suite. */
import type { Suite } from "mocha";
import { findKeycloak, startKeycloak, type Keycloak } from "../../../../tools/services/aws/keycloak";
import { foundOrSkip } from "../../shared/skip";
import { REALM } from "./keycloak-realm";

export const ADA = { username: "ada", password: "correct horse" };

export function useKeycloak(suite: Suite, onStart: (keycloak: Keycloak) => void): void {
    // Its start takes half a minute on two cores that have nothing else to do.
    suite.timeout(12 * 60_000);
    let keycloak: Keycloak | undefined;
    suite.beforeAll(async function () {
        const { home } = foundOrSkip(this, await findKeycloak());
        keycloak = await startKeycloak(home, REALM);
        onStart(keycloak);
    });
    suite.afterAll(async () => {
        await keycloak?.end();
    });
}
