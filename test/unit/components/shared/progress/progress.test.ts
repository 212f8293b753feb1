/** What an update stores and refuses after one that did not finish. test/e2e/shared/unfinished-update has the real engine. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { createGuard } from "../../../../../components/shared/guard";
import { Progress } from "../../../../../components/shared/progress/progress";
import { Declarations } from "../../../../../provider/engine/declarations";
import { ATTEMPT_TYPE, identifyChild, parseUrn } from "../../../../../provider/engine/engine-names";
import { listUnfinished, PROGRESS_ID, type ProgressEntry } from "../../../../../provider/engine/progress";
import { refusalResource } from "../../../../../provider/engine/refusal-resource";
import { deploy } from "../../../../../sdk/testing";
import { Run } from "../../../../../sdk/testing/run";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

const OWNER = "portcullis:index:Writer";
const POLICY = "aws:iam/rolePolicy:RolePolicy";
const ROLE = "aws:iam/role:Role";
const START: ProgressEntry = { kind: "start", run: "last", pair: 1 };
const END: ProgressEntry = { ...START, kind: "end" };
const REFUSAL = /"it" did not finish[^]*`pulumi up --refresh --yes --stack prod`.* clear no pending create/;
const parent = `urn:pulumi:prod::shop::${OWNER}::it`;

class Policy extends pulumi.CustomResource {}

function toChild(type: string, suffix: string, outputs: Record<string, unknown> = {}) {
    const urn = `urn:pulumi:prod::shop::${OWNER}$${type}::it-${suffix}`;
    return { urn, type, ...parseUrn(urn), suffix, formerName: undefined, outputs };
}
const READ = toChild(POLICY, "read");
const toPending = (type: string, inputs: object, operation = "creating", owner = parent) => ({
    type: operation,
    resource: { urn: toChild(type, "new").urn, type, parent: owner, inputs },
});

const createContext = () => ({
    declared: new Declarations(),
    client: undefined,
    now: () => new Date(),
    sleep: () => Promise.resolve(),
});
const refreshNow = async (progress: ProgressEntry) =>
    (await refusalResource.read(PROGRESS_ID, { message: "", progress }, createContext()))?.id;

interface Last {
    readonly entries?: readonly ProgressEntry[];
    /** Returns an entry's id in the state. */
    readonly identify?: (entry: ProgressEntry) => unknown;
    readonly children?: readonly ReturnType<typeof toChild>[];
    readonly initErrors?: readonly string[];
    readonly pending?: readonly object[];
}
const REFRESHED: Last = { entries: [START], identify: refreshNow };

/** What the engine has been given, in order. */
let stored: { readonly name: string; readonly outputs: Readonly<Record<string, unknown>> }[];
let isWriteFailing: boolean;

function failLookups({ resources }: Run, unknownUrn: string): void {
    const get = resources.get.bind(resources);
    resources.get = (urn) => (urn === unknownUrn ? assert.fail("unknown resource") : get(urn));
}

beforeEach(() => {
    isWriteFailing = false;
    // oxlint-disable-next-line typescript/unbound-method -- it is called with its run
    const { register } = Run.prototype;
    jest.spyOn(Run.prototype, "register").mockImplementation(async function (this: Run, resource, old) {
        const { name, existingId, inputs } = resource;
        if (existingId === undefined) {
            // A child that does not wait for it would overtake it.
            if (name.endsWith("-leftover-check")) await sleep(50);
            if (resource.isCustom) stored.push({ name, outputs: {} });
            const registered = await register.call(this, resource, old);
            // With `--continue-on-error`, the engine answers for a failed write, but does not know the resource.
            if (resource.isCustom && isWriteFailing) failLookups(this, resource.urn);
            return registered;
        }
        const read = await refusalResource.read(existingId, { message: "", ...inputs }, createContext());
        const outputs = { ...read?.state };
        stored.push({ name, outputs });
        return { ...resource, id: existingId, outputs, firstName: name };
    });
});
afterEach(() => void jest.restoreAllMocks());

