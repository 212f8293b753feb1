/** The policies as they are written, and the rights that an administrator is found to lack. */
import { expect, test } from "@jest/globals";
import {
    findMissingPermissions,
    REQUIRED_PERMISSIONS,
    POLICIES,
    formatPolicy,
} from "../../../../../provider/vault/initialization/policies";

test("a policy is written rule by rule", () => {
    expect(
        formatPolicy([
            { path: 'a"b', capabilities: ["read", "sudo"] },
            { path: "c/*", capabilities: ["list"] },
        ]),
    ).toBe(
        'path "a\\"b" {\n  capabilities = ["read", "sudo"]\n}\n\npath "c/*" {\n  capabilities = ["list"]\n}\n',
    );
});

test("nodes can leave in order, and see whether they were removed, and nothing else", () => {
    expect(POLICIES["portcullis-node"]?.match(/path "[^"]+"/g)).toEqual([
        'path "sys/storage/raft/configuration"',
        'path "sys/storage/raft/autopilot/state"',
        'path "sys/storage/raft/remove-peer"',
        'path "sys/step-down"',
    ]);
    expect(POLICIES["portcullis-node"]?.match(/sudo/g)).toHaveLength(1);
});

const all = Object.fromEntries(REQUIRED_PERMISSIONS.map(({ path, capabilities }) => [path, capabilities]));

test("nothing is missing where every right is granted, or the token is root's", () => {
    expect(findMissingPermissions(all)).toEqual([]);
    expect(
        findMissingPermissions(Object.fromEntries(REQUIRED_PERMISSIONS.map(({ path }) => [path, ["root"]]))),
    ).toEqual([]);
});

test("every right alone is missed", () => {
    for (const { path, capabilities } of REQUIRED_PERMISSIONS)
        for (const capability of capabilities) {
            const granted = { ...all, [path]: capabilities.filter((each) => each !== capability) };
            expect(findMissingPermissions(granted)).toEqual([`${capability} on ${path}`]);
        }
});

test("a path that is not mentioned, or is denied, grants nothing", () => {
    const { "sys/step-down": _capabilities, ...others } = all;
    expect(findMissingPermissions(others)).toEqual(["update on sys/step-down", "sudo on sys/step-down"]);
    expect(findMissingPermissions({ ...others, "sys/step-down": ["deny"] })).toHaveLength(2);
});
