/** Which values the comparison of settings reads, waits for, and records. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import {
    compareSettings,
    createChildReader,
    type Setting,
} from "../../../../../components/shared/access/gains";
import { readList } from "../../../../../components/shared/access/setting-values";
import { parseOutputs } from "../../../../../provider/engine/classes/stack-state";

const GAIN = { read: readList(), may: "enter" };
const SWAP = { read: readList(), fix: "keep one" };
const NEVER = new Promise(() => undefined);
// The cast is safe: the component is only a key for its secrets.
const compare = (...list: Setting[]) =>
    compareSettings({ name: "", parent: {} as pulumi.ComponentResource }, () => list, [], {
        kept: { value: ["ada"] },
    });
const readUsers = (dataJson: string) =>
    createChildReader([
        { urn: "", type: "", suffix: "config", formerName: undefined, outputs: { dataJson } },
    ])("config", "dataJson.users");

test("a child's JSON is compared, and is unknown if it cannot be parsed", async () => {
    const { gains, unknown } = await compare(
        ["a", readUsers('{"users":["ada"]}'), ["ada", "bob"], GAIN],
        ["b", readUsers("{"), ["ada"], GAIN],
    ).all;
    expect([gains.map(({ who }) => who), unknown]).toEqual([["bob"], ["b"]]);
});

test("a part of an output is only secret if it is in a secret, or contains one", () => {
    const { specialSigKey, specialSecretSig } = pulumi.runtime;
    const hidden = { [specialSigKey]: specialSecretSig, value: { key: "hush" } };
    const stored = parseOutputs({ spec: { path: "open", list: ["open", hidden] } });
    const read = createChildReader([{ urn: "", type: "", suffix: "a", formerName: undefined, ...stored }]);
    const paths = ["spec", "spec.path", "spec.list", "spec.list.0", "spec.list.1", "spec.list.1.key"];
    expect(paths.filter((path) => read("a", path)?.isSecret !== true)).toEqual(["spec.path", "spec.list.0"]);
});

test("the grants wait neither for a gain, nor for a late output, nor for a new object", async () => {
    const deployed = { value: ["ada"] };
    const { swaps } = await compare(
        ["gain", deployed, NEVER, GAIN],
        ["late", deployed, NEVER, { ...SWAP, isLate: true }],
        ["new", undefined, NEVER, SWAP],
        ["plain", deployed, ["bob"], { ...SWAP, isLate: true }],
    ).early;
    expect(swaps.map(({ from }) => from)).toEqual(["`plain`"]);
});

test("the record gets only what no child shows, also at a first deployment", async () => {
    const { all, toRecord } = compare(
        ["kept", "recorded", ["bob"], GAIN],
        ["first", "recorded", ["cy"], GAIN],
        ["shown", { value: [] }, [], GAIN],
    );
    expect(await toRecord).toEqual({ kept: { value: ["bob"] }, first: { value: ["cy"] } });
    expect((await all).gains.map(({ who }) => who)).toEqual(["bob"]);
});
