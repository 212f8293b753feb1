/** Who is protected without `protect`, and what the programs with `protect` are warned of. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { findDeployers } from "../../../../../components/shared/access/deployer";
import { deploy, type DeployOptions, type TestStack } from "../../../../../sdk/testing";
import {
    ADMIN,
    BASE_ARGS,
    declare,
    EC,
    findToken,
    READER,
    ROLES,
    tryChange,
    tryPullRequest,
    useGates,
    withAdministrators,
    withDeployRole,
    type Kind,
    type Program,
} from "../../../../unit/components/shared/gates/programs";

useGates();

const federate = (roles: object, more: object = {}): Program =>
    declare("FederatedCredentials", { roles, protect: undefined, ...more });

/** @param resource the end of the caller's ARN. Without it, the call fails. */
const signIn = (resource?: string): DeployOptions => ({
    mocks: {
        call({ token }) {
            if (!token.endsWith(":getCallerIdentity")) return undefined;
            if (resource === undefined) throw new Error("No credentials.");
            return { arn: `arn:aws:sts::123456789012:${resource}` };
        },
    },
});
const asRole = (role: string) => signIn(`assumed-role/${role}/session`);
const tryAs = (stack: TestStack, options: DeployOptions, program: Program) =>
    tryChange({ ...stack, preview: (changed) => stack.preview(changed, options) }, program);

const MISSPELT = withDeployRole({ subjects: ["repo:example/typo:*"] }).roles;
const { plan } = ROLES;
const next = { ...ADMIN, subjects: ["repo:example/next:*"] };
const narrowNext = {
    managedPolicies: { power: "arn:aws:iam::aws:policy/PowerUserAccess" },
    subjects: ["repo:example/next:*"],
};

