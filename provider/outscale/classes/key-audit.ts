/** Defines the public KeyAudit class, which audits the access keys of an OUTSCALE account. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { AccountRecord } from "../policy/account-record";
import type { BlockingKey } from "../policy/trusted-session";
import type { PresentedCertificateArgs } from "./shared";

export type { AccountRecord } from "../policy/account-record";
export type { BlockingKey } from "../policy/trusted-session";

export interface KeyAuditArgs {
    /** Maximum lifetime to check the keys against, for example "90d". Default: any expiration date is accepted. */
    maxAccessKeyExpiration?: pulumi.Input<string>; // @omissible
    /**
     * Expiration dates to set, by access key id. A value is a fixed date ("2027-01-31") or a duration from now ("90d").
     * Once less than a third of a duration remains, the next `pulumi up` renews it. A key's state and tag are not
     * changed. Fails (`AmbiguousMatch`) if the key does not exist, or has already expired: expired keys are never
     * extended. A key that you remove from this map keeps its date. So it does when the resource is removed or
     * destroyed, unless its original date was earlier, or Pulumi itself uses it. Nothing extends it then, and a warning
     * names it.
     */
    expire?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @omissible
    /**
     * Ids of keys to deactivate and delete. They cannot be restored. The key that the provider itself uses is refused
     * (`Lockout`). Default: none.
     */
    remove?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /**
     * Values that make the provider read the account again when they change, for example ids and dates of keys that the
     * program creates. Default: none.
     */
    triggers?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** An earlier audit's `found` output. It preserves the original dates and policy if this run is interrupted. */
    record?: pulumi.Input<AccountRecord>; // @omissible
    /** Client certificates to present if the access rules reject the configured identity. Default: none. */
    clientCertificates?: pulumi.Input<pulumi.Input<PresentedCertificateArgs>[]>; // @omissible
    /** The `name` of an ApiAccessPlan that supplies the client certificates. List that plan in `dependsOn`. */
    plan?: pulumi.Input<string>; // @omissible
}

/**
 * Lists every access key of root and of all EIM (OUTSCALE's IAM) users, and reports the keys that prevent enabling
 * OUTSCALE's "trusted session" policy, which requires all keys to expire. The account is read on create, update and
 * `pulumi refresh`. An audit with `expire`, `remove` or `record` fails (`Lockout`) if the provider's own key would
 * expire in less than 7 days. The provider must use a key of root (otherwise `InvalidConfiguration`), because no other
 * key can read root's keys.
 */
export class KeyAudit extends DynamicResource {
    /** The keys (without their secrets) and the API access policy, as they were when this resource was created. */
    declare readonly found: pulumi.Output<AccountRecord>;
    /** The keys that never expire, or that expire later than `maxAccessKeyExpiration` allows. */
    declare readonly blocking: pulumi.Output<BlockingKey[]>;
    /** The id and criteria of each access rule that names no CA. Such a rule also prevents a trusted session. */
    declare readonly blockingRules: pulumi.Output<string[]>;
    /** The dates that were set, ISO 8601 in UTC, by access key id. */
    declare readonly dates: pulumi.Output<Record<string, string>>;
    /** When the key that the provider itself uses expires, ISO 8601 in UTC; absent if it never does. */
    declare readonly ownEnd: pulumi.Output<string | undefined>;

    constructor(name: string, args: KeyAuditArgs = {}, opts?: pulumi.CustomResourceOptions) {
        super("outscale:KeyAudit", name, { ...args }, opts);
    }
}
