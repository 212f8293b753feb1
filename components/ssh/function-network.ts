/** Warns if a function's subnets have no way to the AWS services that it calls. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../provider/engine/classes/engine";
import { valueIfKnown } from "../shared/arguments/plain-values";
import { NetworkReader } from "../shared/aws/vpc-lookups";
import { listRouteWarnings } from "../shared/aws/vpc-routes";
import { warn } from "../shared/pulumi/warn";
import type { SshContext } from "./context";

/** @param keyServices where the function's key is, if it has one on AWS */
export async function checkFunctionNetwork(
    aws: SshContext["aws"],
    parent: pulumi.Resource,
    { vpc, assumeReachable }: SshContext["args"] & { readonly assumeReachable: readonly string[] },
    keyServices: readonly string[],
): Promise<void> {
    if (vpc === undefined || !canRunProviders()) return;
    const subnetIds = await valueIfKnown(pulumi.output(vpc.subnetIds));
    const destinations = [...keyServices, "ssm", "ec2", "dynamodb"]
        .filter((name) => !assumeReachable.includes(name))
        .map((name) => ({ kind: "service" as const, name }));
    if (subnetIds?.length === 0 || destinations.length === 0) return;
    const reader = new NetworkReader(aws, { parent });
    const network = await reader.read({ subnetIds, destinations });
    for (const text of [...reader.listWarnings(), ...listRouteWarnings(network, destinations, "functions")])
        warn(text, parent);
}
