/** What a drill's flags and environment come to. */
import { expect, test } from "@jest/globals";
import { isIsolated, resolveSealPlugin } from "../../../../../../cli/vault/snapshot/drill/settings";
import { parseSealFile } from "../../../../../../cli/vault/snapshot/drill/seal-block";
import { snapshotCommand } from "../../../../../../cli/vault/snapshot/command";
import type { DrillFlags } from "../../../../../../cli/vault/snapshot/settings";

const flags: DrillFlags = {
    bucket: "b",
    cluster: "main",
    prefix: "",
    server: "/bao",
    sealFile: "/seal.hcl",
    roleIdFile: "/role",
    secretIdFile: "/secret",
};

test.each<readonly [isolated: true | undefined, said: string | undefined, expected: boolean]>([
    [undefined, undefined, false],
    [undefined, "", false],
    [undefined, "false", false],
    [undefined, "true", true],
    [true, undefined, true],
    [true, "false", true],
])("--isolated %p and %p in the environment: %p", (isolated, said, expected) => {
    const environment = { PORTCULLIS_SNAPSHOT_ISOLATED: said };
    expect(isIsolated(isolated === undefined ? flags : { ...flags, isolated }, environment)).toBe(expected);
});

test.each(["1", "yes", "TRUE", "0"])("%p is no promise, and is refused", (said) => {
    expect(() => isIsolated(flags, { PORTCULLIS_SNAPSHOT_ISOLATED: said })).toThrow(
        expect.objectContaining({ code: "InvalidConfiguration", property: "PORTCULLIS_SNAPSHOT_ISOLATED" }),
    );
});

test("each of its flags has its variable", () => {
    const drill = snapshotCommand().commands.find((command) => command.name() === "drill");
    const variables = drill?.options.map(({ long, envVar, mandatory }) => [long, envVar, mandatory]);
    expect(variables?.sort()).toEqual(
        [
            ["--bucket", "PORTCULLIS_SNAPSHOT_BUCKET", true],
            ["--cluster", "PORTCULLIS_SNAPSHOT_CLUSTER", true],
            ["--prefix", "PORTCULLIS_SNAPSHOT_PREFIX", false],
            ["--region", "PORTCULLIS_SNAPSHOT_REGION", false],
            ["--s3-endpoint", "PORTCULLIS_SNAPSHOT_S3_ENDPOINT", false],
            ["--saved-by", "PORTCULLIS_SNAPSHOT_SAVED_BY", false],
            ["--json", undefined, false],
            ["--push-metrics", "PORTCULLIS_SNAPSHOT_PUSH_METRICS", false],
            ["--server", "PORTCULLIS_SNAPSHOT_SERVER", true],
            ["--seal-file", "PORTCULLIS_SNAPSHOT_SEAL_FILE", true],
            ["--seal-plugin", "PORTCULLIS_SNAPSHOT_SEAL_PLUGIN", false],
            ["--seal-plugin-sha256", "PORTCULLIS_SNAPSHOT_SEAL_PLUGIN_SHA256", false],
            ["--role-id-file", "PORTCULLIS_SNAPSHOT_ROLE_ID_FILE", false],
            ["--secret-id-file", "PORTCULLIS_SNAPSHOT_SECRET_ID_FILE", false],
            ["--jwt-file", "PORTCULLIS_SNAPSHOT_JWT_FILE", false],
            ["--jwt-role", "PORTCULLIS_SNAPSHOT_JWT_ROLE", false],
            ["--auth-mount", "PORTCULLIS_SNAPSHOT_AUTH_MOUNT", false],
            ["--work-dir", "PORTCULLIS_SNAPSHOT_WORK_DIR", false],
            ["--isolated", undefined, false],
        ].sort(),
    );
});

const sha256 = "ab".repeat(32);
const BLOCK = `plugin "kms" "awskms" {\r\n command = "kms-aws"\r\n sha256sum = "${sha256.toUpperCase()}"\r\n}`;
const pluginWith = (text: string, more: Partial<DrillFlags>) =>
    resolveSealPlugin(
        { ...flags, sealFile: "/etc/seal.hcl", ...more },
        parseSealFile(`seal "awskms" {}\n${text}`),
    );

test.each<readonly [string, string, Partial<DrillFlags>, object | undefined]>([
    ["nothing", "", {}, undefined],
    ["its block and directory", `${BLOCK}\nplugin_directory = "/lib"`, {}, { path: "/lib/kms-aws", sha256 }],
    ["its block alone", BLOCK, {}, { path: "/etc/kms-aws", sha256 }],
    ["its block, and a file in another place", BLOCK, { sealPlugin: "here" }, { path: "here", sha256 }],
    [
        "flags",
        "",
        { sealPlugin: "https://x.test/p", sealPluginSha256: sha256 },
        { url: "https://x.test/p", sha256 },
    ],
])("the seal's plugin is given by %s", (_what, text, more, expected) => {
    expect(pluginWith(text, more)).toEqual(expected);
});

test.each<readonly [string, string, Partial<DrillFlags>, string]>([
    ["without a digest", "", { sealPlugin: "here" }, "--seal-plugin-sha256"],
    ["over plain HTTP", BLOCK, { sealPlugin: "http://x.test/p" }, "--seal-plugin"],
    ["as an image", BLOCK.replace("command", "image"), {}, "--seal-plugin"],
])("a plugin %s is refused", (_what, text, more, property) => {
    expect(() => pluginWith(text, more)).toThrow(expect.objectContaining({ property }));
});
