/** What a gate makes of a state that is unreadable, of an older release, or left by a failed update. */
import { afterEach, describe, expect, test } from "@jest/globals";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import * as pulumi from "@pulumi/pulumi";
import { assessStack } from "../../../../../cli/status/assess";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import { parseStateDetails } from "../../../../../provider/engine/state/exported-state";
import { createPlace, enterPlace, refactor } from "../../../../support/shared/components/places";
import {
    simulate,
    type RunOptions,
    type State,
    type Stored,
} from "../../../../support/shared/ordinary/simulate";
import {
    GITHUB,
    declare,
    MAIN,
    READER,
    REPLACEMENTS,
    ROLES,
    together,
    useGates,
    withDeployRole,
    type Changes,
    type Kind,
    type Program,
} from "../../../../unit/components/shared/gates/programs";
import { FederatedCredentials } from "../../../../../sdk/aws";
import { formatHow, type Entry } from "../../../../../provider/shared/access/gate";
import { readAccess } from "../../../../support/shared/access";

useGates();
afterEach(() => {
    delete process.env.PORTCULLIS_WITHOUT_STATE;
});

const sso = (changes?: Changes, name?: string) => declare("FederatedCredentials", changes, name);
const TYPO = REPLACEMENTS.FederatedCredentials;

async function run(state: State, program: Program, options?: RunOptions) {
    const lines = recordComponentLogs();
    const result = await simulate(state, program, options);
    const steps = result.steps.map(({ operation, resource }) => `${operation} ${resource.name}`);
    return { ...result, steps, printed: lines.join("\n") };
}
const deploy = async (program: Program, state: State = new Map()) => (await run(state, program)).state;
const toState = (resources: readonly Stored[]): State => new Map(resources.map((each) => [each.urn, each]));

/** Removes all that 0.3.0 did not store. */
function downgrade(state: State): State {
    const newKeys = ["deployedAs", "attempt", "history", "hasAllRights"];
    const toFormer = (key: string, access: unknown): unknown => {
        if (!["access", "secretAccess"].includes(key) || typeof access !== "string") return access;
        const { gates, expiries } = readAccess({ access });
        const toEntry = ({ role: _role, ...entry }: Entry) => ({ ...entry, how: formatHow(entry) });
        return { gates: gates.map((gate) => ({ ...gate, entries: gate.entries.map(toEntry) })), expiries };
    };
    const text = JSON.stringify(
        [...state.values()].filter(({ name }) => !name.endsWith("-attempt")),
        toFormer,
    );
    return toState(
        JSON.parse(text, (key, value: unknown) => (newKeys.includes(key) ? undefined : value)) as Stored[],
    );
}

describe("a state that cannot be read", () => {
    const TOKEN = "pulumi:pulumi:readStackResourceOutputs";
    const unreadable = { functions: { [TOKEN]: {} } };

    test("is refused, and the way on still refuses a lock-out", async () => {
        const state = await deploy(sso());
        expect((await run(state, sso(), unreadable)).refusal).toMatch(
            /cannot be read.*PORTCULLIS_WITHOUT_STATE=1/s,
        );
        process.env.PORTCULLIS_WITHOUT_STATE = "1";
        expect(await run(state, sso(), unreadable)).toMatchObject({
            refusal: undefined,
            printed: expect.stringContaining("is set"),
        });
        expect((await run(state, sso(TYPO), unreadable)).refusal).toContain("would lock out deploy");
    }, 30_000);

    test("is tried again", async () => {
        // Each try asks for the stack under two names.
        const answers = [{}, {}];
        const functions = Object.defineProperty({}, TOKEN, { get: () => answers.pop() });
        expect((await run(await deploy(sso()), sso(TYPO), { functions })).refusal).toContain(
            "would lock out deploy",
        );
    });

    test("includes one that lacks a component which the engine knows", async () => {
        const { refusal } = await run(await deploy(sso()), sso(TYPO), {
            functions: { [TOKEN]: { outputs: {} } },
        });
        expect(refusal).toContain("No component in the state has its outputs");
    });

    test("includes one with a damaged record", async () => {
        const resources = [...(await deploy(sso())).values()];
        const damaged = resources.map((each) =>
            each.name === "gate-access" ? { ...each, outputs: { access: 1 } } : each,
        );
        expect((await run(toState(damaged), sso(TYPO))).refusal).toContain(
            '"gate-access", which stores who has access, cannot be read',
        );
    });
});

