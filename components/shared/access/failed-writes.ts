/**
 * Refuses to repeat an update that would write nothing. After a failed call, Terraform's providers store the values that
 * they meant to write, and then find no difference (pulumi/pulumi, issue 21458; docs/adr/0083).
 */
import * as pulumi from "@pulumi/pulumi";
import { lookUpHoldings } from "../../../provider/engine/classes/refusal";
import { ACCESS_PROPERTIES, digestValues } from "../../../provider/shared/access/grant-values";
import { PortcullisError } from "../../../provider/shared/errors";
import { tryParseJson } from "../../../provider/shared/json";
import type { Context } from "../component";
import type { DeployedChild } from "../state/find-deployment";
import { warn } from "../warn";
import type { AccessAttempt } from "./attempt";
import { decidesAccess, findDeployed, resolveInputs, type Grant } from "./grants";
import { readStoredAccess } from "./stored-access";

/** A child whose last write failed. Pulumi has kept its `inputs` from before. */
export interface FailedChild extends DeployedChild {
    readonly inputs: unknown;
}

/** Only an export shows them, so it looks only after an unfinished change. */
export async function listFailedChildren(
    { name, parent, readChildren }: Omit<Context, "tags">,
    attempt: AccessAttempt | undefined,
): Promise<readonly FailedChild[]> {
    const [children, last] = await Promise.all([readChildren(), attempt?.readLast()]);
    // No refresh can read what an invocation has done. SshCertificates repeats a failed one with a second invocation.
    const grants = children.filter(({ type }) => decidesAccess(type) && !type.endsWith(":Invocation"));
    if (grants.length === 0 || readStoredAccess(children, last).unsettled === undefined) return [];
    const urns = grants.map(({ urn }) => urn);
    const stored = await lookUpHoldings(`${name}:failures`, urns, parent);
    return grants.flatMap((child) => {
        const { hasFailed = false, inputs = "" } = stored[child.urn] ?? {};
        return hasFailed ? { ...child, inputs: tryParseJson(inputs) } : [];
    });
}

/** The grant waits for this, because its empty update would remove the only sign of the failure. */
export async function assertWillWrite(
    { guard, parent }: Omit<Context, "tags">,
    grant: Grant,
    failed: readonly FailedChild[],
): Promise<void> {
    const child = findDeployed(grant, failed);
    if (child === undefined) return;
    const planned = await resolveInputs(grant, ACCESS_PROPERTIES);
    const unwritten = ACCESS_PROPERTIES.filter((key) => {
        const [input, output] = [Reflect.get(Object(child.inputs), key) as unknown, child.outputs[key]];
        const wanted = digestValues(planned[key]);
        return (
            !grant.unmanaged.includes(key) &&
            wanted === digestValues(output) &&
            wanted !== digestValues(input)
        );
    });
    if (unwritten.length === 0) return;
    const problem = `The last update of ${grant.name} failed, but its provider has stored ${unwritten.join(", ")} as if it had succeeded, and would now write nothing.`;
    const remedy = "Run the update with `--refresh`, and without `--run-program`.";
    // A preview does not store its refresh, so it cannot tell whether the update will have one.
    if (pulumi.runtime.isDryRun()) warn(`${problem} ${remedy} Otherwise it is refused.`, parent);
    else await guard(() => Promise.reject(new PortcullisError({ code: "Lockout", problem, remedy })));
}
