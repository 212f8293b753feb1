/** Describes, for `pulumi preview`, who has signed a CloudHSM operation's manifest (the file that approvers sign). */
import { shellQuote } from "../shared/text/shell-quote";
import { tallyApprovals } from "./manifest/approvals";
import { EMPTY_LEDGER, getManifestStatus, type Ledger } from "./ledger/ledger";
import { manifestDigest, readManifest } from "./manifest/manifest";
import { validateManifest } from "./manifest/manifest-check";
import type { ApprovedOperationInputs } from "./operation-inputs";
import { getTraits } from "./operation/traits";
import { formatTally } from "./message-format";

export interface ProposedOperation extends Omit<ApprovedOperationInputs, "ledger"> {
    /** The path of the manifest file, which may not exist yet. */
    readonly path: string;
    /** The log of the operations that were begun or completed. */
    readonly ledger?: Ledger | undefined;
}

interface StatusMessage {
    readonly level: "info" | "warn";
    readonly text: string;
}

/** Returns the status message, or undefined if the operation is already done. */
export function describeApprovalStatus(proposed: ProposedOperation, now: Date): StatusMessage | undefined {
    const { cluster, requester, operation, policy, manifest: manifestText, approvals, path } = proposed;
    const { ledger = EMPTY_LEDGER } = proposed;
    const prefix = `To ${getTraits(operation).description}`;
    if (manifestText === undefined) {
        const command = formatProposeCommand(proposed);
        return {
            level: "info",
            text: `${prefix}: there is no manifest to approve yet. Write it once, and commit it: ${command}`,
        };
    }
    const manifest = readManifest(manifestText);
    const digest = manifestDigest(manifest);
    const status = getManifestStatus(ledger, digest);
    if (status === "done") return undefined;
    if (status === "begun") {
        const next = "The next update checks whether it succeeded, and continues.";
        return { level: "warn", text: `${prefix}: a run was interrupted. ${next}` };
    }
    const [violation] = validateManifest(manifest, { now, policy, cluster, requester, operation, ledger });
    if (violation !== undefined) {
        // A new manifest would not fix a truncated or wrong ledger.
        const renewalHint =
            violation.kind === "wrong-ledger"
                ? ""
                : ` To write a new manifest, delete this one and its approvals (${path}*), and run: ${formatProposeCommand(proposed)}`;
        return {
            level: "warn",
            text: `${prefix}: an update will refuse the manifest. ${violation.problem} ${violation.remedy}${renewalHint}`,
        };
    }
    const { approved, remaining, needed, isApproved, ignored } = tallyApprovals(manifest, approvals, policy);
    const summary = `${prefix}: the manifest ${digest} has ${formatTally(approved, needed, "approvals")}`;
    const ignoredNotes = ignored.map(({ reason }) => ` A signature was ignored: ${reason}.`).join("");
    if (isApproved) {
        return {
            level: "info",
            text: `${summary}. An update waits up to ten minutes for ${needed} approvers to sign the update's quorum token with \`portcullis approve --watch\`.${ignoredNotes}`,
        };
    }
    return {
        level: "warn",
        text: `${summary}; still missing: ${needed - approved.length} of ${remaining.join(", ")}. Until they approve, an update refuses the operation. Each of them must run: portcullis approve ${shellQuote(path)} --policy quorum.json --key KEY${ignoredNotes}`,
    };
}

/** Returns the command that writes the operation's manifest. */
function formatProposeCommand({ cluster, requester, operation, path }: ProposedOperation): string {
    const { proposeFlags } = getTraits(operation);
    const commonFlags = ["--policy", "quorum.json", "--cluster", cluster, "--requester", requester];
    return ["portcullis", "propose", shellQuote(path), ...proposeFlags, ...commonFlags].join(" ");
}
