/** The bridge that the plugin process runs: what resources tell one another, the reader and the state. */
import { setImmediate } from "node:timers/promises";
import { beforeEach, describe, expect, test } from "@jest/globals";
import { Declarations } from "../../../../provider/engine/declarations";
import { DEPLOYING_INPUT } from "../../../../provider/engine/engine-names";
import { PartialFailure, UNKNOWN, type StorageCodec } from "../../../../provider/engine/resource";
import { createProvider } from "../../../../provider/engine/serve";
import { PROVIDER, rejection, served, typeWith, UNKNOWN_TEXT, type Bag, type Type } from "./serve-fixture";

const deploying = { [DEPLOYING_INPUT]: true };

describe("what a resource declares", () => {
    const declares = async (result: ReturnType<Type["check"]>): Promise<readonly object[]> => {
        const declared = new Declarations();
        const provider = createProvider(typeWith({ check: () => result }), () => "client", declared);
        expect((await provider.check({}, {})).inputs).toEqual({ kept: 1 });
        return declared.listInputs("test:Type");
    };

    test("is told to the others in place of its inputs, and kept in no state", async () => {
        const inputs = { kept: 1 };
        expect(await declares({ inputs, failures: [] })).toEqual([inputs]);
        expect(await declares({ inputs, failures: [], declaredInputs: { key: "K" } })).toEqual([
            { key: "K" },
        ]);
    });

    test("is told only when all of it is known", async () => {
        expect(
            await declares({ inputs: { kept: 1 }, failures: [], declaredInputs: { key: UNKNOWN } }),
        ).toEqual([]);
    });
});

describe("drift", () => {
    const asked: unknown[] = [];
    const drifting = (changed: readonly string[], drifted: readonly string[]) =>
        served({
            diff: () => ({ changed, replaces: [] }),
            drift: (id, state, inputs, { client }) => {
                asked.push([id, state, inputs, client]);
                return Promise.resolve({ changed: drifted, replaces: [] });
            },
        });
    beforeEach(() => void asked.splice(0));

    test("is asked in a deployment, and counts as a change", async () => {
        const provider = drifting([], ["rules"]);
        await provider.check({}, { a: 1, ...deploying });
        expect(await provider.diff("id", { a: 0 }, { a: 1 })).toEqual({
            changes: true,
            changed: ["rules"],
            replaces: [],
            deleteBeforeReplace: false,
        });
        expect(asked).toEqual([["id", { a: 0 }, { a: 1 }, "client"]]);
        const steady = drifting([], []);
        await steady.check({}, deploying);
        expect((await steady.diff("id", {}, {})).changes).toBe(false);
    });

    test("is asked in a preview too, but not in a refresh, nor where there is a change anyway", async () => {
        const previewed = drifting([], ["rules"]);
        expect((await previewed.diff("id", {}, {})).changes).toBe(false);
        await previewed.check({}, { a: 1 });
        expect((await previewed.diff("id", {}, { a: UNKNOWN_TEXT })).changes).toBe(false);
        expect((await previewed.diff("id", {}, {})).changes).toBe(true);
        asked.splice(0);
        const changed = drifting(["a"], []);
        await changed.check({}, deploying);
        expect((await changed.diff("id", {}, {})).changes).toBe(true);
        expect(asked).toEqual([]);
    });
});

describe("a note", () => {
    const printed: unknown[] = [];
    const type = typeWith({
        check: (inputs) => ({ inputs: inputs as Bag, failures: [], note: "Who gets in" }),
    });
    // The engine may end the run once it has the answer, so that waits for the message.
    const write = ({ text }: { text: string }) => setImmediate().then(() => printed.push(text));
    const noting = () => createProvider(type, () => "client", undefined, undefined, write);
    beforeEach(() => void printed.splice(0));

    test("is printed in a preview", async () => {
        await noting().check({}, {});
        expect(printed).toEqual(["Who gets in"]);
    });

    test("is printed in a deployment too, and what tells the two apart is no input", async () => {
        expect((await noting().check({}, { a: 1, ...deploying })).inputs).toEqual({ a: 1 });
        expect(printed).toEqual(["Who gets in"]);
    });
});

describe("storage", () => {
    /** Keeps `text` as `packed`. */
    const storage: StorageCodec = {
        pack: ({ text, ...rest }) => ({ ...rest, packed: text }),
        unpack: ({ packed, ...rest }) => (packed === undefined ? rest : { ...rest, text: packed }),
    };
    const seen: unknown[] = [];
    const provider = served({
        storage,
        check: (inputs, _now, last) => {
            seen.push(last);
            return { inputs: inputs as Bag, failures: [] };
        },
        diff: (state, inputs) => {
            seen.push(state, inputs);
            return { changed: [], replaces: [] };
        },
        create: (inputs) => Promise.resolve({ id: "id", state: { ...inputs, made: true } }),
        read: (id, state) => {
            seen.push(state);
            return Promise.resolve({ id, state });
        },
        update: (id, state, inputs) => {
            seen.push(state);
            return Promise.reject(new PartialFailure(id, inputs, new Error("later")));
        },
        delete: (_id, state) => Promise.resolve(void seen.push(state)),
    });
    const kept = { packed: "t" };
    const known = { text: "t" };
    beforeEach(() => void seen.splice(0));

    test("is how the engine has inputs and state; the functions know them as they are", async () => {
        expect((await provider.check(kept, known)).inputs).toEqual(kept);
        expect((await provider.check({}, { text: UNKNOWN_TEXT })).inputs).toEqual({ packed: UNKNOWN_TEXT });
        await provider.diff("id", kept, kept);
        expect((await provider.create(kept)).outs).toEqual({ ...kept, made: true });
        expect((await provider.read("id", kept)).props).toEqual(kept);
        await provider.delete("id", kept);
        expect(seen).toEqual([known, {}, known, known, known, known]);
    });

    test("holds also for what is kept of a step that failed", async () => {
        const failure = await rejection(provider.update("id", kept, { ...kept, __provider: PROVIDER }));
        expect(failure.properties).toEqual({ ...kept, __provider: PROVIDER });
        expect(seen).toEqual([known]);
    });
});

test("the states that were read or deleted are known to those that follow", async () => {
    const declared = new Declarations();
    const provider = createProvider(typeWith(), () => "client", declared);
    await provider.read("id", { a: 1 });
    await provider.delete("id", { a: 2, __provider: PROVIDER });
    expect(declared.listStates("test:Type")).toEqual([{ a: 1 }, { a: 2 }]);
    expect(declared.listStates("test:Other")).toEqual([]);
});
