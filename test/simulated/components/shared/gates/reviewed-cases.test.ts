/** The comment on a pull request shows each mistaken gain of the model-labelled cases, and is quiet for most harmless changes. */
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

/** The row has only the condition's digest, which a line below it spells out. */
const TOLD_BELOW = /IfExists/;
/** These harmless changes are not quiet. A new key is a new way in. */
const NOT_QUIET: readonly (readonly [title: RegExp, said: RegExp])[] = [
    [/SAML provider's signing key/, /1 gains access/],
    [/next year's SSH CA/, /1 gains access/],
];

for (const { title, before, after, telling } of WIDENING)
    test(`widens: ${title}`, async () => {
        const stack = await deploy(before);
        const { heading, gains, visible } = commentOn(await stack.preview(after));
        expect(TOLD_BELOW.test(title) ? visible : gains).toMatch(telling);
        expect(heading).toMatch(GAIN);
    }, 60_000);

for (const { title, before, after } of HARMLESS)
    test(`harmless: ${title}`, async () => {
        const stack = await deploy(before);
        const standing = (await stack.preview(before)).warnings;
        const preview = await stack.preview(after);
        const { heading } = commentOn(preview);
        const said = [
            ...(GAIN.test(heading) ? [heading] : []),
            ...preview.warnings.filter((warning) => !standing.includes(warning)),
        ];
        expect(said.join("\n")).toMatch(NOT_QUIET.find(([pattern]) => pattern.test(title))?.[1] ?? /^$/);
    }, 60_000);
