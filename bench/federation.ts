/** Measures the preview of a deployed FederatedCredentials, compared with the same AWS resources declared by hand. */
import { OpenIdConnectProvider } from "@pulumi/aws/iam/openIdConnectProvider";
import { Role } from "@pulumi/aws/iam/role";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import { buildOidcTrust } from "../components/aws/federated-credentials/policies";
import { FederatedCredentials } from "../sdk/aws";
import type { Benchmark } from "./figure";
import { summarizePairs, timePairs, type RoundLimits } from "./pairs";
import type { Scope } from "./scope";

const ROLE_COUNT = 200;
const ROUNDS: RoundLimits = { atLeast: 3, atMost: 5, timeBudgetMs: 60_000 };
const OIDC = { issuer: "https://token.actions.githubusercontent.com", clientIds: ["sts.amazonaws.com"] };
const POLICY = "arn:aws:iam::aws:policy/ReadOnlyAccess";

export const federationPreview: Benchmark = {
    name: `federation-${ROLE_COUNT}-preview`,
    goal: { atMost: 1.3 },
    measure: async (scope) =>
        summarizePairs(
            await timePairs(
                await prepare(scope, declareComponent, ROLE_COUNT),
                await prepare(scope, declareByHand, ROLE_COUNT),
                ROUNDS,
            ),
        ),
};

/** Four times the roles may take four times as long. */
export const federationGrowth: Benchmark = {
    name: "federation-preview-growth",
    goal: { atMost: 4 },
    measure: async (scope) =>
        summarizePairs(
            await timePairs(
                await prepare(scope, declareComponent, ROLE_COUNT * 2),
                await prepare(scope, declareComponent, ROLE_COUNT / 2),
                ROUNDS,
            ),
        ),
};

type Roles = Record<string, { subjects: string[]; managedPolicies: { read: string } }>;

/** Deploys a stack, and returns a function that previews it and fails on any change. */
async function prepare(
    scope: Scope,
    declare: (roles: Roles) => void,
    count: number,
): Promise<() => Promise<void>> {
    const roles: Roles = {};
    for (let index = 0; index < count; index += 1)
        roles[`app-${index}`] = {
            subjects: [`repo:example/app-${index}:ref:refs/heads/main`],
            managedPolicies: { read: POLICY },
        };
    const program = (): Promise<void> => {
        declare(roles);
        return Promise.resolve();
    };
    scope.progress.step(`deploying ${count} roles`);
    const stack = await scope.createStack("roles", program, { plugins: { standIns: ["aws"] } });
    await stack.up({ outputs: false, timeoutMs: 600_000, environment: { PULUMI_SKIP_CHECKPOINTS: "true" } });
    return async () => {
        await stack.preview({ expectNoChanges: true });
    };
}

function declareComponent(roles: Roles): void {
    new FederatedCredentials("sso", { oidc: OIDC, roles, protect: ["app-0"] });
}

function declareByHand(roles: Roles): void {
    const provider = new OpenIdConnectProvider("provider", {
        url: OIDC.issuer,
        clientIdLists: OIDC.clientIds,
    });
    for (const [name, args] of Object.entries(roles)) {
        const assumeRolePolicy = provider.arn.apply((arn) =>
            JSON.stringify(buildOidcTrust(arn, args, OIDC.clientIds)),
        );
        const role = new Role(name, { name, assumeRolePolicy, maxSessionDuration: 3_600 });
        new RolePolicyAttachment(name, { role: role.name, policyArn: POLICY });
    }
}
