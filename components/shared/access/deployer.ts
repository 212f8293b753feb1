/** Finds out how Pulumi gets in at a component's gate, in this run and in the last finished update (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { rememberDeployer, type Deployer } from "../../../provider/shared/access/deployer";
import type { AccessChange } from "../../../provider/shared/access/review";
import { warn } from "../warn";
import type { Baseline } from "./attempt";

export interface DeployerLookup extends Omit<Deployer, "current" | "unknown"> {
    /**
     * Returns this run's identity, or why there is nobody to ask. A failure is only a warning.
     * @param change protects no deployer yet
     */
    readonly findCurrent: (change: AccessChange) => Promise<Deployer["current" | "unknown"]>;
}

interface FoundDeployers extends Pick<AccessChange, "deployer" | "lastDeployer"> {
    readonly toStore?: Attempt["deployers"];
}

export async function findDeployers(
    lookup: DeployerLookup | undefined,
    { deployed, unsettled, attempt }: Baseline,
    change: AccessChange,
    parent: pulumi.Resource,
): Promise<FoundDeployers> {
    if (lookup === undefined || !canRunProviders()) return {};
    const { planned } = change;
    const last = attempt?.deployers?.[unsettled === undefined ? "own" : "last"];
    const isAtRisk = subtractGates(deployed, planned).length > 0;
    let deployer: Deployer = { ...lookup, current: undefined };
    let ownIdentity = last?.identity;
    try {
        // A preview may have no credentials, so it only asks if the answer matters.
        const answer = isAtRisk || !pulumi.runtime.isDryRun() ? await lookup.findCurrent(change) : undefined;
        if (typeof answer === "object") deployer = { ...deployer, unknown: answer };
        else [deployer, ownIdentity] = [{ ...deployer, current: answer }, answer];
    } catch {
        if (isAtRisk && !hasTestingMocks())
            warn(
                `${lookup.source} has failed, so it is not known whether this change locks out whoever runs it.`,
                parent,
            );
    }
    const own = rememberDeployer({ deployed, planned }, { ...lookup, current: ownIdentity }, last);
    return { deployer, lastDeployer: last, toStore: { own, last } };
}
