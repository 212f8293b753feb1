/** Validates VaultPki's arguments, and fills in their defaults. */
import { parseDuration } from "../../../provider/shared/duration";
import type { IssuerLimits } from "../../kubernetes/api/issuer";
import { validateCountryCode } from "../../pki/country";
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import { isDnsName } from "../../../provider/pki/offline/general-names";
import { normaliseListFolder } from "../../../provider/pki/offline/list-address";
import { invalidInput } from "../../../provider/shared/errors";
import { collectFailures, throwIfFailures } from "../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../provider/engine/resource";
import { isMountPath } from "../../../provider/vault/client/mount-path";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import type { AppRoleArgs, VaultPkiArgs } from "./args";
import { DRILL_CIDRS, normalizeBoundCidrs } from "./auth/cidrs";
import { validateWorkloads } from "./auth/workload-roles";
import { validateIssuer } from "./authority/issuer";
import { assertNotIssuable, parseReservedName, type IssuableNames } from "./authority/reserved-names";

/** An AppRole's settings. TTLs are in seconds. */
export interface AppRoleSettings {
    readonly name: string;
    readonly tokenTtl: number;
    /** 0 means that the secret id never expires. */
    readonly secretIdTtl: number;
    readonly wrappingTtl: number;
    readonly secretIdGeneration: number;
}

export interface SnapshotRoleSettings extends AppRoleSettings {
    /** The mount for the canary: a marker entry that is written before each snapshot. */
    readonly canaryMount: string;
}

export interface VaultPkiSettings {
    readonly mount: string;
    readonly commonName: string;
    readonly organization: string;
    readonly country: string;
    readonly keyAlgorithm: KeyAlgorithm;
    /** The number of the CA's current key, followed by that of the previous key if there is one. */
    readonly generations: readonly number[];
    /** The limits on the certificates that the role issues. */
    readonly limits: Required<Omit<IssuerLimits, "shortestLifetime" | "allowClientAuth">>;
    readonly role: string;
    /** `limits.leafLifetime` in seconds. */
    readonly leafLifetime: number;
    readonly leafKeyType: NonNullable<VaultPkiArgs["leafKeyType"]>;
    readonly authMount: string;
    /** The mount for the canary, if any client takes snapshots. */
    readonly canaryMount: string | undefined;
    readonly certManager: AppRoleSettings | undefined;
    readonly snapshot: SnapshotRoleSettings | undefined;
    /** The AppRole that checks a test restore (a drill). */
    readonly drill: AppRoleSettings | undefined;
}

/** Runs a check. If it throws, records the failure and returns undefined, so that the other checks still run. */
type TryCheck = <T>(check: () => T) => T | undefined;

/** @throws PortcullisError `InvalidInput` that lists every argument that is malformed or exceeds the CA's limits */
export function resolvePkiSettings(name: string, args: VaultPkiArgs): VaultPkiSettings {
    const failures: CheckFailure[] = [...validateWorkloads(args)];
    const tryCheck: TryCheck = (check) => {
        let result: ReturnType<typeof check> | undefined;
        failures.push(...collectFailures(() => (result = check())));
        return result;
    };
    const settings = readSettings(args, tryCheck);
    checkCombinations(args, settings, tryCheck);
    throwIfFailures("VaultPki", name, failures);
    return settings;
}

/** Validates each argument separately. An invalid value may become "" or 0, so that the other checks can run. */
function readSettings(args: VaultPkiArgs, tryCheck: TryCheck): VaultPkiSettings {
    const { generation = 1, leafLifetime = "90d", mount = "pki_private_issuer" } = args;
    const { commonName, organization, role = "server", authMount = "approle" } = args;
    tryCheck(() => checkPositiveInteger(generation, "generation"));
    tryCheck(() => checkMountPath(mount, "mount"));
    tryCheck(() => checkSubjectField(commonName, "commonName"));
    tryCheck(() => checkSubjectField(organization, "organization"));
    tryCheck(() => checkName(role, "role"));
    tryCheck(() => checkMountPath(authMount, "authMount"));
    const canaryMount = readCanaryMount(args, tryCheck);
    return {
        mount,
        commonName,
        organization,
        country: tryCheck(() => validateCountryCode(args.country, "country")) ?? "",
        keyAlgorithm: args.keyAlgorithm ?? "EC-P384",
        generations: generation > 1 ? [generation, generation - 1] : [generation],
        limits: {
            domains: readDomains(args.domains, tryCheck),
            allowWildcards: args.allowWildcards ?? false,
            allowBareDomains: args.allowBareDomains ?? false,
            leafLifetime,
        },
        role,
        leafLifetime: tryCheck(() => parseSeconds(leafLifetime, "leafLifetime", "1h", "397d")) ?? 0,
        leafKeyType: args.leafKeyType ?? "any",
        authMount,
        canaryMount,
        certManager:
            args.certManager && readAppRole(args.certManager, "certManager", "cert-manager", tryCheck),
        snapshot: args.snapshot && {
            ...readAppRole(args.snapshot, "snapshot", "snapshot", tryCheck),
            canaryMount: canaryMount ?? CANARY_MOUNT,
        },
        drill:
            args.drill && readAppRole({ ...args.drill, boundCidrs: DRILL_CIDRS }, "drill", "drill", tryCheck),
    };
}

