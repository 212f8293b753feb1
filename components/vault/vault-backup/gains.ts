/** Pairs the arguments of VaultBackup that can let somebody new get at snapshots with their deployed values. */
import { compareRole } from "../../kubernetes/role-gains";
import { CA_BUNDLE, readField, type ListSettings, type Setting } from "../../shared/access/gains";
import { readFlag, readList, readText, type ReadValue } from "../../shared/access/setting-values";
import { isObject } from "../../shared/arguments/type-guards";
import type { ParsedBackupArgs } from "./schema";
import type { BackupSettings } from "./settings";
import type { Identity } from "./storage/identity";

const RIGHTS = {
    save: "write snapshots",
    prune: "delete snapshots",
    restore: "read snapshots",
    copy: "read and copy snapshots",
    drill: "read snapshots and use the seal key",
};

const readOrigin: ReadValue = (url) => ({
    value: URL.parse(String(url))?.origin ?? "AWS",
});
const readIsHttp: ReadValue = (url) => readFlag(String(url).startsWith("http:"));
const readEgress: ReadValue = (peers = ["0.0.0.0/0", "::/0"]) => readList()(peers);
const readDays: ReadValue = (days = 0) => ({ value: Number(days) });
const findArn = (data: unknown): unknown => /arn:[^"\\]+/.exec(JSON.stringify(data))?.[0];

const MOVED = { lifted: "other people may get the snapshots" };
const UNLOCKED = { lifted: "new snapshots can be deleted sooner" };
const PLACE = { read: readText("none"), ...MOVED };
const PLAIN_HTTP = { read: readIsHttp, so: "the network can read the job's token and the snapshots" };
const SEAL = { read: readText(), lifted: "the drill's role may use another key" };
const EGRESS = { read: readEgress, so: "the restored server can connect there" };

/** Without its ConfigMap, a deployed job trusts the public CAs. The store's CAs only add to those. */
export function listCaBundles({ vault, existingBucket }: ParsedBackupArgs): ListSettings {
    return (read) => {
        const readBundle = (suffix: string) =>
            read(suffix, "data", (data) => Object.values(isObject(data) ? data : {})[0]);
        const lastOfVault = readBundle("vault-ca") ?? read("save-job", "kind", () => undefined);
        return [
            ["vault.caBundle", lastOfVault, vault.caBundle, CA_BUNDLE],
            existingBucket && [
                "existingBucket.caBundle",
                readBundle("bucket-ca"),
                existingBucket.caBundle,
                CA_BUNDLE,
            ],
        ];
    };
}

export function compareBackup(
    { existingBucket, copyTo, drill, podIdentity, vault, permissionsBoundary, ...args }: ParsedBackupArgs,
    { copy }: BackupSettings,
    roles: Readonly<Record<string, Identity | undefined>>,
): ListSettings {
    const identity = podIdentity ? "podIdentity" : "oidcProviderArn";
    const store = existingBucket ? "existingBucket.endpoint" : "pod.env";
    const endpoint = existingBucket?.endpoint ?? args.pod?.env?.PORTCULLIS_SNAPSHOT_S3_ENDPOINT;
    // Without a key, the copy's bucket is the component's own.
    const [key, region] = [copyTo?.kmsKeyArn, podIdentity?.region];
    return (read) => {
        const readEnv = (name: string, job = "save-job") =>
            read(job, "spec.jobTemplate.spec.template.spec.containers.0.env", (env) =>
                readField(
                    [env].flat().find((each) => readField(each, "name") === name),
                    "value",
                ),
            );
        const readCopy = (name: string) =>
            readEnv(`PORTCULLIS_SNAPSHOT_TO_${name}`, "copy-job") ?? { value: "none" };
        const compareLock = (
            name: string,
            suffix: string,
            { mode, days } = { mode: "none", days: 0 },
        ): Setting[] => [
            [
                `${name}.days`,
                read(suffix, "rule.defaultRetention.days"),
                days,
                { read: readDays, ...UNLOCKED },
            ],
            [
                `${name}.mode`,
                mode === "GOVERNANCE" ? read(suffix, "rule.defaultRetention.mode") : undefined,
                mode,
                { read: readText(), ...UNLOCKED },
            ],
        ];
        return [
            ...Object.entries(RIGHTS).flatMap(([job, may]) =>
                roles[job]
                    ? compareRole(read, roles[job].trustPolicy, permissionsBoundary, [
                          `${job}-role`,
                          identity,
                          may,
                      ])
                    : [],
            ),
            region !== undefined && ["podIdentity.region", read("save-association", "region"), region, PLACE],
            [store, readEnv("PORTCULLIS_SNAPSHOT_S3_ENDPOINT"), endpoint, { read: readOrigin, ...MOVED }],
            existingBucket && ["bucketName", readEnv("PORTCULLIS_SNAPSHOT_BUCKET"), args.bucketName, PLACE],
            key !== undefined && ["copyTo.bucketName", readCopy("BUCKET"), copy?.bucketName, PLACE],
            key !== undefined && ["copyTo.kmsKeyArn", readCopy("KMS_KEY_ID"), key, PLACE],
            vault.allowPlainHttp && [
                "vault.allowPlainHttp",
                readEnv("VAULT_ADDR"),
                vault.address,
                PLAIN_HTTP,
            ],
            drill && [
                "drill.seal.kmsKeyArn",
                read("drill-seal", "data", findArn),
                drill.seal.kmsKeyArn,
                SEAL,
            ],
            drill && [
                "drill.egressCidrs",
                read("drill-network", "spec.egress.1.to"),
                drill.egressCidrs,
                EGRESS,
            ],
            ...compareLock("objectLock", "object-lock", args.objectLock),
            ...(copyTo ? compareLock("copyTo.objectLock", "copy-object-lock", copyTo.objectLock) : []),
        ];
    };
}
