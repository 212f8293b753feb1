/** Detects mistyped OUTSCALE region names, and suggests the intended region. */
import { buildDefaultEndpoint } from "./endpoint";
import type { AccountLocation } from "./settings";
import { nameSetting } from "../../shared/text/naming";

/** Source: OUTSCALE user guide, regions and endpoints. */
const KNOWN_REGIONS = ["eu-west-2", "us-east-2", "us-west-1", "ap-northeast-1", "cloudgouv-eu-west-1"];
/** The pattern of all region names. An unlisted name that matches is accepted, because the region may be new. */
const REGION_PATTERN = /^(?:[a-z]+-)?[a-z]{2}-(?:(?:north|south)?(?:east|west)|north|south|central)-[1-9]$/;

/** Returns a message if the region cannot be one of OUTSCALE's. With a custom endpoint, any region is accepted. */
export function findRegionProblem({ region, endpoint }: AccountLocation): string | undefined {
    if (REGION_PATTERN.test(region.value) || endpoint !== buildDefaultEndpoint(region.value))
        return undefined;
    return `OUTSCALE has no region "${region.value}" (from ${formatSettingName(region.name)}). ${suggestRegion(region.value)}`;
}

/** Describes the region in use and the setting that chose it, for errors that a wrong region may have caused. */
export function describeRegionInUse(location: AccountLocation): string {
    const { name, value } = location.region;
    return findRegionProblem(location) ?? `The region is "${value}" (from ${formatSettingName(name)}).`;
}

/** Adds the namespace to a Pulumi config key. Other names, such as a variable's, stay as they are. */
function formatSettingName(name: string): string {
    return name === "region" || name === "endpoint" ? nameSetting(name) : name;
}

function suggestRegion(region: string): string {
    const match = KNOWN_REGIONS.find((candidate) => sortCharacters(candidate) === sortCharacters(region));
    return match === undefined ? `Its regions are ${KNOWN_REGIONS.join(", ")}.` : `Did you mean ${match}?`;
}

/** Sorts the name's letters and digits, so that names match despite swapped letters or missing hyphens. */
function sortCharacters(region: string): string {
    return (region.match(/[a-z0-9]/g) ?? []).sort().join("");
}
