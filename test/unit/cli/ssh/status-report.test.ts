/** What of a rotation needs somebody. */
import { describe, expect, it } from "@jest/globals";
import { computeSshFingerprint } from "../../../../provider/ssh/public-key";
import type { KeyRecord, WorkerRecord } from "../../../../workloads/ssh/workers/records";
import { buildStatusReport, formatStatusReport, type StatusInputs } from "../../../../cli/ssh/status-report";

const NOW = new Date("2026-12-10T00:00:00.000Z");
const SINCE = "2026-12-01T00:00:00.000Z";
const PUBLIC = "ssh-ed25519 AAAA";
const current: KeyRecord = {
    id: computeSshFingerprint(PUBLIC),
    publicKey: PUBLIC,
    versionId: "v",
    since: SINCE,
    currentSince: SINCE,
};
const pending: KeyRecord = { id: "SHA256:next", publicKey: "ssh-ed25519 BBBB", versionId: "w", since: SINCE };
/** By the pass before. */
const SEEN = "2026-12-09T23:45:00.000Z";
const worker: WorkerRecord = { id: "i-1", status: "ready", since: SINCE, seen: { [current.id]: SEEN } };
const well: StatusInputs = {
    secret: "s",
    publicKey: PUBLIC,
    workers: [worker],
    keys: [current],
    rotation: { isEnabled: true, next: new Date("2026-12-20T00:00:00.000Z"), last: new Date(SINCE) },
};

describe("buildStatusReport", () => {
    it.each<[string, Partial<StatusInputs>, readonly string[]]>([
        ["nothing", {}, []],
        ["nothing where the role may not ask", { rotation: undefined }, []],
        ["no worker", { workers: [] }, ["No workers are known."]],
        [
            "a quarantined worker",
            { workers: [{ ...worker, status: "quarantined", reason: "It is away." }] },
            ["i-1 is quarantined: It is away."],
        ],
        [
            "a worker that was away when the key changed",
            { workers: [worker, { ...worker, id: "i-2", seen: {} }] },
            ["No test login to i-2 has succeeded with the current key. The next reconciliation tries again."],
        ],
        [
            "passes that do not take place any more",
            { workers: [worker, worker].map((each) => ({ ...each, seen: { [current.id]: SINCE } })) },
            [
                `No login to any worker has succeeded since ${SINCE}. Check that the workers are running, and read the Lambda function's log.`,
            ],
        ],
        [
            "nothing where one worker alone is away, as one that is stopped",
            { workers: [worker, { ...worker, id: "i-2", seen: { [current.id]: SINCE } }] },
            [],
        ],
        ["a key by hand", { keys: [] }, ["The secret contains a key that no worker has received."]],
        [
            "a rotation that stands",
            { keys: [current, pending] },
            [`A rotation that started at ${SINCE} has not finished.`],
        ],
        ["not an authority beside another one", { keys: [current, pending], hasAuthorities: true }, []],
        ["not one that has just begun", { keys: [current, { ...pending, since: NOW.toISOString() }] }, []],
        [
            "one that is off",
            { rotation: { isEnabled: false, next: undefined, last: undefined } },
            ["The rotation of the secret is turned off."],
        ],
        [
            "one that did not come",
            { rotation: { isEnabled: true, next: new Date(SINCE), last: undefined } },
            [`The rotation due at ${SINCE} did not run.`],
        ],
    ])("names %s", (_what, but, problems) => {
        expect(buildStatusReport({ ...well, ...but }, NOW).problems).toEqual(problems);
    });

    it("names an instance that has lost the tag", () => {
        expect(buildStatusReport({ ...well, untagged: ["i-9"] }, NOW).problems).toEqual([
            expect.stringMatching(/^i-9 has lost the workers' tag, so its keys cannot be replaced/),
        ]);
    });

    it("takes the key before for none that is to come, although nobody has recorded its end yet", () => {
        const before = { ...pending, currentSince: "2026-01-01T00:00:00.000Z" };
        const { keys, problems } = buildStatusReport({ ...well, keys: [before, current] }, NOW);
        expect(problems).toEqual([]);
        expect(keys[1]).toEqual({
            fingerprint: before.id,
            status: "superseded",
            since: SINCE,
            until: null,
        });
    });

    it("does not call a rotation that has not ended well", () => {
        const begun = { ...pending, since: NOW.toISOString() };
        expect(formatStatusReport(buildStatusReport({ ...well, keys: [current, begun] }, NOW))).toMatch(
            /A rotation is in progress\.\n$/,
        );
    });

    it("shows a worker's reason without what would steer a terminal", () => {
        const reason = "\u001b[2Jaway";
        const report = buildStatusReport(
            { ...well, workers: [{ ...worker, status: "quarantined", reason }] },
            NOW,
        );
        expect(formatStatusReport(report)).toContain("i-1 is quarantined: \\u{1b}[2Jaway");
        expect(formatStatusReport(buildStatusReport(well, NOW))).toMatch(
            /next rotation by 2026-12-20 00:00\n[^]*\n\nAll is well as of 2026-12-09 23:45\.\n$/,
        );
    });
});

it("names the workers' tag, also if no machine has it", () => {
    const report = buildStatusReport({ ...well, workers: [], tag: { key: "Ssh", value: "shop/prod" } }, NOW);
    expect(formatStatusReport(report)).toContain("WORKERS (tag Ssh=shop/prod)");
});
