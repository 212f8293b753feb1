/** Detects a Kubernetes provider that writes YAML files (`renderYamlToDirectory`) instead of changing a cluster. */
import * as pulumi from "@pulumi/pulumi";
import { readLastOutputs } from "../state/read-state";

/**
 * Checks whether the component's Kubernetes provider renders YAML. A directory whose value is still unknown counts as
 * set. The result is a promise if the component has an explicit provider, and a plain boolean otherwise.
 */
export function isRenderingYaml(component: pulumi.ComponentResource): boolean | Promise<boolean> {
    const isSet = (directory: unknown): boolean => (directory ?? "") !== "";
    const provider = component.getProvider("kubernetes:core/v1:Namespace");
    if (provider === undefined) return isSet(new pulumi.Config("kubernetes").get("renderYamlToDirectory"));
    return readLastOutputs(provider).then((settings) => isSet(settings.renderYamlToDirectory));
}
