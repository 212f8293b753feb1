/** Publishes a test cluster's token issuer, and requests tokens of its service accounts. */
import { z } from "zod";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { sendVaultRequest } from "../../../tools/services/vault/vault-calls";
import { TEST, type KubernetesGround } from "./kubernetes";

/** Lets anyone read the discovery document and the keys, as EKS does. Returns where they are. */
export async function publishIssuer(
    kubernetes: KubernetesGround,
): Promise<{ issuer: string; caBundle: string }> {
    const apiGroup = "rbac.authorization.k8s.io";
    const binding = {
        apiVersion: `${apiGroup}/v1`,
        kind: "ClusterRoleBinding",
        metadata: { name: "public-issuer-discovery" },
        roleRef: { apiGroup, kind: "ClusterRole", name: "system:service-account-issuer-discovery" },
        subjects: [{ apiGroup, kind: "Group", name: "system:unauthenticated" }],
    };
    await kubernetes.client.apply(binding, TEST);
    const { server, caPem } = parseKubeconfig(kubernetes.kubeconfig);
    // The server's own certificate comes first, and its CA last.
    const caBundle = caPem.slice(caPem.lastIndexOf("-----BEGIN CERTIFICATE-----"));
    return { issuer: server, caBundle };
}

const tokenSchema = z.object({ status: z.object({ token: z.string() }) });

/** Requests a token, as a kubelet does for a projected volume. */
export async function requestToken(
    { kubeconfig }: KubernetesGround,
    { namespace, name, audience }: Readonly<Record<"namespace" | "name" | "audience", string>>,
    expirationSeconds = 600,
): Promise<string> {
    const { server, caPem, token } = parseKubeconfig(kubeconfig);
    const url = `${server}/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`;
    const { status, text } = await sendVaultRequest(url, "POST", {
        ca: caPem,
        headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json" },
        body: { spec: { audiences: [audience], expirationSeconds } },
    });
    if (status !== 201) throw new Error(`No token for ${namespace}/${name}: ${text}`);
    return tokenSchema.parse(JSON.parse(text)).status.token;
}
