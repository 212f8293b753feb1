/** Implements the dependencies of SSH key rotation with real SSH logins and the AWS SDK's default configuration. */
import { setTimeout as sleep } from "node:timers/promises";
import { generateKeyPair } from "../../login/key-pair";
import { openSession, type SessionOptions } from "../../login/login";
import { LoginFailed } from "../../login/login-failed";
import type { WorkerLogin } from "../../workers/records";
import { openRegistry } from "../../workers/registry";
import type { RotationSettings } from "../settings";
import type { RotationDependencies } from "../dependencies";
import { createAwsFleet } from "./fleet";
import { createSecretStore } from "./secret";

const [LOGIN_TIMEOUT_MS, SESSION_TIMEOUT_MS] = [15_000, 20_000];

export async function createAwsDependencies(settings: RotationSettings): Promise<RotationDependencies> {
    return {
        secret: createSecretStore(settings.secretArn),
        registry: await openRegistry(settings.table),
        fleet: createAwsFleet(settings),
        tryLogin: (login, privateKey) => tryLogin(login, privateKey),
        makeKeyPair: () => generateKeyPair(settings.keyType),
        now: () => new Date(),
        sleep: (milliseconds) => sleep(milliseconds),
        // Not console.log: Lambda prefixes its lines with a timestamp, so CloudWatch could not extract metrics.
        log: (entry) => {
            process.stdout.write(`${JSON.stringify(entry)}\n`);
        },
    };
}

/** Logs in over SSH and runs a no-op command. Returns the reason for a failure, or undefined on success. */
export async function tryLogin(
    login: WorkerLogin,
    privateKey: string,
    { certificates, fallback }: Pick<SessionOptions, "certificates" | "fallback"> = {},
): Promise<string | undefined> {
    try {
        const options = { connectMs: LOGIN_TIMEOUT_MS, limitMs: SESSION_TIMEOUT_MS, certificates, fallback };
        const session = await openSession(login, privateKey, options);
        try {
            const { code } = await session.run("exit 0");
            return code === 0 ? undefined : `${login.user} can log in, but cannot run anything there.`;
        } finally {
            session.close();
        }
    } catch (error) {
        if (error instanceof LoginFailed) return error.problem;
        throw error;
    }
}
