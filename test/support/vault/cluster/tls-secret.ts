/** The secrets that a cluster's nodes fetch from Secrets Manager: their TLS files, and their service. */
import { readFileSync } from "node:fs";
import { locateServiceSecret } from "../../../../components/vault/vault-cluster/node/service";
import { callJson } from "../../../../tools/services/aws/moto-calls";
import type { ClusterTls } from "../../../../tools/services/vault/vault-tls";

/** Creates it in moto; gives its ARN. */
export async function createTlsSecret(url: string, name: string, { paths }: ClusterTls): Promise<string> {
    const texts = Object.entries<string>({ ...paths }).map(([file, path]) => [
        file,
        readFileSync(path, "utf8"),
    ]);
    const secret = await callJson(url, "secretsmanager", "secretsmanager.CreateSecret", {
        Name: name,
        SecretString: JSON.stringify(Object.fromEntries(texts)),
    });
    // What the call answers, by its documentation.
    return (secret as { readonly ARN: string }).ARN;
}

/** Creates the service's secret in moto, without a value. Returns a function that stores a new version. */
export async function createServiceSecret(
    url: string,
    tlsSecretArn: string,
): Promise<(value: string) => Promise<void>> {
    const { name } = locateServiceSecret(tlsSecretArn);
    await callJson(url, "secretsmanager", "secretsmanager.CreateSecret", { Name: name });
    return async (value) => {
        await callJson(url, "secretsmanager", "secretsmanager.PutSecretValue", {
            SecretId: name,
            SecretString: value,
        });
    };
}
