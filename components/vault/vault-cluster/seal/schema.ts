/** Defines the limits of VaultCluster's `seal` and `sealUsers`. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { kmsKeyArnField, regionField } from "../../../shared/arguments/aws-fields";
import { textField } from "../../../shared/arguments/fields";
import { isGiven, refuseIf } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import type { VaultClusterArgs } from "../args";
import { noDuplicates } from "../schema-rules";
import type { SealArgs } from "./args";
import { spellArgument } from "../../../../provider/shared/text/naming";

type Values = pulumi.Unwrap<Pick<VaultClusterArgs, "seal" | "sealUsers" | "adoptKeyArn">>;

/** Excludes the characters that an ARN condition treats as wildcards. */
const exactRoleField = textField(
    /^arn:aws[a-z-]*:iam::\d{12}:role\/(?:[\w+=,.@-]+\/)*[\w+=,.@-]{1,64}$/,
    'Not a role ARN. Use the full form "arn:aws:iam::123456789012:role/vault-backup-drill" for each: no wildcards, users or sessions.',
);

export const sealUsersField = z.array(exactRoleField).check(noDuplicates);

export const sealSchema = schemaFor<SealArgs>()
    .fields({
        kmsKeyArn: kmsKeyArnField,
        replicaRegions: z.array(regionField).check(noDuplicates),
        recoveryAccounts: z.array(textField(/^\d{12}$/, "Give an account id of 12 digits.")).default([]),
    })
    .check(
        refuseIf(
            (seal) => isGiven(seal, "kmsKeyArn") && isGiven(seal, "replicaRegions"),
            "",
            `Give either ${spellArgument("kmsKeyArn")} or ${spellArgument("replicaRegions")}: the component replicates only a key that it creates.`,
        ),
        refuseIf(
            (seal) => !isGiven(seal, "replicaRegions") && seal.recoveryAccounts.length > 0,
            "recoveryAccounts",
            `These accounts may use replicas only. Set ${spellArgument("seal.replicaRegions")}, or remove the accounts.`,
        ),
    );

const hasGivenKey = ({ seal = {} }: Values): boolean => isGiven(seal, "kmsKeyArn");

export const sealRules = [
    refuseIf<Values>(
        (args) => hasGivenKey(args) && args.sealUsers?.length !== 0,
        "sealUsers",
        `The component does not change the policy of ${spellArgument("seal.kmsKeyArn")}. Allow these roles in that policy, and remove this argument.`,
    ),
    refuseIf<Values>(
        (args) => hasGivenKey(args) && isGiven(args, "adoptKeyArn"),
        "adoptKeyArn",
        `Cannot be combined with ${spellArgument("seal.kmsKeyArn")}: both name a seal key. Remove one of the two.`,
    ),
];
