/** Secrets and missing values are found at any depth of an input, also if one output occurs many times. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { listSecretInputs, markMissingOutputs } from "../../../../../provider/engine/classes/nested-outputs";
import { NO_VALUE_MARKER } from "../../../../../provider/engine/resource";

test("an input is secret if any part is, whatever holds that part", async () => {
    class Settings {
        constructor(readonly token: unknown) {}
    }
    const [secret, plain] = [pulumi.secret("s"), pulumi.output("p")];
    const shared = { secret };
    const secrets = {
        direct: secret,
        nested: [{ plain }, { deep: [plain, secret] }],
        promised: Promise.resolve({ secret }),
        instance: new Settings(secret),
        first: [shared],
        second: [shared],
    };
    const others = { plain, list: [plain, { plain }], text: "t", nothing: null, empty: {} };
    expect(await listSecretInputs({ ...others, ...secrets })).toEqual(Object.keys(secrets));
});

test("an input that contains itself is searched once", async () => {
    const loop: unknown[] = [pulumi.secret("s")];
    loop.push(loop);
    expect(await listSecretInputs({ loop })).toEqual(["loop"]);
});

test("only an output or promise without a value gets the marker", async () => {
    const marked = markMissingOutputs([
        pulumi.output(undefined),
        { deep: Promise.resolve(null) },
        pulumi.output(0),
    ]);
    const resolved = await new Promise((resolve) => {
        pulumi.all([marked]).apply(([value]: readonly unknown[]) => {
            resolve(value);
        });
    });
    expect(resolved).toEqual([NO_VALUE_MARKER, { deep: NO_VALUE_MARKER }, 0]);
});

test("one output gives one derived output, however often it occurs", () => {
    const [one, other] = [pulumi.output("a"), pulumi.output("a")];
    const marked = markMissingOutputs([one, one, other]) as unknown[];
    expect([marked[0] === marked[1], marked[0] === marked[2]]).toEqual([true, false]);
});