test("an unchanged stack of 0.3.0 prints nothing, and its roles' policies count at once", async () => {
    const state = downgrade(await deploy(sso()));
    expect(await run(state, sso())).toMatchObject({
        printed: "",
        steps: ["create gate-attempt", "update gate-access"],
    });
    expect((await run(state, sso(withDeployRole({ managedPolicies: {} })))).refusal).toContain(
        "without any policy",
    );
});

describe("a role that requires the session name which 0.6.0 tried by itself", () => {
    const requiring = (sessionNames: string[], more: object = {}) =>
        sso({ ...withDeployRole({ sessionNames }), ...more });
    const program = requiring(["portcullis"]);
    const deployOld = async () => {
        const text = JSON.stringify([...(await deploy(program)).values()]);
        return toState(
            JSON.parse(
                text.replaceAll(String.raw`{\"protect\":`, String.raw`{\"previous\":{},\"protect\":`),
            ) as Stored[],
        );
    };

    test("is refused at the upgrade, until that is confirmed once", async () => {
        const old = await deployOld();
        const { refusal = "" } = await run(old, program, { isPreview: true });
        expect(refusal).toContain('- the session name "portcullis" for the role deploy');
        const allowLockout = /from-\w+/.exec(refusal)?.[0];
        const { state } = await run(old, requiring(["portcullis"], { allowLockout }));
        expect(await run(state, program)).toMatchObject({ refusal: undefined, printed: "" });
    });

    test("passes if it gets the users' names", async () => {
        expect(
            (await run(await deployOld(), requiring(["portcullis", "*@example.org"]))).refusal,
        ).toBeUndefined();
    });
});

test("a subject that the plugin of 0.3.0 has encrypted is not printed when it goes", async () => {
    const { specialSigKey, specialSecretSig } = pulumi.runtime;
    const state = downgrade(await deploy(sso(withDeployRole({ subjects: [MAIN, "repo:example/hush:*"] }))));
    const encrypted = JSON.parse(JSON.stringify([...state.values()]), (_key, value: unknown) =>
        value === "repo:example/hush:*" ? { [specialSigKey]: specialSecretSig, value } : value,
    ) as Stored[];
    expect((await run(toState(encrypted), sso())).printed.match(/^[-+] .*/gm)).toEqual(["- [secret]"]);
});

test("the upgrade takes neither a sibling's policies nor the program's own for those of a role", async () => {
    const program = together(sso({}, "gate-dev"), () => {
        const parent = new FederatedCredentials("gate", {
            oidc: GITHUB,
            roles: { deploy: { subjects: [MAIN] } },
        });
        new RolePolicyAttachment(
            "gate-deploy-extra",
            { role: "deploy", policyArn: READER.managedPolicies.read },
            { parent },
        );
    });
    expect(await run(downgrade(await deploy(program)), program)).toMatchObject({
        refusal: undefined,
        printed: "",
    });
});

