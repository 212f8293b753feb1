/** Defines the policy that requires `protect`, the list of callers whom no change may lock out, at every gate. */
import type { ResourceValidationPolicy } from "@pulumi/policy";
import { toEngineTypes } from "../provider/engine/engine-names";
import { isFullyKnown } from "../provider/shared/access/gate";
import { readRecordedAccess } from "../provider/shared/access/stored/record";
import { resolvePolicySettings, type AccessPolicyOptions } from "./options";
import { unwrapProperties, type PlainObject, type PlainValue } from "./properties";
import { RESOURCE_TYPES } from "../provider/catalogue";

export function createProtectPolicy(options: AccessPolicyOptions): ResourceValidationPolicy {
    return {
        name: "access-is-protected",
        description: "A component or resource that controls access lists at least one caller in `protect`.",
        enforcementLevel: resolvePolicySettings(options).requireProtect,
        severity: "high",
        validateResource: ({ type, name, props }, report) => {
            const subject = findUnprotected(type, name, unwrapProperties(props));
            if (subject !== undefined)
                report(
                    `${subject} protects nobody. List the callers who must keep access in its \`protect\` argument.`,
                );
        },
    };
}

const RESOURCE_TOKENS = Object.entries(RESOURCE_TYPES).flatMap(([token, entry]) =>
    "needsProtect" in entry ? token : [],
);

/**
 * Returns the type and name of the component or resource whose `protect` is missing or empty, such as
 * `VaultCluster "main"`. A list that is not known yet passes, and is checked again in the deployment.
 */
export function findUnprotected(type: string, name: string, properties: PlainObject): string | undefined {
    if (toEngineTypes("shared:AccessRecord").includes(type)) return findUnprotectedComponent(properties);
    const token = RESOURCE_TOKENS.find((candidate) => toEngineTypes(candidate).includes(type));
    const { protect = [], plan, component, clientCertificates } = properties;
    if (token === undefined || plan !== undefined || !isEmptyList(protect)) return undefined;
    // A plan with certificates does not store its list, so no policy can see it. AccountMfa's final proof repeats it.
    if (token === "outscale:ApiAccessPlan" && clientCertificates !== undefined) return undefined;
    if (typeof component === "string") return `AccountMfa "${component}"`;
    return `${token.slice(token.indexOf(":") + 1)} "${name}"`;
}

function findUnprotectedComponent(record: PlainObject): string | undefined {
    const { componentType, componentName, protectedCount, access } = record;
    if (protectedCount !== 0 || typeof componentType !== "string" || typeof componentName !== "string")
        return undefined;
    // `protect` can list nobody without a gate, as where only expiries are recorded, or at a provider without roles.
    const isEmpty = readRecordedAccess({ access })?.gates.every(
        (gate) => gate.entries.length === 0 && isFullyKnown(gate),
    );
    return isEmpty === true ? undefined : `${componentType} "${componentName}"`;
}

function isEmptyList(value: PlainValue | undefined): boolean {
    return Array.isArray(value) && value.length === 0;
}
