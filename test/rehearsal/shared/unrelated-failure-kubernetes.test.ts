/** After an unrelated resource has failed, a plain retry and a plain revert work for the components on Kubernetes. */
import { join } from "node:path";
import { Provider } from "@pulumi/kubernetes";
import { CertIssuers, GatewayTls, TrustBundle, VaultBackup, VaultMonitoring } from "../../../sdk/kubernetes";
import { getObjectName, type ObjectName } from "../../../tools/pulumi/plugins/kubernetes/client";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { backupDefinitions, certificateDefinitions, trustDefinitions } from "../../support/kubernetes/crds";
import { openKubernetes } from "../../support/kubernetes/kubernetes";
import { currentAuthority } from "../../support/pki/certificates";
import { openSweptStack } from "../../support/unrelated-failure/stack";
import { describeSweep, type Version } from "../../support/unrelated-failure/sweep";
import { exportResources } from "../../support/vault/vault-access-program";

const address = "https://vault.example.org:8200";

function declareOnKubernetes(version: Version, kubeconfig: string, caBundle: string): void {
    const opts = { providers: [new Provider("cluster", { kubeconfig })] };
    const labels = { version: String(version) };
    // No controller runs here.
    const waitForReady = false;
    const describeIssuer = (role: string) => ({
        address,
        caBundle,
        path: "pki/sign/server",
        auth: { kubernetes: { role, serviceAccount: role } },
    });
    new CertIssuers(
        "certs",
        {
            certManager: { existingVersion: "v1.21.3" },
            vault: { main: describeIssuer("main"), [`team-${version}`]: describeIssuer(`team-${version}`) },
            waitForReady,
        },
        opts,
    );
    new GatewayTls(
        "gateway",
        {
            namespace: "infrastructure",
            gatewayClassName: "cilium",
            issuer: { name: "vault", kind: "ClusterIssuer" },
            listeners: [{ name: "shop", hostname: "shop.example.org" }],
            routes: { [`shop-${version}`]: { listener: "shop", rules: [{ service: "shop", port: 80 }] } },
            labels,
            waitForReady,
        },
        opts,
    );
    new TrustBundle("trust", { roots: caBundle, includePublicRoots: version === 1 }, opts);
    new VaultBackup(
        "backup",
        {
            bucketName: "example-backup",
            region: "eu-west-3",
            namespace: "vault",
            oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC",
            vault: { address, caBundle },
            auth: { kubernetes: { role: "snapshot" } },
            pod: { labels },
            tags: labels,
        },
        opts,
    );
    new VaultMonitoring(
        "monitoring",
        {
            namespace: "vault",
            nodes: 5,
            selector: { job: "vault" },
            dashboardLabels: labels,
            alerts: { labels },
        },
        opts,
    );
}

describeSweep("Kubernetes", async (surroundings) => {
    const { hook, onEnd, directory } = surroundings;
    const definitions = [await certificateDefinitions(), await backupDefinitions(), await trustDefinitions()];
    const namespaces = ["cert-manager", "infrastructure", "vault"];
    const cluster = await openKubernetes(hook, join(directory, "kubernetes"), definitions, namespaces);
    onEnd(() => cluster.end());
    const stack = await openSweptStack(surroundings, ["kubernetes"]);
    const { certificatePem } = await currentAuthority();
    /** Every object that the stack has ever had, so that one that it has lost track of shows. */
    const names = new Map<string, ObjectName>();
    return {
        stack,
        declare(version) {
            declareOnKubernetes(version, cluster.kubeconfig, certificatePem);
        },
        async readServices() {
            for (const { type, urn, inputs = {} } of await exportResources(stack))
                if (type.startsWith("kubernetes:")) names.set(urn, getObjectName(inputs));
            const objects = [...names].map(async ([urn, name]) => {
                const found = await cluster.client.read(name);
                if (found === undefined) return [];
                const { labels, annotations } = asProperties(found.metadata);
                return [[urn, { ...found, metadata: { labels, annotations } }] as const];
            });
            return Object.fromEntries((await Promise.all(objects)).flat());
        },
    };
});
