/** Prints what a release's `components.ts`, whose path it is given, declares under mocks: each resource by what its URN says, and its former names after "was". */
import { createRequire } from "node:module";
import { runtime } from "@pulumi/pulumi";
import { collectDeclaredNames } from "../releases/declared-names";

const [, , components = ""] = process.argv;
// Each release's file exports this function.
const { declareAll } = createRequire(__filename)(components) as { readonly declareAll: () => void };

void runtime.setMocks({
    newResource: ({ name, inputs }) => ({ id: name, state: inputs as Record<string, unknown> }),
    call: ({ inputs }) => inputs as Record<string, unknown>,
});

async function main(): Promise<void> {
    const declared = new Set<string>();
    await runtime.runInPulumiStack(() => {
        collectDeclaredNames(declared);
        declareAll();
        return Promise.resolve({});
    });
    // Some children are declared only after a check. A tick that is queued here runs once no promise can go further.
    await new Promise((resolve) => {
        process.nextTick(resolve);
    });
    process.stdout.write([...declared].sort().join("\n") + "\n", () => process.exit(0));
}

void main();
