/** Creates VaultBackup's alarms, which watch the KMS keys of the snapshots and of their copies. */
import { createHash } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import type { ComponentContext } from "../../shared/children/context";
import { createRuleContext } from "../../shared/aws/event-rules";
import { createKeyAlarms } from "../key-alarms";
import type { CopyStorage } from "./copy/storage";
import type { ParsedBackupArgs } from "./schema";
import { aws } from "./storage/aws";

/** EventBridge's names have at most 64 characters, and those of the children add a suffix, a region and a random part. */
const MAX_NAME_LENGTH = 22;
const DIGEST_LENGTH = 8;

/** @param region the first bucket's, which need not be the provider's */
export function createBackupAlarms(
    context: ComponentContext,
    { region, permissionsBoundary }: ParsedBackupArgs,
    topicArn: pulumi.Output<string>,
    { location, kmsKeyArn }: Pick<CopyStorage, "location" | "kmsKeyArn">,
    copy: CopyStorage | undefined,
): void {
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
    const digest = createHash("sha256").update(name).digest("hex").slice(0, DIGEST_LENGTH);
    return `${name.slice(0, MAX_NAME_LENGTH - DIGEST_LENGTH - 1)}-${digest}`;
}
