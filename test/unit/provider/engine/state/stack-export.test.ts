/** The checks that read the running stack's checkpoint. A script stands in for the CLI. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { Declarations } from "../../../../../provider/engine/declarations";
import { identifyAccount } from "../../../../../provider/outscale/binding/verify-account";
import {
    assertProviderCanChange,
    prepareDeletion,
} from "../../../../../provider/outscale/binding/provider-change";
import { readStack } from "../../../../../provider/outscale/binding/stack-records";
import { initComponentRun } from "../../../../../provider/outscale/mfa/component-run";
import { trustRecord } from "../../../../../provider/pki/trust-record";
import { PortcullisError } from "../../../../../provider/shared/errors";
import { newAccount, startProcess, type Mishap } from "../../../../support/outscale/outscale";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const toUrn = (type: string, name: string) => `urn:pulumi:prod::shop::${type}::${name}`;

function runWith(deployment: object, process: Partial<Declarations> = {}) {
    const folder = createFolder();
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\necho '${JSON.stringify({ deployment })}'`, {
        mode: 0o755,
    });
    setVariable("PATH", folder);
    const declared = Object.assign(
        new Declarations(),
        { stack: "prod", findRunningStack: () => Promise.resolve("prod") },
        process,
    );
    return { declared, client: undefined, now: () => new Date(), sleep: () => Promise.resolve() };
}

test.each([
    ["old", "deleting", "has not reached nodes"],
    ["new", "deleting", "deleted"],
    ["old", "updating", "deleted"],
])(
    "a resource depends on the %s trust record, and Pulumi is %s the old one: %s",
    async (needed, operation, outcome) => {
        const type = "portcullis:pki:TrustRecord";
        const context = runWith({
            resources: [{ urn: toUrn("any", "nodes"), type: "any", dependencies: [toUrn(type, needed)] }],
            pending_operations: [{ type: operation, resource: { urn: toUrn(type, "old"), type } }],
        });
        const deletion = trustRecord.delete("trust", { roots: "", lists: [] }, context);
        expect(await deletion.then(() => "deleted", String)).toContain(outcome);
    },
);

test.each([undefined, "", "0", "false", "1"])(
    "a deletion is refused if the CLI exports another stack, unless PORTCULLIS_WITHOUT_STATE is 1: %p",
    async (value) => {
        const context = {
            ...startProcess(newAccount()).context,
            declared: runWith({ resources: [] }).declared,
        };
        setVariable("PORTCULLIS_WITHOUT_STATE", value);
        const deletion = prepareDeletion(
            { token: "outscale:Ca", id: "ca-1", state: { clientCertificates: [] } },
            context,
        );
        expect(await deletion.then(() => "deleted", String)).toContain(
            value === "1" ? "deleted" : "another stack",
        );
    },
);

test.each<[string | undefined, Partial<Declarations>, boolean]>([
    ["true", { isPlugin: true, provider: "shop" }, true],
    ["1", { isPlugin: false }, true],
    ["true", { isPlugin: true }, false],
    [undefined, { isPlugin: true, provider: "shop" }, false],
    ["", { isPlugin: false }, false],
    ["0", { isPlugin: false }, false],
    ["false", { isPlugin: false }, false],
])(
    "with PULUMI_SKIP_CHECKPOINTS=%s, a move to the provider %j is refused: %p",
    async (skips, process, isRefused) => {
        const [type, outputs] = ["portcullis:outscale:Ca", { accountId: "123456789012" }];
        const provider = `${toUrn("pulumi:providers:portcullis", "default_0_3_0")}::id`;
        const context = runWith(
            { resources: [{ urn: toUrn(type, "ca"), type, custom: true, provider, outputs }] },
            process,
        );
        setVariable("PULUMI_SKIP_CHECKPOINTS", skips);
        const outcome = await assertProviderCanChange("outscale:Ca", outputs, context).then(
            () => "passed",
            String,
        );
        expect(outcome).toContain(isRefused ? "needs Pulumi's checkpoints" : "passed");
    },
);

test.each<[string, string | undefined, Mishap, string]>([
    ["is in this account", undefined, undefined, 'aliases: [{ name: "old" }]'],
    ["is in another account", "210987654321", undefined, "passed"],
    ["cannot be in an account whose rules refuse it", undefined, "refused", "passed"],
    ["may be in an account that does not answer", undefined, "unsent", "Unreachable"],
])("a new AccountMfa replaces one of another provider that %s", async (_title, otherId, mishap, expected) => {
    const account = newAccount();
    const accountId = otherId ?? (await identifyAccount(startProcess(account).context.client));
    const [component, type] = ["portcullis:index:AccountMfa", "portcullis:outscale:ApiAccessPlan"];
    const plan = {
        urn: toUrn(`${component}$${type}`, "old-plan"),
        type,
        custom: true,
        parent: toUrn(component, "old"),
        provider: `${toUrn("pulumi:providers:portcullis", "former")}::id`,
        outputs: { accountId },
    };
    const { context, changes } = startProcess(account, { mishap: () => mishap });
    const { declared } = runWith({ resources: [plan] }, { isDeployment: true });
    const newcomer = { urns: [toUrn(component, "new")], otherNames: [], isProtected: false };
    const hints = { component: "new", newcomer, deployed: await readStack({ declared }) };
    const outcome = await initComponentRun(hints, { ...context, declared }).then(
        ([failure]) => failure?.reason ?? "passed",
        (error: unknown) => (error instanceof PortcullisError ? error.code : error),
    );
    expect(outcome).toContain(expected);
    expect(changes()).toEqual([]);
});
