/** Keeps track of the secret arguments that the plugin has passed to a component as plain values. */
import * as pulumi from "@pulumi/pulumi";
import { packJson } from "../../../provider/shared/access/stored/packed";
import { mapValues } from "../../../provider/shared/group-by";
import { isDeferred } from "./type-guards";

const secretsByResource = new WeakMap<pulumi.Resource, readonly string[]>();

/** The plugin calls this for a component and each of its children. */
export function setUnwrappedSecrets(resource: pulumi.Resource, secrets: readonly string[]): void {
    secretsByResource.set(resource, secrets);
}

export function getUnwrappedSecrets(resource: pulumi.Resource): readonly string[] {
    return secretsByResource.get(resource) ?? [];
}

/** Returns whether a string in the plain value, at any depth, contains one of the secrets. */
export function quotesSecret(value: unknown, secrets: readonly string[]): boolean {
    if (typeof value === "string") return secrets.some((secret) => containsSecret(value, secret));
    return (
        secrets.length > 0 &&
        typeof value === "object" &&
        value !== null &&
        Object.values(value).some((part) => quotesSecret(part, secrets))
    );
}

/** Leaves a text with one of the resource's secrets as it is, because only then is it found and encrypted. */
export function packUnlessSecret(text: string, resource: pulumi.Resource): string {
    return quotesSecret(text, getUnwrappedSecrets(resource)) ? text : packJson(text);
}

export function markSecretsInEntries(values: object, secrets: readonly string[]): pulumi.Inputs {
    if (secrets.length === 0) return values;
    return mapValues({ ...values }, (value) => markSecretsInValue(value, secrets));
}

/** Marks each string that contains a secret, instead of the whole value, so that a preview still shows the rest. */
function markSecretsInValue(value: unknown, secrets: readonly string[]): unknown {
    if (typeof value === "string") return quotesSecret(value, secrets) ? pulumi.secret(value) : value;
    if (typeof value !== "object" || value === null) return value;
    // An output or a promise.
    if (isDeferred(value))
        return pulumi
            .all([value])
            .apply(([resolved]) => pulumi.output(markSecretsInValue(resolved, secrets)));
    if (Array.isArray(value)) return value.map((item) => markSecretsInValue(item, secrets));
    return Object.getPrototypeOf(value) === Object.prototype ? markSecretsInEntries(value, secrets) : value;
}

/** Checks whether the text contains the secret, verbatim or JSON-escaped. A match inside a word is ignored. */
function containsSecret(text: string, secret: string): boolean {
    return [secret, JSON.stringify(secret).slice(1, -1)].some((form) => {
        const escaped = RegExp.escape(form);
        return text.includes(form) && new RegExp(`(?<![A-Za-z0-9])${escaped}(?![A-Za-z0-9])`).test(text);
    });
}
