/** Reads what a VaultCluster has put into the AWS mock for its nodes. */
import { z } from "zod";
import { locateServiceSecret } from "../../../../components/vault/vault-cluster/node/service";
import type { AwsMock } from "../../../../tools/services/aws/mock";
import { callJson } from "../../../../tools/services/aws/moto-calls";
import { callIam, listElements } from "../../aws/lives/account";

const groupsSchema = z.object({
    logGroups: z.array(z.object({ logGroupName: z.string(), retentionInDays: z.number() })),
});

export async function listLogGroups({ url }: AwsMock) {
    return groupsSchema.parse(await callJson(url, "logs", "Logs_20140328.DescribeLogGroups", {})).logGroups;
}

export async function readServiceSecret({ url }: AwsMock, tlsSecretArn: string): Promise<string> {
    const SecretId = locateServiceSecret(tlsSecretArn).name;
    const secret = await callJson(url, "secretsmanager", "secretsmanager.GetSecretValue", { SecretId });
    return z.object({ SecretString: z.string() }).parse(secret).SecretString;
}

/** Lists the folders of the bucket "programs" that the role's policies name. */
export async function listReadableFolders(aws: AwsMock, roleArn: string): Promise<string[]> {
    const RoleName = roleArn.split("/").at(-1);
    const names = listElements(await callIam(aws, "ListRolePolicies", { RoleName }), "member");
    const policies = await Promise.all(
        names.map((PolicyName) => callIam(aws, "GetRolePolicy", { RoleName, PolicyName })),
    );
    return [...new Set(decodeURIComponent(policies.join()).match(/(?<=s3:::programs\/)\w+/g))].sort();
}
