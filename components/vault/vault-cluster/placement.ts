/** Checks that a Vault cluster has enough zones and instance types to survive the loss of one zone or one type. */
import { REGION_PATTERN } from "../../../provider/shared/region";
import type { CheckFailure } from "../../../provider/engine/resource";
import { findIncompatibleTypes } from "../../../provider/vault/nodes/instance-types";

export type Mode = "ha" | "development";

/** The two arguments that can list the subnets. */
export type SubnetProperty = "subnets" | "subnetIds";

/** With fewer zones or instance types, losing a single zone or spot pool can break the quorum. */
const MIN_ZONES = 3;
const MIN_INSTANCE_TYPES = 3;

/** Matches a standard availability zone and captures its region. Local zones and zone ids ("euw3-az1") do not match. */
const ZONE_PATTERN = new RegExp(`^(${REGION_PATTERN})[a-z]$`);
const INSTANCE_TYPE_PATTERN = /^[a-z][a-z0-9-]*\.[a-z0-9-]+$/;

/** Returns a zone's region, or undefined if the text is not the name of a standard availability zone. */
export function getZoneRegion(zone: string): string | undefined {
    return ZONE_PATTERN.exec(zone)?.[1];
}

/** Validates the subnets' availability zones, which are listed in the order of the subnets. */
export function validateZones(
    mode: Mode,
    zones: readonly unknown[],
    property: SubnetProperty = "subnets",
): readonly CheckFailure[] {
    const formatFailures = zones.flatMap((zone, index) => {
        if (typeof zone === "string" && getZoneRegion(zone) !== undefined) return [];
        const reason =
            typeof zone === "string"
                ? `Invalid availability zone "${zone}". Use the form "eu-west-3a". Local zones and zone ids are not supported.`
                : 'Must be a plain string, so that a preview can count the zones. Write it in the program, for example "eu-west-3a".';
        return [{ property: `subnets[${index}].availabilityZone`, reason }];
    });
    if (formatFailures.length > 0) return formatFailures;
    const distinctZones = new Set(zones.map(String));
    const failures: CheckFailure[] = [];
    const addFailure = (reason: string) => failures.push({ property, reason });
    const minimum = mode === "development" ? 1 : MIN_ZONES;
    if (distinctZones.size < minimum) {
        addFailure(
            minimum === 1
                ? "Must not be empty. Give a subnet."
                : `They are in ${distinctZones.size === 0 ? "no zone" : joinWithAnd(distinctZones)}. With fewer than ${minimum} zones, losing one can break the quorum. Give subnets in at least ${minimum} zones.`,
        );
    }
    if (distinctZones.size < zones.length) {
        const duplicates = zones.map(String).filter((zone, index, all) => all.indexOf(zone) < index);
        addFailure(
            `Several are in ${joinWithAnd(new Set(duplicates))}, but a network load balancer allows only one per zone. Give one for each zone.`,
        );
    }
    const regions = new Set([...distinctZones].map(getZoneRegion));
    if (regions.size > 1)
        addFailure(`They are in several regions: ${[...regions].join(", ")}. Give subnets in one region.`);
    return failures;
}

/** Checks that there are enough subnets, before their zones are known. */
export function validateSubnetCount(mode: Mode, count: number): readonly CheckFailure[] {
    if (count === 0) return validateZones(mode, [], "subnetIds");
    if (mode === "development" || count >= MIN_ZONES) return [];
    const reason = `There ${count === 1 ? "is only one" : `are only ${count}`}. With fewer than ${MIN_ZONES} zones, losing one can break the quorum. Give subnets in at least ${MIN_ZONES} zones.`;
    return [{ property: "subnetIds", reason }];
}

export function validateInstanceTypes(mode: Mode, types: readonly unknown[]): readonly CheckFailure[] {
    const formatFailures = types.flatMap((type, index) => {
        if (typeof type === "string" && INSTANCE_TYPE_PATTERN.test(type)) return [];
        const reason = 'Invalid instance type. Use a plain string of the form "m6i.large".';
        return [{ property: `instanceTypes[${index}]`, reason }];
    });
    if (formatFailures.length > 0) return formatFailures;
    const distinctTypes = new Set(types);
    const failures: CheckFailure[] = [];
    const addFailure = (reason: string) => failures.push({ property: "instanceTypes", reason });
    const minimum = mode === "development" ? 1 : MIN_INSTANCE_TYPES;
    if (distinctTypes.size < minimum) {
        addFailure(
            minimum === 1
                ? "Must not be empty. Give an instance type."
                : `There ${["are none", "is only one"][distinctTypes.size] ?? `are only ${distinctTypes.size}`}. With fewer than ${minimum} different types, a single exhausted spot pool can break the quorum. Give at least ${minimum}, preferably ten.`,
        );
    }
    if (distinctTypes.size < types.length) addFailure("Contains a duplicate. List each only once.");
    return failures;
}

/** Refuses types of two architectures, from which the architecture of the image cannot be derived. */
export function validateOneArchitecture(types: readonly string[]): readonly CheckFailure[] {
    const armTypes = findIncompatibleTypes("x86_64", types);
    if (armTypes.length === 0 || armTypes.length === types.length) return [];
    const reason = `Some are for arm64 (${armTypes.join(", ")}) and the others for x86_64, but all nodes start from one image. Give types of one architecture.`;
    return [{ property: "instanceTypes", reason }];
}

function joinWithAnd(texts: ReadonlySet<string>): string {
    return [...texts].join(" and ");
}
