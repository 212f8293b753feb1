/** Validates a Vault cluster's node count, and computes how many instances may run while nodes are replaced. */
import { findAutopilotFailures, type ClusterSize } from "../../../provider/vault/initialization/autopilot";
import { ifKnown, refuseAll, rule } from "../../shared/arguments/rules";
import type { VaultClusterArgs } from "./args";
import { getMode } from "./placement";

type SizeArgs = Pick<VaultClusterArgs, "mode" | "nodes" | "onDemandBase" | "autopilot">;

export interface Size {
    readonly nodes: ClusterSize;
    /** How many of the nodes are on-demand instances. */
    readonly onDemandBase: number;
    /** The instance limit, which includes replacements that start before the old instances terminate. */
    readonly maxInstances: number;
}

/** Returns how many voting nodes must be alive for the cluster to work. */
export function getQuorum(voters: number): number {
    return Math.floor(voters / 2) + 1;
}

export function decideSize(args: SizeArgs): Size {
    const nodes = countNodes(args);
    // Allow one extra instance for each node failure that the cluster tolerates, and at least one.
    const maxInstances = nodes + Math.max(1, nodes - getQuorum(nodes));
    // Auto Scaling replaces a node to change its purchase option, which would lose the data of a single one.
    const { onDemandBase = nodes === 1 ? 0 : 1 } = args;
    return { nodes, onDemandBase, maxInstances };
}

/** An invalid count gives the mode's largest, so that the arguments that depend on it cause no follow-on errors. */
function countNodes(args: SizeArgs): ClusterSize {
    if (getMode(args) === "development") return 1;
    const nodes = ifKnown(args, "nodes") ?? 5;
    return nodes === 3 || nodes === 5 ? nodes : 7;
}

export const sizeRules = [
    rule<SizeArgs>((args, refuse) => {
        const { nodes } = args;
        if (nodes === undefined || nodes === countNodes(args)) return;
        refuse(
            "nodes",
            getMode(args) === "development"
                ? `Invalid value ${nodes}: mode "development" has a single node. Leave it out, or set mode "ha".`
                : `Invalid value ${nodes}. ${explainInvalidCount(nodes)} Use 3, 5 or 7; a cluster of 5 survives the loss of any two.`,
        );
    }),
    rule<SizeArgs>((args, refuse) => {
        const { nodes, onDemandBase } = decideSize(args);
        if (Number.isInteger(onDemandBase) && onDemandBase >= 0 && onDemandBase <= getQuorum(nodes)) return;
        refuse(
            "onDemandBase",
            `Invalid value ${onDemandBase}. Use a whole number from 0 to ${getQuorum(nodes)}, the quorum of ${nodes}: more on-demand nodes than the quorum add no safety.`,
        );
    }),
    rule<SizeArgs>((args, refuse) => {
        refuseAll(refuse, findAutopilotFailures(countNodes(args), args.autopilot), "autopilot");
    }),
];

function explainInvalidCount(nodes: number): string {
    if (nodes === 1) return 'A single node survives no failure, and is only for mode "development".';
    if (Number.isInteger(nodes) && nodes > 1 && nodes % 2 === 0) {
        return `An even number tolerates no more failures than ${nodes - 1}, and has one more node that can fail.`;
    }
    return "Clusters have 3, 5 or 7 nodes.";
}
