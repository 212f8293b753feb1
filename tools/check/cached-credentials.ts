/** Saves a made-up session, and checks that the `portcullis` on PATH prints it. The workflow's Windows job runs this. */
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildRequest, parseFlags } from "../../cli/aws/credentials/flags";
import { createSessionCache } from "../../cli/aws/session/cache";
import { formatCredentials } from "../../cli/aws/session/credentials";
import { readEndpointOverride } from "../../cli/aws/session/endpoint-override";
import { toSessionKey } from "../../cli/aws/session/request";
import { SessionStore } from "../../cli/aws/session/store";

const FLAGS =
    "--provider keycloak --url https://127.0.0.1:1/aws --role arn:aws:iam::123456789012:role/deployer --cache file";

async function checkCachedCall(folder: string): Promise<void> {
    const key = toSessionKey(buildRequest(parseFlags(FLAGS.split(" ")), readEndpointOverride()));
    const credentials = {
        accessKeyId: "ASIAEXAMPLEEXAMPLE00",
        secretAccessKey: "example",
        sessionToken: "example",
        expiration: new Date(Date.now() + 3_600_000),
    };
    await createSessionCache(new SessionStore(folder, "file"), key).save(credentials);
    const env = { ...process.env, PORTCULLIS_SESSIONS: folder };
    assert.equal(
        execSync(`portcullis credentials ${FLAGS}`, { env, encoding: "utf8" }),
        formatCredentials(credentials),
    );
}

const sessions = mkdtempSync(join(tmpdir(), "portcullis-sessions-"));
void checkCachedCall(sessions).finally(() => {
    rmSync(sessions, { recursive: true });
});
