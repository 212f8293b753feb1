/** What updates and `portcullis status` print about access keys, and what happens to those who follow it. */
import { describe, expect, test } from "@jest/globals";
import { accessKey } from "../../../../../provider/outscale/access-key/access-key";
import { removeKey } from "../../../../../provider/outscale/access-key/account-keys";
import { announceRotation } from "../../../../../provider/outscale/access-key/handover";
import { keyAudit } from "../../../../../provider/outscale/access-key/key-audit";
import { OUTSIDE, startProcess } from "../../../../support/outscale/outscale";
import { assessResources } from "../../../../support/status/assess-resources";
import { accountWithClock, dateAfter, inputs, keysOf, putKey } from "./access-key-fixture";
import { inputs as auditInputs } from "./key-audit-fixture";
import { logTo } from "../../../../support/shared/results";

const ROTATING = { userName: "ci", lifetime: "90d", overlap: "7d" };
const formatDay = (day: number): string => `${dateAfter(day).slice(0, 10)} 12:00 UTC`;
const readInUse = (text = ""): string[] => /add "(\w+)" to `inUse`/.exec(text)?.slice(1) ?? [];

async function deployKey(args: object = ROTATING) {
    const { account, at, now } = accountWithClock();
    const connect = () => startProcess(account, { now }).context;
    const created = await accessKey.create(inputs(args), connect());
    let { state } = created;
    return {
        first: created.id,
        listKeys: () => keysOf(account),
        works: (id = state.accessKeyId) =>
            account.findSecretKey(id) !== undefined &&
            account.execute("ReadAccessKeys", {}, { sourceAddress: OUTSIDE, accessKey: id }).status !== 401,
        async up(day: number, changes: object = {}) {
            at(day);
            const [wanted, lines] = [inputs({ ...args, ...changes }), new Array<string>()];
            const { changed, note } = accessKey.diff(state, wanted, now());
            if (changed.length > 0)
                state = await accessKey.update(created.id, state, wanted, {
                    ...connect(),
                    log: logTo(lines),
                });
            expect(accessKey.diff(state, wanted, now()).changed).toEqual([]);
            return { changed, preview: note, printed: lines.join("\n") };
        },
        async deleteFirstAndRefresh() {
            await removeKey(connect().client, created.id, "ci", now());
            state = (await accessKey.read(created.id, state, connect()))?.state ?? state;
        },
        status(day: number) {
            at(day);
            return assessResources([["outscale:AccessKey", "key", state]], now(), 1).expiries;
        },
    };
}

describe("a rotation", () => {
    test.each([
        ["the overlap's end", 60, {}, 67],
        ["the expiry, if that comes first", 85, {}, 90],
        ["the expiry that a shorter lifetime has moved", 60, { lifetime: "62d" }, 62],
    ])("announces %s, and the earlier key works until exactly then", async (_what, day, changes, end) => {
        const key = await deployKey();
        const { preview, printed } = await key.up(day, changes);
        const step = `Give the user "ci" the new key, from the outputs \`accessKeyId\` and \`secretKey\`. Do so by ${formatDay(end)}`;
        for (const text of [preview, printed, key.status(day)[0]?.renewal]) expect(text).toContain(step);
        expect(key.status(day)[0]).toMatchObject({
            kind: "handover",
            state: "attention",
            at: dateAfter(end),
        });
        await key.up(end - 0.001, { ...changes, overlap: "1h" });
        expect(key.works(key.first)).toBe(true);
        await key.up(end, changes);
        expect(key.works(key.first)).toBe(false);
    });

    test("needs attention until the earlier key has really ended, and is remembered until it is confirmed", async () => {
        const key = await deployKey();
        await key.up(60);
        expect(key.status(70)[0]).toMatchObject({ state: "attention", isExpired: false });
        await key.up(70);
        await key.up(71, { tag: "another" });
        const [missed] = key.status(71);
        expect(missed).toMatchObject({ kind: "handover", state: "ok", at: dateAfter(70) });
        await key.up(72, { inUse: readInUse(missed?.renewal) });
        expect(key.status(72)).toMatchObject([{ kind: "current" }]);
    });

    test.each(["a later update", "hand"])(
        "once confirmed, lists the earlier key until it is deleted by %s",
        async (way) => {
            const key = await deployKey();
            const inUse = readInUse((await key.up(60)).printed);
            expect((await key.up(61, { inUse: [key.first, "3F9A12C4"] })).changed).toEqual([]);
            await key.up(61, { inUse });
            expect(key.status(61)[0]).toMatchObject({
                kind: "replaced",
                state: "ok",
                renewal: expect.stringContaining(formatDay(67)),
            });
            expect(key.works(key.first)).toBe(true);
            await (way === "hand" ? key.deleteFirstAndRefresh() : key.up(67, { inUse }));
            expect(key.works(key.first)).toBe(false);
            expect(key.status(67)).toMatchObject([{ kind: "current" }]);
            await key.up(120, { inUse });
            expect(key.status(120)[0]?.state).toBe("attention");
        },
    );
});

