/** Builds and runs cert-manager's controllers and webhook on loopback, as a single Go program. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildGo } from "../shared/go-build";
import { getHttpsStatus } from "../shared/https-status";
import { hashFolder, ensureCached } from "../shared/program-cache";
import { findFreePorts, startServer } from "../shared/server";

/** Must match the version in `cert-manager/programs/go.mod`. */
export const CERT_MANAGER_VERSION = "1.21.4";
const NAME = "cert-manager";
const GO_MODULE = join(__dirname, "cert-manager", "programs");

interface CertManager {
    readonly program: string;
}

export interface StartCertManagerOptions {
    /** An empty folder for the configuration files. */
    readonly directory: string;
    readonly kubeconfig: string;
    /** The PEM files of the webhook's certificate for 127.0.0.1 and of its key. */
    readonly certificate: string;
    readonly privateKey: string;
    /** The CA certificate that issued `certificate`, as PEM text. */
    readonly authority: string;
    /** A ControllerConfiguration, like the Helm chart's `config` value. */
    readonly config: object;
    /** The host:port of the DNS server that DNS-01 checks query. Default: a closed loopback port. */
    readonly nameserver?: string;
    /** Extra environment variables, such as the endpoint of an AWS mock. */
    readonly environment?: Readonly<Record<string, string>>;
}

export interface RunningCertManager {
    /** The webhook's base URL. The API server calls "/mutate" and "/validate" under it. */
    readonly webhook: string;
    readonly log: () => string;
    readonly end: () => Promise<void>;
}

/** Builds the program unless it is cached. Returns its path, or the reason why it is missing. */
export async function findCertManager(): Promise<CertManager | { readonly missing: string }> {
    const cached = await ensureCached(`${NAME}-${hashFolder(GO_MODULE)}`, NAME, async (staging) => {
        await buildGo({
            folder: GO_MODULE,
            path: "./manager",
            output: join(staging, NAME),
            name: NAME,
            // The build takes about five minutes on two cores.
            timeoutMs: 30 * 60_000,
        });
    });
    return "why" in cached ? { missing: cached.why } : { program: cached.path };
}

const LIVENESS_INTERVAL_MS = 500;
const MAX_RESTARTS = 3;

/** Starts cert-manager and waits for its webhook. Like Kubernetes, restarts the process if it exits. */
export async function startCertManager(
    { program }: CertManager,
    options: StartCertManagerOptions,
): Promise<RunningCertManager> {
    const { directory, certificate, privateKey, authority: ca, nameserver = "127.0.0.1:1" } = options;
    mkdirSync(directory, { recursive: true });
    const [port = 0] = await findFreePorts(1);
    const [configFile, kubeconfigFile] = [join(directory, "config.json"), join(directory, "kubeconfig")];
    writeFileSync(configFile, JSON.stringify(options.config));
    writeFileSync(kubeconfigFile, options.kubeconfig, { mode: 0o600 });
    const webhookUrl = `https://127.0.0.1:${port}`;
    const start = () =>
        startServer({
            command: program,
            args: [
                ...["-config", configFile, "-kubeconfig", kubeconfigFile, "-nameserver", nameserver],
                ...["-listen", `127.0.0.1:${port}`, "-certificate", certificate, "-key", privateKey],
            ],
            environment: { AWS_EC2_METADATA_DISABLED: "true", ...options.environment },
            isReady: () => getHttpsStatus(`${webhookUrl}/validate`, { ca }).then(() => true),
        });
    let server = await start();
    let earlierLogs = "";
    let restarts = 0;
    let pendingRestart: Promise<void> | undefined;
    const restart = async (): Promise<void> => {
        restarts += 1;
        earlierLogs += server.log();
        try {
            server = await start();
        } catch (error) {
            earlierLogs += String(error);
        }
        pendingRestart = undefined;
    };
    const watchdog = setInterval(() => {
        if (!server.isRunning() && restarts < MAX_RESTARTS) pendingRestart ??= restart();
    }, LIVENESS_INTERVAL_MS).unref();
    return {
        webhook: webhookUrl,
        log: () => earlierLogs + server.log(),
        end: async () => {
            clearInterval(watchdog);
            await pendingRestart;
            await server.end("SIGKILL");
        },
    };
}
