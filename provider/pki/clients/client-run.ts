/** Lets AccountMfa's plan see its clients' stored certificates, which a preview hides if it updates their resources. */
import type { Declarations } from "../../engine/declarations";
import type { Credential } from "../credentials";

export interface ClientInRun {
    /** Its certificates before this run, ending with the current one. */
    readonly pems: readonly string[];
    /** Whether the run keeps that certificate, unless the authority gets another key. */
    readonly isKept: boolean;
}

const clientsByRun = new WeakMap<Declarations, Map<string, ClientInRun>>();

/** @param path `<component>/<client>` */
export function recordClientInRun(path: string, client: ClientInRun, declared: Declarations): void {
    clientsByRun.set(
        declared,
        (clientsByRun.get(declared) ?? new Map<string, ClientInRun>()).set(path, client),
    );
}

export function findClientInRun(path: string, declared: Declarations): ClientInRun | undefined {
    return clientsByRun.get(declared)?.get(path);
}

const replacedByRun = new WeakMap<Declarations, Map<string, readonly Credential[]>>();

/** Remembers, for this run only, the credentials that leave a client's state when it gets this certificate. */
export function recordReplaced(
    certificatePem: string,
    replaced: readonly Credential[],
    declared: Declarations,
): void {
    const known = replacedByRun.get(declared) ?? new Map<string, readonly Credential[]>();
    replacedByRun.set(declared, known.set(certificatePem.trim(), replaced));
}

export function listReplaced(certificatePem: string, declared: Declarations): readonly Credential[] {
    return replacedByRun.get(declared)?.get(certificatePem.trim()) ?? [];
}
