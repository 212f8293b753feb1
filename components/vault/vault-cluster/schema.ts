/** Defines the defaults and limits of VaultCluster's arguments. DevelopmentVault shares those that it passes on. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { DURATION_FORMAT, tryParseDuration } from "../../../provider/shared/duration";
import { nameArgument } from "../../../provider/shared/text/naming";
import { derivePublicKeyPem, validateTlsFiles } from "../../../provider/vault/nodes/tls-files";
import { kmsKeyArnField, policyArnField } from "../../shared/arguments/aws-fields";
import { protectField, checkedText, integerField, textField } from "../../shared/arguments/fields";
import { ifKnown, isGiven, refuseAll, refuseIf, rule } from "../../shared/arguments/rules";
import { allowNoValue, mapOf, schemaFor, type Settings } from "../../shared/arguments/schema";
import { alarmsSchema, checkTopicRegion } from "../key-alarms";
import type { UpgradesArgs, VaultClusterArgs } from "./args";
import { auditSchema } from "./audit/schema";
import { imageRules, imageSchema } from "./defaults/image-schema";
import { binaryRule, nodeFields } from "./node/schema";
import { JOIN_TAG } from "./node/settings";
import {
    getDeclaredRegion,
    getMode,
    validateInstanceTypes,
    validateSubnetCount,
    validateZones,
    type Mode,
} from "./placement";
import { egressField, networkFields, sourcesSchema, subnetSchema } from "./resources/network-schema";
import { checkKeyRegion } from "./seal/rules";
import { sealRules, sealSchema, sealUsersField } from "./seal/schema";
import { sizeRules } from "./size";
import { RELEASE_TAG, VERSION_TAG } from "./upgrade/rollout";

export type ClusterSettings = Settings<VaultClusterArgs, typeof createClusterSchema>;
type Values = pulumi.Unwrap<VaultClusterArgs>;

/** AWS allows 32 characters in load balancer and target group names, which are this name plus a suffix. */
export const MAX_NAME_LENGTH = 20;

export const sharedFields = {
    ...nodeFields,
    ...networkFields,
    product: z.enum(["openbao", "vault"]).default("openbao"),
    image: imageSchema,
    instanceTypes: z.array(
        textField(
            /^[a-z][a-z0-9-]*\.[a-z0-9-]+$/,
            'Invalid instance type. Use a plain string of the form "m6i.large".',
        ),
    ),
    permissionsBoundary: policyArnField,
    enableSsm: z.boolean().default(false),
};

/** @param fixedMode Default: that of the argument `mode`. */
export function listSharedRules(name: string, fixedMode?: Mode) {
    type Placement = Partial<Pick<Values, "mode" | "subnetIds" | "instanceTypes">>;
    return [
        refuseIf(
            () => /^(?:internal|sg)(?:-|$)/.test(name),
            "name",
            'AWS does not allow load balancer names that begin with "internal-" or security group names that begin with "sg-", and both begin with the component\'s name. Use another name.',
        ),
        refuseIf(
            () => name.length > MAX_NAME_LENGTH || !nodeFields.clusterName.safeParse(name).success,
            "name",
            `Load balancer names on AWS allow only letters, digits and hyphens, and leave ${MAX_NAME_LENGTH} characters for the component's name. Use a shorter or simpler one.`,
        ),
        binaryRule,
        ...imageRules,
        rule<Placement>((args, refuse) => {
            if (args.subnetIds)
                refuseAll(refuse, validateSubnetCount(fixedMode ?? getMode(args), args.subnetIds.length));
        }),
        rule<Placement>((args, refuse) => {
            if (args.instanceTypes)
                refuseAll(refuse, validateInstanceTypes(fixedMode ?? getMode(args), args.instanceTypes));
        }),
    ] as const;
}

const upgradesSchema = schemaFor<UpgradesArgs>().fields({
    rolling: z.boolean().default(true),
    wait: z.boolean().default(true),
    // The default exceeds the sum of both lifecycle hooks' timeouts and the deregistration delay.
    nodeTimeout: textField(
        (text) => tryParseDuration(text) !== undefined,
        `Give ${DURATION_FORMAT}.`,
    ).default("45m"),
});

const tagKeyField = checkedText((key) => {
    if (key.startsWith("aws:")) return "AWS reserves tags that begin with aws:. Choose another name.";
    const isOwn = ["Name", JOIN_TAG, RELEASE_TAG, VERSION_TAG].includes(key);
    return isOwn ? "The component sets this tag itself. Choose another name." : undefined;
});

const clusterSchema = schemaFor<VaultClusterArgs>()
    .fields({
        ...sharedFields,
        subnets: z.array(subnetSchema),
        telemetry: sourcesSchema,
        egressCidrs: egressField.default(["0.0.0.0/0"]),
        upgrades: upgradesSchema.prefault({}),
        // From the minimum for an operating system to the maximum of a gp3 volume.
        volumeSize: integerField(8, 16_384, "Give a whole number of GiB from 8 to 16384.").default(20),
        volumeKeyArn: kmsKeyArnField,
        seal: sealSchema,
        sealUsers: sealUsersField.default([]),
        audit: auditSchema,
        alarms: alarmsSchema,
        adopt: z.boolean().default(false),
        adoptKeyArn: kmsKeyArnField,
        tags: allowNoValue(mapOf(tagKeyField, z.unknown())),
        protect: protectField,
    })
    .check(
        rule((args, refuse) => {
            if (isGiven(args, "subnets") !== isGiven(args, "subnetIds")) return;
            if (isGiven(args, "subnets"))
                refuse("subnetIds", `${nameArgument("subnets")} is set too. Remove one of the two.`);
            else refuse("subnetIds", "It is missing. Give a list of subnet ids, one for each zone.");
        }),
        rule((args, refuse) => {
            const zones = args.subnets?.map(({ availabilityZone }) => availabilityZone);
            if (zones) refuseAll(refuse, validateZones(getMode(args), zones));
        }),
        // Without `subnets`, the region is looked up, and these are compared with it then.
        rule((args, refuse) => {
            const region = getDeclaredRegion(args.subnets);
            if (region === undefined) return;
            const keys = {
                volumeKeyArn: ifKnown(args, "volumeKeyArn"),
                adoptKeyArn: ifKnown(args, "adoptKeyArn"),
                "audit.kmsKeyArn": ifKnown(ifKnown(args, "audit"), "kmsKeyArn"),
            };
            refuseAll(refuse, checkKeyRegion(keys, region));
            refuseAll(refuse, checkTopicRegion(args.alarms?.topicArn, region));
        }),
        ...sizeRules,
        ...sealRules,
    );

/** @param tlsDate when the TLS files must be valid. Default: they are left to the child `TlsFilesCheck`. */
export function createClusterSchema(name: string, tlsDate?: Date) {
    return clusterSchema.check(
        ...listSharedRules(name),
        rule(({ serverName, tls: { certificate, privateKey, authorities } }, refuse) => {
            if (!tlsDate || [certificate, privateKey, authorities].some((pem) => typeof pem !== "string"))
                return;
            const files = { serverName, certificate, publicKey: derivePublicKeyPem(privateKey), authorities };
            refuseAll(refuse, validateTlsFiles(files, tlsDate), "tls");
        }),
    );
}
