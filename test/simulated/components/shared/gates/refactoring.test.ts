/** For every gate: no refactoring changes a verdict, and a refactoring alone changes only what quotes the component's name. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { GATE_TYPES } from "../../../../../provider/catalogue";
import { deploy } from "../../../../../sdk/testing";
import { withAdvice } from "../../../../support/shared/advice";
import {
    createPlace,
    enterPlace,
    refactor,
    REFACTORINGS,
} from "../../../../support/shared/components/places";
import {
    declare,
    KINDS,
    REPLACEMENTS,
    tryChange,
    useGates,
    type Changes,
} from "../../../../unit/components/shared/gates/programs";

useGates();

const refactorings = fc.record({
    depth: fc.nat(3),
    name: fc.constantFrom("gate", "-gate"),
    move: fc.constantFrom(...REFACTORINGS),
    level: fc.nat(3),
    style: fc.constantFrom("option" as const, "transformation" as const),
});

/** The inputs that say which component an object belongs to. */
const LABELS = /^(description|metadata|owner|plan)$/;

test("has a program for every gate", () => {
    withAdvice("Give each gate its arguments in test/support/shared/components/gate-arguments.ts.", () => {
        expect(KINDS.toSorted()).toEqual([...GATE_TYPES.keys()].sort());
    });
});

test.each(KINDS)(
    "%s",
    (kind) =>
        fc.assert(
            fc.property(refactorings, async ({ depth, name, move, level, style }) => {
                const before = createPlace(depth, name);
                const after = refactor(before, move, level % (depth + 1));
                const program =
                    (place = before, changes: Changes = {}) =>
                    () => {
                        declare(kind, changes, ...enterPlace(place, before, style))();
                    };
                const stack = await deploy(program());
                expect((await tryChange(stack, program(after, REPLACEMENTS[kind]))).text).toContain(
                    "would lock out",
                );

                const { changes, messages, resources } = await stack.preview(program(after));
                const toSuffix = (child: string) => child.replace(/^.*?gatex?/, "");
                const differences = changes
                    .filter(({ type }) => !type.startsWith("team:") && !type.endsWith(":AccessRecord"))
                    .flatMap(({ operation, type, name: child }) => {
                        if (operation !== "update") return `${operation} ${child}`;
                        const [old, next] = [stack.resources, resources].map(
                            (all) =>
                                all.find(
                                    (each) => each.type === type && toSuffix(each.name) === toSuffix(child),
                                )?.inputs,
                        );
                        return Object.keys({ ...old, ...next })
                            .filter(
                                (input) =>
                                    JSON.stringify(old?.[input]) !== JSON.stringify(next?.[input]) &&
                                    !LABELS.test(input),
                            )
                            .map((input) => `${child}.${input}`);
                    });
                // A component that awaits a certificate notes its next step again, under its new name.
                const news = messages.filter((message) => !message.includes("portcullis sign csr"));
                expect([...differences, ...news]).toEqual([]);
            }),
            {
                numRuns: 6,
                endOnFailure: true,
                examples: [
                    [{ depth: 1, name: "gate", move: "new type", level: 0, style: "option" }],
                    [{ depth: 1, name: "-gate", move: "rename", level: 0, style: "transformation" }],
                    [{ depth: 2, name: "gate", move: "new parent", level: 0, style: "option" }],
                ],
            },
        ),
    180_000,
);
