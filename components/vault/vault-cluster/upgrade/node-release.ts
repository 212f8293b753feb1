/** Creates the NodeRelease resource, which shows in a preview that VaultCluster's running nodes will be replaced. */
import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { GetAmiResult } from "@pulumi/aws/ec2/getAmi";
import { canonicalJson } from "../../../../provider/shared/canonical-json";
import { NodeRelease } from "../../../../provider/vault/classes/node-release";
import { normaliseNodeCertificates } from "../../../../provider/vault/nodes/tls-pem";
import type { ClusterSettings } from "../schema";
import { aws } from "../aws";
import type { ClusterPlan } from "../plan";
import { PORTS, type PlannedSettings } from "../node/settings";
import { getServerVersion } from "../../../../provider/vault/nodes/release-lines";
import type { Rollout } from "./rollout";
import type { TaggedContext } from "../../../shared/component-context";

/** The inputs that can only change by replacing the running nodes. */
export interface NodeInputs {
    readonly image: pulumi.Output<GetAmiResult>;
    readonly plan: ClusterPlan;
    /** Encoded in base64. */
    readonly userData: pulumi.Output<string>;
    readonly volumeKeyArn: pulumi.Output<string> | undefined;
}

/** Where nodes run, and on what. */
export interface NodePlacement {
    readonly region: pulumi.Output<string>;
    readonly subnetIds: pulumi.Output<string[]>;
    readonly instanceTypes: pulumi.Output<string[]>;
}

/** Returns the first 16 hex digits of the SHA-256 of plain data. */
export function shortDigest(data: object): string {
    return createHash("sha256").update(canonicalJson(data)).digest("hex").slice(0, 16);
}

/** Returns a digest of the nodes' user data and volume settings. Callers track the image separately. */
export function digestNodeInputs({ plan, userData, volumeKeyArn }: NodeInputs): pulumi.Output<string> {
    return pulumi.output({ userData, volumeKeyArn, volumeSize: plan.volumeSize }).apply(shortDigest);
}

/** Creates the NodeRelease. It is deployed before the launch template, to snapshot Vault before any upgrade. */
export function createNodeRelease(
    { name, parent }: TaggedContext,
    { upgrades, tls, audit }: ClusterSettings,
    inputs: NodeInputs,
    { region, subnetIds, instanceTypes }: NodePlacement,
    rollout: pulumi.Output<Rollout>,
    dnsRecords: readonly pulumi.Resource[],
): pulumi.Resource {
    const { image, plan, volumeKeyArn } = inputs;
    const { clusterName, nodes, serverName, binary, rolling, telemetry } = plan.settings;
    const { snapshotFolder, address = `https://${serverName}:${PORTS.api}` } = upgrades;
    return new NodeRelease(
        `${name}-release`,
        {
            cluster: clusterName,
            nodes,
            instanceTypes,
            region,
            // Running nodes are only replaced if the Auto Scaling group declares an instance refresh.
            rolling: rolling && rollout.declaresRefresh,
            refreshes: rollout.refreshes,
            image: image.apply((ami) => `${ami.name} (${ami.id})`),
            architecture: image.architecture,
            program: describeBinary(binary),
            content: digestNodeInputs(inputs),
            // The preview compares these values with the previous ones, to name the settings that changed.
            settings: {
                audit: String(audit !== undefined),
                binary: shortDigest(binary),
                nodes: String(nodes),
                serverName,
                subnets: subnetIds.apply((ids) => ids.toSorted().join()),
                telemetry: String(telemetry),
                ui: String(plan.settings.ui ?? false),
                "upgrades.rolling": String(rolling),
                volumeKeyArn: volumeKeyArn ?? "",
                volumeSize: String(plan.volumeSize),
            },
            providerRegion: aws("getRegion").getRegionOutput({}, { parent }).region,
            ...(snapshotFolder !== undefined && {
                snapshot: {
                    folder: snapshotFolder,
                    address,
                    serverName,
                    caCertificatePem: pulumi.output(tls.authorities).apply(normaliseNodeCertificates),
                },
            }),
        },
        // A snapshot looks up `serverName`. Before the record exists, resolvers would cache that there is none.
        { parent, dependsOn: snapshotFolder === undefined ? [] : [...dnsRecords] },
    );
}

/** Describes the server binary for a preview: its version if known, otherwise its location. */
function describeBinary(binary: PlannedSettings["binary"]): string {
    const version = getServerVersion(binary);
    if ("path" in binary) return version ?? `${binary.path} of the image`;
    return version ?? binary.url;
}
