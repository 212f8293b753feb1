/** A resource takes over an object that another resource of the stack has, of this package or of OUTSCALE's own. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa, outscale } from "../../../../sdk";
import { deploy } from "../../../../sdk/testing";
import { NO_CREDENTIALS, ProviderProcess } from "../../../unit/provider/outscale/provider-process";

const caPem = readFileSync("test/fixtures/released-0.1.0/root.pem", "utf8");
const ipRanges = ["192.0.2.0/24"];

type Args = { adoptId?: string; adopt?: boolean; description?: string };
type Kind = "AccessKey" | "ApiAccessRule" | "Ca";
type Declare = (name: string, args: Args, opts?: pulumi.CustomResourceOptions) => { id: unknown };
const expirationDate = "2099-06-30";
const DECLARE: Record<Kind, Declare> = {
    AccessKey: (name, args, opts) => new outscale.AccessKey(name, { expirationDate, ...args }, opts),
    ApiAccessRule: (name, args, opts) => new outscale.ApiAccessRule(name, { ipRanges, ...args }, opts),
    Ca: (name, args, opts) => new outscale.Ca(name, { caPem, ...args }, opts),
};

const byId = (adoptId: string): Args => ({ adoptId });
const WAYS: [Kind, string, (id: string) => Args][] = [
    ["AccessKey", "adoptId", byId],
    ["ApiAccessRule", "adoptId", byId],
    ["ApiAccessRule", "adopt", () => ({ adopt: true })],
    ["Ca", "adoptId", byId],
    ["Ca", "adopt", () => ({ adopt: true })],
];

test.each(WAYS)("removing a %s leaves what another has taken over with %s", async (kind, _way, toArgs) => {
    const declare = DECLARE[kind];
    for (const overlaps of [false, true]) {
        const stack = await deploy(() => ({ id: declare("old", {}).id }));
        const id = String(stack.outputs.id);
        if (overlaps)
            await stack.update(() => ({ ids: [declare("old", {}).id, declare("new", toArgs(id)).id] }));
        await stack.update(() => void declare("new", toArgs(id)));
        // Only an object that exists can be adopted.
        await stack.update(() => ({ ids: [declare("new", toArgs(id)).id, declare("probe", byId(id)).id] }));
        expect(stack.outputs.ids).toEqual([id, id]);
    }
});

describe("an object of OUTSCALE's own provider", () => {
    class Plain extends pulumi.CustomResource {}
    const BY_HAND = { description: "by hand" };

    /** Leaves an object in the account, and a resource of the other package in the state. */
    async function openHeld(kind: Kind, toOptions?: (id: string) => pulumi.CustomResourceOptions) {
        const args = kind === "AccessKey" ? {} : BY_HAND;
        const stack = await deploy(() => ({ id: DECLARE[kind]("made", args, { retainOnDelete: true }).id }));
        const id = String(stack.outputs.id);
        const hold = () => ({
            id: new Plain(`outscale:index/any:${kind}`, "theirs", {}, toOptions?.(id)).id,
        });
        await stack.update(hold, { mocks: { newResource: () => ({ id }) } });
        return { stack, id };
    }

    test.each<(typeof WAYS)[number]>([
        ...WAYS,
        ["ApiAccessRule", "the same description", () => BY_HAND],
        ["Ca", "the same description", () => BY_HAND],
    ])("is refused to a %s with %s, at preview", async (kind, _way, toArgs) => {
        const { stack, id } = await openHeld(kind);
        const program = () => void DECLARE[kind]("new", toArgs(id));
        const refusal = new RegExp(`Refused to take over ${id}[^]*- theirs [^]*--args \\S+::theirs`);
        await expect(stack.preview(program)).rejects.toThrow(refusal);
        await expect(stack.update(program)).rejects.toThrow(refusal);
    });

    test("is refused to an import", async () => {
        const id = "aar-1";
        const theirs = {
            urn: "urn:pulumi:s::p::t::theirs",
            type: "outscale:index/any:ApiAccessRule",
            name: "theirs",
            id,
        };
        const process = new ProviderProcess(
            [{ ...theirs, isCustom: true, inputs: {}, outputs: {}, firstName: "" }],
            NO_CREDENTIALS,
        );
        const provider = process.getProvider({ type: "portcullis:outscale:ApiAccessRule" } as never);
        await expect(provider.import(id)).rejects.toThrow("- theirs ");
    });

    test("is refused to an AccountMfa", async () => {
        const { stack, id } = await openHeld("AccessKey");
        const args = { clients: { operator: {} }, accessKeys: { old: { adoptId: id } } };
        await expect(stack.preview(() => ({ urn: new AccountMfa("account", args).urn }))).rejects.toThrow(
            "- theirs ",
        );
    });

    test("stays one key if AccountMfa adopts it, and its label is renamed", async () => {
        const { stack, id } = await openHeld("AccessKey", () => ({ retainOnDelete: true }));
        const ec = { keyAlgorithm: "EC-P256" } as const;
        const declare = (label: string) => () =>
            new AccountMfa("account", {
                authority: ec,
                clients: { operator: ec },
                accessKeys: { [label]: { adoptId: id, expirationDate } },
            }).urn;
        await stack.update(declare("old"));
        const { changes } = await stack.preview(declare("legacy"));
        expect(changes.filter(({ operation }) => operation !== "update")).toEqual([]);
    });

    test.each([
        ["retained", () => ({ retainOnDelete: true })],
        ["only read", (id: string) => ({ id })],
    ])("is taken over if it is %s", async (_title, toOptions) => {
        const { stack, id } = await openHeld("ApiAccessRule", toOptions);
        await stack.update(() => ({ id: DECLARE.ApiAccessRule("new", byId(id)).id }));
        expect(stack.outputs.id).toBe(id);
    });

    test("does not stop a new rule with the same criteria", async () => {
        const { stack, id } = await openHeld("ApiAccessRule");
        await stack.update(() => ({ id: DECLARE.ApiAccessRule("new", {}).id }));
        expect(stack.outputs.id).toMatch(new RegExp(`^(?!${id})aar-`));
    });
});

