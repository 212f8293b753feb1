/** Finds out how Pulumi gets in at a component's gate, in this run and in the last finished update (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { rememberDeployer, type Deployer } from "../../../provider/shared/access/deployer";
import type { AccessChange } from "../../../provider/shared/access/review";
import { warn } from "../warn";
import type { Baseline } from "./attempt";

export interface Answer extends Pick<Deployer, "current" | "unknown"> {
    /** What the next run gets as `lastProvider`. */
    readonly provider?: string | undefined;
}

export interface DeployerLookup extends Omit<Deployer, "current" | "unknown"> {
    /**
     * A failure is only a warning.
     * @param change protects no deployer yet
     */
    readonly findCurrent: (change: AccessChange, lastProvider?: string) => Promise<Answer>;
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
    let answer: Answer = { current: undefined, provider: attempt?.deployers?.provider };
    let ownIdentity = last?.identity;
    try {
        // A preview may have no credentials, so it only asks if the answer matters.
        if (isAtRisk || !pulumi.runtime.isDryRun())
            answer = await lookup.findCurrent(change, answer.provider);
        if (answer.unknown === undefined) ownIdentity = answer.current;
    } catch {
        if (isAtRisk && !hasTestingMocks())
            warn(
                `${lookup.source} has failed, so it is not known whether this change locks out whoever runs it.`,
                parent,
            );
    }
    const own = rememberDeployer({ deployed, planned }, { ...lookup, current: ownIdentity }, last);
    const { provider, ...found } = answer;
    return { deployer: { ...lookup, ...found }, lastDeployer: last, toStore: { own, last, provider } };
}
