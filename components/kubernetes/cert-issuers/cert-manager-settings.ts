/** Defines the defaults and limits of CertIssuers' `certManager`, and builds the values of its Helm chart. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { checkedText, textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, rule } from "../../shared/arguments/rules";
import { allowNoValue, schemaFor, type Settings } from "../../shared/arguments/schema";
import { isObject } from "../../shared/arguments/type-guards";
import { namespaceField, serviceAccountField } from "../api/fields";
import type { CertManagerChartArgs, ExistingCertManagerArgs } from "./args";

export const DEFAULT_VERSION = "v1.21.4";
const CHART_ACCOUNT = "cert-manager";

/** Both forms of `certManager` in one type. With `existingVersion`, the chart's properties are ignored. */
export type CertManagerArgs = CertManagerChartArgs & Partial<ExistingCertManagerArgs>;
type ParsedManager = Settings<CertManagerArgs, typeof certManagerSchema>;
type ChartValues = Readonly<Record<string, unknown>>;

export interface CertManagerSettings {
    /** The minor version: 21 for "v1.21.4". */
    readonly minor: number;
    readonly version: string;
    readonly namespace: string;
    /** Where ClusterIssuers have their secrets and service accounts. */
    readonly resourceNamespace: string;
    readonly serviceAccount: string;
    /** Undefined if cert-manager is already installed. */
    readonly chart: { readonly repository: pulumi.Input<string> } | undefined;
}

const versionField = checkedText((version) =>
    parseMinor(version) >= 12 && /^v?1\.\d+\.\d/.test(version)
        ? undefined
        : `Unsupported cert-manager version ${JSON.stringify(version.slice(0, 40))}. Use 1.12 or later, with all three numbers, such as "${DEFAULT_VERSION}".`,
);

const existingVersionField = textField(
    (version) => parseMinor(version) >= 0,
    `Not a version of cert-manager 1. Use the tag of its controller's image, such as "${DEFAULT_VERSION}".`,
);

export const certManagerSchema = schemaFor<CertManagerArgs>()
    .fields({
        version: versionField.default(DEFAULT_VERSION),
        namespace: namespaceField.default("cert-manager"),
        existingVersion: existingVersionField,
        clusterResourceNamespace: namespaceField,
        serviceAccount: serviceAccountField.default(CHART_ACCOUNT),
        repository: textField(
            /^(https|oci):\/\/[^\s@]+$/,
            "Use a URL that begins with https:// or oci://.",
        ).default("https://charts.jetstack.io"),
        values: allowNoValue(z.record(z.string(), z.unknown())).default({}),
    })
    .check(
        rule(({ existingVersion, values: { extraArgs } }, refuse) => {
            if (existingVersion !== undefined || !Array.isArray(extraArgs)) return;
            const reason = `With ${RESOURCE_NAMESPACE_FLAG}, ClusterIssuers do not find the secrets in the component's namespace. Remove that flag.`;
            if (
                knownEntries<unknown>(extraArgs).some(([, flag]) =>
                    String(flag).includes(RESOURCE_NAMESPACE_FLAG),
                )
            )
                refuse("values.extraArgs", reason);
        }),
    );

function parseMinor(version: string): number {
    return Number(/^v?1\.(\d{1,3})(\.\d{1,3}([-+][\w.+-]+)?)?$/.exec(version)?.[1]);
}

export function getMinor({ version, existingVersion = version }: ParsedManager): number {
    return parseMinor(existingVersion);
}

export function getControllerAccount(manager: ParsedManager): string {
    return isGiven(manager, "existingVersion") ? manager.serviceAccount : CHART_ACCOUNT;
}

export function getResourceNamespace(manager: ParsedManager): string {
    return (
        (isGiven(manager, "existingVersion") ? manager.clusterResourceNamespace : undefined) ??
        manager.namespace
    );
}

/** Lets Issuers use the controller's own permissions on AWS, as ClusterIssuers do. */
export const AMBIENT_FLAG = "--issuer-ambient-credentials";