/** Deploys the policy `read` after the last update. A script stands in for the CLI. */
async function update({ entries = [], identify, children = [READ], initErrors, pending }: Last) {
    const progress = entries.map((entry) => toChild("any", entry.kind, { progress: entry }));
    const ids = await Promise.all(entries.map((entry) => Promise.resolve(identify?.(entry) ?? PROGRESS_ID)));
    const resources = [
        { urn: parent, type: OWNER },
        ...progress.map((each, index) => ({ ...each, id: ids[index] })),
        ...children.map((each) => ({ ...each, initErrors })),
    ];
    const folder = createFolder();
    const deployment = { resources, pending_operations: pending };
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\necho '${JSON.stringify({ deployment })}'`, {
        mode: 0o755,
    });
    setVariable("PATH", folder);
    stored = [];
    const stack = await deploy(
        () => {
            new pulumi.ComponentResource(OWNER, "it");
        },
        {
            project: "shop",
            stack: "prod",
        },
    );
    await stack.update(() => {
        const owner = new pulumi.ComponentResource(OWNER, "it");
        const watcher = new Progress(
            { name: "it", parent: owner, guard: createGuard("it", owner), listSpared: () => undefined },
            { readChildren: () => Promise.resolve(children), readProgress: () => Promise.resolve(progress) },
            () => undefined,
        );
        const transformations = [
            (child: pulumi.ResourceTransformationArgs) => {
                watcher.watch(child);
                return undefined;
            },
        ];
        const inputs = { role: "ops", name: "read" };
        new Policy(POLICY, READ.name, inputs, { parent: owner, transformations });
    });
}

const listWrites = () => stored.map(({ name }) => name).filter((name) => !/:refresh$|-check$/.test(name));
const isUnfinished = (...children: (typeof READ)[]) =>
    listUnfinished(stored, new Set(children.map(identifyChild))).length > 0;

describe("an update", () => {
    test("writes between a start and an end", async () => {
        await update({ entries: [START, END] });
        expect(stored.map(({ name }) => name)).toEqual([
            "it:start-1",
            "it-leftover-check",
            READ.name,
            "it:end-1",
        ]);
        expect(isUnfinished(READ)).toBe(false);
    });

    test("is unfinished until Pulumi has deleted what the program has dropped", async () => {
        const dropped = toChild(POLICY, "all");
        await update({ entries: [START, END], children: [READ, dropped] });
        expect([isUnfinished(READ, dropped), isUnfinished(READ)]).toEqual([true, false]);
    });

    test("is unfinished if the engine goes on after a failed write", async () => {
        isWriteFailing = true;
        await update({ entries: [START, END] });
        expect(listWrites()).toContain("it:end-1");
        expect(isUnfinished(READ)).toBe(true);
    });
});

describe("after an update that did not finish, the next", () => {
    test.each<[string, Last]>([
        ["without a refresh", { entries: [START] }],
        [
            "after another run's refresh",
            { entries: [START], identify: () => "progress-refreshed-127.0.0.1:1" },
        ],
        ["if its refresh has left out a failed child", { ...REFRESHED, initErrors: ["denied"] }],
        ["on a state of 0.6.0 with a failed child", { initErrors: ["denied"] }],
        [
            "on a state of 0.6.0 whose attempt is ahead of its record",
            { children: [READ, toChild(ATTEMPT_TYPE, "attempt", { number: 1 })] },
        ],
    ])("is refused %s", async (_title, last) => {
        await expect(update(last)).rejects.toThrow(REFUSAL);
        expect(listWrites()).toEqual(["it:start-1"]);
    });

    test.each<[string, Last]>([
        ["with its own refresh", REFRESHED],
        ["on a state of 0.6.0 without a sign of one", {}],
        [
            "if only a nested component, which has its own entries, did not finish",
            {
                children: [READ, toChild(ATTEMPT_TYPE, "attempt", { number: 1 })].map((child) => ({
                    ...child,
                    urn: child.urn.replace(OWNER, `${OWNER}$${OWNER}`),
                })),
            },
        ],
        [
            "if it writes a pending policy again",
            { ...REFRESHED, pending: [toPending(POLICY, { role: "ops", name: "read" })] },
        ],
        [
            "if a role was only being changed",
            { ...REFRESHED, pending: [toPending(ROLE, { name: "ops" }, "updating")] },
        ],
    ])("finishes %s", async (_title, last) => {
        await update(last);
        expect(listWrites()).toEqual(["it:start-1", READ.name, "it:end-1"]);
        expect(isUnfinished(READ)).toBe(false);
    });

    test("stays unfinished with PORTCULLIS_WITHOUT_STATE", async () => {
        setVariable("PORTCULLIS_WITHOUT_STATE", "1");
        await update({ entries: [START] });
        expect(listWrites()).toContain(READ.name);
        expect(isUnfinished(READ)).toBe(true);
    });

    test.each([
        ["its own", parent],
        ["a removed component's", "gone"],
    ])("writes nothing while %s role is pending", async (_whose, owner) => {
        const pending = [toPending(ROLE, { name: "tool" }, "creating", owner)];
        await expect(update({ ...REFRESHED, pending })).rejects.toThrow(
            /delete-role --role-name tool[^]*--clear-pending-creates --yes --stack prod/,
        );
        expect(listWrites()).toEqual([]);
    });

    test("fails, and stays unfinished, while the program lacks a pending policy", async () => {
        const pending = [toPending(POLICY, { role: "ops", name: "all" })];
        await expect(update({ ...REFRESHED, pending })).rejects.toThrow("--role-name ops --policy-name all");
        expect(isUnfinished(READ)).toBe(true);
    });
});
