/** Defines the input schema of VaultInitialization, with the checks and defaults that span several properties. */
import { z } from "zod";
import { isSameJson } from "../../engine/changes";
import { isKnown } from "../../engine/inputs";
import { normalisedSchema, pemSchema } from "../../pki/fields";
import { isRegion } from "../../shared/region";
import { nameArgument, nameProperty, quoteArgument, spellArgument } from "../../shared/text/naming";
import { UNKNOWN, type CheckFailure, type PlannedInputs } from "../../engine/resource";
import {
    administratorSchema,
    caCertificatesSchema,
    canWriteRole,
    findSignInProblem,
    getRoleName,
} from "./administrators";
import { CLUSTER_SIZES, findAutopilotFailures, type AutopilotChoice, type ClusterSize } from "./autopilot";
import { developmentSchema, validateDevelopment } from "./development";
import { normalisePgpKey } from "./pgp";
import { readBundle, withoutTrustedBlocks } from "../../pki/x509/file-formats";

const HOST_NAME =
    /^(?=.{1,253}$)([a-z0-9_]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/i;
const dnsNameSchema = z.string().regex(HOST_NAME, { error: "Use a full DNS name, without an asterisk." });

const caBundleSchema = pemSchema("authorities' certificates", (text) =>
    readBundle(withoutTrustedBlocks(text)).join(""),
);

const pgpKeySchema = normalisedSchema("Give a PGP public key, armored or in base64.", normalisePgpKey);

const integerSchema = (min: number, max: number, message: string) =>
    z.number().int({ error: message }).min(min, { error: message }).max(max, { error: message });

const auditDeviceSchema = z.strictObject({
    path: z.string().regex(/^[A-Za-z0-9_-]{1,64}$/, {
        error: "Use a path of at most 64 letters, digits, - and _.",
    }),
    type: z.enum(["file", "syslog", "socket"], { error: 'Use one of: "file", "syslog", "socket".' }),
    options: z.record(z.string(), z.string()).default({}),
});

export const initializationSchema = z.object({
    address: z.string().refine(isHttpsOrigin, {
        error: 'Use the form "https://<host>:8200", without a path. Plain HTTP is not allowed: anyone on the network path could read tokens.',
    }),
    serverName: dnsNameSchema.optional(),
    caCertificatePem: caBundleSchema.optional(),
    product: z.enum(["openbao", "vault"], { error: 'Use one of: "openbao", "vault".' }).default("openbao"),
    nodes: z
        .union(
            CLUSTER_SIZES.map((size) => z.literal(size)),
            {
                error: "Use 1, 3, 5 or 7. An even number adds no fault tolerance: 4 nodes survive one failure, as 3 do.",
            },
        )
        .default(5),
    owner: z.string().min(1).max(256, { error: "Give at most 256 characters." }),
    recoveryShares: integerSchema(3, 255, "Give a whole number of shares, 3 to 255.").optional(),
    recoveryThreshold: integerSchema(
        2,
        254,
        "Give a whole number, 2 to 254: a single share must never be enough.",
    ).optional(),
    pgpKeys: z.array(pgpKeySchema).min(1, { error: "Give one key for each share." }).optional(),
    shareGeneration: integerSchema(1, 1000, "Give a whole number, 1 to 1000.").optional(),
    secretsManager: z
        .strictObject({
            prefix: z.string().regex(/^[A-Za-z0-9/_+=.@-]{1,480}$/, {
                error: "Use at most 480 of the characters that Secrets Manager allows: letters, digits and /_+=.@-",
            }),
            region: z.string().refine(isRegion, { error: 'Give a region, for example "eu-west-3".' }),
            kmsKeyId: z.string().min(1).optional(),
        })
        .optional(),
    administrators: z
        .array(administratorSchema)
        .min(1, { error: "Give at least one administrator: the root token is revoked at the end." })
        .refine((administrators) => new Set(administrators.map(getRoleName)).size === administrators.length, {
            error: "Two administrators have the same name. Use a different name for each, because each name becomes the name of a role, in lower case.",
        }),
    autopilot: z
        .strictObject({
            deadServerLastContactThreshold: z.string().optional(),
            minQuorum: z.number().optional(),
        })
        .default({}),
    node: z
        .strictObject({
            authorityPem: caCertificatesSchema,
            dnsNames: z.array(dnsNameSchema).min(1, { error: "Give the names in the nodes' certificate." }),
        })
        .optional(),
    auditDevices: z
        .array(auditDeviceSchema)
        .min(1, {
            error: "Give at least one audit device: without one, there is no record of what was done.",
        })
        .optional(),
    development: developmentSchema.optional(),
    adopt: z.boolean().default(false),
    protect: z.array(z.string().min(1)).optional(),
    allowLockout: z.string().optional(),
});

/** The validated inputs. The resource's `check` step fills in `recoveryShares` and `recoveryThreshold`. */
export type VaultInitializationInputs = Readonly<z.output<typeof initializationSchema>>;

/** The inputs that determine the recovery shares (the parts into which the cluster's recovery key is split). */
export const RECOVERY_INPUTS = [
    "recoveryShares",
    "recoveryThreshold",
    "pgpKeys",
    "secretsManager",
    "shareGeneration",
] as const;

/** The inputs during a preview, when some values may not be known yet. */
type Planned = PlannedInputs<VaultInitializationInputs>;
type ShareInputs = Pick<Planned, "recoveryShares" | "recoveryThreshold" | "pgpKeys">;

/**
 * Returns the number of recovery shares: `recoveryShares` if it is set, otherwise the number of PGP keys, and 5 by
 * default. Returns undefined if the number is not known yet.
 */
function countShares({ recoveryShares, pgpKeys }: ShareInputs): number | undefined {
    if (recoveryShares !== undefined) return typeof recoveryShares === "number" ? recoveryShares : undefined;
    if (pgpKeys === undefined) return 5;
    return Array.isArray(pgpKeys) ? pgpKeys.length : undefined;
}

/**
 * Fills in `recoveryShares` and `recoveryThreshold` (default: a majority). A value that cannot be computed yet is set
 * to UNKNOWN, because `pulumi up --plan` rejects an input that the preview did not have.
 */
export function withShareDefaults<Inputs extends ShareInputs>(inputs: Inputs): Inputs & ShareInputs {
    const shares = countShares(inputs);
    if (shares === undefined)
        return { ...inputs, recoveryShares: UNKNOWN, recoveryThreshold: inputs.recoveryThreshold ?? UNKNOWN };
    return {
        ...inputs,
        recoveryShares: shares,
        recoveryThreshold: inputs.recoveryThreshold ?? Math.floor(shares / 2) + 1,
    };
}

/** Runs the checks that span several properties. `lastInputs` are the last deployment's inputs, not validated. */
export function validateInitialization(inputs: Planned, lastInputs: unknown): readonly CheckFailure[] {
    return [
        ...validateDevelopment(inputs),
        ...validateAdministrators(inputs),
        ...validateShareDelivery(inputs),
        ...validateShares(inputs),
        ...validateAutopilot(inputs),
        ...validateAuditDevices(inputs),
        ...validateShareChange(withShareDefaults(inputs), lastInputs),
    ];
}

/** An expired administrator, or an unusable one beside others, only causes a warning, so that the others can deploy. */
function validateAdministrators({ administrators }: Planned): readonly CheckFailure[] {
    const parsed = (Array.isArray(administrators) ? administrators : []).map(
        (item) => administratorSchema.safeParse(item).data,
    );
    // One that is unknown in a preview is checked again in the update.
    const hasUsable = parsed.some((item) => item === undefined || findSignInProblem(item) === undefined);
    return parsed.flatMap((administrator, index) => {
        if (administrator === undefined || (hasUsable && canWriteRole(administrator))) return [];
        const problem = findSignInProblem(administrator);
        if (problem === undefined) return [];
        const reason = `Vault would let nobody sign in with this certificate: ${problem}. Give another one, or remove this administrator.`;
        return { property: `administrators[${index}]`, reason };
    });
}

function validateShareDelivery({ pgpKeys, secretsManager, development }: Planned): readonly CheckFailure[] {
    if (pgpKeys === undefined && secretsManager === undefined && development === undefined) {
        const reason = `The recovery shares cannot be delivered to their holders. Set ${nameArgument("pgpKeys")}, with one public key per share, or ${nameArgument("secretsManager")}.`;
        return [{ property: "pgpKeys", reason }];
    }
    if (pgpKeys === undefined || secretsManager === undefined) return [];
    // Both inputs seem to be set, but a value that is not known yet may still resolve to undefined.
    if (pgpKeys === UNKNOWN || secretsManager === UNKNOWN) return [];
    const reason = `Cannot be combined with ${nameProperty("pgpKeys")}. Remove one of them.`;
    return [{ property: "secretsManager", reason }];
}

function validateShares(inputs: Planned): readonly CheckFailure[] {
    const failures: CheckFailure[] = [];
    const refuse = (property: string, reason: string) => failures.push({ property, reason });
    const { pgpKeys, recoveryThreshold } = inputs;
    const shares = countShares(inputs);
    if (shares === undefined) return [];
    // The schema already requires `recoveryShares` to be at least 3, so a lower count comes from `pgpKeys`.
    if (shares < 3)
        refuse(
            "pgpKeys",
            `Each key gets one share, so there would be only ${shares}. Give at least 3 keys: with fewer, there is no spare if a share is lost.`,
        );
    if (Array.isArray(pgpKeys) && pgpKeys.length !== shares)
        refuse(
            "pgpKeys",
            `There are ${pgpKeys.length} keys for ${shares} shares. Give one key for each share.`,
        );
    if (isKnown<readonly string[] | undefined>(pgpKeys) && new Set(pgpKeys).size !== (pgpKeys?.length ?? 0))
        refuse(
            "pgpKeys",
            "Duplicate key: its holder would have two shares. Use a different key for each holder.",
        );
    if (typeof recoveryThreshold === "number" && recoveryThreshold >= shares)
        refuse(
            "recoveryThreshold",
            `Must be at most ${shares - 1} with ${shares} shares: otherwise, losing one share makes the remaining shares useless. Lower the threshold, or raise ${spellArgument("recoveryShares")}.`,
        );
    return failures;
}

function validateAutopilot({ autopilot, nodes }: Planned): readonly CheckFailure[] {
    if (!isKnown<AutopilotChoice>(autopilot) || !isKnown<ClusterSize>(nodes)) return [];
    const failures = findAutopilotFailures(nodes, autopilot);
    return failures.map(({ property, reason }) => ({ property: `autopilot.${property}`, reason }));
}

function validateAuditDevices({ auditDevices, product }: Planned): readonly CheckFailure[] {
    const fail = (reason: string): readonly CheckFailure[] => [{ property: "auditDevices", reason }];
    if (product === "openbao" && auditDevices !== undefined && auditDevices !== UNKNOWN)
        return fail(
            `OpenBao accepts audit devices only in its server configuration. Remove ${spellArgument("auditDevices")}, and declare the devices in that configuration.`,
        );
    if (product === "vault" && auditDevices === undefined)
        return fail(
            `Vault writes no audit log by default. Give at least one device, for example { ${spellArgument("path")}: "file", ${spellArgument("type")}: "file", options: { file_path: "/var/log/vault/audit.log" } }.`,
        );
    return [];
}

/** Rejects changes to `RECOVERY_INPUTS`, unless PGP keys are involved: `assertSharesCanChange` checks those. */
function validateShareChange(inputs: Planned, lastInputs: unknown): readonly CheckFailure[] {
    // On the first deployment there are no shares yet, so any value is allowed.
    if (typeof lastInputs !== "object" || lastInputs === null || !("recoveryShares" in lastInputs)) return [];
    const previous: Readonly<Record<string, unknown>> = { ...lastInputs };
    const isDevelopment = inputs.development !== undefined || previous.development !== undefined;
    if (!isDevelopment && (inputs.pgpKeys !== undefined || previous.pgpKeys !== undefined)) return [];
    const reason = isDevelopment
        ? `A development server keeps no recovery shares, so they cannot change, and ${quoteArgument("development")} cannot be added or removed. Restore the previous value.`
        : `${PGP_KEYS_NEEDED} ${formatPgpKeysRemedy()}`;
    return RECOVERY_INPUTS.filter((property) => {
        const value: unknown = inputs[property];
        return isKnown(value) && !isSameJson(value, previous[property]);
    }).map((property) => ({ property, reason }));
}

export const PGP_KEYS_NEEDED =
    "This change replaces the recovery shares. New shares cannot go to Secrets Manager, because one holder would receive all of them unencrypted.";

export function formatPgpKeysRemedy(): string {
    return `Restore the previous value, or set ${nameArgument("pgpKeys")} in place of ${nameArgument("secretsManager")}.`;
}

function isHttpsOrigin(text: string): boolean {
    if (!URL.canParse(text)) return false;
    const { protocol, pathname, search, hash, username, password } = new URL(text);
    return protocol === "https:" && pathname === "/" && search + hash + username + password === "";
}
