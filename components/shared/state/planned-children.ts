/** Reads a component's children as this run leaves them, after all transformations and transforms. */
import type * as pulumi from "@pulumi/pulumi";
import { listBelow } from "../../../provider/engine/classes/internals";
import { parseUrn } from "../../../provider/engine/engine-names";
import { UNKNOWN } from "../../../provider/engine/resource";
import { fromEngine } from "../../../provider/engine/unknown-sentinels";
import { valueIfKnown } from "../arguments/plain-values";
import type { DeployedChild } from "./find-deployment";
import { readRegisteredOutputs } from "./read-state";

/**
 * Waits until the engine has planned or written the children of this type, so nothing that they wait for may wait for
 * the result. An output that their provider does not predict is `UNKNOWN`. Rejects if one of them has failed.
 */
export function readPlannedChildren(
    { name, parent }: { readonly name: string; readonly parent: pulumi.Resource },
    type: string,
    deployed: readonly DeployedChild[],
): Promise<DeployedChild[]> {
    const children = listBelow(parent, type).map(async (resource): Promise<DeployedChild> => {
        const urn = (await valueIfKnown(resource.urn)) ?? "";
        const { outputs, ...secrets } = await readRegisteredOutputs(urn);
        const suffix = parseUrn(urn).name.slice(name.length + 1);
        const last = deployed.find((child) => child.type === type && child.suffix === suffix);
        // A provider whose own configuration is not known predicts nothing.
        const expected = Object.keys(Object.keys(outputs).length === 0 ? resource : (last?.outputs ?? {}));
        const predict = (key: string) => [key, key in outputs ? fromEngine(outputs[key]) : UNKNOWN] as const;
        const predicted = Object.fromEntries([...expected, ...Object.keys(outputs)].map(predict));
        return { urn, type, suffix, formerName: undefined, outputs: predicted, ...secrets };
    });
    return Promise.all(children);
}
