/** Converts VaultPki's checked arguments to the forms that Vault takes, such as seconds. */
import { parseDuration } from "../../../provider/shared/duration";
import type { IssuerLimits } from "../../kubernetes/api/issuer";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import { findCanary, listDomains, type ParsedPkiArgs } from "./schema";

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

export interface VaultPkiSettings extends Omit<
    ParsedPkiArgs,
    "leafLifetime" | "certManager" | "snapshot" | "drill"
> {
    /** The number of the CA's current key, followed by that of the previous key if there is one. */
    readonly generations: readonly number[];
    /** The limits on the certificates that the role issues. */
    readonly limits: Required<Omit<IssuerLimits, "shortestLifetime">>;
    /** `limits.leafLifetime` in seconds. */
    readonly leafLifetime: number;

    /** The mount for the canary, if any client takes snapshots. */
    readonly canaryMount: string | undefined;
    readonly certManager: AppRoleSettings | undefined;
    readonly snapshot: SnapshotRoleSettings | undefined;
    /** The AppRole that checks a test restore (a drill). */
    readonly drill: AppRoleSettings | undefined;
}

const MIN_KEY_BITS = { any: 0, rsa: 2048, ec: 256, ed25519: 0 } as const;

export function resolvePkiSettings(args: ParsedPkiArgs): VaultPkiSettings {
    const { generation, leafLifetime, allowWildcards, allowBareDomains, certManager, snapshot, drill } = args;
    const canaryMount = findCanary(args)?.path;
    return {
        ...args,
        generations: generation > 1 ? [generation, generation - 1] : [generation],
        limits: {
            domains: listDomains(args),
            allowWildcards,
            allowBareDomains,
            allowSubdomains: true,
            leafLifetime,
            allowClientAuth: args.allowClientAuth,
            keyType: args.leafKeyType,
            keyBits: MIN_KEY_BITS[args.leafKeyType],
            // Names belong in the subject alternative name, and most requests have no common name.
            requireCommonName: false,
            allowIpSans: false,
            allowSubjectSerialNumber: false,
        },
        leafLifetime: toSeconds(leafLifetime),
        canaryMount,
        certManager: certManager && resolveAppRole(certManager),
        snapshot: snapshot && { ...resolveAppRole(snapshot), canaryMount: canaryMount ?? CANARY_MOUNT },
        drill: drill && resolveAppRole(drill),
    };
}

function resolveAppRole(role: NonNullable<ParsedPkiArgs["drill"]>): AppRoleSettings {
    return {
        name: role.name,
        tokenTtl: toSeconds(role.tokenTtl),
        secretIdTtl: role.secretIdTtl === undefined ? 0 : toSeconds(role.secretIdTtl),
        wrappingTtl: toSeconds(role.wrappingTtl),
        secretIdGeneration: role.secretIdGeneration,
    };
}

export function toSeconds(duration: string): number {
    return parseDuration(duration) / 1_000;
}
