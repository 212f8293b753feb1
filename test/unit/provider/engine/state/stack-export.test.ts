/** The checks that read the stack's export. A script stands in for the CLI. */
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, jest, test } from "@jest/globals";
import { Declarations } from "../../../../../provider/engine/declarations";
import { identifyAccount } from "../../../../../provider/outscale/binding/verify-account";
import { readStack } from "../../../../../provider/outscale/binding/stack-records";
import { initComponentRun } from "../../../../../provider/outscale/mfa/component-run";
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

test.each([undefined, "", "0", "false", "1"])(
    "a failed export refuses, unless PORTCULLIS_WITHOUT_STATE is 1: %p",
    async (value) => {
        const context = runWith({ resources: "none" });
        setVariable("PORTCULLIS_WITHOUT_STATE", value);
        const outcome = await readStack(context).then(() => "passed", String);
        expect(outcome).toContain(value === "1" ? "passed" : "printed no state");
    },
);

test("the CLI runs beside Pulumi.yaml, and not in the folder of `main`", async () => {
    const context = runWith({});
    const project = realpathSync(createFolder());
    mkdirSync(join(project, "src"));
    writeFileSync(join(project, "Pulumi.yaml"), "main: src/index.js");
    writeFileSync(join(project, "pulumi"), '#!/bin/sh\necho "error: in $(pwd -P)." >&2; exit 1', {
        mode: 0o755,
    });
    setVariable("PATH", project);
    const cwd = jest.spyOn(process, "cwd").mockReturnValue(join(project, "src"));
    const outcome = await readStack(context).then(() => "passed", String);
    cwd.mockRestore();
    expect(outcome).toContain(`in ${project}.`);
});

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
