/** The entry point `pulumi-portcullis/runtime`. Never rename `provider`: code stored in users' state calls it. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import { avoidRepeatedErrors } from "../provider/engine/repeated-errors";
import type { DynamicProvider } from "../provider/engine/serve";
import { provider as createProvider } from "./serving";

/** The state property with the provider's source code, which Pulumi needs to update or delete a dynamic resource. */
const PROVIDER_SOURCE_KEY = "__provider";

const ownProviders = new WeakSet<object>();

/**
 * Returns the dynamic provider for a resource type.
 * @throws PortcullisError if this version of the package has no such type
 */
export function provider(token: string): DynamicProvider {
    const baseProvider = avoidRepeatedErrors(createProvider(token));
    const served: DynamicProvider = {
        ...baseProvider,
        async diff(id, olds, news) {
            const result = await baseProvider.diff(id, olds, news);
            // State written by the plugin lacks the code, and the package may have moved into a library or out of one.
            // A later deletion would then fail, so force an update, which only stores the new code.
            const stored = olds[PROVIDER_SOURCE_KEY];
            const declared = news[PROVIDER_SOURCE_KEY] ?? stored;
            const isStale = typeof stored !== "string" || (stored !== declared && !loadsThisCopy(stored));
            return { ...result, changes: result.changes || isStale };
        },
    };
    ownProviders.add(served);
    return served;
}

/** Runs a provider's code from the state, as Pulumi would for a deletion. */
function loadsThisCopy(source: string): boolean {
    const exported: { handler?: () => object } = {};
    try {
        const args = [exported, createRequire(join(process.cwd(), "package.json"))];
        Reflect.apply(compileFunction(source, ["exports", "require"]), undefined, args);
        return ownProviders.has(exported.handler?.() ?? {});
    } catch {
        return false;
    }
}
