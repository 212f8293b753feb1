/** Defaults an SdkProfile's region and endpoint to those that the deployment itself uses. */
import { PortcullisError } from "../../shared/errors";
import { AmbiguousProfile } from "../settings/default-profile";
import { buildDefaultEndpoint, extractEndpointRegion } from "../settings/endpoint";
import type { AccountLocation } from "../settings/settings";

type Inputs = Readonly<Record<string, unknown>>;
type GetLocation = (previous?: { region: string; endpoint: string | undefined }) => AccountLocation;

/**
 * Fills in a missing `region`, from the host name in `endpoint` if possible. Failing that, the region and any custom
 * endpoint come from the deployment's settings. If those are invalid, the previous deployment's inputs are used.
 */
export function withDefaultLocation(
    inputs: Inputs,
    previousInputs: Inputs,
    getLocation: GetLocation,
): Inputs {
    if (inputs.region !== undefined) return inputs;
    const endpointRegion =
        typeof inputs.endpoint === "string" ? extractEndpointRegion(inputs.endpoint) : undefined;
    if (endpointRegion !== undefined) return { region: endpointRegion, ...inputs };
    const { region, endpoint } = getLocationOrFallback(getLocation, previousInputs);
    return { region, ...(endpoint !== undefined && { endpoint }), ...inputs };
}

function getLocationOrFallback(getLocation: GetLocation, { region, endpoint }: Inputs): Inputs {
    try {
        const lastEndpoint = typeof endpoint === "string" ? endpoint : undefined;
        const location = getLocation(
            typeof region === "string" ? { region, endpoint: lastEndpoint } : undefined,
        );
        // The default endpoint is omitted, because clients derive it from the region.
        const isDefaultEndpoint = location.endpoint === buildDefaultEndpoint(location.region.value);
        return { region: location.region.value, ...(!isDefaultEndpoint && { endpoint: location.endpoint }) };
    } catch (error) {
        if (error instanceof PortcullisError && !(error instanceof AmbiguousProfile))
            return { region, endpoint };
        throw error;
    }
}
