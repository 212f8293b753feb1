/** Compares the identity provider and the roles of FederatedCredentials with those in IAM. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { accessSchema } from "../../../../provider/shared/access/gate";
import { PortcullisError } from "../../../../provider/shared/errors";
import { memoize } from "../../../../provider/shared/memo";
import { filterByType, listComponents, parseAll, parseOutputs } from "../deployed";
import {
    describeSetChange,
    REFRESH_REMEDY,
    toDriftVerdict,
    type Probe,
    type ProbeContext,
    type Verdict,
} from "../probe";
import { connectToAws, type AwsApi } from "./api";
import { comparePolicies } from "./policy-drift";
import { compareRolePolicy, rolePolicySchema } from "./ssh-policies";
import { listElements, listTexts, readPolicyText, readText } from "../../../../provider/aws/api/xml";

const samlSchema = z.object({ arn: z.string(), samlMetadataDocument: z.string() });
const oidcSchema = z.object({ arn: z.string(), clientIdLists: z.array(z.string()) });
const attachmentSchema = z.object({ role: z.string(), policyArn: z.string() });
const roleSchema = z.object({ name: z.string(), assumeRolePolicy: z.string() });

const UNMANAGED_REMEDY = `No update changes a role with \`adopt\` or the provider in \`existingArn\`, so correct those in IAM. For the others: ${REFRESH_REMEDY}`;

export function listFederationProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    return listComponents(resources, "FederatedCredentials").map(({ name, children }) => ({
        component: name,
        topic: "drift",
        subject: "the identity provider and the roles in IAM",
        run: (context) => checkFederation(children, resources, context),
    }));
}

async function checkFederation(
    children: readonly ExportedResource[],
    stack: readonly ExportedResource[],
    context: ProbeContext,
): Promise<Verdict> {
    const saml = parseAll(children, "aws:iam/samlProvider:SamlProvider", samlSchema);
    const oidc = parseAll(children, "aws:iam/openIdConnectProvider:OpenIdConnectProvider", oidcSchema);
    const roles = parseAll(children, "aws:iam/role:Role", roleSchema);
    // The owner of a shared provider may change all that these roles do not use.
    const isShared = children.some(({ isExternal }) => isExternal);
    const isUsed = (id: string): boolean =>
        !isShared || roles.some(({ assumeRolePolicy }) => assumeRolePolicy.includes(JSON.stringify(id)));
    const hasUnmanaged = filterByType(children, "shared:AccessRecord").some(({ outputs }) =>
        accessSchema.safeParse(outputs.access).data?.gates.some(({ unmanaged }) => unmanaged !== undefined),
    );
    const aws = await connectToAws(children, context);
    const differences = await Promise.all([
        ...saml.map((provider) => compareSamlProvider(aws, provider, isShared)),
        ...oidc.map((provider) => compareOidcProvider(aws, provider, isUsed)),
        ...roles.map((role) => compareTrustPolicy(aws, role)),
    ]);
    const urns = new Set(children.map(({ urn }) => urn));
    const policies = stack.filter(({ parent = "" }) => urns.has(parent));
    const { changes, gap } = await comparePermissions(aws, policies);
    return toDriftVerdict(
        [...differences.flat(), ...changes],
        gap === undefined
            ? "The identity provider and the roles' policies are as deployed."
            : `The identity provider and the roles' trust policies are as deployed. Not all other policies were checked. ${gap.problem} ${gap.remedy}`,
        hasUnmanaged ? UNMANAGED_REMEDY : REFRESH_REMEDY,
    );
}

/** Finds the declared policies that a role has lost. `gap` tells why some could not be compared. */
async function comparePermissions(
    aws: AwsApi,
    policies: readonly ExportedResource[],
): Promise<{ readonly changes: readonly string[]; readonly gap: PortcullisError | undefined }> {
    // One page has 100 policies, and a role at most 25.
    const listAttached = memoize((RoleName) => aws.query("iam", "ListAttachedRolePolicies", { RoleName }));
    const compare = async (policy: ExportedResource): Promise<readonly string[]> => {
        if (policy.type.endsWith(":RolePolicy"))
            return compareRolePolicy(aws, parseOutputs(policy, rolePolicySchema));
        const { role, policyArn } = parseOutputs(policy, attachmentSchema);
        const xml = await listAttached(role);
        const isKept =
            xml === undefined ||
            listElements(xml, "PolicyArn").some((each) => each.textContent === policyArn);
        return isKept ? [] : [`The role ${role} has lost the policy ${policyArn}.`];
    };
    let gap: PortcullisError | undefined;
    const changes = policies
        .filter(({ type }) => /^aws:iam.*:RolePolicy(Attachment)?$/.test(type))
        .map((policy) =>
            compare(policy).catch((error: unknown) => {
                // A role that was set up for release 0.5.0 lacks the rights, and a policy may be secret.
                if (!(error instanceof PortcullisError) || !/AccessDenied|encrypted/.test(error.problem))
                    throw error;
                gap ??= error;
                return [];
            }),
        );
    return { changes: (await Promise.all(changes)).flat(), gap };
}

async function compareSamlProvider(
    aws: AwsApi,
    { arn, samlMetadataDocument }: z.output<typeof samlSchema>,
    isShared: boolean,
): Promise<readonly string[]> {
    const xml = await aws.query("iam", "GetSAMLProvider", { SAMLProviderArn: arn });
    if (xml === undefined) return [`The identity provider ${arn} was deleted.`];
    // Line endings do not survive XML.
    const compact = (text: string): string => text.replace(/\s+/g, "");
    const isSame = compact(readText(xml, "SAMLMetadataDocument")) === compact(samlMetadataDocument);
    return isSame || isShared ? [] : [`The metadata of ${arn} was changed.`];
}

async function compareOidcProvider(
    aws: AwsApi,
    { arn, clientIdLists }: z.output<typeof oidcSchema>,
    isUsed: (clientId: string) => boolean,
): Promise<readonly string[]> {
    const xml = await aws.query("iam", "GetOpenIDConnectProvider", { OpenIDConnectProviderArn: arn });
    if (xml === undefined) return [`The identity provider ${arn} was deleted.`];
    const change = describeSetChange(
        clientIdLists.filter(isUsed),
        listTexts(listElements(xml, "ClientIDList")[0], "member").filter(isUsed),
    );
    return change === undefined ? [] : [`The list of client ids of ${arn} ${change}.`];
}

async function compareTrustPolicy(
    aws: AwsApi,
    { name, assumeRolePolicy }: z.output<typeof roleSchema>,
): Promise<readonly string[]> {
    const xml = await aws.query("iam", "GetRole", { RoleName: name });
    if (xml === undefined) return [`The role ${name} was deleted.`];
    const live = readPolicyText(xml, "AssumeRolePolicyDocument");
    return comparePolicies(`The trust policy of ${name}`, assumeRolePolicy, live);
}
