/** Which gates `portcullis status` takes for closed once a server's certificate has expired. */
import { expect, test } from "@jest/globals";
import { closeExpiredServers } from "../../../../cli/status/expired-servers";
import type { ComponentAccess } from "../../../../provider/read-access";
import type { Expiry } from "../../../../provider/shared/access/gate";

const at = "2027-01-01T00:00:00Z";
const ENDED = { what: "", tier: "server", at, renewal: "" };
const ROOT = { what: "", tier: "root", at: "2030-01-01", renewal: "", fingerprint: "root" };

function describeComponent(type: string, name: string, ...expiries: Expiry[]): ComponentAccess {
    const gate = {
        id: "",
        title: "",
        entries: [{ who: "ada", how: [], conditions: {} }],
        fix: "",
        recovery: "",
    };
    return { id: name, type, name, unread: [], access: { gates: [gate], expiries } };
}
const cluster = (name: string, ...expiries: Expiry[]) => describeComponent("VaultCluster", name, ...expiries);
const authority = (...expiries: Expiry[]) => describeComponent("OfflineAuthority", "acme", ...expiries);
const [access, initialization] = [
    describeComponent("VaultAccess", "a"),
    describeComponent("VaultInitialization", "init", ROOT),
];

test.each<[string, ComponentAccess[], string[]]>([
    [
        "the only cluster's",
        [cluster("one", ENDED), access, describeComponent("AccountMfa", "mfa")],
        ["one", "a"],
    ],
    ["only a replaced one", [cluster("one", { ...ENDED, kind: "handover" }), access], []],
    ["one of two clusters'", [cluster("one", ENDED), cluster("two"), access], ["one"]],
    ["that of the cluster of the same name", [cluster("a", ENDED), cluster("two"), access], ["a", "a"]],
    [
        "one beside another Vault",
        [cluster("one", ENDED), describeComponent("DevelopmentVault", "dev"), access],
        ["one"],
    ],
    ["one below the nodes' root", [authority(ENDED, ROOT), initialization], ["init"]],
    ["one below another root", [authority(ENDED, { ...ROOT, fingerprint: "other" }), initialization], []],
    ["a root without a server", [authority({ ...ROOT, at }), initialization], []],
])("%s", (_title, components, closed) => {
    const result = closeExpiredServers(components, new Date(at));
    expect(
        result.filter((each) => each.access.gates[0]?.entries.length === 0).map(({ name }) => name),
    ).toEqual(closed);
});
