/** Measures the processor time of unchanged projects with FederatedCredentials, compared with their resources by hand. */
import type { EngineStack } from "../tools/pulumi/engine";
import type { Benchmark } from "./figure";
import { summarizePairs, timePairs, type RoundLimits } from "./pairs";
import { readProcessorMs } from "./processor-time";
import type { Scope } from "./scope";

const COMPONENT_COUNT = 50;
const ROLE_COUNT = 12;
/** The budget counts processor time too. */
const ROUNDS: RoundLimits = { atLeast: 3, atMost: 5, timeBudgetMs: 120_000 };
const UP_OPTIONS = { outputs: false, timeoutMs: 600_000 };

/** @param declare a loop's body, which has `name`, `host`, `subject` and `policy` */
function buildProgram(imports: string, declare: string): string {
    return `${imports}
for (let index = 0; index < ${COMPONENT_COUNT}; index++) {
    const name = "app-" + index;
    const host = name + ".example.org";
    const subject = "pipeline";
    const Statement = [{ Effect: "Allow", Action: "s3:GetObject", Resource: "arn:aws:s3:::" + name + "/*" }];
    const policy = JSON.stringify({ Version: "2012-10-17", Statement });
    ${declare}
}
`;
}

// Both load the AWS SDK as users do.
const AWS = `const aws = require("@pulumi/aws");`;

const AWS_AND_PORTCULLIS = `${AWS}\nconst { FederatedCredentials } = require("pulumi-portcullis/aws");`;

const WITH_COMPONENTS = buildProgram(
    AWS_AND_PORTCULLIS,
    `new FederatedCredentials(name, {
        oidc: { issuer: "https://" + host, clientIds: ["aws"] },
        roles: { [name]: { subjects: [subject], inlinePolicies: { own: policy } } },
    });`,
);

/** A loop's body, which also has the identity provider's `arn`. */
const DECLARE_ROLE = `const assumeRolePolicy = arn.apply((Federated) => JSON.stringify({
        Version: "2012-10-17",
        Statement: [{
            Effect: "Allow",
            Principal: { Federated },
            Action: "sts:AssumeRoleWithWebIdentity",
            Condition: { StringEquals: { [host + ":aud"]: "aws", [host + ":sub"]: subject } },
        }],
    }));
    const role = new aws.iam.Role(name, { name, assumeRolePolicy, maxSessionDuration: 3600 });
    new aws.iam.RolePolicy(name, { role: role.name, name: "own", policy });`;

const BY_HAND = buildProgram(
    AWS,
    `const { arn } = new aws.iam.OpenIdConnectProvider(name, { url: "https://" + host, clientIdLists: ["aws"] });
    ${DECLARE_ROLE}`,
);

/** Declares 30 other resources, and describes a role for each of twelve repositories, whose policy names two of them. */
const ORDINARY_STACK = `
const pulumi = require("@pulumi/pulumi");
const host = "token.actions.githubusercontent.com";
const stores = Array.from({ length: 15 }, (_none, index) => ({
    bucket: new aws.s3.Bucket("data-" + index),
    queue: new aws.sqs.Queue("jobs-" + index),
}));
const roles = Object.fromEntries(stores.slice(0, ${ROLE_COUNT}).map(({ bucket, queue }, index) => {
    const Statement = [
        { Effect: "Allow", Action: ["s3:GetObject", "s3:PutObject"], Resource: pulumi.concat(bucket.arn, "/*") },
        { Effect: "Allow", Action: "sqs:SendMessage", Resource: queue.arn },
    ];
    return ["app-" + index, {
        subjects: ["repo:example/app-" + index + ":ref:refs/heads/main"],
        inlinePolicies: { own: pulumi.jsonStringify({ Version: "2012-10-17", Statement }) },
    }];
}));`;

const ROLES_IN_COMPONENT = `${AWS_AND_PORTCULLIS}${ORDINARY_STACK}
new FederatedCredentials("github", { oidc: { issuer: "https://" + host, clientIds: ["aws"] }, roles });
`;

const ROLES_BY_HAND = `${AWS}${ORDINARY_STACK}
const { arn } = new aws.iam.OpenIdConnectProvider("github", { url: "https://" + host, clientIdLists: ["aws"] });
for (const [name, { subjects: [subject], inlinePolicies: { own: policy } }] of Object.entries(roles)) {
    ${DECLARE_ROLE}
}
`;

export const federationOrdinary: Benchmark = {
    name: `federation-${ROLE_COUNT}-preview`,
    goal: { atMost: 1.15 },
    async measure(scope) {
        scope.progress.step(`deploying ${ROLE_COUNT} roles in a component, and by hand`);
        const [own, byHand] = [await deploy(scope, ROLES_IN_COMPONENT), await deploy(scope, ROLES_BY_HAND)];
        const preview = (stack: EngineStack) => () => stack.preview({ expectNoChanges: true });
        // The first previews also start the fake provider, which then keeps running.
        for (const stack of [own, byHand]) await preview(stack)();
        return summarizePairs(await timePairs(preview(own), preview(byHand), ROUNDS, readProcessorMs));
    },
};

export const federationUp: Benchmark = {
    name: `federation-${COMPONENT_COUNT}-up`,
    goal: { atMost: 1.5 },
    async measure(scope) {
        scope.progress.step(`deploying ${COMPONENT_COUNT} components, and their resources by hand`);
        const [own, byHand] = [await deploy(scope, WITH_COMPONENTS), await deploy(scope, BY_HAND)];
        scope.progress.step("updating both");
        let run = 0;
        // Another environment restarts the fake provider, so that every run pays for one start, as a user's does.
        const update = (stack: EngineStack) => () =>
            stack.up({ ...UP_OPTIONS, expectNoChanges: true, environment: { BENCH_RUN: String(++run) } });
        return summarizePairs(await timePairs(update(own), update(byHand), ROUNDS, readProcessorMs));
    },
};

/** Deploys a project, whose program is a process of its own. Pulumi's own host runs it if that is on PATH. */
async function deploy(scope: Scope, source: string): Promise<EngineStack> {
    const stack = await scope.createStack("components", () => Promise.resolve(), {
        plugins: { standIns: ["aws"] },
        asProject: () => ({ "package.json": '{ "main": "index.js" }', "index.js": source }),
    });
    await stack.up({ ...UP_OPTIONS, environment: { PULUMI_SKIP_CHECKPOINTS: "true" } });
    return stack;
}
