/** Checks whether EC2 instance types suit a Vault node and its machine image, judging only by the types' names. */
import type { CheckFailure } from "../../engine/resource";
import { nameProperty } from "../../shared/text/naming";

/** Matches AWS Graviton families: a1, and those with a `g` after the generation, such as m7g, c6gn and t4g. */
const ARM_FAMILY = /^(?:a1|[a-z]+\d+g[a-z]*)\./;

export function getArchitecture(type: string): "arm64" | "x86_64" {
    return ARM_FAMILY.test(type) ? "arm64" : "x86_64";
}

/** Returns a failure if none of the instance types has the image's architecture. */
export function validateInstanceTypes(
    imageArchitecture: string,
    types: readonly string[],
): readonly CheckFailure[] {
    if (findIncompatibleTypes(imageArchitecture, types).length < types.length) return [];
    const reason = `The image is for ${imageArchitecture}, but ${types.join(", ")} ${types.length === 1 ? "is" : "are"} for ${imageArchitecture === "arm64" ? "x86_64" : "arm64"}: no node would start. Choose an image and instance types of the same architecture.`;
    return [{ property: "instanceTypes", reason }];
}

export function findIncompatibleTypes(
    imageArchitecture: string,
    types: readonly string[],
): readonly string[] {
    return types.filter((type) => getArchitecture(type) !== imageArchitecture);
}

/** Matches sizes below the 2 GiB of memory that a node and its operating system need. */
const TOO_SMALL_SIZE = /\.(?:nano|micro)$/;
/** Matches families whose price includes accelerators such as GPUs. */
const ACCELERATED_FAMILY = /^(?:p|g|gr|inf|trn|dl|vt|f)\d/;

/** Returns preview warnings for instance types that have the wrong architecture, are too small or cost too much. */
export function listInstanceTypeWarnings(
    imageArchitecture: string,
    types: readonly string[],
): readonly string[] {
    const warnAbout = (affectedTypes: readonly string[], reason: string): readonly string[] =>
        affectedTypes.length === 0
            ? []
            : [`${nameProperty("instanceTypes")}: Replace ${affectedTypes.join(", ")}. ${reason}`];
    return [
        ...warnAbout(
            findIncompatibleTypes(imageArchitecture, types),
            `The image needs a type for ${imageArchitecture}, so there are fewer spot pools than the list suggests.`,
        ),
        ...warnAbout(
            types.filter((type) => TOO_SMALL_SIZE.test(type)),
            "A node needs at least 2 GiB of memory, so use size `small` or larger.",
        ),
        ...warnAbout(
            types.filter((type) => ACCELERATED_FAMILY.test(type)),
            "You would pay for GPUs or other accelerators, which a node never uses. A general-purpose type costs less.",
        ),
    ];
}