function checkCombinations(args: VaultPkiArgs, settings: VaultPkiSettings, tryCheck: TryCheck): void {
    const { address, reservedNames = [], revocationUrl, signed } = args;
    const { mount, limits, leafLifetime, certManager, snapshot, drill } = settings;
    for (const reservedName of reservedNames) {
        tryCheck(() => {
            assertNotIssuable(parseReservedName(reservedName), limits);
        });
    }
    if (typeof address === "string") tryCheck(() => parseVaultAddress(address, limits));
    if (revocationUrl !== undefined) tryCheck(() => normaliseListFolder(revocationUrl, "revocationUrl"));
    if (signed) tryCheck(() => validateIssuer(signed, { domains: limits.domains, leafLifetime }, new Date()));
    tryCheck(() => {
        validateDrill(args);
    });
    tryCheck(() => {
        assertUniqueName("snapshot", snapshot, { certManager });
    });
    tryCheck(() => {
        assertUniqueName("drill", drill, { certManager, snapshot });
    });
    tryCheck(() => {
        assertNotNested(mount, settings.canaryMount, getCanaryProperty(args));
    });
}

function readCanaryMount(args: VaultPkiArgs, tryCheck: TryCheck): string | undefined {
    const { snapshot, workloads: { backup } = {} } = args;
    if (snapshot === undefined && backup === undefined) return undefined;
    const canaryMount = backup?.canaryMount ?? snapshot?.canaryMount ?? CANARY_MOUNT;
    tryCheck(() => checkMountPath(canaryMount, getCanaryProperty(args)));
    return canaryMount;
}

/** Returns the argument that sets the canary's mount. */
export function getCanaryProperty({ snapshot, workloads }: VaultPkiArgs): string {
    const isFromSnapshot = snapshot !== undefined && workloads?.backup?.canaryMount === undefined;
    return `${isFromSnapshot ? "snapshot" : "workloads.backup"}.canaryMount`;
}

function validateDrill({ drill, snapshot, workloads }: VaultPkiArgs): void {
    if (drill === undefined) return;
    if (snapshot === undefined && workloads?.backup === undefined) {
        throw invalidInput(
            "drill",
            "It reads the canary, which only the snapshot role writes.",
            "Give snapshot as well, or leave drill out.",
        );
    }
    if ("boundCidrs" in drill) {
        throw invalidInput(
            "drill.boundCidrs",
            "A drill only signs in to its own server, from 127.0.0.1.",
            "Leave it out.",
        );
    }
}

/** Refuses AppRole names that differ at most in case. Vault would keep only one role, with the policy written last. */
function assertUniqueName(
    property: string,
    role: AppRoleSettings | undefined,
    others: Readonly<Record<string, AppRoleSettings | undefined>>,
): void {
    if (role === undefined) return;
    const conflictingProperty = Object.keys(others).find(
        (key) => others[key]?.name.toLowerCase() === role.name.toLowerCase(),
    );
    if (conflictingProperty === undefined) return;
    throw invalidInput(
        `${property}.name`,
        `${JSON.stringify(role.name)} is already the name of ${conflictingProperty}'s AppRole.`,
        "Give the two AppRoles different names.",
    );
}

/** Refuses overlapping mounts: Vault cannot mount at, above or below a path that is in use. */
function assertNotNested(mount: string, canaryMount: string | undefined, property: string): void {
    if (canaryMount === undefined) return;
    if (!`${mount}/`.startsWith(`${canaryMount}/`) && !`${canaryMount}/`.startsWith(`${mount}/`)) return;
    throw invalidInput(
        property,
        `${JSON.stringify(canaryMount)} conflicts with the secrets engine at ${JSON.stringify(mount)}.`,
        "Use two different paths, neither below the other.",
    );
}

function readAppRole(
    args: AppRoleArgs,
    property: string,
    defaultName: string,
    tryCheck: TryCheck,
): AppRoleSettings {
    const { name = defaultName, secretIdGeneration = 1 } = args;
    const { tokenTtl = "10m", secretIdTtl, wrappingTtl = "24h" } = args;
    for (const cidrs of splitKnownCidrs(args.boundCidrs))
        tryCheck(() => normalizeBoundCidrs(cidrs, `${property}.boundCidrs`));
    tryCheck(() => checkAppRoleName(name, `${property}.name`));
    tryCheck(() => checkPositiveInteger(secretIdGeneration, `${property}.secretIdGeneration`));
    const readTtl = (text: string, field: string, min: string, max: string): number =>
        tryCheck(() => parseSeconds(text, `${property}.${field}`, min, max)) ?? 0;
    return {
        name,
        tokenTtl: readTtl(tokenTtl, "tokenTtl", "1m", "1h"),
        secretIdTtl: secretIdTtl === undefined ? 0 : readTtl(secretIdTtl, "secretIdTtl", "1h", "397d"),
        wrappingTtl: readTtl(wrappingTtl, "wrappingTtl", "1m", "7d"),
        secretIdGeneration,
    };
}

