/** Defines the public Ca class, which registers a certificate authority with an OUTSCALE account. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { GuardedArgs } from "./shared";

export interface CaArgs extends GuardedArgs {
    /** Exactly one CA certificate (PEM). Text around it is ignored. Changing the certificate replaces the CA. */
    caPem: pulumi.Input<string>;
    /** The CA's description. Default: `<project>/<stack> <name>`. */
    description?: pulumi.Input<string>; // @omissible
    /**
     * Take over an existing CA with the same certificate, whatever its description. Default: false. Only used at
     * creation. If no CA matches, a new one is created. If several match and none has this description, creation
     * fails (`AmbiguousMatch`). Destroying an adopted CA restores its description, and deletes nothing.
     */
    adopt?: pulumi.Input<boolean>; // @omissible
    /**
     * The id (`ca-…`) of an existing CA to take over, as with `adopt`. Only used at creation. Creation fails
     * (`AmbiguousMatch`) if the account has no CA with this id and certificate.
     */
    adoptId?: pulumi.Input<string>; // @omissible
}

/**
 * A certificate authority (CA) of an OUTSCALE account. Access rules that name it admit calls with a client certificate
 * that it issued. Its fingerprint is verified against the certificate after creation and at each refresh.
 */
export class Ca extends DynamicResource {
    /** The certificate (PEM), without the white space and text around it. */
    declare readonly caPem: pulumi.Output<string>;
    /** The CA's description on the account. */
    declare readonly description: pulumi.Output<string>;
    /** `ca-` and 32 hexadecimal digits. */
    declare readonly caId: pulumi.Output<string>;
    /** SHA-1 of the certificate's DER, lower-case hexadecimal. */
    declare readonly fingerprint: pulumi.Output<string>;

    constructor(name: string, args: CaArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:Ca", name, args, opts);
    }
}
