/** Creates VaultCluster's launch template with its instance profile, and collects the tags for its instances. */
import type { Role } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import type { LaunchTemplate } from "@pulumi/aws/ec2/launchTemplate";
import { aws } from "../aws";
import { JOIN_TAG } from "../node/settings";
import type { NodeInputs } from "../upgrade/node-release";
import { getServerVersion } from "../../../../provider/vault/nodes/release-lines";
import { RELEASE_TAG, formatRelease, VERSION_TAG, type Rollout } from "../upgrade/rollout";
import type { TaggedContext } from "../../../shared/children/context";
import type { ClusterContext } from "../context";

export interface LaunchArgs extends NodeInputs {
    readonly role: Role;
    readonly securityGroupId: pulumi.Output<string>;
    /** The NodeRelease resource, which takes a Vault snapshot before an upgrade, and so must be deployed first. */
    readonly release: pulumi.Resource;
    readonly nodeTags: pulumi.Output<Record<string, string>>;
    /** This deployment's decision on whether to replace the nodes. */
    readonly rollout: pulumi.Output<Rollout>;
}

export function createLaunchTemplate(context: TaggedContext, args: LaunchArgs): LaunchTemplate {
    const { image, rollout, volumeKeyArn } = args;
    const version = getServerVersion(args.plan.settings.binary);
    const profile = new (aws("iam/instanceProfile").InstanceProfile)(
        `${context.name}-profile`,
        { role: args.role.name, tags: context.tags },
        { parent: context.parent },
    );
    return new (aws("ec2/launchTemplate").LaunchTemplate)(
        `${context.name}-template`,
        {
            // Raising `revision` changes the description, which forces a new version of the template.
            description: rollout.apply(
                ({ revision }) =>
                    `A node of the Vault cluster${revision === 0 ? "" : `, revision ${revision}`}`,
            ),
            imageId: image.id,
            iamInstanceProfile: { arn: profile.arn },
            // With a hop limit of 1, a container or proxy on the instance cannot obtain its credentials.
            metadataOptions: {
                httpEndpoint: "enabled",
                httpTokens: "required",
                httpPutResponseHopLimit: 1,
                httpProtocolIpv6: "disabled",
                instanceMetadataTags: "disabled",
            },
            networkInterfaces: [
                {
                    deviceIndex: 0,
                    associatePublicIpAddress: "false",
                    deleteOnTermination: "true",
                    securityGroups: [args.securityGroupId],
                },
            ],
            blockDeviceMappings: args.volumes.apply((volumes) =>
                volumes.map(({ deviceName, ...volume }) => ({
                    deviceName,
                    ebs: {
                        ...volume,
                        encrypted: "true",
                        ...(volumeKeyArn && { kmsKeyId: volumeKeyArn }),
                        deleteOnTermination: "true",
                    },
                })),
            ),
            userData: args.userData,
            tagSpecifications: [
                { resourceType: "volume", tags: args.nodeTags },
                // Auto Scaling tests the template without the group's tags, and an account may require tags.
                {
                    resourceType: "instance",
                    tags: pulumi.all([args.nodeTags, rollout]).apply(([tags, release]) => ({
                        ...tags,
                        // Only in the template, so that they record what each instance was launched with.
                        [RELEASE_TAG]: formatRelease(release),
                        ...(version !== undefined && { [VERSION_TAG]: version }),
                    })),
                },
                // Spot requests get none: EC2 would then refuse every launch of an on-demand instance.
                { resourceType: "network-interface", tags: args.nodeTags },
            ],
            updateDefaultVersion: true,
            tags: context.tags,
        },
        { parent: context.parent, dependsOn: args.release },
    );
}

/** Returns the tags for all that a launch creates. Adds the AWS provider's `defaultTags`, which it does not inherit. */
export function collectNodeTags({
    parent,
    tags,
    plan,
}: ClusterContext): pulumi.Output<Record<string, string>> {
    const { clusterName } = plan.settings;
    const defaults = aws("getDefaultTags").getDefaultTagsOutput({}, { parent });
    return pulumi
        .all([defaults, pulumi.output<typeof tags | undefined>(tags)])
        .apply(([{ tags: defaultTags }, componentTags]): Record<string, string> => ({
            ...defaultTags,
            // The group takes its tags as a list, from which Pulumi would not drop one without a value.
            ...Object.fromEntries(
                Object.entries<string | undefined>(componentTags ?? {}).filter(
                    ([, value]) => value !== undefined,
                ),
            ),
            Name: clusterName,
            [JOIN_TAG]: clusterName,
        }));
}