describe.each([
    ["this release", (state: State) => state],
    ["0.3.0", downgrade],
])("a stack of %s", (_release, convert) => {
    const guard = { breakGlass: ["arn:aws:iam::*:role/break-glass"], targets: { all: "ou-ab12-cdef3456" } };
    const federate =
        (name: string, roles: readonly string[], more: object = {}) =>
        () =>
            new FederatedCredentials(name, {
                oidc: { ...GITHUB, issuer: `https://${name}.example.org` },
                roles: Object.fromEntries(roles.map((role) => [role, { subjects: [MAIN] }])),
                ...more,
            });

    test.each([
        ["a longer name", federate("sso", ["shop"]), federate("sso-people", ["admin"], { guard })],
        ["a shorter name", federate("sso-guard", ["shop"]), federate("sso", ["admin"], { guard })],
    ])("takes no child of a neighbour with %s for its own", async (_title, ...components) => {
        const program = together(...components);
        const upgraded = await run(convert(await deploy(program)), program);
        expect(upgraded).toMatchObject({ refusal: undefined, printed: "" });
        const next = await run(upgraded.state, program);
        expect(next).toMatchObject({ refusal: undefined, printed: "" });
        expect([...next.state.keys()].filter((urn) => urn.endsWith(":children"))).toEqual([]);
    });

    test("keeps its own child whose name could be a neighbour's", async () => {
        const withGuard = (more: object) =>
            together(federate("sso", ["admin"], more), federate("sso-guard", ["shop"]));
        const { refusal } = await run(convert(await deploy(withGuard({ guard }))), withGuard({}));
        expect(refusal).toContain("the denial of long-lived keys");
    });

    const before = createPlace(1, "-gate");
    const renamed = refactor(before, "rename", 0);
    const at =
        (place = before, changes: Changes = {}) =>
        () => {
            declare("FederatedCredentials", changes, ...enterPlace(place, before))();
        };

    test.each([renamed, refactor(before, "new type", 0)])(
        "is found below a changed wrapper (%#)",
        async (place) => {
            expect((await run(convert(await deploy(at())), at(place, TYPO))).refusal).toContain(
                "would lock out deploy",
            );
        },
    );

    test("is found after an update that renamed only the wrapper and the component", async () => {
        const resources = [...convert(await deploy(at())).values()];
        const half = toState(
            resources.map((each) => ({ ...each, urn: each.urn.replace(/::(w0(-gate)?)$/, "::n$1") })),
        );
        expect((await run(half, at(renamed, TYPO))).refusal).toContain("would lock out deploy");
        expect(
            (await run(half, at(renamed))).steps.filter((step) => !/-(attempt|access)$/.test(step)),
        ).toEqual([]);
    });

    test("does not lend its record to a new component of the same name, or a similar one", async () => {
        const oidc = { ...GITHUB, issuer: "https://other.example.org" };
        const other = { oidc, roles: { other: ROLES.plan }, protect: [] };
        const program = together(at(), sso(other, "w0-gate"), sso(other, "w0"));
        expect((await run(convert(await deploy(at())), program)).refusal).toBeUndefined();
    });
});

describe.each([
    ["renamed", "new", false],
    ["moved", "gate", true],
])("a gate that was %s without an alias, in an update that failed,", (_title, name, isMoved) => {
    const at =
        (kind: Kind, aliases: string[], changes: Changes = {}) =>
        () => {
            const parent = isMoved && new pulumi.ComponentResource("test:index:Platform", "platform");
            declare(kind, changes, name, { aliases, ...(parent && { parent }) })();
        };

    /** The failed update has only registered the new components. */
    async function fail(kind: Kind) {
        const old = [...(await deploy(declare(kind))).values()];
        const added = [...(await deploy(at(kind, []))).values()].filter(({ isCustom }) => !isCustom);
        const state = toState([...added.map((each) => ({ ...each, outputs: {} })), ...old]);
        return { state, aliases: old.filter(({ type }) => type.endsWith(`:${kind}`)).map(({ urn }) => urn) };
    }

    test.each(["FederatedCredentials", "AccountMfa"] as const)(
        "keeps its children once it has one: %s",
        async (kind) => {
            const { state, aliases } = await fail(kind);
            const { refusal, steps } = await run(state, at(kind, aliases));
            expect([refusal, steps.filter((step) => step.startsWith("create"))]).toEqual([undefined, []]);
        },
    );

    test("refuses a lock-out once it has one", async () => {
        const { state, aliases } = await fail("FederatedCredentials");
        expect((await run(state, at("FederatedCredentials", aliases, TYPO))).refusal).toContain(
            "would lock out deploy",
        );
    });
});

