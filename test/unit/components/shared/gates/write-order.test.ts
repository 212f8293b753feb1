/** What a run does with a child whose dependency has failed, or is left out. test/e2e/shared/failed-updates has the real engine. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { checkEachWrite } from "../../../../../components/shared/access/check-writes";
import { hasLostInputs, overtaking } from "../../../../../components/shared/children/completion";
import type { GrantWrites } from "../../../../../components/shared/grants/writes";

const [known, unknown] = [pulumi.output("master"), pulumi.output(pulumi.unknown)];

test.each([
    ["no output has its input", { role: "master" }, { role: unknown }, true],
    ["an output has its input", { role: "master", name: "a" }, { role: known, name: unknown }, false],
    ["no input is known", { role: unknown, name: undefined }, { role: unknown, name: unknown }, false],
])("takes a create for failed, or for left out, if %s", async (_title, inputs, outputs, hasFailed) => {
    expect(await hasLostInputs(outputs, inputs)).toBe(hasFailed);
});

test.each([
    ["updates a grant", "main", false, true, "leaves out a new resource"],
    ["replaces a grant", "main", true, true, "leaves out a new resource"],
    ["adds a grant", "second", true, true, "written"],
    ["leaves nothing out", "main", true, false, "written"],
])("decides on a run that %s", async (_title, suffix, isCreated, isOvertaking, outcome) => {
    const type = "aws:iam/rolePolicy:RolePolicy";
    const grant = { type, suffix, name: `ssh-${suffix}`, resource: {} };
    if (isOvertaking) overtaking.add(grant.resource as never);
    const writes: Partial<GrantWrites> = { isCreated: () => isCreated };
    const last = Promise.resolve({ children: [{ type, suffix: "main" }] });
    const check = { context: { parent: {} }, writes, update: { last, release: () => undefined } };
    const table = { decideRefreshed: () => undefined, printEarly: () => undefined };
    const decision = Promise.resolve();
    checkEachWrite(check as never, decision as never, table as never);
    await decision;
    expect(await writes.beforeWrite?.(grant as never).then(() => "written", String)).toContain(outcome);
});
