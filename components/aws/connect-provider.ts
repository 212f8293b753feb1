/** Connects to AWS as a resource's provider does, for a call that the provider has no function for. */
import * as pulumi from "@pulumi/pulumi";
import type { AwsApi } from "../../provider/aws/api/calls";
import { connectAsProvider } from "../../provider/aws/api/provider-settings";
import { readLastOutputs } from "../shared/state/read-state";

/** @param type any type of the AWS provider */
export async function connectAsProviderOf(
    resource: pulumi.Resource,
    type: string,
    region: string,
): Promise<AwsApi> {
    const provider = resource.getProvider(type);
    const settings = provider && (await readLastOutputs(provider));
    return connectAsProvider(
        (name) => (settings === undefined ? pulumi.runtime.getConfig(`aws:${name}`) : settings[name]),
        region,
    );
}
