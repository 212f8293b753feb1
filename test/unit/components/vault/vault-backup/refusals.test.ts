/** What VaultBackup refuses when it is declared, all faults at once. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { tlsFiles, type TlsFixture } from "../../../../support/vault/cluster/cluster-arguments";
import { APP_ROLE, backup, refusals } from "../../../../support/vault/snapshot/backup-arguments";

const BUCKET =
    "bucketName: Invalid bucket name for S3 over TLS. Use 3 to 63 lower-case letters, digits and hyphens, without the prefixes and suffixes that S3 reserves.";
const DAYS = "Give a whole number of days from 1 to 36500.";
const KEEP =
    "retention.keepLast: At least one good snapshot must be kept. Give a whole number from 1 to 999999.";
const NAME =
    "name: Kubernetes objects are named after the component. Use at most 40 lower-case letters, digits and hyphens.";
const schedule = (text: string, property = "schedule"): string =>
    `${property}: Invalid schedule "${text}", or one that never runs. Use five fields (minute, hour, day, month and weekday), for example "17 1 * * *". The time zone is UTC.`;

describe("VaultBackup", () => {
    let tls: TlsFixture;
    beforeAll(async () => {
        tls = await tlsFiles();
    });

    test.each<readonly [string, object, string]>([
        ["no name of a bucket", { bucketName: "Vault" }, BUCKET],
        ["a bucket with a dot", { bucketName: "vault.example" }, BUCKET],
        ["a short bucket", { bucketName: "ab" }, BUCKET],
        ["a bucket that is an access point", { bucketName: "vault-s3alias" }, BUCKET],
        ["a bucket in S3's own words", { bucketName: "xn--vault" }, BUCKET],
        ["a bucket that ends with a hyphen", { bucketName: "vault-" }, BUCKET],
        ["no region", { region: "Paris" }, 'region: Invalid region. Use the form "eu-west-3".'],
        [
            "no namespace",
            { namespace: "Vault" },
            "namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
        ],
        [
            "no provider",
            { oidcProviderArn: "arn:aws:iam::123456789012:role/x" },
            'oidcProviderArn: Not the ARN of an OpenID Connect provider. Use the form "arn:aws:iam::123456789012:oidc-provider/…".',
        ],
        [
            "no cluster's name",
            { clusterName: "a/b" },
            'clusterName: Invalid cluster name "a/b". Use 1 to 100 letters, digits, dots, dashes and underscores, starting with a letter or digit.',
        ],
        [
            "no prefix",
            { prefix: "vault" },
            'prefix: Invalid object prefix "vault". Use folders that each end with a slash, for example "vault/", or leave it empty.',
        ],
        ["no schedule", { schedule: "daily" }, schedule("daily")],
        ["a day that never comes", { schedule: "0 0 30 2 *" }, schedule("0 0 30 2 *")],
        ["no schedule to prune", { retention: { schedule: "x" } }, schedule("x", "retention.schedule")],
        ["nothing kept", { retention: { keepLast: 0 } }, KEEP],
        ["part of one kept", { retention: { keepLast: 1.5 } }, KEEP],
        ["no number kept", { retention: { keepLast: Number.NaN } }, KEEP],
        ["no time", { timeout: "30s" }, 'timeout: Give a duration from "1m" to "1d", for example "2h".'],
        [
            "words for time",
            { timeout: "an hour" },
            'timeout: Give a duration from "1m" to "1d", for example "2h".',
        ],
        ["no versions kept", { noncurrentDays: 0 }, `noncurrentDays: ${DAYS}`],
        [
            "no mode",
            { objectLock: { mode: "LEGAL", days: 1 } },
            'objectLock.mode: Give "GOVERNANCE" or "COMPLIANCE".',
        ],
        ["a lock of no days", { objectLock: { mode: "GOVERNANCE", days: 0 } }, `objectLock.days: ${DAYS}`],
        [
            "no way to sign in",
            { auth: {} },
            "auth: It is incomplete. Give the login for Vault: { jwt }, { appRole } or { kubernetes }.",
        ],
        [
            "two ways to sign in",
            { auth: { ...APP_ROLE, kubernetes: { role: "snapshot" } } },
            "auth.appRole: Cannot be combined with the given `kubernetes`. Remove or change one of them.",
        ],
        [
            "a mount with auth before it",
            { auth: { kubernetes: { role: "snapshot", mount: "auth/kubernetes" } } },
            'auth.kubernetes.mount: Invalid path of an auth method. Leave out "v1/", "auth/" and slashes at either end, for example "kubernetes".',
        ],
        [
            "no role",
            { auth: { kubernetes: { role: "" } } },
            "auth.kubernetes.role: Invalid Vault role. Use letters, digits, hyphens, dots and underscores.",
        ],
        [
            "no audience",
            { auth: { kubernetes: { role: "snapshot", audience: "" } } },
            'auth.kubernetes.audience: Must not be empty: the token would be valid for the API server. Use an audience such as "vault".',
        ],
        [
            "no store",
            { auth: { appRole: { ...APP_ROLE.appRole, secretStore: { name: "" } } } },
            "auth.appRole.secretStore.name: Invalid store name. Use lower-case letters, digits, hyphens and dots.",
        ],
        [
            "another kind of store",
            { auth: { appRole: { ...APP_ROLE.appRole, secretStore: { name: "v", kind: "Store" } } } },
            'auth.appRole.secretStore.kind: Give "SecretStore" or "ClusterSecretStore".',
        ],
        [
            "no secret",
            { auth: { appRole: { ...APP_ROLE.appRole, remoteKey: "" } } },
            "auth.appRole.remoteKey: Must not be empty. Give the name of the secret in the store.",
        ],
        [
            "no property",
            { auth: { appRole: { ...APP_ROLE.appRole, secretIdProperty: "" } } },
            'auth.appRole.secretIdProperty: Must not be empty. Leave it out to use "secret_id".',
        ],
        [
            "words for an interval",
            { auth: { appRole: { ...APP_ROLE.appRole, refreshInterval: "hourly" } } },
            'auth.appRole.refreshInterval: Invalid duration. Use a value such as "1h".',
        ],
        [
            "a Pushgateway without scheme",
            { pushMetrics: "pushgateway:9091" },
            'pushMetrics: Invalid Pushgateway address. Use scheme, host and port, and the path if it has one, for example "http://pushgateway.monitoring:9091".',
        ],
        [
            "words for an age",
            { alerts: { maxAge: "a day" } },
            'alerts.maxAge: Invalid duration. Use a value such as "26h".',
        ],
        [
            "an age that is always reached",
            { alerts: { maxAge: "24h" } },
            "alerts.maxAge: Up to 26 h can pass between two successful runs, so this limit would cause false alerts. Use a longer time.",
        ],
        [
            "an age of pruning that is always reached",
            { alerts: { maxPruneAge: "1d" }, retention: { schedule: "@weekly" } },
            "alerts.maxPruneAge: Up to 168.5 h can pass between two successful runs, so this limit would cause false alerts. Use a longer time.",
        ],
        [
            "no label",
            { alerts: { ruleLabels: { release: "kube prometheus" } } },
            'alerts.ruleLabels["release"]: Invalid label. Use at most 63 letters, digits, hyphens, dots and underscores.',
        ],
        [
            "no severity",
            { alerts: { severity: "" } },
            'alerts.severity: Empty severity. Use one like "critical".',
        ],
        [
            "no severity of what leaves time",
            { alerts: { warningSeverity: "" } },
            'alerts.warningSeverity: Empty severity. Use one like "warning".',
        ],
    ])("refuses %s", (_, changes, said) => {
        expect(refusals(backup(tls.authorities, changes))).toEqual([said]);
    });

    test.each<readonly [string, object, string]>([
        [
            "Vault in clear",
            { address: "http://vault.priv.example.org:8200" },
            "vault.address: Over http://, anyone on the network path could read the token or impersonate Vault. Use an https:// address, or accept the risk with `allowPlainHttp: true`.",
        ],
        [
            "no name of a server",
            { serverName: "https://vault" },
            'vault.serverName: Invalid server name. Use a name such as "vault.example.org".',
        ],
        [
            "a mount with a slash",
            { canaryMount: "canary/" },
            'vault.canaryMount: Invalid mount path. Leave out slashes at either end, for example "portcullis-canary".',
        ],
        [
            "no authority",
            { caBundle: "" },
            "vault.caBundle: The text is not a PEM certificate. Give the PEM text of the certificate, or the base64 of its DER or PKCS#7 file.",
        ],
    ])("refuses %s", (_, changes, said) => {
        const { vault } = backup(tls.authorities);
        expect(refusals(backup("", { vault: { ...vault, ...changes } }))).toEqual([said]);
    });

    test("refuses a private key among the authorities, and does not repeat it", () => {
        expect(refusals(backup(`${tls.authorities}${tls.privateKey}`))).toEqual([
            "vault.caBundle: It contains a private key. Only certificates are allowed. Give only the certificate, and treat the key as compromised if this text was ever stored or shared.",
        ]);
    });

    test.each(["Backup", "b".repeat(41), "backup.vault", ""])("refuses the name %j", (name) => {
        expect(refusals(backup(tls.authorities, { clusterName: "main" }), name)).toEqual([NAME]);
    });

    test("says every fault at once", () => {
        const said = refusals(
            backup(tls.authorities, {
                bucketName: "V",
                schedule: "",
                image: "Node",
                auth: { ...APP_ROLE, kubernetes: { role: "snapshot" } },
            }),
        );
        expect(said.map((one) => one.slice(0, one.indexOf(":")))).toEqual([
            "auth.appRole",
            "bucketName",
            "schedule",
            "image",
        ]);
    });

    test.each<readonly [string, object]>([
        ["the least", {}],
        ["AppRole", { auth: APP_ROLE }],
        [
            "the most",
            {
                clusterName: "main.eu",
                prefix: "vault/prod/",
                schedule: "*/10 * * * *",
                timeout: "1d",
                retention: { keepLast: 1, schedule: "@daily" },
                noncurrentDays: 36_500,
                objectLock: { mode: "COMPLIANCE", days: 1 },
                pushMetrics: "https://pushgateway.monitoring/push",
                image: `node@sha256:${"0".repeat(64)}`,
                alerts: { maxAge: "25h", ruleLabels: { "prometheus.io/rule": "on" }, severity: "page" },
            },
        ],
    ])("takes %s", (_, changes) => {
        expect(refusals(backup(tls.authorities, changes))).toEqual([]);
    });
});
