/** Starts a mock AWS account for Pulumi's real AWS provider: the moto server, behind a proxy that fills its gaps. */
import { enforcePolicies, startMoto, type Moto } from "../moto";
import { CREDENTIALS } from "../moto-calls";
import type { Handlers } from "./calls";
import { createCloudWatchHandlers } from "./cloudwatch";
import { createEksHandlers } from "./eks";
import { createImageHandlers, publishUbuntu } from "./images";
import { MotoProxy, type LoggedCall } from "./moto-proxy";
import { createMotoFixes } from "./moto-fixes";
import { createKeyStoreHandlers } from "./key-stores";
import { createLambdaHandlers } from "./lambda";
import { createLogGroupHandlers } from "./logs";
import { createNetwork, registerImage } from "./network";
import { createSecretRotationHandlers } from "./secrets-manager";

export interface AwsMock {
    /** The endpoint of every service, on loopback. */
    readonly url: string;
    /** Variables that point an AWS client at the mock as the administrator, who is exempt from IAM policies. */
    readonly environment: Readonly<Record<string, string>>;
    /** The id of the AMI named "hardened-ubuntu-24.04". */
    readonly imageId: string;
    /** The completed calls, oldest first. */
    readonly calls: readonly LoggedCall[];
    /** Adds handlers that run before all existing ones. Returns a function that removes them. */
    use(handlers: Handlers): () => void;
    /** Fails every call to the region, in all services. Returns a function that switches it on again. */
    switchOffRegion(region: string): () => void;
    /** Listens on an additional local address, and returns its URL. */
    listen(host: string, port?: number): Promise<string>;
    /** From now on, requires a valid signature and an allowing policy from every caller but the administrator. */
    enforcePolicies(): Promise<void>;
    /** Returns moto's output so far, including its stack traces. */
    log(): string;
    end(): Promise<void>;
}

/**
 * Starts the mock. The account initially has one VPC with subnets (see ./network.ts), an AMI of its own,
 * and one of Canonical's.
 */
export async function startAwsMock(motoProgram: Moto): Promise<AwsMock> {
    const moto = await startMoto(motoProgram, {
        checksResourceArns: true,
        administratorKeyId: CREDENTIALS.AWS_ACCESS_KEY_ID,
        hasManagedPolicies: true,
    });
    const proxy = new MotoProxy(moto.url);
    const end = async (): Promise<void> => {
        proxy.close();
        await moto.end();
    };
    try {
        proxy.use(await createNetwork(moto.url));
        proxy.use(createMotoFixes());
        proxy.use(createImageHandlers());
        proxy.use(createEksHandlers());
        proxy.use(createKeyStoreHandlers());
        proxy.use(createLambdaHandlers());
        proxy.use(createLogGroupHandlers());
        proxy.use(createSecretRotationHandlers());
        proxy.use(createCloudWatchHandlers(moto.url));
        const url = await proxy.listen("127.0.0.1");
        await publishUbuntu(url, "resolute-26.04", "20261101");
        return {
            url,
            environment: { ...CREDENTIALS, AWS_ENDPOINT_URL: url, AWS_EC2_METADATA_DISABLED: "true" },
            imageId: await registerImage(url, "hardened-ubuntu-24.04"),
            calls: proxy.calls,
            use: (handlers) => proxy.use(handlers),
            switchOffRegion: (region) => proxy.switchOffRegion(region),
            listen: (host, port) => proxy.listen(host, port),
            enforcePolicies: () => enforcePolicies(moto),
            log: moto.log,
            end,
        };
    } catch (error) {
        await end();
        throw error;
    }
}
