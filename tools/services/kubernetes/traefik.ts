/** Installs Traefik from conda-forge, and runs it on loopback as a controller of Gateways. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findCondaProgram } from "../shared/conda";
import { startServer, type RunningServer } from "../shared/server";

/** The `controllerName` of the GatewayClasses that Traefik serves. */
export const TRAEFIK_CONTROLLER = "traefik.io/gateway-controller";

interface StartTraefikOptions {
    /** A folder for the configuration files. */
    readonly directory: string;
    readonly kubeconfig: string;
    /** The entry points. Traefik refuses a Gateway's listener on any other port. */
    readonly ports: Readonly<Record<string, number>>;
    readonly isReady: () => Promise<boolean>;
}

export function findTraefik(): ReturnType<typeof findCondaProgram> {
    return findCondaProgram({ name: "traefik", version: "3.7.1" });
}

export function startTraefik(
    { path }: { readonly path: string },
    { directory, kubeconfig, ports, isReady }: StartTraefikOptions,
): Promise<RunningServer> {
    mkdirSync(directory, { recursive: true });
    const [configFile, kubeconfigFile] = [join(directory, "traefik.yaml"), join(directory, "kubeconfig")];
    const config = {
        global: { checkNewVersion: false, sendAnonymousUsage: false },
        // By default, Traefik applies a change up to two seconds after it has reported it in the status.
        providers: { kubernetesGateway: {}, providersThrottleDuration: "10ms" },
        entryPoints: Object.fromEntries(
            Object.entries(ports).map(([name, port]) => [name, { address: `127.0.0.1:${port}` }]),
        ),
    };
    // Traefik would ignore flags if the machine had a configuration file in one of the default places.
    writeFileSync(configFile, JSON.stringify(config));
    writeFileSync(kubeconfigFile, kubeconfig, { mode: 0o600 });
    return startServer({
        command: path,
        args: [`--configFile=${configFile}`],
        cwd: directory,
        environment: { KUBECONFIG: kubeconfigFile },
        isReady,
    });
}
