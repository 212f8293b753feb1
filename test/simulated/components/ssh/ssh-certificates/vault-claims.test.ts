/** Tests SshCertificates on a Vault that has others' mounts and roles. */
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import { SshCertificates } from "../../../../../components/ssh/ssh-certificates/ssh-certificates";
import { deploy, preview } from "../../../../../sdk/testing";
import {
    collectTransformed,
    resumeWithRole,
    scriptVault,
    type VaultContents,
} from "../../../../support/vault/scripted-lookups";

const ARGS = { authorities: ["2026"], principals: ["ec2-user"], vault: { mounts: "ssh" } };
const program =
    (changes: object = {}) =>
    (opts?: pulumi.ComponentResourceOptions) => {
        new SshCertificates("cluster", { ...ARGS, ...changes }, opts);
    };
const mounted = (path: string, description = "") => ({
    "sys/mounts": { [`${path}/`]: { type: "ssh", description } },
});

beforeEach(() => {
    for (const level of ["log", "warn"] as const) jest.spyOn(console, level).mockReturnValue();
});
afterEach(() => {
    jest.restoreAllMocks();
});

test.each<[string, VaultContents]>([
    ["was not created by SshCertificates. Set another `vault.mounts`", mounted("ssh/2026")],
    ['the mount "ssh"', mounted("ssh")],
    [
        "in another stack",
        mounted("ssh/2026", "Signs certificates of SSH users: the authority 2026 of cluster"),
    ],
    ["could not be looked up", { "sys/mounts": "denied" }],
])("refuses a path, and writes nothing: %s", async (reason, contents) => {
    const vault = scriptVault(contents);
    await expect(deploy(program(), vault)).rejects.toThrow(reason);
    expect(vault.changed).toEqual([]);
});

test("warns that its policy would cover somebody else's mount", async () => {
    await preview(program(), scriptVault(mounted("ssh/hosts")));
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining('a role "login" of "ssh/hosts"'));
});

test("after a failed update, writes over its own role only", async () => {
    const resume = (options: string) =>
        resumeWithRole(program(), "cluster-authority-2026-role", "login", {
            allowed_critical_options: options,
        });
    expect(await resume("none")).toBeUndefined();
    expect(await resume("")).toContain('"ssh/2026/roles/login" already exists');
});

test("keeps an authority in which somebody else has a role", async () => {
    const authorities = ["2026", "2027"];
    const stack = await deploy(program({ authorities }));
    const vault = scriptVault({ "ssh/2026/roles/login": {}, "ssh/2026/roles/hosts": {} });
    await stack.update(program({ authorities }), vault);
    expect(vault.asked).toEqual(["ssh/2026/roles", "ssh/2027/roles"]);
    await expect(stack.update(program({ authorities: ["2027"] }), vault)).rejects.toThrow(
        'delete it with the role "hosts".',
    );
    const { declare, options } = collectTransformed(program({ authorities }));
    await stack.update(declare, vault);
    expect(options).toEqual({
        "cluster-authority-2026-mount": { retainOnDelete: true },
        "cluster-authority-2026-key": { retainOnDelete: true },
    });
    await stack.update(program({ authorities: ["2027"] }), scriptVault({ "ssh/2026/roles/login": {} }));
});

test("keeps an authority whose roles cannot be listed", async () => {
    const stack = await deploy(program({ authorities: ["2026", "2027"] }));
    const vault = scriptVault({ "ssh/2026/roles": "denied" });
    await expect(stack.update(program({ authorities: ["2027"] }), vault)).rejects.toThrow(
        "could not be looked up",
    );
});
