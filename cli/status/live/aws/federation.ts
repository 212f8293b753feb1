/** Compares the identity provider of FederatedCredentials with the one in IAM. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { shellQuote } from "../../../../provider/shared/text/shell-quote";
import { parseAll, parseOutputs } from "../deployed";
import { changed, describeSetChange, type Observations } from "../drift";
import type { Account } from "./api";
import { UNMANAGED_STEP } from "./roles";

const samlSchema = z.object({ arn: z.string(), samlMetadataDocument: z.string() });
const oidcSchema = z.object({
    arn: z.string(),
    clientIdLists: z.array(z.string()),
    thumbprintLists: z.array(z.string()).nullish(),
});

export async function compareSamlProvider(
    provider: ExportedResource,
    { aws }: Account,
): Promise<Observations> {
    const { arn, samlMetadataDocument } = parseOutputs(provider, samlSchema);
    const live = await aws.call("iam", "GetSAMLProvider", { SAMLProviderArn: arn });
    if (live === undefined) return reportDeleted(provider, arn);
    // Line endings do not survive XML.
    const compact = (text: string): string => text.replace(/\s+/g, "");
    const isSame = compact(live.SAMLMetadataDocument ?? "") === compact(samlMetadataDocument);
    return isSame || provider.isExternal ? [] : [changed(`The metadata of ${arn} was changed.`)];
}

export async function compareOidcProvider(
    provider: ExportedResource,
    { aws, children }: Account,
): Promise<Observations> {
    const { arn, clientIdLists, thumbprintLists } = parseOutputs(provider, oidcSchema);
    const live = await aws.call("iam", "GetOpenIDConnectProvider", { OpenIDConnectProviderArn: arn });
    if (live === undefined) return reportDeleted(provider, arn);
    const compare = (list: string, declared: string[], found: string[], undo?: string): Observations => {
        const change = describeSetChange(declared, found);
        return change === undefined ? [] : [changed(`The list of ${list} of ${arn} ${change}.`, undo)];
    };
    const { ClientIDList: clientIds = [], ThumbprintList: thumbprints = [] } = live;
    if (provider.isExternal) {
        // Its owner may change all that these roles do not use.
        const roles = parseAll(children, "aws:iam/role:Role", z.object({ assumeRolePolicy: z.string() }));
        const isUsed = (id: string) =>
            roles.some((role) => role.assumeRolePolicy.includes(JSON.stringify(id)));
        return compare("client ids", clientIdLists.filter(isUsed), clientIds.filter(isUsed), UNMANAGED_STEP);
    }
    // Unless the program has thumbprints, IAM chose them, and an update leaves them.
    const command = `aws iam update-open-id-connect-provider-thumbprint --open-id-connect-provider-arn ${shellQuote(arn)} --thumbprint-list ${thumbprintLists?.join(" ") ?? ""}`;
    return [
        ...compare("client ids", clientIdLists, clientIds),
        ...(thumbprintLists?.length
            ? compare("thumbprints", thumbprintLists, thumbprints, `Run \`${command}\`.`)
            : []),
    ];
}

function reportDeleted({ isExternal }: ExportedResource, arn: string): Observations {
    return [changed(`The identity provider ${arn} was deleted.`, isExternal && UNMANAGED_STEP)];
}
