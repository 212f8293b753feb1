/** Changes to a deployed FederatedCredentials with its default protection, on the real engine. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { before, describe, it } from "mocha";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../sdk/aws";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { awsStacks } from "../../support/aws/aws-stacks";
import { makeSamlProvider } from "../../support/aws/sign-in/saml-responses";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

const READ = "arn:aws:iam::aws:policy/ReadOnlyAccess";
const BILLING = "arn:aws:iam::aws:policy/job-function/Billing";

const listDeleted = ({ resources }: RunResult): string[] => [
    ...new Set(
        resources
            .filter(({ operation, urn }) => operation === "delete" && urn.includes("$aws:"))
            .map(({ urn }) => urn.replace(/.*::/, "")),
    ),
];

describe("changes to a deployed FederatedCredentials", function () {
    this.timeout(120_000);
    const open = awsStacks();
    let stack: EngineStack;
    let metadata: string;

    const run = (roles: FederatedCredentialsArgs["roles"], name = "sso", saml = {}) => ({
        program: () => {
            const aliases = name === "sso" ? [] : [{ name: "sso" }];
            new FederatedCredentials(name, { saml: { metadata, ...saml }, roles }, { aliases });
            return Promise.resolve();
        },
    });
    const refusalOf = async (...given: Parameters<typeof run>) =>
        (await failureOf(stack.up(run(...given)))).message;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        ({ metadata } = await makeSamlProvider());
        stack = await open(run({ reader: { managedPolicies: { read: READ, bills: BILLING } } }).program);
        await stack.up();
    });

    it("keeps a policy whose label is renamed, also if its ARN is an output", async () => {
        const managedPolicies = { view: pulumi.output(READ), bills: BILLING };
        const { resources } = await stack.up(run({ reader: { managedPolicies } }));
        // The record counts an attempt, because the check does not wait for the output.
        const changed = resources
            .filter(({ operation }) => !["same", "read"].includes(operation))
            .map(({ urn }) => urn.split("::").at(-1));
        assert.deepEqual([...new Set(changed)], ["sso-access"]);
    });

    it("exchanges two labels of policies, and changes no attachment", async () => {
        const other = await open(
            run({ reader: { managedPolicies: { view: READ, bills: BILLING } } }).program,
        );
        await other.up();
        const exchanged = run({ reader: { managedPolicies: { view: BILLING, bills: READ } } });
        assert.deepEqual(changesOf(await other.up(exchanged)), {});
        assert.deepEqual(changesOf(await other.preview(exchanged)), {});
    });

    it("refuses exchanged labels of the guard's targets under `--target` too, and shows no secret", async () => {
        const [first, second] = ["111111111111", "222222222222"];
        const guarded = (targets: Record<string, pulumi.Input<string>>) => () => {
            const guard = { breakGlass: ["arn:aws:iam::*:role/rescue"], targets };
            new FederatedCredentials("sso", { saml: { metadata }, roles: { reader: {} }, guard });
            return Promise.resolve();
        };
        const other = await open(guarded({ dev: first, prod: second }));
        await other.up();
        const program = guarded({ dev: second, prod: pulumi.secret(first) });
        const { message } = await failureOf(
            other.preview({ program, target: ["**::sso-guard-dev"], timeoutMs: 60_000 }),
        );
        assert.match(message, /rename it to a label that is not in use/);
        assert.doesNotMatch(message, /111111111111/);
    });

    it("drops a label whose policy was listed twice, by the printed command", async () => {
        const managedPolicies = { view: READ, bills: BILLING };
        await stack.up(run({ reader: { managedPolicies: { ...managedPolicies, again: READ } } }));
        const refusal = await refusalOf({ reader: { managedPolicies } });
        const [, command = ""] = /`pulumi (state delete .*?)`/.exec(refusal) ?? [];
        await stack.command([...command.replaceAll("'", "").split(" "), "--yes"]);
        assert.deepEqual(
            listDeleted(await stack.up({ ...run({ reader: { managedPolicies } }), refresh: true })),
            [],
        );
    });

    it("detaches a policy in one deployment", async () => {
        const result = await stack.up(run({ reader: { managedPolicies: { view: READ } } }));
        assert.deepEqual(listDeleted(result), ["sso-reader-bills"]);
    });

    it("renames a role only with its former name, which can then be dropped", async () => {
        const managedPolicies = { view: READ };
        assert.match(await refusalOf({ viewer: { managedPolicies } }), /lock out everybody.*`formerNames`/s);
        assert.deepEqual(
            listDeleted(await stack.up(run({ viewer: { managedPolicies, formerNames: ["reader"] } }))),
            [],
        );
        assert.deepEqual(listDeleted(await stack.up(run({ viewer: { managedPolicies } }))), [
            "sso-reader-view",
            "sso-reader",
        ]);
    });

    it("is renamed, together with a label, once the provider keeps its name", async () => {
        const roles = { viewer: { managedPolicies: { look: READ } } };
        assert.match(await refusalOf(roles, "login"), /saml\.name: .*argument to "sso"/);
        // Only the access record changes, which stores the component's name.
        assert.deepEqual(changesOf(await stack.up(run(roles, "login", { name: "sso" }))), { update: 1 });
    });

    it("finds its children when its parent is renamed, beside a component with a longer name", async () => {
        const program = (team: string, label: string, saml: object) => () => {
            const parent = new pulumi.ComponentResource(
                "test:index:Team",
                team,
                {},
                { aliases: [{ name: "old" }] },
            );
            const roles = { "ci-deploy": { managedPolicies: { [label]: READ } } };
            new FederatedCredentials(`${team}-sso`, { saml: { metadata, ...saml }, roles }, { parent });
            new FederatedCredentials(
                `${team}-sso-ci`,
                { saml: { metadata, name: "ci" }, roles: { build: {} } },
                { parent },
            );
            return Promise.resolve();
        };
        const other = await open(program("old", "read", {}));
        await other.up();
        const refused = await failureOf(other.up({ program: program("new", "view", {}) }));
        assert.match(refused.message, /argument to "old-sso"/);
        const result = await other.up({ program: program("new", "view", { name: "old-sso" }) });
        // The two access records.
        assert.deepEqual(changesOf(result), { update: 2 });
    });

    it("loses nothing to `destroy`", async () => {
        const count = async () => JSON.stringify(await stack.exportState()).match(/"type":"aws:/g)?.length;
        const before = await count();
        assert.match((await failureOf(stack.destroy())).message, /protected/);
        await stack.command(["destroy", "--exclude-protected", "--yes", "--skip-preview"]);
        assert.equal(await count(), before);
    });
});
