/** Chooses the tag that selects a component's workers. Two stacks of one program get different ones (docs/adr/0015). */
import type { Invocation } from "@pulumi/aws/lambda/invocation";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { mayGoWithoutState, WITHOUT_STATE } from "../../provider/engine/engine-names";
import { parseAttempt } from "../../provider/shared/access/attempt";
import { readCondition } from "../../provider/shared/access/gate";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import type { DeployedContext } from "../shared/children/context";
import { findOutputs, type DeployedChild } from "../shared/state/find-deployment";
import { warnNow } from "../shared/pulumi/warn";
import { parseJsonOutput, readDeployedRollouts } from "./access";
import { nameArgument } from "../../provider/shared/text/naming";
import { refuseArgument } from "../shared/pulumi/guard";

/** The tag of the machines that a component manages. */
export interface SshWorkerTag {
    readonly key: string;
    readonly value: string;
}

/** Resolves to the program's tag, or else to the deployed one, or else to one that names the stack. */
export async function chooseWorkerTag(
    context: DeployedContext,
    given: WorkerTag | undefined,
    defaultKey: string,
): Promise<WorkerTag> {
    if (given !== undefined) return given;
    const own = { key: defaultKey, value: `${pulumi.getProject()}/${pulumi.getStack()}` };
    const children = await context.readChildren();
    const reason = `With ${WITHOUT_STATE}, the deployed tag is not known. Set ${nameArgument("workerTag")} to the tag that the workers have.`;
    if (children.length === 0 && mayGoWithoutState()) await refuseArgument(context, "workerTag", reason);
    const deployed = listDeployedTags(children);
    // An unfinished change leaves two tags. A program without the argument goes back to the default that it had.
    const findDefault = (value: string) =>
        deployed.find((tag) => tag.key === defaultKey && tag.value === value);
    return findDefault("True") ?? findDefault(own.value) ?? deployed[0] ?? own;
}

const patternSchema = z.object({
    $or: z.tuple([
        z.unknown(),
        z.object({ detail: z.object({ tags: z.record(z.string(), z.tuple([z.string()])) }) }),
    ]),
});

/** Until an update has reached the workers, the rule for EC2's events has the tag, or else the stored attempt. */
function listDeployedTags(children: readonly DeployedChild[]): readonly WorkerTag[] {
    const installed = readDeployedRollouts(children).map(({ tag }) => tag);
    if (installed.length > 0) return installed;
    const tags = parseJsonOutput(patternSchema, findOutputs(children, "instances")?.eventPattern)?.$or[1]
        .detail.tags;
    if (tags !== undefined) return Object.entries(tags).map(([key, [value]]) => ({ key, value }));
    const { gates, secretGates = gates } = parseAttempt(findOutputs(children, "attempt") ?? {}) ?? {};
    return (secretGates?.planned ?? [])
        .flatMap(({ entries }) => entries)
        .flatMap(({ conditions }) => {
            const [key, value] = readCondition(conditions.workerTag)?.split(/=(.*)/) ?? [];
            return key && value ? [{ key, value }] : [];
        });
}

const unusedTagSchema = z.object({ unusedTag: z.object({ key: z.string(), value: z.string() }) });

/** Warns if the first installation finds no machine. That is no error: a group may have scaled to zero. */
export function warnOfUnusedTag(
    { parent, readChildren }: Pick<DeployedContext, "readChildren"> & { readonly parent: pulumi.Resource },
    { result }: Invocation,
): void {
    result.apply(async (text) => {
        const tag = parseJsonOutput(unusedTagSchema, text)?.unusedTag;
        if (tag === undefined || readDeployedRollouts(await readChildren()).length > 0) return;
        warnNow(
            `No machine has the tag ${tag.key}=${tag.value}, so nobody can log in yet. Give the workers that tag, which needs no further update. Or set ${nameArgument("workerTag")} to a tag that only this stack's machines have.`,
            parent,
        );
    });
}
