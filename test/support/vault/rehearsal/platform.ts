/** What the production example needs as well: a Kubernetes cluster in the VPC, Session Manager, and the holders of shares. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "mocha";
import { z } from "zod";
import { parseKubeconfig } from "../../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { jsonResponse, parseBody } from "../../../../tools/services/aws/mock/calls";
import { findCertManager } from "../../../../tools/services/kubernetes/cert-manager";
import { sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { openCertManager } from "../../kubernetes/cert-manager";
import { backupDefinitions, certificateDefinitions } from "../../kubernetes/crds";
import { openKubernetes, type KubernetesGround } from "../../kubernetes/kubernetes";
import { openTunnel } from "../../kubernetes/tunnel";
import { makeGpgHolders, type PgpHolders } from "../../pki/pgp-holders";
import { foundOrSkip } from "../../shared/skip";
import type { Region } from "./cloud/region";
import { openGround, type Ground } from "./ground";
import { Kubelet } from "./jobs";
import { API_PORT, SERVER_NAME } from "./manual";
import { Namespace, splice } from "./namespace";
import type { Release } from "./release";
import type { Place } from "./workstation";

/** As the example names it. */
const TOKEN_ISSUER = "https://oidc.eks.eu-west-3.amazonaws.com/id/0123456789ABCDEF0123456789ABCDEF";
const ISSUER_PATHS = ["/.well-known/openid-configuration", "/openid/v1/jwks"];
const ADDRESSES = { home: "192.0.2.10", certManager: "10.0.101.10" };

const one = z.tuple([z.string()]).transform(([value]) => value);
const sessionSchema = z.object({
    Target: z.string(),
    Parameters: z.object({ host: one, portNumber: one, localPortNumber: one }),
});

export interface Platform extends Ground {
    readonly kubernetes: KubernetesGround;
    readonly kubelet: Kubelet;
    /** A place that reaches only the APIs of AWS and Kubernetes, and knows no private name. */
    readonly home: Place;
    readonly holders: PgpHolders;
    /** Starts cert-manager's controllers, whose connections come from a pod's address in the VPC. */
    readonly startCertManager: () => Promise<void>;
}

/** @param servers the releases of the server that container images exist for. The operator has the command of the first. */
export async function openPlatform(
    hook: Context,
    servers: readonly [Release, ...Release[]],
): Promise<Platform> {
    foundOrSkip(hook, await findCertManager());
    const ground = await openGround(hook, servers[0], "kubernetes");
    const { directory, cloud, region, office, workstation, onClose } = ground;
    try {
        const kubernetes = await openKubernetes(
            hook,
            join(directory, "kubernetes"),
            [await certificateDefinitions(), await backupDefinitions()],
            ["cert-manager", "infrastructure", "vault"],
            TOKEN_ISSUER,
        );
        onClose(() => kubernetes.end());
        await serveIssuer(region, kubernetes);
        workstation.useKubeconfig(kubernetes.kubeconfig);
        const holders = await makeGpgHolders(3);
        onClose(holders.close);

        const home = {
            network: await region.vpc.addHost(ADDRESSES.home),
            hostsFile: join(directory, "hosts"),
        };
        writeFileSync(home.hostsFile, "127.0.0.1 localhost\n");
        const portOf = (url: string): number => Number(new URL(url).port);
        await home.network.importPort(portOf(cloud.mock.url));
        for (const { network } of [office, home])
            await network.importPort(portOf(parseKubeconfig(kubernetes.kubeconfig).server));
        cloud.mock.use({
            "ssm:StartSession": async (call) => {
                const node = await forwardPort(
                    region,
                    workstation.place.network,
                    parseBody(call, sessionSchema),
                );
                onClose(() => {
                    node.close();
                });
                return jsonResponse({
                    SessionId: "rehearsal",
                    TokenValue: "none",
                    StreamUrl: "wss://127.0.0.1",
                });
            },
        });
        const kubelet = new Kubelet({
            directory,
            kubernetes,
            namespace: "vault",
            vpc: region.vpc,
            servers,
            hostsFile: region.hostsFile,
            awsAuthorityFile: cloud.authority.certificate,
        });
        const startCertManager = async (): Promise<void> => {
            const pod = await region.vpc.addHost(ADDRESSES.certManager);
            const proxy = await openTunnel(await pod.exportAddress(region.resolve(SERVER_NAME), API_PORT));
            onClose(proxy.close);
            const manager = await openCertManager(hook, kubernetes, join(directory, "cert-manager"), {
                environment: { HTTPS_PROXY: proxy.url },
            });
            onClose(manager.end);
        };
        return { ...ground, kubernetes, kubelet, home, holders, startCertManager };
    } catch (error) {
        await ground.close();
        throw error;
    }
}

/** Publishes the API server's discovery document and keys at the issuer's URL, as EKS does. */
async function serveIssuer(region: Region, { kubeconfig }: KubernetesGround): Promise<void> {
    const { server, caPem: ca, token } = parseKubeconfig(kubeconfig);
    const { hostname, pathname } = new URL(TOKEN_ISSUER);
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

/** Session Manager's port forwarding: connections to a local port go on from the node, under the node's rules. */
async function forwardPort(
    region: Region,
    local: Namespace,
    { Target, Parameters }: z.infer<typeof sessionSchema>,
): Promise<Namespace> {
    const instance = region.group.running.find(({ id }) => id === Target);
    assert.ok(instance, `${Target} is running`);
    const role = await region.account.roleOfProfile(instance.template.IamInstanceProfile.Arn);
    assert.match(JSON.stringify(await region.account.rolePolicy(role)), /ssmmessages:OpenDataChannel/);
    const address = region.resolve(Parameters.host);
    const node = new Namespace((await instance.booted).machine().pid);
    await local.listen("127.0.0.1", Number(Parameters.localPortNumber), (socket) => {
        splice(socket, node.connect(address, Number(Parameters.portNumber)));
    });
    return node;
}
