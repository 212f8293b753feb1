/** Starts the servers of the `gateway` quickstart, and deploys its program. A test in CI runs the same code. */
import { join } from "node:path";
import { openCertManager } from "../../../test/support/kubernetes/cert-manager";
import { serveChart } from "../../../test/support/kubernetes/chart-repository";
import {
    CERT_MANAGER,
    certificateDefinitions,
    gatewayDefinitions,
} from "../../../test/support/kubernetes/crds";
import {
    addCaIssuer,
    findGatewayPorts,
    openTraefik,
    type GatewayPorts,
} from "../../../test/support/kubernetes/gateway-cluster";
import { installRelease, readInstallation } from "../../../test/support/kubernetes/helm-release";
import { openKubernetes, type KubernetesGround } from "../../../test/support/kubernetes/kubernetes";
import { publishIssuer } from "../../../test/support/kubernetes/service-accounts";
import { openOperator } from "../../../test/support/pki/signing";
import { foundOrSkip, type Skippable } from "../../../test/support/shared/skip";
import type { StackConfig } from "../../pulumi/config";
import type { EngineStack } from "../../pulumi/engine";
import type { RunningCertManager } from "../../services/kubernetes/cert-manager";
import { createOpensslAuthority } from "../../services/pki/openssl-authority";
import { findOpenBao } from "../../services/vault/programs";
import { startSingleNode } from "../../services/vault/single-node";
import { initialiseVault } from "../../services/vault/vault-calls";
import { createOfflineCa, DOMAIN, signIssuer } from "../offline-ca";
import { openQuickstartStack } from "../stack";
import { runStep, runUp, type QuickstartContext } from "../steps";
import type { Parts } from "./programs";

export const PROGRAM = "tools/quickstart/programs/gateway.ts";
/** The host and the Certificate that the program declares. */
export const HOST = `shop.${DOMAIN}`;
export const CERTIFICATE = { name: "shop-tls", namespace: "default" } as const;

/** `skip` is called if a program of the chosen parts is missing. */
interface GatewayContext extends QuickstartContext, Skippable {
    readonly parts: Parts;
    /** The folder for the servers' files. */
    readonly scratch: string;
    /** Receives the function that stops each server, as soon as that server runs. */
    readonly onStart?: (stop: () => Promise<void> | void) => void;
}

interface Deployed {
    readonly stack: EngineStack;
    readonly manager: RunningCertManager;
    /** The path of the root's certificate. */
    readonly root: string;
}

export interface GatewayDeployment extends Deployed {
    readonly kubernetes: KubernetesGround;
    readonly ports: GatewayPorts;
}

export async function deployGateway(context: GatewayContext): Promise<GatewayDeployment> {
    const { parts, scratch, onStart } = context;
    // The chart brings cert-manager's CRDs, and Helm creates its namespace.
    const definitions = [await gatewayDefinitions(), ...(parts.helm ? [] : [await certificateDefinitions()])];
    const kubernetes = await runStep(context, "starting a Kubernetes API server", () =>
        openKubernetes(context, join(scratch, "kubernetes"), definitions, parts.helm ? [] : ["cert-manager"]),
    );
    onStart?.(kubernetes.end);
    const ports = await findGatewayPorts();
    if (parts.traefik) {
        const traefik = await runStep(context, "starting Traefik, and a shop behind it", () =>
            openTraefik(context, kubernetes, join(scratch, "traefik"), { ports }),
        );
        onStart?.(traefik.end);
    }
    const config = {
        "kubernetes:kubeconfig": { secret: kubernetes.kubeconfig },
        "gateway:ports": JSON.stringify(ports),
        "gateway:hasController": String(parts.traefik),
    };
    const deployed = await (parts.vault ? prepareVaultIssuer : prepareCaIssuer)(context, kubernetes, config);
    await runUp(context, deployed.stack);
    return { ...deployed, kubernetes, ports };
}

/** Runs the first update, which declares Vault's key and cert-manager's release, and signs Vault's request. */
async function prepareVaultIssuer(
    context: GatewayContext,
    kubernetes: KubernetesGround,
    config: StackConfig,
): Promise<Deployed> {
    const { parts, scratch, onStart } = context;
    const vaultConfig = await runStep(context, "starting OpenBao", () => startVault(context));
    const offlineCa = openOperator();
    onStart?.(() => {
        offlineCa.close();
    });
    await createOfflineCa(context, offlineCa);
    const chart = parts.helm ? foundOrSkip(context, await serveChart(join(scratch, "chart"))) : undefined;
    onStart?.(() => chart?.close());
    // The chart's startup check is a pod, which would never run.
    const certManager = chart
        ? { repository: `https://${chart.host}`, values: { startupapicheck: { enabled: false } } }
        : { existingVersion: CERT_MANAGER.version };
    const stack = await openQuickstartStack(context, {
        project: "gateway",
        providers: ["vault", "kubernetes"],
        environment: chart?.environment,
        config: {
            ...config,
            ...vaultConfig,
            "gateway:folder": offlineCa.folder,
            "gateway:cluster": JSON.stringify(await publishIssuer(kubernetes)),
            "gateway:certManager": JSON.stringify(certManager),
        },
    });
    await signIssuer(context, offlineCa, await runUp(context, stack));
    if (chart)
        await runStep(context, "installing the declared release of cert-manager with Helm", () =>
            installRelease(context, kubernetes, { stack, chart, directory: scratch }),
        );
    return { stack, manager: await startManager(context, kubernetes), root: offlineCa.path("root.pem") };
}

async function prepareCaIssuer(
    context: GatewayContext,
    kubernetes: KubernetesGround,
    config: StackConfig,
): Promise<Deployed> {
    return {
        root: await addCaIssuer(kubernetes.client, join(context.scratch, "company")),
        manager: await startManager(context, kubernetes),
        stack: await openQuickstartStack(context, { project: "gateway", providers: ["kubernetes"], config }),
    };
}

/** Returns the settings with which the program and its provider reach the server. */
async function startVault(context: GatewayContext): Promise<StackConfig> {
    const directory = join(context.scratch, "openbao");
    const program = foundOrSkip(context, await findOpenBao());
    const authority = createOpensslAuthority(join(directory, "tls"));
    const { url, end } = await startSingleNode({ program, directory, tls: authority.server() });
    context.onStart?.(end);
    const { token } = await initialiseVault(url);
    return {
        "gateway:address": url,
        "gateway:caBundle": authority.certificatePem,
        "vault:address": url,
        "vault:caCertFile": authority.certificate,
        "vault:token": { secret: token },
    };
}

function startManager(context: GatewayContext, kubernetes: KubernetesGround): Promise<RunningCertManager> {
    return runStep(context, "starting cert-manager", async () => {
        const installation = context.parts.helm ? await readInstallation(kubernetes) : undefined;
        const directory = join(context.scratch, "cert-manager");
        const manager = await openCertManager(context, kubernetes, directory, { installation });
        context.onStart?.(manager.end);
        return manager;
    });
}
