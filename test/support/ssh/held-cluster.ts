/** A cluster whose functions and callers are roles with policies: what they do is noted, and moto refuses what it knows to. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { PolicyDocument } from "../../../components/shared/aws/policies";
import type { RunningSecretsManager } from "../../../tools/services/aws/secrets-manager";
import { enforcePolicies } from "../../../tools/services/aws/moto";
import { REGION } from "../../../tools/services/aws/moto-calls";
import { callAws, type AwsCall } from "../../oracles/aws/boto";
import type { Simulator } from "../../oracles/aws/iam-simulate";
import { makeRoles, type HeldRole } from "../aws/held-roles";
import { Lambda } from "../aws/lambda";
import { startSshCluster, type findSshCluster, type SshCluster } from "./ssh-cluster";
import { Usage, type Attempted } from "../aws/used-rights";

export const PLACE = {
    partition: "aws",
    account: "123456789012",
    region: REGION,
};
export const arnAt = (service: string, rest: string): string =>
    `arn:aws:${service}:${REGION}:${PLACE.account}:${rest}`;

type Parts = Exclude<Awaited<ReturnType<typeof findSshCluster>>, { readonly missing: string }>;

export interface HeldClusterOptions {
    readonly tag: { readonly key: string; readonly value: string };
    /** What else a call comes to than itself, and the policy of what it is about. */
    readonly also: (attempt: Attempted) => readonly Attempted[];
}

export class HeldCluster {
    public readonly lambda: Lambda;
    private roles: ReadonlyMap<string, HeldRole> = new Map();

    private constructor(
        public readonly cluster: SshCluster,
        public readonly usage: Usage,
        public readonly directory: string,
        private readonly python: string,
        /** More places of AWS's services. */
        private readonly places: Record<string, string>,
    ) {
        this.lambda = new Lambda(directory, this.places);
    }

    public static async start(
        parts: Parts,
        simulator: Simulator,
        { tag, also }: HeldClusterOptions,
    ): Promise<HeldCluster> {
        const directory = mkdtempSync(join(tmpdir(), "portcullis-held-"));
        const record = join(directory, "calls");
        const usage = new Usage(simulator, record, ({ permission: action, resource }) => {
            const tags = cluster.systemsManager.manager.fleet.find(resource.split("/").at(-1) ?? "")?.tags;
            const context = Object.fromEntries(
                Object.entries(tags ?? {}).map(([key, value]) => [`ssm:resourceTag/${key}`, value]),
            );
            return also({ action, resource, context });
        });
        const cluster: SshCluster = await startSshCluster(parts, {
            tag,
            systemsManager: { authorize: usage.authorize },
            moto: { checksResourceArns: true, recordTo: record },
        });
        for (const { machine } of cluster.workers) {
            const { run } = machine;
            // As keys of RSA do, it makes the report longer than what the list of answers holds.
            machine.run = async (...script) => {
                const ran = await run(...script);
                return { ...ran, stdout: ran.stdout.replace(/^hostkey .*\n/m, (line) => line.repeat(40)) };
            };
        }
        return new HeldCluster(cluster, usage, directory, parts.moto.python, { ...cluster.environment });
    }

    /** From now on, moto holds everybody to these policies. */
    public async hold(
        policies: Readonly<Record<string, PolicyDocument>>,
        secrets?: RunningSecretsManager,
    ): Promise<void> {
        const { moto, systemsManager } = this.cluster;
        this.roles = await makeRoles({ python: this.python }, moto, policies);
        await enforcePolicies(moto);
        for (const role of this.roles.values()) {
            systemsManager.addCaller(role);
            secrets?.addCaller(role);
        }
        if (secrets !== undefined) this.places.AWS_ENDPOINT_URL_SECRETS_MANAGER = secrets.endpoint;
    }

    /** Suspends the policies in moto for the test's own calls. */
    public async asAdministrator<T>(work: () => Promise<T>): Promise<T> {
        const { moto } = this.cluster;
        await fetch(`${moto.url}/moto-api/reset-auth`, { method: "POST", body: "inf" });
        try {
            return await work();
        } finally {
            await enforcePolicies(moto);
        }
    }

    public role(name: string): HeldRole {
        const role = this.roles.get(name);
        if (role === undefined) throw new Error(`There is no role ${name}.`);
        return role;
    }

    /** For the command as this role. */
    public environmentOf(role: string): Readonly<Record<string, string>> {
        return { ...this.cluster.environment, ...this.places, ...this.role(role).environment };
    }

    /** @param program as the package ships it, in `dist/workloads/ssh/functions` */
    public deploy(
        name: string,
        { role, program, variables }: { role: string; program: string; variables: Record<string, string> },
        seconds = 120,
    ): void {
        const file = resolve(__dirname, "..", "..", "..", "dist/workloads/ssh/functions", program);
        this.lambda.deploy(name, {
            files: { "main.js": readFileSync(file, "utf8") },
            handler: "main.handler",
            timeout: seconds,
            memory: 256,
            variables: { ...this.environmentOf(role), ...variables },
        });
    }

    /** What moto says to the role: "ok", or the code of its error. */
    public async ask(role: string, calls: readonly AwsCall[]): Promise<readonly string[]> {
        const { accessKeyId, secretAccessKey, sessionToken: token } = this.role(role);
        const credentials = { accessKeyId, secretAccessKey, ...(token !== undefined && { token }) };
        const results = await callAws(this.python, this.cluster.moto.url, credentials, calls);
        return results.map(({ code }) => code);
    }

    public async end(): Promise<void> {
        await this.cluster.end();
        rmSync(this.directory, { recursive: true, force: true });
    }
}

export const callOf = (
    service: string,
    operation: string,
    parameters: AwsCall["parameters"] = {},
): AwsCall => ({ service, operation, parameters });
