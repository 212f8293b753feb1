/** The parts of the promise's test for a rotated SSH key: somebody who has kept it, and the time that passes. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RunningSecretsManager } from "../../../tools/services/aws/secrets-manager";
import { parseRotatedKey } from "../../../workloads/ssh/login/rotated-key";
import type { Lambda } from "../aws/lambda";
import { runPortcullis } from "../shared/portcullis";
import type { SshCluster } from "../ssh/ssh-cluster";
import type { SshClient } from "../ssh/ssh-login";
import type { Holder } from "./suite";

export interface RotatedKeyParts {
    readonly directory: string;
    readonly cluster: SshCluster;
    readonly client: SshClient;
    readonly secrets: RunningSecretsManager;
    readonly lambda: Lambda;
    /** The object that `lambda` was given. The moved clock is added to it. */
    readonly environment: Record<string, string>;
    readonly secretArn: string;
}

/** Only the function and `ssh status` get the moved clock. AWS's SDK corrects its signatures by the servers' time. */
export class RotatedKey {
    #minutes = 0;

    constructor(private readonly parts: RotatedKeyParts) {}

    /** Copies the current key. Its holder signs in as long as any worker's sshd accepts it. */
    async keep(): Promise<Holder> {
        const { secrets, secretArn: SecretId, client, cluster } = this.parts;
        const { SecretString } = await secrets.manager.call("GetSecretValue", { SecretId });
        const { publicKey, privateKey } = parseRotatedKey(String(SecretString));
        const key = client.keepKey(publicKey, privateKey);
        const tryWorkers = () => Promise.all(cluster.workers.map(({ ssh }) => client.canLogIn(ssh, key)));
        return {
            signsIn: async () => (await tryWorkers()).includes(true),
            listed: /who else can read the secret/,
        };
    }

    /** Moves the clock, and runs the scheduled job. */
    async reconcileAfter(minutes: number): Promise<void> {
        const { directory, environment, secrets, secretArn: SecretId, lambda } = this.parts;
        this.#minutes += minutes;
        const preload = join(directory, "moved-clock.cjs");
        writeFileSync(preload, buildMovedClock(this.#minutes * 60_000));
        environment.NODE_OPTIONS = `--require ${preload}`;
        const { RotationLambdaARN } = await secrets.manager.call("DescribeSecret", { SecretId });
        await lambda.invoke(String(RotationLambdaARN), { action: "reconcile" });
    }

    /** Runs `portcullis ssh status`, which must end with this code and text. */
    async assertStatus(code: number, text: RegExp): Promise<void> {
        const { directory, environment, secretArn } = this.parts;
        const ended = await runPortcullis(["ssh", "status", secretArn], { directory, environment });
        assert.match(ended.out.replaceAll(/\s+/g, " "), text, ended.out + ended.err);
        assert.equal(ended.code, code, ended.out);
    }
}

function buildMovedClock(milliseconds: number): string {
    return `const readNow = Date.now;
Date.now = () => readNow() + ${milliseconds};
globalThis.Date = new Proxy(Date, {
    construct: (target, args) => new target(...(args.length === 0 ? [target.now()] : args)),
});
`;
}
