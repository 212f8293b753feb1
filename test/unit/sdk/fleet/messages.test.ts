/** The warnings that a fleet's report takes from the engine's messages. */
import { expect, test } from "@jest/globals";
import type { DiagnosticEvent } from "@pulumi/pulumi/automation";
import { findAccessTables, findWarnings } from "../../../../sdk/fleet/messages";
import { HANDOVER_HEADING } from "../../../../provider/shared/access/table";

const STACK = "urn:pulumi:shop::gates::pulumi:pulumi:Stack::gates-shop";
const COMPONENT = "urn:pulumi:shop::gates::portcullis:index:VaultCluster::vault";

function createEvent(severity: DiagnosticEvent["severity"], text: string, urn = ""): DiagnosticEvent {
    return { severity, message: `<{%reset%}>${text}<{%reset%}>\n`, urn, color: "raw" };
}

test("names the component or provider of each warning, and leaves out notes, repeats and the machine's setup", () => {
    const events = [
        createEvent("warning", "using pulumi-language-nodejs from $PATH at /usr/bin/pulumi-language-nodejs"),
        createEvent("warning", "This change might lock out ada.", COMPONENT),
        createEvent("warning", "This change might lock out ada.", COMPONENT),
        createEvent("warning", "Hand in the certificates.", STACK),
        createEvent("info", "Who gets in at the account: 1 unchanged", COMPONENT),
        createEvent("info", "warning: `allowLockout` does not apply."),
        createEvent("info", 'With the provider "eu":'),
        createEvent("info", "warning: Too few approvers stay."),
    ];
    expect(findWarnings(events)).toEqual([
        "vault: This change might lock out ada.",
        "Hand in the certificates.",
        "`allowLockout` does not apply.",
        'With the provider "eu": Too few approvers stay.',
    ]);
});

test.each(["", "Who gets in at the account: 1 unchanged\n"])("keeps a hand-over after %j", (table) => {
    const text = `${table}${HANDOVER_HEADING}\n  ada                   before their first call`;
    expect(findAccessTables([createEvent("info", `${text}\nSomething else`)])).toEqual([text]);
});
