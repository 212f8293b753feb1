/** Strict providers for the engine of sdk/testing: they know which changes replace a resource, and what services refuse. */
import { isDnsLabel, isSubdomain } from "../../../../components/kubernetes/api/names";
import { GRANT_INPUTS } from "../../../../provider/shared/access/record";
import type { ProviderResult, Providers } from "../../../../sdk/testing/providers/contract";
import { EMPTY_STATE, type Registration, type StoredResource } from "../../../../sdk/testing/state";
import { listForcedReplaces } from "../../../../sdk/testing/steps";
import { serializeValues } from "../../../../sdk/testing/values";
import * as aws from "../../../../tools/pulumi/plugins/aws/provider";
import {
    asProperties,
    isSameValue,
    UNKNOWN,
    unwrapSecrets,
    type Properties,
} from "../../../../tools/pulumi/plugins/values";

type Resource = Pick<Registration, "urn" | "type" | "name" | "inputs">;

export interface ProviderOptions {
    readonly isPreview?: boolean;
    /** More outputs of a resource. */
    readonly outputs?: (resource: Resource) => Properties | undefined;
}

const REGION = "eu-west-3";
const READY = { conditions: [{ type: "Ready", status: "True" }] };
const ignore = (): void => undefined;

/** Inputs of other providers than AWS's that cannot change in place, by the end of the type. */
const REPLACING: Readonly<Record<string, readonly string[]>> = {
    ":ConfigMap": ["data"],
    ":RoleBinding": ["roleRef"],
    ":Release": ["name", "namespace"],
    ":Mount": ["type"],
    ":AuthBackend": ["type"],
    ":Policy": ["name"],
    ":AuthBackendRole": ["backend", "roleName"],
    ":AuthBackendRoleSecretId": ["backend", "roleName", "cidrLists", "metadata", "wrappingTtl"],
    ":SecretBackendRole": ["backend", "name"],
    ":SecretBackendCa": ["backend"],
    ":Source": ["value"],
};

/** The inputs by which a service knows an object that can exist only once, if they are not just its `name`. */
const IDENTIFYING: Readonly<Record<string, readonly string[]>> = {
    ":RolePolicy": ["role", "name"],
    ":RolePolicyAttachment": ["role", "policyArn"],
    ":PolicyAttachment": ["policyId", "targetId"],
    ":PodIdentityAssociation": ["clusterName", "namespace", "serviceAccount"],
    ":SecurityGroupIngressRule": ["securityGroupId", "fromPort", "cidrIpv4", "referencedSecurityGroupId"],
    ":SecurityGroupEgressRule": ["securityGroupId", "fromPort", "cidrIpv4", "referencedSecurityGroupId"],
    ":Bucket": ["bucket"],
    ":Mount": ["path"],
    ":AuthBackend": ["path"],
    ":AuthBackendRole": ["backend", "roleName"],
};

/** Inputs that set work off, and that a refresh cannot read back. */
const WRITE_ONLY: Readonly<Record<string, readonly string[]>> = {
    ":Invocation": ["input"],
    ":Endpoint": ["dataJson"],
    ":CustomKeyStore": ["keyStorePassword"],
};

const lookUp = (table: typeof REPLACING, type: string) => table[type.slice(type.lastIndexOf(":"))];
const metadataOf = (inputs: Properties): Properties => asProperties(unwrapSecrets(inputs.metadata));

export const writeOnlyInputs = (type: string): readonly string[] => lookUp(WRITE_ONLY, type) ?? [];

export function createStrictProviders(options: ProviderOptions): Providers {
    return {
        apply: (resource, old) => applyResource(resource, old, options),
        delete: () => Promise.resolve(),
        call: ({ token, inputs }) =>
            Promise.resolve(token.startsWith("aws:") ? aws.invoke(token, inputs, REGION) : {}),
        snapshot: () => EMPTY_STATE,
    };
}

