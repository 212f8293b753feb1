/** Keeps the children that decide who gets in, as the program declares them, beside what is deployed of them. */
import type * as pulumi from "@pulumi/pulumi";
import type { Child } from "../children/holders";
import { GRANT_TYPES } from "../children/revocable-grants";
import { resolvePlanned } from "../arguments/planned-values";

/** Besides plain grants: a role can be assumed, and deleting an invocation takes the SSH keys off the workers. */
const ADMITTING_TYPES = ["aws:iam/role:Role", "aws:lambda/invocation:Invocation"];

/** Returns whether a child of this type lets somebody in for as long as it exists. */
export function isGrant(type: string): boolean {
    return GRANT_TYPES.has(type) || ADMITTING_TYPES.includes(type);
}

/** Besides grants: what all of a gate's grants rely on, and what holds the rules of SSH logins. */
const SETTING_TYPES = [
    "aws:iam/openIdConnectProvider:OpenIdConnectProvider",
    "aws:iam/samlProvider:SamlProvider",
    "aws:lambda/function:Function",
    "aws:lb/listener:Listener",
    "aws:ssm/document:Document",
    "vault:generic/endpoint:Endpoint",
    "vault:index/authBackend:AuthBackend",
    "vault:pkiSecret/secretBackendRole:SecretBackendRole",
];

export function decidesAccess(type: string): boolean {
    return isGrant(type) || SETTING_TYPES.includes(type);
}

/** A child after the program's transformations. */
export interface Grant extends Child {
    readonly resource: pulumi.CustomResource;
    readonly suffix: string;
    /** The properties that the component itself leaves as they are, as while it adopts a role. */
    readonly unmanaged: readonly string[];
}

/** A child whose values `status --live` compares with the service. */
export type Compared = Pick<Grant, "type" | "name" | "props" | "resource">;

/** By each declared grant's name suffix: whether it is the component's own, and not a child that the program has added. */
export type DeclaredGrants = ReadonlyMap<string, boolean>;

/** The component's grants. Ask only once its constructor has returned. */
export interface Grants {
    readonly listNames: () => Promise<DeclaredGrants>;
    /** Lists the children that decide who gets in, as far as they are declared. */
    readonly listOwn: () => readonly Grant[];
    /** Its KMS keys. They have policies too, but hold data, so the checks of grants are not for them. */
    readonly keys: readonly Compared[];
}

export function findDeployed<Deployed extends Pick<Grant, "type" | "suffix">>(
    { type, suffix }: Pick<Grant, "type" | "suffix">,
    children: readonly Deployed[],
): Deployed | undefined {
    return children.find((child) => child.suffix === suffix && child.type === type);
}

/** Resolves some of a grant's inputs. An output that is not known becomes `UNKNOWN`. */
export async function resolveInputs(
    { props }: Grant,
    properties: readonly string[],
): Promise<Readonly<Record<string, unknown>>> {
    const inputs: Readonly<Record<string, unknown>> = props;
    const resolved = properties.map(
        async (name) => [name, (await resolvePlanned(inputs[name])).all] as const,
    );
    return Object.fromEntries(await Promise.all(resolved));
}
