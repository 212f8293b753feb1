/** Defines the defaults and limits of HsmCluster's arguments. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { securityGroupIdField, subnetIdField, tagsField } from "../../shared/arguments/aws-fields";
import { protectField, integerField, parsedText, textField } from "../../shared/arguments/fields";
import {
    isGiven,
    knownEntries,
    refuseAll,
    refuseDuplicates,
    refuseIf,
    rule,
} from "../../shared/arguments/rules";
import { mapOf, schemaFor, type Settings } from "../../shared/arguments/schema";
import { isDeferred } from "../../shared/arguments/type-guards";
import type { HsmClusterArgs, SignedClusterArgs } from "./args";
import { checkChainLengthForKms, parseAuthorityChain } from "./authority-chain";
import { parseClusterCertificate, validateClusterCertificates } from "./certificates";
import { spellArgument } from "../../../provider/shared/text/naming";

export type ClusterSettings = Settings<HsmClusterArgs, typeof createClusterSchema>;

/** Source: quotas, user guide of CloudHSM. */
const MAX_HSMS = 28;
/** Source: CreateCustomKeyStore, API reference of KMS. */
const MAX_NAME_LENGTH = 256;
export const PASSWORD_REMEDY =
    'Take it from the stack\'s secret configuration: config.requireSecret("kmsuserPassword").';

const labelField = textField(
    /^[\w-]{1,40}$/,
    "The keys of this map become part of the security group rules' names. Use at most 40 letters, digits, hyphens and underscores.",
);

/** @param given the unchecked arguments, because rules cannot tell a resolved output from a plain value */
export function createClusterSchema(name: string, now: Date, given: HsmClusterArgs | undefined) {
    return schemaFor<HsmClusterArgs>()
        .fields({
            subnetIds: z
                .array(subnetIdField)
                .min(
                    2,
                    "With only one zone, a zone failure would make every key unavailable. AWS cannot add subnets to a cluster later. Use at least two subnets, each in a different zone.",
                ),
            hsmCount: integerField(1, MAX_HSMS),
            clientSecurityGroupIds: mapOf(labelField, securityGroupIdField).default({}),
            signed: schemaFor<SignedClusterArgs>().fields({
                authority: parsedText(parseAuthorityChain),
                cluster: parsedText(parseClusterCertificate),
            }),
            activated: z.boolean().default(false),
            backupRetentionDays: integerField(7, 379),
            tags: tagsField,
            protect: protectField,
        })
        .check(
            rule(({ subnetIds }, refuse) => {
                const ids = knownEntries(subnetIds).map(([i, id]) => [`subnetIds[${i}]`, id] as const);
                refuseDuplicates(refuse, ids, "Use subnets in different zones.");
            }),
            rule(({ clientSecurityGroupIds }, refuse) => {
                const ids = knownEntries(clientSecurityGroupIds).map(
                    ([label, id]) => [`clientSecurityGroupIds["${label}"]`, id] as const,
                );
                refuseDuplicates(refuse, ids, "AWS allows one rule per group. Remove the duplicate.");
            }),
            refuseIf(
                (args) => isDeferred(given?.subnetIds) && !isGiven(args, "hsmCount"),
                "hsmCount",
                `${spellArgument("subnetIds")} is an output, so the HSMs cannot be counted from it. Set ${spellArgument("hsmCount")} to the number of subnets.`,
            ),
            refuseIf(
                (args) => args.hsmCount === 1 && isGiven(args, "customKeyStore"),
                "hsmCount",
                `KMS requires two HSMs in different zones for a key store. Use at least 2, or remove ${spellArgument("customKeyStore")}.`,
            ),
            refuseIf(
                (args) => args.activated && !isGiven(args, "signed"),
                "activated",
                "A cluster must be initialised before it can be active. Set signed to its certificates, too.",
            ),
            rule(({ signed, activated }, refuse) => {
                if (signed?.authority === undefined) return;
                const certificates = { cluster: signed.cluster, authority: signed.authority };
                refuseAll(refuse, validateClusterCertificates(certificates, { now, activated }).failures);
            }),
            rule(({ signed, customKeyStore }, refuse) => {
                if (signed?.authority === undefined || customKeyStore === undefined) return;
                for (const reason of checkChainLengthForKms(signed.authority))
                    refuse("customKeyStore", reason);
            }),
            rule(({ customKeyStore }, refuse) => {
                const { length } = customKeyStore?.name ?? defaultKeyStoreName(name);
                const reason = `The key store's name, by default "<project>-<stack>-<name>", has ${length} characters. Give a name of 1 to ${MAX_NAME_LENGTH} characters.`;
                if (customKeyStore && (length === 0 || length > MAX_NAME_LENGTH))
                    refuse("customKeyStore.name", reason);
            }),
            refuseIf(
                ({ customKeyStore: store }) =>
                    store?.password !== undefined &&
                    !pulumi.Output.isInstance(given?.customKeyStore?.password),
                "customKeyStore.password",
                `It would be in plain text in the program. ${PASSWORD_REMEDY}`,
            ),
            refuseIf(
                ({ activated, customKeyStore: store }) =>
                    activated && store !== undefined && !/^[A-Za-z0-9]{7,32}$/.test(store.password),
                "customKeyStore.password",
                "KMS does not accept this password. Use 7 to 32 letters and digits for kmsuser.",
            ),
        );
}

export function defaultKeyStoreName(name: string): string {
    return `${pulumi.getProject()}-${pulumi.getStack()}-${name}`;
}
