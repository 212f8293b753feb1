/** Reads what the mock's account holds, and declares the resources that programs have beside a component. */
import { SecurityGroup } from "@pulumi/aws/ec2/securityGroup";
import { Role } from "@pulumi/aws/iam/role";
import { z } from "zod";
import type { AwsMock } from "../../../../tools/services/aws/mock";
import { NETWORK } from "../../../../tools/services/aws/mock/network";
import { callJson, callQuery, getPath } from "../../../../tools/services/aws/moto-calls";

export function declareRole(name: string): Role {
    const statement = {
        Effect: "Allow",
        Principal: { Service: "ec2.amazonaws.com" },
        Action: "sts:AssumeRole",
    };
    const assumeRolePolicy = JSON.stringify({ Version: "2012-10-17", Statement: [statement] });
    return new Role(name, { name, assumeRolePolicy });
}

export function declareGroup(name: string): SecurityGroup {
    return new SecurityGroup(name, { name, description: name, vpcId: NETWORK.vpcId });
}

/** The calls for the roles and groups above, which are not a component's. Their inline policies are. */
export const ACCOUNT_CALLS = [
    /^iam:(?!\w+RolePolicy ).*:role\/(master|late)$/,
    /^ec2:(\w+SecurityGroups?|RevokeSecurityGroupEgress) /,
];

/** The contents of all elements of this name, sorted. */
export function listElements(xml: string, name: string): string[] {
    return (xml.match(new RegExp(`(?<=<${name}>).*?(?=</${name}>)`, "gs")) ?? []).sort();
}

export function callIam({ url }: AwsMock, action: string, parameters = {}): Promise<string> {
    return callQuery(url, "iam", { Action: action, Version: "2010-05-08", ...parameters });
}

export async function listRoles(aws: AwsMock): Promise<string[]> {
    return listElements(await callIam(aws, "ListRoles"), "RoleName");
}

/** Those of these roles that exist and have a policy of their own, once for each policy. */
export async function listGrants(aws: AwsMock, roles: readonly string[]): Promise<string[]> {
    const existing = (await listRoles(aws)).filter((role) => roles.includes(role));
    const grants = existing.map(async (role) =>
        listElements(await callIam(aws, "ListRolePolicies", { RoleName: role }), "member").map(() => role),
    );
    return (await Promise.all(grants)).flat();
}

/** Not those that are scheduled for deletion. */
export async function countSigningKeys({ url }: AwsMock): Promise<number> {
    const list = z.object({ Keys: z.array(z.object({ KeyId: z.string() })) });
    const description = z.object({
        KeyMetadata: z.object({ KeyState: z.string(), KeyUsage: z.string().nullish() }),
    });
    const { Keys } = list.parse(await callJson(url, "kms", "TrentService.ListKeys", {}));
    const keys = await Promise.all(Keys.map((key) => callJson(url, "kms", "TrentService.DescribeKey", key)));
    return keys
        .map((key) => description.parse(key).KeyMetadata)
        .filter(({ KeyState, KeyUsage }) => KeyState === "Enabled" && KeyUsage === "SIGN_VERIFY").length;
}

const FUNCTION = z.object({
    FunctionName: z.string(),
    Environment: z.object({ Variables: z.record(z.string(), z.string()) }),
    VpcConfig: z.object({ SecurityGroupIds: z.array(z.string()) }).nullish(),
});

export async function listFunctions({ url }: AwsMock): Promise<z.infer<typeof FUNCTION>[]> {
    const answer: unknown = JSON.parse(await getPath(url, "lambda", "/2015-03-31/functions"));
    return z.object({ Functions: z.array(FUNCTION) }).parse(answer).Functions;
}