/**
 * Wraps each range in a list of its own, so that each invalid range is reported separately. Pulumi outputs are skipped,
 * because their values are not known yet. An empty list is kept, so that validation rejects it.
 */
function splitKnownCidrs(cidrs: AppRoleArgs["boundCidrs"]): readonly (readonly string[])[] {
    if (!Array.isArray(cidrs)) return [];
    return cidrs.length === 0 ? [[]] : cidrs.flatMap((cidr) => (typeof cidr === "string" ? [[cidr]] : []));
}

/** Refuses the name "admin": an AppRole's policy is `<mount>-<name>`, and the administrators' is `<mount>-admin`. */
function checkAppRoleName(text: string, property: string): string {
    if (text.toLowerCase() !== "admin") return checkName(text, property);
    throw invalidInput(
        property,
        "Its policy would have the same name as `adminPolicy`.",
        "Use another name.",
    );
}

/** Converts a duration to seconds, and checks that it is between `min` and `max`. */
export function parseSeconds(text: string, property: string, min: string, max: string): number {
    const milliseconds = parseDuration(text, property);
    if (milliseconds >= parseDuration(min) && milliseconds <= parseDuration(max)) return milliseconds / 1_000;
    const remedy = `Give a duration from "${min}" to "${max}".`;
    throw invalidInput(property, `${JSON.stringify(text)} is out of range.`, remedy);
}

function checkPositiveInteger(value: number, property: string): number {
    if (Number.isInteger(value) && value >= 1) return value;
    throw invalidInput(
        property,
        `${value} is not a positive whole number.`,
        "Start with 1 and raise it by one each time.",
    );
}

/** Top-level paths that Vault reserves. */
const RESERVED_PATHS = ["sys", "auth", "cubbyhole", "identity"];

function checkMountPath(text: string, property: string): string {
    const [first = ""] = text.split("/");
    if (isMountPath(text) && !RESERVED_PATHS.includes(first)) return text;
    throw invalidInput(
        property,
        `Invalid mount path ${JSON.stringify(text.slice(0, 80))}.`,
        `Use letters, digits, "_" and "-", with "/" between parts, and no path below ${RESERVED_PATHS.join(", ")}.`,
    );
}

/** Checks a name that appears in API paths and policies, and so must contain no wildcard or path separator. */
function checkName(text: string, property: string): string {
    if (/^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/.test(text)) return text;
    throw invalidInput(
        property,
        `Invalid name ${JSON.stringify(text.slice(0, 80))}.`,
        'Use 1 to 63 letters, digits, "_" and "-", starting with a letter or digit.',
    );
}

function checkSubjectField(text: string, property: string): string {
    if (text.trim() === text && /^[^\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]{1,64}$/u.test(text)) return text;
    throw invalidInput(
        property,
        "Invalid text for a certificate's subject.",
        "Use 1 to 64 characters, without control characters and without spaces at either end.",
    );
}

/** Returns the valid domains in lower case, and records a failure for each invalid one. */
function readDomains(domains: readonly string[], tryCheck: TryCheck): readonly string[] {
    tryCheck(() => {
        if (domains.length > 0) return;
        throw invalidInput(
            "domains",
            "Must not be empty: no certificate could be issued.",
            'Give at least one domain, for example "priv.example.org".',
        );
    });
    return domains.flatMap((domain) => tryCheck(() => parseDomain(domain)) ?? []);
}

function parseDomain(text: string): string {
    if (isDnsName(text) && /^[^*.]+\./.test(text)) return text.toLowerCase();
    throw invalidInput(
        "domains",
        `Invalid domain ${JSON.stringify(text.slice(0, 255))}.`,
        'Use a DNS name with at least two labels and without "*", for example "priv.example.org". For wildcards, set `allowWildcards`.',
    );
}

/**
 * Returns the address without a trailing slash.
 * @throws PortcullisError `InvalidInput` if it is not an HTTP(S) URL, or has a path, a query or credentials
 */
export function parseOrigin(text: string): string {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    const isOrigin = url && ["http:", "https:"].includes(url.protocol) && url.href === `${url.origin}/`;
    if (isOrigin === true) return url.origin;
    throw invalidInput(
        "address",
        "Invalid server address.",
        'Use only scheme, host and port, for example "https://vault.example.org:8200".',
    );
}

/**
 * Returns Vault's address without a trailing slash.
 * @throws PortcullisError `InvalidInput` if it is invalid, or the role could issue a certificate for its host
 */
export function parseVaultAddress(text: string, issuableNames: IssuableNames): string {
    const address = parseOrigin(text);
    assertNotIssuable(new URL(address).hostname, issuableNames);
    return address;
}
