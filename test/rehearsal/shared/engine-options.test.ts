/**
 * A case for each of Pulumi's options that "holds" or is "refused" in docs/reference/topics/lockouts.md, on the real
 * engine and AWS provider. After every write, and at the end, IAM is asked whether the pipeline still gets in.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Policy } from "@pulumi/aws/iam/policy";
import { Provider } from "@pulumi/aws/provider";
import * as pulumi from "@pulumi/pulumi";
import { after, afterEach, before, describe, it } from "mocha";
import { toExportedState } from "../../../provider/engine/state/exported-state";
import { FederatedCredentials } from "../../../sdk/aws";
import type { EngineStack, UpOptions } from "../../../tools/pulumi/engine";
import type { AwsMock } from "../../../tools/services/aws/mock";
import { callIam } from "../../support/aws/lives/account";
import { openAws } from "../../support/failed-updates/aws-gates";
import { WatchedCalls } from "../../support/failed-updates/calls";
import { OUTSCALE } from "../../support/failed-updates/outscale-gate";
import { listMissing } from "../../support/failed-updates/suite";
import { OPENING } from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";
import { failureOf } from "../../support/shared/secrets";
import { assertFinding, runChecks } from "../../support/status/findings";

const ADMIN = "arn:aws:iam::aws:policy/AdministratorAccess";
const ATTACHMENT = "**::sso-deploy-all";
const SAME_NAME = /would replace sso-.*deleting one deletes both/s;
const allow = (Resource: pulumi.Input<string>) => ({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Action: "iam:GetPolicy", Resource }],
});

interface Version {
    readonly leaver?: true;
    readonly joiner?: true;
    /** That of the team's own policy. Another one replaces it. */
    readonly description?: string;
    readonly tag?: string;
    /** Whether the team's policy has a generated name, and so is replaced in the safe order. */
    readonly isUnnamed?: true;
    readonly withoutAudit?: true;
    readonly protect?: string;
    readonly options?: pulumi.ComponentResourceOptions;
}

const declare =
    ({
        leaver,
        joiner,
        description = "first",
        tag = "first",
        isUnnamed,
        withoutAudit,
        protect = "deploy",
        options,
    }: Version = {}) =>
    () => {
        const provider = new Provider("main", { region: "eu-west-3" });
        const policy = JSON.stringify(allow("*"));
        const named = new Policy("named", { name: "team", description, policy, tags: { tag } }, { provider });
        const other = isUnnamed ? "second" : "first";
        const unnamed = new Policy("unnamed", { description: other, policy }, { provider });
        const roles = {
            deploy: {
                subjects: ["pipeline", ...(joiner ? ["joiner"] : [])],
                managedPolicies: { all: ADMIN, named: named.arn, unnamed: unnamed.arn },
            },
            admin: {
                subjects: ["stayer", ...(leaver ? ["leaver"] : [])],
                inlinePolicies: { read: allow(named.arn) },
                managedPolicies: { ...(!withoutAudit && { audit: "arn:aws:iam::aws:policy/SecurityAudit" }) },
            },
        };
        const oidc = { issuer: "https://sso.example.org", clientIds: ["main"] };
        new FederatedCredentials(
            "sso",
            { oidc, roles, protect: [protect] },
            { providers: [provider], ...options },
        );
        return Promise.resolve();
    };

const transform = (name: string, options: pulumi.CustomResourceOptions): pulumi.ComponentResourceOptions => ({
    transforms: [
        (child) =>
            child.name === name ? { props: child.props, opts: { ...child.opts, ...options } } : undefined,
    ],
});

