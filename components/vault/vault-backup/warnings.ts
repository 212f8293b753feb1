/** Warns of VaultBackup's arguments that work, but are unwise. */
import * as pulumi from "@pulumi/pulumi";
import { warnAboutBundle } from "../../pki/certificate-warnings";
import { warn } from "../../shared/pulumi/warn";
import { locatePage } from "../../../provider/shared/manual";
import { parseKmsKeyRegion } from "./jobs/drill-schema";
import type { ParsedBackupArgs } from "./schema";
import { spellArgument } from "../../../provider/shared/text/naming";
import { inheritNamespace } from "../namespaces";

/** @param auth as the program gave it */
export function warnAboutBackup(component: pulumi.Resource, args: ParsedBackupArgs, auth: object): void {
    const { copyTo, drill, region } = args;
    const check = (
        property: string,
        input: pulumi.Input<string> | undefined,
        findWarning: (value: string) => string | undefined,
    ): void => {
        pulumi.output(input).apply((value) => {
            const warning = value === undefined ? undefined : findWarning(value);
            if (warning !== undefined) warn(`${spellArgument(property)}: ${warning}`, component);
        });
    };
    warnAboutBundle(component, "vault.caBundle", args.vault.caBundle);
    warnAboutBundle(component, "existingBucket.caBundle", args.existingBucket?.caBundle);
    check("copyTo.region", copyTo?.region, (copyRegion) =>
        copyRegion === region && copyTo?.kmsKeyArn === undefined
            ? `A copy in the same region and account would be lost with the snapshots. Give another region, or the ${spellArgument("bucketName")} and ${spellArgument("kmsKeyArn")} of a bucket in another account.`
            : undefined,
    );
    if (drill?.source === "copy" && copyTo !== undefined && copyTo.region !== region)
        check("drill.seal.kmsKeyArn", drill.seal.kmsKeyArn, (arn) =>
            parseKmsKeyRegion(arn) === region
                ? `With a key in ${region}, the drill does not prove that the copy can be restored while that region is down. Give a replica, such as ${spellArgument(`cluster.kmsReplicaArns["${copyTo.region}"]`)}, or remove ${spellArgument("drill.source")}.`
                : undefined,
        );
    inheritNamespace([auth])?.apply((namespace) => {
        if (namespace !== undefined) warn(`auth: ${NAMESPACE_WARNING}`, component);
    });
}

const NAMESPACE_WARNING = `Every save will fail: this role is in a Vault namespace, and only a role of the root namespace can take snapshots. Create it there, or at HCP use that service's own snapshots: see "Namespaces" in ${locatePage("docs/reference/commands/snapshot.md")}.`;
