/** Sends this package's resources to its real providers, and everything else to mocks. */
import type { MockOptions } from "../options";
import { parseTypeToken } from "../resource-types";
import type { StackState } from "../state";
import type { Providers } from "./contract";
import { OtherProviders } from "./other-providers";
import { PackageProviders } from "./package-providers";

/** Creates the providers for one run. They work on a copy of `before`. */
export function createProviders(
    before: StackState,
    { mocks, ...caller }: MockOptions,
    isPreview = false,
): Providers {
    const own = new PackageProviders(before, caller, isPreview);
    const others = new OtherProviders(isPreview, mocks);
    return {
        apply(resource, old) {
            const token = resource.isCustom ? parseTypeToken(resource.type) : undefined;
            return token === undefined ? others.apply(resource, old) : own.apply(token, resource, old);
        },
        async delete(resource) {
            const token = parseTypeToken(resource.type);
            if (token !== undefined) await own.delete(token, resource);
        },
        call: (args) => others.call(args),
        snapshot: () => own.snapshot(),
    };
}
