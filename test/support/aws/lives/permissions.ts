/** Holds the IAM policies in examples/permissions against the calls that a stack makes. Only actions are compared. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import type { EngineStack } from "../../../../tools/pulumi/engine";
import type { AwsMock } from "../../../../tools/services/aws/mock";
import type { LoggedCall } from "../../../../tools/services/aws/mock/moto-proxy";
import type { Moto } from "../../../../tools/services/aws/moto";

/** The operations that another action than their name authorises, by each service's API reference. */
const ACTIONS: readonly (readonly [RegExp, string])[] = [
    [/^monitoring:/, "cloudwatch:"],
    [/^lambda:Invoke$/, "lambda:InvokeFunction"],
    [/^s3:HeadBucket$/, "s3:ListBucket"],
    [/^s3:HeadObject$/, "s3:GetObject"],
    [/^s3:Delete(?=Bucket(Encryption|Lifecycle|OwnershipControls|Tagging)|PublicAccessBlock)/, "s3:Put"],
    [/^s3:(Get|Put)Bucket(Accelerate|Encryption|Lifecycle|Replication).*/, "s3:$1$2Configuration"],
    [/^s3:(Get|Put)(?=ObjectLockConfiguration|PublicAccessBlock)/, "s3:$1Bucket"],
];
/** The provider asks for its account's id with the first, and if that is denied with the second, which nothing can deny. */
const OPTIONAL = /^(iam:GetUser|sts:GetCallerIdentity)$/;

export function readActions(policy: string): string[] {
    const text = readFileSync(`examples/permissions/${policy}.json`, "utf8");
    return (JSON.parse(text) as { Statement: { Action: string[] }[] }).Statement.flatMap(
        ({ Action }) => Action,
    );
}

export function isAllowed(action: string, allowed: readonly string[]): boolean {
    return allowed.some((pattern) => new RegExp(`^${pattern.replace("*", ".*")}$`, "i").test(action));
}

function listActions(moto: Moto, calls: readonly LoggedCall[]): string[] {
    const named = calls.map((call) => ({
        ...call,
        action: /\/operation\/(\w+)$/.exec(call.path)?.[1] ?? call.action,
    }));
    const rest = named.filter(({ action }) => /^[A-Z]+$/.test(action));
    const input = JSON.stringify(rest.map(({ service, action, path }) => [service, action, path]));
    const names = JSON.parse(
        execFileSync(moto.python, ["test/oracles/aws/rest_operations.py"], { input, encoding: "utf8" }),
    ) as string[];
    const actions = named.map((call) =>
        ACTIONS.reduce(
            (text, [from, to]) => text.replace(from, to),
            `${call.service}:${names[rest.indexOf(call)] ?? call.action}`,
        ),
    );
    return [...new Set(actions)].filter((action) => !OPTIONAL.test(action)).sort();
}

/**
 * Notes the calls of the stack's runs from now on.
 * @returns a function that asserts that a component's policies allow them, except those of the program's other resources
 */
export function watchPermissions(stack: EngineStack, aws: AwsMock, moto: Moto) {
    const calls: Record<"preview" | "refresh" | "up" | "destroy", LoggedCall[]> = {
        preview: [],
        refresh: [],
        up: [],
        destroy: [],
    };
    for (const run of ["preview", "refresh", "up", "destroy"] as const) {
        const start = stack[run].bind(stack);
        Reflect.set(stack, run, (options?: never) => {
            const first = aws.calls.length;
            return start(options).finally(() => calls[run].push(...aws.calls.slice(first)));
        });
    }
    return (component: string, others: readonly string[] = []): void => {
        const name = component.replaceAll(/\B[A-Z]/g, "-$&").toLowerCase();
        const listDenied = (policy: string, made: readonly LoggedCall[], more: readonly string[] = []) =>
            listActions(moto, made).filter(
                (action) => !isAllowed(action, [...readActions(policy), ...others, ...more]),
            );
        assert.ok([calls.up, calls.refresh].every((made) => listActions(moto, made).length > 0));
        // The manual says that only the deployer may read the cluster's TLS key.
        const withheld = component === "VaultCluster" ? ["secretsmanager:GetSecretValue"] : [];
        assert.deepEqual(
            {
                deployer: listDenied(name, Object.values(calls).flat()),
                preview: listDenied(`${name}-preview`, calls.preview),
                refresh: listDenied(`${name}-preview`, calls.refresh, withheld),
            },
            { deployer: [], preview: [], refresh: [] },
        );
    };
}
