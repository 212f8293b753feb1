/**
 * Dispatches the events of the Lambda function that rotates the SSH key of the workers (the managed EC2 instances).
 * Secrets Manager sends rotation steps, a schedule sends "reconcile", EC2 reports instance changes, and Pulumi sends
 * "release" to install or remove the keys.
 */
import { PortcullisError } from "../../../provider/shared/errors";
import { parseInstanceEvents } from "../workers/instance-events";
import { handleInstanceChanges } from "./new-workers";
import { reconcile } from "./reconcile";
import { handleReleaseEvent } from "./release";
import {
    reconcileEventSchema,
    releaseEventSchema,
    rotationEventSchema,
    type RotationSettings,
} from "./settings";
import { runRotationStep } from "./steps";
import { retryWhileDenied } from "../lambda/retry-denied";
import type { FunctionRun } from "./dependencies";

/**
 * Handles one event, and retries while AWS denies access because new IAM permissions are still propagating. Only
 * Pulumi's events have a response: the workers whose keys were removed, or the tag if no machine has it.
 * @throws PortcullisError if the event is unknown, or if its work cannot be completed now
 */
export function handleRotationEvent(
    functionRun: FunctionRun,
    settings: RotationSettings,
    event: unknown,
): Promise<unknown> {
    return retryWhileDenied(functionRun, async () => {
        const stepEvent = rotationEventSchema.safeParse(event);
        if (stepEvent.success) return runRotationStep(functionRun, settings, stepEvent.data);
        if (reconcileEventSchema.safeParse(event).success) return reconcile(functionRun, settings);
        const changes = parseInstanceEvents(event);
        if (changes !== undefined) return handleInstanceChanges(functionRun, settings, changes);
        const releaseEvent = releaseEventSchema.safeParse(event);
        if (releaseEvent.success) return handleReleaseEvent(functionRun, settings, releaseEvent.data);
        // Do not quote the event, which may contain a token.
        throw new PortcullisError({
            code: "InvalidInput",
            problem: "Unknown event. Nothing was changed.",
            remedy: 'Rotate the secret with RotateSecret, or send {"action":"reconcile"} to bring the workers up to date.',
        });
    });
}
