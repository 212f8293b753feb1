/** Signs a CloudHSM quorum token file: shows what the token allows, asks for confirmation, and adds the signature. */
import { isApproverKey, getKeyId } from "../../../provider/cloudhsm/quorum/approver-key";
import { readApprovalFiles } from "../../../provider/cloudhsm/manifest/approval-files";
import { tallyApprovals } from "../../../provider/cloudhsm/manifest/approvals";
import { throwOnViolations } from "../../../provider/cloudhsm/violations";
import { manifestDigest, readManifest } from "../../../provider/cloudhsm/manifest/manifest";
import { getTraits } from "../../../provider/cloudhsm/operation/traits";
import { usernameSchema } from "../../../provider/cloudhsm/names";
import { validateRegistration, canSignTokens, validateTokenSigning } from "./signing-check";
import { validateToken } from "../../../provider/cloudhsm/token/token-check";
import {
    readTokenFile,
    withRegistrationSignatures,
    withSignatures,
    type RegistrationToken,
    type ServiceToken,
    getSignerRole,
} from "../../../provider/cloudhsm/token/token-file";
import { findDeviations, findDataDeviations } from "../../../provider/cloudhsm/token/deviations";
import { anyEncodingFormat, changeFile } from "../../../provider/shared/files/store";
import { LIMITS } from "../../../provider/shared/input/limits";
import type { Signer } from "../../pki/sign/create-certificate";
import { formatFacts } from "../../shared/terminal/facts";
import { readText, invalidFlagError } from "../../shared/files";
import { printJson } from "../../shared/json";
import { openSigner } from "../../pki/signing/signing-key";
import { confirmSigning } from "../../shared/terminal/questions";
import {
    NO_MANIFEST_WARNING,
    formatDeviations,
    listManifestFacts,
    formatOperationWarning,
    listTokenFacts,
} from "./display";
import {
    loadApproverKey,
    loadSigningContext,
    parseFlagFile,
    wrongKeyError,
    type ApproveFlags,
} from "./flags";
import { enforceTokenLimit } from "./token-limit";
import { refuseExistingOutput, writeOutputFile } from "./output";
import { CLOCK } from "./record";
import { requireAcceptedPolicy } from "./trust";
import { printMessage } from "./print";
import { invalidInput, tryOrUndefined } from "../../../provider/shared/errors";

const formatRefusal = (path: string) => `${path}: The token is refused, and nothing was signed`;

export async function approveToken(path: string, text: string, flags: ApproveFlags): Promise<void> {
    refuseExistingOutput(flags.out);
    const file = tryOrUndefined(() => readTokenFile(text));
    if (file === undefined) {
        const problem = `The file ${path} is neither a manifest nor a CloudHSM token; nothing was signed.`;
        throw invalidInput(undefined, problem, "Ask whoever made it for the original file, unchanged.");
    }
    if (flags.sshKey !== undefined) {
        const problem = "The HSMs do not accept SSH signatures.";
        throw invalidFlagError("--ssh-key", problem, "Use your RSA key: --key FILE.");
    }
    if (file.kind === "registration") await signRegistration(path, file, flags);
    else if (flags.manifest === undefined) await signWithoutManifest(path, file, flags);
    else await signForManifest(path, file, flags.manifest, flags);
}

/** Signs a token for an operation whose manifest (the file that describes it) is already approved. */
async function signForManifest(
    path: string,
    token: ServiceToken,
    manifestPath: string,
    flags: ApproveFlags,
): Promise<void> {
    const context = await loadSigningContext(flags);
    const manifest = await parseFlagFile(manifestPath, "--manifest", readManifest);
    const approvals = await readApprovalFiles(manifestPath);
    const { signer, approver } = await loadApproverKey(flags, context);
    if (!canSignTokens(signer.publicKey, approver, context.policy)) throw wrongKeyError(flags);
    throwOnViolations(
        validateTokenSigning(token, manifest, approvals, approver, context),
        formatRefusal(path),
    );
    const savePolicy = await requireAcceptedPolicy(manifest.cluster, context.policy, flags);
    const tally = tallyApprovals(manifest, approvals, context.policy);
    const facts = [...listManifestFacts(manifest, tally, context.now), ...listTokenFacts(token, context)];
    const { service } = getTraits(manifest.operation);
    const deviations = findDeviations(token, { service, now: context.now });
    const warning = formatOperationWarning(manifest, context.policy) + formatDeviations(deviations);
    printMessage(`About to sign a token for:\n${formatFacts([...facts, ["you are", approver]])}${warning}`);
    await confirmSigning(flags.yes === true);
    await savePolicy();
    const refusal = await enforceTokenLimit(manifestDigest(manifest), token, flags);
    if (refusal !== undefined) {
        throw invalidFlagError("--tokens", `Nothing was signed: ${refusal.problem}`, refusal.remedy);
    }
    await signAndSave(path, token, signer, approver, flags);
}

