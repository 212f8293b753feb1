/** Real components, constructed as the plugin does, with an output in place of each part of their arguments. */
import * as pulumi from "@pulumi/pulumi";
import { MASKED_VALUES_INPUT } from "../../../../provider/engine/engine-names";
import { afterAll, afterEach, describe, expect, it, jest } from "@jest/globals";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { resolveArgs } from "../../../../sdk/plugin/arguments";
import { constructComponent } from "../../../../sdk/plugin/construct";
import { readGeneratedSchema } from "../../../../sdk/plugin/schema";
import type { Child } from "../../../support/shared/components/children";
import { stepsIn, valueAt, withPart } from "../../../support/shared/languages/positions";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf, declareChildren } from "../../../unit/components/shared/declare";
import { programsWithMaps, type Bag } from "../../../unit/components/shared/programs";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";

afterAll(removeMaterial);
afterEach(() => void jest.restoreAllMocks());

const schema = readGeneratedSchema();
/** How a secret value is wrapped. Source: sdk/nodejs/runtime/rpc.ts. */
const SECRET_KEY = "4dabf18193072939515e22adb298388d";

async function declare(kind: string, given: unknown): Promise<readonly Child[]> {
    const resolved = await resolveArgs(schema, `portcullis:index:${kind}`, "example", given as Bag);
    return declareChildren(
        kind,
        (opts) => constructComponent(classOf(kind), "example", resolved, opts).component,
    );
}

/** Each child's inputs by its URN, as JSON; `open` says what stands for a secret. */
function inputsOf(children: readonly Child[], open: (secret: unknown) => unknown): Record<string, string> {
    // The SDK wraps a secret map twice if one of its entries is a secret too.
    const opened = (key: string, value: unknown): unknown =>
        valueAt(value, [SECRET_KEY]) === undefined ? value : open(opened(key, valueAt(value, ["value"])));
    return Object.fromEntries(children.map(({ urn, inputs }) => [urn, JSON.stringify(inputs, opened)]));
}
/** An AccessRecord keeps what is derived from secrets in `secretAccess`, marked: that must equal the plain `access`. */
function withCompleteAccess(child: Child): Child {
    if (!child.urn.includes(":AccessRecord::")) return child;
    const { access, secretAccess, history, ...others } = child.inputs;
    const complete = valueAt(secretAccess, ["value"]) ?? access;
    const unmarked = JSON.stringify(
        [complete, valueAt(history, ["value"])].map((text): unknown => JSON.parse(String(text))),
        (key, value: unknown) => (["isSecret", "nonSecret"].includes(key) ? undefined : value),
    );
    return { ...child, inputs: { ...others, access: JSON.parse(unmarked) as unknown } };
}

/** AccountMfa tells its children which values to mask in messages. That input is never stored. */
function withoutMaskedValues(child: Child): Child {
    const entries = Object.entries(child.inputs).filter(([name]) => name !== MASKED_VALUES_INPUT);
    return { ...child, inputs: Object.fromEntries(entries) };
}

const allInputs = (children: readonly Child[]) =>
    inputsOf(children.map(withCompleteAccess).map(withoutMaskedValues), (value) => value);
const plainInputs = (children: readonly Child[]) =>
    Object.values(inputsOf(children, () => "[secret]")).join("\n");

/** With every part at this depth as an output. */
function withOutputs(args: Bag, depth: number, wrap: (value: unknown) => unknown): unknown {
    return stepsIn(args)
        .filter((steps) => steps.length === depth)
        .reduce<unknown>((all, steps) => withPart(all, steps, wrap(valueAt(args, steps))), args);
}

describe.each(Object.keys(ARGUMENTS))("%s", (kind) => {
    it("declares the same with outputs at any depth, secret or not", async () => {
        const args = programsWithMaps(await tlsFiles())[kind] ?? {};
        const expected = allInputs(await declare(kind, args));
        const deepest = Math.max(...stepsIn(args).map((steps) => steps.length));
        for (let depth = 1; depth <= deepest; depth += 1) {
            for (const wrap of [pulumi.output, pulumi.secret]) {
                const children = await declare(kind, withOutputs(args, depth, wrap));
                const label = `${wrap.name} at depth ${depth}`;
                expect([label, allInputs(children)]).toEqual([label, expected]);
            }
        }
    });

    it("gives no text of secret arguments to a child unencrypted", async () => {
        const args = programsWithMaps(await tlsFiles())[kind] ?? {};
        const all = plainInputs(await declare(kind, withOutputs(args, 1, pulumi.secret)));
        // Short words also stand in what the component writes itself.
        const texts = stepsIn(args)
            .map((steps) => valueAt(args, steps))
            .filter((value): value is string => typeof value === "string" && /\w[-.:/]\w/.test(value));
        expect(texts.filter((text) => all.includes(text))).toEqual([]);
    });
});

describe("in TypeScript, without the plugin", () => {
    const declareDirectly = (kind: string, args: unknown) =>
        declareChildren(kind, (opts) => new (classOf(kind))("example", args as Bag, opts));

    it.each(Object.keys(ARGUMENTS))(
        "an output as an entry of a map of %s works, or is refused as one",
        async (kind) => {
            const args = programsWithMaps(await tlsFiles())[kind] ?? {};
            const expected = allInputs(await declareDirectly(kind, args));
            const entries = stepsIn(args).filter((steps) =>
                ["west", "values", "config"].includes(String(steps.at(-1))),
            );
            for (const steps of entries) {
                const given = withPart(args, steps, pulumi.output(valueAt(args, steps)));
                const outcome = await declareDirectly(kind, given).then(allInputs, String);
                if (typeof outcome === "string") expect(outcome).toMatch(/It is an output|as a plain string/);
                else expect([steps, outcome]).toEqual([steps, expected]);
            }
        },
    );
});

describe("a secret that the component needs plain", () => {
    const monitoring = { namespace: "monitoring", nodes: 3, selector: { job: pulumi.secret("hush") } };

    it("is secret in the outputs that quote it", async () => {
        const resolved = await resolveArgs(schema, "portcullis:index:VaultMonitoring", "example", monitoring);
        let outputs: pulumi.Inputs = {};
        await declareChildren("VaultMonitoring", (opts) => {
            const made = constructComponent(classOf("VaultMonitoring"), "example", resolved, opts);
            outputs = made.getOutputs(["dashboard", "rules"]);
            return made.component;
        });
        for (const output of Object.values(outputs))
            expect(await pulumi.isSecret(pulumi.output(output))).toBe(true);
    });

    it("gets one warning, without the secret, where it names a resource", async () => {
        const warn = jest.spyOn(pulumi.log, "warn").mockResolvedValue();
        const args = programsWithMaps(await tlsFiles()).SshCertificates;
        await declare("SshCertificates", { ...args, authorities: [pulumi.secret("hush")] });
        expect(warn.mock.calls.map(([message]) => message)).toEqual([
            "`authorities[0]` is secret, but it is part of the name of a resource, which Pulumi does not encrypt. Use a value that need not be secret.",
        ]);
    });
});
