/** Sets a server up as a team would: a Shamir seal, and a Kubernetes role that can only take snapshots. */
import { z } from "zod";
import { parseKubeconfig } from "../../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { callVaultApi, getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import type { KubernetesGround } from "../../kubernetes/kubernetes";

const initSchema = z.object({ keys: z.tuple([z.string()]), root_token: z.string() });

/** The role is called "snapshot", and has no audience. There is no mount for the canary. */
export async function prepareTeamVault(
    url: string,
    kubernetes: KubernetesGround,
    account: { readonly namespace: string; readonly name: string },
): Promise<void> {
    const init = { body: { secret_shares: 1, secret_threshold: 1 }, timeoutMs: 60_000 };
    const { keys, root_token: token } = initSchema.parse(await callVaultApi(url, "PUT", "sys/init", init));
    const write = (path: string, body: object) => callVaultApi(url, "POST", path, { token, body });
    await write("sys/unseal", { key: keys[0] });
    await pollUntil(`${url} is active`, 30_000, async () => (await getHealthStatus(url)) === 200);
    await write("sys/policies/acl/snapshot", {
        policy: 'path "sys/storage/raft/snapshot" { capabilities = ["read"] }',
    });
    await write("sys/auth/kubernetes", { type: "kubernetes" });
    const { server, caPem, token: reviewer } = parseKubeconfig(kubernetes.kubeconfig);
    await write("auth/kubernetes/config", {
        kubernetes_host: server,
        kubernetes_ca_cert: caPem,
        token_reviewer_jwt: reviewer,
        disable_local_ca_jwt: true,
    });
    await write("auth/kubernetes/role/snapshot", {
        bound_service_account_names: account.name,
        bound_service_account_namespaces: account.namespace,
        token_policies: "snapshot",
    });
}