async function applyResource(
    declared: Registration,
    old: StoredResource | undefined,
    options: ProviderOptions,
): Promise<ProviderResult> {
    const given = Object.entries(declared.inputs).filter(([key]) => !key.startsWith("__"));
    const inputs = await serializeValues(Object.fromEntries(given));
    if (declared.type.endsWith(":Refusal"))
        throw Object.assign(new Error(String(inputs.message)), { name: "Refusal" });
    const resource = { ...declared, inputs };
    const changed = old ? listChanged(old.inputs, inputs) : [];
    if (old && changed.length === 0)
        return {
            operation: "same",
            id: old.id,
            outputs: resource.isCustom ? old.outputs : {},
            checkedInputs: inputs,
        };
    // `replaceOnChanges` is only followed where it keeps a failed update from counting as done.
    const forced = listForcedReplaces(resource, changed).filter((key) =>
        writeOnlyInputs(resource.type).includes(key),
    );
    const replaces = old && resource.isCustom ? [...forced, ...listReplaces(resource, old)] : [];
    const { id, outputs } = computeOutputs(
        resource,
        replaces.length === 0 ? old : undefined,
        options.isPreview ?? false,
    );
    return {
        operation: old === undefined ? "create" : replaces.length === 0 ? "update" : "replace",
        id,
        outputs: resource.isCustom ? { ...outputs, ...options.outputs?.(resource) } : {},
        checkedInputs: inputs,
        replaces,
    };
}

/** A record's diff ignores the values of its grants. */
export function listChanged(olds: Properties, news: Properties): readonly string[] {
    return Object.keys({ ...olds, ...news }).filter(
        (key) => !GRANT_INPUTS.includes(key) && !isSameValue(olds[key], news[key]),
    );
}

function listReplaces({ urn, type, inputs }: Resource, old: StoredResource): readonly string[] {
    // The provider reads the default of a property that was taken away.
    if (type.startsWith("aws:")) return aws.diff(urn, { ...old.outputs, ...old.inputs }, inputs).replaces;
    const identifying = type.startsWith("kubernetes:") ? ["name", "namespace"] : [];
    return [
        ...(lookUp(REPLACING, type) ?? []).filter((name) => !isSameValue(old.inputs[name], inputs[name])),
        ...identifying.filter((name) => metadataOf(old.inputs)[name] !== metadataOf(inputs)[name]),
    ];
}

/** Undefined where a second object can stand beside the first. */
export function identityOf({ type, inputs }: Resource): string | undefined {
    const { name, namespace } =
        type.startsWith("kubernetes:") && inputs.metadata ? metadataOf(inputs) : inputs;
    const names = lookUp(IDENTIFYING, type);
    if (name === undefined && (names?.includes("name") ?? true)) return undefined;
    if (!/^(aws|kubernetes|vault):/.test(type)) return undefined;
    return JSON.stringify([
        type,
        ...(names?.map((each) => inputs[each]) ?? [inputs.backend, namespace, name]),
    ]);
}

/** What its service would refuse, or would not store. */
export function findFaults({ urn, type, name, inputs }: Resource): readonly string[] {
    if (type.startsWith("aws:")) {
        const isReserved =
            type.endsWith(":Document") && /^"(aws|amazon|amzn)/i.test(JSON.stringify(inputs.name ?? name));
        const reasons = aws.check(urn, inputs, REGION).failures.map(({ reason }) => reason);
        return isReserved ? [...reasons, "SSM reserves this name."] : reasons;
    }
    if (!type.startsWith("kubernetes:") || inputs.metadata === undefined) return [];
    const metadata = metadataOf(inputs);
    const isValid = (value: unknown, check: (text: string) => boolean): boolean =>
        typeof value !== "string" || value === UNKNOWN || check(value);
    return [
        ...(isValid(metadata.name, isSubdomain) && isValid(metadata.namespace, isDnsLabel)
            ? []
            : ["Invalid name."]),
        ...["labels", "annotations"]
            .filter((key) => isSameValue(metadata[key], {}))
            .map((key) => `The server drops empty ${key}, so that every preview shows a change.`),
    ];
}

/** The id and outputs after a creation, or after an update of `old`. A preview knows little of either. */
function computeOutputs(
    { urn, type, name, inputs }: Resource,
    old: { readonly id: string; readonly outputs: Properties } | undefined,
    isPreview: boolean,
): { readonly id: string; readonly outputs: Properties } {
    const id = old?.id ?? (isPreview ? "" : `${name}-id`);
    if (type.startsWith("aws:")) {
        if (isPreview) return { id, outputs: aws.previewOutputs(urn, inputs, REGION, old?.outputs) };
        if (old !== undefined) return { id, outputs: aws.update(id, urn, old.outputs, inputs, ignore).outs };
        const created = aws.create(urn, inputs, REGION, ignore);
        return { id: created.id, outputs: created.outs };
    }
    if (type.endsWith(":SecretBackendCa") && !isPreview)
        return { id, outputs: { ...inputs, publicKey: `ecdsa-sha2-nistp256 ${id}` } };
    if (!type.startsWith("kubernetes:") || inputs.metadata === undefined || isPreview)
        return { id, outputs: inputs };
    return { id, outputs: { ...inputs, metadata: { ...metadataOf(inputs), uid: id }, status: READY } };
}
