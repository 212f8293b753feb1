/** The remedy for a failed call to AWS names the likely cause first. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "@jest/globals";
import { explainAwsFailure } from "../../../../../provider/shared/https/aws-client";
import { useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const environment = process.env;
afterEach(() => {
    process.env = environment;
});

test("a refused connection is blamed on the network, and a denied call is not", () => {
    const refused = Object.assign(new Error("connect"), { code: "ECONNREFUSED" });
    expect(explainAwsFailure(refused)?.remedy).toMatch(/^Check that this machine can reach AWS/);
    expect(explainAwsFailure(Object.assign(new Error("no"), { name: "AccessDenied" }))).toBeUndefined();
});

test.each([
    ["utf16le", "Save it as UTF-8."],
    ["utf8", undefined],
] as const)("missing credentials beside a file in %s: %s", (encoding, remedy) => {
    const path = join(createFolder(), "credentials");
    writeFileSync(path, "\uFEFF[default]\naws_access_key_id = a\n", encoding);
    process.env = { AWS_SHARED_CREDENTIALS_FILE: path, AWS_CONFIG_FILE: `${path}.none` };
    const error = Object.assign(new Error("none"), { name: "CredentialsProviderError" });
    expect(explainAwsFailure(error)?.remedy).toBe(remedy);
});
