/** Defines the IAM, EKS pod identity and Organizations resource types of the fake `aws` plugin that tests use. */
import { UNKNOWN } from "../values";
import type { ResourceType } from "./resource-type";
import { formatArn, deriveHex, resolveName, resolveRegion } from "./names";

/** The real provider rejects shorter SAML metadata documents. */
const MIN_METADATA_LENGTH = 1_000;

export const IDENTITY_TYPES: Readonly<Record<string, ResourceType>> = {
    "aws:eks/podIdentityAssociation:PodIdentityAssociation": {
        inputs: ["clusterName", "region", "namespace", "serviceAccount", "roleArn", "tags"],
        replaceOnChanges: ["clusterName", "region", "namespace", "serviceAccount"],
        create({ urn, region, inputs }) {
            const associationId = `a-${deriveHex(urn + JSON.stringify(inputs), 17)}`;
            const path = `podidentityassociation/${String(inputs.clusterName)}/${associationId}`;
            const associationArn = formatArn("eks", resolveRegion(inputs, region), path);
            return { id: associationId, outputs: { associationId, associationArn } };
        },
    },
    "aws:iam/openIdConnectProvider:OpenIdConnectProvider": {
        inputs: ["url", "clientIdLists", "thumbprintLists", "tags"],
        replaceOnChanges: ["url"],
        create({ inputs }) {
            const issuer = String(inputs.url).replace(/^https:\/\//, "");
            const providerArn = formatArn("iam", "", `oidc-provider/${issuer}`);
            return { id: providerArn, outputs: { arn: providerArn } };
        },
    },
    "aws:iam/role:Role": {
        inputs: [
            "name",
            "description",
            "assumeRolePolicy",
            "forceDetachPolicies",
            "maxSessionDuration",
            "path",
            "permissionsBoundary",
            "tags",
        ],
        replaceOnChanges: ["name", "path"],
        create(request) {
            const name = resolveName(request, 64);
            const { path = "/" } = request.inputs;
            return { id: name, outputs: { name, arn: formatArn("iam", "", `role${String(path)}${name}`) } };
        },
    },
    "aws:iam/policy:Policy": {
        inputs: ["name", "policy"],
        replaceOnChanges: ["name"],
        create(request) {
            const name = resolveName(request, 128);
            const arn = formatArn("iam", "", `policy/${name}`);
            return { id: arn, outputs: { name, arn } };
        },
    },
    "aws:iam/rolePolicy:RolePolicy": {
        inputs: ["name", "role", "policy"],
        replaceOnChanges: ["name", "role"],
        create(request) {
            const name = resolveName(request);
            return { id: `${String(request.inputs.role)}:${name}`, outputs: { name } };
        },
    },
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment": {
        inputs: ["role", "policyArn"],
        replaceOnChanges: ["role", "policyArn"],
        create: ({ inputs: { role, policyArn } }) => ({
            id: `${String(role)}/${String(policyArn)}`,
            outputs: {},
        }),
    },
    "aws:iam/samlProvider:SamlProvider": {
        inputs: ["name", "samlMetadataDocument", "tags"],
        replaceOnChanges: ["name"],
        create(request) {
            const { samlMetadataDocument: document } = request.inputs;
            if (
                typeof document === "string" &&
                document !== UNKNOWN &&
                document.length < MIN_METADATA_LENGTH
            ) {
                throw new Error(`The metadata document has fewer than ${MIN_METADATA_LENGTH} characters.`);
            }
            const name = resolveName(request);
            const providerArn = formatArn("iam", "", `saml-provider/${name}`);
            return { id: providerArn, outputs: { name, arn: providerArn } };
        },
    },
    "aws:organizations/policy:Policy": {
        inputs: ["name", "type", "description", "content", "tags"],
        replaceOnChanges: ["type"],
        create(request) {
            const id = `p-${deriveHex(request.urn, 8)}`;
            return { id, outputs: { name: resolveName(request) } };
        },
    },
    "aws:organizations/policyAttachment:PolicyAttachment": {
        inputs: ["policyId", "targetId"],
        replaceOnChanges: ["policyId", "targetId"],
        create: ({ inputs: { policyId, targetId } }) => ({
            id: `${String(targetId)}:${String(policyId)}`,
            outputs: {},
        }),
    },
};
