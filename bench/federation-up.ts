/** Measures the processor time of an unchanged `up` of many FederatedCredentials, compared with their resources by hand. */
import type { Benchmark } from "./figure";
import { summarizePairs, timePairs, type RoundLimits } from "./pairs";
import { readProcessorMs } from "./processor-time";
import type { Scope } from "./scope";

const COMPONENT_COUNT = 50;
/** The budget counts processor time too. */
const ROUNDS: RoundLimits = { atLeast: 3, atMost: 5, timeBudgetMs: 120_000 };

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

const WITH_COMPONENTS = buildProgram(
    `${AWS}\nconst { FederatedCredentials } = require("pulumi-portcullis/aws");`,
    `new FederatedCredentials(name, {
        oidc: { issuer: "https://" + host, clientIds: ["aws"] },
        roles: { [name]: { subjects: [subject], inlinePolicies: { own: policy } } },
    });`,
);

const BY_HAND = buildProgram(
    AWS,
    `const { arn } = new aws.iam.OpenIdConnectProvider(name, { url: "https://" + host, clientIdLists: ["aws"] });
    const assumeRolePolicy = arn.apply((Federated) => JSON.stringify({
        Version: "2012-10-17",
        Statement: [{
            Effect: "Allow",
            Principal: { Federated },
            Action: "sts:AssumeRoleWithWebIdentity",
            Condition: { StringEquals: { [host + ":aud"]: "aws", [host + ":sub"]: subject } },
        }],
    }));
    const role = new aws.iam.Role(name, { name, assumeRolePolicy, maxSessionDuration: 3600 });
    new aws.iam.RolePolicy(name, { role: role.name, name: "own", policy });`,
);

export const federationUp: Benchmark = {
    name: `federation-${COMPONENT_COUNT}-up`,
    goal: { atMost: 1.5 },
    async measure(scope) {
        scope.progress.step(`deploying ${COMPONENT_COUNT} components, and their resources by hand`);
        const [own, byHand] = [await deploy(scope, WITH_COMPONENTS), await deploy(scope, BY_HAND)];
        scope.progress.step("updating both");
        return summarizePairs(await timePairs(own, byHand, ROUNDS, readProcessorMs));
    },
};

/** Deploys a project, whose program is a process of its own. Returns a function that updates it, and fails on any change. */
async function deploy(scope: Scope, source: string): Promise<() => Promise<unknown>> {
    const stack = await scope.createStack("components", () => Promise.resolve(), {
        plugins: { standIns: ["aws"] },
        asProject: () => ({ "package.json": '{ "main": "index.js" }', "index.js": source }),
    });
    const options = { outputs: false, timeoutMs: 600_000 };
    await stack.up({ ...options, environment: { PULUMI_SKIP_CHECKPOINTS: "true" } });
    let run = 0;
    // Another environment restarts the fake provider, so that every run pays for one start, as a user's does.
    return () => stack.up({ ...options, expectNoChanges: true, environment: { BENCH_RUN: String(++run) } });
}
