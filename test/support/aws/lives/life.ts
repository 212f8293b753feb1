/** Takes a component through one ordinary life, with its default protection, on the real providers and a mock of AWS. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import type { EngineStack, RunResult } from "../../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { errorResponse } from "../../../../tools/services/aws/mock/calls";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callQuery } from "../../../../tools/services/aws/moto-calls";
import { findSimulator } from "../../../oracles/aws/iam-simulate";
import { changesOf, OPENING } from "../../shared/deployment";
import { requireProviders } from "../../shared/providers";
import { failureOf } from "../../shared/secrets";
import { foundOrSkip, type Skippable } from "../../shared/skip";
import { assertFinding, runChecks } from "../../status/findings";
import { awsStacks, type AwsStackOptions } from "../aws-stacks";
import { callIam, listElements, listRoles } from "./account";
import { watchPermissions, type Deployer } from "./permissions";

/**
 * The versions of a program. "extended" has a new resource's output as an argument, more optional arguments, other labels
 * and reordered lists. "updated" is "first" with a change that needs `deniedCall`.
 */
export type Version = "first" | "extended" | "updated";

export interface Scenario<Facts> {
    /** Declares the component with `protection` among its arguments. */
    declare(version: Version, protection: { readonly deletionProtection?: false }): void;
    /** What has to be deployed, and done by hand, before the first version. */
    bootstrap?(stack: EngineStack): Promise<void>;
    /** Reads the services' own state, never Pulumi's. */
    observe(): Promise<Facts>;
    readonly expected: Readonly<Record<Version | "destroyed", Facts>>;
    /** As `<service>:<action>`. */
    readonly deniedCall: string;
    /** Declares "first" with the change of `Life.lockout`. */
    declareLockout?(): void;
    /** Runs `Life.ownCase`, where "updated" is deployed. */
    runOwnCase?(deployUpdated: (refresh?: boolean) => Promise<unknown>, stack: EngineStack): Promise<void>;
}

export interface Surroundings {
    readonly aws: AwsMock;
    readonly directory: string;
    readonly hook: Skippable;
    readonly onEnd: (close: () => unknown) => void;
}

export interface Life<Facts> {
    readonly component: string;
    /** Default: only the AWS provider. */
    readonly plugins?: Pick<AwsStackOptions, "providers" | "realKubernetes">;
    /** Types that are replaced by design, because they only stand for a call. */
    readonly replaceable?: readonly string[];
    /** A change that the component's gate refuses, such as "another principal". */
    readonly lockout?: string;
    /** The title of a case that this component alone has. */
    readonly ownCase?: string;
    readonly deployer: Deployer;
    prepare(surroundings: Surroundings): Promise<Scenario<Facts>>;
}

