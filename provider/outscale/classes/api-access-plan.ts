/** Defines the public ApiAccessPlan class, which checks planned OUTSCALE access rules for lock-outs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { PresentedCertificateArgs, ProtectedIdentityArgs } from "./shared";

/** A rule as a program plans it, with the certificates of its CAs. */
export interface PlannedRuleArgs {
    /** The rule's name in error messages. */
    name: pulumi.Input<string>;
    /** Certificates (PEM) of the rule's CAs. Default: none, and the rule then requires no certificate. */
    authorityPems?: pulumi.Input<pulumi.Input<string>[]>;
    /** Subject common names, compared exactly. Default: any. */
    cns?: pulumi.Input<pulumi.Input<string>[]>;
    /** Addresses or CIDR ranges. Default: any. */
    ipRanges?: pulumi.Input<pulumi.Input<string>[]>;
    /** Whether the rule is managed outside this program, and so stays when the stack is destroyed. Default: false. */
    isKept?: pulumi.Input<boolean>;
}

/** The rules to check, and the identities that they must admit. */
export interface ApiAccessPlanArgs {
    /** The rules that remain after the deployment. These rules alone must admit every identity in `protect`. */
    rules: pulumi.Input<pulumi.Input<PlannedRuleArgs>[]>;
    /** The identities that the rules must admit. Default: none. */
    protect?: pulumi.Input<pulumi.Input<ProtectedIdentityArgs>[]>;
    /** The name by which other resources refer to this plan (`plan`). Unique within a program. Default: "plan". */
    name?: pulumi.Input<string>; // @omissible
    /**
     * Client certificates to present, in this order, if the account's rules reject the configured identity. They are
     * used by the resources that name this plan. Encrypted in state. Default: none, and no resource can use the plan.
     */
    clientCertificates?: pulumi.Input<pulumi.Input<PresentedCertificateArgs>[]>; // @omissible
    /** All certificate holders, for the access table. Previews print that table if `clientCertificates` is set. */
    holders?: pulumi.Input<pulumi.Input<HolderArgs>[]>; // @omissible
    /** For the access table: descriptions of the callers that lose access with the first deployment. */
    closes?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** For the access table: descriptions of the callers that keep access through rules with `isKept`. */
    stays?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
}

/** The holder of a client certificate. */
export interface HolderArgs {
    /** The holder's name in the access table. */
    name: pulumi.Input<string>;
    /** Common name of the certificate's subject. */
    commonName: pulumi.Input<string>;
    /** When the certificate expires, ISO 8601. */
    until?: pulumi.Input<string>;
    /** SHA-1 of the issuing CA's certificate (DER), in lower-case hexadecimal. Default: any CA of the rules. */
    issuer?: pulumi.Input<string>;
}

/**
 * Checks that the planned rules admit every protected identity, without calling the API. Previews check the
 * certificates that are already known; deployments check before any dependent resource starts. CAs and rules
 * should depend on the plan (`dependsOn`), so that a refusal comes before any change. To test access with a real API
 * call, use `ApiAccessProof`.
 */
export class ApiAccessPlan extends DynamicResource {
    constructor(name: string, args: ApiAccessPlanArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:ApiAccessPlan", name, { ...args }, opts);
    }
}
