/** Loads the modules and dependencies of Pulumi's SDK one by one. Under pnpm, only the SDK can resolve the latter. */
import { createRequire } from "node:module";
import { memoize } from "../../shared/memo";

/** The provider's build does not mark the SDK as external, and so would warn of `require.resolve`. */
export const loadFromSdk = memoize((path): unknown =>
    createRequire(createRequire(__filename).resolve("@pulumi/pulumi/package.json"))(path),
);
