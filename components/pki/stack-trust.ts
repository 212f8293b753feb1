/** Lets components see the roots and revocation lists that the OfflineAuthority components of their program declare. */
import { oncePerRun } from "../../provider/engine/classes/engine";
import type { ParsedCertificate } from "../../provider/pki/x509/parsed-certificate";
import type { RevocationList } from "../../provider/pki/x509/revocation-list";
import type { Naming } from "../../provider/shared/text/naming";

export interface RegisteredTrust {
    /** The component's name. */
    readonly name: string;
    readonly naming: Naming | undefined;
    readonly roots: readonly ParsedCertificate[];
    readonly lists: readonly RevocationList[];
    readonly allowOutage: readonly string[];
}

const getTrust = oncePerRun((): RegisteredTrust[] => []);

export function registerTrust(trust: RegisteredTrust): void {
    getTrust().push(trust);
}

/** The plugin constructs components in any order, unless one depends on another. */
export const listRegisteredTrust: () => readonly RegisteredTrust[] = getTrust;
