/** Gives a test a cluster in which a Gateway really serves: the API server, cert-manager, Traefik and a backend. */
import { createServer } from "node:http";
import { join } from "node:path";
import { z } from "zod";
import { listen } from "../../../emulators/shared/listening";
import { getObjectName, type KubernetesClient } from "../../../tools/pulumi/plugins/kubernetes/client";
import type { Properties } from "../../../tools/pulumi/plugins/values";
import { findTraefik, startTraefik, TRAEFIK_CONTROLLER } from "../../../tools/services/kubernetes/traefik";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { findFreePorts } from "../../../tools/services/shared/server";
import { foundOrSkip, type Skippable } from "../shared/skip";
import { openCertManager } from "./cert-manager";
import { certificateDefinitions, gatewayDefinitions } from "./crds";
import { openKubernetes, TEST, type KubernetesGround } from "./kubernetes";

export const GATEWAY_CLASS = "traefik";
/** A route's rule for the backend, which answers "shop", a space, and the path with its query. */
export const BACKEND = { service: "shop", port: 8080 } as const;
/** A ClusterIssuer with a CA of its own. */
export const CA_ISSUER = { kind: "ClusterIssuer", name: "company" } as const;
/** While a test has removed this object, new certificates stay pending. */
export const CA_ISSUER_OBJECT = {
    apiVersion: "cert-manager.io/v1",
    kind: CA_ISSUER.kind,
    metadata: { name: CA_ISSUER.name },
    spec: { ca: { secretName: CA_ISSUER.name } },
};

export type GatewayPorts = Readonly<Record<"http" | "https" | "other", number>>;

export interface GatewayController {
    /** The only ports on which Traefik accepts listeners. */
    readonly ports: GatewayPorts;
    readonly log: () => string;
    readonly end: () => Promise<void>;
}

export interface GatewayCluster extends KubernetesGround, GatewayController {
    /** The path of the root certificate of `CA_ISSUER`. */
    readonly root: string;
}

/** Starts everything, with `CA_ISSUER`, and with `BACKEND` in each namespace. Skips if a program is missing. */
export async function openGatewayCluster(
    hook: Skippable,
    directory: string,
    namespaces: readonly string[] = ["default"],
): Promise<GatewayCluster> {
    const definitions = [await certificateDefinitions(), await gatewayDefinitions()];
    const kubernetes = await openKubernetes(hook, join(directory, "kubernetes"), definitions, [
        "cert-manager",
        ...namespaces,
    ]);
    const started: Pick<GatewayController, "end">[] = [kubernetes];
    const end = async (): Promise<void> => {
        for (const server of started) await server.end();
    };
    try {
        const root = await addCaIssuer(kubernetes.client, join(directory, "company"));
        const manager = await openCertManager(hook, kubernetes, join(directory, "cert-manager"));
        started.unshift(manager);
        const traefik = await openTraefik(hook, kubernetes, join(directory, "traefik"), { namespaces });
        started.unshift(traefik);
        return { ...kubernetes, ports: traefik.ports, root, log: () => manager.log() + traefik.log(), end };
    } catch (error) {
        await end();
        throw error;
    }
}

export async function findGatewayPorts(): Promise<GatewayPorts> {
    const [http = 0, https = 0, other = 0] = await findFreePorts(3);
    return { http, https, other };
}

const acceptedSchema = z.object({
    status: z.object({ conditions: z.array(z.object({ status: z.literal("True") })).min(1) }),
});

/** Adds Traefik and the backend to a cluster that has `gatewayDefinitions`, and waits until the class is accepted. */
export async function openTraefik(
    hook: Skippable,
    { client, kubeconfig }: KubernetesGround,
    directory: string,
    options: { readonly namespaces?: readonly string[]; readonly ports?: GatewayPorts } = {},
): Promise<GatewayController> {
    const program = foundOrSkip(hook, await findTraefik(), "no Traefik: ");
    const { namespaces = ["default"], ports = await findGatewayPorts() } = options;
    const gatewayClass = {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "GatewayClass",
        metadata: { name: GATEWAY_CLASS },
        spec: { controllerName: TRAEFIK_CONTROLLER },
    };
    const backend = await listen(createServer(({ url = "" }, response) => response.end(`shop ${url}`)));
    try {
        const services = namespaces.flatMap((namespace) => buildService(namespace, backend.port));
        for (const object of [gatewayClass, ...services]) await client.apply(object, TEST);
        const isReady = async () =>
            acceptedSchema.safeParse(await client.read(getObjectName(gatewayClass))).success;
        const traefik = await startTraefik(program, { directory, kubeconfig, ports, isReady });
        return { ports, log: traefik.log, end: () => traefik.end("SIGKILL").then(backend.close) };
    } catch (error) {
        await backend.close();
        throw error;
    }
}

function buildService(namespace: string, port: number): readonly Properties[] {
    const metadata = { name: BACKEND.service, namespace };
    return [
        {
            apiVersion: "v1",
            kind: "Service",
            metadata,
            spec: { ports: [{ name: "web", port: BACKEND.port }] },
        },
        {
            apiVersion: "discovery.k8s.io/v1",
            kind: "EndpointSlice",
            metadata: { ...metadata, labels: { "kubernetes.io/service-name": BACKEND.service } },
            // A slice of the type IPv4 cannot have a loopback address.
            addressType: "FQDN",
            ports: [{ name: "web", port }],
            endpoints: [{ addresses: ["127.0.0.1"], conditions: { ready: true } }],
        },
    ];
}

/** Creates `CA_ISSUER`, and returns the path of its certificate. */
export async function addCaIssuer(client: KubernetesClient, directory: string): Promise<string> {
    const authority = createOpensslAuthority(directory, "Company CA");
    const { name } = CA_ISSUER;
    const stringData = { "tls.crt": authority.certificatePem, "tls.key": authority.privateKeyPem };
    const metadata = { name, namespace: "cert-manager" };
    await client.apply({ apiVersion: "v1", kind: "Secret", metadata, stringData }, TEST);
    await client.apply(CA_ISSUER_OBJECT, TEST);
    return authority.certificate;
}
