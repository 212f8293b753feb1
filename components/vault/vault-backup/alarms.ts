/** Creates VaultBackup's alarms, which watch the KMS keys of the snapshots and of their copies. */
import { hash } from "node:crypto";
import { createRuleContext } from "../../shared/aws/event-rules";
import { createKeyAlarms } from "../key-alarms";
import type { CopyStorage } from "./copy/storage";
import { aws } from "./storage/aws";
import type { BackupContext } from "./settings";

/** EventBridge's names have at most 64 characters, and those of the children add a suffix, a region and a random part. */
const MAX_NAME_LENGTH = 22;
const DIGEST_LENGTH = 8;

export function createBackupAlarms(
    context: BackupContext,
    { location, kmsKeyArn }: Pick<CopyStorage, "location" | "kmsKeyArn">,
    copy: CopyStorage | undefined,
): void {
    // The first bucket's region need not be the provider's.
    const { alarms, region, permissionsBoundary } = context.args;
    if (alarms === undefined) return;
    const topicArn = context.gate(alarms.topicArn);
    const name = shortenName(context.name);
    createKeyAlarms(
        createRuleContext({ ...context, name, aws, region, topicArn, scope: location, permissionsBoundary }),
        "A key of Vault's snapshots",
        {
            arns: copy === undefined ? [kmsKeyArn] : [kmsKeyArn, copy.kmsKeyArn],
            otherRegions: copy === undefined || copy.settings.region === region ? [] : [copy.settings.region],
        },
    );
}

function shortenName(name: string): string {
    if (name.length <= MAX_NAME_LENGTH) return name;
    const digest = hash("sha256", name).slice(0, DIGEST_LENGTH);
    return `${name.slice(0, MAX_NAME_LENGTH - DIGEST_LENGTH - 1)}-${digest}`;
}
