/** The bridge's values: MessagePack, their conversion by the SDK's real typings, and what is made of a plan. */
import { dirname } from "node:path";
import { expect, test } from "@jest/globals";
import { toProviderConfig } from "../../../../../../tools/pulumi/plugins/bridge/configure";
import { toAttributes, toProperties } from "../../../../../../tools/pulumi/plugins/bridge/convert";
import {
    decode,
    encode,
    NOT_KNOWN,
    type Attributes,
    type Value,
} from "../../../../../../tools/pulumi/plugins/bridge/msgpack";
import { deletesBeforeReplace, withAutoName } from "../../../../../../tools/pulumi/plugins/bridge/naming";
import { OVERRIDES } from "../../../../../../tools/pulumi/plugins/bridge/overrides";
import { toPulumiDiff, proposeState } from "../../../../../../tools/pulumi/plugins/bridge/plan";
import type { Block } from "../../../../../../tools/pulumi/plugins/bridge/protocol";
import { buildBlockShape } from "../../../../../../tools/pulumi/plugins/bridge/shape";
import { fromOutputs, toOutputs } from "../../../../../../tools/pulumi/plugins/bridge/state";
import { Typings } from "../../../../../../tools/pulumi/plugins/bridge/typings";
import { wrapSecret, UNKNOWN } from "../../../../../../tools/pulumi/plugins/values";

const attribute = (name: string, type: unknown, flags = {}) => ({
    name,
    type: JSON.stringify(type),
    required: false,
    optional: true,
    computed: false,
    sensitive: false,
    ...flags,
});
const [LIST, SET] = [2, 3];
const EBS: Block = {
    attributes: [attribute("volume_size", "number"), attribute("iops", "number", { computed: true })],
    blocks: [],
};
/** Some of a launch template's schema. */
const BLOCK: Block = {
    attributes: [
        attribute("id", "string", { computed: true }),
        attribute("name", "string"),
        attribute("user_data", "string", { sensitive: true }),
        attribute("latest_version", "number", { optional: false, computed: true }),
        attribute("vpc_security_group_ids", ["set", "string"]),
        attribute("tags", ["map", "string"]),
    ],
    blocks: [
        {
            name: "block_device_mapping",
            nesting: SET,
            block: {
                attributes: [attribute("device_name", "string")],
                blocks: [{ name: "ebs", nesting: LIST, block: EBS }],
            },
        },
    ],
};
const typings = new Typings(dirname(require.resolve("@pulumi/aws/package.json")));
const shape = buildBlockShape(
    BLOCK,
    typings.readDeclaration("ec2/launchTemplate", "LaunchTemplate"),
    typings.findDeclaration,
);

const disk = (name: string, iops: number | null): Value => ({
    device_name: name,
    ebs: [{ volume_size: 20, iops }],
});
const PRIOR: Attributes = {
    id: "lt-1",
    name: "nodes",
    user_data: "boot",
    latest_version: 1,
    vpc_security_group_ids: ["a", "b"],
    tags: null,
    block_device_mapping: [disk("root", 3_000), disk("data", 4_000)],
};

test.each<[string, Value]>([
    ["92d4000007", [NOT_KNOWN, 7]],
    // An unknown value that is known not to be null.
    ["92c7030c8101c207", [NOT_KNOWN, 7]],
    ["", null],
])("reads Terraform's MessagePack %j", (hex, value) => {
    expect(decode(Buffer.from(hex, "hex"))).toEqual(value);
});

test("writes an unknown value as Terraform does", () => {
    expect(encode({ a: [NOT_KNOWN, 7] }).toString("hex")).toBe("81a16192d4000007");
});

test("outputs have the SDK's plural names and flattened lists, and sensitive ones are secrets", () => {
    expect(
        toProperties(
            { ...PRIOR, latest_version: NOT_KNOWN, block_device_mapping: [disk("root", null)] },
            shape,
        ),
    ).toEqual({
        id: "lt-1",
        name: "nodes",
        userData: wrapSecret("boot"),
        latestVersion: UNKNOWN,
        vpcSecurityGroupIds: ["a", "b"],
        blockDeviceMappings: [{ deviceName: "root", ebs: { volumeSize: 20 } }],
    });
});

