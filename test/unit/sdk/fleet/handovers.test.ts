/** A fleet's report says who must get a new certificate, and leaves out other notes. */
import { expect, test } from "@jest/globals";
import { reviewRun } from "../../../../sdk/fleet/output/messages";

test("the report has the hand-over of certificates, but no other note", () => {
    const handover = "Hand out the new certificates, from the output `certificates`, to:\n  operator";
    const events = [handover, "The program has started."].map((message, sequence) => ({
        sequence,
        timestamp: 0,
        diagnosticEvent: { severity: "info" as const, color: "never" as const, message },
    }));
    expect(reviewRun(events).tables).toEqual([handover]);
});
