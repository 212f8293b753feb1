/** What the removal of a component says about an update that did not finish. The rehearsal has the real engine. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { Declarations } from "../../../../../provider/engine/declarations";
import { ANCHOR_TYPE } from "../../../../../provider/engine/engine-names";
import { leftoverCheck } from "../../../../../provider/engine/state/leftover-check";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

const OWNER = "portcullis:index:FederatedCredentials";
const parent = `urn:pulumi:prod::shop::${OWNER}::sso`;
const toChild = (type: string, name: string, more = {}) => ({
    urn: `urn:pulumi:prod::shop::${OWNER}$${type}::${name}`,
    type,
    parent,
    ...more,
});
const CHECK = toChild("portcullis:shared:LeftoverCheck", "sso-leftover-check", { id: "own" });
const ROLE = toChild("aws:iam/role:Role", "sso-ci", { inputs: { name: "ci" } });
const STATE = { stack: "organization/shop/prod", spared: [] };
const ADDED = 'the policy "all" of the role "old"';

interface Removal {
    readonly resources?: readonly object[];
    readonly pending?: readonly object[];
    readonly spared?: string[];
    readonly isDestroy?: boolean;
}

/** Returns what the deletion logs. A script stands in for the CLI. */
async function remove({ resources = [], pending = [], spared = [], isDestroy = false }: Removal) {
    const folder = createFolder();
    const deployment = {
        resources: [{ urn: parent, type: OWNER }, CHECK, ...resources],
        pending_operations: pending.map((resource) => ({ type: "creating", resource })),
    };
    const script = `#!/bin/sh\necho '${JSON.stringify({ deployment }).replaceAll("\\", "\\\\")}'`;
    writeFileSync(join(folder, "pulumi"), script, { mode: 0o755 });
    setVariable("PATH", folder);
    const declared = new Declarations();
    declared.findRunningStack = () => Promise.resolve(isDestroy ? undefined : "prod");
    const logged: unknown[] = [];
    const context = { declared, client: undefined, now: () => new Date(), sleep: () => Promise.resolve() };
    await leftoverCheck.delete("own", { ...STATE, spared }, { ...context, log: (each) => logged.push(each) });
    expect(declared.stack).toBeUndefined();
    return logged;
}

test("an update fails, and names a role whose creation was interrupted", async () => {
    await expect(remove({ pending: [ROLE] })).rejects.toThrow(
        /delete-role --role-name ci[^]*--clear-pending-creates --yes --stack prod/,
    );
});

test("`destroy` names what an adopted role has got", async () => {
    expect(await remove({ spared: [ADDED], isDestroy: true })).toEqual([
        { warnings: [{ text: expect.stringContaining(ADDED) }] },
    ]);
});

test("`destroy` names the role, and goes on", async () => {
    const logged = JSON.stringify(await remove({ pending: [ROLE], isDestroy: true }));
    expect(logged).toMatch(/delete-role --role-name ci.*--stack prod/);
});

test.each<[string, Removal]>([
    ["nothing is pending", {}],
    ["the state has the role", { pending: [ROLE], resources: [ROLE] }],
    [
        "the pending role is the program's own",
        { pending: [{ ...ROLE, urn: `urn:pulumi:prod::shop::${ROLE.type}::x` }] },
    ],
    ["the component stays", { pending: [ROLE], resources: [toChild(ANCHOR_TYPE, "sso-anchor")] }],
    ["an adopted role has got a policy, which the update deletes", { spared: [ADDED] }],
])("an update passes if %s", async (_case, removal) => {
    expect(await remove(removal)).toEqual([]);
});

test.each([
    ["keeps what a retry no longer finds new", [ADDED], [], []],
    ["adds what a retry adds", [ADDED], ["more"], ["spared"]],
    ["forgets it once the protection is off", [ADDED], undefined, ["spared"]],
])("the state %s", async (_case, last, spared, changed) => {
    const [state, inputs] = [
        { ...STATE, spared: last },
        { ...STATE, spared },
    ];
    expect(leftoverCheck.diff(state, inputs, new Date()).changed).toEqual(changed);
    const next = await leftoverCheck.update("own", state, inputs, undefined as never);
    expect(next.spared).toEqual(spared && [...last, ...spared]);
});
