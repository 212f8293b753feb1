/** The guards that the bridge runs for every type: `verify`, checks of the machine, and the masking of secrets. */
import { expect, jest, test } from "@jest/globals";
import { MASKED_VALUES_INPUT, SECRET_INPUTS } from "../../../../provider/engine/engine-names";
import { refusalResource } from "../../../../provider/engine/refusal-resource";
import { createProvider } from "../../../../provider/engine/serve";
import { PortcullisError } from "../../../../provider/shared/errors";
import { rejection, served, typeWith, UNKNOWN_TEXT, type Type } from "./serve-fixture";

const SECRET = "purple-monkey";
const WITH_SECRET = { [MASKED_VALUES_INPUT]: [SECRET] };

test("a refusal by `verify` ends the diff, even if nothing changes", async () => {
    const diff = jest.fn<Type["diff"]>();
    const provider = served({ diff, verify: () => Promise.reject(new Error("Another account.")) });
    await expect(provider.diff("id", {}, {})).rejects.toThrow("Another account.");
    expect(diff).not.toHaveBeenCalled();
});

test("only changed inputs are checked against the machine", async () => {
    const findFailures = () => Promise.resolve([{ property: "path", reason: "It is taken." }]);
    const provider = served({ onMachine: { findFailures } });
    expect((await provider.check({ path: "a" }, { path: "b" })).failures).toMatchObject([
        { reason: "path: It is taken." },
    ]);
    expect((await provider.check({ path: "a" }, { path: "a" })).failures).toEqual([]);
});

test("a check's failures and notes mask secret arguments, which are not stored", async () => {
    const text = `Found ${SECRET} here.`;
    const type = typeWith({
        check: (inputs) => ({
            inputs: { given: inputs },
            failures: [{ property: "word", reason: text }],
            note: text,
        }),
    });
    const notes: string[] = [];
    const provider = createProvider(
        type,
        () => "client",
        undefined,
        undefined,
        ({ text }) => void notes.push(text),
    );
    const told = JSON.stringify([await provider.check({}, WITH_SECRET), notes]);
    expect(told.match(/Found/g)).toHaveLength(2);
    expect(told).not.toContain(SECRET);
});

test.each([
    ["Lockout", ["(Refused by Portcullis.)"]],
    ["Unreachable", []],
] as const)("an error of the code %s leaves the marks %j", async (code, expected) => {
    const marks: unknown[] = [];
    const create = () => Promise.reject(new PortcullisError({ code, problem: "No.", remedy: "Wait." }));
    const provider = createProvider(
        typeWith({ create }),
        () => "client",
        undefined,
        undefined,
        ({ text }) => marks.push(text),
    );
    await expect(provider.create({})).rejects.toThrow("No.");
    expect(marks).toEqual(expected);
});

test.each(["diff", "create", "read", "update", "delete"] as const)(
    "an error of %s masks secret arguments",
    async (method) => {
        const fail = (): never => {
            throw new PortcullisError({
                code: "InvalidInput",
                problem: `Found ${SECRET} here.`,
                remedy: "Remove it.",
            });
        };
        const provider = served({ [method]: fail });
        await provider.check({}, WITH_SECRET);
        const { message, stack } = await rejection(
            method === "create" ? provider.create({}) : provider[method]("id", {}, {}),
        );
        expect(message).toContain("Found");
        expect([message, stack].join()).not.toContain(SECRET);
    },
);

test.each<[string, string, object, string]>([
    ["a secret input, now and before", "outscale:Ca", {}, "[secret] [secret] public key"],
    [
        "only what its component lists",
        "outscale:Ca",
        { [MASKED_VALUES_INPUT]: ["new"] },
        "[secret] old public key",
    ],
    ["nothing of a record", "shared:AccessRecord", {}, "new old public key"],
])("a provider masks %s", async (_title, token, listed, expected) => {
    const provider = served({ token, create: () => Promise.reject(new Error("new old public key")) });
    const inputs = { names: [{ name: "new" }], label: "public", clientCertificates: ["key"] };
    const secretNames = { [SECRET_INPUTS]: ["names", "clientCertificates"] };
    const checked = await provider.check({ names: ["old"] }, { ...inputs, ...secretNames, ...listed });
    expect(checked.inputs).toEqual(inputs);
    await expect(provider.create({})).rejects.toThrow(expected);
});

test.each([
    ["vault:VaultInitialization", "administrators", { node: false, pgpKeys: false }],
    ["cloudhsm:QuorumPolicy", "approvers", {}],
])("%s stores which of its printed inputs are secret", async (token, secret, others) => {
    const { inputs } = await served({ token }).check(
        {},
        { protect: UNKNOWN_TEXT, [SECRET_INPUTS]: [secret] },
    );
    expect(inputs[SECRET_INPUTS]).toEqual({ [secret]: true, protect: UNKNOWN_TEXT, ...others });
});

test("a type that cannot be imported is refused before it is read", async () => {
    const read = jest.fn<Type["read"]>();
    await expect(createProvider(typeWith({ read }), () => "client").import("id")).rejects.toThrow(
        "cannot be imported",
    );
    expect(read).not.toHaveBeenCalled();
});

test("a Refusal fails whichever way the engine takes it", async () => {
    const provider = createProvider(refusalResource, () => undefined);
    const inputs = { message: "Not this change." };
    expect((await provider.check({}, inputs)).failures[0]?.reason).toContain(inputs.message);
    await expect(provider.create(inputs)).rejects.toThrow(inputs.message);
    await expect(provider.read("refused", inputs)).rejects.toThrow(inputs.message);
    // Release 0.7.0 has left such reads in the state, which a refresh reads again.
    await expect(provider.read("progress", inputs)).resolves.toMatchObject({ id: "progress" });
    await expect(provider.update("id", inputs, inputs)).rejects.toThrow(inputs.message);
});
