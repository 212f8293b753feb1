/** Finds out how Pulumi gets in at a component's gate, in this run and in the last finished update (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { rememberDeployer, type Deployer } from "../../../provider/shared/access/deployer";
import type { AccessChange } from "../../../provider/shared/access/review";
import { PortcullisError } from "../../../provider/shared/errors";
import { warn } from "../warn";
import type { Baseline } from "./attempt";

export interface DeployerLookup extends Omit<Deployer, "current"> {
    /**
     * @param change protects the last update's deployer, but not yet this run's
     * @throws PortcullisError `Lockout` to refuse the change. Any other failure is only a warning.
     */
    readonly findCurrent: (change: AccessChange) => Promise<Deployer["current"]>;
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
    let current: string | undefined;
    let ownIdentity: string | undefined;
    try {
        // A preview may have no credentials, so it only asks if the answer matters.
        if (isAtRisk || !pulumi.runtime.isDryRun())
            current = await lookup.findCurrent({
                ...change,
                deployer: { ...lookup, current },
                lastDeployer: last,
            });
        ownIdentity = current;
    } catch (error) {
        if (error instanceof PortcullisError && error.code === "Lockout") throw error;
        ownIdentity = last?.identity;
        if (isAtRisk && !hasTestingMocks())
            warn(
                error instanceof PortcullisError
                    ? error.message
                    : `${lookup.source} has failed, so it is not known whether this change locks out whoever runs it.`,
                parent,
            );
    }
    const own = rememberDeployer({ deployed, planned }, { ...lookup, current: ownIdentity }, last);
    return { deployer: { ...lookup, current }, lastDeployer: last, toStore: { own, last } };
}
