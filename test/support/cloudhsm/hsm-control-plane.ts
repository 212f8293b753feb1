/** What AWS holds back around a CloudHSM cluster, behind the `aws` stand-in and the command line of AWS: one cluster's states. */
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { z } from "zod";
import { listen } from "../../../emulators/shared/listening";
import { findCertificateBlocks } from "../../../provider/pki/x509/pem";
import { readRequestPublicKey } from "../../../provider/pki/x509/request";
import { toExportedState } from "../../../provider/engine/state/exported-state";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { withEnvironment } from "../shared/environment";
import type { HookRequest } from "../../../tools/pulumi/plugins/aws/hook";

const CLAIM = z.object({ ClusterId: z.string(), SignedCert: z.string(), TrustAnchor: z.string() });
const QUERY = z.object({ Filters: z.object({ clusterIds: z.array(z.string()) }) });
const STORE = z.object({ trustAnchorCertificate: z.string(), keyStorePassword: z.string() });

export interface HsmControlPlane {
    /** For `PORTCULLIS_AWS_HOOK` and `AWS_ENDPOINT_URL`. */
    readonly address: string;
    /** As `cluster activate` in the CLI of CloudHSM. */
    readonly activate: () => void;
    /** How many HSMs there are. */
    readonly hsms: () => number;
    readonly close: () => Promise<void>;
}

/** A request as the first HSM of a cluster makes it, for a key of its own in `folder`. */
export function hsmRequest(folder: string, name = "cluster"): string {
    const [key, request] = [join(folder, `${name}.key`), join(folder, `${name}.csr`)];
    const subject = ["-subj", "/CN=HSM:F1D2D2F924E986AC:PARTN:4, for FIPS mode"];
    const made = ["req", "-new", "-sha256", "-newkey", "rsa:2048", "-nodes", ...subject];
    execFileSync("openssl", [...made, "-keyout", key, "-out", request], { stdio: "pipe" });
    return readFileSync(request, "utf8");
}

/** Starts it with a cluster that waits for its first HSM. */
export async function startHsmControlPlane(folder: string): Promise<HsmControlPlane> {
    let state: "UNINITIALIZED" | "INITIALIZED" | "ACTIVE" = "UNINITIALIZED";
    let claim: z.infer<typeof CLAIM> | undefined;
    let request: string | undefined;
    const hsms = new Set<string>();

    function initialize(body: unknown): object {
        const given = CLAIM.parse(body);
        const chain = [given.SignedCert, ...findCertificateBlocks(given.TrustAnchor)].map(
            (pem) => new X509Certificate(pem),
        );
        if (state !== "UNINITIALIZED" || request === undefined) throw new Error(`The cluster is ${state}.`);
        const isRight =
            chain.every((each, index) => each.verify((chain[index + 1] ?? each).publicKey)) &&
            chain[0]?.publicKey.equals(readRequestPublicKey(request)) === true;
        if (!isRight) throw new Error("The certificates are not those of this cluster.");
        claim = given;
        state = "INITIALIZED";
        return { State: "INITIALIZE_IN_PROGRESS", StateMessage: "Cluster is initializing." };
    }
    function describe(body: unknown): object {
        const Hsms = [...hsms].map((HsmId) => ({ HsmId, State: "ACTIVE" }));
        return { Clusters: QUERY.parse(body).Filters.clusterIds.map((ClusterId) => ({ ClusterId, Hsms })) };
    }
    /** As the provider gives them: each only in its state. */
    const certificates = (): readonly object[] => {
        if (state === "UNINITIALIZED" && request !== undefined) return [{ clusterCsr: request }];
        return state === "ACTIVE" ? [{ clusterCsr: "", clusterCertificate: claim?.SignedCert }] : [];
    };
    function answer({ operation, type, id, state: wanted }: HookRequest): object {
        if (type === "aws:cloudhsmv2/getCluster:getCluster") {
            return { clusterState: state, clusterCertificates: certificates() };
        }
        if (type === "aws:cloudhsmv2/hsm:Hsm") {
            if (operation === "delete") hsms.delete(id);
            else if (hsms.size > 0 && state !== "ACTIVE")
                throw new Error(`A second HSM, and it is ${state}.`);
            else hsms.add(id);
            request ??= hsmRequest(folder);
        }
        if (type === "aws:kms/customKeyStore:CustomKeyStore" && operation === "create") {
            const { trustAnchorCertificate } = STORE.parse(wanted);
            if (hsms.size < 2) throw new Error("CloudHsmClusterInvalidConfigurationException");
            if (trustAnchorCertificate.trim() !== claim?.TrustAnchor.trim()) {
                throw new Error("IncorrectTrustAnchorException");
            }
        }
        return {};
    }

    const server = createServer((incoming, response) => {
        void text(incoming)
            .then((body) => {
                const target = incoming.headers["x-amz-target"];
                const given: unknown = JSON.parse(body);
                // The stand-in's hook posts nothing else.
                const operation = target === "BaldrApiService.DescribeClusters" ? describe : initialize;
                const result = target === undefined ? answer(given as HookRequest) : operation(given);
                response.setHeader("content-type", "application/x-amz-json-1.1");
                response.end(JSON.stringify(result));
            })
            .catch((error: unknown) => {
                response.statusCode = 400;
                response.end(String(error));
            });
    });
    const { port, close } = await listen(server);
    return {
        address: `http://127.0.0.1:${port}`,
        activate: () => {
            if (state !== "INITIALIZED") throw new Error(`The cluster is ${state}.`);
            state = "ACTIVE";
        },
        hsms: () => hsms.size,
        close,
    };
}

/** Tells a program in this process that AWS runs the HSMs in a recorded stack's state, which no mock has created. */
export async function withRecordedHsms(stack: EngineStack, action: () => Promise<void>): Promise<void> {
    const { resources } = toExportedState(await stack.exportState(), "the state");
    const hsms = resources.filter(({ type }) => type === "aws:cloudhsmv2/hsm:Hsm");
    const Hsms = hsms.map(({ id }) => ({ HsmId: id, State: "ACTIVE" }));
    const answer = JSON.stringify({ Clusters: [{ ClusterId: hsms[0]?.outputs.clusterId, Hsms }] });
    const { port, close } = await listen(createServer((_request, response) => response.end(answer)));
    const environment = {
        AWS_ENDPOINT_URL_CLOUDHSM_V2: `http://127.0.0.1:${port}`,
        AWS_ACCESS_KEY_ID: "test",
        AWS_SECRET_ACCESS_KEY: "test",
        AWS_PROFILE: "",
    };
    await withEnvironment(environment, action).finally(close);
}
