/** Declares the NodeRelease resource class. A release is the image, program and settings that Vault nodes run. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";

export interface NodeReleaseArgs {
    /** The cluster's name. */
    cluster: pulumi.Input<string>;
    /** The number of nodes, at most 7. */
    nodes: pulumi.Input<number>;
    /** The machine image's name or id, as shown in preview messages. */
    image: pulumi.Input<string>;
    /** The image's architecture, as EC2 names it. */
    architecture: pulumi.Input<string>;
    /** The EC2 instance types that nodes may run on. */
    instanceTypes: pulumi.Input<string[]>;
    /** The server program's version, or its path on the image. */
    program: pulumi.Input<string>;
    /** A digest of the nodes' configuration apart from `image` and `program`. A change replaces the nodes. */
    content: pulumi.Input<string>;
    /** The cluster's arguments that affect nodes, by name, so that a preview can list changes. Default: none. */
    settings?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @omissible
    /** The number of EC2 instance refreshes requested so far. A higher number retries an upgrade. Default: none. */
    refreshes?: pulumi.Input<number>; // @omissible
    /** The AWS region of the nodes' subnets. It must equal `providerRegion`. */
    region: pulumi.Input<string>;
    /** The region of the AWS provider. */
    providerRegion: pulumi.Input<string>;
    /** Whether a new release replaces the running nodes one by one. If false, only new nodes run it. */
    rolling: pulumi.Input<boolean>;
    /**
     * The cluster to snapshot before nodes are replaced, and the folder to save to. Default: no snapshot. @omissible
     */
    snapshot?: pulumi.Input<{
        folder: pulumi.Input<string>;
        isDefaultFolder?: pulumi.Input<boolean>;
        address: pulumi.Input<string>;
        serverName: pulumi.Input<string>;
        caCertificatePem: pulumi.Input<string>;
    }>;
}

/** Warns in a preview that nodes will be replaced. In a deployment, saves the snapshot before any node is replaced. */
export class NodeRelease extends DynamicResource {
    /** The id of the cluster whose snapshot was last saved before an upgrade. */
    declare readonly clusterId: pulumi.Output<string | undefined>;

    constructor(name: string, args: NodeReleaseArgs, opts?: pulumi.CustomResourceOptions) {
        super("vault:NodeRelease", name, { ...args }, opts);
    }
}
