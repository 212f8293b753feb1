/** Finds out how Pulumi gets in at a component's gate, in this run and in the last finished update (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { rememberDeployer, type Deployer } from "../../../provider/shared/access/deployer";
import type { Gate } from "../../../provider/shared/access/gate";
import type { AccessChange } from "../../../provider/shared/access/review";
import { warn } from "../warn";
import type { Baseline } from "./attempt";

export interface DeployerLookup extends Omit<Deployer, "current"> {
    readonly findCurrent: () => Promise<Deployer["current"]>;
}

interface FoundDeployers extends Pick<AccessChange, "deployer" | "lastDeployer"> {
    readonly toStore?: Attempt["deployers"];
}

export async function findDeployers(
    lookup: DeployerLookup | undefined,
    { deployed, unsettled, attempt }: Baseline,
    planned: readonly Gate[],
    parent: pulumi.Resource,
): Promise<FoundDeployers> {
    if (lookup === undefined || !canRunProviders()) return {};
    const last = attempt?.deployers?.[unsettled === undefined ? "own" : "last"];
    const isAtRisk = subtractGates(deployed, planned).length > 0;
    let current: string | undefined;
    let ownIdentity: string | undefined;
    try {
        // A preview may have no credentials, so it only asks if the answer matters.
        if (isAtRisk || !pulumi.runtime.isDryRun()) current = await lookup.findCurrent();
        ownIdentity = current;
    } catch {
        ownIdentity = last?.identity;
        if (isAtRisk && !hasTestingMocks())
            warn(
                `${lookup.source} has failed, so it is not known whether this change locks out whoever runs it.`,
                parent,
            );
    }
    const own = rememberDeployer({ deployed, planned }, { ...lookup, current: ownIdentity }, last);
    return { deployer: { ...lookup, current }, lastDeployer: last, toStore: { own, last } };
}
