/** The report as JSON: written in pieces, it is the text that it was in one. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import type { AccessReport } from "../../../../../cli/outscale/explain/report";
import { serializeReportChunks } from "../../../../../cli/outscale/access/json";

test("the pieces are what JSON.stringify gives of the whole", async () => {
    const rule = fc.record({
        id: fc.string(),
        description: fc.string({ unit: "binary" }),
        caIds: fc.array(fc.string()),
        cns: fc.constant([]),
        ipRanges: fc.constant(["192.0.2.0/24"]),
        summary: fc.string(),
        verdicts: fc.array(
            fc.record({
                identity: fc.string(),
                verdict: fc.constant("admitted" as const),
                reason: fc.constant("\n]\u2028"),
            }),
        ),
        without: fc.constant([]),
        isLast: fc.boolean(),
    });
    await fc.assert(
        fc.property(fc.array(rule, { maxLength: 3 }), fc.array(fc.string()), (rules, notes) => {
            const report: AccessReport = {
                version: 1,
                source: { kind: "state", file: "state.json", stack: null },
                at: "2026-06-15T12:00:00.000Z",
                identities: [],
                rules,
                authorities: [],
                keys: null,
                policy: null,
                notes,
            };
            expect([...serializeReportChunks(report)].join("")).toBe(`${JSON.stringify(report, null, 2)}\n`);
        }),
    );
});
