/** Variations of an update that did not finish: through the plugin, after a killed destroy, on an old state, in a fleet. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { IAM } from "@aws-sdk/client-iam";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { buildOidcTrust } from "../../../components/aws/federated-credentials/policies";
import { Component } from "../../../components/shared/component";
import { Refusal } from "../../../provider/engine/classes/refusal";
import { FederatedCredentials } from "../../../sdk/aws";
import { driveFleet, readFleet } from "../../../sdk/fleet";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { awsStacks } from "../../support/aws/aws-stacks";
import { listRoles } from "../../support/aws/lives/account";
import { openAws } from "../../support/failed-updates/aws-gates";
import { WatchedCalls } from "../../support/failed-updates/calls";
import { openFleet } from "../../support/fleet/fleet";
import { oidc, toRun } from "../../support/shared/components/refactored-wrapper";

const REFUSAL = /"sso" did not finish[^]*pulumi up --refresh/;

describe("an update that did not finish, through the plugin", function () {
    this.timeout(300_000);
    const open = awsStacks();
    let stack: EngineStack;
    const run = (...subjects: string[]) => ({
        ...toRun(
            () =>
                new FederatedCredentials("sso", {
                    oidc,
                    roles: { ci: { subjects } },
                    deletionProtection: false,
                }),
        ),
        outputs: false,
    });

    /** Kills the engine at its first call of this kind to AWS. */
    async function killAt(
        operation: string,
        start: (environment: Record<string, string>) => Promise<unknown>,
    ) {
        const aws = createServer((request, response) => {
            void json(request).then((body) => {
                if ((body as { operation: string }).operation === operation) stack.kill();
                response.end("{}");
            });
        });
        await once(aws.listen(0, "127.0.0.1"), "listening");
        const environment = {
            PORTCULLIS_AWS_HOOK: `http://127.0.0.1:${(aws.address() as AddressInfo).port}`,
        };
        await assert.rejects(
            start(environment).finally(() => aws.close()),
            /killed/,
        );
        await stack.cancel();
    }

    before(async () => {
        stack = await open(run("ada").program, { config: { "portcullis:plugin": "true" } });
        await stack.up(run("ada"));
    });

    it("needs a refresh after a killed destroy, even one that follows a refresh", async () => {
        await stack.refresh();
        await killAt("delete", (environment) => stack.destroy({ environment }));
        await assert.rejects(stack.up(run("ada")), REFUSAL);
        await stack.up({ ...run("ada"), refresh: true });
    });

    it("is seen by its attempt in a state without entries, as release 0.6.0 leaves it", async () => {
        await killAt("update", (environment) => stack.up({ ...run("ada", "eve"), environment }));
        const state = await stack.exportState();
        const [version, deployment] = [state.version, state.deployment as object];
        const { resources } = deployment as { resources: { type: string; dependencies?: string[] }[] };
        const kept = resources
            .filter(({ type }) => !type.endsWith(":Refusal"))
            .map((each) => ({
                ...each,
                dependencies: each.dependencies?.filter((urn) => !urn.includes(":Refusal")),
            }));
        await stack.importState({
            version,
            deployment: { ...deployment, resources: kept, pending_operations: [] },
        });
        await assert.rejects(stack.up(run("ada")), REFUSAL);
        await stack.up({ ...run("ada"), refresh: true });
    });
});

