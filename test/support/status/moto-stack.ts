/** Deploys a program on the simulated engine, and creates in moto those of its resources that the live checks read. */
import assert from "node:assert/strict";
import { z } from "zod";
import { toExportedState, type ExportedResource } from "../../../provider/engine/state/exported-state";
import type { Moto } from "../../../tools/services/aws/moto";
import { REGION } from "../../../tools/services/aws/moto-calls";
import { readJobSetting } from "../../../workloads/vault/snapshot-jobs/job-settings";
import { callAws } from "../../oracles/aws/boto";
import { simulate } from "../shared/ordinary/simulate";
import { buildManifest } from "../vault/snapshot/manifests";

/** Calls the AWS SDK for Python, and returns the answer. */
export type CallAws = (service: string, operation: string, parameters: object) => Promise<unknown>;

export function connectToMoto({ python }: Moto, url: string): CallAws {
    return async (service, operation, parameters) => {
        const credentials = { accessKeyId: "test", secretAccessKey: "test" };
        const [result] = await callAws(python, url, credentials, [
            { service, operation, parameters: { ...parameters } },
        ]);
        assert.equal(result?.code, "ok", operation);
        return result.answer;
    };
}

type Outputs = Readonly<Record<string, unknown>>;
/** Creates a resource. Returns the ids and ARNs that moto chose, by the output that they replace. */
type Create = (outputs: Outputs, call: CallAws) => Promise<unknown>;

const pick = (answer: unknown, ...path: string[]): string =>
    z
        .string()
        .parse(path.reduce((value, key) => z.record(z.string(), z.unknown()).parse(value)[key], answer));

async function createGroup(name: unknown, call: CallAws): Promise<string> {
    const group = { GroupName: name, Description: "test" };
    const GroupId = pick(await call("ec2", "create_security_group", group), "GroupId");
    // As Pulumi's provider does.
    const IpPermissions = [{ IpProtocol: "-1", IpRanges: [{ CidrIp: "0.0.0.0/0" }] }];
    await call("ec2", "revoke_security_group_egress", { GroupId, IpPermissions });
    return GroupId;
}

export function toPermission({ fromPort, toPort, cidrIpv4, referencedSecurityGroupId }: Outputs): object {
    const peer =
        cidrIpv4 === undefined
            ? { UserIdGroupPairs: [{ GroupId: referencedSecurityGroupId }] }
            : { IpRanges: [{ CidrIp: cidrIpv4 }] };
    return { IpPermissions: [{ IpProtocol: "tcp", FromPort: fromPort, ToPort: toPort, ...peer }] };
}

/** In place of the component's: moto ignores the conditions of a denial, and would refuse every write. */
const BUCKET_POLICY = JSON.stringify({
    Statement: [{ Effect: "Deny", Principal: "*", Action: "s3:DeleteBucket", Resource: "*" }],
});

