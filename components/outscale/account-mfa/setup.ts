/** Declares the CAs and client certificates of AccountMfa, the component that protects an OUTSCALE account. */
import type * as pulumi from "@pulumi/pulumi";
import { createAuthorities, type Authorities } from "./authority";
import { createClients, type Client } from "./clients";
import type { HintArgs } from "./hints";
import type { RawSavedOutputs } from "./outputs/saved-outputs";
import { chooseOperator, type Operator } from "./operator";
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

/** @param hints extra inputs that pass the last deployment's outputs (`savedOutputs`) to the provider */
export function createCertificates(
    { name, args, parent }: Pick<Setup, "name" | "args" | "parent">,
    savedOutputs: Promise<RawSavedOutputs | undefined>,
    hints: HintArgs,
): Setup {
    const authorities = createAuthorities(name, args.authority, parent, hints);
    const clients = createClients(name, args.clients, authorities.issuer, parent);
    return {
        name,
        args,
        parent,
        authorities,
        clients,
        operator: chooseOperator(args, clients, savedOutputs),
    };
}
