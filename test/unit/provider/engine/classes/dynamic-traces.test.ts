/** Stack traces while a resource is declared: none for bookkeeping, one where the program is at fault. */
import { afterEach, beforeAll, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { ApiAccessRule } from "../../../../../provider/outscale/classes/api-access-rule";

const LIMIT = 17;
const { stackTraceLimit, prepareStackTrace } = Error;

beforeAll(() =>
    pulumi.runtime.setMocks({
        newResource: ({ inputs }: pulumi.runtime.MockResourceArgs) => ({
            id: "aar-1",
            state: inputs as Record<string, unknown>,
        }),
        call: () => ({}),
    }),
);

afterEach(() => {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
});

function declare(name: string, opts?: pulumi.CustomResourceOptions): Promise<unknown> {
    const rule = new ApiAccessRule(name, { ipRanges: ["192.0.2.0/24"] }, opts);
    return new Promise((resolve) => rule.ruleId.apply(resolve));
}

test("the SDK gets none, so the engine prints none below a refusal, and the settings are as they were", async () => {
    const format = jest.fn(String);
    Object.assign(Error, { stackTraceLimit: LIMIT, prepareStackTrace: format });
    let seen: unknown[] = [];
    const transformation = () => {
        const limit = Error.stackTraceLimit;
        // The SDK lifts the limit for a resource's source position.
        Error.stackTraceLimit = Infinity;
        seen = [limit, new Error("Position").stack];
        Error.stackTraceLimit = limit;
        return undefined;
    };
    const declared = declare("office", { transformations: [transformation] });
    expect(seen).toEqual([0, "Error: Position"]);
    expect([Error.stackTraceLimit, Error.prepareStackTrace]).toEqual([LIMIT, format]);
    await declared;
});

test("a mistake in the program is still told with its place, and the limit is as it was", () => {
    Error.stackTraceLimit = LIMIT;
    let thrown: unknown;
    try {
        void declare("");
    } catch (error) {
        thrown = error;
    }
    expect(Error.stackTraceLimit).toBe(LIMIT);
    expect(thrown).toBeInstanceOf(Error);
    expect(String((thrown as Error).stack)).toContain("dynamic-traces.test.ts");
});
