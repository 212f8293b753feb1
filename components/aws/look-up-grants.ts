/** Looks up the objects of a gate's grants in AWS, with the provider's functions. */
import { memoize } from "../../provider/shared/memo";
import { shellQuote } from "../../provider/shared/text/shell-quote";
import { isSameObject, type FoundGrant, type GrantKind, type Service } from "../shared/grants/services";
import { ignoreNotFound } from "../shared/aws/adoption";
import { createAwsLoader, isAwsVersionAtLeast } from "../shared/pulumi/aws";

const COMPONENT = "This component";
const aws = createAwsLoader(COMPONENT);
const RULE_NAMING = "securityGroupId ipProtocol fromPort toPort cidrIpv4 referencedSecurityGroupId".split(
    " ",
);
/** What Pulumi appends to a resource's name for its object's. */
const RANDOM_END = /-?[\da-f]{7}$/;

export const lookUpInAws: Service = (opts) => {
    const findRole = memoize((name) => ignoreNotFound(aws("iam/getRole").getRole({ name }, opts)));

    /** A role that is gone has no policies. */
    const listOfRole = (list: (roleName: string) => Promise<readonly string[] | undefined>) =>
        memoize(async (roleName) => {
            const role = await findRole(roleName);
            if (role === undefined) return [];
            // Before 7.25, @pulumi/aws has no functions that list a role's policies.
            return role.assumeRolePolicy && isAwsVersionAtLeast(25, COMPONENT)
                ? ((await list(roleName)) ?? [])
                : undefined;
        });
    const listInline = listOfRole(
        async (roleName) =>
            (await aws("iam/getRolePolicies").getRolePolicies({ roleName }, opts)).policyNames,
    );
    const listAttached = listOfRole(async (roleName) => {
        const found = await aws("iam/getRolePolicyAttachments").getRolePolicyAttachments({ roleName }, opts);
        return asPartial(found).attachedPolicies?.map(({ policyArn }) => policyArn);
    });

    const listRules = memoize(async (group) => {
        const query = { filters: [{ name: "group-id", values: [group] }] };
        const found = await aws("vpc/getSecurityGroupRules").getSecurityGroupRules(query, opts);
        const { id, ids = [] } = asPartial(found);
        const read = (securityGroupRuleId: string) =>
            aws("vpc/getSecurityGroupRule").getSecurityGroupRule({ securityGroupRuleId }, opts);
        return id === undefined && ids.length === 0 ? undefined : Promise.all(ids.map(read));
    });
    const describeRule = (direction: "ingress" | "egress"): GrantKind => ({
        naming: RULE_NAMING,
        isUnique: true,
        async find(values) {
            const group = String(values.securityGroupId);
            // A rule for every protocol has no ports, and the function gives -1 for them.
            const naming = RULE_NAMING.filter((key) => values[key] !== undefined);
            return (await listRules(group))
                ?.filter((rule) => rule.isEgress === (direction === "egress"))
                .filter((rule) => rule.id === values.id || isSameObject({ naming }, { ...rule }, values))
                .map((rule) => ({
                    properties: { ...rule },
                    remove: formatCommand(`ec2 revoke-security-group-${direction}`, {
                        region: rule.region,
                        "group-id": group,
                        "security-group-rule-ids": rule.id,
                    }),
                }));
        },
    });

    return {
        "aws:iam/role:Role": {
            naming: ["name"],
            isUnique: true,
            async find({ name }) {
                if (typeof name !== "string") return undefined;
                return toFound(await findRole(name), formatCommand("iam delete-role", { "role-name": name }));
            },
        },
        "aws:iam/rolePolicy:RolePolicy": {
            naming: ["role", "name"],
            find: async ({ role, name }, child) =>
                (await listInline(String(role)))
                    ?.filter((each) =>
                        name === undefined ? each.replace(RANDOM_END, "") === child : each === name,
                    )
                    .map((each) => ({
                        properties: { role, name: each },
                        remove: formatCommand("iam delete-role-policy", {
                            "role-name": role,
                            "policy-name": each,
                        }),
                    })),
        },
        "aws:iam/rolePolicyAttachment:RolePolicyAttachment": {
            naming: ["role", "policyArn"],
            find: async ({ role, policyArn }) =>
                (await listAttached(String(role)))
                    ?.filter((each) => each === policyArn)
                    .map(() => ({
                        properties: { role, policyArn },
                        remove: formatCommand("iam detach-role-policy", {
                            "role-name": role,
                            "policy-arn": policyArn,
                        }),
                    })),
        },
        "aws:iam/openIdConnectProvider:OpenIdConnectProvider": {
            naming: ["url"],
            find: ({ arn }) =>
                ignoreNotFound(
                    aws("iam/getOpenIdConnectProvider").getOpenIdConnectProvider({ arn: String(arn) }, opts),
                ).then(toFound),
        },
        "aws:iam/samlProvider:SamlProvider": {
            naming: ["name"],
            find: ({ arn }) =>
                ignoreNotFound(aws("iam/getSamlProvider").getSamlProvider({ arn: String(arn) }, opts)).then(
                    toFound,
                ),
        },
        "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": describeRule("ingress"),
        "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": describeRule("egress"),
    };
};

/** The provider leaves out what is empty, whatever its types say. */
function asPartial<Answer>(answer: Answer): Partial<Answer> {
    return answer;
}

/** A preview gets an empty answer while it lacks the provider's settings. */
function toFound(
    answer: { readonly arn: string } | undefined,
    remove = "",
): readonly FoundGrant[] | undefined {
    if (answer === undefined) return [];
    // The provider leaves out what has no value.
    return answer.arn ? [{ properties: { permissionsBoundary: undefined, ...answer }, remove }] : undefined;
}

function formatCommand(command: string, flags: Readonly<Record<string, unknown>>): string {
    const words = Object.entries(flags).map(([flag, value]) => `--${flag} ${shellQuote(String(value))}`);
    return `aws ${command} ${words.join(" ")}`;
}
