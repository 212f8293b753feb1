/** Declares the TrustRecord resource class, which only OfflineAuthority uses. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { PublishedList } from "../trust-record";

export interface TrustRecordArgs {
    /** The roots that clients are given, PEM. */
    roots: string;
    /** The revocation lists. */
    lists: PublishedList[];
    /** The bucket that serves them, if any. */
    bucketName?: string | undefined; // @omissible
    /** The serial numbers of the certificates that servers are known to present. */
    inUse?: string[] | undefined; // @omissible
    /** Rises with each change of roots or lists, from 2. The first record has none. */
    revision?: number | undefined; // @omissible
}

/** Stores the deployed roots and revocation lists, for later previews and for `portcullis status`. */
export class TrustRecord extends DynamicResource {
    constructor(name: string, args: TrustRecordArgs, opts?: pulumi.CustomResourceOptions) {
        super("pki:TrustRecord", name, { ...args }, opts);
    }
}
