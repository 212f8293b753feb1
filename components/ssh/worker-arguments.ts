/**
 * Defines the fields and rules that the schemas of SshKeyRotation and SshCertificates have in common. Both manage SSH
 * access to workers, which are the EC2 instances with a given tag.
 */
import { z } from "zod";
import { digestValue } from "../../provider/shared/canonical-json";
import { tryParseDuration } from "../../provider/shared/duration";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import {
    logRetentionDaysField,
    policyArnField,
    roleNameField,
    securityGroupIdField,
    subnetIdField,
    tagsField,
} from "../shared/arguments/aws-fields";
import { textField } from "../shared/arguments/fields";
import { ifKnown, refuseIf, type Refuse } from "../shared/arguments/rules";
import { mapOf, schemaFor } from "../shared/arguments/schema";
import { nameArgument, spellArgument } from "../../provider/shared/text/naming";

type Vpc = Record<"subnetIds" | "securityGroupIds", string[]>;

/** Returns six hex digits that identify a worker tag, for the names of resources that are specific to that tag. */
export function hashWorkerTag(tag: WorkerTag): string {
    return digestValue(tag).slice(0, 6);
}

const tagSchema = schemaFor<WorkerTag>().fields({
    key: textField(
        /^(?!aws:)[\p{L}\p{N} _.:/=+@-]{1,128}$/iu,
        "Invalid tag key. Use at most 128 letters, digits, spaces and _ . : / = + - @, without the prefix aws:",
    ),
    value: textField(
        /^[\p{L}\p{N} _.:/=+@-]{1,256}$/u,
        'Invalid tag value. It must not be empty, because an empty value could match machines by accident. Use 1 to 256 letters, digits, spaces and _ . : / = + - @, for example "True".',
    ),
});

/** @param requirement completes "At least one worker must" */
export const createWorkerFields = (requirement: string) => ({
    workerTag: tagSchema,
    reconcileEvery: textField((text) => {
        const minutes = (tryParseDuration(text) ?? 0) / 60_000;
        return Number.isInteger(minutes) && minutes >= 5 && minutes <= 12 * 60;
    }, 'Use whole minutes from "5m" to "12h", for example "15m".').default("15m"),
    maxAbsent: z
        .custom<number | string>()
        .refine(
            (value) => /^(?:0|[1-9]\d{0,5}|[1-9]\d?%|0%)$/.test(String(value)),
            `At least one worker must ${requirement}. Use a whole number, or a percentage from "0%" to "99%".`,
        )
        .default("10%"),
    address: z.string().default("private"),
    vpc: schemaFor<Vpc>().fields({
        subnetIds: z.array(subnetIdField),
        securityGroupIds: z.array(securityGroupIdField),
    }),
    assumeReachable: z
        .array(textField(/^[a-z0-9-]+$/, 'Use a service name from the egress warning, such as "ssm".'))
        .default([]),
    logRetentionDays: logRetentionDaysField.default(365),
    permissionsBoundary: policyArnField,
    tags: tagsField,
});

/** The names of IAM roles, by label. */
export const rolesField = mapOf(
    textField(
        /^[\w-]{1,40}$/,
        "Policies are named after the keys of this map. Use at most 40 letters, digits, hyphens and underscores.",
    ),
    roleNameField,
).default({});

export function createNameRule(name: string, maxLength: number): z.core.$ZodCheck<object> {
    return refuseIf(
        () => !/^[A-Za-z][\w-]*$/.test(name) || name.length > maxLength,
        "name",
        `AWS resources are named after the component. Use at most ${maxLength} letters, digits, hyphens and underscores, starting with a letter.`,
    );
}

/** Unless the function needs a VPC, two empty lists are valid and mean none. */
export function checkVpc(refuse: Refuse, vpc: Vpc | undefined, isRequired: boolean): void {
    if (vpc === undefined && isRequired)
        refuse(
            "vpc",
            `Private addresses of workers can only be reached from within their VPC. Set { ${spellArgument("subnetIds")}, ${spellArgument("securityGroupIds")} }, or address: "public" if sshd is reachable from the internet.`,
        );
    const lengths = [ifKnown(vpc, "subnetIds")?.length, ifKnown(vpc, "securityGroupIds")?.length];
    if (lengths.includes(0) && (isRequired || lengths.some(Boolean)))
        refuse(
            "vpc",
            `In a VPC, the function needs both subnets and security groups. Set { ${spellArgument("subnetIds")}: […], ${spellArgument("securityGroupIds")}: […] }, each with at least one, or remove ${nameArgument("vpc")}.`,
        );
}
