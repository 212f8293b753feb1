/** Reads the last outputs of one resource from the engine. */
import type * as pulumi from "@pulumi/pulumi";
import { fetchResource } from "../../../provider/engine/classes/internals";
import { parseOutputs, type StoredOutputs } from "../../../provider/engine/classes/stack-state";
import { PortcullisError } from "../../../provider/shared/errors";
import { resolveUrn } from "../arguments/plain-values";
import { isObject } from "../arguments/type-guards";

/** Returns what the engine has for a resource of this run. It has found a component's last outputs by any alias. */
export async function readRegisteredOutputs(urn: string): Promise<StoredOutputs> {
    const response = await fetchResource(urn).catch((error: unknown) => {
        if (!String(error).includes("unknown resource")) throw error;
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem:
                "Pulumi has skipped this component, because a resource that it depends on has failed. The update stops before it deletes anything.",
            remedy: "Fix the other error, and run `pulumi up` again.",
        });
    });
    return parseOutputs(isObject(response) ? response.state : undefined);
}

/** Returns the outputs with secrets in plaintext. The result is empty until the first update completes. */
export async function readLastOutputs(component: pulumi.Resource): Promise<StoredOutputs["outputs"]> {
    return (await readRegisteredOutputs(await resolveUrn(component.urn))).outputs;
}
