/** Which downloads are within egress ranges, for nodes and for drills. */
import { expect, jest, test } from "@jest/globals";
import { findObstacle } from "../../../../components/shared/aws/vpc-egress";
import { locateDownload } from "../../../../components/vault/download-hosts";
import { getPluginEgressWarning } from "../../../../components/vault/vault-backup/jobs/drill";
import { parseRange } from "../../../../provider/shared/ranges";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { backup, DRILL } from "../../../support/vault/snapshot/backup-arguments";
import { useQuietConsole } from "./scripted-providers";
import { declare } from "./vault-backup/declare";

useQuietConsole();

const VPC = "10.0.0.0/16";

test.each([
    ["releases.hashicorp.com", "10.0.0.0/8", "blocked"],
    ["github.com.:443", VPC, "blocked"],
    ["github.com", "203.0.113.0/24", "unknown"],
    ["notgithub.com", VPC, "unknown"],
    ["mirror.example.org", "0.0.0.0/0", "open"],
    ["10.0.0.7", VPC, "open"],
    ["10.1.0.7", VPC, "blocked"],
    ["programs.s3.eu-west-3.amazonaws.com", VPC, "blocked"],
    ["programs.s3.eu-west-3.amazonaws.com", "203.0.113.0/24", "unknown"],
    ["bucket.vpce-1.s3.eu-west-3.vpce.amazonaws.com", VPC, "unknown"],
])("%s within %s is %s", (host, cidr, expected) => {
    const results = locateDownload("url", `https://${host}/bao`)
        .map((destination) =>
            findObstacle([parseRange(cidr)], destination, { cidrs: [VPC], endpoints: { s3: {} } }),
        )
        .map((obstacle) => (obstacle === undefined ? "open" : obstacle.isCertain ? "blocked" : "unknown"));
    expect(results).toEqual([expected]);
});

test("a drill's plugin is within split ranges", () => {
    const url = "https://github.com/plugin";
    expect(getPluginEgressWarning({ egressCidrs: [VPC] }, url)).toContain("drill.egressCidrs");
    expect(getPluginEgressWarning({ egressCidrs: ["0.0.0.0/1", "128.0.0.0/1"] }, url)).toBeUndefined();
});

test("VaultBackup warns of a seal plugin outside the drill's ranges", async () => {
    const sealPlugin = { url: "https://github.com/plugin", sha256: "a1".repeat(32) };
    await declare(
        backup((await tlsFiles()).authorities, { drill: { ...DRILL, egressCidrs: [VPC], sealPlugin } }),
    );
    expect(jest.spyOn(console, "warn").mock.calls.join()).toContain("cannot download drill.sealPlugin.url");
});
