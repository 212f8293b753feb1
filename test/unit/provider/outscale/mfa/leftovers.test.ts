/** Which rules and CAs count as left over from an interrupted update of AccountMfa. A script stands in for the CLI. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import type { PlanSnapshot } from "../../../../../provider/outscale/mfa/access-change";
import { getComponentRun } from "../../../../../provider/outscale/mfa/component-run";
import { findLeftovers } from "../../../../../provider/outscale/mfa/leftovers";
import { newAccount, startProcess } from "../../../../support/outscale/outscale";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const TYPE = "portcullis:outscale:ApiAccessRule";
const OWN = "p/s account-rule-guests-1";
const toResource = (id: string) => ({ urn: `urn:pulumi:s::p::${TYPE}::${id}`, type: TYPE, id, custom: true });

interface Scene {
    readonly rule?: { readonly Description: string; readonly CaIds?: string[] };
    /** The description of a second CA. */
    readonly ca?: string;
    readonly held?: readonly string[];
    /** What the running update has created or reused, and its export does not show. */
    readonly claimed?: readonly string[];
    readonly pending?: object;
    readonly knownRules?: readonly string[];
}

/** The state has the CA "ca-1" and its rule "aar-1". */
async function find({
    rule,
    ca,
    held = [],
    claimed = [],
    pending,
    knownRules = [],
}: Scene): Promise<string[]> {
    const deployment = {
        resources: ["ca-1", "aar-1", ...held].map(toResource),
        pending_operations: pending && [
            { type: "creating", resource: { ...toResource(""), inputs: pending } },
        ],
    };
    const folder = createFolder();
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\necho '${JSON.stringify({ deployment })}'`, {
        mode: 0o755,
    });
    setVariable("PATH", folder);
    const { context } = startProcess(newAccount());
    context.declared.stack = "s";
    for (const id of claimed) context.client.claimedIds.add(id);
    const inputs = { plan: "account", description: "p/s account-ca-1" };
    context.declared.add("outscale:Ca", { inputs, last: {} });
    const criteria = { CaIds: ["ca-1"], Cns: [], IpRanges: [] };
    const rules = [
        { ...criteria, ApiAccessRuleId: "aar-1", Description: "p/s account-rule-certificate-1" },
        ...(rule ? [{ ...criteria, ApiAccessRuleId: "aar-2", ...rule }] : []),
    ];
    const cas = [
        { CaId: "ca-1", Description: inputs.description },
        ...(ca === undefined ? [] : [{ CaId: "ca-2", Description: ca }]),
    ];
    const run = getComponentRun("account", context);
    run.listedRuleIds.add("aar-1");
    // The cast is safe: nothing else of the snapshot is read.
    run.planSnapshot = { live: { rules, cas }, hints: { knownRules } } as unknown as PlanSnapshot;
    const { ruleIds, caIds } = await findLeftovers("account", context);
    return [...ruleIds, ...caIds];
}

test.each<[string, Scene, string]>([
    ["a rule for certificates", { rule: { Description: OWN } }, "aar-2"],
    ["a backup rule", { rule: { Description: "p/s account-backup-rule", CaIds: [] } }, "aar-2"],
    [
        "a rule with its own description",
        { rule: { Description: "Guests" }, pending: { description: "Guests", caIds: ["ca-1"] } },
        "aar-2",
    ],
    [
        "a rule of a CA that this update has reused",
        { rule: { Description: OWN, CaIds: ["ca-2"] }, ca: "p/s account-ca-2", claimed: ["ca-2"] },
        "aar-2",
    ],
    ["a CA", { ca: "p/s account-ca-2" }, "ca-2"],
])("finds %s", async (_title, scene, id) => {
    expect(await find(scene)).toEqual([id]);
});

test.each<[string, Scene]>([
    ["a rule that somebody has made for the component's CA", { rule: { Description: "Guests" } }],
    ["a rule of another stack", { rule: { Description: "p/t account-backup-rule", CaIds: [] } }],
    ["a rule in `knownRules`", { rule: { Description: OWN }, knownRules: ["aar-2"] }],
    ["a rule that another resource holds", { rule: { Description: OWN }, held: ["aar-2"] }],
    [
        "the rule and the CA of a lost state",
        { rule: { Description: OWN, CaIds: ["ca-2"] }, ca: "p/s account-ca-1" },
    ],
    ["a CA that the state has", { ca: "p/s account-ca-2", held: ["ca-2"] }],
    ["a CA that this update has reused", { ca: "p/s account-ca-2", claimed: ["ca-2"] }],
    ["somebody else's CA", { ca: "p/s partners" }],
])("spares %s", async (_title, scene) => {
    expect(await find(scene)).toEqual([]);
});
