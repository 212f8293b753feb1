/** Defines what the steps of AccountMfa, the component that protects an OUTSCALE account, start from. */
import type * as pulumi from "@pulumi/pulumi";
import type { Authorities } from "./authority";
import type { Client } from "./clients";
import type { Operator } from "./operator";
import type { AccountSettings } from "./schema";

/** The component's name and arguments, and the certificates that were derived from them. */
export interface Setup {
    readonly name: string;
    readonly args: AccountSettings;
    readonly parent: pulumi.Resource;
    readonly authorities: Authorities;
    readonly clients: readonly Client[];
    /** The client whose certificate Pulumi itself presents. */
    readonly operator: Operator;
}
