/** The sessions and sign-ins that releases saved, opened by today's code with their key in a real keyring. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { buildRequest, parseFlags } from "../../../cli/aws/credentials/flags";
import { createSessionCache } from "../../../cli/aws/session/cache";
import { Cipher, keyAccountName } from "../../../cli/aws/session/cipher";
import { toSessionKey } from "../../../cli/aws/session/request";
import { SignInFile } from "../../../cli/aws/session/saved-sign-in";
import type * as storeModule from "../../../cli/aws/session/store";
import { Browser } from "../../../cli/aws/sign-in/browser";
import { readTokens } from "../../../cli/aws/sign-in/oidc/tokens";
import { startSecretService, type SecretService } from "../../../tools/services/shared/secret-service";
import { withEnvironment } from "../../support/shared/environment";
import { readRecordings, withRecordedDate } from "../../support/shared/releases/releases";
import { restoreKeyring, signInsSchema } from "../../support/shared/releases/sign-ins";
import { foundOrSkip } from "../../support/shared/skip";

// The store imports its cipher lazily, which only works in the build. The build has the source's exports.
const { SessionStore } = createRequire(__filename)(
    "../../../dist/cli/aws/session/store.js",
) as typeof storeModule;

for (const { name, at, endpoint, calls, files, keyring } of readRecordings("sign-ins.json", signInsSchema)) {
    describe(`the session folder of ${name}`, function () {
        let folder: string;
        let service: SecretService | undefined;

        before(async function () {
            folder = mkdtempSync(join(tmpdir(), "portcullis-released-"));
            service = foundOrSkip(
                this,
                await startSecretService(join(folder, "keyring"), { unlocked: true }),
            );
            restoreKeyring(service, keyring);
            for (const [file, text] of Object.entries(files))
                writeFileSync(join(folder, file), text, { mode: 0o600 });
        });
        after(async () => {
            await service?.end();
            rmSync(folder, { recursive: true, force: true });
        });

        const withRecording = (work: () => Promise<void>) =>
            withEnvironment({ ...service?.environment }, () => withRecordedDate(at, work));

        for (const { flags, cache, printed } of calls) {
            const request = buildRequest(parseFlags(flags), endpoint);
            const { provider } = request;

            it(`has the session that was printed: ${provider.kind}, --cache ${cache}`, () =>
                withRecording(async () => {
                    const store = new SessionStore(folder, cache);
                    const { arn, ...session } =
                        (await createSessionCache(store, toSessionKey(request)).read()) ??
                        assert.fail("no session");
                    assert.deepEqual(session, {
                        accessKeyId: printed.AccessKeyId,
                        secretAccessKey: printed.SecretAccessKey,
                        sessionToken: printed.SessionToken,
                        expiration: new Date(printed.Expiration),
                    });
                    // Since 0.7.0, a session also has its role, which is not printed.
                    const role = flags[flags.indexOf("--role") + 1]?.split("/").at(-1);
                    assert.equal(arn?.split("/")[1], /^0\.[1-6]\./.test(name) ? undefined : role);
                }));

            it(`has the sign-in for further roles: ${provider.kind}, --cache ${cache}`, () =>
                withRecording(async () => {
                    const store = new SessionStore(folder, cache);
                    const saved = await new SignInFile(store, toSessionKey({ provider })).read();
                    assert.ok(saved);
                    assert.equal(saved.isEncrypted, cache === "keyring");
                    if (provider.kind === "oidc") {
                        assert.deepEqual(readTokens(saved.state, Date.now()), JSON.parse(saved.state));
                    } else {
                        const url = new URL(provider.url);
                        assert.ok(new Browser(url, {}, AbortSignal.abort(), saved.state).hasCookies(url));
                    }
                }));
        }

        it("keeps its key for new sessions", () =>
            withRecording(async () => {
                const [id, password] = await new Cipher(folder).loadKey();
                assert.deepEqual([{ account: keyAccountName(id), password }], keyring);
            }));
    });
}
