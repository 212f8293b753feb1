/** Crash safety of AccountMfa on the real engine: killed once in each further kind of change, and answers lost. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { ACCOUNT, accountProgram, EC, OFFICE } from "../../../support/outscale/account-program";
import {
    FIRST,
    IN_USE,
    interruptScenario,
    SECOND,
    useLanes,
    type Scenario,
} from "../../../support/outscale/crashes";

const NEW_OFFICE = "198.51.100.200";

const SCENARIOS: readonly Scenario[] = [
    { name: "the first deployment", before: [], target: FIRST, addresses: [[OFFICE]], kills: 12 },
    {
        name: "a second rotation, which drops the first authority",
        before: [FIRST, SECOND],
        target: accountProgram({ authority: { ...EC, generation: 3 }, inUse: IN_USE }),
        addresses: [[OFFICE]],
        kills: 7,
    },
    {
        name: "a new key for a client",
        before: [FIRST],
        target: accountProgram({ clients: { operator: { keyAlgorithm: "EC-P384" }, ci: EC } }),
        addresses: [[OFFICE]],
        kills: 4,
    },
    {
        name: "another backup address",
        before: [FIRST],
        target: accountProgram({
            backupIpRanges: [`${NEW_OFFICE}/32`],
            protect: [...(ACCOUNT.protect ?? []).slice(0, 2), { name: "office", sourceIp: NEW_OFFICE }],
        }),
        addresses: [[OFFICE, NEW_OFFICE]],
        kills: 4,
    },
    { name: "destruction", before: [FIRST], target: undefined, addresses: [[OFFICE]], kills: 11 },
];

describe("crash safety of AccountMfa in further changes, on the real engine", function () {
    this.timeout(900_000);
    const lanes = useLanes(SCENARIOS);
    let lost = 0;

    for (const scenario of SCENARIOS) {
        it(`keeps everyone admitted, and converges, where it interrupts ${scenario.name}`, async () => {
            lost += await interruptScenario(lanes, scenario);
        });
    }

    it("lost answers in every scenario that changes the account", () => {
        assert.ok(lost >= SCENARIOS.length - 1, `${lost} answers lost`);
    });
});
