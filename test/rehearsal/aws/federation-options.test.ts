/** FederatedCredentials under features that only the real engine has, such as transforms and `--continue-on-error`. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { Provider } from "@pulumi/aws/provider";
import * as pulumi from "@pulumi/pulumi";
import { after, before, beforeEach, describe, it } from "mocha";
import { FederatedCredentials } from "../../../sdk/aws";
import type { HookRequest } from "../../../tools/pulumi/plugins/aws/hook";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

const oidc = { issuer: "https://ci.example.org", clientIds: ["aws"] };
const plan = { subjects: ["pull-request"] };
const toProgram = (declare: () => unknown) => () => Promise.resolve(void declare());
const toPolicy = (Effect: string) =>
    JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect, Action: "*", Resource: "*" }] });

function transformResources(name = "prod") {
    new Provider("audit", { region: "eu-west-1" });
    const provider = new Provider(name, { region: "eu-west-3" });
    pulumi.runtime.registerResourceTransform(({ type, props, opts }) =>
        type.startsWith("aws:") ? { props, opts: { ...opts, provider } } : undefined,
    );
    return provider;
}

describe("FederatedCredentials under Pulumi's options", function () {
    this.timeout(OPENING);
    const open = awsStacks();
    let caller: string;
    let isCreationDenied: boolean;
    let providerLookup: "found" | "denied" | undefined;
    let environment: Record<string, string>;
    const aws = createServer((request, response) => {
        void json(request).then((body) => {
            const { operation, type, state } = body as HookRequest;
            const lookup = /:get\w+Provider$/.test(type) ? providerLookup : undefined;
            const answer = operation === "call" ? { arn: `arn:aws:sts::123456789012:${caller}` } : {};
            response
                .writeHead((isCreationDenied && operation === "create") || lookup === "denied" ? 403 : 200)
                .end(JSON.stringify(lookup === "found" ? state : answer));
        });
    });

    before(async function () {
        skipWherePlain(this);
        await once(aws.listen(0, "127.0.0.1"), "listening");
        environment = { PORTCULLIS_AWS_HOOK: `http://127.0.0.1:${(aws.address() as AddressInfo).port}` };
    });
    beforeEach(() => {
        [caller, isCreationDenied, providerLookup] = ["user/ada", false, undefined];
    });
    after(() => void aws.close());

    it("asks who deploys through a transform's provider, and never starts the default one", async () => {
        const federate = (subject: string, clientIds = oidc.clientIds, effect = "Allow", provider?: string) =>
            toProgram(() => {
                transformResources(provider);
                const inlinePolicies = { all: pulumi.output(toPolicy(effect)) };
                const roles = { plan, deploy: { subjects: [subject], inlinePolicies } };
                new FederatedCredentials("ci", { oidc: { ...oidc, clientIds }, roles });
            });
        const stack = await open(federate("main"), { environment });
        await stack.up();
        caller = "assumed-role/deploy/run";
        const { message } = await failureOf(stack.up({ program: federate("misspelt") }));
        assert.match(message, /lock out deploy.*Pulumi itself uses/s);
        const both = await failureOf(stack.up({ program: federate("misspelt", ["aws", "other"]) }));
        assert.match(both.message, /lock out deploy. Only the identity provider.*Pulumi itself uses/s);
        const { resources } = (await stack.exportState()).deployment as { resources: { type: string }[] };
        const roles = resources.filter(({ type }) => type === "aws:iam/role:Role");
        assert.doesNotMatch(JSON.stringify(roles), /misspelt/);
        await stack.up({ program: federate("main") });
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /"aws","other"/);
        const denial = await failureOf(
            stack.up({ program: federate("main", ["aws", "other"], "Deny", "other") }),
        );
        assert.match(denial.message, /lock out deploy. Its policies are unchanged.*Pulumi itself uses/s);
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /providers:aws::default|Deny/);
        await stack.up({ program: federate("main", ["aws", "other"]) });
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /providers:aws::default/);
    });

    it("hands over in one update with both kinds of transform, while the identity provider changes", async () => {
        const old = { subjects: ["main"], inlinePolicies: { all: toPolicy("Allow") } };
        const federate = (roles: Record<string, typeof plan>, clientIds = oidc.clientIds) =>
            toProgram(() => {
                const provider = transformResources();
                pulumi.runtime.registerInvokeTransform(({ token, args, opts }) =>
                    token.startsWith("aws:")
                        ? { args, opts: { ...opts, provider: opts.provider ?? provider } }
                        : undefined,
                );
                new FederatedCredentials("ci", { oidc: { ...oidc, clientIds }, roles });
            });
        const stack = await open(federate({ old }), { environment });
        await stack.up();
        caller = "assumed-role/old/run";
        await stack.up({ program: federate({ old, plan }) });
        const program = federate({ plan }, ["aws", "other"]);
        assert.match((await failureOf(stack.up({ program }))).message, /lock out old.*Pulumi itself uses/s);
        caller = "assumed-role/plan/run";
        await stack.up({ program });
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /providers:aws::default|role\/old/);
    });

    it("finds the account's identity provider through a transform's provider, if the preview may read it", async () => {
        const program = toProgram(() => {
            transformResources();
            new FederatedCredentials("ci", { oidc, roles: { plan } });
        });
        const stack = await open(program, { environment });
        providerLookup = "found";
        const { message } = await failureOf(stack.preview());
        assert.match(message, /existingArn: "arn:aws:iam::\d+:oidc-provider\/ci.example.org"/);
        providerLookup = "denied";
        await stack.preview();
    });

    it("lets the previous program deploy after a first deployment has failed", async () => {
        const stack = await open(
            toProgram(() => undefined),
            { environment },
        );
        isCreationDenied = true;
        const program = toProgram(() => new FederatedCredentials("ci", { oidc, roles: { plan } }));
        await failureOf(stack.up({ program, continueOnError: true }));
        assert.deepEqual(changesOf(await stack.up()), { delete: 2 });
    });

    it("runs a new component in a refresh, where its identity provider gets no ARN", async () => {
        const stack = await open(toProgram(() => new FederatedCredentials("ci", { oidc, roles: { plan } })));
        await stack.refresh({ runProgram: true });
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /::ci-plan"/);
    });

    it("keeps the state valid if a role fails in the update that detaches the guard", async () => {
        const breakGlass = ["arn:aws:iam::*:role/rescue"];
        const federate = (roles: Record<string, typeof plan>, targets: Record<string, string>, more = {}) =>
            toProgram(
                () =>
                    new FederatedCredentials("ci", { oidc, roles, guard: { breakGlass, targets }, ...more }),
            );
        const stack = await open(federate({ plan }, { all: "111111111111" }), { environment });
        await stack.up();
        isCreationDenied = true;
        const program = federate({ plan, audit: plan }, {}, { allowLockout: "from-89934f0f" });
        const { message } = await failureOf(stack.up({ program, continueOnError: true }));
        assert.doesNotMatch(message, /integrity|end a protection/);
        isCreationDenied = false;
        assert.equal((await stack.up({ program, refresh: true })).changes.create, 1);
    });
});
