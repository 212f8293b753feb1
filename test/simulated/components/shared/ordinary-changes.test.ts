/** Every component through ordinary changes of a deployed stack, argument by argument, as their description lists them. */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { isObject } from "../../../../components/shared/arguments/type-guards";
import { simulate, type Run, type State } from "../../../support/shared/ordinary/simulate";
import {
    Known,
    listOthers,
    listPositions,
    valueAt,
    withOutputs,
    withValue,
    type Args,
    type Path,
    type Position,
} from "../../../support/shared/ordinary/positions";
import {
    describeSteps,
    failUpdate,
    findCollisions,
    findLosses,
    findSkippedWork,
    findSpread,
} from "../../../support/shared/ordinary/rules";
import { findFile, LISTS } from "../../../support/shared/components/argument-lists";
import { findSample } from "../../../support/shared/ordinary/samples";
import { SEED } from "../../../support/shared/seed";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { classOf } from "../../../unit/components/shared/declare";
import {
    createSubjects,
    DECIDED,
    LOCKOUTS,
    NO_VALUE_ALLOWED,
    NO_VALUE_DIFFERS,
    REFUSED,
    UNTRIED,
    type Subject,
} from "./ordinary-subjects";

const NAME = "example";
const SOURCE = "urn:pulumi:stack::project::test:index:Source::source";
const EMPTY: State = new Map();

/** A resource of the program, whose output is given to the component. It is replaced for another value. */
class Source extends pulumi.CustomResource {
    declare readonly result: pulumi.Output<unknown>;
    constructor() {
        super("test:index:Source", "source", { result: undefined });
    }
}

let subjects: Readonly<Record<string, Subject>>;
beforeAll(async () => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    subjects = await createSubjects();
}, 60_000);
afterAll(removeMaterial);
afterAll(() => void jest.restoreAllMocks());

const TIMEOUT_MS = 300_000;

/**
 * CI tries a fifth of the arguments, each with all its parts, and the rehearsal all. PORTCULLIS_ARGUMENTS chooses them,
 * such as "VaultBackup" or "VaultBackup.pod,VaultBackup.drill".
 */
function isDrawn(key: string): boolean {
    const chosen = process.env.PORTCULLIS_ARGUMENTS;
    if (chosen !== undefined) return chosen.split(",").some((name) => `.${key}.`.includes(`.${name}.`));
    return (
        process.env.PORTCULLIS_ALL_ARGUMENTS === "1" ||
        hash("sha256", `${SEED} ${key}`, "buffer").readUInt8() % 5 === 0
    );
}

