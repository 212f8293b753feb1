/** What the entry point for CloudHSM reads by itself. */
import { expect, test } from "@jest/globals";
import { readQuorumPolicy } from "../../../sdk/cloudhsm";

test("a policy that is not there is named, with what to do", () => {
    expect(() => readQuorumPolicy("nowhere/quorum.json")).toThrow(
        /^The approval policy nowhere\/quorum\.json cannot be read \(ENOENT\)\. Write it as /,
    );
});

test("an invalid policy is named", () => {
    expect(() => readQuorumPolicy("package.json")).toThrow(
        /^package\.json: This is not a valid approval policy/,
    );
});
