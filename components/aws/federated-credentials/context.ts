/** Defines the context that FederatedCredentials passes to the functions that create its children. */
import type { CustomResourceOptions, Resource } from "@pulumi/pulumi";
import type { InputGate } from "../../shared/pulumi/guard";
import type { ComponentContext, DeployedContext } from "../../shared/children/context";
import type { AccessCheck } from "../../shared/access/check-access";
import type { RoleLookup } from "./deployer";

/** A managed policy, or an inline one. */
export type RolePolicy = { readonly arn: unknown } | { readonly name: string };

export type CheckContext = ComponentContext & DeployedContext;

export interface FederationContext extends CheckContext {
    readonly passed: AccessCheck["passed"];
    readonly deployer: RoleLookup;
    readonly adopted: Promise<{ readonly names: readonly string[] }>;
    /** Gives the identity provider to `deployer`, which asks AWS through it. */
    readonly setProvider: (provider: Resource) => void;
    /** Delays an input until the change has passed the lock-out check. */
    readonly gate: InputGate;
    /** Delays an input until the policies that are outputs have passed it too. */
    readonly policyGate: InputGate;
    /** Resolves once the role may get its boundary. */
    readonly holdBoundary: (role: string) => Promise<unknown>;
    /** Returns the options of an adopted role's policy, by its ARN or its name. */
    readonly getRemovalOptions: (role: string, suffix: string, policy: RolePolicy) => CustomResourceOptions;
    readonly expectGrants: (suffixes: Promise<readonly string[]>) => void;
}
