/** The life of HsmCluster, from its certificate request to an active cluster with a key store. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { HsmCluster } from "../../../sdk/cloudhsm";
import { errorResponse } from "../../../tools/services/aws/mock/calls";
import { createCloudHsm } from "../../../tools/services/aws/mock/cloudhsm";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { callJson, callQuery } from "../../../tools/services/aws/moto-calls";
import { hsmRequest } from "./hsm-control-plane";
import { declareGroup, listElements, ACCOUNT_CALLS } from "../aws/lives/account";
import { setEnvironment } from "../shared/environment";
import type { Life } from "../aws/lives/life";

const CLUSTERS = z.object({
    Clusters: z.array(z.object({ Hsms: z.array(z.object({ HsmId: z.string() })) })),
});
const STORES = z.object({ CustomKeyStores: z.array(z.object({ CustomKeyStoreName: z.string() })) });

interface Facts {
    /** The mock numbers them as they are created. */
    readonly hsms: readonly string[];
    readonly keyStores: readonly string[];
    readonly clientRules: number;
}

function signRequest(directory: string, request: string): { cluster: string; authority: string } {
    const openssl = (command: string, input = ""): string =>
        execFileSync("openssl", command.split(" "), {
            cwd: directory,
            input,
            encoding: "utf8",
            stdio: "pipe",
        });
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=Authority -days 3700 -keyout ca.key -out ca.crt");
    return {
        cluster: openssl("x509 -req -days 3652 -CA ca.crt -CAkey ca.key -set_serial 1", request),
        authority: openssl("x509 -in ca.crt"),
    };
}

export const HSM_CLUSTER: Life<Facts> = {
    component: "HsmCluster",
    deployer: { names: {}, otherCalls: ACCOUNT_CALLS },
    lockout: "another security group for its only client",
    ownCase: "does not report success for a password that KMS has not accepted",
    prepare({ aws, directory, onEnd }) {
        // The program runs in this process, and asks AWS for the HSMs itself.
        onEnd(setEnvironment(aws.environment));
        const request = hsmRequest(directory);
        const signed = signRequest(directory, request);
        const service = createCloudHsm(aws.url, request);
        aws.use(service.handlers);
        const subnetIds = NETWORK.subnets.slice(0, 2).map(({ id }) => id);
        const first = { hsms: ["1", "2"], keyStores: ["keys"], clientRules: 1 };
        let password = "purplemonkey53";
        return Promise.resolve({
            async bootstrap(stack) {
                const program = () => {
                    new HsmCluster("hsm", { subnetIds });
                    return Promise.resolve();
                };
                await stack.up({ program, outputs: false });
                service.activate(signed.cluster);
            },
            declare(version, protection) {
                const runner = declareGroup("runner").id;
                new HsmCluster("hsm", {
                    subnetIds,
                    signed,
                    activated: true,
                    clientSecurityGroupIds: { runner },
                    customKeyStore: {
                        name: version === "updated" ? "renamed" : "keys",
                        password: pulumi.secret(password),
                    },
                    ...(version === "extended" && {
                        subnetIds: [...subnetIds].reverse(),
                        clientSecurityGroupIds: { late: declareGroup("late").id, builder: runner },
                        hsmCount: 3,
                        backupRetentionDays: 30,
                        tags: { team: "platform" },
                    }),
                    ...protection,
                });
            },
            declareLockout() {
                declareGroup("runner");
                new HsmCluster("hsm", {
                    subnetIds,
                    signed,
                    activated: true,
                    clientSecurityGroupIds: { runner: "sg-0d" },
                    customKeyStore: { name: "keys", password: pulumi.secret(password) },
                });
            },
            async observe() {
                const [clusters, stores, groups] = await Promise.all([
                    callJson(aws.url, "cloudhsm", "BaldrApiService.DescribeClusters", {}),
                    callJson(aws.url, "kms", "TrentService.DescribeCustomKeyStores", {}),
                    callQuery(aws.url, "ec2", {
                        Action: "DescribeSecurityGroupRules",
                        Version: "2016-11-15",
                    }),
                ]);
                const hsms = CLUSTERS.parse(clusters).Clusters.flatMap(({ Hsms }) => Hsms);
                return {
                    hsms: hsms.map(({ HsmId }) => HsmId.slice(-1)),
                    keyStores: STORES.parse(stores).CustomKeyStores.map((each) => each.CustomKeyStoreName),
                    clientRules: listElements(groups, "fromPort").filter((port) => port === "2223").length,
                };
            },
            expected: {
                first,
                extended: { ...first, hsms: ["1", "2", "3"], clientRules: 2 },
                updated: { ...first, keyStores: ["renamed"] },
                destroyed: { hsms: [], keyStores: [], clientRules: 0 },
            },
            deniedCall: "kms:UpdateCustomKeyStore",
            async runOwnCase(deploy, stack) {
                const allow = aws.use({
                    "kms:UpdateCustomKeyStore": (call) =>
                        errorResponse(call, "CustomKeyStoreInvalidStateException", "It is connected."),
                });
                password = "greenmonkey54";
                await assert.rejects(deploy().finally(allow), /It is connected/);
                await assert.rejects(deploy(true), /should have given this password to KMS/);
                for (password of ["purplemonkey53", "greenmonkey54"]) await deploy(true);
                assert.doesNotMatch(
                    JSON.stringify(await stack.exportState({ showSecrets: false })),
                    /monkey5/,
                );
            },
        });
    },
};
