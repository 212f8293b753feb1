/** What waits for what in a gate's run, and what a run leaves that fails. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, jest, test } from "@jest/globals";
import { getAnchorName } from "../../../../support/shared/components/anchor";
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceResponse } from "@pulumi/pulumi/proto/resource_pb";
import { GateComponent } from "../../../../../components/shared/gate-component";
import { readText } from "../../../../../components/shared/access/setting-values";
import { startProgram } from "../../../../../sdk/testing/program";
import { createProviders } from "../../../../../sdk/testing/providers/create-providers";
import { Run } from "../../../../../sdk/testing/run";
import { withLocalStorage } from "../../../../../sdk/testing/sdk-internals";
import { EMPTY_STATE, type StackState } from "../../../../../sdk/testing/state";
import { useQuietConsole } from "../../../../unit/components/vault/scripted-providers";
import {
    ADMIN,
    declare as declareGate,
    READER,
    withDeployRole,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";

useQuietConsole();

const ALLOW = { Statement: [{ Effect: "Allow", Action: "s3:*", Resource: "*" }] };
const GRANT = "aws:iam/rolePolicy:RolePolicy";
class Child extends pulumi.CustomResource {}

interface Args {
    readonly who?: pulumi.Input<string>;
    readonly protect?: pulumi.Input<string>[];
    readonly allowLockout?: string | undefined;
    readonly hint?: pulumi.Input<string>;
    readonly type?: string;
    /** The suffix of a grant that is declared once it is known. */
    readonly late?: Promise<string>;
    readonly objection?: string;
    readonly throws?: boolean;
}

/** Admits one caller, through a grant that depends on a key. */
class Example extends GateComponent {
    constructor({ who = "ada", type = GRANT, late, objection, throws, ...args }: Args = {}) {
        super({ type: "portcullis:index:Example", services: {} }, "example");
        if (throws === true) throw new Error("Invalid arguments.");
        const declare = (suffix: string, childType: string, dependsOn: pulumi.Resource[] = []) =>
            new Child(childType, `example-${suffix}`, {}, { parent: this, dependsOn });
        void this.startAccessCheck(this.createChildContext(), {
            args,
            inputs: { who },
            listSettings: () => () => [
                ["hint", "recorded", args.hint, { read: readText(), so: "it may be guessed" }],
            ],
            describe({ who: name }) {
                const entries =
                    typeof name === "string"
                        ? [{ who: name, how: [], conditions: { name: { equals: name } } }]
                        : [];
                const unknown = entries.length === 0 ? ["who"] : [];
                return {
                    gates: [{ id: "main", title: "it", entries, unknown, fix: "", recovery: "" }],
                    expiries: [],
                };
            },
            readDeployed: ({ recorded = [] }) => recorded,
            described: [],
            checkUnconfirmed() {
                if (objection !== undefined) throw new Error(objection);
            },
        });
        const grant = declare("grant", type, [declare("key", "aws:kms/key:Key")]);
        const later = late && this.declareLater(late, (suffix) => [declare(suffix, GRANT)]);
        this.recordAccess({ after: [grant, later ?? grant] });
        this.registerOutputs({ done: true });
    }
}

type Method = (
    request: { getName(): string; getArgs(): { toJavaScript(): unknown } },
    reply: (error: Error | null, response?: RegisterResourceResponse) => void,
) => void;

interface Options {
    readonly before?: StackState;
    /** The child whose creation fails. */
    readonly failing?: string;
    readonly isPreview?: boolean;
    readonly prepare?: (run: Run) => void;
}

