/** What releases stored in buckets, tables and Vault, opened by today's code. */
import { describe, expect, test } from "@jest/globals";
import { z } from "zod";
import type { VaultServer } from "../../../provider/vault/client/client";
import { readRecord } from "../../../provider/vault/initialization/record";
import { readSharesRecord } from "../../../provider/vault/shares/record";
import { vaultInitialization } from "../../../provider/vault/initialization/initialization";
import {
    FAILED_DRILL,
    readDrills,
    PASSED_DRILL,
    receiptsSchema,
} from "../../support/shared/releases/receipts";
import { readRecordings, withRecordedDate } from "../../support/shared/releases/releases";
import { FLEET, sshTableSchema, withTable } from "../../support/shared/releases/ssh-table";
import { checkedInputs, type State } from "../../support/vault/initialization-context";

const propertiesSchema = z.record(z.string(), z.unknown());
/** `entries` is what Vault has, by path. */
const stepSchema = z.object({ state: propertiesSchema, entries: z.record(z.string(), propertiesSchema) });
const sharesSchema = z.object({
    at: z.string(),
    inputs: propertiesSchema,
    steps: z.object({ consent: stepSchema, verification: stepSchema, done: stepSchema }),
});

test.each(readRecordings("receipts.json", receiptsSchema))(
    "reads the drill receipts of $name",
    async ({ passed, failed }) => {
        const first = { ...PASSED_DRILL, result: "passed" };
        expect(await readDrills(passed)).toEqual([first]);
        expect(await readDrills(failed)).toEqual([{ ...FAILED_DRILL, result: "failed" }, first]);
    },
);

test.each(readRecordings("ssh-table.json", sshTableSchema))(
    "reads the fleet in the SSH table of $name",
    async ({ items }) => {
        expect(await withTable(items, (registry) => registry.list())).toEqual({
            fleet: FLEET,
            keys: [],
            workers: [],
        });
    },
);

describe.each(readRecordings("shares.json", sharesSchema))(
    "a change of shares by $name",
    ({ at, inputs, steps }) => {
        const preview = ({ state }: { state: object }) =>
            // The release's own `update` returned this state.
            withRecordedDate(at, () =>
                vaultInitialization.diff(state as State, checkedInputs(inputs), new Date()),
            );

        test.each(Object.entries(steps))(
            "has records that are read completely: %s",
            async (_step, { entries }) => {
                const server: VaultServer = {
                    call: (_method, path, schema) =>
                        Promise.resolve({ status: 200, data: schema.parse({ data: entries[path] }) }),
                    withRetryWindow: () => server,
                    close: () => undefined,
                };
                const session = { server, token: "opens-nothing" };
                expect({
                    "portcullis/shares": await readSharesRecord(session),
                    "portcullis/initialization": await readRecord(session),
                }).toEqual(entries);
            },
        );

        test.each(["consent", "verification"] as const)("goes on with the %s", async (step) => {
            const { changed, replaces, note } = await preview(steps[step]);
            expect(changed).not.toEqual([]);
            expect(replaces).toEqual([]);
            expect(note).toContain(`need ${step}`);
        });

        test("does not start again once it is done", async () => {
            expect(await preview(steps.done)).toEqual({ changed: [], replaces: [] });
        });
    },
);