/** In the order of creation. */
const CREATORS: Readonly<Record<string, Create>> = {
    SecurityGroup: async ({ id }, call) => ({ id: await createGroup(id, call) }),
    Cluster: async ({ id, hsmType, subnetIds }, call) => {
        // CloudHSM creates the group, with a rule between the HSMs.
        const GroupId = await createGroup(id, call);
        const rule = toPermission({ fromPort: 2223, toPort: 2225, referencedSecurityGroupId: GroupId });
        await call("ec2", "authorize_security_group_ingress", { GroupId, ...rule });
        const cluster = await call("cloudhsmv2", "create_cluster", {
            HsmType: hsmType,
            SubnetIds: subnetIds,
        });
        return { securityGroupId: GroupId, clusterId: pick(cluster, "Cluster", "ClusterId") };
    },
    SecurityGroupIngressRule: (rule, call) =>
        call("ec2", "authorize_security_group_ingress", {
            GroupId: rule.securityGroupId,
            ...toPermission(rule),
        }),
    SecurityGroupEgressRule: (rule, call) =>
        call("ec2", "authorize_security_group_egress", {
            GroupId: rule.securityGroupId,
            ...toPermission(rule),
        }),
    Key: async ({ policy }, call) => ({
        arn: pick(await call("kms", "create_key", { Policy: policy }), "KeyMetadata", "Arn"),
    }),
    Secret: async ({ name }, call) => ({
        arn: pick(await call("secretsmanager", "create_secret", { Name: name }), "ARN"),
    }),
    SamlProvider: ({ name, samlMetadataDocument }, call) =>
        call("iam", "create_saml_provider", { Name: name, SAMLMetadataDocument: samlMetadataDocument }),
    OpenIdConnectProvider: ({ url, clientIdLists }, call) =>
        call("iam", "create_open_id_connect_provider", {
            Url: `https://${String(url).replace("https://", "")}`,
            ClientIDList: clientIdLists,
            ThumbprintList: [],
        }),
    Role: ({ name, assumeRolePolicy, maxSessionDuration }, call) =>
        call("iam", "create_role", {
            RoleName: name,
            AssumeRolePolicyDocument: assumeRolePolicy,
            MaxSessionDuration: maxSessionDuration,
        }),
    // AWS's own policies take moto seconds to load, so a program attaches each of its policies once.
    RolePolicyAttachment: async ({ role, policyArn }, call) => {
        if (!String(policyArn).includes(":123456789012:")) return {};
        const Statement = [{ Effect: "Allow", Action: "s3:ListBucket", Resource: "*" }];
        const PolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement });
        await call("iam", "create_policy", { PolicyName: String(policyArn).split("/")[1], PolicyDocument });
        return call("iam", "attach_role_policy", { RoleName: role, PolicyArn: policyArn });
    },
    Function: async ({ arn, role }, call) => ({
        arn: pick(
            await call("lambda", "create_function", {
                FunctionName: String(arn).split(":").at(-1),
                Role: role,
                Runtime: "nodejs22.x",
                Handler: "index.handler",
                Code: { ZipFile: "" },
            }),
            "FunctionArn",
        ),
    }),
    Permission: (permission, call) =>
        call("lambda", "add_permission", {
            FunctionName: String(permission.function).split(":").at(-1),
            StatementId: permission.statementId,
            Action: permission.action,
            Principal: permission.principal,
            SourceArn: permission.sourceArn,
            SourceAccount: permission.sourceAccount,
        }),
    RolePolicy: ({ role, name, policy }, call) =>
        call("iam", "put_role_policy", { RoleName: role, PolicyName: name, PolicyDocument: policy }),
    Table: ({ name }, call) =>
        call("dynamodb", "create_table", {
            TableName: name,
            AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
            KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
            BillingMode: "PAY_PER_REQUEST",
        }),
    Bucket: ({ bucket }, call) =>
        call("s3", "create_bucket", {
            Bucket: bucket,
            CreateBucketConfiguration: { LocationConstraint: REGION },
        }),
    BucketPolicy: ({ bucket, policy }, call) =>
        call("s3", "put_bucket_policy", { Bucket: bucket, Policy: policy }),
};

/** Returns the resources as `pulumi stack export` has them, with moto's ids. */
export async function deployToMoto(program: () => void, call: CallAws): Promise<readonly ExportedResource[]> {
    const { state, refusal, errors } = await simulate(new Map(), program);
    assert.deepEqual([refusal, errors], [undefined, []]);
    // moto has no HSMs.
    const stored = [...state.values()].filter(({ type }) => !type.endsWith(":Hsm"));
    const findParent = (urn: string, name: string) =>
        stored.findLast((other) => urn.includes(`${other.type}$`) && name.startsWith(`${other.name}-`));
    let json = JSON.stringify(
        stored.map(({ urn, type, name, id, inputs, outputs, isComponent }) => {
            return {
                urn,
                type,
                custom: !isComponent,
                parent: findParent(urn, name)?.urn,
                id,
                inputs,
                outputs: {
                    id,
                    ...(type.endsWith(":Permission") && { statementId: name }),
                    ...outputs,
                    ...(type.endsWith(":BucketPolicy") && { policy: BUCKET_POLICY }),
                },
            };
        }),
    );
    const parse = () =>
        toExportedState({ deployment: { resources: JSON.parse(json) as unknown } }, "state").resources;
    for (const [kind, create] of Object.entries(CREATORS)) {
        for (const { outputs } of parse().filter(
            ({ type }) => type.startsWith("aws:") && type.endsWith(`:${kind}`),
        )) {
            const created = z.record(z.string(), z.unknown()).parse(await create(outputs, call));
            for (const name of ["id", "arn", "securityGroupId", "clusterId"]) {
                const value = created[name];
                if (typeof value === "string") json = json.replaceAll(String(outputs[name]), value);
            }
        }
    }
    return parse();
}

/** Puts an archive of one byte and its manifest into a bucket, with the names that the stack's save job gives. */
export async function putSnapshot(
    call: CallAws,
    Bucket: string,
    stack: readonly ExportedResource[],
    savedAt: Date,
) {
    const read = (setting: string) =>
        z.string().parse(stack.flatMap(({ outputs }) => readJobSetting(outputs.spec, setting) ?? [])[0]);
    const [folder, savedBy] = [read("CLUSTER"), read("SAVED_BY")];
    const manifest = { ...buildManifest(folder, savedAt, 7), savedBy, nodes: ["1@vault"] };
    const Key = `${folder}/${manifest.id}.snap`;
    await call("s3", "put_object", { Bucket, Key, Body: "x" });
    await call("s3", "put_object", { Bucket, Key: `${Key}.json`, Body: JSON.stringify(manifest) });
    return manifest;
}
