/** Checks that a container image name is valid and pinned to a tag or digest. */

/** Matches `[registry/]repository[:tag][@digest]`, and captures the tag and the digest. */
const IMAGE_PATTERN =
    /^(?:[a-z0-9]+(?:[.-][a-z0-9]+)*(?::[0-9]{1,5})?\/)?[a-z0-9]+(?:(?:\.|_|__|-+|\/)[a-z0-9]+)*(?::([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(@sha256:[0-9a-f]{64})?$/;

export function findImageProblem(image: string): string | undefined {
    if (IMAGE_PATTERN.test(image)) return undefined;
    return 'Invalid image name. Use a name such as "docker.io/library/node:24.21.0-bookworm-slim", followed by "@sha256:…" to pin it.';
}

/** Returns a warning if the name has neither a digest nor a tag other than "latest". */
export function findImageWarning(image: string): string | undefined {
    const [, tag, digest] = IMAGE_PATTERN.exec(image) ?? [];
    if (digest !== undefined || (tag !== undefined && tag !== "latest")) return undefined;
    return 'The image behind this name can change at any time. Use a tag other than "latest", or a digest.';
}
