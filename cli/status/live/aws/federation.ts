/** Compares the identity provider and the roles of FederatedCredentials with those in IAM. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { readRecordedAccess } from "../../../../provider/shared/access/stored/record";
import { filterByType, listComponents, parseAll } from "../deployed";
import { describeSetChange, joinParts, REFRESH_REMEDY } from "../probe";
import type { Probe, ProbeContext, Verdict } from "../probe";
import { connectToAws, skipIfDenied, type AwsApi } from "./api";
import {
    compareGrants,
    compareRole,
    compareRolePolicy,
    compareStackPolicies,
    parseRoles,
    ROLE_POLICY_TYPE,
} from "./roles";

const samlSchema = z.object({ arn: z.string(), samlMetadataDocument: z.string() });
const oidcSchema = z.object({ arn: z.string(), clientIdLists: z.array(z.string()) });

const UNMANAGED_REMEDY = `No update changes a role with \`adopt\` or the provider in \`existingArn\`, so correct those in IAM, or accept their change with \`pulumi refresh\` and then \`pulumi up\`. For the others: ${REFRESH_REMEDY.join(" ")}`;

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
    const roles = parseRoles(children);
    // The owner of a shared provider may change all that these roles do not use.
    const isShared = children.some(({ isExternal }) => isExternal);
    const isUsed = (id: string): boolean =>
        !isShared || roles.some(({ assumeRolePolicy }) => assumeRolePolicy.includes(JSON.stringify(id)));
    const hasUnmanaged = filterByType(children, "shared:AccessRecord").some(({ outputs }) =>
        readRecordedAccess(outputs)?.gates.some(({ unmanaged }) => unmanaged !== undefined),
    );
    const aws = await connectToAws(children, context);
    const urns = new Set(children.map(({ urn }) => urn));
    const policies = stack.filter(({ parent = "" }) => urns.has(parent));
    const providers = [
        ...saml.map((provider) => compareSamlProvider(aws, provider, isShared)),
        ...oidc.map((provider) => compareOidcProvider(aws, provider, isUsed)),
    ];
    return joinParts(
        [
            ...providers.map(async (differences) => ({ differences: await differences })),
            ...roles.flatMap((role) => [
                compareRole(aws, role),
                ...compareGrants(aws, role, policies, stack),
            ]),
            ...compareStackPolicies(aws, [...children, ...policies]),
            ...filterByType(policies, ROLE_POLICY_TYPE).map((policy) =>
                skipIfDenied("A role's inline policy", compareRolePolicy(aws, policy)),
            ),
        ],
        "The identity provider, the roles and their declared policies are as deployed.",
        hasUnmanaged ? UNMANAGED_REMEDY : REFRESH_REMEDY,
    );
}

async function compareSamlProvider(
    aws: AwsApi,
    { arn, samlMetadataDocument }: z.output<typeof samlSchema>,
    isShared: boolean,
): Promise<readonly string[]> {
    const live = await aws.call("iam", "GetSAMLProvider", { SAMLProviderArn: arn });
    if (live === undefined) return [`The identity provider ${arn} was deleted.`];
    // Line endings do not survive XML.
    const compact = (text: string): string => text.replace(/\s+/g, "");
    const isSame = compact(live.SAMLMetadataDocument ?? "") === compact(samlMetadataDocument);
    return isSame || isShared ? [] : [`The metadata of ${arn} was changed.`];
}

async function compareOidcProvider(
    aws: AwsApi,
    { arn, clientIdLists }: z.output<typeof oidcSchema>,
    isUsed: (clientId: string) => boolean,
): Promise<readonly string[]> {
    const live = await aws.call("iam", "GetOpenIDConnectProvider", { OpenIDConnectProviderArn: arn });
    if (live === undefined) return [`The identity provider ${arn} was deleted.`];
    const change = describeSetChange(clientIdLists.filter(isUsed), (live.ClientIDList ?? []).filter(isUsed));
    return change === undefined ? [] : [`The list of client ids of ${arn} ${change}.`];
}
