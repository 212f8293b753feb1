/** Names of container images: which say what will run. */
import { expect, test } from "@jest/globals";
import { findImageProblem, findImageWarning } from "../../../../../components/kubernetes/api/image";

const DIGEST = `sha256:${"0a".repeat(32)}`;

test.each([
    "node:22-slim",
    "docker.io/library/node:22.22.0-bookworm-slim",
    `node@${DIGEST}`,
    `registry.example.org:5000/mirror/node:22@${DIGEST}`,
    `node:latest@${DIGEST}`,
])("%s is taken", (image) => {
    expect(findImageProblem(image)).toBeUndefined();
    expect(findImageWarning(image)).toBeUndefined();
});

test.each(["node", "node:latest", "registry.example.org:5000/node"])("%s says nothing for sure", (image) => {
    expect(findImageProblem(image)).toBeUndefined();
    expect(findImageWarning(image)).toBe(
        'The image behind this name can change at any time. Use a tag other than "latest", or a digest.',
    );
});

test.each(["", "Node:22", "node:", "node@sha256:12", "https://docker.io/node:22", "node:22 "])(
    "%j is no name",
    (image) => {
        expect(findImageProblem(image)).toMatch(/^Invalid image name\. Use a name such as "docker/);
    },
);
