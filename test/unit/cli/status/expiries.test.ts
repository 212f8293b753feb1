/** How each format of `portcullis status` shows what has expired, what is to be handed over, and what was replaced. */
import { expect, test } from "@jest/globals";
import { formatFleetReport } from "../../../../cli/status/fleet-text";
import { formatMetrics } from "../../../../cli/status/prometheus";
import { formatReport } from "../../../../cli/status/text";
import { describeSecretIdExpiry, readDeployedAppRoles } from "../../../../components/vault/vault-pki/access";
import type { AppRoleSettings } from "../../../../components/vault/vault-pki/settings";
import { getAppRoleSuffix } from "../../../../components/vault/vault-pki/auth/app-role";
import type { DeployedChild } from "../../../../components/shared/state/find-deployment";
import type { Expiry, Gate } from "../../../../provider/shared/access/gate";
import { assessResources, type Stored } from "../../../support/status/assess-resources";
import { serializeAccess } from "../../../../provider/shared/access/stored/record";

const END = "2030-01-01T00:00:00.000Z";
const [EARLY, SOON, LATE] = [new Date("2029-01-01"), new Date("2029-12-31"), new Date(END)];
const EXPIRY = { what: "the pass", at: END, renewal: "Act in time.", afterExpiry: "Act late." };
const GATE: Gate = {
    id: "door",
    title: "the door",
    entries: [{ who: "ada", how: [], conditions: {} }],
    fix: "",
    recovery: "",
};

function record(
    name: string,
    expiries: readonly Expiry[],
    componentType = "VaultPki",
    gates: readonly Gate[] = [],
): Stored {
    return [
        "shared:AccessRecord",
        `${componentType}-${name}`,
        {
            componentType,
            componentName: name,
            access: serializeAccess({ gates: [...gates], expiries: [...expiries] }),
        },
    ];
}

test.each([
    ["Expires within 30 days:", undefined, SOON, "attention", "Act in time."],
    ["Expired:", undefined, LATE, "attention", "Act late."],
    ["New credentials to hand out:", "handover", EARLY, "attention", "Act in time."],
    ["Expired before its holder confirmed the new one:", "handover", LATE, "ok", "Act late."],
    ["Replaced, but still valid:", "replaced", SOON, "ok", "Act in time."],
] as const)("%s has its step, and alerts only if it needs attention", (heading, kind, now, state, step) => {
    const report = assessResources([record("one", [{ ...EXPIRY, kind }])], now);
    expect(report.state).toBe(state);
    expect(formatReport(report).includes("may be locked out")).toBe(heading.startsWith("Ended"));
    expect(formatReport(report).trim().split(/\n\s*/).slice(1)).toEqual([
        heading,
        expect.stringContaining("the pass"),
        step,
        ...(heading === "Expired:" ? ["See node_modules/pulumi-portcullis/docs/emergency/expired.md."] : []),
    ]);
    expect(formatFleetReport([report]).includes("docs/emergency/expired.md")).toBe(heading === "Expired:");
    expect(formatMetrics([report]).includes("status_expiry_timestamp")).toBe(state === "attention");
    expect(formatMetrics([report]).includes("status_earlier_expiry_timestamp")).toBe(kind !== undefined);
    expect(formatFleetReport([report])).toContain(state === "ok" ? `${heading} 1` : step);
});

test("a replaced certificate vanishes at its end, but not for a component that still has it", () => {
    const copy = { ...EXPIRY, fingerprint: "AA" };
    const records = [
        record("ca", [{ ...copy, kind: "replaced" }], "OfflineAuthority"),
        record("user", [copy]),
    ];
    expect(assessResources(records, SOON).state).toBe("attention");
    expect(assessResources(records, LATE).expiries).toMatchObject([{ component: "user" }]);
});

test.each([
    [undefined, LATE],
    ["handover", EARLY],
] as const)("nothing that needs attention is folded: kind %s", (kind, now) => {
    const expiries = Array.from({ length: 60 }, (_, index) => ({
        what: `pass-${index}`,
        at: END,
        kind,
        renewal: `step-${index % 20}`,
    }));
    const report = assessResources([record("one", expiries)], now);
    expect(formatReport(report).match(/(pass|step)-\d+/g)).toHaveLength(80);
    expect(
        formatFleetReport(Array.from({ length: 10 }, () => report)).match(/(pass|step)-\d+/g),
    ).toHaveLength(800);
});

test("an expired server closes only the gates that must be its own", () => {
    const records = [
        record("old", [EXPIRY], "VaultCluster", [GATE]),
        record("new", [], "VaultCluster", [GATE]),
        ...["old", "either"].map((name) => record(name, [], "VaultAccess", [GATE])),
    ];
    const listClosed = (now: Date) =>
        assessResources(records, now).gates.flatMap(({ component, entries }) =>
            entries.length === 0 ? component : [],
        );
    expect([SOON, LATE].map(listClosed)).toEqual([[], ["old", "old"]]);
});

test("an AppRole no longer gets in once its secret id has expired", () => {
    const children = (["certManager", "snapshot"] as const).map((roleName): Partial<DeployedChild> => ({
        suffix: getAppRoleSuffix(roleName),
        outputs: { backend: "approle", roleName, secretIdBoundCidrs: ["10.0.0.0/16"] },
    }));
    // The two functions read only the properties that are given.
    const gates = readDeployedAppRoles("pki", children as DeployedChild[], "");
    const role = { name: "snapshot", secretIdGeneration: 1 } as AppRoleSettings;
    const stored = record("pki", [describeSecretIdExpiry("pki", "snapshot", role, END)], "VaultPki", gates);
    const listWho = (now: Date) => assessResources([stored], now).gates[0]?.entries.map(({ who }) => who);
    expect([SOON, LATE].map(listWho)).toEqual([["certManager", "snapshot"], ["certManager"]]);
});

test.each([
    ["one", "2030-01-01 the pass"],
    ["another", "2030-01-01 one: the pass"],
])("an expiry that mentions %s is printed as %s", (mentions, line) => {
    expect(formatReport(assessResources([record("one", [{ ...EXPIRY, mentions }])], SOON))).toContain(line);
});

test.each([true, false])(
    "a closed gate's remedy adds the page unless it has a section: %s",
    (hasRecoverySection) => {
        const gate = { ...GATE, entries: [], recovery: "Knock.", hasRecoverySection };
        const { findings } = assessResources([record("one", [], "VaultPki", [gate])], EARLY);
        expect(findings.map(({ remedy }) => remedy === "Knock.")).toEqual([hasRecoverySection]);
    },
);
