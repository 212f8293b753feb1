/** Holds the state that all OUTSCALE resources share during one Pulumi run, in the provider process. */
import type { Declarations } from "../engine/declarations";
import type { ExportedResource } from "../engine/exported-state";
import type { ClientCertificate } from "./api/client";
import type { Evidence } from "./binding/evidence";
import type { RecordedRule } from "./rule/recorded-rule";

export interface RunState {
    /** More client certificates to try if a call is refused, collected from resources' inputs and states. */
    readonly certificates: ClientCertificate[];
    /** The certificate for Pulumi's configured key that AccountMfa's rules admit. It may be newer than the configured one. */
    ownCertificate?: ClientCertificate;
    /** Ids of the account and its objects in the last deployment, used to detect another account's credentials. */
    readonly evidence: Evidence[];
    /** The default access rules that each AccountMfa has deleted and will restore on destroy, by component name. */
    readonly retiredRules: Map<string, readonly RecordedRule[]>;
    /** The id of the account that the credentials belong to, once it has been looked up. */
    accountId: string | undefined;
    /** The run's profile, if none is named and octl has marked one. */
    profile?: string | undefined;
    /** The search for `profile`, which all resources share. */
    profileChoice?: Promise<string | undefined>;
    /** Whether the credentials are known to belong to the stack's account. */
    isVerified: boolean;
    /** Whether a preview failed to reach the account. If so, the preview makes no more API calls. */
    isOffline: boolean;
    /** Whether rule changes that would lock out Pulumi itself are refused. The AccountMfa component turns this on. */
    preventsSelfLockout: boolean;
    /** The stack's exported resources, cached after the first export. */
    stackState: Promise<readonly ExportedResource[] | undefined> | undefined;
}

/** `declared` lists the program's resources. Each run has one such object, so the object identifies the run. */
export type RunContext = Readonly<{ declared: Declarations }>;

const runStates = new WeakMap<Declarations, RunState>();

export function getRunState({ declared }: RunContext): RunState {
    const state = runStates.get(declared) ?? {
        certificates: [],
        evidence: [],
        retiredRules: new Map(),
        accountId: undefined,
        isVerified: false,
        isOffline: false,
        preventsSelfLockout: false,
        stackState: undefined,
    };
    runStates.set(declared, state);
    return state;
}

/** Returns the default rules that the named AccountMfa component has deleted in finished deployments. */
export function findRetiredRules(
    componentName: string | undefined,
    context: RunContext,
): readonly RecordedRule[] {
    return getRunState(context).retiredRules.get(componentName ?? "") ?? [];
}
