/** Measures the previews and the state of a deployed FederatedCredentials, compared with the same AWS resources declared by hand. */
import { OpenIdConnectProvider } from "@pulumi/aws/iam/openIdConnectProvider";
import { Role } from "@pulumi/aws/iam/role";
import { RolePolicy } from "@pulumi/aws/iam/rolePolicy";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import { buildOidcTrust } from "../components/aws/federated-credentials/policies";
import { FederatedCredentials } from "../sdk/aws";
import type { EngineStack } from "../tools/pulumi/engine";
import type { Benchmark } from "./figure";
import { measureStateBytes } from "./outscale/account-up";
import { summarizePairs, timePairs, type RoundLimits } from "./pairs";
import { readProcessorMs } from "./processor-time";
import type { Scope } from "./scope";

const ROLE_COUNT = 200;
const ROUNDS: RoundLimits = { atLeast: 3, atMost: 5, timeBudgetMs: 60_000 };
const OIDC = { issuer: "https://token.actions.githubusercontent.com", clientIds: ["sts.amazonaws.com"] };
const POLICY = "arn:aws:iam::aws:policy/ReadOnlyAccess";

/** Each statement has about 650 bytes. */
interface Size {
    readonly roles: number;
    readonly subjects: number;
    readonly statements: number;
}
const MANY_ROLES: Size = { roles: ROLE_COUNT, subjects: 2, statements: 2 };
const ONE_ROLE: Size = { roles: 1, subjects: 10, statements: 2 };

export const federationPreview: Benchmark = {
    name: `federation-${ROLE_COUNT}-preview`,
    goal: { atMost: 1.3 },
    async measure(scope) {
        const [own, byHand] = [
            await deploy(scope, declareComponent, MANY_ROLES),
            await deploy(scope, declareByHand, MANY_ROLES),
        ];
        return summarizePairs(
            await timePairs(own.previewUnchanged, byHand.previewUnchanged, ROUNDS, readProcessorMs),
        );
    },
};

export const federationState: Benchmark = {
    name: `federation-${ROLE_COUNT}-state`,
    goal: { atMost: 1.5 },
    async measure(scope) {
        const measure = async (declare: (roles: Roles) => void): Promise<number> =>
            measureStateBytes((await deploy(scope, declare, MANY_ROLES)).stack);
        const [own, byHand] = [await measure(declareComponent), await measure(declareByHand)];
        return { ratio: own / byHand, detail: `${own} bytes against ${byHand}` };
    },
};

export const federationPolicyEdit: Benchmark = {
    name: "federation-policy-edit",
    goal: { atMost: 1.5 },
    async measure(scope) {
        const { previewEdit, previewUnchanged } = await deploy(scope, declareComponent, {
            ...ONE_ROLE,
            statements: 4,
        });
        return summarizePairs(await timePairs(previewEdit, previewUnchanged, ROUNDS));
    },
};

/** Ten times as many may take ten times as long. */
export const federationGrowth = Object.entries({
    roles: [
        { ...MANY_ROLES, roles: 40 },
        { ...MANY_ROLES, roles: 400 },
    ],
    // IAM's limits on the sizes of a role's policies allow no more.
    subjects: [
        { ...MANY_ROLES, roles: 20, subjects: 3 },
        { ...MANY_ROLES, roles: 20, subjects: 30 },
    ],
    statements: [
        { ...MANY_ROLES, roles: 20, statements: 1 },
        { ...MANY_ROLES, roles: 20, statements: 10 },
    ],
} as const).map(([part, [few, many]]): Benchmark => ({
    name: `federation-${part}-growth`,
    goal: { atMost: 10 },
    async measure(scope) {
        const [large, small] = [
            await deploy(scope, declareComponent, many),
            await deploy(scope, declareComponent, few),
        ];
        return summarizePairs(await timePairs(large.previewEdit, small.previewEdit, ROUNDS));
    },
}));

type Roles = Record<
    string,
    { subjects: string[]; managedPolicies: { read: string }; inlinePolicies: { own: string } }
>;

function buildRoles({ roles, subjects, statements }: Size, Condition?: object): Roles {
    const list = <T>(length: number, build: (index: number) => T): T[] =>
        Array.from({ length }, (_none, index) => build(index));
    const buildPolicy = (name: string): string =>
        JSON.stringify({
            Version: "2012-10-17",
            Statement: list(statements, (statement) => ({
                Effect: "Allow",
                Action: list(20, (action) => `s3:GetObject${statement}x${action}`),
                Resource: list(6, (bucket) => `arn:aws:s3:::${name}-data-${statement}-${bucket}/*`),
                Condition,
            })),
        });
    return Object.fromEntries(
        list(roles, (role) => [
            `app-${role}`,
            {
                subjects: list(subjects, (subject) => `repo:example/app-${role}:environment:e${subject}`),
                managedPolicies: { read: POLICY },
                inlinePolicies: { own: buildPolicy(`app-${role}`) },
            },
        ]),
    );
}

interface Deployed {
    readonly stack: EngineStack;
    /** Fails on any change. */
    readonly previewUnchanged: () => Promise<void>;
    /** Adds a condition to every statement. */
    readonly previewEdit: () => Promise<void>;
}

async function deploy(scope: Scope, declare: (roles: Roles) => void, size: Size): Promise<Deployed> {
    const [unchanged, edited] = [
        buildRoles(size),
        buildRoles(size, { Bool: { "aws:SecureTransport": "true" } }),
    ];
    let roles = unchanged;
    const program = (): Promise<void> => {
        declare(roles);
        return Promise.resolve();
    };
    scope.progress.step(`deploying ${size.roles} roles`);
    const stack = await scope.createStack("roles", program, { plugins: { standIns: ["aws"] } });
    await stack.up({ outputs: false, timeoutMs: 600_000, environment: { PULUMI_SKIP_CHECKPOINTS: "true" } });
    const preview = async (next: Roles): Promise<void> => {
        roles = next;
        await stack.preview({ expectNoChanges: next === unchanged });
    };
    return { stack, previewUnchanged: () => preview(unchanged), previewEdit: () => preview(edited) };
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
        new RolePolicy(name, { role: role.name, name: "own", policy: args.inlinePolicies.own });
    }
}
