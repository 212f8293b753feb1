/**
 * Provides the one call of CloudHSM's API that we make. It has KMS's protocol, so it shares that client's credentials,
 * signing and retries. Source of the names: AWS's service model of CloudHSM V2, 2017-04-28.
 */
import { KMSClient, type KMSClientConfig } from "@aws-sdk/client-kms";
import { makeBuilder } from "@smithy/core/client";
import { getEndpointPlugin } from "@smithy/core/endpoints";
import { PARTITIONS } from "./partitions";

interface DescribeClustersOutput {
    readonly $metadata: object;
    readonly Clusters?: readonly {
        readonly ClusterId?: string;
        readonly Hsms?: readonly { readonly HsmId: string; readonly State?: string }[];
    }[];
}

const [NAMESPACE, TARGET] = ["com.amazonaws.cloudhsmv2", "BaldrApiService"];
/** Smithy's codes for an operation, and for JSON of any shape. */
const [OPERATION, DOCUMENT] = [9, 15] as const;

export class CloudHsmClient extends KMSClient {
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

export const DescribeClustersCommand = createCommand<
    { readonly Filters: { readonly clusterIds: readonly string[] } },
    DescribeClustersOutput
>({}, () => [], "DescribeClusters", [OPERATION, NAMESPACE, "DescribeClusters", 0, DOCUMENT, DOCUMENT]);
