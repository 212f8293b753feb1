/** Mocks one CloudHSM cluster. In moto (the AWS mock), clusters start active, with no HSM, zone or security group. */
import { z } from "zod";
import { callEc2 } from "../moto-calls";
import { findElementContent, errorResponse, jsonResponse, parseBody, type Handlers } from "./calls";
import { NETWORK } from "./network";

const CLUSTER_ID = "cluster-abcdefg2345";
const tagsSchema = z.object({
    TagList: z.array(z.object({ Key: z.string(), Value: z.string() })).default([]),
});
const createSchema = tagsSchema.extend({
    HsmType: z.string(),
    Mode: z.string(),
    SubnetIds: z.array(z.string()),
});

interface Cluster extends Omit<z.infer<typeof createSchema>, "SubnetIds"> {
    readonly ClusterId: string;
    readonly VpcId: string;
    readonly SecurityGroup: string | undefined;
    readonly SubnetMapping: Readonly<Record<string, string>>;
    State: "UNINITIALIZED" | "ACTIVE";
    Certificates: { readonly ClusterCsr?: string; readonly ClusterCertificate?: string };
    Hsms: readonly { readonly HsmId: string }[];
}

interface MockCloudHsm {
    readonly handlers: Handlers;
    /** Simulates the operator's manual steps: initialises the cluster with its certificate, and activates it. */
    activate(certificate: string): void;
}

/** Creates the mock. The cluster gets its security group from moto, and reports `clusterCsr` once it has an HSM. */
export function createCloudHsm(motoUrl: string, clusterCsr: string): MockCloudHsm {
    let cluster: Cluster | undefined;
    let lastHsmNumber = 0;

    function requireCluster(): Cluster {
        if (cluster === undefined) throw new Error("There is no CloudHSM cluster.");
        return cluster;
    }

    function removeTags(keys: readonly string[]): void {
        const current = requireCluster();
        current.TagList = current.TagList.filter(({ Key }) => !keys.includes(Key));
    }

    const handlers: Handlers = {
        async "cloudhsm:CreateCluster"(call) {
            if (cluster !== undefined) throw new Error("The mock supports only one CloudHSM cluster.");
            const { SubnetIds, ...settings } = parseBody(call, createSchema);
            const subnets = NETWORK.subnets.filter(({ id }) => SubnetIds.includes(id));
            cluster = {
                ...settings,
                ClusterId: CLUSTER_ID,
                VpcId: NETWORK.vpcId,
                SecurityGroup: await createSecurityGroup(motoUrl),
                SubnetMapping: Object.fromEntries(
                    subnets.map((subnet) => [subnet.availabilityZone, subnet.id]),
                ),
                State: "UNINITIALIZED",
                Certificates: {},
                Hsms: [],
            };
            return jsonResponse({ Cluster: cluster });
        },
        "cloudhsm:DescribeClusters": () => jsonResponse({ Clusters: cluster ? [cluster] : [] }),
        "cloudhsm:DeleteCluster"(call) {
            if (requireCluster().Hsms.length > 0)
                return errorResponse(call, "CloudHsmInvalidRequestException", "The cluster has HSMs.");
            cluster = undefined;
            return jsonResponse({});
        },
        "cloudhsm:CreateHsm"(call) {
            const current = requireCluster();
            if (current.State !== "ACTIVE" && current.Hsms.length > 0)
                return errorResponse(call, "CloudHsmInvalidRequestException", "The cluster is not active.");
            const { AvailabilityZone } = parseBody(call, z.object({ AvailabilityZone: z.string() }));
            lastHsmNumber += 1;
            const hsm = {
                HsmId: `hsm-abcdefghij${lastHsmNumber}`,
                ClusterId: CLUSTER_ID,
                AvailabilityZone,
                SubnetId: current.SubnetMapping[AvailabilityZone],
                EniId: `eni-0a1b2c3${lastHsmNumber}`,
                EniIp: `10.0.0.${lastHsmNumber}`,
                State: "ACTIVE",
            };
            current.Hsms = [...current.Hsms, hsm];
            if (current.State === "UNINITIALIZED") current.Certificates = { ClusterCsr: clusterCsr };
            return jsonResponse({ Hsm: hsm });
        },
        "cloudhsm:DeleteHsm"(call) {
            const { HsmId } = parseBody(call, z.object({ HsmId: z.string() }));
            const current = requireCluster();
            if (!current.Hsms.some((hsm) => hsm.HsmId === HsmId))
                return errorResponse(
                    call,
                    "CloudHsmResourceNotFoundException",
                    "The cluster has no such HSM.",
                );
            current.Hsms = current.Hsms.filter((hsm) => hsm.HsmId !== HsmId);
            return jsonResponse({ HsmId });
        },
        "cloudhsm:ListTags": () => jsonResponse({ TagList: requireCluster().TagList }),
        "cloudhsm:TagResource"(call) {
            const { TagList } = parseBody(call, tagsSchema);
            removeTags(TagList.map(({ Key }) => Key));
            requireCluster().TagList.push(...TagList);
            return jsonResponse({});
        },
        "cloudhsm:UntagResource"(call) {
            removeTags(parseBody(call, z.object({ TagKeyList: z.array(z.string()) })).TagKeyList);
            return jsonResponse({});
        },
    };
    return {
        handlers,
        activate(certificate) {
            const current = requireCluster();
            current.State = "ACTIVE";
            current.Certificates = { ClusterCertificate: certificate };
        },
    };
}

async function createSecurityGroup(motoUrl: string): Promise<string | undefined> {
    const response = await callEc2(motoUrl, "CreateSecurityGroup", {
        GroupName: `cloudhsm-${CLUSTER_ID}-sg`,
        GroupDescription: "Created by CloudHSM",
        VpcId: NETWORK.vpcId,
    });
    return findElementContent(response, "groupId");
}
