/** Lets the lock-out checks of a run see the certificates that clients have stored, and that no input shows. */
import type { Declarations } from "../../engine/declarations";
import { memoizeWeak } from "../../shared/memo";
import type { Credential } from "../credentials";
import { listHistoryPems, readHistory, type StoredHistory } from "./earlier";
import { describeHistory, hasExpired, isSameCertificate, listPossiblyUsed } from "./history";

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

/** A certificate that `inUse` does not confirm. */
export interface Handover {
    readonly serialNumber: string;
    /** The valid certificates that its holder may still use instead. */
    readonly earlierPems: readonly string[];
}

const getHandovers = memoizeWeak<Declarations, Map<string, Handover>>(() => new Map());

/** Records the hand-over of a ClientCertificate outside AccountMfa, for the rules that protect its certificate. */
export function recordHandover(state: StoredHistory, declared: Declarations, now: Date): void {
    const history = readHistory("", state);
    const used = listPossiblyUsed(history).filter((item) => !hasExpired(item, now));
    const earlierPems = listHistoryPems(state).filter((pem) =>
        describeHistory("", [pem]).some((item) => used.some((other) => isSameCertificate(item, other))),
    );
    const serialNumber = history.at(-1)?.serialNumber ?? "";
    getHandovers(declared).set(state.certificatePem.trim(), { serialNumber, earlierPems });
}

export function findHandover(certificatePem: string, declared: Declarations): Handover | undefined {
    return getHandovers(declared).get(certificatePem.trim());
}
