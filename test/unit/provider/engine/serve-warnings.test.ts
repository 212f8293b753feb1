/** A resource's warnings about the program are stored with its inputs, and printed when they are new. */
import { expect, test } from "@jest/globals";
import { MASKED_VALUES_INPUT, WARNINGS_INPUT } from "../../../../provider/engine/engine-names";
import { createProvider } from "../../../../provider/engine/serve";
import { readStoredWarnings } from "../../../../provider/engine/state/stored-warnings";
import { typeWith, UNKNOWN_TEXT, type Bag } from "./serve-fixture";

async function check(last: Bag, warnings: string[], given: Bag = {}) {
    const printed: string[] = [];
    const type = typeWith({ check: (inputs) => ({ inputs: inputs as Bag, failures: [], warnings }) });
    const provider = createProvider(
        type,
        () => "client",
        undefined,
        undefined,
        ({ text }) => void printed.push(text),
    );
    const { inputs } = await provider.check(last, given);
    return { inputs, printed };
}

test("a warning shows until an update has stored it, and again once it has been away", async () => {
    const first = await check({}, ["a"]);
    const second = await check(first.inputs, ["a", "b"], { size: 2 });
    const third = await check(second.inputs, ["b"]);
    const fourth = await check(third.inputs, ["a", "b"]);
    expect([first, second, third, fourth].map(({ printed }) => printed)).toEqual([["a"], ["b"], [], ["a"]]);
});

test("a warning is stored without its secrets", async () => {
    const given = { [MASKED_VALUES_INPUT]: ["hush-word"] };
    const { inputs } = await check({}, ["It is hush-word."], given);
    expect(readStoredWarnings(inputs)).toEqual(["It is [secret]."]);
    expect((await check(inputs, ["It is hush-word."], given)).printed).toEqual([]);
});

test("a preview with an unknown input leaves the warnings open, so that its saved plan holds", async () => {
    expect((await check({}, [], { size: UNKNOWN_TEXT })).inputs[WARNINGS_INPUT]).toBe(UNKNOWN_TEXT);
    expect((await check({}, [], { size: 2 })).inputs[WARNINGS_INPUT]).toBe("[]");
});
