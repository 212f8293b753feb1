/** Defines the limits of VaultBackup's `pod`: Kubernetes must accept it, and it must not override the jobs' settings. */
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { secretNameField } from "../../../kubernetes/api/fields";
import { isLabelKey, isLabelValue } from "../../../kubernetes/api/names";
import { textField } from "../../../shared/arguments/fields";
import { ifKnown, isGiven, knownEntries, refuseIf, rule } from "../../../shared/arguments/rules";
import { allowNoValue, mapOf, schemaFor } from "../../../shared/arguments/schema";
import type { VaultBackupArgs } from "../args";
import { SKIP_CONTAINERS_ANNOTATION } from "./pod";
import type {
    BackupPodArgs,
    BackupResourceAmounts,
    BackupResourcesArgs,
    BackupTolerationArgs,
} from "./pod-args";
import { parseMebibytes, parseMillicores } from "./resources";
import { quoteArgument, spellArgument } from "../../../../provider/shared/text/naming";

const INVALID_KEY =
    'Invalid key. Use at most 63 letters, digits, hyphens, dots and underscores, optionally after a prefix such as "example.org/".';
const INVALID_VALUE =
    "Invalid value. Use at most 63 letters, digits, hyphens, dots and underscores, with a letter or digit at each end.";
/** Kubernetes' limit for the total size of an object's annotations. */
const MAX_ANNOTATION_BYTES = 262_144;

const RESERVED_LABELS: readonly (readonly [key: RegExp, reason: string])[] = [
    [
        /^app\.kubernetes\.io\/(?:name|instance|component)$/,
        "VaultBackup sets this label, and the NetworkPolicy of the drill (the restore test) selects pods by it.",
    ],
    [
        /^(?:batch\.kubernetes\.io\/.*|job-name|controller-uid)$/,
        "Kubernetes finds a job's pods by this label.",
    ],
];

const RESERVED_VARIABLES: readonly (readonly [name: RegExp, reason: string])[] = [
    [
        /^(?:PORTCULLIS_SNAPSHOT_(?!S3_ENDPOINT$)|VAULT_|BAO_)/,
        "The jobs' settings come from the other arguments of VaultBackup.",
    ],
    [
        /^AWS_(?:ACCESS_KEY|SECRET_|SESSION_TOKEN$|(?:DEFAULT_)?PROFILE$|ROLE_ARN$|WEB_IDENTITY_|CONTAINER_|EC2_METADATA_DISABLED$)/,
        `The jobs get their credentials from ${spellArgument("oidcProviderArn")}, ${spellArgument("podIdentity")} or ${spellArgument("existingBucket.secretName")}.`,
    ],
    [/^AWS_(?:REGION|STS_REGIONAL_ENDPOINTS)$/, `The jobs use the endpoints of ${quoteArgument("region")}.`],
    [/^NODE_TLS_REJECT_UNAUTHORIZED$/, "The jobs always verify certificates."],
    [/^PATH$/, "The jobs find Node through the image's PATH."],
];

function excludeKeys(field: z.ZodString, reserved: typeof RESERVED_LABELS): z.ZodString {
    return field.superRefine((key, context) => {
        for (const [pattern, reason] of reserved)
            if (pattern.test(key)) context.addIssue(`${reason} Remove it.`);
    });
}

const keyField = textField(isLabelKey, INVALID_KEY);
/** The pods get numbers and booleans as text. */
const valueField = z.coerce.string().refine(isLabelValue, INVALID_VALUE);
const variableField = textField(
    /^[A-Za-z_][\w.-]*$/,
    "Invalid variable name. Use letters, digits, underscores, hyphens and dots, and start with a letter.",
);
const sizeField = textField(
    (size) => parseMebibytes(size) > 0,
    'Give a whole number of Mi or Gi, such as "512Mi".',
);

/** Annotation keys have the syntax of label keys, but Kubernetes ignores their case. */
const annotationsField = mapOf(
    textField((key) => isLabelKey(key.toLowerCase()), INVALID_KEY),
    z.unknown(),
).check(
    refuseIf(
        (annotations) => Buffer.byteLength(knownEntries(annotations).flat().join("")) > MAX_ANNOTATION_BYTES,
        "",
        `Kubernetes allows ${MAX_ANNOTATION_BYTES} bytes for all annotations together. Shorten them.`,
    ),
);

const amountsSchema = schemaFor<BackupResourceAmounts>().fields({
    cpu: textField(
        (cpu) => parseMillicores(cpu) > 0,
        'Give more than 0 cores, such as "1", "0.5" or "500m".',
    ),
    memory: sizeField,
    ephemeralStorage: sizeField,
});

const resourcesSchema = schemaFor<BackupResourcesArgs>()
    .fields({ requests: amountsSchema, limits: amountsSchema })
    .check(
        rule(({ requests, limits }, refuse) => {
            for (const kind of ["cpu", "memory", "ephemeralStorage"] as const) {
                const parse = kind === "cpu" ? parseMillicores : parseMebibytes;
                if (parse(ifKnown(requests, kind) ?? "") > parse(ifKnown(limits, kind) ?? ""))
                    refuse(
                        `requests.${kind}`,
                        `The request is more than limits.${kind}. Lower it, or raise the limit.`,
                    );
            }
        }),
    );

const tolerationSchema = schemaFor<BackupTolerationArgs>()
    .fields({
        key: textField((key) => key === "" || isLabelKey(key), INVALID_KEY),
        value: valueField,
    })
    .check(
        refuseIf(
            ({ key = "", operator }) => key === "" && operator !== "Exists",
            "key",
            'Give a key, or operator: "Exists" to tolerate every key.',
        ),
        refuseIf(
            ({ value = "", operator }) => value !== "" && operator === "Exists",
            "value",
            'The operator "Exists" matches every value. Remove this.',
        ),
        refuseIf(
            ({ tolerationSeconds: seconds, effect }) =>
                seconds !== undefined && !(Number.isSafeInteger(seconds) && effect === "NoExecute"),
            "tolerationSeconds",
            'Give a whole number together with effect: "NoExecute", or remove this.',
        ),
    );

export const podSchema = schemaFor<BackupPodArgs>().fields({
    resources: resourcesSchema,
    imagePullSecrets: z.array(schemaFor<{ name: string }>().fields({ name: secretNameField })),
    tolerations: z.array(tolerationSchema),
    nodeSelector: allowNoValue(mapOf(keyField, valueField)),
    labels: allowNoValue(mapOf(excludeKeys(keyField, RESERVED_LABELS), valueField)),
    annotations: allowNoValue(annotationsField),
    env: allowNoValue(mapOf(excludeKeys(variableField, RESERVED_VARIABLES), z.unknown())),
});

/** Forbids the label and the annotation that would stop EKS's webhook from injecting the jobs' credentials. */
export const podIdentityRule = rule<pulumi.Unwrap<VaultBackupArgs>>((args, refuse) => {
    if (!isGiven(args, "podIdentity")) return;
    const reason = `With ${spellArgument("podIdentity")}, the jobs get their credentials from EKS's webhook. Remove it.`;
    for (const [map, key] of [
        ["labels", "eks.amazonaws.com/skip-pod-identity-webhook"],
        ["annotations", SKIP_CONTAINERS_ANNOTATION],
    ] as const)
        if (key in (ifKnown(args.pod, map) ?? {})) refuse(`pod.${map}["${key}"]`, reason);
});
