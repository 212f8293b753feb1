/** Defines the defaults and limits of VaultPki's arguments. */
import { z } from "zod";
import { keyAlgorithmSchema } from "../../../provider/pki/fields";
import { isDnsName } from "../../../provider/pki/offline/general-names";
import { normaliseListFolder } from "../../../provider/pki/offline/list-address";
import { parseDuration } from "../../../provider/shared/duration";
import { isMountPath } from "../../../provider/vault/client/mount-path";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import { namespaceField, objectNameField } from "../../kubernetes/api/fields";
import { isDnsLabel } from "../../kubernetes/api/names";
import { countryField } from "../../pki/country";
import {
    checkedText,
    protectField,
    generationField,
    durationBetween,
    parsedText,
    textField,
} from "../../shared/arguments/fields";
import {
    ifKnown,
    isGiven,
    knownEntries,
    refuseAll,
    refuseDuplicates,
    refuseIf,
    rule,
} from "../../shared/arguments/rules";
import { limitList, schemaFor, type Settings } from "../../shared/arguments/schema";
import { collectFailures } from "../../../provider/shared/invalid-args";
import { nameArgument, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";
import { boundCidrsField, originField } from "../fields";
import { DEFAULT_ISSUER_ACCOUNT } from "../jwt-auth";
import type { AppRoleArgs, DrillRoleArgs, SnapshotRoleArgs, VaultPkiArgs } from "./args";
import type { BackupWorkloadArgs, CertManagerWorkloadArgs, PkiWorkloadsArgs } from "./auth/workload-args";
import { validateIssuer } from "./authority/issuer";
import { assertNotIssuable } from "./authority/reserved-names";

export const APP_ROLE_PROPERTIES = ["certManager", "snapshot", "drill"] as const;
export type AppRoleProperty = (typeof APP_ROLE_PROPERTIES)[number];
/** Top-level paths that Vault reserves. */
const RESERVED_PATHS = ["sys", "auth", "cubbyhole", "identity"];

const mountField = textField(
    (path) => isMountPath(path) && !RESERVED_PATHS.includes(path.split("/")[0] ?? ""),
    `Invalid mount path. Use letters, digits, "_" and "-", with "/" between parts, and no path below ${RESERVED_PATHS.join(", ")}.`,
);
/** It appears in API paths and policies, and so must contain no wildcard or path separator. */
const nameField = textField(
    /^(?=.{1,63}$)[A-Za-z0-9][\w-]*(\.[\w-]+)*$/,
    'Invalid name. Use 1 to 63 letters, digits, "_" and "-", starting with a letter or digit. Dots may separate its parts.',
);
/** An AppRole's policy is `<mount>-<name>`, and the administrators' is `<mount>-admin`. */
const appRoleNameField = nameField.refine(
    (name) => name.toLowerCase() !== "admin",
    `This AppRole's policy would have the same name as ${quoteArgument("adminPolicy")}. Use another name.`,
);
export const subjectField = textField(
    (text) => text.trim() === text && /^[^\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]{1,64}$/u.test(text),
    "Invalid text for a certificate's subject. Use 1 to 64 characters, without control characters and without spaces at either end.",
);
const domainField = checkedText((name) =>
    isDnsName(name) && !name.startsWith("*")
        ? undefined
        : `Invalid domain. Use a DNS name without "*", for example "priv.example.org". For wildcards, set ${nameArgument("allowWildcards")}.`,
);
export const domainsField = z
    .array(domainField)
    .min(
        1,
        'Must not be empty: no certificate could be issued. Give at least one domain, for example "priv.example.org".',
    );
export const reservedNameField = textField(
    (name) => isDnsName(name) && !name.startsWith("*"),
    'Invalid DNS name. Use a full name without "*", for example "vault.example.org".',
);

/** By default, Vault shortens a token's lifetime to 32 days. */
const lifetimeFields = {
    tokenTtl: durationBetween("1m", "32d").default("10m"),
    secretIdTtl: durationBetween("1h", "3650d"),
    wrappingTtl: durationBetween("1m", "32d").default("24h"),
    secretIdGeneration: generationField.default(1),
};

const workloadsSchema = schemaFor<PkiWorkloadsArgs>().fields({
    certManager: schemaFor<CertManagerWorkloadArgs>()
        .fields({
            namespace: namespaceField.default("cert-manager"),
            serviceAccount: objectNameField.default(DEFAULT_ISSUER_ACCOUNT),
        })
        .prefault({}),
    backup: schemaFor<BackupWorkloadArgs>().fields({
        name: textField(
            isDnsLabel,
            "Invalid name in Kubernetes. Use lower-case letters, digits and hyphens.",
        ),
        namespace: namespaceField,
        canaryMount: mountField,
    }),
    boundCidrs: boundCidrsField,
});

export const pkiSchema = schemaFor<VaultPkiArgs>()
    .fields({
        address: originField,
        revocationUrl: parsedText((url) => normaliseListFolder(url, "revocationUrl")),
        reservedNames: limitList(reservedNameField).default([]),
        allowImpersonationOf: z.array(reservedNameField).default([]),
        mount: mountField.default("pki_private_issuer"),
        commonName: subjectField,
        organization: subjectField,
        country: countryField,
        keyAlgorithm: keyAlgorithmSchema.default("EC-P384"),
        generation: generationField.default(1),
        domains: domainsField,
        role: nameField.default("server"),
        leafLifetime: durationBetween("1h", "3650d").default("90d"),
        leafKeyType: z.string().default("any"),
        allowClientAuth: z.boolean().default(false),
        allowWildcards: z.boolean().default(false),
        allowBareDomains: z.boolean().default(false),
        workloads: workloadsSchema,
        authMount: mountField.default("approle"),
        enableAuthMount: z.boolean().default(true),
        certManager: schemaFor<AppRoleArgs>().fields({
            ...lifetimeFields,
            name: appRoleNameField.default("cert-manager"),
            boundCidrs: boundCidrsField,
        }),
        snapshot: schemaFor<SnapshotRoleArgs>().fields({
            ...lifetimeFields,
            name: appRoleNameField.default("snapshot"),
            boundCidrs: boundCidrsField,
            canaryMount: mountField,
        }),
        drill: schemaFor<DrillRoleArgs>().fields({
            ...lifetimeFields,
            name: appRoleNameField.default("drill"),
        }),
        keepOnDestroy: z.boolean().default(true),
        protect: protectField,
    })
    .check(
        rule((args, refuse) => {
            if (!isGiven(args, "workloads") && !isGiven(args, "certManager"))
                refuse(
                    "certManager",
                    `cert-manager cannot sign in. Give ${nameArgument("workloads", "{}")} for a cert-manager that signs in with its service account. For an AppRole, give the networks that it connects from: { ${spellArgument("boundCidrs")}: ["10.0.0.0/16"] }.`,
                );
        }),
        refuseIf(
            (args) => isGiven(args, "drill") && findCanary(args) === undefined,
            "drill",
            "A drill (test restore) reads the canary, an entry that only the snapshot role writes. Give snapshot as well, or leave drill out.",
        ),
        rule((args, refuse) => {
            const address = ifKnown(args, "address");
            const reserved = knownEntries(ifKnown(args, "reservedNames")).map(([, name]) => name);
            const limits = { domains: listDomains(args), allowBareDomains: args.allowBareDomains };
            for (const name of [...reserved, ...(address === undefined ? [] : [new URL(address).hostname])])
                refuseAll(
                    refuse,
                    collectFailures(() => {
                        assertNotIssuable(name, limits, args.allowImpersonationOf);
                    }),
                );
        }),
        rule((args) => {
            const leafLifetime = parseDuration(ifKnown(args, "leafLifetime") ?? "1h") / 1_000;
            if (args.signed)
                validateIssuer(args.signed, { domains: listDomains(args), leafLifetime }, new Date());
        }),
        // Vault ignores case. It would keep only one role, with the policy that was written last.
        rule((args, refuse) => {
            const names = APP_ROLE_PROPERTIES.map(
                (key) => [`${key}.name`, ifKnown(args[key], "name")?.toLowerCase()] as const,
            );
            refuseDuplicates(refuse, names, "Give the two AppRoles different names.");
            for (const [property, name = ""] of isGiven(args, "workloads") ? names : [])
                if (/^jwt-(sign|snapshot|drill)$/.test(name))
                    refuse(
                        property,
                        `This AppRole's policy would have the same name as one of ${nameArgument("workloads")}. Use another name.`,
                    );
        }),
        // Vault cannot mount at, above or below a path that is in use.
        rule((args, refuse) => {
            const canary = findCanary(args);
            if (canary === undefined) return;
            const { path, property } = canary;
            if ((args.snapshot?.canaryMount ?? path) !== path)
                refuse(
                    property,
                    `The path differs from ${spellArgument("snapshot.canaryMount")}, but there is only one canary. Give the same path.`,
                );
            if (`${args.mount}/`.startsWith(`${path}/`) || `${path}/`.startsWith(`${args.mount}/`))
                refuse(
                    property,
                    `"${path}" conflicts with the secrets engine at "${args.mount}". Use two different paths, neither below the other.`,
                );
        }),
    );

export type ParsedPkiArgs = Settings<VaultPkiArgs, typeof pkiSchema>;

/** Returns the canary's mount and the argument that sets it, if any client takes snapshots. */
export function findCanary(args: Pick<VaultPkiArgs, "workloads"> & { snapshot?: { canaryMount?: string } }) {
    const { snapshot, workloads } = args;
    const isFromSnapshot = snapshot !== undefined && workloads?.backup?.canaryMount === undefined;
    const client = isFromSnapshot ? snapshot : workloads?.backup;
    const property = `${isFromSnapshot ? "snapshot" : "workloads.backup"}.canaryMount`;
    return client && { path: client.canaryMount ?? CANARY_MOUNT, property };
}

/** Lists the valid domains, in lower case. */
export function listDomains({ domains }: Pick<VaultPkiArgs, "domains">): string[] {
    return knownEntries(domains).map(([, domain]) => domain.toLowerCase());
}
