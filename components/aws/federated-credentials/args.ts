/** Declares the arguments of the FederatedCredentials component. */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";

/** A SAML identity provider. AWS does not need to reach it, so it can be in a private network. */
export interface SamlTrustArgs {
    /** The provider's metadata, as XML text. Required, except with `existingArn`. */
    metadata?: pulumi.Input<string>; // @lockout entry
    /**
     * The previous metadata, for a rotation of the provider's signing key: AWS then accepts both keys. Set it to the
     * old text when you update `metadata`, and remove it once the provider signs with the new key.
     */
    formerMetadata?: pulumi.Input<string>; // @omissible @lockout entry
    /** The provider's name in IAM, which appears in the SAML `Role` attribute. Default: the component's name. */
    name?: string; // @omissible @lockout entry @noGain
    /** The ARN of a provider to use without owning it, in place of `metadata`. No update or `destroy` changes it. */
    existingArn?: pulumi.Input<string>; // @lockout entry @noGain
    /**
     * The ARN of an existing provider to adopt. `destroy` keeps it while this is set. `name` must match. The update is
     * refused if the program lacks one of the provider's signing keys or tags.
     */
    adoptArn?: string; // @omissible @lockout entry @noGain
    /**
     * Regions whose sign-in pages are accepted in addition to the global one. Default: all, so that people can still
     * sign in when one region is down.
     */
    signInRegions?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry @sample "eu-west-1"
    /** Whether the provider encrypts its assertions, which AWS receives at separate URLs. Default: false. */
    encryptedAssertions?: boolean; // @omissible @lockout entry
}

/** An OpenID Connect issuer. AWS must be able to reach it over the public internet, with https on port 443. */
export interface OidcTrustArgs {
    /**
     * An https:// URL without a port or a query. It is part of the provider's ID, which Pulumi never encrypts.
     *
     * @remedy Set it to the URL of the identity provider, for example "https://login.example.org".
     */
    issuer: pulumi.Input<string>; // @lockout entry
    /**
     * The client IDs whose tokens are accepted.
     *
     * @remedy Set it to a list of client IDs at the provider.
     */
    clientIds: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /**
     * The ARN of the account's provider for this issuer, to use without owning it. No update or `destroy` changes it, so
     * it must have the `clientIds` already. It is read with the AWS provider in `providers`, which no transform changes.
     */
    existingArn?: pulumi.Input<string>; // @lockout entry @noGain
    /**
     * The ARN of an existing provider to adopt. `destroy` keeps it while this is set. The update is refused if the
     * program lacks one of the provider's client IDs or tags.
     */
    adoptArn?: string; // @omissible @lockout entry @noGain
}

/** What a role's trust policy has besides the component's own statement, in IAM's form. */
export interface FurtherTrustArgs {
    /**
     * Further statements, such as for an AWS principal, a service or a second issuer:
     * `[{ Effect: "Allow", Principal: { Service: "ec2.amazonaws.com" }, Action: "sts:AssumeRole" }]`. Default: none.
     */
    statements?: pulumi.Input<pulumi.Input<object>[]>; // @lockout entry
    /**
     * Added to the `Condition` of the component's own statement, and of no other:
     * `{ IpAddress: { "aws:SourceIp": "192.0.2.0/24" } }`. Default: none.
     */
    conditions?: pulumi.Input<object>; // @lockout entry
}

