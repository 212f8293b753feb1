/** Lets Pulumi start its dynamic provider for an inline program, whose project is a temporary folder (docs/adr/0021). */
import { delimiter, join } from "node:path";

/** The build writes this folder. It has one module, which loads its namesake: `@pulumi/pulumi/cmd/dynamic-provider`. */
const FALLBACK_FOLDER = join(__dirname, "fallback");

/** Call it before the Automation API starts Pulumi, which inherits the environment. A project's own SDK still wins. */
export function offerDynamicHost(environment: NodeJS.ProcessEnv): void {
    const folders = (environment.NODE_PATH ?? "").split(delimiter).filter((folder) => folder !== "");
    environment.NODE_PATH = [...new Set([...folders, FALLBACK_FOLDER])].join(delimiter);
}
