/** Which autopilot settings are accepted, with what is made of them, and why others are refused. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    CLUSTER_SIZES,
    findAutopilotFailures,
    type AutopilotChoice,
    type ClusterSize,
} from "../../../../../provider/vault/initialization/autopilot";
import { buildAutopilotBody } from "../../../../../provider/vault/initialization/configure";

const NET = {
    cleanup_dead_servers: true,
    dead_server_last_contact_threshold: "5m0s",
    min_quorum: 3,
    server_stabilization_time: "10s",
};

function accept(nodes: ClusterSize, autopilot: AutopilotChoice = {}): object {
    expect(findAutopilotFailures(nodes, autopilot)).toEqual([]);
    return buildAutopilotBody({ nodes, autopilot });
}

describe("defaults", () => {
    test.each([3, 5, 7] as const)("%d nodes remove their dead after 5 minutes, down to 3 voters", (nodes) => {
        expect(accept(nodes)).toEqual(NET);
    });

    test("a single node removes nobody", () => {
        expect(accept(1)).toEqual({ ...NET, cleanup_dead_servers: false, min_quorum: 0 });
    });
});

describe("threshold", () => {
    test.each([
        ["2m", "2m0s"],
        ["120s", "2m0s"],
        ["121s", "2m1s"],
        ["5m", "5m0s"],
        ["14m", "14m0s"],
        ["15m", "15m0s"],
        ["900s", "15m0s"],
    ])("%s is accepted, and sent as %s", (text, sent) => {
        expect(accept(5, { deadServerLastContactThreshold: text })).toEqual({
            ...NET,
            dead_server_last_contact_threshold: sent,
        });
    });

    const TOO_SOON = /^Below one minute, autopilot removes nodes that are alive/;
    const SOON = /^A node may need longer than this/;
    const LATE = /^Dead voters would count against the majority for too long/;
    const TOO_LATE = /^Above one hour, dead voters accumulate/;
    const NONE = /^Invalid duration/;
    test.each([
        ["10s", TOO_SOON],
        ["59s", TOO_SOON],
        ["60s", SOON],
        ["1m", SOON],
        ["119s", SOON],
        ["901s", LATE],
        ["16m", LATE],
        ["30m", LATE],
        ["1h", LATE],
        ["3600s", LATE],
        ["3601s", TOO_LATE],
        ["61m", TOO_LATE],
        ["24h", TOO_LATE],
        ["", NONE],
        ["0s", NONE],
        ["5", NONE],
        ["5 minutes", NONE],
        ["5m0", NONE],
    ])("%j is refused, with its own reason and the same remedy", (text, why) => {
        for (const nodes of CLUSTER_SIZES) {
            const failures = findAutopilotFailures(nodes, { deadServerLastContactThreshold: text });
            expect(failures).toEqual([
                { property: "deadServerLastContactThreshold", reason: expect.stringMatching(why) },
            ]);
            expect(JSON.stringify(failures)).toContain("Use 2m to 15m, or leave it out for the default, 5m.");
        }
    });
});

describe("minimum of voters", () => {
    test.each([
        [3, 3],
        [5, 3],
        [5, 4],
        [5, 5],
        [7, 3],
        [7, 7],
    ] as [ClusterSize, number][])("of %d nodes %d is accepted", (nodes, minQuorum) => {
        expect(accept(nodes, { minQuorum })).toEqual({ ...NET, min_quorum: minQuorum });
    });

    test.each([
        [5, 2, /^With fewer than 3 voters, .* Give a whole number from 3 to 5, or leave it out\.$/],
        [5, 0, /^With fewer than 3 voters, /],
        [5, -3, /^With fewer than 3 voters, /],
        [3, 2, /^With fewer than 3 voters, .* Give 3, or leave it out\.$/],
        [5, 6, /^The cluster has only 5 nodes, so dead ones would never be removed\. /],
        [3, 5, /^The cluster has only 3 nodes.* Give 3, or leave it out\.$/],
        [5, 3.5, /^Not a whole number\. Give a whole number from 3 to 5/],
        [5, NaN, /^Not a whole number\./],
        [1, 3, /^A single node has no other voters to keep\. /],
        [1, 0, /^A single node has no other voters to keep\. /],
    ] as [ClusterSize, number, RegExp][])("of %d nodes %d is refused", (nodes, minQuorum, reason) => {
        expect(findAutopilotFailures(nodes, { minQuorum })).toEqual([
            { property: "minQuorum", reason: expect.stringMatching(reason) },
        ]);
    });
});

test("both faults are named at once", () => {
    const failures = findAutopilotFailures(5, { deadServerLastContactThreshold: "10s", minQuorum: 2 });
    expect(failures).toMatchObject([
        { property: "deadServerLastContactThreshold" },
        { property: "minQuorum" },
    ]);
});

test("whatever is accepted keeps a majority of 3 or more, and waits 2 to 15 minutes", async () => {
    await fc.assert(
        fc.property(
            fc.constantFrom(...CLUSTER_SIZES),
            fc.integer({ min: 1, max: 5_000 }),
            fc.constantFrom("s", "m", "h"),
            fc.integer({ min: -2, max: 9 }),
            (nodes, count, unit, minQuorum) => {
                const failures = findAutopilotFailures(nodes, {
                    deadServerLastContactThreshold: `${count}${unit}`,
                    minQuorum,
                });
                const seconds = count * { s: 1, m: 60, h: 3_600 }[unit];
                expect(failures.length === 0).toBe(
                    seconds >= 120 && seconds <= 900 && minQuorum >= 3 && minQuorum <= nodes,
                );
            },
        ),
    );
});
