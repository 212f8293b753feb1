/** cert-manager at work in a test's cluster: its controllers, and its webhook, which the API server asks. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { z } from "zod";
import { buildChartValues } from "../../../components/kubernetes/cert-issuers/cert-manager-settings";
import {
    getObjectName,
    type KubernetesClient,
    type ObjectName,
} from "../../../tools/pulumi/plugins/kubernetes/client";
import type { Properties } from "../../../tools/pulumi/plugins/values";
import {
    CERT_MANAGER_VERSION,
    findCertManager,
    startCertManager,
    type RunningCertManager,
    type StartCertManagerOptions,
} from "../../../tools/services/kubernetes/cert-manager";
import { pollUntil } from "../../../tools/services/shared/poll";
import { children } from "../shared/components/children";
import { foundOrSkip, type Skippable } from "../shared/skip";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { TEST, type KubernetesGround } from "./kubernetes";

const CERTIFICATE = z.object({
    spec: z.object({ secretName: z.string() }),
    status: z.object({
        conditions: z.array(z.looseObject({ type: z.string(), status: z.string(), message: z.string() })),
    }),
});
const SECRET = z.object({ data: z.record(z.string(), z.string()) });

/** The identity and the configuration that a Helm release gives the controller. */
export type Installation = Pick<StartCertManagerOptions, "kubeconfig" | "config">;

interface OpenOptions extends Pick<StartCertManagerOptions, "nameserver" | "environment"> {
    /** Default: the cluster's administrator, with all of Gateway API enabled. */
    readonly installation?: Installation | undefined;
}

/** Starts it as `CertIssuers` configures it; where a part is missing, what the hook is for is skipped. */
export async function openCertManager(
    hook: Skippable,
    kubernetes: KubernetesGround,
    directory: string,
    { installation, ...options }: OpenOptions = {},
): Promise<RunningCertManager> {
    const program = foundOrSkip(hook, await findCertManager(), "no cert-manager: ");
    const authority = createOpensslAuthority(join(directory, "tls"));
    const minor = Number(CERT_MANAGER_VERSION.split(".")[1]);
    const manager = await startCertManager(program, {
        ...authority.server(),
        ...options,
        authority: authority.certificatePem,
        directory: join(directory, "manager"),
        kubeconfig: kubernetes.kubeconfig,
        // What the chart writes into the controller's file.
        config: buildChartValues(minor, true, true).config as object,
        ...installation,
    });
    for (const object of webhooks(manager.webhook, authority.certificatePem)) {
        // A release's own configuration names a Service, behind which no pod runs.
        if (installation) await kubernetes.client.remove(getObjectName(object));
        await kubernetes.client.apply(object, TEST);
    }
    return manager;
}

/** As the chart has them, with an address in place of the service. */
function webhooks(address: string, authority: string): readonly Properties[] {
    const configuration = (kind: string, path: string, rule: object): Properties => ({
        apiVersion: "admissionregistration.k8s.io/v1",
        kind,
        metadata: { name: "cert-manager-webhook" },
        webhooks: [
            {
                name: "webhook.cert-manager.io",
                rules: [{ apiVersions: ["v1"], ...rule }],
                admissionReviewVersions: ["v1"],
                matchPolicy: "Equivalent",
                failurePolicy: "Fail",
                sideEffects: "None",
                clientConfig: {
                    url: `${address}/${path}`,
                    caBundle: Buffer.from(authority).toString("base64"),
                },
            },
        ],
    });
    return [
        configuration("ValidatingWebhookConfiguration", "validate", {
            apiGroups: ["cert-manager.io", "acme.cert-manager.io"],
            resources: ["*/*"],
            operations: ["CREATE", "UPDATE"],
        }),
        configuration("MutatingWebhookConfiguration", "mutate", {
            apiGroups: ["cert-manager.io"],
            resources: ["certificaterequests"],
            operations: ["CREATE"],
        }),
    ];
}

/** Applies the objects that a program declares, in their order, each as `edited` gives it back. */
export async function declare(
    client: KubernetesClient,
    program: Parameters<typeof children>[0],
    edited: (object: Properties) => Properties = (object) => object,
): Promise<void> {
    for (const { inputs } of await children(program))
        if ("kind" in inputs) await client.apply(edited(inputs), TEST);
}

/** Makes cert-manager renew a certificate now, in the way of `cmctl renew`. Does not wait for the result. */
export async function requestRenewal(
    client: KubernetesClient,
    name: Required<Pick<ObjectName, "name" | "namespace">>,
): Promise<void> {
    const certificate = { apiVersion: "cert-manager.io/v1", kind: "Certificate", ...name };
    const { conditions } = CERTIFICATE.parse(await client.read(certificate)).status;
    const issuing = {
        type: "Issuing",
        status: "True",
        reason: "ManuallyTriggered",
        message: "Requested by a test",
        lastTransitionTime: new Date().toISOString(),
    };
    await client.setStatus(certificate, {
        conditions: [...conditions.filter(({ type }) => type !== issuing.type), issuing],
    });
}

export interface Issued {
    /** PEM. */
    readonly leaf: string;
    /** Those above it, PEM. */
    readonly chain: string;
    readonly privateKey: string;
    readonly certificate: X509Certificate;
    readonly secretName: string;
}

/** What cert-manager put into the secret of a Certificate, once it is ready. */
export async function issued(
    client: KubernetesClient,
    { name, namespace }: Required<Pick<ObjectName, "name" | "namespace">>,
    limit = 60_000,
): Promise<Issued> {
    const read = async () =>
        CERTIFICATE.safeParse(
            await client.read({ apiVersion: "cert-manager.io/v1", kind: "Certificate", name, namespace }),
        ).data;
    let last: z.infer<typeof CERTIFICATE> | undefined;
    const isReady = async (): Promise<boolean> => {
        last = await read();
        const { conditions = [] } = last?.status ?? {};
        return conditions.some(({ type, status }) => type === "Ready" && status === "True");
    };
    await pollUntil(`${name} is ready`, limit, isReady).catch(() => {
        assert.fail(`${name} is not ready: ${JSON.stringify(last?.status.conditions)}`);
    });
    const secretName = last?.spec.secretName ?? "";
    const { data } = SECRET.parse(
        await client.read({ apiVersion: "v1", kind: "Secret", name: secretName, namespace }),
    );
    const text = (key: string): string => Buffer.from(data[key] ?? "", "base64").toString("utf8");
    const [leaf = "", ...chain] = text("tls.crt").split(/(?<=-----END CERTIFICATE-----\n)/);
    return {
        leaf,
        chain: chain.join(""),
        privateKey: text("tls.key"),
        secretName,
        certificate: new X509Certificate(leaf),
    };
}
