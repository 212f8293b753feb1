/** The tags of an argument decide its place in the generated lists, and an argument without tags gets no benefit. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "@jest/globals";
import ts from "typescript";
import { z } from "zod";
import {
    renderArgumentLists,
    renderResourceLimits,
    type ArgumentLists,
} from "../../../tools/reference/argument-lists";
import { renderArgumentSpecs } from "../../../tools/reference/argument-specs";
import { checkSchemaModule } from "../../../tools/reference/load-schemas";
import { ShapeReader, type Shape } from "../../../tools/reference/shape";
import { findGainFaults, findLockoutFaults } from "../../support/shared/components/argument-lists";

const folder = mkdtempSync(join(tmpdir(), "portcullis-tags-"));
afterAll(() => {
    rmSync(folder, { recursive: true });
});

/** Reads an interface with these lines. */
function readArgs(lines: readonly string[], comment = ""): Shape & { kind: "object" } {
    const file = join(folder, "args.ts");
    writeFileSync(file, [comment, "interface Args {", ...lines, "}"].join("\n"));
    const program = ts.createProgram([file], { strict: true, noLib: true, types: [] });
    const [declaration] = program.getSourceFile(file)?.statements ?? [];
    const shape =
        declaration &&
        new ShapeReader(program).readShape(program.getTypeChecker().getTypeAtLocation(declaration));
    if (shape?.kind !== "object") throw new Error("The interface was not read.");
    return shape;
}

/** The component is a gate. */
const toComponent = (lines: readonly string[], comment?: string) => [
    { name: "VaultPki", arguments: readArgs(lines, comment).properties },
];
const toLists = (...lines: string[]): ArgumentLists =>
    (JSON.parse(renderArgumentLists(folder, toComponent(lines), [])) as { VaultPki: ArgumentLists }).VaultPki;
const toSpecs = (lines: readonly string[], comment?: string): string =>
    renderArgumentSpecs(toComponent(lines, comment), new Set());
const listOmissible = (lines: readonly string[], comment?: string): readonly string[] =>
    toSpecs(lines, comment).match(/\w+(?=":\{"plain":true,"omissible")/g) ?? [];

describe("an output without a value", () => {
    test("counts as omitted only for an optional argument with a tag", () => {
        const lines = [
            "plain?: string;",
            "a?: string; // @omissible",
            "b?: string; // @neutral",
            "/** @omissible */",
            "c?: string;",
            "d?: string; // @noGain",
        ];
        expect(listOmissible(lines)).toEqual(["a", "b", "c"]);
        expect(toSpecs(["/** @remedy Give it. */", "a: string; // @neutral"])).not.toContain("omissible");
    });

    test("is refused within an omissible object, unless all of that is neutral", () => {
        const object = (tag: string) => ["outer?: {", "inner?: string;", `}; // ${tag}`];
        expect(listOmissible(object("@omissible"))).toEqual(["outer"]);
        expect(listOmissible(object("@neutral"))).toEqual(["outer", "inner"]);
    });

    test("follows the tag of the interface", () => {
        expect(listOmissible(["a?: string;"], "/** @omissible */")).toEqual(["a"]);
        expect(listOmissible(["a?: string; // @neutral"], "/** @needsValue */")).toEqual([]);
    });

    test("is refused for a resource's input without a tag", () => {
        const { properties } = readArgs([
            "limit?: string;",
            "label?: string; // @omissible",
            "name: string;",
            "people: string; // @needsValue",
        ]);
        expect(renderResourceLimits(new Map([["a:B", properties]]))).toContain('{"a:B":["limit","people"]}');
    });
});

describe("the sweeps", () => {
    test("name the file and the tag for an argument that is not classified", () => {
        const lists = toLists("added?: string;", "old?: string; // @neutral");
        expect(findLockoutFaults(lists)).toEqual([expect.stringMatching(/^added in args\.ts: .*@lockout/)]);
        expect(findGainFaults(lists, [], [])).toEqual([
            expect.stringMatching(/^added in args\.ts: .*@noGain/),
        ]);
        expect(findGainFaults(lists, ["added"], [])).toEqual([]);
    });

    test("ask about a lock-out even if there is no gain, and the other way round", () => {
        expect(findLockoutFaults(toLists("a?: string; // @noGain"))).toHaveLength(1);
        expect(findGainFaults(toLists("a?: string; // @lockout none"), [], [])).toHaveLength(1);
    });

    test("refuse a case for an argument with its own @noGain, but not for one below such an object", () => {
        const lists = toLists("a?: string; // @noGain", "outer?: {", "b?: string;", "}; // @noGain");
        expect(findGainFaults(lists, ["outer.b"], [])).toEqual([]);
        expect(findGainFaults(lists, ["a"], [])).toEqual([expect.stringContaining("remove its @noGain")]);
    });

    test.each([[["gone"]], [["gone.**"]], [["a", "a"]]])("refuse the cases %j", (cases) => {
        expect(findGainFaults(toLists("a?: string; // @lockout none"), cases, []).at(-1)).toContain(
            "it is no argument, or is named twice",
        );
    });

    test("get the samples, the labels and the nearest @lockout", () => {
        const { samples, labels, lockout } = toLists(
            'email?: string; // @sample "a@example.org" @lockout swap',
            "ports?: { [label: string]: number }; // @labels @sample 443",
            "outer?: {",
            "a?: string;",
            "b?: string; // @lockout guarded",
            "}; // @lockout entry",
        );
        expect(samples).toEqual({ email: "a@example.org", "ports.*": 443 });
        expect(labels).toEqual(["ports"]);
        expect(lockout).toEqual({ swap: ["email"], entry: ["outer.a"], guarded: ["outer.b"] });
    });
});

test("a wrong tag is refused with its file", () => {
    expect(() => toSpecs(["a?: string; // @nogain"])).toThrow(/args\.ts: a has the tag @nogain/);
    expect(() => toSpecs(["a?: string; // @lockout never"])).toThrow(/args\.ts: follow @lockout of a/);
    expect(() => toLists("a?: string; // @sample word")).toThrow(/args\.ts: follow @sample of a/);
});

test("tags are in no comment and no remedy", () => {
    const lines = [
        "/** The name. @remedy Give a name. @omissible */",
        "a?: string; // @noGain It is a label.",
    ];
    expect(readArgs(lines).properties.a).toMatchObject({ comment: "The name.", remedy: "Give a name." });
});

describe("a component's schema", () => {
    const shape = readArgs(["pod?: { image?: string };"]);
    const check = (load: () => object) => () => {
        checkSchemaModule("schema.ts", load, shape);
    };
    const withPod = (pod: z.ZodRawShape) => z.object({ pod: z.object(pod).prefault({}).optional() });

    test("passes if it only names arguments", () => {
        expect(check(() => ({ createPodSchema: () => withPod({ image: z.string() }) }))).not.toThrow();
    });

    test("is refused if it has an unknown key", () => {
        expect(check(() => ({ podSchema: withPod({ imag: z.string() }) }))).toThrow(
            "schema.ts: remove pod.imag from the schema",
        );
    });

    test.each<[string, () => object]>([
        ["its file fails", () => createRequire(__filename)(join(folder, "missing.ts")) as object],
        ["its function fails", () => ({ createPodSchema: () => z.string().regex(RegExp("(".repeat(1))) })],
        ["it is not exported", () => ({})],
    ])("is refused if %s", (_title, load) => {
        expect(check(load)).toThrow("schema.ts cannot load");
    });
});
