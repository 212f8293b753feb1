/** Defines the context that FederatedCredentials passes to the functions that create its children. */
import type { CustomResourceOptions } from "@pulumi/pulumi";
import type { InputGate } from "../../shared/pulumi/guard";
import type { ComponentContext, DeployedContext } from "../../shared/children/context";

/** A managed policy, or an inline one. */
export type RolePolicy = { readonly arn: unknown } | { readonly name: string };

export interface FederationContext extends ComponentContext, DeployedContext {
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

export type CheckContext = Omit<
    FederationContext,
    "gate" | "policyGate" | "holdBoundary" | "getRemovalOptions" | "expectGrants"
>;
