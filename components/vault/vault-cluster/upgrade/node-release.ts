/** Creates the NodeRelease resource, which shows in a preview that VaultCluster's running nodes will be replaced. */
import { hash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { GetAmiResult } from "@pulumi/aws/ec2/getAmi";
import { canonicalJson } from "../../../../provider/shared/canonical-json";
import { NodeRelease } from "../../../../provider/vault/classes/node-release";
import { normaliseNodeCertificates } from "../../../../provider/vault/nodes/tls-pem";
import type { ClusterSettings } from "../schema";
import { sendsAuditLog } from "../audit/schema";
import { aws } from "../aws";
import type { ClusterPlan } from "../plan";
import { PORTS, type PlannedSettings } from "../node/settings";
import type { Volume } from "../node/volumes";
import { getServerVersion } from "../../../../provider/vault/nodes/release-lines";
import type { Rollout } from "./rollout";
import type { TaggedContext } from "../../../shared/children/context";
import { nameInputs } from "../../../../provider/engine/classes/dynamic";
import { getSubnetProperty } from "../subnets";

/** The inputs that can only change by replacing the running nodes. */
export interface NodeInputs {
    readonly image: pulumi.Output<GetAmiResult>;
    readonly plan: ClusterPlan;
    /** Encoded in base64. */
    readonly userData: pulumi.Output<string>;
    readonly volumes: pulumi.Output<Volume[]>;
    readonly volumeKeyArn: pulumi.Output<string> | undefined;
}

/** The cluster's settings, with the folder that ProductionVault saves to unless `upgrades` names one. */
export type ReleaseSettings = ClusterSettings & { readonly defaultSnapshotFolder?: string | undefined };

/** Where nodes run, and on what. */
export interface NodePlacement {
    readonly region: pulumi.Output<string>;
    readonly subnetIds: pulumi.Output<string[]>;
    readonly instanceTypes: pulumi.Output<string[]>;
}

/** Returns the first 16 hex digits of the SHA-256 of plain data. */
export function shortDigest(data: object): string {
    return hash("sha256", canonicalJson(data)).slice(0, 16);
}

/** Returns a digest of the nodes' user data and volume settings. Callers track the image separately. */
export function digestNodeInputs({ userData, volumes, volumeKeyArn }: NodeInputs): pulumi.Output<string> {
    return pulumi.output({ userData, volumes, volumeKeyArn }).apply(shortDigest);
}

/** Creates the NodeRelease. It is deployed before the launch template, to snapshot Vault before any upgrade. */
export function createNodeRelease(
    { name, parent }: TaggedContext,
    args: ReleaseSettings,
    inputs: NodeInputs,
    { region, subnetIds, instanceTypes }: NodePlacement,
    rollout: pulumi.Output<Rollout>,
    dnsRecords: readonly pulumi.Resource[],
): pulumi.Resource {
    const { upgrades, tls, defaultSnapshotFolder } = args;
    const { image, plan, volumeKeyArn } = inputs;
    // A preview names each setting that changes. A cluster's name, product and hooks never do.
    const { clusterName, product, lifecycleHook, joinHook, rolling, ...settings } = plan.settings;
    const { nodes, serverName, binary } = settings;
    const { snapshotFolder = defaultSnapshotFolder, address = `https://${serverName}:${PORTS.api}` } =
        upgrades;
    return new NodeRelease(
        `${name}-release`,
        {
            cluster: clusterName,
            nodes,
            instanceTypes,
            region,
            ...nameInputs({ subnets: getSubnetProperty(args) }),
            // Running nodes are only replaced if the Auto Scaling group declares an instance refresh.
            rolling: rolling && rollout.declaresRefresh,
            refreshes: rollout.refreshes,
            image: image.apply((ami) => `${ami.name} (${ami.id})`),
            architecture: image.architecture,
            program: describeBinary(binary),
            content: digestNodeInputs(inputs),
            settings: {
                ui: "false", // The settings omit `ui` unless it is on, but 0.3.0 and 0.4.0 stored this.
                ...Object.fromEntries(Object.entries(settings).flatMap(summariseSetting)),
                audit: String(sendsAuditLog(args)),
                subnets: subnetIds.apply((ids) => ids.toSorted().join()),
                "upgrades.rolling": String(rolling),
                volumeKeyArn: volumeKeyArn ?? "",
                volumeSize: String(plan.volumeSize),
            },
            providerRegion: aws("getRegion").getRegionOutput({}, { parent }).region,
            ...(snapshotFolder !== undefined && {
                snapshot: {
                    folder: snapshotFolder,
                    ...(upgrades.snapshotFolder === undefined && { isDefaultFolder: true }),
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

/** Returns the setting as a short text for the next preview to compare, or nothing if it is not set. */
function summariseSetting([name, value]: [string, object | string | number | boolean | undefined]) {
    if (value === undefined) return [];
    return [[name, typeof value === "object" ? shortDigest(value) : String(value)] as const];
}

/** Describes the server binary for a preview: its version if known, otherwise its location. */
function describeBinary(binary: PlannedSettings["binary"]): string {
    const version = getServerVersion(binary);
    if ("path" in binary) return version ?? `${binary.path} of the image`;
    return version ?? binary.url;
}
