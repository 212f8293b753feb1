/** What components get of a program in another language: an output at every place that the schema describes. */
import * as pulumi from "@pulumi/pulumi";
import { unknown } from "@pulumi/pulumi/output";
import { DependencyResource } from "@pulumi/pulumi/resource";
import { describe, expect, it } from "@jest/globals";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { inspectArgs } from "../../../../components/shared/arguments/validate-args";
import { isSigned, resolveArgs } from "../../../../sdk/plugin/arguments";
import { readGeneratedSchema, type TypeSpec } from "../../../../sdk/plugin/schema";
import { settled } from "../../../support/shared/components/children";
import { schemaPositions, valueAt, withPart, type Step } from "../../../support/shared/languages/positions";

const schema = readGeneratedSchema();
const source = new DependencyResource("urn:pulumi:stack::project::random:index:Pet::source");
const later = pulumi.output<unknown>(unknown);

/** As Pulumi hands over another resource's output. */
const outputOfSource = (value: unknown): pulumi.Output<unknown> => source.urn.apply(() => value);

function sampleOf({ type, $ref, oneOf }: TypeSpec): unknown {
    if (oneOf !== undefined) return sampleOf(oneOf.at(-1) ?? {});
    if ($ref?.startsWith("#") === true || type === "object") return {};
    return { array: [], boolean: true, integer: 1 }[type ?? ""] ?? "sample";
}

describe.each(Object.keys(ARGUMENTS))("at every place in the arguments of %s", (kind) => {
    const type = `portcullis:index:${kind}`;
    const positions = schemaPositions(schema, type);
    const resolve = (steps: readonly Step[], part: unknown) =>
        resolveArgs(schema, type, "example", withPart({}, steps, part) as pulumi.Inputs);

    it("a known output is awaited or passed on, and its source is not lost", async () => {
        expect(positions.length).toBeGreaterThan(8);
        for (const { steps, path, spec } of positions) {
            const given = outputOfSource(sampleOf(spec));
            const { args, dependsOn } = await resolve(steps, given);
            const got = valueAt(args, steps);
            if (got !== given) expect([path, got, dependsOn]).toEqual([path, sampleOf(spec), [source]]);
            expect(JSON.stringify([path, inspectArgs(kind, args).failures])).not.toContain("It is an output");
        }
    });

    it("an unknown output is refused by its path, unless the component takes it", async () => {
        for (const { steps, path, spec } of positions) {
            const isRefusedByClass = inspectArgs(kind, withPart({}, steps, later)).failures.some(
                ({ property, reason }) => property === path && reason.startsWith("It is an output"),
            );
            const outcome = await resolve(steps, later).then(
                ({ args }) => valueAt(args, steps),
                (error: unknown) => String(error),
            );
            if (isRefusedByClass || (spec.plain === true && typeof outcome === "string"))
                expect(outcome).toContain(`- ${path}: It is not known yet.`);
            else expect([path, pulumi.Output.isInstance(outcome)]).toEqual([path, true]);
        }
    });

    it("a text within a secret is a secret output, or is reported as secret", async () => {
        for (const { steps, path } of positions.filter(({ spec }) => sampleOf(spec) === "sample")) {
            const [top = "", ...rest] = steps;
            const { args, secretTexts } = await resolve([top], pulumi.secret(withPart({}, rest, "hush")));
            const holder = steps
                .map((_, index) => valueAt(args, steps.slice(0, index + 1)))
                .find((part) => pulumi.Output.isInstance(part));
            if (holder === undefined) expect([...secretTexts]).toEqual([[path, "hush"]]);
            else expect([path, await pulumi.isSecret(holder)]).toEqual([path, true]);
            expect(JSON.stringify([path, inspectArgs(kind, args).failures])).not.toContain("It is an output");
        }
    });
});

describe("arguments", () => {
    const resolve = (given: pulumi.Inputs) =>
        resolveArgs(schema, "portcullis:index:AccountMfa", "account", given);

    it("are refused for all that is unknown at once", async () => {
        const given = { authority: { generation: later }, clients: { ada: {}, ci: unknown } };
        await expect(resolve(given)).rejects.toThrow(
            /"account" is refused for 2 reasons:\n {2}- authority\.generation: .*\n {2}- clients\["ci"\]: /,
        );
    });

    it("stay unknown where the component takes an output although its type is plain", async () => {
        const { args } = await resolve({ knownRules: later });
        expect(pulumi.Output.isInstance(args.knownRules)).toBe(true);
    });

    it("are secret only within the entry that is", async () => {
        const { args } = await resolve({
            clients: { ada: { commonName: "open" }, ci: pulumi.secret({ commonName: "hush" }) },
        });
        expect(valueAt(args, ["clients", "ada"])).toEqual({ commonName: "open" });
        expect(await settled(pulumi.output(valueAt(args, ["clients", "ci", "commonName"])))).toBe("hush");
    });

    it("do not count the key of an entry as secret where a secret names it", async () => {
        const { secretTexts } = await resolve({ clients: { ada: {} }, operator: pulumi.secret("ada") });
        expect(secretTexts.size).toBe(0);
    });

    it("keep null, and names that the schema does not have", async () => {
        const given = { clients: { ada: null, ci: { constructor: 1 } }, toString: "x" };
        expect((await resolve(given)).args).toStrictEqual(given);
    });
});

describe("whenSigned", () => {
    it.each([
        ["signed", true],
        ["requests", false],
    ])("takes the stage %s", async (stage, expected) => {
        expect(await isSigned(stage)).toBe(expected);
        expect(await isSigned(pulumi.output(stage))).toBe(expected);
    });

    it("refuses a stage that is not known yet", async () => {
        await expect(isSigned(pulumi.output(pulumi.unknown))).rejects.toThrow(/^whenSigned .*known/);
    });

    it.each(["singed", "", true, null])("refuses %j", async (stage) => {
        await expect(isSigned(stage)).rejects.toThrow(
            `whenSigned cannot be ${JSON.stringify(stage)}. Set it to the stage of an OfflineAuthority or a VaultPki.`,
        );
    });
});
