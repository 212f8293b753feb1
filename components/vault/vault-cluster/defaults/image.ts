/** Chooses the nodes' machine image. Without an image in the program, a running cluster keeps the one that it has. */
import * as pulumi from "@pulumi/pulumi";
import type { GetAmiResult } from "@pulumi/aws/ec2/getAmi";
import { orUnknown } from "../../../shared/arguments/plain-values";
import { invalidArgsError, throwIfFailures } from "../../../../provider/shared/invalid-args";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";
import { getArchitecture } from "../../../../provider/vault/nodes/instance-types";
import { ignoreNotFound } from "../../../shared/aws/adoption";
import type { ArnScope } from "../../../shared/aws/policies";
import { inform } from "../../../shared/pulumi/warn";
import type { ImageIdArgs, ImageSearchArgs, UbuntuImageArgs } from "../args";
import { aws } from "../aws";
import { partitionInstances, withPermissionHint, type DeployedGroup } from "../aws-lookups";
import type { ClusterContext } from "../context";
import type { ExistingCluster } from "../existing-cluster";
import { validateDownloadArchitecture } from "../node/download-names";
import { DEFAULT_ARCHITECTURE } from "./image-schema";
import {
    buildNameFilter,
    CANONICAL_ACCOUNTS,
    formatImageArgument,
    identifyBuild,
    isNewerBuild,
    isStockImage,
    LTS_RELEASES,
} from "./ubuntu";

/** Where to look for Canonical's images. */
interface Search {
    readonly context: ClusterContext;
    readonly partition: string;
    readonly architecture: string;
}

export function resolveImage(
    context: ClusterContext,
    existing: pulumi.Output<ExistingCluster>,
    arnScope: pulumi.Output<ArnScope>,
): pulumi.Output<GetAmiResult> {
    const { image, instanceTypes, binary } = context.args;
    if (!isStockImage(image)) return findOwnImage(context, image);
    return pulumi.all([existing, orUnknown(arnScope.partition)]).apply(([{ group }, partition]) =>
        context.guard(() => {
            const [type] = instanceTypes ?? group?.instanceTypes ?? [];
            const architecture = type === undefined ? DEFAULT_ARCHITECTURE : getArchitecture(type);
            throwIfFailures("VaultCluster", context.name, validateDownloadArchitecture(binary, architecture));
            return chooseStockImage({ context, partition, architecture }, image, group);
        }),
    );
}

/** Looks up the program's own image. One given by id is looked up too, to get the name of its root device. */
function findOwnImage(
    { parent }: ClusterContext,
    image: ImageSearchArgs | ImageIdArgs,
): pulumi.Output<GetAmiResult> {
    const { getAmiOutput } = aws("ec2/getAmi");
    if ("id" in image) {
        // AWS deprecates images after at most two years, but a pinned image must still be found.
        const filters = [{ name: "image-id", values: [image.id] }];
        return getAmiOutput({ filters, includeDeprecated: true }, { parent });
    }
    const filters = buildFilters(image.name, image.architecture ?? DEFAULT_ARCHITECTURE);
    return getAmiOutput({ owners: [image.owner], filters, mostRecent: true }, { parent });
}

function buildFilters<Name>(name: Name, architecture: string) {
    const criteria = { name, architecture, "root-device-type": "ebs", "virtualization-type": "hvm" };
    return Object.entries(criteria).map(([key, value]) => ({ name: key, values: [value] }));
}

async function chooseStockImage(
    search: Search,
    declared: UbuntuImageArgs | undefined,
    group: DeployedGroup | undefined,
): Promise<GetAmiResult> {
    if (group?.template === undefined) return requireUbuntu(search, declared);
    const { imageId } = group.template;
    const deployed = await readImage(search.context, imageId);
    const build = deployed && identifyBuild(deployed);
    const isDeclared =
        declared === undefined ||
        (declared.ubuntu === build?.ubuntu && (declared.serial ?? build.serial) === build.serial);
    const isUsable = deployed?.architecture === search.architecture;
    if (declared?.serial === undefined && (isDeclared || deployed === undefined)) {
        if (deployed === undefined) {
            const problem = `The cluster's image, ${imageId}, is no longer available, so no node can be replaced.`;
            return refuseWithNewest(search, declared, problem);
        }
        if (!isUsable) {
            const problem = `The cluster's image is for ${deployed.architecture}, but ${nameArgument("instanceTypes")} are for ${search.architecture}.`;
            return refuseWithNewest(search, declared, problem);
        }
        await assertTemplateIsInUse(search.context, group, imageId);
    }
    const image = isDeclared && isUsable ? deployed : await requireUbuntu(search, declared);
    await reportNewerImages(search, image);
    return image;
}

