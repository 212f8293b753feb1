/** The reason that a preview gives for replacing nodes. */
import { expect, test } from "@jest/globals";
import { nodeRelease, type NodeReleaseInputs } from "../../../../../provider/vault/nodes/node-release";

const SETTINGS = { binary: "1", subnets: "a,b,c", volumeSize: "20" };
const RELEASED: NodeReleaseInputs = {
    cluster: "vault",
    nodes: 5,
    image: "ubuntu (ami-1)",
    architecture: "x86_64",
    instanceTypes: ["m6i.large"],
    program: "2.6.1",
    content: "0",
    region: "eu-west-3",
    providerRegion: "eu-west-3",
    rolling: true,
};
const STATE = { ...RELEASED, settings: SETTINGS, refreshes: 0 };

const noteOf = (changes: Partial<NodeReleaseInputs>, settings = {}, state: NodeReleaseInputs = STATE) =>
    nodeRelease.diff(
        state,
        { ...STATE, refreshes: 1, settings: { ...SETTINGS, ...settings }, ...changes },
        new Date(),
    ).note;

test("names the arguments that changed, and the package only if none did", () => {
    expect(noteOf({ content: "1" }, { volumeSize: "30" })).toMatch(
        /active one last\. Changed: volumeSize\.\n/,
    );
    expect(noteOf({}, { subnets: "a,b,d" })).toMatch(/active one last\. Changed: subnets\.\n/);
    expect(noteOf({ content: "1" }, { binary: "2" })).toMatch(/Changed: binary\./);
    expect(noteOf({ content: "1", program: "2.6.2" }, { binary: "2" })).toMatch(
        /last\. Until .*\n {2}program: 2\.6\.1 and 2\.6\.2/,
    );
    expect(noteOf({ content: "1" })).toMatch(/this package's new service/);
    expect(noteOf({ content: "1" }, {}, RELEASED)).toMatch(/this package's new service/);
});

test("names a setting that only one side has", () => {
    expect(noteOf({ content: "1" }, { logLevel: "debug" })).toMatch(/Changed: logLevel\./);
    const state = { ...STATE, settings: { ...SETTINGS, logLevel: "debug" } };
    expect(noteOf({ content: "1" }, {}, state)).toMatch(/Changed: logLevel\./);
});

test("announces nothing if no refresh starts, or for another attempt at the same upgrade", () => {
    expect(noteOf({ refreshes: 0 }, { subnets: "a,b,c,d" })).toBeUndefined();
    expect(noteOf({ content: "1", rolling: false })).toBeUndefined();
    expect(noteOf({})).toBeUndefined();
});
