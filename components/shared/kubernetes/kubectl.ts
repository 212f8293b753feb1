/** Lists objects with kubectl, which signs in as the provider does. A program cannot make the provider list any. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { getSystemCode } from "../../../provider/shared/error-code";
import { isObject } from "../arguments/type-guards";
import { BUNDLE_LABEL, CERTIFICATE_ANNOTATION, type LiveObject } from "./conflicts";
import { resolveProgram } from "../../../provider/shared/files/find-program";
import { LIMITS } from "../../../provider/shared/input/limits";

export interface Connection {
    /** A kubeconfig's text, or its paths. If it is empty, kubectl finds one as the provider does. */
    readonly kubeconfig: string;
    readonly context: string;
    readonly cluster: string;
}

export type Listing = { readonly objects: readonly LiveObject[] } | { readonly problem: string };

const EXEC_LIMITS = { timeout: 30_000, maxBuffer: LIMITS.response.bytes };
const escapeKey = (key: string): string => key.replaceAll(".", "\\.");
/** Only these fields reach this process, so no Secret's data does. */
const FIELDS = [
    "name",
    "namespace",
    `annotations.${escapeKey(CERTIFICATE_ANNOTATION)}`,
    `labels.${escapeKey(BUNDLE_LABEL)}`,
    "managedFields[*].manager",
    "ownerReferences[*].kind",
];
const TEMPLATE = `{range .items[*]}${FIELDS.map((field) => `{.metadata.${field}}`).join('{"\\t"}')}{"\\n"}{end}`;

/** Never rejects. A kind that the cluster does not have yet has no objects. */
export async function listObjects(
    { kubeconfig, context, cluster }: Connection,
    query: readonly string[],
): Promise<Listing> {
    const isText = /\n|^\s*\{/.test(kubeconfig);
    const paths = (kubeconfig || (process.env.KUBECONFIG ?? "") || "~/.kube/config").replace(/^~/, homedir);
    const isInCluster = kubeconfig === "" && Boolean(process.env.KUBERNETES_SERVICE_HOST);
    if (!isText && !isInCluster && !paths.split(delimiter).some((path) => existsSync(path)))
        return { problem: "there is no kubeconfig" };
    let folder: string | undefined;
    try {
        folder = await mkdtemp(join(tmpdir(), "portcullis-kubectl-"));
        const env = { ...process.env, KUBECONFIG: isText ? join(folder, "config") : paths };
        if (isText) await writeFile(env.KUBECONFIG, kubeconfig, { mode: 0o600 });
        const flags = [`--context=${context}`, `--cluster=${cluster}`, `--cache-dir=${folder}`];
        const args = ["get", ...query, ...flags, `--output=jsonpath=${TEMPLATE}`];
        const running = promisify(execFile)(resolveProgram("kubectl"), args, { ...EXEC_LIMITS, env });
        running.child.stdin?.end();
        return { objects: (await running).stdout.split("\n").filter(Boolean).map(parseLine) };
    } catch (error) {
        return explainFailure(error, query[0] ?? "");
    } finally {
        if (folder !== undefined) await rm(folder, { recursive: true, force: true }).catch(() => undefined);
    }
}

function parseLine(line: string): LiveObject {
    const [name = "", namespace = "", certificate = "", bundle = "", managers = "", owners = ""] =
        line.split("\t");
    return { name, namespace, certificate, bundle, managers, owners };
}

/** Quotes nothing, because kubectl's errors can contain parts of the kubeconfig or of an object. */
function explainFailure(error: unknown, kind: string): Listing {
    const stderr = isObject(error) && typeof error.stderr === "string" ? error.stderr : undefined;
    if (stderr === undefined) return { problem: "the temporary folder cannot be written" };
    if (getSystemCode(error) === "ENOENT") return { problem: "kubectl is not on PATH" };
    if (stderr.includes("(Forbidden)")) return { problem: `the provider may not list each ${kind}` };
    // Kubernetes's own kinds are only missing if the discovery has failed.
    if (/doesn't have a resource type "(?!Secret"|ConfigMap"|Namespace")/i.test(stderr))
        return { objects: [] };
    return { problem: "kubectl cannot reach the cluster or sign in" };
}
