/** `portcullis status` lists every OUTSCALE access key that works and that the state knows, and AccountMfa warns truly. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { assessStack } from "../../../../cli/status/assess";
import type { StackReport } from "../../../../cli/status/report";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import { keyAudit } from "../../../../provider/outscale/access-key/key-audit";
import { AccountMfa, outscale, type AccountMfaArgs } from "../../../../sdk";
import { ACCOUNT } from "../../../support/outscale/account-program";
import { NOW, OUTSIDE, rejection, startProcess } from "../../../support/outscale/outscale";
import { assessResources, type Stored } from "../../../support/status/assess-resources";
import { SimulatedStack } from "../../../support/years/simulated-stack";
import { accountWithClock, dateAfter, putKey } from "../../provider/outscale/access-key/access-key-fixture";
import { create, inputs } from "../../provider/outscale/access-key/key-audit-fixture";

const listRows = ({ gates }: StackReport): string[] =>
    gates.flatMap(({ id, entries }) =>
        id === "keys" ? entries.map(({ who, how }) => `${who}: ${how}`) : [],
    );
const listKeys = (...stored: Stored[]): string[] => listRows(assessResources(stored, NOW));
const key = (outputs: object): Stored => [
    "outscale:AccessKey",
    "ci",
    { accessKeyId: "NEW", state: "ACTIVE", ...outputs },
];
const audit = (state: unknown): Stored => ["outscale:KeyAudit", "audit", state];

describe("a declared key", () => {
    const previous = { accessKeyId: "OLD", retiresAt: dateAfter(-1), expirationDate: dateAfter(5) };
    const earlier = expect.stringMatching(/^ci \(OLD\): with an earlier key of the EIM user ci/);
    const current = expect.stringMatching(/^ci \(NEW\): with a key of the EIM user ci, which never expires/);

    test.each([
        ["without a date", {}, [current]],
        ["with its previous key", { previous }, [current, earlier]],
        ["that is inactive", { state: "INACTIVE", previous }, [earlier]],
        ["that is gone", { gone: true, previous }, [earlier]],
        ["that has expired", { expirationDate: dateAfter(-1) }, []],
    ])("%s", (_title, outputs, rows) => {
        expect(listKeys(key({ userName: "ci", ...outputs }))).toEqual(rows);
    });

    test("does not make up for rules that admit nobody", () => {
        const rule = { ruleId: "aar-1", caIds: [], cns: [], ipRanges: [] };
        const { findings } = assessResources([key({}), ["outscale:ApiAccessRule", "rule", rule]], NOW);
        expect(findings).toMatchObject([{ text: "Nobody has access to the OUTSCALE account." }]);
    });
});

describe("an audited key", () => {
    const has = (state: unknown, id: string): boolean => listKeys(audit(state)).join().includes(id);

    test("is listed until a refresh finds it gone, and so is a new one that never expires", async () => {
        const { account } = accountWithClock();
        const first = putKey(account);
        const { id, state } = await create(account);
        expect(listKeys(audit(state))).toContainEqual(
            expect.stringContaining(
                `${first}: with a key of the root user, which never expires, as last audited`,
            ),
        );
        account.execute("DeleteAccessKey", { AccessKeyId: first }, { sourceAddress: OUTSIDE });
        const second = putKey(account);
        const refreshed = await keyAudit.read(id, state, startProcess(account).context);
        expect([first, second].map((each) => has(refreshed?.state, each))).toEqual([false, true]);
    });

    test("is listed if its removal failed, and does not return when it leaves `remove`", async () => {
        const { account } = accountWithClock();
        const leaver = putKey(account);
        const { id, state } = await create(account);
        const update = (given: object, failing = "") =>
            keyAudit.update(
                id,
                state,
                inputs(given),
                startProcess(account, { mishap: (call) => (call === failing ? "denied" : undefined) })
                    .context,
            );
        const failure = await rejection(update({ remove: [leaver] }, "UpdateAccessKey"));
        expect(has(Reflect.get(failure, "state"), leaver)).toBe(true);
        expect(has(await update({ remove: [leaver] }), leaver)).toBe(false);
        expect(has(await update({}), leaver)).toBe(false);
    });

    test("is left to its own resource once that no longer triggers the audit", async () => {
        const { account } = accountWithClock();
        const own = putKey(account);
        const { id, state } = await create(account, { triggers: [own] });
        const next = await keyAudit.update(id, state, inputs(), startProcess(account).context);
        expect([has(state, own), has(next, own)]).toEqual([true, false]);
    });
});

describe("the keys of an AccountMfa", () => {
    const stack = new SimulatedStack({ skipPreview: true });
    let [before, adoptId] = ["", ""];
    let printed: readonly string[] = [];
    const program = (accessKeys: NonNullable<AccountMfaArgs["accessKeys"]>) => () => ({
        urn: new AccountMfa("account", { ...ACCOUNT, accessKeys }).urn,
    });

    interface Exported {
        readonly deployment: { resources: { readonly urn: string; delete?: true }[] };
    }
    const parse = (text: string): Exported => JSON.parse(text) as Exported;
    const assess = (state: Exported): StackReport =>
        assessStack(parseStateDetails(JSON.stringify(state), "the export"), { now: NOW, until: NOW });
    const DATED = { expirationDate: "2099-01-01" };
    const isKey =
        (label: string) =>
        ({ urn }: { urn: string }) =>
            urn.endsWith(`-key-${label}`);

    beforeAll(async () => {
        await stack.up(() => ({ id: new outscale.AccessKey("hand", DATED, { retainOnDelete: true }).id }));
        adoptId = String(stack.outputs.id);
        await stack.up(
            program({ kept: DATED, made: DATED, off: DATED, adopted: { adoptId, lifetime: "90d" } }),
        );
        before = stack.export();
        const next = program({ kept: DATED, off: { ...DATED, state: "INACTIVE" } });
        ({ printed } = await stack.up(next));
    });

    test("stop working, even if they were adopted, without a warning", () => {
        const keys = stack.state.accounts.get("")?.keys ?? [];
        expect(keys.filter(({ State }) => State === "ACTIVE")).toHaveLength(2);
        expect(keys.find(({ AccessKeyId }) => AccessKeyId === adoptId)?.State).toBe("INACTIVE");
        expect(printed.join("\n")).not.toContain("warning: ");
    });

    test("need no attention after a finished update", () => {
        expect([before, stack.export()].flatMap((text) => assess(parse(text)).findings)).toEqual([]);
        expect(listRows(stack.status().report)).toEqual([expect.stringMatching(/^kept /)]);
    });

    test.each([
        ["made", {}],
        ["kept", { delete: true } as const],
    ])("are unfinished while Pulumi has yet to delete %s", (label, mark) => {
        const state = parse(stack.export());
        const left = parse(before).deployment.resources.filter(isKey(label));
        state.deployment.resources.push(...left.map((resource) => ({ ...resource, ...mark })));
        const report = assess(state);
        expect(report.findings).toMatchObject([
            { state: "attention", text: expect.stringMatching(`unfinished.*: ${label}\\.`) },
        ]);
        expect(listRows(report)).toContainEqual(expect.stringMatching(`^${label} `));
    });

    test("need attention if a refresh has dropped one", () => {
        const { resources } = parse(stack.export()).deployment;
        const { findings } = assess({
            deployment: { resources: resources.filter((each) => !isKey("kept")(each)) },
        });
        expect(findings).toMatchObject([{ state: "attention", text: expect.stringContaining(": kept.") }]);
    });
});