describe("the AWS role that deploys", () => {
    test.each<[string, object]>([
        ["a misspelt subject", MISSPELT],
        ["its removal", { plan }],
        ["a new name", { plan, ci: ROLES.deploy }],
        ["the loss of its last policy", withDeployRole({ managedPolicies: {} }).roles],
    ])("is protected against %s, whoever previews it", async (_title, roles) => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        const texts = [];
        for (const options of [asRole("deploy"), asRole("plan"), signIn("user/ada"), signIn()])
            texts.push((await tryAs(stack, options, federate(roles))).text);
        const last = expect.stringMatching(/lock out deploy.*deploy: the last update used/s);
        expect(texts).toEqual([
            expect.stringMatching(/lock out deploy.*deploy: Pulumi itself uses/s),
            last,
            last,
            last,
        ]);
    });

    test("is locked out with the printed `allowLockout`, which is the same for every caller", async () => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        const allowLockout = findToken(await tryAs(stack, asRole("plan"), federate({ plan })));
        const outcome = await tryAs(stack, asRole("deploy"), federate({ plan }, { allowLockout }));
        expect(outcome).toEqual({
            verdict: "warned",
            text: expect.stringMatching(/confirmed.* current access .* for deploy\./),
        });
    });

    test("gets a warning if it loses one of its subjects, or a policy", async () => {
        const wide = withDeployRole({
            subjects: ["repo:example/a:*", "repo:example/b:*"],
            managedPolicies: { ...narrowNext.managedPolicies, ...READER.managedPolicies },
        }).roles;
        const stack = await deploy(federate(wide), asRole("deploy"));
        for (const change of [{ subjects: ["repo:example/a:*"] }, READER]) {
            const outcome = await tryChange(stack, federate({ plan, deploy: { ...wide.deploy, ...change } }));
            expect(outcome).toEqual({ verdict: "warned", text: expect.stringContaining("enough to deploy") });
        }
    });

    test.each<[string, object, object, string, string]>([
        ["a new role with the same policy", ROLES, next, "next", "passed"],
        ["a new role with the same policy, in a pull request", ROLES, next, "plan", "passed"],
        ["a new role with another policy", ROLES, narrowNext, "next", "passed"],
        ["a new role with another policy, in a pull request", ROLES, narrowNext, "plan", "refused"],
        ["an older role with the same policy", { ...ROLES, next }, next, "next", "passed"],
        [
            "an older role with the same policy, in a pull request",
            { ...ROLES, next },
            next,
            "plan",
            "refused",
        ],
        ["a new role, while it still deploys", ROLES, next, "deploy", "refused"],
    ])("hands over to %s", async (_title, first, role, caller, verdict) => {
        const stack = await deploy(federate(first), asRole("deploy"));
        for (let count = 0; count < 2; count += 1) await stack.update(federate({ ...ROLES, next: role }));
        expect((await tryAs(stack, asRole(caller), federate({ plan, next: role }))).verdict).toBe(verdict);
    });

    test("stays protected beside a successor, if the program keeps it", async () => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        await stack.update(federate({ ...ROLES, next }));
        expect((await tryAs(stack, asRole("next"), federate({ ...MISSPELT, next }))).verdict).toBe("refused");
    });

    test.each<[string, DeployOptions, string]>([
        ["another identity", signIn("user/ada"), "passed"],
        ["one that AWS did not name", signIn(), "refused"],
    ])("after an update by %s, its loss is %s", async (_title, options, verdict) => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        await stack.update(federate(ROLES), options);
        expect((await tryAs(stack, asRole("plan"), federate(MISSPELT))).verdict).toBe(verdict);
    });

    test.each([
        [undefined, "ada"],
        [[], "deploy"],
    ])("is that of the last attempt only if it finished: %j", async (unsettled, identity) => {
        const deployers = { own: { identity: "ada", added: [] }, last: { identity: "deploy", added: [] } };
        const attempt = { number: 1, grants: [], deletions: [], deployers };
        const baseline = { deployed: [], unsettled, children: [], attempt, recordedNumber: 1 };
        const lookup = {
            identify: () => undefined,
            source: "",
            findCurrent: () => Promise.resolve({ current: undefined }),
        };
        const { outputs } = await deploy(async () => {
            const parent = new pulumi.ComponentResource("test:index:Gate", "gate");
            const change = {
                deployed: [],
                planned: [],
                protect: [],
                allowLockout: undefined,
                secretRevision: 0,
                now: new Date(),
            };
            return (await findDeployers(lookup, baseline, change, parent, () => Promise.resolve()))
                .lastDeployer;
        });
        expect(outputs.identity).toBe(identity);
    });

    test("stays unknown for both reviews if there is nobody to ask", async () => {
        const baseline = {
            deployed: [],
            unsettled: undefined,
            children: [],
            attempt: undefined,
            recordedNumber: 0,
        };
        const lookup = {
            identify: () => undefined,
            source: "",
            findCurrent: () => Promise.resolve({ current: undefined, isUnknown: true }),
        };
        const change = { deployed: [], planned: [], protect: [], allowLockout: undefined, now: new Date() };
        const program = () =>
            findDeployers(
                lookup,
                baseline,
                change,
                new pulumi.ComponentResource("test:index:Gate", "gate"),
                () => Promise.resolve(),
            );
        expect((await deploy(program)).outputs).toMatchObject({ deployer: { isUnknown: true } });
    });

    test("keeps its subject after runs as a role with fewer rights, which may be refreshes", async () => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        for (let count = 0; count < 2; count += 1) await stack.update(federate(ROLES), asRole("plan"));
        expect((await tryAs(stack, asRole("plan"), federate(MISSPELT))).text).toContain(
            "deploy: a recent update",
        );
        expect((await tryAs(stack, signIn("user/ada"), federate({ plan }))).verdict).toBe("passed");
    });

    test("gets the advice for a hand-over only if the program no longer has it", async () => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        expect((await tryChange(stack, federate({ plan }))).text).toContain("keep this role until");
        expect((await tryChange(stack, federate(MISSPELT))).text).toContain("add the new subject");
    });

    test("is not protected under mocks that name no role", async () => {
        for (const options of [{}, signIn(), signIn("assumed-role/other/deploy")])
            expect(
                (await tryChange(await deploy(federate(ROLES), options), federate(MISSPELT))).verdict,
            ).toBe("passed");
    });

    test("is not looked up in the preview of an unchanged program, which shows no change", async () => {
        const stack = await deploy(federate(ROLES), asRole("deploy"));
        const tokens: string[] = [];
        const call = ({ token }: { token: string }) => void tokens.push(token);
        const { changes, warnings } = await stack.preview(federate(ROLES), { mocks: { call } });
        expect([changes, warnings, tokens.filter((token) => token.startsWith("aws:"))]).toEqual([[], [], []]);
    });
});

