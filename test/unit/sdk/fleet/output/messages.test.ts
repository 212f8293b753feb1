/** The tables and warnings that a fleet's report takes from the engine's messages. */
import { expect, test } from "@jest/globals";
import type { DiagnosticEvent } from "@pulumi/pulumi/automation";
import { findWarnings, reviewRun } from "../../../../../sdk/fleet/output/messages";
import { toLogEntries } from "../../../../../provider/shared/text/log-entries";

const STACK = "urn:pulumi:shop::gates::pulumi:pulumi:Stack::gates-shop";
const COMPONENT = "urn:pulumi:shop::gates::portcullis:index:VaultCluster::vault";

function createEvent(severity: DiagnosticEvent["severity"], text: string, urn = ""): DiagnosticEvent {
    return { severity, message: `<{%reset%}>${text}<{%reset%}>\n`, urn, color: "raw" };
}

test("names the component of each warning, and leaves out notes, repeats and the machine's setup", () => {
    const events = [
        createEvent("warning", "using pulumi-language-nodejs from $PATH at /usr/bin/pulumi-language-nodejs"),
        createEvent("warning", "This change might lock out ada.", COMPONENT),
        createEvent("warning", "This change might lock out ada.", COMPONENT),
        createEvent("warning", "Hand in the certificates.", STACK),
        createEvent("info", "Who gets in at the account: 1 unchanged", COMPONENT),
        createEvent("info", "warning: Only a note."),
    ];
    expect(findWarnings(events)).toEqual([
        "vault: This change might lock out ada.",
        "Hand in the certificates.",
    ]);
});

test.each([undefined, 'With the provider "eu":'])("finds a table and its account after %j", (source) => {
    const result = {
        title: "x",
        account: "account 1",
        rows: [{ sign: "+", who: "ada", how: "" }],
    } as const;
    const entries = toLogEntries([result, "A note.\n+ eve"], source);
    expect(
        reviewRun(
            entries.map(({ text }) => ({
                sequence: 0,
                timestamp: 0,
                diagnosticEvent: createEvent("info", text),
            })),
        ),
    ).toEqual({
        tables: [entries[0]?.text],
        accountLines: ["  (account 1)"],
        openings: [],
    });
});