describe.each(Object.keys(ARGUMENTS))("%s", (kind) => {
    const matches = (table: object, key: string): boolean =>
        Object.keys(table).some((pattern) => new RegExp(pattern).test(`${kind}.${key}`));
    const isUntried = (key: string): boolean =>
        key.split(".").some((_, index, all) => matches(UNTRIED, all.slice(0, index + 1).join(".")));
    const locate = (key: string): string => `${key} in ${findFile(LISTS[kind], key)}`;
    const subject = (): Subject => subjects[kind] ?? assert.fail(`${kind} needs programs.`);

    function run(
        state: State,
        args: Args,
        {
            name = NAME,
            isPreview = false,
            unknown = [] as Path,
            isMocked = subject().options.isMocked ?? false,
        } = {},
    ): Promise<Run> {
        const program = (): void => {
            const known = withOutputs(args) as Args;
            const given = unknown.length > 0 ? withValue(known, unknown, new Source().result) : known;
            new (classOf(kind))(name, given, name === NAME ? {} : { aliases: [{ name: NAME }] });
        };
        return simulate(state, program, { ...subject().options, isPreview, isMocked });
    }

    const deployments = new Map<string, Promise<Run>>();
    function deploy(args: Args): Promise<Run> {
        const key = JSON.stringify(args);
        const deployment = deployments.get(key) ?? run(EMPTY, args);
        deployments.set(key, deployment);
        return deployment;
    }
    const isValid = async (args: Args): Promise<boolean> => (await deploy(args)).refusal === undefined;

    /** Each argument in the first program that can have it, and in the first that can also do without. */
    const positions = new Map<string, Position>();
    const optional = new Map<string, Position>();
    const refusals = new Map<string, string>();

    async function findPositions(): Promise<void> {
        const sample = (key: string): unknown => (isUntried(key) ? "" : findSample(`${kind}.${key}`));
        for (const program of subject().programs) {
            for (const position of listPositions(program, { of: ARGUMENTS[kind] ?? {} }, sample)) {
                const { key, path, isOptional } = position;
                if (
                    isUntried(key) ||
                    !isDrawn(`${kind}.${key.replace(/\..*/, "")}`) ||
                    (isOptional ? optional : positions).has(key)
                )
                    continue;
                const { refusal } = await deploy(position.program);
                if (refusal !== undefined) refusals.set(key, refusal);
                if (refusal !== undefined) continue;
                if (!positions.has(key)) positions.set(key, position);
                if (isOptional && (await isValid(withValue(position.program, path, undefined))))
                    optional.set(key, position);
            }
        }
    }
    // The runner calls `beforeAll` even for the components that `-t` leaves out.
    let finding: Promise<void> | undefined;
    beforeEach(() => (finding ??= findPositions()), TIMEOUT_MS);
    afterAll(() => {
        deployments.clear();
    }, TIMEOUT_MS);

    /** Tries each position, and expects no faults. */
    async function expectNoFaults(
        among: Iterable<Position>,
        find: (position: Position, state: State) => Promise<readonly string[]>,
    ): Promise<void> {
        const faults: string[] = [];
        for (const position of among) {
            const found = await find(position, (await deploy(position.program)).state);
            faults.push(...new Set(found.map((fault) => `${locate(position.key)}: ${fault}`)));
        }
        expect(faults).toEqual([]);
    }

    test(
        "has a valid program for each argument",
        () => {
            expect(
                [...refusals]
                    .filter(([key]) => !positions.has(key))
                    .map(
                        ([key, refusal]) => `${locate(key)}: give it a valid value with @sample. ${refusal}`,
                    ),
            ).toEqual([]);
        },
        TIMEOUT_MS,
    );

    test(
        "shows no change in a second preview",
        () =>
            expectNoFaults(optional.values(), async ({ program }, state) => [
                ...(await deploy(program)).errors,
                ...describeSteps((await run(state, program, { isPreview: true })).steps),
            ]),
        TIMEOUT_MS,
    );

    const listInputs = (): Position[] =>
        [...positions.values()].filter(({ described }) => described.plain !== true);
    const withOutput = ({ program, path }: Position, value: unknown): Args =>
        withValue(program, path, new Known(value));

    test(
        "takes each input as an output, which changes nothing",
        () =>
            expectNoFaults(listInputs(), async (position, state) => {
                const value = valueAt(position.program, position.path);
                const { refusal, steps } = await run(state, withOutput(position, value));
                // Only the record's counter can be excused.
                const isExcused = (step: string): boolean =>
                    step.endsWith("-access attempt") && matches(DECIDED, `${position.key}: ${step}`);
                return refusal === undefined
                    ? describeSteps(steps).filter((step) => !isExcused(step))
                    : [refusal];
            }),
        TIMEOUT_MS,
    );

    /** Compares an output without a value with leaving the argument out. */
    async function findDifferences(position: Position): Promise<readonly string[]> {
        const omitted = await deploy(withValue(position.program, position.path, undefined));
        const { refusal, steps } = await run(omitted.state, withOutput(position, undefined));
        if (omitted.refusal !== undefined)
            return refusal === undefined ? ["It is needed, but accepted."] : [];
        if (refusal !== undefined) return [refusal];
        return matches(NO_VALUE_DIFFERS, position.key) ? [] : describeSteps(steps);
    }

    test(
        "takes an output without a value for omitted, or refuses it by the argument's name",
        () =>
            expectNoFaults(listInputs(), async (position) => {
                const args = withOutput(position, undefined);
                if (matches(NO_VALUE_ALLOWED, position.key)) return findDifferences(position);
                const { key, described } = position;
                if (described.omissible === true)
                    return (await findDifferences(optional.get(key) ?? position)).map(
                        (fault) => `${fault} Mend the component, or remove @omissible or @neutral.`,
                    );
                // Under Pulumi's usual mocks, a late refusal would only reject outputs.
                const { refusal = "accepted" } = await run(EMPTY, args, { isMocked: false });
                const isNamed = refusal
                    .replaceAll(/\["?(.*?)"?\]/g, ".$1")
                    .includes(`- ${position.path.join(".")}: The output has no value`);
                return isNamed ? [] : [refusal];
            }),
        TIMEOUT_MS,
    );

    /** Programs with another value of the argument, or of any part of it. */
    async function listNeighbours({ key, program, path, described }: Position): Promise<readonly Args[]> {
        const value = valueAt(program, path);
        const parts = [...positions.values()].filter(
            (part) => part.key.startsWith(`${key}.`) && part.path.length === path.length + 1,
        );
        const others = [
            ...listOthers(value, described).map((other) => withValue(program, path, other)),
            ...subject()
                .others.filter((other) => String(path[0]) in other)
                .map((other) => ({ ...program, ...other })),
            withValue(program, path, undefined),
        ];
        for (const part of parts) others.push(part.program, ...(await listNeighbours(part)));
        return others;
    }

    test(
        "keeps an unknown argument to what it decides",
        () =>
            expectNoFaults(
                [...positions.values()].filter(({ described }) => described.plain !== true),
                async (position, state) => {
                    const unknown = await run(state, position.program, {
                        isPreview: true,
                        unknown: position.path,
                    });
                    if (unknown.refusal !== undefined)
                        return /plain/.test(unknown.refusal) ? [] : [unknown.refusal];
                    const known: Run[] = [];
                    const listSpread = () =>
                        findSpread(unknown, SOURCE, known).filter(
                            (fault) => !matches(DECIDED, `${position.key}: ${fault}`),
                        );
                    for (const other of await listNeighbours(position)) {
                        if (listSpread().length === 0) break;
                        known.push(await run(state, other, { isPreview: true }));
                    }
                    return listSpread();
                },
            ),
        TIMEOUT_MS,
    );

    const failed = new Set<string>();

    /** The faults of one deployment, and of the next after each of its updates has failed. */
    async function findFaults(
        key: string,
        state: State,
        args: Args,
    ): Promise<{ faults: string[]; isRefused: boolean }> {
        const clean = await run(state, args);
        // A lock-out must pass once it is confirmed as its refusal says.
        const allowLockout = /allowLockout: "(.+?)"/.exec(clean.refusal ?? "")?.[1];
        if (allowLockout !== undefined && args.allowLockout !== allowLockout && matches(LOCKOUTS, key))
            return findFaults(key, state, { ...args, allowLockout });
        if (clean.refusal !== undefined || clean.errors.some((error) => error.includes("protected")))
            return {
                faults: matches(REFUSED, key) ? [] : [clean.refusal ?? clean.errors.join(" ")],
                isRefused: true,
            };
        const faults = [...clean.errors, ...findCollisions(clean)];
        for (const step of clean.steps) {
            const update = describeSteps([step]).join();
            if (step.operation !== "update" || failed.has(update)) continue;
            failed.add(update);
            faults.push(...findSkippedWork(clean, step, await run(failUpdate(state, clean, step), args)));
        }
        return { faults, isRefused: false };
    }

    test(
        "gets and loses each optional argument in one deployment, also after a failed update",
        () =>
            expectNoFaults(optional.values(), async ({ key, program, path }, state) => {
                const without = withValue(program, path, undefined);
                const results = [
                    await findFaults(key, state, without),
                    await findFaults(key, (await deploy(without)).state, program),
                ];
                const isOutdated = matches(REFUSED, key) && !results.some(({ isRefused }) => isRefused);
                return [
                    ...results.flatMap(({ faults }) => faults),
                    ...(isOutdated ? ["It is no longer refused."] : []),
                ];
            }),
        TIMEOUT_MS,
    );

    const findHarm = (result: Run, isLabel = false): readonly string[] => [
        ...result.errors,
        ...findCollisions(result),
        ...findLosses(result, isLabel),
    ];

    test(
        "loses nothing to a renamed label or a reordered list",
        () =>
            expectNoFaults(positions.values(), async ({ program, path, described }, state) => {
                const value = valueAt(program, path);
                if (Array.isArray(value))
                    return findHarm(await run(state, withValue(program, path, value.toReversed())));
                if (described.kind !== "table" || !isObject(value)) return [];
                const renamed = Object.entries(value).map(([label, entry], index) => [
                    index === 0 ? "renamed" : label,
                    entry,
                ]);
                return findHarm(
                    await run(state, withValue(program, path, Object.fromEntries(renamed))),
                    true,
                );
            }),
        TIMEOUT_MS,
    );

    test(
        "loses nothing when it is renamed with an alias, or says which argument to set",
        async () => {
            for (const program of subject().programs) {
                const { state } = await deploy(program);
                let [args, result] = [program, await run(state, program, { name: "renamed" })];
                for (const [, property = "", value] of result.refusal?.matchAll(
                    /- (\S+): .*(?:Set it to|Set the argument to|Use) "([^"]+)"/g,
                ) ?? [])
                    args = withValue(args, property.split("."), value);
                if (args !== program) result = await run(state, args, { name: "renamed" });
                expect(result.refusal ?? "").toMatch(args === program ? /^$|was called/ : /^$/);
                expect(findHarm(result)).toEqual([]);
            }
        },
        TIMEOUT_MS,
    );

    test(
        "names all wrong arguments at once",
        async () => {
            const [first = {}] = subject().programs;
            const topsOf = (refusal = ""): readonly string[] =>
                [...new Set(refusal.match(/(?<=^ {2}- )\w+/gm))].sort();
            let args = first;
            const wrong = new Set<string>();
            for (const { path, program, described } of listPositions(
                first,
                { of: ARGUMENTS[kind] ?? {} },
                (key) => (isUntried(key) ? "" : findSample(`${kind}.${key}`)),
            )) {
                const top = String(path[0]);
                const value = described.kind === "text" ? "{ wrong\n" : -1;
                if (wrong.has(top) || (described.kind ?? "text") !== "text" || !(await isValid(program)))
                    continue;
                // An item of `protect` that does not get in is refused later, as a lock-out.
                if (top === "protect") continue;
                // So is a subnet that AWS does not find.
                if (kind === "DevelopmentVault" && top === "subnetIds") continue;
                // The parts check their arguments once the component's own are valid, and its files are read.
                if (kind === "ProductionVault" && isUntried(top)) continue;
                const alone = withValue(program, path, value);
                if (!topsOf((await run(EMPTY, alone)).refusal).includes(top)) continue;
                wrong.add(top);
                args = { ...args, [top]: alone[top] };
            }
            expect(wrong.size).toBeGreaterThan(1);
            // An error lists only its first faults, so a component with many arguments gets them in overlapping groups.
            for (let start = 0; start < wrong.size; start += 7) {
                const tops = [...wrong].slice(start, start + 14);
                const group = Object.fromEntries(tops.map((top) => [top, args[top]]));
                const { refusal } = await run(EMPTY, { ...first, ...group });
                expect(topsOf(refusal)).toEqual(expect.arrayContaining(tops));
            }
        },
        TIMEOUT_MS,
    );

    test.each([
        "aws-workers",
        "Upper_case",
        "with space",
        "n".repeat(20),
        "n".repeat(32),
        "n".repeat(40),
        "n".repeat(70),
    ])(
        "refuses the name %s, or derives only names that services take",
        async (name) => {
            for (const program of subject().programs)
                expect((await run(EMPTY, program, { name })).errors).toEqual([]);
        },
        TIMEOUT_MS,
    );
});
