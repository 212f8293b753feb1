/**
 * Runs `portcullis approve`. It signs one file: a manifest (a proposed CloudHSM operation) or a quorum token (the HSM's
 * challenge for approvers). With `--watch`, it instead watches a folder or bucket for tokens.
 */
import { looksLikeManifest } from "../../../provider/cloudhsm/manifest/manifest";
import { parseJson } from "../../../provider/shared/input/json";
import { describeFile, readText, invalidFlagError } from "../../shared/files";
import type { ApproveFlags } from "./flags";
import { approveManifest } from "./manifest";
import { approveToken } from "./token";
import { watchForTokens } from "./watch";

export async function runApprove(file: string | undefined, flags: ApproveFlags): Promise<void> {
    if ((file === undefined) === (flags.watch === undefined)) {
        const problem =
            file === undefined ? "Nothing to approve." : "A file cannot be combined with --watch.";
        const remedy = "Pass a manifest or a token file, or a folder or bucket to watch: --watch FOLDER.";
        throw invalidFlagError("--watch", problem, remedy);
    }
    if (flags.watch !== undefined) {
        await watchForTokens(flags.watch, flags);
        return;
    }
    const path = file ?? "";
    const text = await readText(path, "the argument");
    parseJson(text, describeFile(path, "the argument"));
    if (looksLikeManifest(text)) await approveManifest(path, text, flags);
    else await approveToken(path, text, flags);
}
