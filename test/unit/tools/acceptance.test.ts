/** The acceptance test's guard, cleanup and report, on an account that is a list. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parseOptions } from "../../acceptance/options";
import { Project } from "../../acceptance/project";
import { runScenario, type Scenario, type Step } from "../../acceptance/run";
import { useEnvironment, useTemporaryFolders } from "../cleanup";

const ID = "123456789012";
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

function openScene() {
    const environment = {
        PATH: process.env.PATH,
        AWS_SECRET_ACCESS_KEY: "very-secret",
        PULUMI_STACK: "prod",
    };
    const target = { account: ID, directory: join(createFolder(), "run"), environment };
    const interruption = new AbortController();
    const project = new Project(target, interruption.signal);
    const state = { items: ["rule"], printed: "", afterDestroy: ["rule"], canDestroy: true };
    const create: Step = ["create", () => Promise.resolve(state.items.push("key"))];
    const scenario: Scenario = {
        service: "aws",
        location: "eu-west-3",
        creates: "- a key",
        remains: "",
        settleMs: 0,
        steps: [create],
        readAccountId: () => Promise.resolve(ID),
        survey: () => Promise.resolve([...state.items]),
        project: {
            prepare: () => Promise.resolve(),
            destroyAll: () =>
                state.canDestroy
                    ? Promise.resolve(void (state.items = state.afterDestroy))
                    : Promise.reject(new Error("denied")),
            listResources: () => (state.canDestroy ? [] : ["cluster: its key"]),
            redact: (text) => project.redact(text),
        },
    };
    const print = (text: string): void => void (state.printed += `${text}\n`);
    const run = (change: Partial<Scenario> = {}, clean = false) =>
        runScenario({ ...scenario, ...change }, target, { clean, signal: interruption.signal, print });
    return { state, create, run, project, interruption, hasState: () => existsSync(target.directory) };
}

test("only an argument chooses an account", () => {
    for (const name of ["npm_config_account", "AWS_ACCOUNT_ID"]) setVariable(name, ID);
    expect(parseOptions([])).toEqual({ services: ["outscale", "aws"], clean: false, help: false });
    expect(parseOptions(["aws", "--account", ID])).toMatchObject({ services: ["aws"], account: ID });
});

test.each([
    [`--account ${ID}`, "one service"],
    [`aws outscale --account ${ID}`, "one service"],
    ["aws --account=", "12 digits"],
    [`aws ${ID}`, "The services are"],
    ["aws --clean", "needs the --account"],
])("refuses the arguments %s", (args, reason) => {
    expect(() => parseOptions(args.split(" "))).toThrow(reason);
});

test.each([
    ["another account", () => Promise.resolve("999999999999"), "belong to account 999999999999"],
    ["an unknown account", () => Promise.reject(new Error("denied")), "denied"],
])("says what it would create, but changes nothing in %s", async (_title, readAccountId, reason) => {
    const { state, run, hasState } = openScene();
    state.afterDestroy = [];
    for (const clean of [false, true]) await expect(run({ readAccountId }, clean)).rejects.toThrow(reason);
    expect(state.printed).toContain("- a key");
    expect([state.items, hasState()]).toEqual([["rule"], false]);
});

test("a step that cannot be shown neither runs nor passes", async () => {
    const { state, create, run } = openScene();
    expect(
        await run({ steps: [["alarm", () => Promise.reject(new Error()), "no alarms here"], create] }),
    ).toBe(true);
    expect(state.printed).toContain("not checked  alarm: no alarms here\npassed       create");
});

test("cleans up after a failure, and prints no secret of it", async () => {
    const { state, create, run, hasState } = openScene();
    const cause = `very-secret s.${"x".repeat(24)} http://me:word@proxy -----BEGIN EC PRIVATE KEY-----\nMHc`;
    const fail: Step = ["fail", () => Promise.reject(new Error("It broke.", { cause }))];
    expect(await run({ steps: [create, fail, create] })).toBe(false);
    expect(state.printed).toContain("It broke.\n[secret] [secret] http://[secret]@proxy [secret]\n");
    expect(state.printed).toContain("FAILED       fail\nnot checked  create: an earlier step failed");
    expect([state.items, hasState()]).toEqual([["rule"], false]);
});

test("cleans up after an interruption", async () => {
    const { state, create, run, interruption, hasState } = openScene();
    const interrupt: Step = [
        "interrupt",
        () =>
            Promise.resolve().then(() => {
                interruption.abort();
            }),
    ];
    expect(await run({ steps: [create, interrupt, create] })).toBe(false);
    expect(state.printed).toContain("not checked  create: the run was interrupted");
    expect([state.items, hasState()]).toEqual([["rule"], false]);
});

test.each([
    [{ canDestroy: false }, "cluster: its key\n  new: key"],
    [{ afterDestroy: ["rule", "rule"] }, "new: rule"],
    [{ afterDestroy: [] }, "missing: rule"],
])("keeps the state until --clean succeeds: %j", async (fault, left) => {
    const { state, run, hasState } = openScene();
    Object.assign(state, fault);
    expect(await run()).toBe(false);
    expect(state.printed).toContain(`Left:\n  ${left}\n`);
    await expect(run()).rejects.toThrow(`aws --account ${ID} --clean`);
    await expect(run({ location: "us-east-1" }, true)).rejects.toThrow("was in eu-west-3");
    Object.assign(state, { canDestroy: true, afterDestroy: ["rule"] });
    expect([await run({}, true), hasState()]).toEqual([true, false]);
});

test("commands get the target's variables alone, and none that selects a stack", async () => {
    setVariable("AWS_PROFILE", "production");
    expect(await openScene().project.run('echo "$AWS_PROFILE,$PULUMI_STACK,$AWS_SECRET_ACCESS_KEY"')).toBe(
        ",,very-secret",
    );
});