/** Unlike `deploy`, this shows what a failed run has registered. */
function run(program: () => unknown, { before = EMPTY_STATE, failing, isPreview, prepare }: Options = {}) {
    return withLocalStorage(async () => {
        const newResource = async ({ name }: { name: string }) => {
            if (name !== failing) return undefined;
            await pause();
            throw new Error("Access denied.");
        };
        const current = new Run(before, createProviders(before, { mocks: { newResource } }, isPreview));
        prepare?.(current);
        const started = startProgram(
            current,
            async () => {
                await program();
            },
            {},
            isPreview,
        );
        const error = await current.checkSteps(started).then(() => "", String);
        const resources = [...current.resources.values()];
        const find = (name: string) => resources.find((each) => each.name === name);
        const listDependencies = (name: string) =>
            find(name)
                ?.dependencies?.map((urn) => urn.split("::").at(-1))
                .sort();
        return { error, find, listDependencies, state: { ...before, resources } };
    });
}

/** Lets all that does not wait for the caller go ahead. */
async function pause(): Promise<void> {
    for (let turn = 0; turn < 200; turn += 1) await nextTurn();
}
const deployFirst = async (args?: Args) => ({ before: (await run(() => new Example(args))).state });
const readPrinted = () =>
    [jest.spyOn(console, "log"), jest.spyOn(console, "warn")].flatMap(({ mock }) => mock.calls).join("\n");

test("the protected record comes after the grants and the attempt, and a grant keeps its own dependencies", async () => {
    const { find, listDependencies } = await run(() => new Example());
    expect(listDependencies("example-access")).toEqual(["example-attempt", "example-grant"]);
    expect(listDependencies("example-grant")).toEqual(["example-key"]);
    expect([find("example-access")?.isProtected, find("example-attempt")?.isProtected]).toEqual([
        true,
        false,
    ]);
});

test("a grant that fails leaves no record", async () => {
    const { error, find } = await run(() => new Example(), { failing: "example-grant" });
    expect(error).toContain("Access denied");
    expect(find("example-access")).toBeUndefined();
});

test.each([GRANT, "aws:iam/role:Role", "aws:lambda/invocation:Invocation"])(
    "a refusal holds %s back, and leaves the last attempt",
    async (type) => {
        const { before } = await deployFirst({ type });
        const { error, find } = await run(() => new Example({ type, who: pause().then(() => "eve") }), {
            before,
        });
        expect(error).toContain("lock");
        expect([find("example-grant"), find("example-access")]).toEqual([undefined, undefined]);
        expect(JSON.stringify(find("example-attempt")?.outputs)).toMatch(/^(?!.*eve).*ada/);
    },
);

describe("a record that comes back without an id", () => {
    /** @param isKnown whether the engine has taken a step for the record, as it does if `--target` leaves it out */
    function dropRecordId(isKnown: boolean, name = "example-access"): void {
        const monitor = pulumi.runtime.getMonitor() as unknown as Record<string, Method>;
        const { registerResource, invoke } = monitor;
        monitor.registerResource = (request, reply) => {
            registerResource?.(request, (error, response) => {
                reply(error, request.getName() === name ? response?.setId("") : response);
            });
        };
        monitor.invoke = (request, reply) => {
            const isRecord = JSON.stringify(request.getArgs().toJavaScript()).includes(`::${name}`);
            if (isRecord && !isKnown) reply(new Error("unknown resource"));
            else invoke?.(request, reply);
        };
    }

    async function skipRecord(before: Args, after: Args, isKnown = false): Promise<string> {
        const program = () => {
            dropRecordId(isKnown);
            return new Example(after);
        };
        return (await run(program, await deployFirst(before))).error;
    }
    const stopped = expect.stringContaining("stops before it deletes anything");

    test("stops a run that would delete a grant", async () => {
        expect(await skipRecord({ late: Promise.resolve("old") }, {})).toEqual(stopped);
    });

    test("stops a run that replaces a caller", async () => {
        const { error } = await run(() => new Example({ who: "eve" }), await deployFirst());
        const allowLockout = /allowLockout: "(.+?)"/.exec(error)?.[1];
        expect(await skipRecord({}, { who: "eve", allowLockout })).toEqual(stopped);
    });

    test("stops a run that would delete what a skipped anchor depends on, and no other", async () => {
        const declare = (targets: Record<string, string>) =>
            declareGate(
                "FederatedCredentials",
                { guard: { breakGlass: ["arn:aws:iam::*:role/rescue"], targets } },
                "example",
            );
        const shop = { shop: "222222222222" };
        const [guarded, unguarded] = [declare({ ...shop, all: "111111111111" }), declare(shop)];
        const skipAnchor = async (program: () => unknown, before = EMPTY_STATE) => {
            const skipping = () => {
                dropRecordId(false, getAnchorName("example"));
                program();
            };
            return (await run(skipping, { before })).error;
        };
        expect(await skipAnchor(unguarded, (await run(guarded)).state)).toEqual(stopped);
        expect(await skipAnchor(guarded, (await run(unguarded)).state)).toBe("");
        expect(await skipAnchor(guarded)).toBe("");
        process.env.PORTCULLIS_WITHOUT_STATE = "1";
        const withoutState = skipAnchor(guarded).finally(() => delete process.env.PORTCULLIS_WITHOUT_STATE);
        expect(await withoutState).toEqual(stopped);
    });

    test("lets a run go on that only adds, or that has only left the record out", async () => {
        expect(await skipRecord({}, { late: Promise.resolve("new") })).toBe("");
        expect(await skipRecord({ late: Promise.resolve("old") }, {}, true)).toBe("");
    });
});