/** Signs a bare token, as in the CloudHSM user guide. Nothing shows which operation it will be used for. */
async function signWithoutManifest(path: string, token: ServiceToken, flags: ApproveFlags): Promise<void> {
    // `true` also allows an unencrypted key file.
    const signer = await openSigner(flags, true);
    if (!isApproverKey(signer.publicKey)) throw wrongKeyError(flags);
    const approver = requireUsername(flags);
    if (getSignerRole(token.service) === "admin") await assertKeyInPolicy(signer, approver, flags);
    const now = new Date();
    const { tokenLife, accept: accepted } = flags;
    throwOnViolations(validateToken(token, { now, lifetimeMs: tokenLife, accepted }), formatRefusal(path));
    const facts = [
        ...listTokenFacts(token, { now, tokenLifetimeMs: tokenLife }),
        ["you are", approver] as const,
    ];
    const acceptedNotes = formatDeviations(findDeviations(token, { now }));
    printMessage(`About to sign a token:\n${formatFacts(facts)}${NO_MANIFEST_WARNING}${acceptedNotes}`);
    await confirmSigning(flags.yes === true);
    await signAndSave(path, token, signer, approver, flags);
}

async function signAndSave(
    path: string,
    token: ServiceToken,
    signer: Signer,
    approver: string,
    flags: ApproveFlags,
): Promise<void> {
    // The token is the SHA-256 digest of `approvalData`, as verified earlier. So this signs the token.
    const signature = await signer.sign(token.approvalData, "sha256");
    await updateTokenFile(path, flags, (text) => withSignatures(text, [{ username: approver, signature }]));
    const result = { signed: token.token.toString("hex"), approver, file: flags.out ?? path };
    if (flags.json === true) printJson(result);
    printMessage(`Signed as ${approver}: ${result.file}.\n`);
}

/** Signs the token with which an approver registers their public key with the HSMs. */
async function signRegistration(path: string, file: RegistrationToken, flags: ApproveFlags): Promise<void> {
    const approver = requireUsername(flags);
    const signer = await openSigner(flags, true);
    if (!isApproverKey(signer.publicKey)) throw wrongKeyError(flags);
    throwOnViolations(validateRegistration(file, approver, flags.accept), formatRefusal(path));
    const facts = [
        ["operation", "register your key, so that you can approve operations"],
        ["administrator", approver],
        ["your key", getKeyId(signer.publicKey)],
    ] as const;
    const deviations = file.tokens.flatMap(({ approvalData }) => findDataDeviations(approvalData));
    printMessage(`About to sign a token to:\n${formatFacts(facts)}${formatDeviations(deviations)}`);
    await confirmSigning(flags.yes === true);
    const signatures: Buffer[] = [];
    // Sign sequentially: a PKCS#11 device may prompt for its PIN each time.
    for (const { approvalData } of file.tokens) signatures.push(await signer.sign(approvalData, "sha256"));
    await updateTokenFile(path, flags, (text) => withRegistrationSignatures(text, signatures));
    const out = flags.out ?? path;
    if (flags.json === true) printJson({ registered: approver, file: out });
    printMessage(`Signed: ${out}.\n`);
}

/** The HSMs reject a whole token for one signature under a wrong name. Only a policy shows whose key it is. */
async function assertKeyInPolicy(
    { publicKey }: Signer,
    approver: string,
    flags: ApproveFlags,
): Promise<void> {
    if (
        flags.policy === undefined ||
        canSignTokens(publicKey, approver, (await loadSigningContext(flags)).policy)
    )
        return;
    const problem = `The policy does not have this key for ${approver}. Nothing was signed.`;
    throw invalidFlagError(
        "--username",
        problem,
        "Correct --username or --key. To sign with a key that is not in the policy, leave out --policy.",
    );
}

/** Rereads the file before changing it, because another approver may have signed it in the meantime. */
async function updateTokenFile(
    path: string,
    { out }: ApproveFlags,
    change: (text: string) => string,
): Promise<void> {
    if (out !== undefined) {
        await writeOutputFile(out, change(await readText(path, "the argument")));
        return;
    }
    const applyChange = (text = "") => ({ text: change(text), write: [], remove: [], result: undefined });
    await changeFile(path, CLOCK, applyChange, anyEncodingFormat(LIMITS.settings));
}

/** Returns `--username`. Requiring it keeps a user who forgot `--manifest` from signing a bare token. */
function requireUsername({ username: name }: ApproveFlags): string {
    if (name !== undefined && usernameSchema.safeParse(name).success) return name;
    const problem = "Missing --username: a token without a manifest needs your user name in the HSMs.";
    const remedy = "If you know what the token is for, add --username NAME.";
    throw invalidFlagError("--username", problem, remedy);
}
