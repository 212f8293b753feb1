/** Defines what the steps of AccountMfa, the component that protects an OUTSCALE account, start from. */
import type * as pulumi from "@pulumi/pulumi";
import type { PresentedCertificateArgs } from "../../../provider/outscale/classes/shared";
import type { DeployedContext } from "../../shared/children/context";
import type { Authorities } from "./authority";
import type { Client } from "./clients";
import type { AccountSettings } from "./schema";
import type { HintArgs } from "./hints";

export type RawSavedOutputs = Readonly<Record<string, unknown>>;

export interface Operator {
    /** The operator's certificates, newest first; undefined if Pulumi has no client's private key. */
    readonly credentials: pulumi.Input<PresentedCertificateArgs[]> | undefined;
    /** The argument that has the certificate and its key. */
    readonly argument?: pulumi.Input<string>;
    /** The operator's name, if every rule lists only other common names. */
    readonly refusedName?: string;
}

/** The component's name and arguments, and the certificates that were derived from them. */
export interface Setup extends DeployedContext {
    readonly args: AccountSettings;
    readonly parent: pulumi.Resource;
    /** The outputs of the last finished deployment. */
    readonly savedOutputs: Promise<RawSavedOutputs | undefined>;
    /** Extra inputs of the children, which give those outputs to the provider. */
    readonly hints: HintArgs;
    readonly authorities: Authorities;
    readonly clients: readonly Client[];
    /** The client whose certificate Pulumi itself presents. */
    readonly operator: Operator;
}
