/** The life of SshKeyRotation. Its function does not run. */
import { LogGroup } from "@pulumi/aws/cloudwatch/logGroup";
import { Topic } from "@pulumi/aws/sns/topic";
import { z } from "zod";
import { SshKeyRotation } from "../../../sdk/aws";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { callJson, callQuery } from "../../../tools/services/aws/moto-calls";
import {
    declareGroup,
    declareRole,
    listElements,
    listFunctions,
    listGrants,
    ACCOUNT_CALLS,
} from "../aws/lives/account";
import type { Life } from "../aws/lives/life";

const SECRETS = z.object({ SecretList: z.array(z.object({ ARN: z.string() })) });
const ROTATED = z.object({ RotationRules: z.object({ ScheduleExpression: z.string() }) });

interface Facts {
    readonly schedules: readonly string[];
    readonly readers: readonly string[];
    readonly securityGroups: number;
    readonly alarms: number;
}

export const SSH_KEY_ROTATION: Life<Facts> = {
    component: "SshKeyRotation",
    deployer: {
        names: { component: ["aws-workers"], role: ["master", "late"], trail: ["trail"] },
        otherCalls: [...ACCOUNT_CALLS, /^sns:/, /^logs:(?!\w+MetricFilter).*:trail$/],
    },
    prepare({ aws }) {
        const callSecrets = (action: string, body: object) =>
            callJson(aws.url, "secretsmanager", `secretsmanager.${action}`, body);
        const subnetIds = NETWORK.subnets.map(({ id }) => id);
        const first = { schedules: ["rate(30 days)"], readers: ["master"], securityGroups: 1, alarms: 0 };
        return Promise.resolve({
            declare(version, protection) {
                const [master, group] = [declareRole("master").name, declareGroup("function").id];
                // The name is one that SSM refuses for a document.
                new SshKeyRotation("aws-workers", {
                    user: "ec2-user",
                    vpc: { subnetIds, securityGroupIds: [group] },
                    readers: { master },
                    ...(version === "extended" && {
                        vpc: {
                            subnetIds: [...subnetIds].reverse(),
                            securityGroupIds: [declareGroup("late").id, group],
                        },
                        readers: { late: declareRole("late").name, primary: master },
                        alarms: {
                            topicArn: new Topic("ops").arn,
                            trailLogGroup: new LogGroup("trail", { name: "trail" }).name,
                        },
                        window: "3h",
                        keyOptions: "restrict",
                        logRetentionDays: 30,
                        tags: { team: "platform" },
                    }),
                    ...(version === "updated" && { schedule: "rate(10 days)" }),
                    ...protection,
                });
            },
            async observe() {
                const { SecretList } = SECRETS.parse(await callSecrets("ListSecrets", {}));
                const secrets = await Promise.all(
                    SecretList.map(({ ARN }) => callSecrets("DescribeSecret", { SecretId: ARN })),
                );
                const alarms = await callQuery(aws.url, "monitoring", {
                    Action: "DescribeAlarms",
                    Version: "2010-08-01",
                });
                const [rotator] = await listFunctions(aws);
                return {
                    schedules: secrets.map((each) => ROTATED.parse(each).RotationRules.ScheduleExpression),
                    readers: await listGrants(aws, ["master", "late"]),
                    securityGroups: rotator?.VpcConfig?.SecurityGroupIds.length ?? 0,
                    alarms: listElements(alarms, "AlarmName").length,
                };
            },
            expected: {
                first,
                extended: { ...first, readers: ["late", "master"], securityGroups: 2, alarms: 6 },
                updated: { ...first, schedules: ["rate(10 days)"] },
                destroyed: { schedules: [], readers: [], securityGroups: 0, alarms: 0 },
            },
            deniedCall: "secretsmanager:RotateSecret",
        });
    },
};
