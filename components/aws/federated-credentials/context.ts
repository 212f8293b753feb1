/** Defines the context that FederatedCredentials passes to the functions that create its children. */
import type { ComponentContext } from "../../shared/component-context";
import type { InputGate } from "../../shared/guard";
import type { DeployedContext } from "../../shared/labels";

export interface FederationContext extends ComponentContext, DeployedContext {
    /** Delays an input until the change has passed the lock-out check. */
    readonly gate: InputGate;
    /** Delays an input until the policies that are outputs have passed it too. */
    readonly policyGate: InputGate;
    /** Resolves once the role may get its boundary. */
    readonly holdBoundary: (role: string) => Promise<unknown>;
    readonly expectGrants: (suffixes: Promise<readonly string[]>) => void;
}

export type CheckContext = Omit<FederationContext, "gate" | "policyGate" | "holdBoundary" | "expectGrants">;