describe("after a failed update", () => {
    function assess(state: State) {
        const resources = [...state.values()].map((each) => ({ ...each, custom: each.isCustom }));
        const details = parseStateDetails(JSON.stringify({ deployment: { resources } }), "the export");
        const report = assessStack(details, { now: new Date(), until: new Date() });
        return {
            state: report.state,
            callers: report.gates.flatMap(({ entries }) => entries.map(({ who }) => who)),
        };
    }
    const withContractor = sso({
        roles: { ...ROLES, contractor: { ...READER, subjects: ["repo:example/eve:*"] } },
    });
    const usual = [...ROLES.plan.subjects, MAIN];
    const denyDeletions = async (state: State, program: Program): Promise<State> =>
        new Map([...state, ...(await deploy(program, state))]);
    const failBeforeRecord = async (state: State, program: Program): Promise<State> =>
        new Map([
            ...(await denyDeletions(state, program)),
            ...[...state].filter(([, { name }]) => name === "gate-access"),
        ]);

    test.each<[string, () => Promise<State>]>([
        ["a denied deletion", async () => denyDeletions(await deploy(withContractor), sso())],
        [
            "one that was denied twice",
            async () => denyDeletions(await denyDeletions(await deploy(withContractor), sso()), sso()),
        ],
        [
            "one that was denied in the upgrade",
            async () => denyDeletions(downgrade(await deploy(withContractor)), sso()),
        ],
        [
            "a half-added subject",
            async () =>
                failBeforeRecord(
                    await deploy(sso()),
                    sso(withDeployRole({ subjects: [MAIN, "repo:example/eve:*"] })),
                ),
        ],
        [
            "a failed revert of a half-added role",
            async () => failBeforeRecord(await failBeforeRecord(await deploy(sso()), withContractor), sso()),
        ],
    ])("%s is counted until an update finishes", async (_title, fail) => {
        const failed = await fail();
        expect(assess(failed)).toEqual({ state: "attention", callers: ["repo:example/eve:*", ...usual] });
        const { printed, state } = await run(failed, sso());
        expect(printed).toMatch(/1 loses access.*\n- repo:example\/eve:\*: .*left by an unfinished update/);
        expect(assess(state)).toEqual({ state: "ok", callers: usual });
        expect(await run(state, sso())).toMatchObject({ printed: "", steps: [] });
    });

    test("an attempt that cannot be read counts as unfinished, until an update finishes", async () => {
        const resources = [...(await deploy(sso())).values()];
        const damaged = toState(
            resources.map((each) =>
                each.name === "gate-attempt" ? { ...each, outputs: { number: "one" } } : each,
            ),
        );
        const { state } = await run(damaged, sso());
        const states = [damaged, await failBeforeRecord(damaged, sso()), state];
        expect(states.map((each) => assess(each).state)).toEqual(["attention", "attention", "ok"]);
    });

    test("a deleted role is not confused with another child of its name", async () => {
        const state = await deploy(sso({ roles: { ...ROLES, access: ROLES.plan } }));
        expect(assess(await deploy(sso(), state)).state).toBe("ok");
    });

    test("a secret caller who was to be removed is not in the plain state", async () => {
        const callers = (more: () => object) =>
            declare("SshKeyRotation", () => ({ readers: { master: "cluster-master", ...more() } }));
        const state = await deploy(
            callers(() => ({})),
            await deploy(callers(() => ({ other: pulumi.secret("hidden-role") }))),
        );
        const { secretGates, ...plain } =
            [...state.values()].find(({ name }) => name === "gate-attempt")?.outputs ?? {};
        expect([pulumi.runtime.isRpcSecret(secretGates), JSON.stringify(secretGates)]).toEqual([
            true,
            expect.stringContaining("hidden-role"),
        ]);
        expect(JSON.stringify(plain)).not.toContain("hidden-role");
    });
});
