/** Constructs a component from awaited Pulumi outputs, and restores their lost dependencies and secrecy. */
import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "../../components/shared/arguments/type-guards";
import { warn } from "../../components/shared/warn";
import type { ResolvedArgs } from "./arguments";
import { secretMarkers } from "../../components/shared/arguments/secret-values";

export type ComponentClass = new (
    name: string,
    args: pulumi.Inputs,
    opts: pulumi.ComponentResourceOptions,
) => pulumi.ComponentResource;

/**
 * Constructs the component. `secretTexts` holds the plain text of each secret argument, by argument path. Any child
 * input or component output that contains such a text is marked as secret. A resource's name cannot be secret, so a
 * child's name that contains such a text causes a warning.
 */
export function constructComponent(
    BaseComponent: ComponentClass,
    name: string,
    { args, dependsOn, secretTexts }: ResolvedArgs,
    options: pulumi.ComponentResourceOptions,
): { component: pulumi.ComponentResource; getOutputs: (names: readonly string[]) => pulumi.Inputs } {
    const secrets = [...secretTexts.values()];
    const markSecrets = (values: pulumi.Inputs): pulumi.Inputs =>
        secrets.length === 0 ? values : markSecretsInEntries(values, secrets);
    const unreportedSecrets = new Map(secretTexts);
    const markChildSecrets: pulumi.ResourceTransformation = ({ resource, name: childName, props, opts }) => {
        secretMarkers.set(resource, markSecrets);
        for (const [argumentPath, secret] of unreportedSecrets) {
            // A child's name contains the component's name, which is left out of the search.
            if (opts.parent === undefined || !containsSecret(childName.replace(name, ""), secret)) continue;
            unreportedSecrets.delete(argumentPath);
            warn(
                `\`${argumentPath}\` is secret, but it is part of the name of a resource, which Pulumi does not encrypt. Use a value that need not be secret.`,
                opts.parent,
            );
        }
        return { props: markSecrets(props), opts };
    };
    class SecretMarkingComponent extends BaseComponent {
        protected override registerOutputs(outputs?: pulumi.Inputs | Promise<pulumi.Inputs>): void {
            super.registerOutputs(outputs && Promise.resolve(outputs).then(markSecrets));
        }
    }
    const component = new SecretMarkingComponent(
        name,
        args,
        pulumi.mergeOptions(options, {
            dependsOn: [...dependsOn],
            transformations: secrets.length === 0 ? [] : [markChildSecrets],
        }),
    );
    return {
        component,
        getOutputs: (names) =>
            markSecrets(Object.fromEntries(names.map((key) => [key, Reflect.get(component, key)]))),
    };
}

function markSecretsInEntries(values: object, secrets: readonly string[]): pulumi.Inputs {
    return Object.fromEntries(
        Object.entries(values).map(([key, value]) => [key, markSecretsInValue(value, secrets)]),
    );
}

/** Marks each string that contains a secret, instead of the whole value, so that a preview still shows the rest. */
function markSecretsInValue(value: unknown, secrets: readonly string[]): unknown {
    if (typeof value === "string")
        return secrets.some((secret) => containsSecret(value, secret)) ? pulumi.secret(value) : value;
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
        const escaped = form.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
        return text.includes(form) && new RegExp(`(?<![A-Za-z0-9])${escaped}(?![A-Za-z0-9])`).test(text);
    });
}
