/** Renders a fleet (one program, many accounts) as Stack objects for version 2 of the Pulumi Kubernetes Operator. */
import { stringify } from "yaml";
import { PortcullisError } from "../../provider/shared/errors";
import type { Fleet, FleetAccount, FleetValue, GitSource, SecretKeyRef } from "./fleet";
import { formatPath } from "./schema";

/** A Kubernetes object. */
export interface Manifest {
    readonly apiVersion: string;
    readonly kind: string;
    readonly metadata: {
        readonly name: string;
        readonly namespace?: string;
        readonly labels?: Readonly<Record<string, string>>;
    };
    readonly [field: string]: unknown;
}

const LABELS = { "app.kubernetes.io/managed-by": "portcullis" };

/**
 * The seconds between two updates of a stack. The operator polls a branch at the same interval, and a commit that
 * removes somebody's access should not wait for a day.
 */
const RESYNC_SECONDS = { commit: 86_400, branch: 3_600 };

/** The operator's default is 64Mi, with which a node accepts far more runs than it can hold. */
const MEMORY_REQUEST = "1Gi";

/**
 * Returns the fleet's Kubernetes objects, in the order in which to apply them. The first `rollout.canary` accounts are
 * canaries: the other Stacks list them as prerequisites, and so wait until they have been updated successfully.
 * @throws PortcullisError (InvalidInput) if the fleet has settings that the operator cannot use.
 */
export function manifestsOf(fleet: Fleet): readonly Manifest[] {
    const git = validateForOperator(fleet);
    const canaries = fleet.accounts.slice(0, fleet.rollout.canary);
    const prerequisites = canaries.map(({ name }) => ({ name }));
    return [
        ...buildServiceAccount(fleet),
        ...fleet.accounts.map((account, index) =>
            buildStack(fleet, git, account, index < canaries.length ? [] : prerequisites),
        ),
    ];
}

/** Formats the objects as YAML for `kubectl apply -f`. Strings that YAML 1.1 would read as other types are quoted. */
export function manifestsText(manifests: readonly Manifest[]): string {
    return manifests
        .map((manifest) => `---\n${stringify(manifest, { version: "1.1", lineWidth: 0 })}`)
        .join("");
}

/** Builds the service account of the Pulumi pods, and binds the role that lets them verify callers' tokens. */
function buildServiceAccount({ operator: { namespace, serviceAccount: name } }: Fleet): readonly Manifest[] {
    const delegatorRole = "system:auth-delegator";
    return [
        { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace, labels: LABELS } },
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRoleBinding",
            metadata: { name: `${namespace}:${name}:${delegatorRole}`, labels: LABELS },
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: delegatorRole },
            subjects: [{ kind: "ServiceAccount", name, namespace }],
        },
    ];
}