test("an update refuses a verdict that depends on an unknown value, and no other", async () => {
    const [first, unknown] = [await deployFirst(), pulumi.output(pulumi.unknown) as pulumi.Output<string>];
    const refused = await run(() => new Example({ who: unknown }), first);
    expect(refused.error).toMatch(/might lock everybody out of it: it depends on who/);
    expect(refused.find("example-grant")).toBeUndefined();
    const { error } = await run(() => new Example({ who: "eve" }), first);
    const allowLockout = /allowLockout: "(.+?)"/.exec(error)?.[1];
    const confirmed = { who: "eve", allowLockout, protect: [unknown] };
    expect((await run(() => new Example(confirmed), first)).error).toContain("an item of `protect`");
    expect((await run(() => new Example({ protect: [unknown] }), first)).error).not.toContain("might lock");
});

test.each<[Kind, object, object, string, string[]]>([
    [
        "FederatedCredentials",
        withDeployRole({ inlinePolicies: { a: ALLOW } }),
        withDeployRole({
            inlinePolicies: { a: ALLOW, b: ALLOW },
            managedPolicies: { ...ADMIN.managedPolicies, ...READER.managedPolicies },
        }),
        "gate-deploy-a-policy",
        ["gate-deploy-b-policy", "gate-deploy-read"],
    ],
    [
        "SshKeyRotation",
        {},
        { readers: { master: "other", next: "cluster-master" }, protect: [] },
        "gate-reader-master",
        ["gate-reader-next"],
    ],
    [
        "SshCertificates",
        {},
        { callers: { oncall: "other", next: "oncall" }, protect: [] },
        "gate-caller-oncall",
        ["gate-caller-next"],
    ],
])("a deployed grant of %s waits for the new ones, once", async (kind, first, next, grant, added) => {
    const changed = await run(declareGate(kind, next), {
        before: (await run(declareGate(kind, first))).state,
    });
    const again = await run(declareGate(kind, next), { before: changed.state });
    const listAdded = ({ listDependencies }: typeof again) =>
        listDependencies(grant)?.filter((name = "") => added.includes(name));
    expect([changed.error, listAdded(changed), listAdded(again)]).toEqual(["", added, []]);
});

test("a component that the engine has skipped says why the update stops", async () => {
    const program = () => {
        const monitor = pulumi.runtime.getMonitor() as unknown as Record<string, Method>;
        const { invoke } = monitor;
        monitor.invoke = (request, reply) => {
            if (JSON.stringify(request.getArgs().toJavaScript()).includes("urn"))
                reply(new Error("unknown resource"));
            else invoke?.(request, reply);
        };
        return new Example();
    };
    expect((await run(program, await deployFirst())).error).toContain("Pulumi has skipped this component");
});