describe("the preview of an adoption", () => {
    const RETAINED = { retainOnDelete: true };
    async function previewRule(args: outscale.ApiAccessRuleArgs) {
        const stack = await deploy(() => ({ id: DECLARE.ApiAccessRule("made", {}, RETAINED).id }));
        const adoptId = String(stack.outputs.id);
        return stack.preview(() => ({ id: new outscale.ApiAccessRule("new", { adoptId, ...args }).id }));
    }

    test.each([
        [{ ipRanges }, []],
        [{ ipRanges: ["192.0.2.7/32"] }, [/narrows `ipRanges` from 192\.0\.2\.0\/24\. `pulumi destroy`/]],
        [{ ipRanges: ["192.0.2.0/23"], widen: true }, [/widens `ipRanges`\./]],
    ])("of a rule with %j names what changes", async (args, warnings) => {
        expect((await previewRule(args)).warnings).toEqual(
            warnings.map((each) => expect.stringMatching(each)),
        );
    });

    test.each([
        [{}, []],
        [{ state: "INACTIVE" as const }, [/deactivates it\. Now: ACTIVE, until 2099-06-30/]],
        [{ expirationDate: "2099-01-31" }, [/shortens its life\. Now: ACTIVE, until 2099-06-30/]],
    ])("of a key with %j names what changes", async (args, warnings) => {
        const stack = await deploy(() => ({ id: DECLARE.AccessKey("made", {}, RETAINED).id }));
        const adoptId = String(stack.outputs.id);
        const planned = await stack.preview(() => ({
            id: new outscale.AccessKey("new", { adoptId, expirationDate, ...args }).id,
        }));
        expect(planned.warnings).toEqual(warnings.map((each) => expect.stringMatching(each)));
    });

    test("announces the refusal of a rule that would admit more, without its secret range", async () => {
        const { warnings } = await previewRule({ ipRanges: [pulumi.secret("192.0.2.0/23")] });
        expect(warnings).toEqual([expect.stringMatching(/will refuse .* would admit more .* `ipRanges`/)]);
        expect(warnings.join()).not.toContain("192.0.2");
    });
});
