/** Defines the public AccessKey class, which declares an OUTSCALE access key and its rotation. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { PreviousKey } from "../access-key/timing";
import type { PresentedCertificateArgs } from "./shared";

/** The key that the last rotation replaced. It keeps working for the overlap period. */
export type PreviousAccessKey = PreviousKey;

export interface AccessKeyArgs {
    /**
     * The EIM (OUTSCALE's IAM) user that owns the key. Default: the user whose key the provider uses, for example root.
     * Changing the user replaces the key. A new key needs this argument, `lifetime` or `expirationDate`.
     */
    userName?: pulumi.Input<string>; // @lockout guarded
    /**
     * When the key expires: an RFC 3339 date-time ("2027-01-31T12:00:00Z"), or a date, which means midnight UTC. You
     * must extend it yourself. Cannot be combined with `lifetime`. Without either, the key never expires.
     */
    expirationDate?: pulumi.Input<string>; // @lockout guarded
    /**
     * How long each key lasts, for example "90d". The key is rotated before it expires. An adopted key is not rotated:
     * it expires this long after its adoption.
     */
    lifetime?: pulumi.Input<string>; // @lockout guarded @sample "70d"
    /**
     * How long before its expiration a key is rotated, for example "30d": the first `up` in that period rotates it.
     * Only with `lifetime`, and not for an adopted key. Default: a third of `lifetime`.
     */
    rotateBefore?: pulumi.Input<string>; // @omissible @lockout guarded @sample "4d"
    /**
     * How long the previous key keeps working after a rotation, for example "7d". The first `up` after that period
     * tests the current key (`ProofFailed` if the test fails), then deletes the previous key. Default: the same as
     * `rotateBefore`. `overlap` plus `rotateBefore` must be shorter than `lifetime`.
     */
    overlap?: pulumi.Input<string>; // @omissible @lockout guarded
    /**
     * The ids of keys that their holders now use. After a rotation, `portcullis status` asks for attention until the new
     * id is listed here, or the previous key stops working. It changes no key; other ids are ignored. Default: none.
     */
    inUse?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** Default: `ACTIVE`. `INACTIVE` deactivates the current key, deletes the previous key, and pauses rotation. */
    state?: pulumi.Input<"ACTIVE" | "INACTIVE">; // @lockout guarded
    /**
     * The key's tag. Default: `<project>/<stack> <name>`. While a key is being created, its tag begins with
     * "portcullis-pending". The tag of an adopted key is replaced, and restored when the resource is deleted.
     */
    tag?: pulumi.Input<string>; // @neutral
    /**
     * The id of an existing key to adopt instead of creating one. Only used at creation. The key's secret stays
     * unknown, and the key is never rotated. Removing or destroying the resource deactivates the key, unless Pulumi
     * itself uses it. It does not delete the key, and only Pulumi's own gets a later original date back. Creation
     * fails (`AmbiguousMatch`) if the user has no such key, or if adoption would reactivate the key or remove its
     * expiration date: declare the key as it is, and change it in a later deployment.
     */
    adoptId?: pulumi.Input<string>; // @omissible @lockout guarded
    /** Client certificates to present if the access rules reject the configured identity. Default: none. */
    clientCertificates?: pulumi.Input<pulumi.Input<PresentedCertificateArgs>[]>; // @omissible
    /** The `name` of an ApiAccessPlan that supplies the client certificates. List that plan in `dependsOn`. */
    plan?: pulumi.Input<string>; // @omissible
}

/**
 * An access key of the root user or of an EIM user.
 *
 * A rotation creates a new key and makes a test call with it. If the call fails (`ProofFailed`), the old key is
 * unchanged; otherwise it keeps working for the `overlap`. Every change includes the expiration date, because the API
 * would otherwise make the key permanent. The key that the provider itself uses is never deactivated or deleted
 * (`Lockout`). A key that somebody else has deactivated or shortened stays so. Once it no longer works, an update replaces
 * it, unless it is adopted. In the secure mode, only a trusted key can be declared, with `adoptId`.
 *
 * The resource's id remains that of its first key; `accessKeyId` is the current one.
 */
export class AccessKey extends DynamicResource {
    /** The current key: 20 capital letters and digits. */
    declare readonly accessKeyId: pulumi.Output<string>;
    /** Its secret, encrypted in state; absent if the key was adopted. */
    declare readonly secretKey: pulumi.Output<string | undefined>;
    /** When the current key expires, ISO 8601 in UTC; absent if it never does. */
    declare readonly expirationDate: pulumi.Output<string | undefined>;
    /** When the current key was created or adopted, ISO 8601 in UTC. */
    declare readonly since: pulumi.Output<string>;
    /** The previous key, as long as it works. */
    declare readonly previous: pulumi.Output<PreviousAccessKey | undefined>;

    constructor(name: string, args: AccessKeyArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:AccessKey", name, args, opts);
    }
}
