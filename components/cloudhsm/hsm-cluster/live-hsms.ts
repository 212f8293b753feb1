/** Refuses to add or delete HSMs while the stack's state differs from the cluster. */
import type * as pulumi from "@pulumi/pulumi";
import { findHsmMismatch, HSM_TYPE } from "../../../provider/aws/hsms";
import { getMocks } from "../../../provider/engine/classes/internals";
import { readStackState } from "../../../provider/engine/classes/stack-state";
import { PortcullisError } from "../../../provider/shared/errors";
import { connectAsProviderOf } from "../../aws/connect-provider";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";
import type { ClusterPlan } from "./plan";

/** Without deletion protection, every update compares: it may replace the cluster, or be the last before a `destroy`. */
export async function assertHsmsCurrent(
    { name, parent }: { readonly name: string; readonly parent: pulumi.Resource },
    { stage, hsmCount }: ClusterPlan,
    isProtected: boolean,
    children: readonly DeployedChild[],
): Promise<void> {
    const { clusterId, region } = findOutputs(children, "cluster") ?? {};
    if (typeof clusterId !== "string" || typeof region !== "string") return;
    const own = children.filter(({ type }) => type === HSM_TYPE);
    const planned = Array.from({ length: stage === "active" ? hsmCount : 1 }, (_, i) => `hsm-${i + 1}`);
    const isUnchanged = own.length === planned.length && own.every(({ suffix }) => planned.includes(suffix));
    // A test with mocks must reach no account.
    if ((isProtected && isUnchanged) || getMocks() !== undefined) return;
    const aws = await connectAsProviderOf(parent, HSM_TYPE, region);
    const state = await readStackState();
    const beside = ("resources" in state ? state.resources : []).filter(
        ({ type, urn }) => type === HSM_TYPE && !own.some((child) => child.urn === urn),
    );
    const ids = [...own, ...beside]
        .filter(({ outputs }) => outputs.clusterId === clusterId)
        .map(({ outputs }) => String(outputs.hsmId));
    const mismatch = await findHsmMismatch(aws, clusterId, ids);
    if (mismatch === undefined || (mismatch.needsUpdate && own.length <= planned.length)) return;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        problem: `Refused to update HsmCluster "${name}". ${mismatch.problem}`,
        remedy: `${mismatch.remedy} No HSM was added or deleted.`,
    });
}