/** Each case goes on from the one before. */
export function describeLife<Facts>(life: Life<Facts>): void {
    describe(`the life of ${life.component}, on the real providers`, function () {
        this.timeout(900_000);

        const closers: (() => unknown)[] = [];
        after(async () => {
            for (const close of closers.reverse()) await close();
        });
        const open = awsStacks();
        let aws: AwsMock;
        let scenario: Scenario<Facts>;
        let stack: EngineStack;
        let assertPermitted: ReturnType<typeof watchPermissions>;

        const program =
            (version: Version, protection: { readonly deletionProtection?: false } = {}) =>
            () => {
                scenario.declare(version, protection);
                return Promise.resolve();
            };

        /** Without providers: a refused `destroy` drops the engine's own, which no resource uses. */
        async function listUrns(): Promise<string[]> {
            const urns = JSON.stringify(await stack.exportState()).match(/(?<="urn":")[^"]+/g) ?? [];
            // A gate may look up its grants after a failure. No run reads these answers again.
            return urns.filter((urn) => !/::pulumi:providers:|:lookup-/.test(urn)).sort();
        }

        function assertNothingReplaced({ resources }: RunResult): void {
            const replaced = resources.filter(
                ({ operation, type }) => operation === "replace" && !life.replaceable?.includes(type),
            );
            assert.deepEqual(replaced, []);
        }

        async function assertFacts(version: Version | "destroyed"): Promise<void> {
            assert.deepEqual(await scenario.observe(), scenario.expected[version]);
        }

        async function deploy(version: Version, refresh = false): Promise<RunResult> {
            const result = await stack.up({ program: program(version), outputs: false, refresh });
            await assertFacts(version);
            return result;
        }

        async function assertNoChanges(version: Version): Promise<void> {
            const preview = await stack.preview({ program: program(version), diff: true });
            assert.deepEqual(changesOf(preview), {}, preview.stdout);
            assert.doesNotMatch(preview.stdout, /Who gets in at VaultBackup/);
        }

        async function runStatus() {
            const { state, outputs } = parseStateDetails(
                JSON.stringify(await stack.exportState()),
                "the state",
            );
            const environment = { ...aws.environment, PORTCULLIS_SNAPSHOT_S3_ENDPOINT: aws.url };
            return { ...state, findings: await runChecks(state.resources, environment, { outputs }) };
        }

        before(async function () {
            this.timeout(OPENING);
            const { providers = ["aws"], realKubernetes = false } = life.plugins ?? {};
            const moto = foundOrSkip(this, await findMoto());
            await requireProviders(
                this,
                ...providers.filter((name) => realKubernetes || name !== "kubernetes"),
            );
            const directory = mkdtempSync(join(tmpdir(), "portcullis-life-"));
            closers.push(() => {
                rmSync(directory, { recursive: true, force: true });
            });
            aws = await startAwsMock(moto);
            closers.push(() => aws.end());
            const onEnd = (close: () => unknown): void => void closers.push(close);
            scenario = await life.prepare({ aws, directory, hook: this, onEnd });
            stack = await open(program("first"), { awsMock: aws, ...life.plugins });
            assertPermitted = watchPermissions(stack, aws, moto);
            await scenario.bootstrap?.(stack);
            await stack.up({ outputs: false });
        });

        it("previews no change once it is deployed, also after a refresh", async () => {
            await assertFacts("first");
            await assertNoChanges("first");
            await stack.refresh();
            await assertNoChanges("first");
        });

        it("shows no drift in `status --live`, which reads the outputs of the real providers", async () => {
            const { findings } = await runStatus();
            const findKey = (topic: string) =>
                [...findings.keys()].find((each) => each.endsWith(` ${topic}`)) ?? topic;
            assertFinding(findings, findKey("drift"), "ok");
            // No job runs here.
            if (life.component === "VaultBackup") assertFinding(findings, findKey("snapshot"), "attention");
        });

        // It has no record.
        if (life.component === "VaultBackup") {
            it("shows a change by hand in `status --live` after a refresh has stored it", async () => {
                const role = (await runStatus()).resources.find(({ type }) => type === "aws:iam/role:Role");
                const Statement = [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }];
                await callQuery(aws.url, "iam", {
                    Action: "UpdateAssumeRolePolicy",
                    Version: "2010-05-08",
                    RoleName: String(role?.id),
                    PolicyDocument: JSON.stringify({ Version: "2012-10-17", Statement }),
                });
                await stack.refresh();
                const { findings } = await runStatus();
                const key = [...findings.keys()].find((each) => each.endsWith(" drift")) ?? "";
                assertFinding(findings, key, "attention", /trust policy of \S+ has gained .* for anybody/);
            });

            it("gives a role that no gate has its policies back after a refresh", async () => {
                const RoleName = (await listRoles(aws)).find((name) => name.includes("restore"));
                const [PolicyName] = listElements(
                    await callIam(aws, "ListRolePolicies", { RoleName }),
                    "member",
                );
                await callIam(aws, "DeleteRolePolicy", { RoleName, PolicyName });
                const Statement = [{ Effect: "Deny", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }];
                const PolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement });
                await callIam(aws, "UpdateAssumeRolePolicy", { RoleName, PolicyDocument });
                await stack.up({ refresh: true, outputs: false });
                const names = listElements(await callIam(aws, "ListRolePolicies", { RoleName }), "member");
                assert.equal(names.length, 1);
            });
        }

        it("takes an unknown value, more arguments, other labels and another order, and replaces nothing", async () => {
            const preview = await stack.preview({ program: program("extended") });
            assertNothingReplaced(preview);
            if (life.component === "VaultBackup")
                assert.match(preview.stdout, /\+ blue\/vault\/backup-drill /);
            assertNothingReplaced(await deploy("extended"));
        });

        it("gives them up again in one deployment", async () => {
            assertNothingReplaced(await deploy("first"));
        });

        if (life.lockout !== undefined) {
            it(`refuses ${life.lockout}, which would lock everybody out, and changes nothing`, async () => {
                const lockOut = () => {
                    assert.ok(scenario.declareLockout !== undefined);
                    scenario.declareLockout();
                    return Promise.resolve();
                };
                assert.match((await failureOf(stack.up({ program: lockOut }))).message, /lock out everybody/);
                await assertNoChanges("first");
            });
        }

        it("finishes an update that was denied once, after a refresh", async () => {
            const allow = aws.use({
                [scenario.deniedCall]: (call) =>
                    errorResponse(call, "AccessDenied", "Denied by the test.", 403),
            });
            const failure = await failureOf(stack.up({ program: program("updated") })).finally(allow);
            assert.match(failure.message, /Denied by the test/);
            await deploy("updated", true);
        });

        if (life.ownCase !== undefined) {
            it(life.ownCase, async () => {
                assert.ok(scenario.runOwnCase !== undefined);
                await scenario.runOwnCase((refresh) => deploy("updated", refresh), stack);
            });
        }

        it("refuses destroy, and deletes nothing", async () => {
            const urns = await listUrns();
            assert.match((await failureOf(stack.destroy())).message, /protected/);
            assert.deepEqual(await listUrns(), urns);
            await assertFacts("updated");
        });

        it("is destroyed once its protection is off", async () => {
            await stack.up({ program: program("updated", { deletionProtection: false }), outputs: false });
            await stack.destroy();
            assert.deepEqual(await listUrns(), []);
            await assertFacts("destroyed");
        });

        it("has made only calls that its printed IAM policies allow, and that a stranger's deny", async function () {
            await assertPermitted(foundOrSkip(this, await findSimulator()), life.component, life.deployer);
        });
    });
}
