/** examples/vault as each release had it, deployed by today's code under mocks. That of 0.3.0 wires the parts by hand. */
import { afterEach, expect, jest, test } from "@jest/globals";
import { readRecordings, withRecordedDate } from "../../support/shared/releases/releases";
import { deployVaultExample, vaultExampleSchema } from "../../support/shared/releases/vault-example";

const LIMIT = 120_000;

afterEach(() => void jest.restoreAllMocks());

test.each(readRecordings("vault-example.json", vaultExampleSchema))(
    "the Vault example of $name deploys, and declares everything that it did then",
    async ({ name, folder, at, declared: released, ...inputs }) => {
        for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
        const { declared } = await withRecordedDate(at, () => deployVaultExample({ name, folder }, inputs));
        expect(released.length).toBeGreaterThan(100);
        expect(released.filter((each) => !declared.has(each) && !declared.has(`was ${each}`))).toEqual([]);
    },
    LIMIT,
);
