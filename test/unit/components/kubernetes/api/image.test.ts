/** Names of container images. */
import { expect, test } from "@jest/globals";
import { findImageProblem } from "../../../../../components/kubernetes/api/image";

const DIGEST = `sha256:${"0a".repeat(32)}`;

test.each([
    "node",
    "registry.example.org:5000/node",
    "node:22-slim",
    "docker.io/library/node:22.22.0-bookworm-slim",
    `node@${DIGEST}`,
    `registry.example.org:5000/mirror/node:22@${DIGEST}`,
    `node:latest@${DIGEST}`,
])("%s is taken", (image) => {
    expect(findImageProblem(image)).toBeUndefined();
});

test.each(["", "Node:22", "node:", "node@sha256:12", "https://docker.io/node:22", "node:22 "])(
    "%j is no name",
    (image) => {
        expect(findImageProblem(image)).toMatch(/^Invalid image name\. Use a name such as "docker/);
    },
);
