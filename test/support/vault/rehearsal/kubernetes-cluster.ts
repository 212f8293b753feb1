/** A Kubernetes cluster in a region's VPC, as the production example needs it. */
import assert from "node:assert/strict";
import { join } from "node:path";
import type { Context } from "mocha";
import { parseKubeconfig } from "../../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { openCertManager } from "../../kubernetes/cert-manager";
import { backupDefinitions, certificateDefinitions } from "../../kubernetes/crds";
import { openKubernetes, type KubernetesGround } from "../../kubernetes/kubernetes";
import { openTunnel } from "../../kubernetes/tunnel";
import type { Region } from "./cloud/region";
import { API_PORT, SERVER_NAME, type Ground } from "./ground";
import { Kubelet } from "./jobs";
import type { Release } from "./release";

const ISSUER_PATHS = ["/.well-known/openid-configuration", "/openid/v1/jwks"];
const CERT_MANAGER_ADDRESS = "10.0.101.10";

export interface KubernetesCluster {
    readonly kubernetes: KubernetesGround;
    readonly kubelet: Kubelet;
    /** Starts cert-manager's controllers, whose connections come from a pod's address in the VPC. */
    readonly startCertManager: () => Promise<void>;
}

/**
 * Starts the cluster, and selects it on the workstation. Its tokens have the issuer that the example names, with the
 * name of this region.
 *
 * @param servers the releases of the server that container images exist for
 */
export async function openKubernetesCluster(
    hook: Context,
    ground: Ground,
    servers: readonly Release[],
): Promise<KubernetesCluster> {
    const { cloud, region, office, workstation, onClose } = ground;
    const issuer = `https://oidc.eks.${region.account.region}.amazonaws.com/id/0123456789ABCDEF0123456789ABCDEF`;
    const directory = join(ground.directory, `kubernetes-${region.account.region}`);
    const kubernetes = await openKubernetes(
        hook,
        directory,
        [await certificateDefinitions(), await backupDefinitions()],
        ["cert-manager", "infrastructure", "vault"],
        issuer,
    );
    onClose(() => kubernetes.end());
    await serveIssuer(region, kubernetes, issuer);
    workstation.useKubeconfig(kubernetes.kubeconfig);
    await office.network.importPort(Number(new URL(parseKubeconfig(kubernetes.kubeconfig).server).port));
    const kubelet = new Kubelet({
        directory: ground.directory,
        kubernetes,
        namespace: "vault",
        vpc: region.vpc,
        servers,
        hostsFile: region.hostsFile,
        awsAuthorityFile: cloud.authority.certificate,
    });
    const startCertManager = async (): Promise<void> => {
        const pod = await region.vpc.addHost(CERT_MANAGER_ADDRESS);
        const proxy = await openTunnel(await pod.exportAddress(region.resolve(SERVER_NAME), API_PORT));
        onClose(proxy.close);
        const manager = await openCertManager(hook, kubernetes, `${directory}-cert-manager`, {
            environment: { HTTPS_PROXY: proxy.url },
        });
        onClose(manager.end);
    };
    return { kubernetes, kubelet, startCertManager };
}

/** Publishes the API server's discovery document and keys at the issuer's URL, as EKS does. */
async function serveIssuer(region: Region, { kubeconfig }: KubernetesGround, issuer: string): Promise<void> {
    const { server, caPem: ca, token } = parseKubeconfig(kubeconfig);
    const { hostname, pathname } = new URL(issuer);
    const documents = new Map<string | undefined, string>();
    for (const path of ISSUER_PATHS) {
        const headers = { Authorization: `Bearer ${token}` };
        const { status, text } = await sendVaultRequest(server + path, "GET", { ca, headers });
        assert.equal(status, 200, text);
        documents.set(pathname + path, text);
    }
    await region.servePublicly(hostname, ({ url }, response) => {
        const document = documents.get(url);
        response
            .writeHead(document === undefined ? 404 : 200, { "Content-Type": "application/json" })
            .end(document);
    });
}
