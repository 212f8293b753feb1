/** The comment on a pull request shows each mistaken gain of the model-labelled cases, and none for a harmless change. */
import { beforeAll, expect, jest, test } from "@jest/globals";
import { OutscaleAccount } from "../../../../../emulators/outscale/account";
import { deploy } from "../../../../../sdk/testing";
import { useGates } from "../../../../unit/components/shared/gates/programs";
import { commentOn } from "../widening/sweep";
import { HARMLESS, WIDENING } from "./reviewed-cases";

useGates();

// `deploy` starts with an account without EIM users, so the owner of a key is created when it is first asked for.
beforeAll(() => {
    // oxlint-disable-next-line typescript/unbound-method -- it is called with its account
    const { execute } = OutscaleAccount.prototype;
    jest.spyOn(OutscaleAccount.prototype, "execute").mockImplementation(function (
        this: OutscaleAccount,
        call,
        request,
        caller,
    ) {
        if (call === "ReadAccessKeys") execute.call(this, "CreateUser", { UserName: "ci" }, caller);
        return execute.call(this, call, request, caller);
    });
});

const GAIN = /\d gains?\b/;

for (const { title, before, after, telling } of WIDENING)
    test(`widens: ${title}`, async () => {
        const stack = await deploy(before);
        const { heading, gains } = commentOn(await stack.preview(after));
        expect(gains).toMatch(telling);
        expect(heading).toMatch(GAIN);
    }, 60_000);

for (const { title, before, after } of HARMLESS)
    test(`harmless: ${title}`, async () => {
        const stack = await deploy(before);
        const standing = (await stack.preview(before)).warnings;
        const preview = await stack.preview(after);
        expect(commentOn(preview).heading).not.toMatch(GAIN);
        expect(preview.warnings.filter((warning) => !standing.includes(warning))).toEqual([]);
    }, 60_000);
