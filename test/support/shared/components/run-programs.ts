/** Previews the programs that are its arguments, without an engine. What they warn of or refuse is on standard error. */
import { runtime } from "@pulumi/pulumi";

const mocks = {
    newResource: ({ inputs }: { inputs: unknown }) => ({
        id: undefined,
        state: inputs as Record<string, unknown>,
    }),
    // As before a cluster of CloudHSM is there.
    call: () => ({ clusterCertificates: [] }),
};

async function main(): Promise<void> {
    await runtime.setMocks(mocks, "project", "stack", true);
    runtime.setConfig("project:backupAddress", "198.51.100.7/32");
    for (const program of process.argv.slice(2)) {
        await runtime.runInPulumiStack(async () => (await import(program)) as Record<string, unknown>);
        console.log(program);
    }
    await runtime.disconnect();
}

main().then(
    () => process.exit(0),
    (error: unknown) => {
        console.error(error);
        process.exit(1);
    },
);
