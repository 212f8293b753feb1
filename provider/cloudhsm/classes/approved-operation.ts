/** Defines the ApprovedOperation class that Pulumi programs instantiate. */
import * as pulumi from "@pulumi/pulumi";
import { keepRunning } from "../../engine/classes/internals";
import { listSideEffects } from "../operation/side-effects";
import { DynamicResource } from "../../engine/classes/dynamic";
import { canRunProviders } from "../../engine/classes/engine";
import { readStackState } from "../../engine/classes/stack-state";
import { filterByToken } from "../../engine/state/stored-resources";
import { listStoredOperations } from "../ledger/completion";
import { readApprovalFiles } from "../manifest/approval-files";
import { readLedgerFile } from "../ledger/ledger-file";
import { isSameManifest } from "../operation-inputs";
import type { HsmOperation } from "../operation/operation";
import type { ApprovalPolicy } from "../quorum/policy";
import { readSmallFile } from "../exchange/small-file";
import { describeApprovalStatus, type ProposedOperation } from "../approval-status";
import { createResourceLog, type ResourceLog } from "./log";

export interface ApprovedOperationArgs {
    /** The cluster's ID, such as "cluster-likphkxygsn". */
    cluster: pulumi.Input<string>;
    /** The user name of the HSM administrator who runs the operation. The password comes from the settings file. */
    requester: pulumi.Input<string>;
    /**
     * The operation to run, such as `{ action: "createUser", username: "payments", role: "crypto-user" }`. New
     * passwords come from the settings file that PORTCULLIS_CLOUDHSM names.
     */
    operation: pulumi.Input<HsmOperation>;
    /**
     * The approvers and required approvals: the `policy` output of QuorumPolicy, or the result of `readQuorumPolicy`.
     */
    policy: pulumi.Input<ApprovalPolicy>;
    /**
     * The manifest, a JSON file that describes the operation for approvers to sign. Pass its text, or its path in the
     * program's folder. If the file is missing, previews show the `portcullis propose` command that writes it.
     */
    manifest: pulumi.Input<string>;
    /** The approvers' signatures of the manifest, as text. Default: the signature files next to the manifest. */
    approvals?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * The path of the ledger, the cluster's log of operations. Use one file per cluster, and keep it with the program.
     * Default: "cloudhsm-ledger.jsonl".
     */
    ledger?: pulumi.Input<string>;
}

/** The provider's inputs: the class replaces the paths of the manifest and its approvals with their texts. */
interface OperationInputArgs extends Pick<ApprovedOperationArgs, "cluster" | "requester" | "operation"> {
    /** The approvers and required approvals: `approvers`, `approvals` and `requesterMayApprove` of QuorumPolicy. */
    policy: pulumi.Input<ApprovalPolicy>;
    /** The text of the manifest, which approvers sign. If it is missing, previews show the command that writes it. */
    manifest?: pulumi.Input<string | undefined>; // @omissible
    /** The approvers' signatures of the manifest, as text. */
    approvals: pulumi.Input<readonly string[]>;
    /**
     * The path of the ledger, the cluster's log of operations. Use one file per cluster, and keep it with the program.
     */
    ledger: pulumi.Input<string>;
}

/**
 * Runs one operation on an AWS CloudHSM cluster, once, after enough approvers have signed its manifest. Tested against
 * an emulator of the CloudHSM CLI, not against a real cluster.
 *
 * A preview shows the manifest's digest and the missing approvers, and creates no token. An update with too few
 * approvals fails and changes nothing. Otherwise the update requests a quorum token from the HSMs, and waits up to ten
 * minutes for approvers to sign it with `portcullis approve --watch`. It then runs the operation, verifies the result
 * and records it in the ledger. An interrupted update is safe to run again: the operation is not repeated.
 *
 * An operation that would leave too few approvers is refused (`Lockout`), in the preview if the policy shows it.
 * Destroying this resource does not undo the operation: that takes another approved operation.
 */
export class ApprovedOperation extends DynamicResource {
    /** The manifest's SHA-256 digest, in hexadecimal. */
    declare readonly digest: pulumi.Output<string>;
    /** The time at which the operation finished: ISO 8601, in UTC. */
    declare readonly doneAt: pulumi.Output<string>;
    /** The approvers who signed the quorum token or, if the HSMs required no token, the manifest. */
    declare readonly approvedBy: pulumi.Output<string[]>;
    /** The digest of the operation's entry in the ledger. */
    declare readonly entry: pulumi.Output<string>;
    /** The serial numbers of the HSMs that ran the operation. */
    declare readonly hsmSerials: pulumi.Output<string[] | undefined>;

    constructor(name: string, args: ApprovedOperationArgs, opts?: pulumi.CustomResourceOptions) {
        const { cluster, requester, operation, policy, ledger = "cloudhsm-ledger.jsonl" } = args;
        const files = pulumi
            .all([args.manifest, args.approvals])
            .apply(([manifest, approvals]) => loadManifestFiles(manifest, approvals));
        const inputs: OperationInputArgs = {
            cluster,
            requester,
            operation,
            policy,
            ledger,
            manifest: files.apply(({ manifest }) => manifest),
            approvals: files.apply(({ approvals }) => approvals),
        };
        super("cloudhsm:ApprovedOperation", name, inputs, opts);
        const resolvedArgs = pulumi.output({ cluster, requester, operation, policy });
        pulumi.all([files, resolvedArgs, ledger]).apply(([loadedFiles, values, ledgerPath]) => {
            keepRunning(() =>
                logStatus({ ...loadedFiles, ...values }, ledgerPath, createResourceLog(name, args)),
            );
        });
    }
}

type ManifestFiles = Pick<ProposedOperation, "manifest" | "approvals" | "path">;

async function loadManifestFiles(
    pathOrText: string,
    approvals: readonly string[] | undefined,
): Promise<ManifestFiles> {
    if (pathOrText.trimStart().startsWith("{")) {
        // The manifest was passed as text and has no path. "MANIFEST" is a placeholder in suggested commands.
        return { manifest: pathOrText, approvals: approvals ?? [], path: "MANIFEST" };
    }
    const manifest = await readSmallFile(pathOrText);
    return { manifest, approvals: approvals ?? (await readApprovalFiles(pathOrText)), path: pathOrText };
}

/** Logs the operation's approval status, such as which approvers have not signed yet. */
async function logStatus(proposed: ProposedOperation, ledgerPath: string, log: ResourceLog): Promise<void> {
    try {
        const state = canRunProviders() ? await readStackState() : { resources: [] };
        const deployed =
            "resources" in state ? filterByToken(state.resources, "cloudhsm:ApprovedOperation") : [];
        const states = deployed.map(({ outputs }) => outputs);
        if (states.some(({ manifest }) => isSameManifest(manifest, proposed.manifest))) return;
        const ledger = await readLedgerFile(ledgerPath, listStoredOperations(states, ledgerPath));
        const status = describeApprovalStatus({ ...proposed, ledger }, new Date());
        if (status === undefined) return;
        log(status.level, status.text);
        for (const effect of listSideEffects(proposed)) log("warn", effect);
    } catch (error) {
        // Only warn: the provider reports the same problem as an error.
        log("warn", error instanceof Error ? error.message : String(error));
    }
}
