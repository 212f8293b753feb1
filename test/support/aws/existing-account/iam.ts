/** Creates IAM's objects as the console does, and reads them back without any code of the product. */
import { DOMParser } from "@xmldom/xmldom";
import type { AwsMock } from "../../../../tools/services/aws/mock";
import { callIam, listElements, listRoles } from "../lives/account";

export const IAM = "arn:aws:iam::123456789012:";
export const GITHUB = "token.actions.githubusercontent.com";
export const GITLAB = "gitlab.com";
export const AUDIENCE = "sts.amazonaws.com";
export const POWER_USER = "arn:aws:iam::aws:policy/PowerUserAccess";
export const THUMBPRINT = "ab".repeat(20);
export const TEAM_TAG = { "Tags.member.1.Key": "team", "Tags.member.1.Value": "platform" };

/** The texts of an answer's elements, by their name. */
type Fields = Readonly<Record<string, readonly string[]>>;

interface IamRole {
    readonly trust: unknown;
    readonly settings: Fields;
    readonly attached: readonly string[];
    readonly inline: Readonly<Record<string, unknown>>;
}

export interface IamObjects {
    readonly providers: Readonly<Record<string, Fields>>;
    readonly roles: Readonly<Record<string, IamRole>>;
}

export const toProviderArn = (host: string): string => `${IAM}oidc-provider/${host}`;
export const toPolicy = (Statement: readonly object[]): string =>
    JSON.stringify({ Version: "2012-10-17", Statement });

export async function createProvider(aws: AwsMock, host: string, parameters = {}): Promise<void> {
    await callIam(aws, "CreateOpenIDConnectProvider", {
        Url: `https://${host}`,
        "ClientIDList.member.1": AUDIENCE,
        "ThumbprintList.member.1": THUMBPRINT,
        ...parameters,
    });
}

export async function createRole(aws: AwsMock, trust: readonly object[], parameters = {}): Promise<void> {
    const role = { RoleName: "deploy" };
    await callIam(aws, "CreateRole", { ...role, AssumeRolePolicyDocument: toPolicy(trust), ...parameters });
    await callIam(aws, "AttachRolePolicy", { ...role, PolicyArn: POWER_USER });
}

/** Includes ids and dates of creation, which show an object that was deleted and created again. */
export async function readIam(aws: AwsMock): Promise<IamObjects> {
    const providers: Record<string, Fields> = {};
    for (const kind of ["OpenIDConnectProvider", "SAMLProvider"]) {
        for (const arn of listElements(await callIam(aws, `List${kind}s`), "Arn")) {
            const answer = await callIam(aws, `Get${kind}`, { [`${kind}Arn`]: arn });
            providers[arn] = readFields(answer, [
                "ClientIDList",
                "ThumbprintList",
                "Tags",
                "SAMLMetadataDocument",
                "CreateDate",
            ]);
        }
    }
    const roles: Record<string, IamRole> = {};
    for (const name of await listRoles(aws)) roles[name] = await readRole(aws, name);
    return { providers, roles };
}

async function readRole(aws: AwsMock, RoleName: string): Promise<IamRole> {
    const role = await callIam(aws, "GetRole", { RoleName });
    const inline: Record<string, unknown> = {};
    for (const PolicyName of listElements(await callIam(aws, "ListRolePolicies", { RoleName }), "member"))
        inline[PolicyName] = readPolicy(
            await callIam(aws, "GetRolePolicy", { RoleName, PolicyName }),
            "PolicyDocument",
        );
    return {
        trust: readPolicy(role, "AssumeRolePolicyDocument"),
        settings: readFields(role, [
            "RoleId",
            "Path",
            "Description",
            "MaxSessionDuration",
            "PermissionsBoundaryArn",
            "Tags",
        ]),
        attached: listElements(await callIam(aws, "ListAttachedRolePolicies", { RoleName }), "PolicyArn"),
        inline,
    };
}

function readPolicy(xml: string, name: string): unknown {
    return JSON.parse(decodeURIComponent(readFields(xml, [name])[name]?.join("") ?? ""));
}

function readFields(xml: string, names: readonly string[]): Fields {
    const answer = new DOMParser().parseFromString(xml, "text/xml");
    const read = (name: string) =>
        [...(answer.getElementsByTagName(name)[0]?.childNodes ?? [])]
            .map((node) => node.textContent ?? "")
            .sort();
    return Object.fromEntries(names.map((name) => [name, read(name)]));
}