test("an anchor registers no outputs, on which `refresh --run-program` would fail", async () => {
    const { state } = await run(declareGate("FederatedCredentials"));
    const resources = state.resources.map((each) =>
        each.name === getAnchorName("gate") ? { ...each, outputs: { isOld: true } } : each,
    );
    const { find } = await run(declareGate("FederatedCredentials"), { before: { ...state, resources } });
    expect(find(getAnchorName("gate"))?.outputs).toEqual({ isOld: true });
});

test("a further objection stops a change that has passed, but not a confirmed lock-out", async () => {
    const [first, objection] = [await deployFirst(), "The path changes."];
    const refused = await run(() => new Example({ objection }), first);
    expect([refused.error, refused.find("example-grant")]).toEqual([
        expect.stringContaining(objection),
        undefined,
    ]);
    const { error } = await run(() => new Example({ who: "eve" }), first);
    const allowLockout = /allowLockout: "(.+?)"/.exec(error)?.[1];
    expect((await run(() => new Example({ who: "eve", allowLockout, objection }), first)).error).toBe("");
});

test("the attempt lists a late grant, but not one that the program adds", async () => {
    const { find } = await run(async () => {
        const parent = new Example({ late: pause().then(() => "late") });
        new Child(GRANT, "example-early", {}, { parent });
        await pause();
    });
    expect(find("example-attempt")?.outputs.grants).toEqual(["grant", "late"]);
});

test("a constructor that throws leaves the last outputs", async () => {
    const program = () => {
        expect(() => new Example({ throws: true })).toThrow("Invalid arguments");
    };
    const { find } = await run(program, await deployFirst());
    expect(find("example")?.outputs.done).toBe(true);
});

test.each([
    ["late", undefined],
    ["unreadable", { outputs: 1 }],
])("nothing changes before the state is read, if it is %s", async (_title, answer) => {
    const registered: string[] = [];
    const prepare = (current: Run) => {
        const call = current.call.bind(current);
        jest.spyOn(current, "call").mockImplementation(async (args) => {
            await pause();
            registered.push(...[...current.resources.values()].map(({ name }) => name));
            return answer ?? call(args);
        });
    };
    const { error, find } = await run(() => new Example(), { ...(await deployFirst()), prepare });
    expect(registered).not.toContain("example");
    expect([error.includes("cannot be read"), find("example-key") === undefined]).toEqual([
        Boolean(answer),
        Boolean(answer),
    ]);
});

test("a preview names each value that it does not know, and plans no attempt from it", async () => {
    const [first, unknown] = [await deployFirst(), pulumi.output(pulumi.unknown) as pulumi.Output<string>];
    const { error, find } = await run(
        () => new Example({ who: unknown, protect: [unknown], hint: unknown }),
        { ...first, isPreview: true },
    );
    expect([error, find("example-attempt")?.outputs.number]).toEqual(["", pulumi.runtime.unknownValue]);
    for (const text of [
        "might lock everybody out",
        "Not known yet: who and an item of `protect`.",
        "Not known yet: hint.",
    ])
        expect(readPrinted()).toContain(text);
});

test("secrets in `protect` and in a recorded setting are neither printed nor stored in plain text", async () => {
    const hide = (hint: string) =>
        new Example({
            who: pulumi.secret("hush"),
            protect: [pulumi.secret("hush")],
            hint: pulumi.secret(hint),
        });
    const { state, find } = await run(() => hide("quiet-1"));
    const history = find("example-access")?.outputs.history;
    expect([pulumi.runtime.isRpcSecret(history), JSON.stringify(history)]).toEqual([
        true,
        expect.not.stringContaining("hush"),
    ]);
    await run(() => hide("quiet-2"), { before: state });
    expect(readPrinted()).toContain("`hint`: changes");
    expect(readPrinted()).not.toMatch(/hush|quiet/);
});
