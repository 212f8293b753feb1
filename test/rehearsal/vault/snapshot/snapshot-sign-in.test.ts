/** How a save signs in: once, and again after a long transfer, for the first token may have ended under it. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { CANARY_MOUNT } from "../../../../provider/vault/snapshot/canary-path";
import { openS3 } from "../../../../provider/shared/bucket/s3";
import type * as built from "../../../../provider/vault/snapshot/save";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { callVaultApi } from "../../../../tools/services/vault/vault-calls";
import { takeCredentials } from "../../../support/aws/credentials";
import { bodyOf } from "../../../support/vault/proxy";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { foundOrSkip } from "../../../support/shared/skip";

type Saved = built.SavedSnapshot;
/** As it is built: it starts a thread from its own file, and a thread runs no TypeScript. */
const { saveSnapshot } = createRequire(__filename)(
    resolve("dist/provider/vault/snapshot/save.js"),
) as typeof built;

describe("a save", function () {
    this.timeout(120_000);
    let giveBack: (() => void) | undefined;
    let at: SnapshotGround;
    /** Tokens as calls show them, the first one first. */
    const seen = new Set<string>();

    before(async function () {
        at = foundOrSkip(this, await snapshotGround());
        giveBack = takeCredentials();
    });
    afterEach(() => {
        seen.clear();
        (at as SnapshotGround | undefined)?.gate.intercept();
    });
    after(async () => {
        giveBack?.();
        await (at as SnapshotGround | undefined)?.close();
    });

    /** What is done with the answer to the second sign-in; nothing unless given. */
    type Second = (answer: IncomingMessage, outgoing: ServerResponse) => Promise<void>;

    /** Saves; gives how often it signed in, and what it warned of. */
    const save = async (
        longTransferMs?: number,
        second?: Second,
    ): Promise<{ readonly saved: Saved; readonly signIns: number; readonly warnings: readonly string[] }> => {
        let signIns = 0;
        at.gate.intercept(({ url = "", headers }) => {
            const { "x-vault-token": token } = headers;
            if (typeof token === "string") seen.add(token);
            if (!url.endsWith("/login") || (signIns += 1) < 2 || second === undefined) return undefined;
            return (answer, outgoing) => void second(answer, outgoing);
        });
        const store = await openS3({ bucket: at.bucket, region: REGION, endpoint: at.moto.url });
        const warnings: string[] = [];
        try {
            const saved = await saveSnapshot({
                vault: { address: at.gate.url, caCertificatePem: at.authority.certificatePem },
                login: {
                    by: "approle",
                    mount: "approle",
                    secretId: at.role.secretId,
                    roleId: readFileSync(at.role.roleIdFile, "utf8").trim(),
                },
                store,
                location: { prefix: "", cluster: "main" },
                canaryMount: CANARY_MOUNT,
                ...(longTransferMs !== undefined && { longTransferMs }),
                report: (event) => {
                    if (event.event === "warning") warnings.push(event.text);
                },
            });
            return { saved, signIns, warnings };
        } finally {
            store.close();
        }
    };
    const asRoot = (path: string, body: object): Promise<unknown> =>
        callVaultApi(at.bao.url, "PUT", path, { token: at.rootToken, body });
    const isGood = async ({ manifest }: Saved): Promise<void> => {
        assert.ok(manifest.inventory);
        const read = await callVaultApi(at.bao.url, "GET", `${CANARY_MOUNT}/snapshot`, {
            token: at.rootToken,
        });
        const { data } = read as { readonly data: Readonly<Record<string, unknown>> };
        assert.equal(data.last_good_index, String(manifest.index));
        // None of its tokens is left.
        for (const token of seen) await assert.rejects(asRoot("auth/token/lookup", { token }));
    };

    it("signs in once where the transfer is short", async () => {
        const { saved, signIns, warnings } = await save();
        assert.deepEqual([signIns, seen.size, warnings], [1, 1, []]);
        await isGood(saved);
    });

    it("goes on by a second token after a long one, though the first has ended", async () => {
        const { saved, signIns, warnings } = await save(0, async (answer, outgoing) => {
            const [token] = seen;
            await asRoot("auth/token/revoke", { token });
            outgoing.writeHead(answer.statusCode ?? 500).end(await bodyOf(answer));
        });
        assert.deepEqual([signIns, seen.size, warnings], [2, 2, []]);
        await isGood(saved);
    });

    it("goes on by the first one where what it signs in by has ended", async () => {
        const { saved, signIns, warnings } = await save(0, async (answer, outgoing) => {
            await bodyOf(answer);
            outgoing.writeHead(400).end('{"errors":["invalid secret id"]}');
        });
        assert.deepEqual([signIns, seen.size, warnings], [2, 1, []]);
        await isGood(saved);
    });
});
