/** Finds out how Pulumi gets in at a component's gate, in this run and in the last finished update (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import type { Attempt } from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import { rememberDeployer, type Deployer } from "../../../provider/shared/access/deployer";
import { passesUnconfirmed, type AccessChange } from "../../../provider/shared/access/review";
import { PortcullisError } from "../../../provider/shared/errors";
import { warn } from "../warn";
import type { Baseline } from "./attempt";

export type Answer = Pick<Deployer, "current" | "isUnknown">;

export interface DeployerLookup extends Omit<Deployer, keyof Answer> {
    /**
     * A failure is only a warning.
     * @param change protects no deployer yet
     * @param startChange must be awaited if the lookup lets a part of the change go ahead of the verdict. It
     * returns false, and starts nothing, if the likely answer makes the change a lock-out.
     */
    readonly findCurrent: (
        change: AccessChange,
        startChange: (part: string, likely: Answer | undefined) => Promise<boolean>,
    ) => Promise<Answer>;
}

type FoundDeployers = Pick<AccessChange, "deployer" | "lastDeployer" | "outcome"> & {
    readonly toStore?: Attempt["deployers"];
};

/** @param storeAttempt runs the checks that need no deployer, and stores the attempt */
export async function findDeployers(
    lookup: DeployerLookup | undefined,
    { deployed, unsettled, attempt }: Baseline,
    change: AccessChange,
    parent: pulumi.Resource,
    storeAttempt: (deployers: Attempt["deployers"]) => Promise<unknown>,
): Promise<FoundDeployers> {
    if (lookup === undefined || !canRunProviders()) return {};
    const { planned } = change;
    const last = attempt?.deployers?.[unsettled === undefined ? "own" : "last"];
    const isAtRisk = takesAway(deployed, planned);
    const remember = (current: string | undefined): Attempt["deployers"] => ({
        own: rememberDeployer({ deployed, planned }, { ...lookup, current }, last),
        last,
    });
    let outcome: string | undefined;
    const startChange = async (part: string, likely: Answer | undefined): Promise<boolean> => {
        if (
            likely &&
            !passesUnconfirmed({ ...change, deployer: { ...lookup, ...likely }, lastDeployer: last })
        )
            return false;
        await storeAttempt(remember(likely?.current ?? last?.identity));
        if (change.isUpdate === true) outcome = `Only ${part} may have changed`;
        return true;
    };
    let answer: Answer = { current: undefined };
    let ownIdentity = last?.identity;
    try {
        // A preview may have no credentials, so it only asks if the answer matters.
        if (isAtRisk || !pulumi.runtime.isDryRun()) answer = await lookup.findCurrent(change, startChange);
        if (answer.isUnknown !== true) ownIdentity = answer.current;
    } catch (error) {
        if (error instanceof PortcullisError) throw error;
        if (isAtRisk && !hasTestingMocks())
            warn(
                `${lookup.source} has failed, so it is not known whether this change locks out whoever runs it.`,
                parent,
            );
    }
    return {
        deployer: { ...lookup, ...answer },
        lastDeployer: last,
        outcome,
        toStore: remember(ownIdentity),
    };
}
