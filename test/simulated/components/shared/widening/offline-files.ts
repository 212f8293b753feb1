/** The roots and CRLs with which the sweep deploys OfflineAuthority. */
import { createHash } from "node:crypto";
import { signList } from "../../../../support/pki/lists";
import { makeTiers } from "../../../../support/pki/tiers";

async function createFiles() {
    const [{ root, intermediate }, other] = [await makeTiers(), await makeTiers("Other")];
    const empty = await signList(root);
    const digest = createHash("sha256").update(Buffer.from(empty, "base64")).digest("hex");
    return {
        root: root.pem,
        otherRoot: other.root.pem,
        request: intermediate.request,
        revoking: await signList(root, [0xbadn], empty),
        empty,
        /** Confirms that `empty` replaces `revoking`. */
        confirmation: `replace-${digest.slice(0, 8)}`,
    };
}

/** Filled in by `loadOfflineFiles`. */
export const offline = {} as Awaited<ReturnType<typeof createFiles>>;

export async function loadOfflineFiles(): Promise<void> {
    Object.assign(offline, await createFiles());
}
