/** Builds and runs trust-manager's controller, without its webhook. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildGo } from "../shared/go-build";
import { ensureCached, hashFolder } from "../shared/program-cache";
import { startServer, type RunningServer } from "../shared/server";

const NAME = "trust-manager";
const GO_MODULE = join(__dirname, NAME, "programs");

interface TrustManager {
    readonly program: string;
}

interface StartTrustManagerOptions {
    /** An empty folder for the configuration files. */
    readonly directory: string;
    readonly kubeconfig: string;
    /** PEM certificates that stand in for the public CAs of the Helm chart. */
    readonly publicRoots: string;
}

/** Builds the program unless it is cached. Returns its path, or the reason why it is missing. */
export async function findTrustManager(): Promise<TrustManager | { readonly missing: string }> {
    const cached = await ensureCached(`${NAME}-${hashFolder(GO_MODULE)}`, NAME, (staging) =>
        buildGo({
            folder: GO_MODULE,
            path: ".",
            output: join(staging, NAME),
            name: NAME,
            timeoutMs: 30 * 60_000,
        }),
    );
    return "why" in cached ? { missing: cached.why } : { program: cached.path };
}

/** Starts the controller without waiting for it: it also handles the Bundles that exist before it is ready. */
export function startTrustManager(
    { program }: TrustManager,
    { directory, kubeconfig, publicRoots }: StartTrustManagerOptions,
): Promise<RunningServer> {
    mkdirSync(directory, { recursive: true });
    const [kubeconfigFile, packageFile] = [join(directory, "kubeconfig"), join(directory, "public.json")];
    writeFileSync(kubeconfigFile, kubeconfig, { mode: 0o600 });
    writeFileSync(packageFile, JSON.stringify({ name: "public", version: "1", bundle: publicRoots }));
    return startServer({
        command: program,
        args: ["-kubeconfig", kubeconfigFile, "-public-roots", packageFile],
        isReady: () => Promise.resolve(true),
    });
}
