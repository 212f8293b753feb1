/** Constructs a component from awaited Pulumi outputs, and restores their lost dependencies and secrecy. */
import * as pulumi from "@pulumi/pulumi";
import { warn } from "../../components/shared/pulumi/warn";
import type { ResolvedArgs } from "./arguments";
import {
    markSecretsInEntries,
    quotesSecret,
    setUnwrappedSecrets,
} from "../../components/shared/arguments/unwrapped-secrets";
import { maskError } from "../../provider/shared/text/mask-arguments";
import { getNetworkAddress, isRange } from "../../provider/shared/ranges";
import { quoteArgument } from "../../provider/shared/text/naming";

export type ComponentClass = new (
    name: string,
    args: pulumi.Inputs,
    opts: pulumi.ComponentResourceOptions,
) => pulumi.ComponentResource;

/**
 * Constructs the component. `secretTexts` holds the plain text of each secret argument, by argument path. Any child
 * input or component output that contains such a text is marked as secret, and messages mask it. A resource's name
 * cannot be secret, so a child's name that contains such a text causes a warning.
 */
export function constructComponent(
    BaseComponent: ComponentClass,
    name: string,
    { args, dependsOn, secretTexts }: ResolvedArgs,
    options: pulumi.ComponentResourceOptions,
): { component: pulumi.ComponentResource; getOutputs: (names: readonly string[]) => pulumi.Inputs } {
    const secrets = [...secretTexts.values()].flatMap((text) => [text, ...listAddresses(text)]);
    const markSecrets = (values: pulumi.Inputs): pulumi.Inputs => markSecretsInEntries(values, secrets);
    const unreportedSecrets = new Map(secretTexts);
    const markChildSecrets: pulumi.ResourceTransformation = ({ resource, name: childName, props, opts }) => {
        setUnwrappedSecrets(resource, secrets);
        for (const [argumentPath, secret] of unreportedSecrets) {
            // A child's name contains the component's name, which is left out of the search.
            if (opts.parent === undefined || !quotesSecret(childName.replace(name, ""), [secret])) continue;
            unreportedSecrets.delete(argumentPath);
            warn(
                `${quoteArgument(argumentPath)} is secret, but it is part of the name of a resource, which Pulumi does not encrypt. Use a value that need not be secret.`,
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
    try {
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
    } catch (error) {
        throw maskError(error, secrets);
    }
}

/** Components take the addresses and patterns out of SSH's `from="…"`, and write ranges in their usual form. */
function listAddresses(text: string): readonly string[] {
    const origins = /from="([^"]*)"/i.exec(text)?.[1]?.match(/[^\s,!]+/g) ?? [text].filter(isRange);
    return origins.flatMap((origin) => {
        const forms = [origin, origin.toLowerCase()];
        if (!isRange(origin)) return forms;
        const cidr = origin.includes("/") ? origin : `${origin}/${origin.includes(":") ? 128 : 32}`;
        return [...forms, origin.replace(/^[^/]+/, getNetworkAddress(cidr))];
    });
}
