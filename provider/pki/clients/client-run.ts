/** Lets the lock-out checks of a run see the certificates that clients have stored, and that no input shows. */
import type { Declarations } from "../../engine/declarations";
import { memoizeWeak } from "../../shared/memo";
import type { Credential } from "../credentials";
import { listHistoryPems, pickListedPems, readHistory, type StoredHistory } from "./earlier";
import { hasExpired, listPossiblyUsed } from "./history";

export interface ClientInRun {
    /** Its certificates before this run, ending with the current one. */
    readonly pems: readonly string[];
    /** Whether the run keeps that certificate, unless the authority gets another key. */
    readonly isKept: boolean;
}

const getClients = memoizeWeak<Declarations, Map<string, ClientInRun>>(() => new Map());

/** @param path `<component>/<client>` */
export function recordClientInRun(path: string, client: ClientInRun, declared: Declarations): void {
    getClients(declared).set(path, client);
}

export function findClientInRun(path: string, declared: Declarations): ClientInRun | undefined {
    return getClients(declared).get(path);
}

const getReplaced = memoizeWeak<Declarations, Map<string, readonly Credential[]>>(() => new Map());

/** Remembers, for this run only, the credentials that leave a client's state when it gets this certificate. */
export function recordReplaced(
    certificatePem: string,
    replaced: readonly Credential[],
    declared: Declarations,
): void {
    getReplaced(declared).set(certificatePem.trim(), replaced);
}

export function listReplaced(certificatePem: string, declared: Declarations): readonly Credential[] {
    return getReplaced(declared).get(certificatePem.trim()) ?? [];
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
    const earlierPems = pickListedPems(listHistoryPems(state), used);
    const serialNumber = history.at(-1)?.serialNumber ?? "";
    getHandovers(declared).set(state.certificatePem.trim(), { serialNumber, earlierPems });
}

export function findHandover(certificatePem: string, declared: Declarations): Handover | undefined {
    return getHandovers(declared).get(certificatePem.trim());
}
