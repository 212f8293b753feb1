/** Defines the tag by which the policy of a seal key admits roles that did not exist when it was written. */

/** Its value is the key's id. The nodes of a cluster with `seal.kmsKeyArn` have it, and drills with a multi-region key. */
export const SEAL_KEY_TAG = "portcullis:seal-key";

export function isMultiRegionKey(arn: string): boolean {
    return arn.includes(":key/mrk-");
}