export function setsAmbientFlag({ extraArgs, config }: ChartValues): boolean {
    const flags: unknown[] = Array.isArray(extraArgs) ? extraArgs : [];
    return (
        flags.some((flag) => flag === AMBIENT_FLAG || flag === `${AMBIENT_FLAG}=true`) ||
        (isObject(config) && config.issuerAmbientCredentials === true)
    );
}

export function resolveCertManager(manager: ParsedManager): CertManagerSettings {
    const { existingVersion, version, namespace, repository } = manager;
    return {
        minor: getMinor(manager),
        version: existingVersion ?? version,
        namespace,
        resourceNamespace: getResourceNamespace(manager),
        serviceAccount: getControllerAccount(manager),
        chart: existingVersion === undefined ? { repository } : undefined,
    };
}

/** For an OCI registry, `chart` is the full URL and `repo` is absent. */
export function locateChart(repository: string): { readonly chart: string; readonly repo?: string } {
    if (repository.startsWith("oci://")) return { chart: `${repository.replace(/\/$/, "")}/cert-manager` };
    return { chart: "cert-manager", repo: repository };
}

/** A controller flag that users must not pass, because the chart sets it. */
const RESOURCE_NAMESPACE_FLAG = "--cluster-resource-namespace";

/** Marks a chart value that users must not set. No user value equals it, so `findConflicts` always reports the key. */
const FORBIDDEN = Symbol("forbidden");

/** Chart values that users must not set: the component installs the CRDs and relies on the default names. */
export const FORBIDDEN_VALUES: ChartValues = {
    installCRDs: FORBIDDEN,
    namespace: FORBIDDEN,
    clusterResourceNamespace: FORBIDDEN,
    fullnameOverride: FORBIDDEN,
    nameOverride: FORBIDDEN,
    serviceAccount: { name: FORBIDDEN, create: FORBIDDEN },
};

/**
 * Returns the chart values that install the CRDs and enable Gateway API. The keys differ between chart versions. Charts
 * before 1.21 silently ignore an unknown key, and later charts reject it.
 */
export function buildChartValues(
    minor: number,
    enableGatewayApi: boolean,
    enableListenerSets = false,
): ChartValues {
    const crds = minor < 15 ? { installCRDs: true } : { crds: { enabled: true, keep: true } };
    if (!enableGatewayApi) return crds;
    if (minor < 15) return { ...crds, featureGates: "ExperimentalGatewayAPISupport=true" };
    return {
        ...crds,
        config: {
            apiVersion: "controller.config.cert-manager.io/v1alpha1",
            kind: "ControllerConfiguration",
            ...(minor < 21
                ? {
                      enableGatewayAPI: true,
                      ...(enableListenerSets && { enableGatewayAPIListenerSet: true }),
                  }
                : { gatewayAPI: { enabled: true, ...(enableListenerSets && { enableListenerSet: true }) } }),
            ...(enableListenerSets && { featureGates: { ListenerSets: true } }),
        },
    };
}

/** Merges chart values recursively. On a conflict, `componentValues` wins. */
export function mergeValues(userValues: ChartValues, componentValues: ChartValues): ChartValues {
    const entries = Object.entries(componentValues).map(([key, value]): [string, unknown] => {
        const userValue = userValues[key];
        return [key, isObject(value) && isObject(userValue) ? mergeValues(userValue, value) : value];
    });
    return { ...userValues, ...Object.fromEntries(entries) };
}

/** Returns the paths at which the user's values conflict with the component's. */
export function findConflicts(userValues: ChartValues, componentValues: ChartValues): readonly string[] {
    return Object.entries(componentValues).flatMap(([key, value]) => {
        const userValue = ifKnown(userValues, key);
        if (userValue === undefined) return [];
        if (isObject(value) && isObject(userValue))
            return findConflicts(userValue, value).map((path) => `${key}.${path}`);
        return userValue === value ? [] : [key];
    });
}