describe("after 400 idle days", () => {
    test("one update replaces both keys of a rotation", async () => {
        const key = await deployKey();
        await key.up(60);
        expect(key.status(460).at(-1)?.renewal).toBe("Run `pulumi up`, and hand out the new key.");
        const { preview, printed } = await key.up(460);
        for (const text of [preview, printed]) expect(text).toContain("at once");
        expect(key.listKeys()).toMatchObject([{ id: readInUse(printed)[0] }]);
        expect(key.works()).toBe(true);
        expect(readInUse(key.status(460)[0]?.renewal)).toEqual(readInUse(printed));
    });

    test("a later date brings back a key that is not rotated", async () => {
        const key = await deployKey({ expirationDate: dateAfter(90) });
        expect(key.status(400)[0]?.renewal).toMatch(/^Set a later `expirationDate`.* works again/);
        expect(key.works()).toBe(false);
        await key.up(400, { expirationDate: dateAfter(500) });
        expect(key.works()).toBe(true);
    });

    test("Pulumi's own key in `expire` needs a new one, and then leaves the report for good", async () => {
        const { account, at, now } = accountWithClock();
        const { context } = startProcess(account, { now });
        const status = (outputs: object) =>
            assessResources([["outscale:KeyAudit", "keys", outputs]], now()).expiries;
        const { id, state } = await keyAudit.create(
            auditInputs({ expire: { [account.accessKey]: "80d" } }),
            context,
        );
        at(79);
        const next = putKey(account, { ExpirationDate: dateAfter(450) });
        at(400);
        expect(status(state)[0]?.renewal).toMatch(/a new key of the root user.* from `expire` to `remove`/);
        const client = context.client.withAccessKey({
            accessKey: next,
            secretKey: account.findSecretKey(next) ?? "",
        });
        const expire = { [next]: "80d" };
        const moved = await keyAudit.update(id, state, auditInputs({ expire, remove: [account.accessKey] }), {
            ...context,
            client,
        });
        const tidied = await keyAudit.update(id, moved, auditInputs({ expire }), { ...context, client });
        for (const outputs of [moved, tidied])
            expect(status(outputs)).toMatchObject([{ what: `the access key ${next}`, state: "ok" }]);
    });
});

test("a preview leaves no time for the hand-over if the earlier key is gone, or an older one still awaits its own", async () => {
    const { account, at, now } = accountWithClock();
    const { state } = await accessKey.create(inputs(ROTATING), startProcess(account, { now }).context);
    at(85);
    const announce = (changes: object) => announceRotation({ ...state, ...changes }, inputs(ROTATING), now());
    expect(announce({ gone: true })).toContain("at once");
    expect(announce({ previous: { accessKeyId: "OLDER", retiresAt: dateAfter(86) } })).toContain(
        `by ${formatDay(86)}`,
    );
});
