/** Arguments of VaultBackup that tests change, and what is said of them. */
import type * as pulumi from "@pulumi/pulumi";
import type { VaultBackupArgs } from "../../../../components/vault/vault-backup/args";
import { findExternalAppRole } from "../../../../components/vault/vault-backup/jobs/auth";
import { createBackupSchema, type ParsedBackupArgs } from "../../../../components/vault/vault-backup/schema";
import { resolveBackupSettings } from "../../../../components/vault/vault-backup/settings";
import { ANY_CA } from "../../pki/any-authority";
import { parseAs } from "../../shared/components/parsed";
import { refusalsOf } from "../../shared/refusals";

export type ResolvedBackupArgs = pulumi.Unwrap<VaultBackupArgs>;

export const PROVIDER = "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC";

/** The least that is accepted, with this bundle of authorities. */
export const backup = (caBundle: string, changes: object = {}): ResolvedBackupArgs => ({
    bucketName: "example-vault-backup",
    region: "eu-west-3",
    namespace: "vault",
    oidcProviderArn: PROVIDER,
    vault: { address: "https://vault.priv.example.org:8200", caBundle },
    auth: { kubernetes: { role: "snapshot" } },
    ...changes,
});

export const APP_ROLE = {
    appRole: { secretStore: { name: "vault-secrets" }, remoteKey: "platform/vault/snapshot" },
} as const;

/** Of the cluster that the snapshots are of. */
export const SEAL_KEY = "arn:aws:kms:eu-central-1:123456789012:key/11111111-2222-3333-4444-555555555555";

/** The least that a drill is given. */
export const DRILL = {
    image: "docker.io/openbao/openbao:2.6.2",
    seal: { kmsKeyArn: SEAL_KEY },
    auth: { appRole: { secretStore: { name: "vault-secrets" }, remoteKey: "platform/vault/drill" } },
} as const;

/** Every field of `pod`, with values that the API server would store in another form, or drop. */
export const POD = {
    resources: {
        requests: { cpu: "0.25", ephemeralStorage: "64Mi" },
        limits: { cpu: "1000m", memory: "1024Mi", ephemeralStorage: "1Gi" },
    },
    imagePullSecrets: [{ name: "registry" }, { name: "registry" }],
    tolerations: [
        { key: "dedicated", value: "vault", effect: "NoSchedule" },
        { key: "", operator: "Exists", value: "", effect: "NoExecute", tolerationSeconds: 0 },
    ],
    nodeSelector: { "kubernetes.io/arch": "arm64" },
    labels: { team: "platform", empty: "" },
    annotations: { "karpenter.sh/do-not-disrupt": "true" },
    env: { NOTE: "$(AWS_REGION) $$ ${x}", EMPTY: "" },
};

export const EXISTING_BUCKET = {
    oidcProviderArn: undefined,
    region: "us-east-1",
    existingBucket: { endpoint: "https://store.example.org:9000", secretName: "backup-key" },
};

export const POD_IDENTITY = { oidcProviderArn: undefined, podIdentity: { clusterName: "blue" } };

/** What is said of each fault. Programs without types may give anything, so the arguments are cast. */
export function refusals(args: ResolvedBackupArgs, name = "backup", now = new Date()): readonly string[] {
    return refusalsOf(() => {
        parseBackup(name, args, now);
    });
}

export function parseBackup(name: string, args: VaultBackupArgs, now: Date): ParsedBackupArgs {
    return parseAs("VaultBackup", name, args, createBackupSchema(name, now, args));
}

const parseWith = (changes: object) => parseBackup("backup", backup(ANY_CA, changes), new Date());
// The cast is safe: the tests that use this give no outputs.
const unwrap = <Value>(value: Value) => value as pulumi.Unwrap<Value>;

export function resolveSettings(changes: object = {}) {
    const args = parseWith(changes);
    const folder = { clusterName: args.clusterName ?? "backup", savedBy: "backup-project-stack" };
    return unwrap(resolveBackupSettings("backup", args, folder));
}

export const parseLogin = (auth: object) => unwrap(parseWith({ auth }).auth);

export function parseExternalRole(auth: object) {
    const role = findExternalAppRole(parseLogin(auth));
    if (role === undefined) throw new Error("no store");
    return unwrap(role);
}
