/** Lets a test reach the checks that switch themselves off under mocks. */
import * as pulumi from "@pulumi/pulumi";

/**
 * Makes the rest of this run look like one of the engine. Call it first in a program of `deploy` or `preview`, and only
 * if the test has replaced all that the program would then reach, such as `kubectl`.
 */
export function hideMocks(): void {
    Reflect.deleteProperty(pulumi.runtime.getMonitor() ?? {}, "mocks");
}
