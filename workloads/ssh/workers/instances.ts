/** Lists EC2 instances by tag or ID, for the Lambda functions that manage SSH keys and for `portcullis ssh`. */
import {
    EC2Client,
    paginateDescribeInstances,
    type EC2ClientConfig,
    type Filter,
    type Instance,
} from "@aws-sdk/client-ec2";
import { splitIntoBatches } from "../../../provider/shared/group-by";
import type { WorkerTag } from "../rotation/settings";

/** Both methods also return terminated instances, which EC2 lists for about an hour. */
export interface InstanceLister {
    listByTag(tag: WorkerTag): Promise<readonly Instance[]>;
    /** Omits IDs that EC2 does not know. */
    listByIds(ids: readonly string[], tag?: WorkerTag): Promise<readonly Instance[]>;
}

/** EC2 allows 200 values across all filters of a call, so this leaves room for the tag filter. */
const IDS_PER_CALL = 100;

export function createInstanceLister(config: EC2ClientConfig): InstanceLister {
    const client = new EC2Client(config);
    const list = async (Filters: Filter[]): Promise<readonly Instance[]> => {
        const instances: Instance[] = [];
        for await (const { Reservations = [] } of paginateDescribeInstances({ client }, { Filters }))
            instances.push(...Reservations.flatMap((reservation) => reservation.Instances ?? []));
        return instances;
    };
    return {
        listByTag: (tag) => list([toTagFilter(tag)]),
        async listByIds(ids, tag) {
            const instances: Instance[] = [];
            for (const batch of splitIntoBatches(ids, IDS_PER_CALL)) {
                // Use a filter, because one unknown ID in `InstanceIds` fails the entire call.
                const idFilter = { Name: "instance-id", Values: batch };
                const filters = tag === undefined ? [idFilter] : [idFilter, toTagFilter(tag)];
                instances.push(...(await list(filters)));
            }
            return instances;
        },
    };
}

/** Counts an instance that is shutting down as terminated, because it cannot start again. */
export function isTerminated({ State }: Instance): boolean {
    return State?.Name === "terminated" || State?.Name === "shutting-down";
}

/** Escapes `*` and `?`, which EC2 treats as wildcards in a filter. */
function toTagFilter({ key, value }: WorkerTag): Filter {
    return { Name: `tag:${key}`, Values: [value.replace(/[*?\\]/g, "\\$&")] };
}
