/** Reads an AccessRecord of any release in today's shape, for components, `status` and policy packs alike. */
import { z } from "zod";
import { canonicalJson } from "../../canonical-json";
import { tryParseJson } from "../../json";
import { expirySchema, markSecretEntries, type Access, type Expiry } from "../gate";
import { settingValueSchema } from "../settings";
import { storedGateSchema, toStoredGate } from "./gates";
import { nameArgument, nameOutput } from "../../text/naming";

/** Returns JSON text, because Pulumi is slow at many small values, and indents each of them in the state. */
export function serializeAccess({ gates, expiries }: Access): string {
    return canonicalJson({ gates: gates.map(toStoredGate), expiries });
}

/** Releases up to 0.6.0 stored an object. */
const accessSchema = z.preprocess(
    (value) => (typeof value === "string" ? tryParseJson(value) : value),
    z.object({ gates: z.array(storedGateSchema), expiries: z.array(expirySchema) }),
);

const historySchema = z.object({
    /** The items of `protect` that are not secret. */
    protect: z.array(z.string()),
    /** The values that no child shows, by argument. Releases up to 0.6.0 stored further ones, which nothing reads. */
    settings: z.record(z.string(), settingValueSchema),
    /** Only releases up to 0.6.0 stored this. */
    previous: z.unknown().optional(),
});
export type History = z.output<typeof historySchema>;

/** A symbol stands for a part that an export has encrypted, or that a policy pack does not know yet. */
function unlessEncrypted<Schema extends z.ZodType>(schema: Schema) {
    return z.preprocess(
        (value) => (typeof value === "symbol" ? undefined : (value ?? undefined)),
        schema.optional(),
    );
}

export const storedRecordSchema = z.object({
    access: accessSchema,
    secretAccess: unlessEncrypted(accessSchema),
    secretRevision: unlessEncrypted(z.number()),
    attempt: unlessEncrypted(z.number()),
    history: unlessEncrypted(z.string().transform(tryParseJson).pipe(historySchema)),
});

export interface StoredRecord {
    readonly access: Access;
    /** The complete description, if a part of it is secret. */
    readonly secretAccess: Access | undefined;
    readonly secretRevision: number;
    readonly attempt: number;
    /** Undefined if it is encrypted, or was never recorded, as up to release 0.3.0. */
    readonly history: History | undefined;
}

/**
 * Entries of releases up to 0.3.0 stay without rights, which only the deployed policies can tell.
 * @param secretNames the outputs that the state has encrypted
 */
export function upgradeRecord(
    { access, secretAccess, secretRevision = 0, attempt = 0, history }: z.output<typeof storedRecordSchema>,
    secretNames: readonly string[] = [],
): StoredRecord {
    // The plugin of 0.3.0 encrypted the secrets in `access`, but did not mark the entries that have them.
    const hasUnmarkedSecrets = history === undefined && secretNames.includes("access");
    const upgrade = ({ gates, expiries }: Access): Access => ({
        gates: markSecretEntries(gates, () => hasUnmarkedSecrets),
        expiries: expiries.map(upgradeExpiry),
    });
    return {
        access: upgrade(access),
        secretAccess: secretAccess && upgrade(secretAccess),
        secretRevision,
        attempt,
        history: history && { ...history, settings: upgradeSettings(history.settings) },
    };
}

/** Releases up to 0.6.0 stored no recovery accounts for a cluster without `seal`, which has none. */
function upgradeSettings(settings: History["settings"]): History["settings"] {
    return "sealUsers" in settings ? { "seal.recoveryAccounts": { value: [] }, ...settings } : settings;
}

/** Returns all that can be read of who gets in, or undefined if the properties are no record. */
export function readRecordedAccess(properties: unknown): Access | undefined {
    const stored = storedRecordSchema.safeParse(properties).data;
    const record = stored && upgradeRecord(stored);
    return record?.secretAccess ?? record?.access;
}

/** These two hold for any stack. `status` prints them in place of what a record has. */
export const AWS_SIGN_IN_RECOVERY = {
    briefRecovery: "Deploy the last good program as root, or another IAM admin.",
    recovery:
        "Sign in without the identity provider, as the account's root user or another administrator of IAM, and deploy the last program that worked.",
};

export const VAULT_SIGN_IN_RECOVERY = {
    briefRecovery: "Sign in to Vault in another way, and deploy the last arguments.",
    recovery:
        "Restore the arguments, and run `pulumi up` with a token from an auth method that the component does not manage. If there is none, whoever holds the cluster's unseal or recovery keys can generate a root token.",
};

export const EXPIRED_SAML_STEP =
    "Add a new certificate at the identity provider, unless it has one, and deploy its new metadata with the old in `saml.formerMetadata`. AWS goes on accepting the expired key. If nobody can sign in, deploy as root, or another administrator of IAM.";
export const EXPIRED_SSH_STEP =
    "Set a later `expiry-time` in `keyOptions`, or remove it, and run `pulumi up`, which needs no SSH. Workers get it with the next rotation or hourly check.";

/** Releases up to 0.6.0 stored neither `ends`, nor `mentions`, nor `afterExpiry` for these two steps, which only work in time. */
function upgradeExpiry(expiry: Expiry): Expiry {
    const [, appRole] = /^the newest secret id of the AppRole (\S+) of /.exec(expiry.what) ?? [];
    const mentions = [...expiry.what.matchAll(/ of (?:[A-Z]\w+ )?"([^"]*)"/g)].at(-1)?.[1];
    return {
        ...(mentions !== undefined && { mentions }),
        ...(expiry.renewal.startsWith("Add a new certificate at the identity provider") && {
            afterExpiry: EXPIRED_SAML_STEP,
        }),
        ...(expiry.renewal.startsWith("Set a later `expiry-time`") && { afterExpiry: EXPIRED_SSH_STEP }),
        ...(appRole !== undefined && { ends: { appRole } }),
        ...expiry,
        renewal: upgradeStep(expiry.renewal),
        ...(expiry.afterExpiry !== undefined && { afterExpiry: upgradeStep(expiry.afterExpiry) }),
    };
}

/** The names in the steps that releases up to 0.6.0 stored for a ProductionVault's parts, all in the parts' own words. */
const PART_NAMES = /`(signed\.\w+|tls\.certificate|generation|\w+\.secretIdGeneration)(?:: (\d+))?`/g;

function upgradeStep(step: string): string {
    return step
        .replace(PART_NAMES, (_code, path: string, value?: string) => nameArgument(path, value))
        .replace("the output `request`", `the output ${nameOutput("request")}`);
}
