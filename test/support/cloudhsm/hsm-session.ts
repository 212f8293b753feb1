/** Sessions of an emulated CloudHSM cluster within this process, by the driver of the real CLI: a thousand a minute. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { closeSession, type Client } from "../../../emulators/cloudhsm/commands";
import { runCommand } from "../../../emulators/cloudhsm/run";
import { hsmRefusalError } from "../../../provider/cloudhsm/cli/errors";
import { createSession } from "../../../provider/cloudhsm/cli/session";
import type { HsmLogin, HsmSession } from "../../../provider/cloudhsm/session";

const printed = z.object({ data: z.unknown() });

/** Logs in. Rejects as the driver does where the cluster refuses. */
export async function sessionWithin(
    folder: string,
    { username, role, password }: HsmLogin,
): Promise<HsmSession> {
    let typed = password;
    const client: Client = { folder, promptPassword: () => typed, session: undefined };
    const files = mkdtempSync(join(tmpdir(), "hsm-session-"));
    let count = 0;
    const tell = (
        what: string,
        words: readonly string[],
        secret = "",
        conditions?: string,
    ): Promise<unknown> => {
        typed = secret;
        const { text, hasFailed } = runCommand(client, words);
        const { data } = printed.parse(JSON.parse(text));
        return hasFailed
            ? Promise.reject(hsmRefusalError(what, String(data), conditions))
            : Promise.resolve(data);
    };
    const end = (): Promise<void> => {
        closeSession(client);
        rmSync(files, { recursive: true, force: true });
        return Promise.resolve();
    };
    try {
        await tell("log in", ["login", "--username", username, "--role", role], password);
    } catch (error) {
        await end();
        throw error;
    }
    return createSession(
        { runCommand: tell, end, withTempFile: (work) => work(join(files, `${(count += 1)}`)) },
        username,
    );
}
