/** The life of SshCertificates with authorities in KMS. Its functions do not run. */
import { z } from "zod";
import { SETTINGS_VARIABLE } from "../../../workloads/ssh/certificates/settings";
import { SshCertificates } from "../../../sdk/aws";
import { parseBody } from "../../../tools/services/aws/mock/calls";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import {
    countSigningKeys,
    declareGroup,
    declareRole,
    listFunctions,
    listGrants,
    ACCOUNT_CALLS,
} from "../aws/lives/account";
import type { Life } from "../aws/lives/life";

const EVENT = z.object({ authorities: z.array(z.string()), tf: z.object({ action: z.string() }) });
const SETTINGS = z.object({ authorities: z.array(z.object({ name: z.string() })) });

interface Facts {
    /** The authorities in the signer's settings. */
    readonly signing: readonly string[];
    /** How many the workers' function was last asked to make them trust. */
    readonly trusted: number;
    readonly keys: number;
    readonly callers: readonly string[];
    readonly isInVpc: boolean;
}

export const SSH_CERTIFICATES: Life<Facts> = {
    component: "SshCertificates",
    deployer: { names: { component: ["cluster"], role: ["master", "late"] }, otherCalls: ACCOUNT_CALLS },
    lockout: "another principal",
    replaceable: ["aws:lambda/invocation:Invocation"],
    prepare({ aws }) {
        let trusted = 0;
        aws.use({
            "lambda:POST"(call, next) {
                if (call.path.includes("/invocations")) {
                    const { authorities, tf } = parseBody(call, EVENT);
                    trusted = tf.action === "delete" ? 0 : authorities.length;
                }
                return next();
            },
        });
        const first = { signing: ["2025", "2026"], trusted: 2, keys: 2, callers: ["master"], isInVpc: false };
        return Promise.resolve({
            declare(version, protection) {
                const master = declareRole("master").name;
                new SshCertificates("cluster", {
                    authorities: version === "updated" ? ["2026"] : ["2025", "2026"],
                    principals: ["ec2-user", "backup", "deploy"],
                    callers: { master },
                    ...(version === "extended"
                        ? {
                              principals: ["ec2-user", "deploy", "backup"],
                              callers: { late: declareRole("late").name, primary: master },
                              vpc: {
                                  subnetIds: NETWORK.subnets.map(({ id }) => id),
                                  securityGroupIds: [declareGroup("late").id],
                              },
                              validity: "10m",
                              sourceAddresses: [NETWORK.cidr],
                              tags: { team: "platform" },
                          }
                        : { address: "public" }),
                    ...protection,
                });
            },
            declareLockout() {
                new SshCertificates("cluster", {
                    authorities: first.signing,
                    principals: ["admin"],
                    callers: { master: declareRole("master").name },
                    address: "public",
                });
            },
            async observe() {
                const functions = await listFunctions(aws);
                const signer = functions.find(({ FunctionName }) => FunctionName.includes("signer"));
                const text = signer?.Environment.Variables[SETTINGS_VARIABLE];
                const signing = text === undefined ? [] : SETTINGS.parse(JSON.parse(text)).authorities;
                return {
                    signing: signing.map(({ name }) => name),
                    trusted,
                    keys: await countSigningKeys(aws),
                    callers: await listGrants(aws, ["master", "late"]),
                    isInVpc: functions.some(({ VpcConfig }) => VpcConfig?.SecurityGroupIds.length === 1),
                };
            },
            expected: {
                first,
                extended: { ...first, callers: ["late", "master"], isInVpc: true },
                updated: { ...first, signing: ["2026"], trusted: 1, keys: 1 },
                destroyed: { signing: [], trusted: 0, keys: 0, callers: [], isInVpc: false },
            },
            // The call of the workers' function, without which no authority may go.
            deniedCall: "lambda:POST",
        });
    },
};
