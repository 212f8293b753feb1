/** Finds out how Pulumi gets in at a component's gate, in this run and in the last finished update (docs/adr/0074). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import type { Attempt } from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import { rememberDeployer, type Deployer } from "../../../provider/shared/access/deployer";
import { passesUnconfirmed, type ReviewRequest } from "../../../provider/shared/access/review";
import { PortcullisError } from "../../../provider/shared/errors";
import { warnNow } from "../pulumi/warn";
import type { Baseline } from "../grants/attempt";

export type Answer = Pick<Deployer, "current" | "sessionName" | "isUnknown" | "isUnanswered">;

export interface DeployerLookup extends Omit<Deployer, keyof Answer> {
    /**
     * After a failure, the last deployer is protected. If there is none, an update protects every identity.
     * @param change protects no deployer yet
     * @param startChange must be awaited if the lookup lets a part of the change go ahead of the verdict. It
     * returns false, and starts nothing, if the likely answer makes the change a lock-out.
     */
    readonly findCurrent: (
        change: ReviewRequest,
        startChange: (part: string, likely: Answer | undefined) => Promise<boolean>,
    ) => Promise<Answer>;
}

type FoundDeployers = Pick<ReviewRequest, "deployer" | "lastDeployer" | "outcome"> & {
    readonly toStore?: Attempt["deployers"];
};

/** @param storeAttempt runs the checks that need no deployer, and stores the attempt */
export async function findDeployers(
    lookup: DeployerLookup | undefined,
    { deployed, unsettled, attempt }: Baseline,
    change: ReviewRequest,
    parent: pulumi.Resource,
    storeAttempt: (deployers: Attempt["deployers"]) => Promise<unknown>,
): Promise<FoundDeployers> {
    if (lookup === undefined || !canRunProviders()) return {};
    const { planned } = change;
    const isUpdate = !pulumi.runtime.isDryRun();
    // The last attempt's own deployer only counts if that attempt has finished.
    const lastDeployer = unsettled === undefined ? attempt?.deployers?.own : attempt?.deployers?.last;
    const remember = (identity: string | undefined): Attempt["deployers"] => ({
        own: rememberDeployer({ deployed, planned }, { ...lookup, current: identity }, lastDeployer),
        last: lastDeployer,
    });
    let outcome: string | undefined;
    const startChange = async (part: string, likely: Answer | undefined): Promise<boolean> => {
        if (likely && !passesUnconfirmed({ ...change, deployer: { ...lookup, ...likely }, lastDeployer }))
            return false;
        await storeAttempt(remember(likely?.current ?? lastDeployer?.identity));
        if (isUpdate) outcome = `Only ${part} may have changed`;
        return true;
    };
    const isAtRisk =
        takesAway(deployed, planned) ||
        (change.removals ?? []).some(({ deployer, items }) => deployer !== undefined && items.length > 0);
    // A preview may have no credentials, so it only asks if the answer matters.
    const isAsking = isAtRisk || isUpdate;
    const answer = await (
        isAsking ? lookup.findCurrent(change, startChange) : Promise.resolve(undefined)
    ).catch((error: unknown): Answer | undefined => {
        if (error instanceof PortcullisError) throw error;
        if (isAtRisk && !hasTestingMocks())
            warnNow(
                `${lookup.source} has failed, so it is not known whether this change locks out whoever runs it. Check the provider's credentials.`,
                parent,
            );
        const isAnybody = isUpdate && lastDeployer?.identity === undefined;
        return isAnybody ? { current: undefined, isUnknown: true } : undefined;
    });
    const isAnswered = answer !== undefined && answer.isUnknown !== true;
    return {
        deployer: { ...lookup, current: undefined, isUnanswered: !isAnswered, ...answer },
        lastDeployer,
        outcome,
        toStore: remember(isAnswered ? answer.current : lastDeployer?.identity),
    };
}
