/** AccountMfa's children in runs that leave some of them out, and under resource options. */
import { describe, expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { OutscaleAccount } from "../../../../../emulators/outscale";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC, OFFICE } from "../../../../support/outscale/account-program";
import { putRule } from "../../../../support/outscale/outscale";
import { shapeOf } from "../../../../support/outscale/staged-account";
import { AccountStack, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";

const MOVED = { backupIpRanges: ["192.0.2.10/32"] };

describe("a run with `--target`", () => {
    it("changes no rule without the plan", async () => {
        const stack = await openDeployed();
        const old = stack.find("account-backup-rule");
        const preview = (inputs: object) =>
            stack
                .startProvider()
                .preview([{ old, resource: { ...old, inputs: { ...old.inputs, ...inputs } } }]);
        expect((await preview({})).changed).toEqual([]);
        await expect(preview({ ipRanges: ["192.0.2.10/32"] })).rejects.toThrow("without `--target`");
    });

    it.each(["account-rule-certificate-1", "account-backup-rule"])(
        "does not delete %s without the plan",
        async (name) => {
            const stack = await openDeployed();
            const before = stack.account.snapshot();
            stack.sourceAddress = OFFICE;
            await expect(stack.startProvider().destroy([stack.find(name)])).rejects.toThrow(
                "excludes the plan",
            );
            expect(stack.account.snapshot()).toBe(before);
        },
    );

    it("is refused if it leaves out a new generation", async () => {
        const stack = await openDeployed();
        const [old, process] = [stack.find("account-plan"), stack.startProvider()];
        process.declared.markDeployment();
        const inputs = { ...old.inputs, rules: [{ name: "certificate-2", authorityPems: [null] }] };
        await expect(process.preview([{ old, resource: { ...old, inputs } }])).rejects.toThrow(
            "leaves out the new CA generation",
        );
    });

    it("deletes no dropped rule while it leaves out another one", async () => {
        const stack = await openDeployed();
        await stack.up(mfa({ rules: { certificate: {}, spare: { cns: ["ci"] } } }));
        const steps = (await stack.listSteps()).filter(
            ({ resource }) => resource.name !== "account-backup-rule",
        );
        const [proof, process, before] = [
            stack.find("account-settled"),
            stack.startProvider(),
            stack.account.snapshot(),
        ];
        process.declared.markDeployment();
        await process.preview(steps);
        const inputs = { ...process.declared.listInputs("outscale:ApiAccessProof").at(-1) };
        await process.getProvider(proof).update(proof.id, revealSecrets(proof.outputs), inputs);
        expect(stack.account.snapshot()).toBe(before);
    });
});

describe("resource options", () => {
    it("`retainOnDelete` still ends what the program takes out, and keeps the account closed in a destroy", async () => {
        const [stack, opts] = [await openDeployed(), { retainOnDelete: true }];
        await stack.up(mfa({ accessKeys: { ci: { lifetime: "90d" } } }, opts));
        await stack.up(mfa({ ...MOVED, clients: { operator: EC } }, opts));
        expect((await openDeployed()).listAdmitted(stack.account, OFFICE)).toEqual(["operator"]);
        expect(stack.account.snapshot().keys).toHaveLength(1);
        const destroyed = stack.copy();
        await destroyed.startProvider().destroy();
        expect(destroyed.listAdmitted()).toEqual(["operator"]);
        await stack.up(mfa({ keepDefaultRule: true }, opts));
        expect(stack.listAdmitted()).toEqual(["everybody"]);
    });

    it("`protect` lets a client and a rule go, but not the component", async () => {
        const stack = await openDeployed();
        await stack.up(mfa({}, { protect: true }));
        await stack.up(mfa({ ...MOVED, clients: { operator: EC } }, { protect: true }));
        expect(await stack.expectRefusal(() => undefined)).toContain(
            "deletionProtection: false: It is protected",
        );
    });
});

describe("the final proof", () => {
    it("leaves alone a rule that somebody else made, and a retained one in `knownRules`", async () => {
        const stack = await openDeployed();
        await stack.up(mfa({}, { retainOnDelete: true }));
        putRule(stack.account, { ipRanges: ["192.0.2.77"] });
        const before = stack.account.rules();
        await stack.up(
            mfa({ ...MOVED, knownRules: [stack.find("account-backup-rule").id] }, { retainOnDelete: true }),
        );
        expect(stack.account.rules()).toEqual([...before, expect.anything()]);
    });

    it("still restores the default rules after the state has lost their records", async () => {
        const stack = await openDeployed();
        stack.resources = stack.resources.filter(({ type }) => !type.includes("outscale:"));
        await stack.up();
        expect(stack.listAdmitted()).toEqual(["ci", "operator"]);
        await stack.startProvider().destroy();
        expect(shapeOf(stack.account)).toEqual(shapeOf(new OutscaleAccount()));
    });
});

it("a rule that has reopened the account is deleted again, unless nobody is protected", async () => {
    const stack = await openDeployed();
    putRule(stack.account, { ipRanges: ["0.0.0.0/0"], description: "by hand" });
    expect(await stack.expectRefusal(mfa({ protect: [] }))).toContain("`protect` is empty");
    await stack.up();
    expect(stack.listAdmitted()).toEqual(["ci", "operator"]);
});

it("no key, password or secret argument is printed, or stored unencrypted", async () => {
    const stack = new AccountStack();
    const [range, password] = ["192.0.2.201", "a long password of a bundle"];
    const printed = await stack.up(
        mfa({
            backupIpRanges: [pulumi.secret(`${range}/32`)],
            accessKeys: { ci: { lifetime: "90d" } },
            bundles: { ci: { password, iterations: 10_000 } },
        }),
    );
    const secrets = ["PRIVATE KEY", range, password, stack.account.snapshot().keys[1]?.SecretKey ?? ""];
    const findSecrets = (text = "") => secrets.filter((secret) => text.includes(secret));
    const omitEncrypted = (_key: string, value: unknown) =>
        pulumi.runtime.isRpcSecret(value) ? undefined : value;
    const leaks = stack.resources.flatMap(({ name, inputs, outputs }) =>
        [...Object.entries(inputs), ...Object.entries(outputs)]
            .filter(([, value]) => findSecrets(JSON.stringify(value, omitEncrypted)).length > 0)
            .map(([property]) => `${name}.${property}`),
    );
    expect(findSecrets(JSON.stringify(stack.resources))).toEqual(secrets);
    expect([...findSecrets(printed), ...leaks]).toEqual([]);
});
