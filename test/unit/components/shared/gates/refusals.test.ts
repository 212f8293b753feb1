/** One lock-out at each gate. The variations are in test/simulated. */
import { expect, test } from "@jest/globals";
import { deploy } from "../../../../../sdk/testing";
import { declare, KINDS, REPLACEMENTS, tryChange, useGates } from "./programs";

useGates();

test.each(KINDS)("%s deploys, and refuses a lock-out", async (kind) => {
    const stack = await deploy(declare(kind));
    expect(await tryChange(stack, declare(kind, REPLACEMENTS[kind]))).toEqual({
        verdict: "refused",
        text: expect.stringContaining("would lock out"),
    });
});