test("Terraform's state comes back from the outputs, whatever else they hold", () => {
    const state = { attributes: PRIOR, privateData: Buffer.from('{"schema_version":"1"}') };
    expect(fromOutputs({ ...toOutputs(state, shape), ofAnotherVersion: 1 }, "lt-1", shape)).toEqual(state);
});

test("absent blocks are empty, a set has no duplicates, and unknown inputs stay unknown", () => {
    const inputs = { vpcSecurityGroupIds: ["a", UNKNOWN, "a", UNKNOWN], tags: UNKNOWN };
    expect(toAttributes(inputs, shape)).toMatchObject({
        name: null,
        block_device_mapping: [],
        vpc_security_group_ids: ["a", NOT_KNOWN, NOT_KNOWN],
        tags: NOT_KNOWN,
    });
});

test("a wrong input is named by its path, and never quoted", () => {
    const wrong = { blockDeviceMappings: [{ ebs: { volumeSize: "hunter2" } }] };
    expect(() => toAttributes(wrong, shape)).toThrow(
        /^blockDeviceMappings\[0]\.ebs\[0]\.volumeSize must be of the type number\.$/,
    );
    expect(() => toAttributes({ newer: 1 }, shape)).toThrow("newer is not an argument in this version");
    expect(() => toProviderConfig({ tags: "{hunter2" }, shape)).toThrow(/^tags must be JSON\.$/);
});

test("a provider's settings come as text, among the engine's own", () => {
    const settings = {
        version: "7.0.0",
        latestVersion: "3",
        tags: JSON.stringify({ team: wrapSecret("a") }),
    };
    expect(toProviderConfig(settings, shape)).toMatchObject({ latest_version: 3, tags: { team: "a" } });
});

test("the proposed state has the prior computed values, also in a reordered set, and no other prior ones", () => {
    const config: Attributes = {
        ...PRIOR,
        id: null,
        name: null,
        block_device_mapping: [disk("data", null), disk("new", null)],
    };
    expect(proposeState(PRIOR, config, shape)).toMatchObject({
        id: "lt-1",
        name: null,
        block_device_mapping: [disk("data", 4_000), disk("new", null)],
    });
});

test("a plan changes nothing by order, or by empty values in place of null", () => {
    const planned = { ...PRIOR, vpc_security_group_ids: ["b", "a"], tags: {} };
    const plan = { prior: PRIOR, config: PRIOR, planned, requiresReplace: [["name"]] };
    expect(toPulumiDiff(plan, shape)).toEqual({ changes: false, changedProperties: [], replaces: [] });
});

test("an unknown input is a change and may replace; outputs that follow from it are not listed", () => {
    const config: Attributes = {
        ...PRIOR,
        id: null,
        latest_version: null,
        name: NOT_KNOWN,
        user_data: "other",
    };
    const planned: Attributes = { ...config, id: NOT_KNOWN, latest_version: NOT_KNOWN };
    expect(
        toPulumiDiff({ prior: PRIOR, config, planned, requiresReplace: [["id"], ["name"]] }, shape),
    ).toEqual({
        changes: true,
        changedProperties: ["name", "userData"],
        replaces: ["name"],
    });
});

test.each([
    ["aws:iam/role:Role", true],
    ["aws:route53/record:Record", false],
    ["vault:identity/groupAlias:GroupAlias", false],
])("%s gets a generated name, and is deleted first if it has a fixed one: %s", (token, expected) => {
    const mapping = { type: "", shape, override: OVERRIDES[token] ?? {} };
    const inputs = withAutoName(mapping, `urn:pulumi:a::b::${token}::c`, {
        news: {},
        olds: {},
        seed: Buffer.of(1),
    });
    expect(["name" in inputs, deletesBeforeReplace(mapping, { name: "fixed" })]).toEqual([
        expected,
        expected,
    ]);
});
