/** `portcullis status --live` on the emulators of OUTSCALE and CloudHSM. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { connectHsm } from "../../../provider/cloudhsm/connect";
import { quorumPolicy } from "../../../provider/cloudhsm/quorum-policy";
import { Declarations } from "../../../provider/engine/declarations";
import { toExportedState } from "../../../provider/engine/state/exported-state";
import { createOutscaleApi } from "../../../provider/outscale/api/client";
import { hsmCluster, hsmGround, PASSWORD, type HsmCluster } from "../../support/cloudhsm/hsm-cluster";
import { CLUSTER_ID } from "../../support/cloudhsm/hsm-world";
import { accountProgram, certificatesOf, OFFICE } from "../../support/outscale/account-program";
import { openDeployment, OPENING } from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";
import { assertFinding, runChecks } from "../../support/status/findings";

const toEnvironment = ({ accessKey, secretKey, endpoint, caFile }: RunningEmulator) => ({
    OSC_ACCESS_KEY: accessKey,
    OSC_SECRET_KEY: secretKey,
    OSC_ENDPOINT_API: endpoint,
    OSC_CA_FILE: caFile,
});

describe("the live status of emulated services", function () {
    this.timeout(OPENING);

    it("compares an OUTSCALE account's rules with the export of a real stack", async () => {
        const deployment = await openDeployment({ program: accountProgram() });
        const other = await startOutscaleEmulator();
        try {
            const { stack, emulator, home } = deployment;
            const { certificatePem = "", privateKeyPem = "" } =
                certificatesOf(await stack.up()).operator ?? {};
            const exported = await stack.exportState();
            const { resources } = toExportedState(exported, "state");
            const environment = {
                ...toEnvironment(emulator),
                OSC_X509_CLIENT_CERT_B64: btoa(certificatePem),
                OSC_X509_CLIENT_KEY_B64: btoa(privateKeyPem),
            };
            assertFinding(await runChecks(resources, environment), "account drift", "ok");
            assertFinding(
                await runChecks(resources, toEnvironment(emulator)),
                "account drift",
                "unknown",
                /401/,
            );
            assertFinding(
                await runChecks(resources, toEnvironment(other)),
                "account drift",
                "unknown",
                /stack's account/,
            );

            const { endpoint, accessKey, secretKey, region } = emulator;
            const caPem = readFileSync(emulator.caFile, "utf8");
            const certificate = { certificatePem, privateKeyPem };
            const api = createOutscaleApi({ endpoint, accessKey, secretKey, region, caPem, certificate });
            const { ApiAccessRules } = await api.call("ReadApiAccessRules", {});
            const backup = ApiAccessRules.find(({ IpRanges }) =>
                IpRanges.some((range) => range.startsWith(OFFICE)),
            );
            await api.call("DeleteApiAccessRule", { ApiAccessRuleId: backup?.ApiAccessRuleId ?? "" });
            await api.call("CreateApiAccessRule", { IpRanges: ["192.0.2.0/24"] });
            const options = { directory: home, environment, input: JSON.stringify(exported) };
            const { code, out, err } = await runPortcullis(
                ["status", "--state", "-", "--live", "--json"],
                options,
            );
            assert.equal(code, 20, err);
            assert.match(out, /\(198\.51\.100\.7\/32\) was deleted\./);
            assert.match(out, /\(192\.0\.2\.0\/24\) is not in the program\./);
        } finally {
            await Promise.all([deployment.close(), other.stop()]);
        }
    });

    it("compares a CloudHSM cluster's approvers with the policy, without a password", async function () {
        foundOrSkip(this, hsmGround);
        const admins = ["admin", "alice", "bob"];
        const [cluster, other] = [hsmCluster({ admins }), hsmCluster({ admins })];
        const writeSettings = ({ folder, command }: HsmCluster, login: object = {}) => {
            const path = join(folder, "settings.json");
            writeFileSync(path, JSON.stringify({ command, ...login }), { mode: 0o600 });
            return { PORTCULLIS_CLOUDHSM: path };
        };
        try {
            const approvers = Object.entries(cluster.approvers).map(([username, { publicKey }]) => ({
                username,
                quorumKey: publicKey,
            }));
            const client = connectHsm(
                () => undefined,
                writeSettings(cluster, { username: "admin", password: PASSWORD }),
            );
            const { state } = await quorumPolicy.create(
                { cluster: CLUSTER_ID, approvers, approvals: { user: 2, quorum: 2 } },
                {
                    client,
                    now: () => new Date(),
                    declared: new Declarations(),
                    sleep: () => Promise.resolve(),
                },
            );
            const check = (target: HsmCluster, changes: object = {}) => {
                const type = "portcullis:cloudhsm:QuorumPolicy";
                const resource = {
                    urn: "",
                    type,
                    name: "quorum",
                    outputs: { ...state, ...changes },
                    isPendingDelete: false,
                };
                return runChecks([resource], writeSettings(target));
            };
            assertFinding(await check(cluster), "quorum drift", "ok");
            assertFinding(
                await check(other),
                "quorum drift",
                "unknown",
                /not the HSMs that this stack knows/,
            );
            const declared = {
                approvers: approvers.map((approver) => ({
                    ...approver,
                    username: approver.username.replace("bob", "carol"),
                })),
                approvals: { user: 2, quorum: 3 },
            };
            const differences = [
                /carol is not an administrator/,
                /bob can approve, but is not/,
                /quorum is 2 instead of 3/,
            ];
            assertFinding(await check(cluster, declared), "quorum drift", "attention", ...differences);
        } finally {
            cluster.remove();
            other.remove();
        }
    });
});