describe("an update that did not finish, on AWS's provider", function () {
    this.timeout(600_000);
    const closers: (() => unknown)[] = [];
    after(async () => {
        for (const close of closers.reverse()) await close();
    });

    it("leaves no policy that blocks `destroy`", async function () {
        const calls = new WatchedCalls();
        calls.listLockedOut = () => Promise.resolve([]);
        const { aws, stack } = await openAws({
            calls,
            hook: this,
            onEnd: (close) => void closers.push(close),
        });
        const all = { Version: "2012-10-17", Statement: [{ Effect: "Allow", Action: "*", Resource: "*" }] };
        const roles = { ci: { subjects: ["ada"], inlinePolicies: { all } } };
        calls.reset({ name: "PutRolePolicy ci all", kill: () => void stack.kill() });
        await assert.rejects(
            stack.up(
                toRun(() => new FederatedCredentials("sso", { oidc, roles, deletionProtection: false })),
            ),
            /killed/,
        );
        calls.reset();
        await stack.cancel();
        await stack.destroy();
        assert.ok(calls.names.includes("DeleteRolePolicy ci all"), calls.names.join(", "));
        assert.deepEqual(await listRoles(aws), []);
    });

    describe("in a component that the program then drops", () => {
        const EMPTY = toRun(() => undefined);
        const reader = "arn:aws:iam::aws:policy/ReadOnlyAccess";

        /** Kills the first update after a call, in an account that has the identity provider and the role "old". */
        async function killFirstUpdate(hook: Mocha.Context, name: string, roles: object) {
            const calls = new WatchedCalls();
            calls.listLockedOut = () => Promise.resolve([]);
            const { aws, stack } = await openAws({ calls, hook, onEnd: (close) => void closers.push(close) });
            const credentials = { accessKeyId: "mock", secretAccessKey: "mock" };
            const iam = new IAM({ endpoint: aws.url, region: "us-east-1", credentials });
            const { OpenIDConnectProviderArn: existingArn = "" } = await iam.createOpenIDConnectProvider({
                Url: oidc.issuer,
                ClientIDList: oidc.clientIds,
            });
            const trust = buildOidcTrust(existingArn, { subjects: ["ada"] }, oidc.clientIds);
            await iam.createRole({ RoleName: "old", AssumeRolePolicyDocument: JSON.stringify(trust) });
            calls.reset({ name, kill: () => void stack.kill() });
            const program = () =>
                new FederatedCredentials("sso", { oidc: { ...oidc, existingArn }, roles: { ...roles } });
            await assert.rejects(stack.up(toRun(program)), /killed/);
            calls.reset();
            await stack.cancel();
            return { iam, stack };
        }

        it("names the role, until it is deleted", async function () {
            const { iam, stack } = await killFirstUpdate(this, "CreateRole ci", {
                ci: { subjects: ["ada"] },
            });
            await assert.rejects(stack.up(EMPTY), /aws iam delete-role --role-name ci/);
            await assert.rejects(stack.up(EMPTY), /--clear-pending-creates/);
            await iam.deleteRole({ RoleName: "ci" });
            await stack.command(["refresh", "--clear-pending-creates", "--yes"]);
            await stack.up(EMPTY);
        });

        it("names the role in `destroy`, which goes on", async function () {
            const { stack } = await killFirstUpdate(this, "CreateRole ci", { ci: { subjects: ["ada"] } });
            assert.match((await stack.destroy()).stdout, /aws iam delete-role --role-name ci/);
        });

        it("names what an adopted role has got", async function () {
            const old = { adopt: true, subjects: ["ada"], managedPolicies: { reader } };
            const { iam, stack } = await killFirstUpdate(this, `AttachRolePolicy ${reader} old`, { old });
            await assert.rejects(stack.up(EMPTY), /aws iam detach-role-policy --role-name old/);
            await stack.command(["refresh", "--clear-pending-creates", "--yes"]);
            await stack.up(EMPTY);
            assert.equal((await iam.getRole({ RoleName: "old" })).Role?.RoleName, "old");
        });
    });
});

/** Its children have the type of AWS's resources, but need no provider. */
class Writer extends Component {
    constructor(isFailing: boolean) {
        super({ type: "portcullis:index:Writer" }, "writer");
        const first = new pulumi.ComponentResource("aws:index:Written", "writer-first", {}, { parent: this });
        const dependsOn = isFailing
            ? new Refusal("failure", { message: "It fails." }, { dependsOn: first.urn.apply(() => []) })
            : [];
        new pulumi.ComponentResource("aws:index:Written", "writer-second", {}, { parent: this, dependsOn });
        this.registerOutputs({});
    }
}

describe("an update that did not finish, in a fleet", function () {
    this.timeout(300_000);

    it("is repeated with a refresh", async () => {
        const place = await openFleet(["shop"]);
        const { pulumiRoot, environment, variables } = place;
        const fleet = readFleet(place.write({ source: { workDir: "." }, accounts: [place.account("shop")] }));
        const up = async (isFailing: boolean) => {
            const { program } = toRun(() => new Writer(isFailing));
            return (await driveFleet(fleet, "up", { program, pulumiRoot, environment, variables }))
                .accounts[0];
        };
        try {
            assert.match(JSON.stringify(await up(true)), /It fails/);
            const { outcome, ...result } = (await up(false)) ?? {};
            assert.equal(outcome, "succeeded", JSON.stringify(result));
        } finally {
            await place.close();
        }
    });
});
