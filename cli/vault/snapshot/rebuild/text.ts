/** Says what a rebuild is about to do, what it is doing, and what it has done. */
import type { Step } from "./next-step";
import type { Progress } from "./progress";
import type { RebuildResult } from "./rebuild";
import type { Situation } from "./situation";
import type { Start } from "./start";
import { locatePage } from "../../../../provider/shared/manual";

const CONTENTS = {
    serving: "The cluster has data and a quorum. Everything since the snapshot will be lost.",
    data: "Nodes have data. Everything since the snapshot will be lost.",
    unknown: "Nodes may have data. Everything since the snapshot will be lost.",
    empty: "No node has data.",
    temporary: "An interrupted rebuild initialised the node, but did not restore the snapshot.",
};
const ORDER: readonly Progress["step"][] = ["clearing", "launching", "restoring", "restarting", "growing"];

export function formatPlan(start: Start, { nodes, progress }: Situation, size: number): string {
    const ids = nodes.map(({ id }) => id).join(", ");
    const steps = [
        ids === ""
            ? "Scale the Auto Scaling group to zero."
            : `Take snapshots of the volumes of ${ids}, and terminate these nodes.`,
        "Launch one node, and initialise it.",
        "Restore the snapshot to that node.",
        "Restart it.",
        `Set the group's size to ${size}, and wait until every node is a voter.`,
    ].map((text, index) => `  ${index + 1}. ${text}`);
    if (start.kind === "begin") return [CONTENTS[start.contents], ...steps].join("\n");
    const remaining = steps.slice(ORDER.indexOf(progress?.step ?? "clearing"));
    return ["An earlier run was interrupted. These steps remain:", ...remaining].join("\n");
}

/** Returns undefined for a step that only keeps the books. */
export function describeStep(step: Step): string | undefined {
    switch (step.action) {
        case "save-volumes":
            return `Taking snapshots of the volumes of ${step.nodes.join(", ")}.`;
        case "resize":
            return `Setting the group's size to ${step.size}.`;
        case "terminate":
            return `Terminating ${step.nodes.join(", ")}.`;
        case "restore":
            return `Initialising ${step.node.id}, and restoring the snapshot to it.`;
        case "reboot":
            return `Restarting ${step.node}.`;
        case "wait":
            return `Waiting for ${step.reason}.`;
        case "record":
        case "finish":
        case "reassess":
            return undefined;
    }
}

export function formatResult(
    group: string,
    location: string,
    { hasChanged, situation, voters }: RebuildResult,
): string {
    if (!hasChanged) return `${group} has already been rebuilt from ${location}. Nothing was changed.\n`;
    const volumes = situation.volumeSnapshots.map(({ id }) => id).join(", ");
    return [
        `Rebuilt ${group} from ${location}.`,
        voters === undefined
            ? "All nodes are in service and unsealed. Raft's voters were not listed: for that, set VAULT_CLIENT_CERT to the certificate of an administrator who is in the snapshot."
            : `Raft's voters are ${voters.join(", ")}.`,
        "Tokens, secret IDs, administrators and recovery shares are those of the snapshot. Anything revoked or rotated since then is valid again: revoke and rotate it again.",
        ...(volumes === ""
            ? []
            : [
                  `The old nodes' volumes are saved as the EBS snapshots ${volumes}. They contain the nodes' TLS key: delete them once you have checked the data.`,
              ]),
        `Next, run \`pulumi up --refresh\`. In a second stack, set \`adopt\` first: see "Vault's region" in ${locatePage("docs/emergency/lost.md")}.`,
        "Then run `portcullis status --live`, which finds the groups and roles that have come back.",
        "",
    ].join("\n");
}
