/** Resolves an OUTSCALE account's region, and normalizes the URL of its API endpoint. */
import { rejectSetting } from "../../shared/settings/reject";
import type { NamedSetting } from "../../shared/settings/sources";

const API_PATH = "/api/v1";
const DEFAULT_REGION = "eu-west-2";

/**
 * Returns the configured region. Without one, falls back to the region in the endpoint's host name, and then to
 * eu-west-2. The result's `name` says which setting supplied the region, for error messages.
 */
export function resolveRegion(
    region: NamedSetting | undefined,
    endpoint: NamedSetting | undefined,
): NamedSetting {
    if (region !== undefined) {
        if (isRegionName(region.value)) return region;
        const { name } = region;
        rejectSetting(name, `${name} is not a valid region name.`, "Use a name such as eu-west-2.");
    }
    const endpointRegion = extractEndpointRegion(endpoint?.value ?? "");
    return endpoint !== undefined && endpointRegion !== undefined
        ? { name: endpoint.name, value: endpointRegion }
        : { name: "the default", value: DEFAULT_REGION };
}

/** Checks the syntax of a region name. The check is loose, because a custom endpoint may have any region. */
export function isRegionName(text: string): boolean {
    return /^[a-z0-9]+(-[a-z0-9]+)*$/.test(text);
}

/** Extracts the region from an `api.<region>.outscale.com` endpoint. Returns undefined for other hosts. */
export function extractEndpointRegion(endpoint: string): string | undefined {
    return /^(?:https:\/\/)?api\.([a-z0-9-]+)\.outscale\.com(?=[:/]|$)/i.exec(endpoint)?.[1];
}

export function buildDefaultEndpoint(region: string): string {
    return `https://api.${region}.outscale.com${API_PATH}`;
}

/** Returns the endpoint as `https://<host>[:port][/path]/api/v1`, and throws if it is not an HTTPS URL. */
export function resolveEndpoint(setting: NamedSetting | undefined, region: string): string {
    if (setting === undefined) return buildDefaultEndpoint(region);
    const text = setting.value.replaceAll("{region}", region);
    const url = parseUrl(text);
    if (url?.protocol === "http:") {
        rejectSetting(
            setting.name,
            `${setting.name} uses HTTP without TLS.`,
            "Use https://. If a private CA signed the endpoint's certificate, set caFile (or OSC_CA_FILE).",
        );
    }
    return (
        normalizeEndpoint(text) ??
        rejectSetting(
            setting.name,
            `${setting.name} is not the URL of an API endpoint.`,
            "Use the form https://api.eu-west-2.outscale.com/api/v1, without a user, query or fragment.",
        )
    );
}

/** Adds a missing scheme and `/api/v1`. Returns undefined if the URL is not HTTPS, or has a user, query or hash. */
export function normalizeEndpoint(text: string): string | undefined {
    const url = parseUrl(text);
    const forbiddenParts = [url?.username, url?.password, url?.search, url?.hash].join("");
    if (url?.protocol !== "https:" || forbiddenParts !== "") return undefined;
    // `/api/latest` is the same API as `/api/v1`.
    const path = url.pathname.replace(/\/+$/, "").replace(/\/api\/(v1|latest)$/, "");
    return `https://${url.host}${path}${API_PATH}`;
}

function parseUrl(text: string): URL | undefined {
    const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `https://${text}`;
    return URL.parse(url) ?? undefined;
}
