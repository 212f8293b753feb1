/** Runs a deployed CronJob of VaultBackup as a process, with its variables and volumes from the API server. */
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { runProgram, type ProgramResult } from "../../../../tools/pulumi/processes";
import type { KubernetesGround } from "../../kubernetes/kubernetes";
import { requestToken } from "../../kubernetes/service-accounts";

const secretSourceSchema = z.object({ secretKeyRef: z.object({ name: z.string(), key: z.string() }) });
const tokenSourceSchema = z.object({
    serviceAccountToken: z.object({ audience: z.string(), path: z.string() }),
});
const podSchema = z.object({
    serviceAccountName: z.string(),
    containers: z.tuple([
        z.object({
            command: z.array(z.string()),
            env: z.array(
                z.object({
                    name: z.string(),
                    value: z.string().default(""),
                    valueFrom: secretSourceSchema.optional(),
                }),
            ),
            volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })),
        }),
    ]),
    volumes: z.array(
        z.object({
            name: z.string(),
            configMap: z.object({ name: z.string() }).optional(),
            secret: z
                .object({
                    secretName: z.string(),
                    items: z.array(z.object({ key: z.string(), path: z.string() })),
                })
                .optional(),
            projected: z.object({ sources: z.array(tokenSourceSchema) }).optional(),
        }),
    ),
});
const cronJobSchema = z.object({
    spec: z.object({
        jobTemplate: z.object({ spec: z.object({ template: z.object({ spec: podSchema }) }) }),
    }),
});
const dataSchema = z.object({ data: z.record(z.string(), z.string()) });

export interface PreparedJob {
    /** The arguments of `node`. */
    readonly args: readonly string[];
    readonly environment: Readonly<Record<string, string>>;
}

/** Writes the volumes of a job below `directory`, and returns its settings for those paths. */
export async function prepareJob(
    kubernetes: KubernetesGround,
    name: string,
    directory: string,
    namespace = "vault",
): Promise<PreparedJob> {
    const read = (apiVersion: string, kind: string, objectName: string) =>
        kubernetes.client.read({ apiVersion, kind, name: objectName, namespace });
    const readSecret = async (secretName: string, key: string): Promise<string> => {
        const value = dataSchema.parse(await read("v1", "Secret", secretName)).data[key];
        if (value === undefined) throw new Error(`The Secret ${secretName} has no key ${key}.`);
        return atob(value);
    };
    const pod = cronJobSchema.parse(await read("batch/v1", "CronJob", name)).spec.jobTemplate.spec.template
        .spec;
    const [{ command, env, volumeMounts }] = pod.containers;
    const root = mkdtempSync(join(directory, "pod-"));
    for (const { name: volumeName, mountPath } of volumeMounts) {
        const { configMap, secret, projected } =
            pod.volumes.find((volume) => volume.name === volumeName) ?? {};
        const files = configMap ? dataSchema.parse(await read("v1", "ConfigMap", configMap.name)).data : {};
        for (const {
            serviceAccountToken: { audience, path },
        } of projected?.sources ?? [])
            files[path] = await requestToken(kubernetes, {
                namespace,
                name: pod.serviceAccountName,
                audience,
            });
        if (secret !== undefined)
            for (const { key, path } of secret.items) files[path] = await readSecret(secret.secretName, key);
        mkdirSync(join(root, mountPath), { recursive: true });
        for (const [file, text] of Object.entries(files)) writeFileSync(join(root, mountPath, file), text);
    }
    const relocate = (value: string): string => (value.startsWith("/") ? join(root, value) : value);
    const environment: Record<string, string> = {};
    for (const { name: variable, value, valueFrom } of env) {
        const source = valueFrom?.secretKeyRef;
        environment[variable] = source ? await readSecret(source.name, source.key) : relocate(value);
    }
    return { args: command.slice(1).map(relocate), environment };
}

/** Runs the job with only its own variables and `overrides`. */
export function runJob(
    { args, environment }: PreparedJob,
    overrides: Readonly<Record<string, string>>,
): Promise<ProgramResult> {
    const variables = Object.entries({ ...environment, ...overrides }).map(
        ([name, value]) => `${name}=${value}`,
    );
    return runProgram("env", ["-i", ...variables, process.execPath, ...args], { timeoutMs: 180_000 });
}