/** Canonical deprecates all but its latest images, which hides them from a lookup that does not ask for them. */
function readImage({ parent }: ClusterContext, id: string): Promise<GetAmiResult | undefined> {
    const query = { filters: [{ name: "image-id", values: [id] }], includeDeprecated: true };
    const lookup = ignoreNotFound(aws("ec2/getAmi").getAmi(query, { parent }));
    return withPermissionHint("ec2:DescribeImages", lookup);
}

/** Refuses to keep the image of a template version that neither the group nor a node uses, such as a manual edit. */
async function assertTemplateIsInUse(
    context: ClusterContext,
    group: DeployedGroup,
    imageId: string,
): Promise<void> {
    if (group.usesNewestVersion) return;
    const { matching, others } = await partitionInstances(context.parent, group.name, {
        "image-id": [imageId],
    });
    if (matching.length > 0 || others.length === 0) return;
    const reason = `The newest version of the launch template has the image ${imageId}, which neither the group nor a node uses. Choose the cluster's image: set ${nameArgument("image", `{ ${spellArgument("id")} }`)} to that image, or to the image of the node ${others[0] ?? ""}.`;
    throw invalidArgsError("VaultCluster", context.name, [{ property: "image", reason }]);
}

/** Returns the given build, or the newest of the given release, or the newest of the newest release. */
async function findUbuntu(search: Search, wanted?: UbuntuImageArgs): Promise<GetAmiResult | undefined> {
    const owner = CANONICAL_ACCOUNTS[search.partition];
    if (owner === undefined) return undefined;
    for (const choice of wanted === undefined ? LTS_RELEASES.map((ubuntu) => ({ ubuntu })) : [wanted]) {
        const query = {
            owners: [owner],
            filters: buildFilters(buildNameFilter(choice, search.architecture), search.architecture),
            mostRecent: true,
            includeDeprecated: wanted?.serial !== undefined,
        };
        const lookup = ignoreNotFound(aws("ec2/getAmi").getAmi(query, { parent: search.context.parent }));
        const image = await withPermissionHint("ec2:DescribeImages", lookup);
        if (image !== undefined) return image;
    }
    return undefined;
}

async function requireUbuntu(search: Search, wanted: UbuntuImageArgs | undefined): Promise<GetAmiResult> {
    const image = await findUbuntu(search, wanted);
    if (image !== undefined) return image;
    const { partition, architecture } = search;
    const owner = CANONICAL_ACCOUNTS[partition];
    const description = [wanted?.ubuntu ?? "LTS", wanted?.serial].join(" ").trim();
    const problem =
        owner === undefined
            ? `Canonical's account in the partition ${partition} is not known.`
            : `The region has no image of Ubuntu ${description} for ${architecture} from Canonical's account ${owner}, or your account's Allowed AMIs setting hides it.`;
    return refuseWithNewest(search, wanted, problem);
}

/** Throws an error whose remedy is the newest image of the declared release, or else of any. */
async function refuseWithNewest(
    search: Search,
    declared: UbuntuImageArgs | undefined,
    problem: string,
): Promise<never> {
    const newest =
        (declared && (await findUbuntu(search, { ubuntu: declared.ubuntu }))) ?? (await findUbuntu(search));
    const build = newest && identifyBuild(newest);
    const remedy =
        build === undefined
            ? `Set ${nameArgument("image")} to { ${spellArgument("owner")}, ${spellArgument("name")} } or { ${spellArgument("id")} }.`
            : `To move to Canonical's newest image, set ${formatImageArgument(build)}.`;
    const failure = { property: "image", reason: `${problem} ${remedy}` };
    throw invalidArgsError("VaultCluster", search.context.name, [failure]);
}

/** Names the newest image of the cluster's release, and that of a newer release. */
async function reportNewerImages(search: Search, image: GetAmiResult): Promise<void> {
    const current = identifyBuild(image);
    const candidates = await Promise.all([
        current && findUbuntu(search, { ubuntu: current.ubuntu }),
        current === undefined || current.ubuntu < LTS_RELEASES[0] ? findUbuntu(search) : undefined,
    ]);
    const newerArguments = candidates
        .flatMap((candidate) => (candidate && identifyBuild(candidate)) ?? [])
        .filter((build) => current === undefined || isNewerBuild(build, current))
        .map(formatImageArgument);
    if (newerArguments.length === 0) return;
    const status =
        current === undefined
            ? `The cluster keeps its image, ${image.name} (${image.id}). To move to Canonical's Ubuntu`
            : `Canonical has a newer image than the cluster's Ubuntu ${current.ubuntu}, serial ${current.serial}. To move to it`;
    inform(`${status}, set ${[...new Set(newerArguments)].join(" or ")}.`, search.context.parent, {
        isStanding: true,
    });
}
