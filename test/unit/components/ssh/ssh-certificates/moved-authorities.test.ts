/** Which changes of `vault` are refused on a deployed SshCertificates. */
import { expect, test } from "@jest/globals";
import type { DeployedChild } from "../../../../../components/shared/state/find-deployment";
import { refuseMovedAuthorities } from "../../../../../components/ssh/ssh-certificates/moved-authorities";
import { refusalsOf } from "../../../../support/shared/refusals";

function createChild(suffix: string, type: string, outputs = {}): DeployedChild {
    return { urn: suffix, suffix, type, outputs, formerName: undefined };
}
const SETTLED = createChild("settled-9199c4", "aws:lambda/invocation:Invocation");
const KEY = createChild("authority-2026", "aws:kms/key:Key");
const MOUNT = createChild("authority-2026-mount", "vault:index/mount:Mount", { path: "team/ssh/2026" });

const findRefusals = (mounts: string | undefined, ...children: DeployedChild[]) =>
    refusalsOf(() => {
        refuseMovedAuthorities("cluster", mounts, children);
    }).join("\n");

test("refuses to move trusted authorities, and names the setting that keeps them", () => {
    expect(findRefusals("team/ssh", SETTLED, KEY)).toMatch(/in KMS.*Remove `vault`.*second SshCertificates/);
    for (const mounts of [undefined, "other"])
        expect(findRefusals(mounts, SETTLED, MOUNT)).toContain('Set vault: { mounts: "team/ssh" }');
});

test("accepts authorities that stay, that no worker trusts yet, or that are half moved already", () => {
    expect(findRefusals(undefined, SETTLED, KEY)).toBe("");
    expect(findRefusals("team/ssh", SETTLED, MOUNT)).toBe("");
    expect(findRefusals("team/ssh", KEY)).toBe("");
    for (const mounts of [undefined, "team/ssh"]) expect(findRefusals(mounts, SETTLED, KEY, MOUNT)).toBe("");
});
