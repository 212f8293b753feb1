/** Carries out instance refreshes in the AWS mock, whose groups start instances but never refresh them. */
import type { AwsMock } from "../../../../tools/services/aws/mock";
import { MotoGroup, type GroupInstance } from "./moto-group";

export interface MockRefreshes {
    /** How many instances each refresh replaces before it fails. */
    limit: number;
    /** How many refreshes were started. */
    readonly count: () => number;
    /** The running instances, sorted by id. */
    readonly instances: () => Promise<readonly GroupInstance[]>;
}

export function carryOutRefreshes(aws: AwsMock): MockRefreshes {
    const group = new MotoGroup(aws.url);
    let started = 0;
    const refreshes: MockRefreshes = {
        limit: Infinity,
        count: () => started,
        instances: async () =>
            (await group.listInstances()).toSorted((left, right) => left.id.localeCompare(right.id)),
    };
    aws.use({
        async "autoscaling:StartInstanceRefresh"(_call, next) {
            started++;
            await group.refreshInstances(refreshes.limit);
            return next();
        },
    });
    return refreshes;
}
