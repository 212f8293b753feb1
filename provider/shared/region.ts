/** Recognises the names of AWS regions, in all partitions. */

/** A regular expression source that matches names such as "eu-west-3", "us-gov-east-1" and "eusc-de-east-1". */
export const REGION_PATTERN = "[a-z]{2,4}(?:-[a-z]+)+-[1-9][0-9]?";

export function isRegion(text: string): boolean {
    return new RegExp(`^${REGION_PATTERN}$`).test(text);
}

/** Returns whether two regions are in one partition, such as the commercial one, China or GovCloud. */
export function isSamePartition(region: string, other: string): boolean {
    const getPrefix = (name: string): string => /^(?:cn|eusc|us-gov|[a-z]+-iso[a-z]?)-/.exec(name)?.[0] ?? "";
    return getPrefix(region) === getPrefix(other);
}
