/** Tests which CloudHSM operations are refused before a token is made, each beside the nearest one that passes. */
import { expect, test } from "@jest/globals";
import { hsmRefusalError } from "../../../../../provider/cloudhsm/cli/errors";
import { describeConditions } from "../../../../../provider/cloudhsm/operation/conditions";
import type {
    HsmOperation,
    QuorumService,
    UserOperation,
} from "../../../../../provider/cloudhsm/operation/operation";
import { checkOperationEffect, type LiveCluster } from "../../../../../provider/cloudhsm/runner/checks";
import { hsmUser } from "../../../../support/cloudhsm/quorum";
import { APPROVERS, buildManifest, POLICY } from "../fake-cluster";

type Change = Partial<LiveCluster>;

const ADMINS = APPROVERS.map(({ username }) => hsmUser(username));
const onApp = (action: UserOperation["action"]) =>
    ({ action, username: "App", role: "crypto-user" }) as const;
const set = (service: QuorumService, value: number) =>
    ({ action: "setQuorumValue", service, value }) as const;
const withApp = (more = {}) => ({ users: [...ADMINS, hsmUser("app", { role: "crypto-user", ...more })] });
const fill = (count: number, users = ADMINS) => ({
    users: [...users, ...Array.from({ length: count - users.length }, (_, index) => hsmUser(`u${index}`))],
});

const check = (operation: HsmOperation, change: Change) => () => {
    const manifest = buildManifest(operation);
    checkOperationEffect(
        { ...manifest, manifest, approvals: [], policy: POLICY, completedManifests: [] },
        { users: ADMINS, values: { user: 2, quorum: 2 }, hsmCount: 3, ...change },
    );
};

test.each<[string, HsmOperation, Change, Change]>([
    ["no user App", onApp("changePassword"), {}, withApp()],
    ["no user App", onApp("changePassword"), withApp({ role: "admin" }), withApp({ role: "inconsistent" })],
    ["no user App", onApp("removeMfa"), {}, withApp({ hasMfa: true })],
    ["with the role admin", onApp("createUser"), withApp({ role: "admin" }), {}],
    ["maximum of 1024", onApp("createUser"), fill(1_024), fill(1_023)],
    [
        "maximum of 1024",
        onApp("createUser"),
        fill(1_024),
        fill(1_024, withApp({ clusterCoverage: "inconsistent" }).users),
    ],
    ["no quorum for the service", set("cluster", 3), {}, { values: { user: 2, quorum: 2, cluster: 1 } }],
    ["Set quorum to at least 3", set("user", 3), {}, { values: { user: 2, quorum: 3 } }],
    ["Set quorum to at least 3", set("user", 3), {}, { values: { user: 2, quorum: 1 } }],
    ["Set quorum to at least 3", set("user", 3), {}, { values: { user: 4, quorum: 2 } }],
])("refuses with %j (%#)", (text, operation, refused, allowed) => {
    expect(check(operation, refused)).toThrow(text);
    expect(check(operation, allowed)).not.toThrow();
});

test("the requester is not deleted, though the manifest was approved", () => {
    const remove = (username: string) => check({ action: "deleteUser", username, role: "admin" }, {});
    expect(remove("admin1")).toThrow("their own user");
    expect(remove("admin2")).not.toThrow();
});

test("only a crypto user's deletion mentions keys, and a creation has no hidden conditions", () => {
    expect(describeConditions(onApp("deleteUser"))).toContain("owns keys");
    expect(describeConditions({ ...onApp("deleteUser"), role: "admin" })).not.toContain("keys");
    expect(describeConditions(onApp("changePassword"))).not.toContain("keys");
    expect(describeConditions(onApp("createUser"))).toBeUndefined();
});

test.each([
    ["Cannot change the password during a login", "Log out."],
    ["Blocked", "Log out."],
    ["Quorum Failed", "Generate a new token"],
])("the refusal %j is answered with %j, and not taken for a failed login", (text, remedy) => {
    expect(hsmRefusalError("do it", text, "Log out.").remedy).toContain(remedy);
});