/** A role that people can assume after signing in. */
export interface FederatedRoleArgs {
    /** What the role is for, in up to 1,000 characters. */
    description?: string; // @neutral
    /**
     * Managed policy ARNs, under keys that you choose: `{ readOnly: "arn:aws:iam::aws:policy/ReadOnlyAccess" }`. A
     * policy that the stack declares is compared by its statements, and any other by its ARN.
     */
    managedPolicies?: Record<string, pulumi.Input<string>>; // @lockout entry
    /** Inline policies by name, each as JSON text or as an object. */
    inlinePolicies?: Record<string, pulumi.Input<string | object>>; // @lockout entry
    /**
     * Whether to adopt an existing role. The role gets the listed policies, and is otherwise unchanged. Remove `adopt`
     * afterwards: that update is refused if the program lacks anything that the role has, so give its present `path`
     * too. Policies that the program does not list stay on the role. While it has `adopt`, its trust policy is
     * not encrypted in the state, even if `subjects` or `claims` are secret. Default: false.
     */
    adopt?: boolean; // @omissible @lockout entry @noGain
    /** The ARN of a managed policy that limits the role's permissions, in place of the component's boundary. */
    permissionsBoundary?: pulumi.Input<string>; // @lockout entry
    /** The longest session, from 1h to 12h. Default: "1h". */
    maxSessionDuration?: string; // @omissible @lockout unchecked @sample "2h"
    /** The role's path in IAM, for example "/platform/". Default: "/". */
    path?: string; // @omissible @lockout entry @noGain @sample "/other/"
    /** Patterns for session names, for example "*@example.org". Default: any. */
    sessionNames?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry @sample "a*"
    /**
     * Patterns for the STS source identity, or `["*"]` for any. If set, every sign-in must have a source identity,
     * which persists when the session assumes further roles. Default: none, and a sign-in that has a source identity is
     * refused.
     */
    sourceIdentities?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry @sample "a*"
    /** Whether the provider may send session tags. Default: false, and a sign-in that has session tags is refused. */
    allowSessionTags?: boolean; // @omissible @lockout entry
    /**
     * Patterns for the ID token's subject. Required with `oidc`, because otherwise every user of the OIDC client could
     * assume the role. A role that has `trust.statements` may omit it, and then trusts only those.
     */
    subjects?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /**
     * Further claims that the ID token must have, each with patterns of which one must match:
     * `{ job_workflow_ref: ["example/ci/.github/workflows/deploy.yml@*"] }`. A token without the claim is refused. AWS
     * can test only some claims of each issuer, and another name is an error that lists them. Default: none.
     */
    claims?: Record<string, pulumi.Input<pulumi.Input<string>[]>>; // @lockout entry
    /**
     * Patterns that claims must not match: `{ sub: ["repo:*:pull_request"] }`. A token without the claim is admitted,
     * unless `claims` requires it, for example with `["*"]`. Default: none.
     */
    excludedClaims?: Record<string, pulumi.Input<pulumi.Input<string>[]>>; // @lockout entry
    /** Whom else the role trusts, and on which further conditions. Tables and checks cover them. Default: none. */
    trust?: FurtherTrustArgs;
    /**
     * Previous names of the role. Each remains a role with the same permissions. Remove a name once the identity
     * provider sends the new name for all users.
     */
    formerNames?: string[]; // @omissible @lockout entry
    /** Tags for this role, besides the component's. Default: none. */
    tags?: Record<string, pulumi.Input<string>>; // @omissible @lockout none
}

/** Denies long-lived keys to everybody except break-glass roles and users. */
export interface LongLivedKeysGuardArgs {
    /**
     * ARNs of the roles or users that can still create users and keys if the identity provider fails. Use `*` for any
     * account: "arn:aws:iam::*:role/break-glass". At least one ARN must not be a role of this component. Create these
     * identities before the guard is attached. Afterwards, only the listed identities can create, change or remove
     * break-glass roles and their permissions. So also list the identity that creates break-glass roles in new
     * accounts.
     *
     * @remedy List who can still create keys if the provider fails: ["arn:aws:iam::*:role/…"].
     */
    breakGlass: pulumi.Input<pulumi.Input<string>[]>; // @lockout swap
    /**
     * IDs of the accounts, organisational units or roots to attach the guard policy to, under keys that you choose:
     * `{ workloads: "ou-ab12-…" }`. Default: none. The policy in the `guardPolicy` output then has no effect until you
     * attach it to an account, unit or root.
     */
    targets?: Record<string, pulumi.Input<string>>; // @labels @lockout unchecked @sample "ou-ab12-cdefgh34"
}

export interface FederatedCredentialsArgs extends LockoutArgs {
    /** The SAML identity provider. Set exactly one of `saml` and `oidc`. */
    saml?: SamlTrustArgs; // @omissible
    oidc?: OidcTrustArgs; // @omissible
    /**
     * Roles by their names in IAM. With `{}`, the stack owns only the provider, which other stacks name in `existingArn`.
     *
     * @remedy Add each role under its name, for example { deployer: { managedPolicies: { … } } }, or use {} for the provider alone.
     */
    roles: Record<string, FederatedRoleArgs>;
    /**
     * Put before each key of `roles` to make its name in IAM, so that several stacks of one program can share an account:
     * "staging-". `protect` and the outputs still go by the keys, and `formerNames` are whole names. Default: none.
     */
    roleNamePrefix?: string; // @omissible @lockout entry
    /**
     * Role names and OpenID Connect subjects that no change may lock out. A role keeps access if someone who can assume
     * it today still can. The role that deploys is always protected, and so is each SAML role that stays in the
     * program. Default: no others.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain @sample "reader"
    /** A service control policy that denies the creation of long-lived keys. Default: no guard. */
    guard?: LongLivedKeysGuardArgs;
    /** Whether the provider and the roles are protected against `destroy`: without them, nobody can sign in. Default: true. */
    deletionProtection?: boolean; // @neutral
    /**
     * The ARN of a managed policy that limits the permissions of each role that has no `permissionsBoundary` of its
     * own. A role with `adopt` keeps the boundary that it has. Default: none.
     */
    permissionsBoundary?: pulumi.Input<string>; // @lockout entry
    /** Tags for every resource that supports them. Default: none. */
    tags?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @omissible @lockout none
}