describe("a tunnel in `address`", () => {
    const TUNNEL = "https://127.0.0.1:8200";
    const cluster = (enableSsm: boolean, address?: pulumi.Input<string>) =>
        declare("VaultCluster", { enableSsm, upgrades: { address }, protect: undefined });
    const refused = (reason: string) =>
        expect.stringMatching(`lock out tunnels[^]*${reason}[^]*keep \`enableSsm\``);

    test("needs `enableSsm`, until an update has worked without it", async () => {
        const stack = await deploy(cluster(true, TUNNEL));
        expect((await tryChange(stack, cluster(false, Promise.resolve(TUNNEL)))).text).toEqual(
            refused("Pulumi itself"),
        );
        expect((await tryChange(stack, cluster(false))).text).toEqual(refused("the last update"));
        await stack.update(cluster(true));
        expect((await tryChange(stack, cluster(false))).verdict).not.toBe("refused");
    });

    test("is not assumed of another address", async () => {
        const address = "https://vault.example.org:8200";
        expect((await tryPullRequest(cluster(true, address), cluster(false, address))).verdict).not.toBe(
            "refused",
        );
    });
});

describe("someone who leaves `protect` and loses access", () => {
    const clients = { operator: EC };
    const [both, onlyOperator] = [[{ client: "operator" }, { client: "pipeline" }], [{ client: "operator" }]];
    const warning = (who: string) => expect.stringContaining(`takes ${who} out of \`protect\``);

    test.each<[Kind, () => object, () => object, string]>([
        [
            "VaultInitialization",
            () => withAdministrators({ platform: 0, oncall: 2 }),
            () => ({ ...withAdministrators({ oncall: 2 }), protect: ["oncall"] }),
            "platform",
        ],
        [
            "QuorumPolicy",
            () => ({}),
            () => ({ approvers: withoutFirstApprover(), protect: ["bob"] }),
            "alice",
        ],
        ["AccountMfa", () => ({ protect: both }), () => ({ clients, protect: onlyOperator }), "pipeline"],
    ])("gets a warning from %s", async (kind, before, after, who) => {
        expect((await tryPullRequest(declare(kind, before), declare(kind, after))).text).toEqual(
            warning(who),
        );
    });

    test("gets none for leaving first, although that alone updates nothing", async () => {
        const step = (administrators: Record<string, number>, protect: unknown) =>
            declare("VaultInitialization", () => ({ ...withAdministrators(administrators), protect }));
        const [all, rest] = [{ platform: 0, oncall: 2 }, { oncall: 2 }];
        expect((await tryPullRequest(step(all, ["platform"]), step(all, []), step(rest, []))).verdict).toBe(
            "passed",
        );
        const secret = () => {
            step(all, pulumi.secret(["platform"]))();
        };
        expect((await tryPullRequest(step(all, []), secret, step(rest, []))).text).toEqual(
            warning("[secret]"),
        );
    });

    test("gets none from AccountMfa without `protect`, where that is how every client leaves", async () => {
        const { text } = await tryPullRequest(declare("AccountMfa"), declare("AccountMfa", { clients }));
        expect(text).not.toContain("out of `protect`");
    });
});

function withoutFirstApprover(): unknown {
    return BASE_ARGS.QuorumPolicy().approvers.slice(1);
}
