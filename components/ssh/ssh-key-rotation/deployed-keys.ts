/** Finds the KMS keys of earlier deployments, which may still encrypt versions of the SSH secret (docs/adr/0015). */
import type { DeployedChild } from "../../shared/state/find-deployment";

export interface DeployedKeys {
    /** Whether the stack has a key that the component created. */
    readonly hasOwnKey: boolean;
    /** The ARNs of all KMS keys in the rotation function's deployed policy. */
    readonly arns: readonly string[];
}

export function findDeployedKeys(children: readonly DeployedChild[]): DeployedKeys {
    const policy = children.find(({ suffix }) => suffix === "function-policy")?.outputs.policy;
    const arns = typeof policy === "string" ? policy.match(/arn:[\w-]+:kms:[\w-]+:\d+:key\/[\w-]+/g) : null;
    return { hasOwnKey: children.some(({ suffix }) => suffix === "key"), arns: arns ?? [] };
}
