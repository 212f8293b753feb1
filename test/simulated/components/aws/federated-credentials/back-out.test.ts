/** An adopted role that leaves the program: it is kept by the printed commands, and deleted only by a confirmation. */
import { describe, expect, test } from "@jest/globals";
import { RolePolicy } from "@pulumi/aws/iam/rolePolicy";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import { FederatedCredentials, type FederatedRoleArgs } from "../../../../../sdk/aws";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import { useSilentConsole } from "../watched-stack";

useSilentConsole();

const oidc = { issuer: "https://ci.example.org", clientIds: ["aws"] };
const role = (subject: string): FederatedRoleArgs => ({
    subjects: [subject],
    managedPolicies: { read: "arn:aws:iam::aws:policy/ReadOnlyAccess" },
    inlinePolicies: { logs: { Statement: [{ Effect: "Allow", Action: "logs:*", Resource: "*" }] } },
});

async function up(state: State, deploy?: FederatedRoleArgs, args = {}, use?: (roles: object) => void) {
    const printed = recordComponentLogs();
    const run = await simulate(state, () => {
        const roles: Record<string, FederatedRoleArgs> = { audit: role("scan"), ...(deploy && { deploy }) };
        const component = new FederatedCredentials("ci", { oidc, roles, ...args });
        use?.(component.roles);
    });
    const deleted = run.steps
        .filter(({ operation }) => operation === "delete")
        .filter(({ resource }) => resource.isRead !== true)
        .map(({ resource }) => resource.name);
    return { ...run, printed, deleted };
}

const adopt = async (args = {}) => (await up(new Map(), { ...role("main"), adopt: true }, args)).state;
const STAGES: [string, (args?: object) => Promise<State>][] = [
    ["with `adopt`", adopt],
    ["after `adopt` was removed", async (args) => (await up(await adopt(args), role("main"), args)).state],
    [
        "an update later",
        async (args) =>
            (await up((await up(await adopt(args), role("main"), args)).state, role("main"), args)).state,
    ],
    [
        "with the read that 0.6.0 left",
        async (args) => {
            const { state } = await up(new Map(), role("main"), args);
            const twins = [...state.values()]
                .filter(({ name }) => name === "ci-deploy")
                .map((each) => ({
                    ...each,
                    name: "ci:deploy",
                    urn: each.urn.replace(/-deploy$/, ":deploy"),
                    isRead: true,
                }));
            return new Map([...state, ...twins.map((twin) => [twin.urn, twin] as const)]);
        },
    ],
    [
        "after a failed update",
        async (args) =>
            new Map([...(await adopt(args))].filter(([, { type }]) => !/AccessRecord|Anchor/.test(type))),
    ],
];

describe.each(STAGES)("%s", (_stage, deploy) => {
    test("the printed commands keep the role, and the next update says nothing", async () => {
        const state = await deploy();
        const { refusal = "" } = await up(state);
        expect(refusal).toContain('the role "deploy", which was adopted');
        const rest = new Map(state);
        for (const [, urn = ""] of refusal.matchAll(/pulumi state delete --force --yes '(.*)'/g)) {
            const dependents = [...rest.values()].filter((each) =>
                [each.parent, ...each.dependencies].includes(urn),
            );
            expect([dependents, rest.delete(urn)]).toEqual([[], true]);
        }
        expect(await up(rest)).toMatchObject({ refusal: undefined, errors: [], printed: [], deleted: [] });
    });

    test("only a confirmation deletes it, also without `deletionProtection`", async () => {
        const args = { deletionProtection: false };
        const state = await deploy(args);
        const allowLockout = /allowLockout:\s+"(.+?)"/.exec(
            (await up(state, undefined, args)).refusal ?? "",
        )?.[1];
        expect(allowLockout).toBeDefined();
        expect((await up(state, undefined, { ...args, allowLockout })).deleted).toContain("ci-deploy");
    });
});

test("a role that the component created is deleted without a confirmation", async () => {
    expect((await up((await up(new Map(), role("main"))).state)).deleted).toContain("ci-deploy");
});

test("no command drops a resource of the program's own that depends on the role", async () => {
    const { state } = await up(new Map(), { ...role("main"), adopt: true }, {}, (roles) => {
        new RolePolicy("own", {
            role: "other",
            policy: Reflect.get(Reflect.get(roles, "deploy") as object, "arn") as string,
        });
    });
    const { refusal } = await up(state);
    expect(refusal).toContain("retainOnDelete");
    expect(refusal).not.toMatch(/state delete|::own/);
});

test("an adopted provider outlives the component, and one that it created does not", async () => {
    const adoptArn = "arn:aws:iam::123456789012:oidc-provider/ci.example.org";
    const isRetained = async (args: object) =>
        [...(await up(new Map(), undefined, args)).state.values()].find(({ name }) => name === "ci-provider")
            ?.isRetained === true;
    expect([await isRetained({ oidc: { ...oidc, adoptArn } }), await isRetained({})]).toEqual([true, false]);
});

test("a role with `adopt` outlives a component that a failed first update has left unprotected", async () => {
    const listSpared = async (args: object) =>
        [...(await adopt(args)).values()]
            .filter(({ type, deletedWith }) => type.endsWith(":Role") && deletedWith?.endsWith("::ci"))
            .map(({ name }) => name);
    expect([await listSpared({}), await listSpared({ deletionProtection: false })]).toEqual([
        ["ci-deploy"],
        [],
    ]);
});
