/** Every argument of every component either cannot widen access, or the comment on a pull request shows that it does. */
import { describe, expect, test } from "@jest/globals";
import { ARGUMENTS } from "../../../../../generated/component-arguments";
import { deploy } from "../../../../../sdk/testing";
import { expandPaths, listArgumentPaths } from "../../../../support/shared/components/argument-paths";
import { AWS_SWEEPS } from "../../../../support/shared/widening/aws";
import { KUBERNETES_SWEEPS } from "../../../../support/shared/widening/kubernetes";
import { OUTSCALE_SWEEPS } from "../../../../support/shared/widening/outscale";
import { commentOn, type Sweep } from "../../../../support/shared/widening/sweep";
import { VAULT_SWEEPS } from "../../../../support/shared/widening/vault";
import { classOf } from "../../../../unit/components/shared/declare";
import { findToken, KINDS, useGates, type Changes } from "../../../../unit/components/shared/gates/programs";

useGates();

const SWEEPS: Readonly<Record<string, Sweep>> = {
    ...AWS_SWEEPS,
    ...VAULT_SWEEPS,
    ...OUTSCALE_SWEEPS,
    ...KUBERNETES_SWEEPS,
};

test("every component and every gate is swept", () => {
    expect(Object.keys(SWEEPS).sort()).toEqual([...new Set([...Object.keys(ARGUMENTS), ...KINDS])].sort());
});

describe.each(Object.entries(SWEEPS))("%s", (kind, { base, options, widens, cannot }) => {
    const declare =
        (changes: Changes, more = {}) =>
        () => {
            const changed = typeof changes === "function" ? (changes as () => object)() : changes;
            new (classOf(kind))("gate", { ...base(), ...changed, ...more }, {});
        };

    test("has each argument accounted for, once", () => {
        const all = listArgumentPaths(kind);
        const named = expandPaths(Object.keys({ ...widens, ...cannot }).join(" "));
        const listBelow = (path: string) =>
            all.filter((each) => each.startsWith(path.slice(0, -2)) && !named.includes(each));
        expect(named.flatMap((path) => (path.endsWith(".**") ? listBelow(path) : path)).sort()).toEqual(all);
    });

    for (const [paths, [before, after, shown]] of Object.entries(widens))
        test(`shows and counts a gain through ${paths}, and none without the change`, async () => {
            const stack = await deploy(declare(before), options?.());
            // A change that replaces every way in is a lock-out too, which its author has confirmed.
            const preview = await stack
                .preview(declare(after))
                .catch((error: unknown) =>
                    stack.preview(declare(after, { allowLockout: findToken({ text: String(error) }) })),
                );
            const { heading, gains } = commentOn(preview);
            expect(gains).toContain(shown);
            expect(heading).toMatch(/\d gains?\b/);
            expect(commentOn(await stack.preview(declare(before))).visible).not.toContain("Who gets in");
        }, 60_000);
});
