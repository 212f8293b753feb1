/** Approves a manifest (a proposed CloudHSM operation): shows it, asks to confirm, and writes a signature file. */
import { readApprovalFiles } from "../../../provider/cloudhsm/manifest/approval-files";
import { tallyApprovals, type Tally } from "../../../provider/cloudhsm/manifest/approvals";
import { throwOnViolations } from "../../../provider/cloudhsm/violations";
import {
    manifestDigest,
    manifestText,
    readManifest,
    type Manifest,
} from "../../../provider/cloudhsm/manifest/manifest";
import { validateApprovalIsNeeded, validateApproval, type SigningContext } from "./signing-check";
import { formatFacts } from "../../shared/terminal/facts";
import { invalidFlagError } from "../../shared/files";
import { printJson } from "../../shared/json";
import { confirmSigning } from "../../shared/terminal/questions";
import { formatExtraApprovalWarning, listManifestFacts, formatOperationWarning } from "./display";
import { loadApproverKey, loadSigningContext, type ApproveFlags } from "./flags";
import { refuseExistingOutput, writeOutputFile } from "./output";
import { signWithSshKeygen } from "./ssh-key";
import { requireAcceptedPolicy } from "./trust";
import { printMessage } from "./print";
import { withSubject } from "../../../provider/shared/errors";

interface ApprovalRequest {
    readonly path: string;
    readonly manifest: Manifest;
    /** The approvals that the manifest already has. */
    readonly tally: Tally;
    readonly context: SigningContext;
    readonly flags: ApproveFlags;
}

export async function approveManifest(path: string, text: string, flags: ApproveFlags): Promise<void> {
    refuseExistingOutput(flags.out);
    if (flags.username !== undefined) {
        // `--username` only applies to signing an HSM quorum token, so the approver may have the wrong file.
        const problem = `${path} is a manifest, and --username is for tokens only. Nothing was signed.`;
        throw invalidFlagError("--username", problem, "Remove --username: your name comes from the policy.");
    }
    const manifest = withSubject(path, () => readManifest(text));
    const context = await loadSigningContext(flags);
    const tally = tallyApprovals(manifest, await readApprovalFiles(path), context.policy);
    const request = { path, manifest, tally, context, flags };
    const { sshKey } = flags;
    const signing = sshKey === undefined ? signWithRsaKey(request) : signWithSshKey(request, sshKey);
    const signature = await signing;
    const { approved, ignored } = tallyApprovals(manifest, [signature], context.policy);
    const [approver] = approved;
    if (approver === undefined) {
        throw invalidFlagError(
            sshKey === undefined ? "--key" : "--ssh-key",
            `The signature would not count: ${ignored[0]?.reason ?? ""}. It was not written.`,
            "Use a key that the policy lists for you. Pass your RSA key for the HSMs with --key, or an SSH key with --ssh-key.",
        );
    }
    // Check again, because with an SSH key the approver's name was unknown before signing.
    checkApproval(request, approver);
    const outputPath = flags.out ?? `${path}.${approver}.sig`;
    await writeOutputFile(outputPath, signature);
    if (flags.json === true) printJson({ approved: manifestDigest(manifest), approver, file: outputPath });
    printMessage(`Wrote the approval of ${approver}: ${outputPath}. Commit it beside the manifest.\n`);
}

async function signWithRsaKey(request: ApprovalRequest): Promise<string> {
    const { signer, approver } = await loadApproverKey(request.flags, request.context);
    await confirmApproval(request, approver);
    const signature = await signer.sign(Buffer.from(manifestText(request.manifest)), "sha256");
    return `${signature.toString("base64")}\n`;
}

/** Signs with ssh-keygen. The approver's name is only known afterwards, because ssh-agent may hold the key. */
async function signWithSshKey(request: ApprovalRequest, key: string): Promise<string> {
    if ((request.flags.key ?? request.flags.pkcs11Uri) !== undefined) {
        const remedy = "Give one of --ssh-key, --key and --pkcs11-uri.";
        throw invalidFlagError("--ssh-key", "More than one key is set.", remedy);
    }
    await confirmApproval(request, undefined);
    return signWithSshKeygen(key, manifestText(request.manifest));
}

async function confirmApproval(request: ApprovalRequest, approver: string | undefined): Promise<void> {
    const { manifest, tally, context, flags } = request;
    checkApproval(request, approver ?? "");
    const savePolicy = await requireAcceptedPolicy(manifest.cluster, context.policy, flags);
    const approverFacts = approver === undefined ? [] : [["you are", approver] as const];
    const facts = [...listManifestFacts(manifest, tally, context.now), ...approverFacts];
    const warnings = `${formatOperationWarning(manifest, context.policy)}${formatExtraApprovalWarning(tally)}`;
    printMessage(`About to approve:\n${formatFacts(facts)}${warnings}`);
    await confirmSigning(flags.yes === true);
    await savePolicy();
}

function checkApproval({ path, manifest, tally, context, flags }: ApprovalRequest, approver: string): void {
    const violations = [
        ...validateApproval(manifest, approver, context),
        ...validateApprovalIsNeeded(tally, approver, flags.additional === true),
    ];
    throwOnViolations(violations, `${path}: The manifest is refused, and nothing was signed`);
}
