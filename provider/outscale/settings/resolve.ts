/** Resolves an OUTSCALE account's settings from the stack's configuration, the environment and the profile files. */
import { tryOrUndefined } from "../../shared/errors";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { rejectSetting } from "../../shared/settings/reject";
import type { NamedSetting } from "../../shared/settings/sources";
import type { ClientCertificate } from "../api/identity";
import { loadCaCertificates, loadClientCertificate, hasCertificateSetting } from "./certificate";
import { chooseDefaultProfile } from "./default-profile";
import { resolveEndpoint, resolveRegion } from "./endpoint";
import { readStackConfigLayer, readEnvironmentLayers, readProfileLayer, type Layer } from "./layers";
import { findProfile, findProfileMarks, type ProfileSearch } from "./profiles";
import type { AccountLocation, OutscaleSettings, SettingSources } from "./settings";

/**
 * Takes each setting from the first of these sources that has it:
 *
 * 1. the stack's configuration, followed directly by the profile that it names in `profile`, if any;
 * 2. the environment: `OSC_*`, then the older `OUTSCALE_*`;
 * 3. the profile named by OSC_PROFILE, else the one that octl has marked, else `default`, in the file named by
 *    `configFile` or OSC_CONFIG_FILE, else in `~/.osc/config.json`, else in `~/.osc_sdk/config.json`;
 * 4. the defaults: region eu-west-2, and OUTSCALE's endpoint for the region.
 *
 * The access key and the secret key must come from the same source, and so must a certificate and its private key. A
 * profile is read from one file only.
 * @throws PortcullisError `InvalidConfiguration`, which names the setting and the remedy and shows no secret.
 */
export function resolveSettings(sources: SettingSources): OutscaleSettings {
    const resolvers = createSettingResolvers(sources);
    const { region, endpoint } = resolvers.location();
    const caPem = resolvers.caCertificates();
    const certificate = resolvers.certificate();
    const { profile } = resolvers;
    return {
        ...resolvers.keys(),
        region: region.value,
        endpoint,
        ...(caPem !== undefined && { caPem }),
        ...(certificate && { certificate }),
        ...(profile !== undefined && { profile }),
    };
}

type KeyPair = Pick<OutscaleSettings, "accessKey" | "accessKeyName" | "secretKey">;

/** Resolves each group of settings separately, so that an error in one group does not hide errors in the others. */
export interface SettingResolvers {
    readonly keys: () => KeyPair;
    readonly location: () => AccountLocation;
    readonly caCertificates: () => string | undefined;
    readonly certificate: () => ClientCertificate | undefined;
    /** The name of the profile that was read, if any. */
    readonly profile: string | undefined;
}

/** Reads each source of settings into a `Layer`, and returns the resolvers. Throws if the profile cannot be read. */
export function createSettingResolvers(
    sources: SettingSources,
    defaultProfile = resolveDefaultProfile(sources),
): SettingResolvers {
    refusePlainHttp(sources);
    const profileSearch = findProfile(sources, defaultProfile);
    const layers = listLayersByPrecedence(sources, profileSearch);
    const certificateLayer = layers.find(hasCertificateSetting);
    const caFile = findFirstSetting(layers, "caFile");
    return {
        keys: () => resolveKeyPair(layers, profileSearch),
        location: () => resolveLocationFromLayers(layers),
        caCertificates: () => caFile && loadCaCertificates(caFile, sources),
        certificate: () => certificateLayer && loadClientCertificate(certificateLayer, sources),
        profile: profileSearch.layer && profileSearch.profileName,
    };
}

/**
 * Resolves only the region and the endpoint, like `resolveSettings`. Needs no access key.
 * @param previous an earlier result. It replaces the profile if octl has marked one, because the mark may have moved.
 */
export function resolveLocation(
    sources: SettingSources,
    previous?: Readonly<{ region: string; endpoint?: string | undefined }>,
): AccountLocation {
    if (previous === undefined || findProfileMarks(sources) === undefined)
        return createSettingResolvers(sources, resolveDefaultProfile(sources, "location")).location();
    const layer = readProfileLayer(previous, "the last deployment");
    return resolveLocationFromLayers(listLayersByPrecedence(sources, { layer }));
}