describe("Pulumi's commands and options", function () {
    this.timeout(OPENING);
    const calls = new WatchedCalls();
    const closers: (() => unknown)[] = [];
    let [aws, stack, directory] = [] as unknown as [AwsMock, EngineStack, string];

    const read = async (action: string, RoleName: string) =>
        decodeURIComponent(await callIam(aws, action, { RoleName }));
    const listLockedOut = async () =>
        listMissing({
            pipeline:
                (await read("GetRole", "deploy")).includes("pipeline") &&
                (await read("ListAttachedRolePolicies", "deploy")).includes(ADMIN),
        });
    const up = (version?: Version, options: UpOptions = {}) =>
        stack.up({ program: declare(version), outputs: false, ...options });
    const preview = (version?: Version, options: UpOptions = {}) =>
        stack.preview({ program: declare(version), ...options });
    const assertRefused = async (run: Promise<unknown>, text: RegExp) => {
        assert.match((await failureOf(run)).message, text);
    };
    const findUrn = async (name: string) =>
        toExportedState(await stack.exportState(), "state").resources.find((each) => each.name === name)
            ?.urn ?? "";
    const checkLive = async () =>
        runChecks(toExportedState(await stack.exportState(), "state").resources, aws.environment);

    /** `status` must list the leaver, and ask for attention, exactly as long as the role trusts them. */
    async function assertLeaver(isTrusted: boolean): Promise<void> {
        assert.equal((await read("GetRole", "admin")).includes("leaver"), isTrusted);
        const input = JSON.stringify(await stack.exportState());
        const { code, out } = await runPortcullis(["status", "--state", "-", "--details"], {
            directory,
            input,
        });
        assert.deepEqual([code !== 0, out.includes("leaver")], [isTrusted, isTrusted], out);
    }

    before(async function () {
        ({ aws, stack, directory } = await openAws({
            calls,
            hook: this,
            onEnd: (close) => void closers.push(close),
        }));
        await up({ leaver: true });
        calls.listLockedOut = listLockedOut;
    });
    afterEach(async () => {
        await calls.settle();
        assert.deepEqual([...calls.lockouts.splice(0), ...(await listLockedOut())], []);
        calls.reset();
    });
    after(async () => {
        for (const close of closers.reverse()) await close();
    });

    it("`--target` does not finish a change that it leaves out", async () => {
        await up({ joiner: true }, { target: ["**::sso-deploy"], targetDependents: true });
        assert.match(await read("GetRole", "deploy"), /joiner/);
        await assertLeaver(true);
    });

    it("`--exclude` does not finish it either, and stops before a deletion", async () => {
        const exclude = ["**::sso-admin"];
        await up({}, { exclude });
        await assertLeaver(true);
        await assertRefused(up({ withoutAudit: true }, { exclude }), /leaves out the change of sso-admin/);
        assert.match(await read("ListAttachedRolePolicies", "admin"), /SecurityAudit/);
    });

    it("`ignoreChanges` keeps the change unfinished until it is removed", async () => {
        const options = transform("sso-admin", { ignoreChanges: ["assumeRolePolicy"] });
        await up({ options });
        await assertLeaver(true);
        await up();
        await assertLeaver(false);
    });

    it("A transform that rewrites a policy lets changes finish, and a saved plan apply", async () => {
        const narrow: pulumi.ResourceTransform = ({ type, props, opts }) =>
            type.endsWith(":RolePolicy")
                ? { props: { ...props, policy: JSON.stringify(allow("arn:aws:iam::*:policy/own")) }, opts }
                : undefined;
        const options = { transforms: [narrow] };
        const plan = join(directory, "plan.json");
        await up({ options, leaver: true });
        assertFinding(await checkLive(), "sso drift", "ok");
        await preview({ options, withoutAudit: true }, { plan });
        await up({ options, withoutAudit: true }, { plan });
        await assertLeaver(false);
        assert.doesNotMatch(await read("ListAttachedRolePolicies", "admin"), /SecurityAudit/);
        await up();
        // The role's policy has waited for the new attachment. Until a run drops that dependency, `--target` may fail.
        await up();
    });

    it("`--continue-on-error` goes on if an unchanged policy names a resource that fails", async () => {
        calls.reset({ name: "TagPolicy arn:aws:iam::123456789012:policy/team" });
        const { message } = await failureOf(up({ tag: "second" }, { continueOnError: true }));
        assert.ok(calls.hasStruck, calls.names.join());
        assert.doesNotMatch(message, /stops before|loses access/);
        calls.reset();
        await up();
    });

    it("`--replace` of a grant is refused, with or without `--target`", async () => {
        await assertRefused(preview({}, { replace: [ATTACHMENT] }), SAME_NAME);
        await assertRefused(preview({}, { replace: [ATTACHMENT], target: [ATTACHMENT] }), SAME_NAME);
    });

    it("`--replace` may finish once an update without a preview has deleted the grant", async () => {
        calls.reset({ name: "AttachRolePolicy arn:aws:iam::aws:policy/SecurityAudit admin" });
        await assertRefused(up({}, { replace: ["**::sso-admin-audit"] }), /Denied by the test/);
        calls.reset();
        await preview();
        await up();
        assert.match(await read("ListAttachedRolePolicies", "admin"), /SecurityAudit/);
    });

    it("`state taint` is refused until `state untaint`", async () => {
        const urn = await findUrn("sso-deploy");
        await stack.command(["state", "taint", "--yes", urn]);
        await assertRefused(preview(), SAME_NAME);
        await stack.command(["state", "untaint", "--yes", urn]);
    });

    it("`replaceOnChanges` on a role is refused", async () => {
        const options = transform("sso-deploy", { replaceOnChanges: ["*"] });
        await assertRefused(preview({ joiner: true, options }), SAME_NAME);
    });

    it("Replacing a provider changes no grant", async () => {
        const { changes } = await up({}, { replace: ["**::main"] });
        assert.deepEqual([changes.replace, calls.names], [1, []]);
    });

    it("A managed policy that Pulumi deletes first is refused, and one that it creates first passes", async () => {
        await assertRefused(preview({ description: "second" }), /would replace sso-deploy-named,/);
        await preview({ isUnnamed: true });
    });

    it("`retainOnDelete` on a component still revokes a grant", async () => {
        await up({ options: { retainOnDelete: true } });
        await up({ options: { retainOnDelete: true }, withoutAudit: true });
        assert.doesNotMatch(await read("ListAttachedRolePolicies", "admin"), /SecurityAudit/);
    });

    it("`destroy` deletes no grant", async () => {
        await assertRefused(stack.destroy({ continueOnError: true }), /protect/);
        await assertRefused(stack.destroy({ target: [ATTACHMENT], targetDependents: true }), /protect/);
    });

    it("Removing a component is refused", async () => {
        await assertRefused(stack.up({ program: () => Promise.resolve() }), /protect/);
    });

    it("A component inside `apply` stays if the callback does not run", async () => {
        // The output of a resource that has failed is unknown.
        const program = () => Promise.resolve(void pulumi.output(pulumi.unknown).apply(declare()));
        await assertRefused(stack.up({ program }), /first deploy it with deletionProtection: false/);
        assert.deepEqual(await listLockedOut(), []);
    });

    it("`--refresh` restores what `--skip-preview` has let a replacement remove, which `status --live` finds", async () => {
        await up();
        assertFinding(await checkLive(), "sso drift", "ok", /in AWS are as deployed/);
        // Replaced in this order, an attachment is attached, and then detached.
        const options = transform("sso-admin-audit", { deleteBeforeReplace: false });
        await up({ options }, { replace: ["**::sso-admin-audit"] });
        assertFinding(
            await checkLive(),
            "sso drift",
            "attention",
            /admin has lost the policy .*SecurityAudit/,
        );
        await preview({}, { refresh: true });
        await up({}, { refresh: true });
        assert.match(await read("ListAttachedRolePolicies", "admin"), /SecurityAudit/);
    });

    it("`refresh` hides no change by hand from `status --live`", async () => {
        const [, trust = ""] = /<AssumeRolePolicyDocument>(.+?)</s.exec(await read("GetRole", "admin")) ?? [];
        const PolicyDocument = trust.replaceAll(/&(quot|#34);/g, '"').replace("stayer", "intruder");
        await callIam(aws, "UpdateAssumeRolePolicy", { RoleName: "admin", PolicyDocument });
        const PolicyArn = "arn:aws:iam::aws:policy/SecurityAudit";
        await callIam(aws, "DetachRolePolicy", { RoleName: "admin", PolicyArn });
        for (const options of [{}, { runProgram: true, program: declare() }]) {
            await stack.refresh(options);
            assert.match(JSON.stringify(await stack.exportState()), /intruder/);
            assertFinding(
                await checkLive(),
                "sso drift",
                "attention",
                /gained .*intruder/,
                /sso-admin-audit/,
            );
        }
        assert.match((await up()).stdout, /- intruder.*: as role admin/);
        assertFinding(await checkLive(), "sso drift", "ok");
    });

    it("A refresh that is not stored is still what a change is compared with", async () => {
        const [, trust = ""] = /<AssumeRolePolicyDocument>(.+?)</s.exec(await read("GetRole", "admin")) ?? [];
        const PolicyDocument = trust.replaceAll(/&(quot|#34);/g, '"').replace("stayer", "intruder");
        assert.doesNotMatch((await preview({}, { refresh: true })).stdout, /Who gets in/);
        await callIam(aws, "UpdateAssumeRolePolicy", { RoleName: "admin", PolicyDocument });
        const version = { protect: "admin" };
        await assertRefused(preview(version, { refresh: true }), /would lock out admin/);
        await assertRefused(up(version, { refresh: true, runProgram: true }), /would lock out admin/);
        assert.match(await read("GetRole", "admin"), /intruder/);

        const team = { PolicyArn: "arn:aws:iam::123456789012:policy/team", SetAsDefault: "true" };
        await callIam(aws, "CreatePolicyVersion", {
            ...team,
            PolicyDocument: JSON.stringify(allow("arn:aws:iam::*:policy/own")),
        });
        await callIam(aws, "DetachRolePolicy", {
            RoleName: "admin",
            PolicyArn: "arn:aws:iam::aws:policy/SecurityAudit",
        });
        const { stdout } = await preview({}, { refresh: true });
        assert.match(stdout, /\+ .*SecurityAudit/);
        assert.match(stdout, /Not known yet: what it means to overwrite the policy "named"/);
        await up({}, { refresh: true });
    });
});

describe("Pulumi's settings", function () {
    this.timeout(OPENING);
    const closers: (() => unknown)[] = [];
    after(() => Promise.all(closers.map((close) => close())));

    it("`pulumi:autonaming` refuses a change that would delete first, until it has the printed exemption", async function () {
        const calls = new WatchedCalls();
        const gate = await OUTSCALE.open({ calls, hook: this, onEnd: (close) => void closers.push(close) });
        const setMode = (path: string, mode: string) =>
            gate.stack.command(["config", "set", "--path", `pulumi:autonaming.${path}mode`, mode]);
        const up = (change?: "another backup address") =>
            gate.stack.up({
                program: () =>
                    Promise.resolve().then(() => {
                        gate.declare(change, {});
                    }),
            });
        await setMode("", "verbatim");
        await up();
        calls.reset();
        calls.listLockedOut = () => gate.listLockedOut();
        const { message } = await failureOf(up("another backup address"));
        const [, provider] = /providers: \{ ([\w-]+): \{ mode: default/.exec(message) ?? [];
        assert.deepEqual(calls.names, [], message);
        await setMode(`providers.${provider}.`, "default");
        await up("another backup address");
        await calls.settle();
        assert.deepEqual([calls.names, calls.lockouts], [["CreateApiAccessRule", "DeleteApiAccessRule"], []]);
    });
});
