/** Rejects resource options that Pulumi would accept but that would have no effect. */
import type * as pulumi from "@pulumi/pulumi";
import { isPlainObject } from "../../shared/text/mask-arguments";
import { PACKAGE } from "../engine-names";
import { throwIfFailures } from "../../shared/invalid-args";
import type { CheckFailure } from "../resource";
import { getProviderPackage } from "./internals";
import { quoteArgument, spellArgument } from "../../shared/text/naming";

/** Maps the name of each unsupported option to advice on what to do instead. */
export type UnsupportedOptions = Readonly<Record<string, string>>;

export const TIMEOUT_OPTIONS: UnsupportedOptions = {
    customTimeouts: "Each call to the account has its own time limit. Remove the option.",
};

const PROVIDER_REMEDY = `Pass a \`Provider\` of pulumi-portcullis instead, or list both providers in ${quoteArgument("providers")}: new Provider("shop", { profile: "shop" }).`;

/** @throws PortcullisError `InvalidInput`, listing every unsupported option that is set, and `otherFailures` */
export function validateOptions(
    type: string,
    name: string,
    opts: pulumi.ResourceOptions,
    unsupported: UnsupportedOptions,
    otherFailures: readonly CheckFailure[] = [],
): void {
    const failures = Object.entries(opts).flatMap(([option, value]): CheckFailure[] => {
        if (!Object.hasOwn(unsupported, option) || !isSet(value)) return [];
        const reason = `It would have no effect. ${unsupported[option] ?? ""}`;
        return [{ property: `option ${spellArgument(option)}`, reason }];
    });
    throwIfFailures(type, name, [...failures, ...otherFailures]);
}

/**
 * Returns a failure if an OUTSCALE resource was given another package's provider. That provider would be ignored, and
 * the account in the environment would be used instead.
 * @param owner the resource whose `providers` option applies: the component itself, or a custom resource's parent
 */
export function findForeignProvider(
    { provider }: pulumi.ResourceOptions,
    owner: pulumi.Resource | undefined,
): readonly CheckFailure[] {
    const providerPackage = provider && getProviderPackage(provider);
    // "pulumi-nodejs" is the package of dynamic providers, which Portcullis also uses.
    if (providerPackage === PACKAGE || providerPackage === "pulumi-nodejs") return [];
    // `getProvider` looks only at the package part of the type, so "index:Any" is a placeholder.
    if (owner?.getProvider(`${PACKAGE}:index:Any`) !== undefined) return [];
    const foreignPackage = providerPackage ?? (owner?.getProvider("outscale:index:Any") && "outscale");
    if (foreignPackage === undefined) return [];
    const reason = `The settings of a provider of the package "${foreignPackage}" cannot be used. ${PROVIDER_REMEDY}`;
    return [{ property: providerPackage === undefined ? "option providers" : "option provider", reason }];
}

/** Treats empty values as unset, because programs in other languages send them for omitted options. */
function isSet(value: unknown): boolean {
    if (Array.isArray(value)) return value.length > 0;
    if (isPlainObject(value)) return Object.values(value).some(isSet);
    return value !== undefined && value !== null && value !== "" && value !== false;
}