/** Returns the profile to use if none is named. @throws AmbiguousProfile if several differ in what is `needed` */
export function resolveDefaultProfile(
    sources: SettingSources,
    needed: "account" | "location" = "account",
): string {
    const describeTarget = (name: string): string | undefined => {
        const search = findProfile(sources, name);
        const layers = listLayersByPrecedence(sources, search);
        const key = findFirstSetting(layers, "accessKey");
        if (search.layer === undefined || key === undefined) return undefined;
        const { region, endpoint } = resolveLocationFromLayers(layers);
        return JSON.stringify([region.value, endpoint, needed === "account" && key.value]);
    };
    return (
        sources.arguments.defaultProfile ?? chooseDefaultProfile(findProfileMarks(sources), describeTarget)
    );
}

/** Lists the profiles that may lead to a deployed stack's account, the likeliest first. Empty if no mark applies. */
export function listProfileCandidates(
    sources: SettingSources,
    recorded: readonly string[],
): readonly string[] {
    const marks = findProfileMarks(sources);
    if (marks === undefined) return [];
    const hasKey = (name: string): boolean =>
        findFirstSetting(listLayersByPrecedence(sources, findProfile(sources, name)), "accessKey") !==
        undefined;
    // A broken profile is only reported if it is used.
    return [...new Set([...recorded, "default", ...marks.names])].filter(
        (name) => tryOrUndefined(() => hasKey(name)) ?? true,
    );
}

function resolveLocationFromLayers(layers: readonly Layer[]): AccountLocation {
    const endpoint = findFirstSetting(layers, "endpoint");
    const region = resolveRegion(findFirstSetting(layers, "region"), endpoint);
    return { region, endpoint: resolveEndpoint(endpoint, region.value) };
}

function listLayersByPrecedence(
    sources: SettingSources,
    profileSearch: Pick<ProfileSearch, "layer">,
): readonly Layer[] {
    const profile = profileSearch.layer === undefined ? [] : [profileSearch.layer];
    const isProfileNamedByStack = (sources.arguments.profile?.trim() ?? "") !== "";
    const environment = readEnvironmentLayers(sources.environment);
    const otherLayers = isProfileNamedByStack ? [...profile, ...environment] : [...environment, ...profile];
    return [readStackConfigLayer(sources.arguments), ...otherLayers];
}

function findFirstSetting(
    layers: readonly Layer[],
    key: "accessKey" | "region" | "endpoint" | "caFile",
): NamedSetting | undefined {
    return layers.map((layer) => layer[key]).find((value) => value !== undefined);
}

function resolveKeyPair(layers: readonly Layer[], profileSearch: ProfileSearch): KeyPair {
    const layer = layers.find(
        ({ accessKey, secretKey }) => accessKey !== undefined || secretKey !== undefined,
    );
    if (layer === undefined) {
        const { existingNames, missingKeysReason: reason, profileName, file } = profileSearch;
        const names = joinNamesTruncated([...new Set(existingNames)], 10);
        const profilesNote = existingNames.length === 0 ? "" : ` (profiles that exist: ${names})`;
        return rejectSetting(
            "accessKeyId",
            `No access key and secret key were found${reason === undefined ? "" : `: ${reason}`}.`,
            "Set OSC_ACCESS_KEY and OSC_SECRET_KEY, or accessKeyId and secretKeyId (as a secret) in the stack's " +
                `configuration, or access_key and secret_key in profile "${profileName}" of ${file}${profilesNote}.`,
        );
    }
    const { accessKey, secretKey, keyNames } = layer;
    if (accessKey === undefined || secretKey === undefined) {
        const [presentName, missingName] = accessKey === undefined ? [keyNames[1], keyNames[0]] : keyNames;
        return rejectSetting(
            missingName,
            `${presentName} is set, but ${missingName} is not.`,
            "Set both in the same place: an access key and its secret key are never read from different places.",
        );
    }
    for (const { name, value } of [accessKey, secretKey]) {
        if (!/^[\x21-\x7e]+$/.test(value)) {
            rejectSetting(
                name,
                `${name} contains characters that are not allowed in OUTSCALE keys.`,
                "Copy only the key, without spaces or line breaks.",
            );
        }
    }
    return { accessKey: accessKey.value, accessKeyName: accessKey.name, secretKey: secretKey.value };
}

function refusePlainHttp({ environment }: SettingSources): void {
    if (environment.OSC_PROTOCOL?.trim().toLowerCase() !== "http") return;
    rejectSetting("OSC_PROTOCOL", "OSC_PROTOCOL disables TLS.", "Unset it: calls are only made over HTTPS.");
}
