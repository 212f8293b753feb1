/**
 * Provides the one call of CloudHSM's API that we make. It has KMS's protocol, so it shares that client's credentials,
 * signing and retries. Source of the names: AWS's service model of CloudHSM V2, 2017-04-28.
 */
import type { KMSClientConfig } from "@aws-sdk/client-kms";
import { PARTITIONS } from "./partitions";

interface DescribeClustersInput {
    readonly Filters: { readonly clusterIds: readonly string[] };
}

interface DescribeClustersOutput {
    readonly $metadata: object;
    readonly Clusters?: readonly {
        readonly ClusterId?: string;
        readonly Hsms?: readonly { readonly HsmId: string; readonly State?: string }[];
    }[];
}

/** The client and the command, as a package of the SDK exports them. */
export interface CloudHsmSdk {
    readonly CloudHsmClient: new (config: KMSClientConfig & { readonly region: string }) => object;
    readonly DescribeClustersCommand: new (input: DescribeClustersInput) => {
        readonly input: DescribeClustersInput;
        resolveMiddleware(...args: never[]): (args: never) => Promise<{ output: DescribeClustersOutput }>;
    };
}

const [NAMESPACE, TARGET] = ["com.amazonaws.cloudhsmv2", "BaldrApiService"];
/** Smithy's codes for an operation, and for JSON of any shape. */
const [OPERATION, DOCUMENT] = [9, 15] as const;

export async function loadCloudHsmSdk(): Promise<CloudHsmSdk> {
    const [{ KMSClient }, { makeBuilder }, { getEndpointPlugin }] = await Promise.all([
        import("@aws-sdk/client-kms"),
        import("@smithy/core/client"),
        import("@smithy/core/endpoints"),
    ]);

    class CloudHsmClient extends KMSClient {
        constructor(config: KMSClientConfig & { readonly region: string }) {
            const { region } = config;
            const suffix = [...PARTITIONS.values()].find(([, , regions]) => regions.test(region))?.[1];
            const own = {
                serviceId: "CloudHSM V2",
                signingName: "cloudhsm",
                protocolSettings: { defaultNamespace: NAMESPACE, serviceTarget: TARGET },
                endpointProvider: ({ Endpoint }: { readonly Endpoint?: string | undefined }) => ({
                    url: new URL(Endpoint ?? `https://cloudhsmv2.${region}.${suffix ?? "amazonaws.com"}`),
                }),
            };
            super({ ...config, ...own });
        }
    }

    const createCommand = makeBuilder(
        { Endpoint: { type: "builtInParams", name: "endpoint" } },
        TARGET,
        "CloudHsmClient",
        getEndpointPlugin,
    );

    const DescribeClustersCommand = createCommand<DescribeClustersInput, DescribeClustersOutput>(
        {},
        () => [],
        "DescribeClusters",
        [OPERATION, NAMESPACE, "DescribeClusters", 0, DOCUMENT, DOCUMENT],
    );
    return { CloudHsmClient, DescribeClustersCommand };
}