function buildStack(
    fleet: Fleet,
    git: GitSource,
    account: FleetAccount,
    prerequisites: readonly { readonly name: string }[],
): Manifest {
    const { backend, secretsProvider, operator } = fleet;
    const config = Object.entries(account.config);
    const literalConfig: readonly (readonly [string, unknown])[] = [
        ...config.filter(([, value]) => typeof value === "string"),
        ...Object.entries(account.structuredConfig ?? {}).map(
            ([key, { literal }]) => [key, literal] as const,
        ),
    ];
    const secretConfig = config.filter(([, value]) => typeof value !== "string");
    // Each pod has a fresh checkout, in which Pulumi would re-encrypt the state with the backend's default provider.
    const environment = Object.entries({
        PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER: "true",
        ...account.environment,
    });
    const isOutscale = [...config, ...environment].some(([key]) => /^(outscale:|OSC_)/.test(key));
    return {
        apiVersion: "pulumi.com/v1",
        kind: "Stack",
        metadata: { name: account.name, namespace: operator.namespace, labels: LABELS },
        spec: {
            stack: account.stack,
            ...(backend !== undefined && { backend }),
            ...(secretsProvider !== undefined && { secretsProvider }),
            projectRepo: git.repo,
            ...(git.directory !== undefined && { repoDir: git.directory }),
            ...(git.commit !== undefined && { commit: git.commit }),
            ...(git.branch !== undefined && { branch: git.branch }),
            ...(git.token !== undefined && { gitAuth: { accessToken: toSecretRef(git.token) } }),
            ...(literalConfig.length > 0 && { config: Object.fromEntries(literalConfig) }),
            ...(secretConfig.length > 0 && { secretsRef: toResourceRefs(secretConfig) }),
            envRefs: toResourceRefs(environment),
            ...(prerequisites.length > 0 && { prerequisites }),
            // An update that follows a failed one needs it. OUTSCALE's does not, and it would revive a key ended by hand.
            ...(!isOutscale && { refresh: true }),
            // Only an update renews certificates and keys, and by default the operator runs each commit once.
            continueResyncOnCommitMatch: true,
            resyncFrequencySeconds: git.branch === undefined ? RESYNC_SECONDS.commit : RESYNC_SECONDS.branch,
            serviceAccountName: operator.serviceAccount,
            // Otherwise every account's pod would keep running after its stack is done.
            workspaceReclaimPolicy: "Delete",
            workspaceTemplate: {
                spec: {
                    ...(operator.image !== undefined && { image: operator.image }),
                    resources: { requests: { memory: MEMORY_REQUEST } },
                },
            },
        },
    };
}

function toResourceRefs(values: readonly [string, FleetValue][]): Record<string, unknown> {
    return Object.fromEntries(
        values.map(([key, value]): [string, unknown] => {
            if (typeof value === "string") return [key, { type: "Literal", literal: { value } }];
            // `validateForOperator` has already rejected secrets without a `secretRef`.
            return [key, value.secretRef === undefined ? undefined : toSecretRef(value.secretRef)];
        }),
    );
}

function toSecretRef({ name, key }: SecretKeyRef) {
    return { type: "Secret", secret: { name, key } };
}

/** Throws if the fleet has settings that the operator cannot use. Returns the Git source, which is required. */
function validateForOperator({ source: { git }, backend, accounts }: Fleet): GitSource {
    if (git === undefined) {
        throw invalidInputError(
            "source.git",
            "The operator checks out the program from a repository, but the fleet file names none.",
            "Give `source.git` with `repo` and `commit`.",
        );
    }
    if (backend?.startsWith("file:") === true) {
        throw invalidInputError(
            "backend",
            "A `file://` backend would be lost with the pod that wrote it.",
            "Set `backend` in the fleet file to one that the cluster can reach, such as s3://<bucket>.",
        );
    }
    const [nestedPath] = accounts.flatMap(({ name, structuredConfig = {} }) =>
        Object.entries(structuredConfig).flatMap(([key, { secrets }]) =>
            secrets.map(({ path }) => formatPath([name, "config", key, ...path])),
        ),
    );
    if (nestedPath !== undefined) {
        throw invalidInputError(
            nestedPath,
            `The operator cannot put a secret inside a list or a map, as in ${nestedPath}.`,
            "Store the whole list or map in the Secret as JSON, and give the setting one `secretRef`.",
        );
    }
    const pathsWithoutSecretRef = accounts.flatMap(({ name, config, environment }) =>
        Object.entries({ config, environment }).flatMap(([section, values]) =>
            Object.entries(values).flatMap(([key, value]) =>
                typeof value !== "string" && !value.secretRef ? [`${name}.${section}.${key}`] : [],
            ),
        ),
    );
    const [firstPath] = pathsWithoutSecretRef;
    if (firstPath === undefined) return git;
    throw invalidInputError(
        firstPath,
        `The operator reads secrets only from Kubernetes Secrets, and these values refer to none: ${pathsWithoutSecretRef.join(", ")}.`,
        "Give each a `secretRef` with `name` and `key`.",
    );
}

function invalidInputError(property: string, problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "InvalidInput", property, problem, remedy });
}
