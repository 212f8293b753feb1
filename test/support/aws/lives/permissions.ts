/** Holds the IAM policies in examples/permissions against the calls that a stack makes, with their resources. */
import assert from "node:assert/strict";
import { z } from "zod";
import { toExportedState } from "../../../../provider/engine/state/exported-state";
import type { EngineStack } from "../../../../tools/pulumi/engine";
import type { AwsMock } from "../../../../tools/services/aws/mock";
import type { LoggedCall } from "../../../../tools/services/aws/mock/moto-proxy";
import type { Moto } from "../../../../tools/services/aws/moto";
import type { Simulator } from "../../../oracles/aws/iam-simulate";
import { assertVerdicts, formatRequest, isUnlimited, readPolicy, type Names } from "../deployer-policies";
import type { Attempted } from "../used-rights";
import { resolveRequests, type KnownContexts } from "./requests";

export interface Deployer {
    /** The names in the program. The ids that AWS chooses come from the state. */
    readonly names: Names;
    /** The calls that only the program's other resources need, as `<action> <resource>`. */
    readonly otherCalls?: readonly RegExp[];
}

const resourceSchema = z.object({
    type: z.string(),
    id: z.string(),
    outputs: z
        .object({
            securityGroupId: z.string(),
            targetId: z.string(),
            functionArn: z.string(),
            tags: z.object({ Name: z.string().optional() }).nullable(),
        })
        .partial(),
});
type Resource = z.infer<typeof resourceSchema>;

/**
 * Notes the calls of the stack's runs from now on.
 * @returns a function that asserts that a component's policies allow them, and that they deny them with other names
 */
export function watchPermissions(stack: EngineStack, aws: AwsMock, moto: Moto) {
    const calls: Record<"preview" | "refresh" | "up" | "destroy", LoggedCall[]> = {
        preview: [],
        refresh: [],
        up: [],
        destroy: [],
    };
    const resources: Resource[] = [];
    for (const run of ["preview", "refresh", "up", "destroy"] as const) {
        const start = stack[run].bind(stack);
        Reflect.set(stack, run, async (options?: never) => {
            const first = aws.calls.length;
            const result = await start(options).finally(() => calls[run].push(...aws.calls.slice(first)));
            if (run === "up") resources.push(...(await readResources(stack)));
            return result;
        });
    }
    return async (simulator: Simulator, component: string, deployer: Deployer): Promise<void> => {
        const name = component.replaceAll(/\B[A-Z]/g, "-$&").toLowerCase();
        const names = { ...listIds(resources), ...deployer.names };
        const resolve = resolveRequests(moto, Object.values(calls).flat(), listContexts(resources));
        const listOwn = (made: readonly LoggedCall[]) =>
            resolve(made).filter(
                (each) => !deployer.otherCalls?.some((rule) => rule.test(formatRequest(each))),
            );
        assert.ok([calls.up, calls.refresh].every((made) => listOwn(made).length > 0));
        const all = listOwn(Object.values(calls).flat());
        const limited = all.filter((request) => !isUnlimited(request));
        assert.ok(limited.length > 0);
        const preview = readPolicy(`${name}-preview`, names);
        // The manual says that only the deployer may read the cluster's TLS key, and that it may remove no boundary.
        const secret = component === "VaultCluster" ? "secretsmanager:GetSecretValue" : undefined;
        await assertVerdicts(simulator, [
            {
                label: "deployer",
                policy: readPolicy(name, names),
                ...withhold(all, "iam:DeleteRolePermissionsBoundary"),
            },
            { label: "preview", policy: preview, allows: listOwn(calls.preview) },
            { label: "refresh", policy: preview, ...withhold(listOwn(calls.refresh), secret) },
            // With its placeholders, a file is the policy of another component, to which this one is a stranger.
            { label: "another deployer", policy: readPolicy(name), denies: limited },
            { label: "another preview", policy: readPolicy(`${name}-preview`), denies: limited },
        ]);
    };
}

function withhold(requests: readonly Attempted[], withheld: string | undefined) {
    return {
        allows: requests.filter(({ action }) => action !== withheld),
        denies: requests.filter(({ action }) => action === withheld),
    };
}

async function readResources(stack: EngineStack): Promise<Resource[]> {
    const { resources } = toExportedState(await stack.exportState(), "the state");
    return resources.flatMap((resource) => resourceSchema.safeParse(resource).data ?? []);
}

function listIds(resources: readonly Resource[]): Names {
    const list = (type: string, read = ({ id }: Resource): string | undefined => id) => [
        ...new Set(
            resources
                .filter((each) => each.type.startsWith(`aws:${type}:`))
                .flatMap((each) => read(each) ?? []),
        ),
    ];
    return {
        "key-id": list("kms/key"),
        // The manual has `*` here until the template exists.
        "template-id": ["new", ...list("ec2/launchTemplate")],
        "policy-id": list("organizations/policy"),
        "hsm-id": list("cloudhsmv2/cluster"),
        "group-id": list("cloudhsmv2/cluster", ({ outputs }) => outputs.securityGroupId),
        target: list("organizations/policyAttachment", ({ outputs }) => outputs.targetId),
    };
}

function listContexts(resources: readonly Resource[]): KnownContexts {
    return new Map(
        resources.map(({ id, outputs: { tags, functionArn } }) => [
            id,
            {
                ...(tags?.Name !== undefined && { "aws:ResourceTag/Name": tags.Name }),
                ...(functionArn !== undefined && { "lambda:FunctionArn": functionArn }),
            },
        ]),
    );
}
