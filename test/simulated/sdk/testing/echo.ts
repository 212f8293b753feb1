/** Runs programs under mocks that only return their inputs. */
import * as pulumi from "@pulumi/pulumi";
import type { OwnMocks } from "../../../../sdk/testing";
import { withLocalStorage } from "../../../../sdk/testing/sdk-internals";

/** The mocks of Pulumi's guide. */
export const ECHO = {
    newResource: ({ name, inputs }: pulumi.runtime.MockResourceArgs) => ({
        id: `${name}_id`,
        state: inputs as Record<string, unknown>,
    }),
    call: ({ inputs }: pulumi.runtime.MockCallArgs) => inputs as Record<string, unknown>,
} satisfies OwnMocks;

/** Runs a program under Pulumi's usual mocks. An output that rejects is unhandled, which fails the whole run. */
export function runUnderEcho(program: () => unknown): Promise<void> {
    return withLocalStorage(async () => {
        await pulumi.runtime.setMocks(ECHO);
        await pulumi.runtime.runInPulumiStack(() => Promise.resolve(program()));
        await pulumi.runtime.disconnect();
    });
}
