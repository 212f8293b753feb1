/** Keeps deployed listeners from moving to a GatewayClass, or a parent Gateway, that no controller serves. */
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { PortcullisError } from "../../../../provider/shared/errors";
import { isRenderingYaml } from "../../../shared/kubernetes/rendering";
import { inform, warnNow } from "../../../shared/pulumi/warn";
import { getReadyTimeoutMs } from "../../readiness";
import { buildGateway } from "../inputs";
import { findTargetProblems, liveMetadataSchema } from "./conditions";
import { StatusReader } from "./status-reader";
import { describeReport } from "./verify";
import { nameArgument } from "../../../../provider/shared/text/naming";
import type { GatewayContext } from "../resources";

/** Extracts the object that decides which controller serves the spec of a Gateway or a ListenerSet. */
const targetSchema = z.union([
    z
        .object({ gatewayClassName: z.string() })
        .transform(({ gatewayClassName: name }) => ({ kind: "GatewayClass", name, namespace: undefined })),
    z
        .object({ parentRef: z.object({ name: z.string(), namespace: z.string() }) })
        .transform(({ parentRef }) => ({ kind: "Gateway", ...parentRef })),
]);

/** Resolves once the Gateway may change. Its old controller drops it at once, so a later check would come too late. */
export async function checkClassChange(context: GatewayContext): Promise<void> {
    const { parent, args } = context;
    const [plan, children] = await Promise.all([context.plan, context.readChildren()]);
    const next = targetSchema.safeParse(plan?.gateway.spec).data;
    const last = children
        .filter(({ outputs }) => liveMetadataSchema.safeParse(outputs.metadata).success)
        .flatMap(({ outputs }) => targetSchema.safeParse(outputs.spec).data ?? [])
        .find((target) => !isDeepStrictEqual(target, next));
    if (next === undefined || last === undefined || (await isRenderingYaml(parent))) return;
    // The deployed name is no argument any more, so nothing else masks it.
    const wasSecret = children.some(({ secretNames }) => secretNames?.includes("spec"));
    const move = `The listeners move from the ${last.kind} "${wasSecret ? "[secret]" : last.name}" to the ${next.kind} "${next.name}", and usually get a new address.`;
    if (args.waitForReady === false) {
        warnNow(
            `${move} If no controller serves "${next.name}", their hosts go down. To check that first, remove ${nameArgument("waitForReady", "false")}.`,
            parent,
        );
        return;
    }
    const remedy = `Check the name with \`kubectl get ${next.kind.toLowerCase()} -A\`. If this program creates it, add it to the component's ${nameArgument("dependsOn")}. To move without this check, set ${nameArgument("waitForReady", "false")}.`;
    // If the object is missing, the engine ends the run with an error of its own, so the remedy comes first.
    inform(
        `${move} The update stops before the move if "${next.name}" does not exist or is not accepted. ${remedy}`,
        parent,
    );
    // A preview cannot tell, because the same update may create the object.
    if (pulumi.runtime.isDryRun()) return;
    const target = { ...next, suffix: "target", inputs: buildGateway(context) };
    const policy = { isStrict: true, isChanged: false, timeoutMs: getReadyTimeoutMs(args) };
    const problems = await new StatusReader(context, target).poll(findTargetProblems, policy);
    if (problems.length === 0) return;
    await context.guard(() => {
        const problem = describeReport(
            { target, problems },
            "is not accepted, so the listeners stay where they are",
        );
        throw new PortcullisError({ code: "ServiceError", problem, remedy });
    });
}
