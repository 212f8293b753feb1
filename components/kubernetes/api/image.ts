/** Checks that a container image name is valid. */

/** Matches `[registry/]repository[:tag][@digest]`. */
const IMAGE_PATTERN =
    /^(?:[a-z0-9]+(?:[.-][a-z0-9]+)*(?::[0-9]{1,5})?\/)?[a-z0-9]+(?:(?:\.|_|__|-+|\/)[a-z0-9]+)*(?::([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(@sha256:[0-9a-f]{64})?$/;

export function findImageProblem(image: string): string | undefined {
    if (IMAGE_PATTERN.test(image)) return undefined;
    return 'Invalid image name. Use a name such as "docker.io/library/node:26.15.1-trixie-slim", followed by "@sha256:…" to pin it.';
}
