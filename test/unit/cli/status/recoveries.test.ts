/** Tests that `status` recommends only a recovery that the stack has. */
import { expect, test } from "@jest/globals";
import { chooseRecoveries } from "../../../../cli/status/recoveries";
import type { ComponentAccess } from "../../../../provider/read-access";

function describeComponent(type: string, id: string, notAfter = "2030-01-01T00:00:00Z"): ComponentAccess {
    const entries = [{ who: "alice", how: [], conditions: {}, notAfter }];
    const gate = { id, title: "", fix: "", recovery: "As release 0.6.0 has stored it.", entries };
    return { id: type, type, name: "it", unread: [], access: { gates: [gate], expiries: [] } };
}

const VALID = describeComponent("VaultInitialization", "administrators");
const EXPIRED = describeComponent("VaultInitialization", "administrators", "2020-01-01T00:00:00Z");

test.each<[string, string, ComponentAccess[], RegExp]>([
    ["VaultAccess", "administrators", [VALID], /^The certificates/],
    ["VaultAccess", "no administrators", [], /^Restore the arguments/],
    ["VaultAccess", "one of two clusters closed", [VALID, EXPIRED], /^Restore the arguments/],
    ["FederatedCredentials", "no break-glass identity", [], /root user or another administrator/],
    ["VaultPki", "its own recovery", [], /^As release/],
])("%s with %s", (type, _title, others, recovery) => {
    const [component] = chooseRecoveries(
        [describeComponent(type, "gate"), ...others],
        new Date("2027-01-01"),
    );
    expect(component?.access.gates[0]?.recovery).toMatch(recovery);
});
