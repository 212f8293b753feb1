/** Runs a real Kubernetes API server and etcd on loopback, without nodes or controllers. */
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findCondaProgram, installFromConda } from "../shared/conda";
import { buildGo } from "../shared/go-build";
import { getHttpsStatus } from "../shared/https-status";
import { hashFolder, ensureCached } from "../shared/program-cache";
import { findFreePorts, startServer } from "../shared/server";

/** The folder that contains `kube-apiserver` and `etcd`. */
interface Binaries {
    readonly folder: string;
}

export interface RunningKubernetes {
    /** The text of an administrator's kubeconfig. */
    readonly kubeconfig: string;
    readonly log: () => string;
    /** Restarts the API server with a new key for service account tokens. It forgets the old one. */
    readonly replaceSigningKey: () => Promise<void>;
    readonly end: () => Promise<void>;
}

/** The newest version on conda-forge. `kubernetes/programs/go.mod` pins the same version. */
const VERSION = "1.34.3";
const GO_MODULE = join(__dirname, "kubernetes", "programs");
/** A cold build takes five to ten minutes on two cores. */
const BUILD_TIMEOUT_MS = 40 * 60_000;

/**
 * Returns the folder of `etcd` and `kube-apiserver`, or the reason why they are missing. On first use, builds etcd with
 * Go and installs the API server from conda-forge. If that installation fails, builds the API server too.
 */
export async function findKubernetes(): Promise<Binaries | { readonly missing: string }> {
    const cacheEntry = `kubernetes-${VERSION}-${hashFolder(GO_MODULE)}`;
    const cached = await ensureCached(cacheEntry, "kube-apiserver", async (staging) => {
        const build = (path: string, program: string): Promise<void> =>
            buildGo({
                folder: GO_MODULE,
                path,
                output: join(staging, program),
                name: "Kubernetes' API server",
                // The version that the server reports.
                variables: [`k8s.io/component-base/version.gitVersion=v${VERSION}`],
                timeoutMs: BUILD_TIMEOUT_MS,
            });
        await build("go.etcd.io/etcd/server/v3", "etcd");
        const condaPackage = { name: "kubernetes-server", version: VERSION };
        await installFromConda(condaPackage, "kube-apiserver", staging).catch(() =>
            build("k8s.io/kubernetes/cmd/kube-apiserver", "kube-apiserver"),
        );
    });
    return "why" in cached ? { missing: cached.why } : { folder: join(cached.path, "..") };
}

/**
 * Starts etcd and the API server with their data in the empty `directory`, and waits until they are ready.
 * @param issuer the issuer of service account tokens, which the caller publishes. Default: the server's own URL.
 */
export async function startKubernetes(
    { folder }: Binaries,
    directory: string,
    issuer?: string,
): Promise<RunningKubernetes> {
    mkdirSync(directory, { recursive: true });
    const [clientPort = 0, peerPort = 0, apiPort = 0] = await findFreePorts(3);
    const etcdUrl = `http://127.0.0.1:${clientPort}`;
    const etcd = await startServer({
        command: join(folder, "etcd"),
        args: [
            `--data-dir=${join(directory, "etcd")}`,
            `--listen-client-urls=${etcdUrl}`,
            `--advertise-client-urls=${etcdUrl}`,
            `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
            `--initial-advertise-peer-urls=http://127.0.0.1:${peerPort}`,
            `--initial-cluster=default=http://127.0.0.1:${peerPort}`,
            // Test data need not survive a crash.
            "--unsafe-no-fsync",
            "--log-level=error",
        ],
        isReady: async () => (await fetch(`${etcdUrl}/readyz`)).ok,
    });
    try {
        const token = randomBytes(24).toString("hex");
        const serverUrl = `https://127.0.0.1:${apiPort}`;
        const certificateFolder = join(directory, "certificates");
        const startApi = () =>
            startServer({
                command: join(folder, "kube-apiserver"),
                args: [
                    ...prepareApiServerFlags(directory, token),
                    `--etcd-servers=${etcdUrl}`,
                    `--secure-port=${apiPort}`,
                    `--service-account-issuer=${issuer ?? serverUrl}`,
                    `--service-account-jwks-uri=${issuer ?? serverUrl}/openid/v1/jwks`,
                ],
                // Reading the certificate throws until the server has created it, which counts as not ready.
                isReady: async () => isReady(serverUrl, readServerCertificate(certificateFolder), token),
                timeoutMs: 120_000,
            });
        let api = await startApi();
        return {
            kubeconfig: buildKubeconfig(serverUrl, readServerCertificate(certificateFolder), token),
            log: () => api.log(),
            replaceSigningKey: async () => {
                await api.end("SIGKILL");
                api = await startApi();
            },
            end: async () => {
                // Stop the API server first: it hangs during shutdown if etcd is already gone.
                await api.end("SIGKILL");
                await etcd.end("SIGKILL");
            },
        };
    } catch (error) {
        await etcd.end("SIGKILL");
        throw error;
    }
}

/** Writes the service account key and the token file, and returns the API server's flags. */
function prepareApiServerFlags(directory: string, token: string): readonly string[] {
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const serviceAccountKeyFile = join(directory, "service-accounts.pem");
    writeFileSync(serviceAccountKeyFile, privateKey.export({ type: "pkcs8", format: "pem" }), {
        mode: 0o600,
    });
    const tokenFile = join(directory, "users.csv");
    writeFileSync(tokenFile, `${token},deployer,deployer,"system:masters"\n`, { mode: 0o600 });
    return [
        "--bind-address=127.0.0.1",
        `--cert-dir=${join(directory, "certificates")}`,
        `--token-auth-file=${tokenFile}`,
        "--authorization-mode=RBAC",
        `--service-account-key-file=${serviceAccountKeyFile}`,
        `--service-account-signing-key-file=${serviceAccountKeyFile}`,
        "--service-cluster-ip-range=10.96.0.0/16",
        // With garbage collection on, a deletion waits for a controller. No controller runs, so Pulumi would hang.
        "--enable-garbage-collector=false",
        // This plugin requires a service account for every pod, but no controller runs to create service accounts.
        "--disable-admission-plugins=ServiceAccount",
    ];
}

/** Reads the certificate that the API server generated, followed by its CA certificate. */
function readServerCertificate(folder: string): string {
    return readFileSync(join(folder, "apiserver.crt"), "utf8");
}

async function isReady(server: string, ca: string, token: string): Promise<boolean> {
    const headers = { Authorization: `Bearer ${token}` };
    return (await getHttpsStatus(`${server}/readyz`, { ca, headers })) === 200;
}

export function buildKubeconfig(server: string, caPem: string, token: string): string {
    const caData = Buffer.from(caPem).toString("base64");
    // JSON is valid YAML.
    return JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        "current-context": "test",
        contexts: [{ name: "test", context: { cluster: "test", user: "deployer" } }],
        clusters: [{ name: "test", cluster: { server, "certificate-authority-data": caData } }],
        users: [{ name: "deployer", user: { token } }],
    });
}

export function findKubectl(): ReturnType<typeof findCondaProgram> {
    return findCondaProgram({ name: "kubernetes-client", version: VERSION }, "kubectl");
}
