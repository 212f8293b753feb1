/** Holds the state that all OUTSCALE resources share during one Pulumi run, in the provider process. */
import type { Declarations } from "../engine/declarations";
import type { ExportedResource } from "../engine/state/exported-state";
import { Latch } from "../shared/latch";
import { memoizeWeak } from "../shared/memo";
import type { ClientCertificate } from "./api/client";
import type { Evidence } from "./binding/evidence";
import type { RecordedRule } from "./rule/recorded-rule";

/** Each group of fields has one writer. */
export class RunState {
    /** From mfa/component-run.ts: the certificates that Pulumi presented in AccountMfa's last deployment. */
    readonly savedCertificates: ClientCertificate[] = [];
    /** The ids of the account and its objects in that deployment. */
    readonly evidence: Evidence[] = [];
    /** The default rules that each AccountMfa has deleted and will restore on destroy, by component name. */
    readonly retiredRules = new Map<string, readonly RecordedRule[]>();

    /** From mfa/plan.ts: the certificates in the plans' inputs and states. */
    readonly planCertificates: ClientCertificate[] = [];
    /** The certificate for Pulumi's configured key that the rules admit. It may be newer than the configured one. */
    ownCertificate?: ClientCertificate;
    /** Whether the program admits no certificate, so that Pulumi must get in by its address. */
    isWithoutCertificates = false;
    /** The clients' names, if they are protected because the program has no `protect`. */
    protectedByDefault?: readonly string[] | undefined;
    /** The protected names whose earlier certificates may stop working, as `allowLockout` confirms. */
    confirmedLockouts: readonly string[] = [];

    /** From lockout/own-address.ts: where this run's calls come from. */
    ownAddress?: Promise<string>;

    /** From binding/verify-account.ts: the credentials' account, and whether that is known to be the stack's. */
    accountId?: string;
    readonly verified = new Latch();

    /** From binding/provider-change.ts: the ids in the states of the declared resources. */
    readonly declaredEvidence: Evidence[] = [];

    /** From binding/stack-records.ts: the exported stack, and the certificates of plans that the run leaves out. */
    stackState?: Promise<readonly ExportedResource[]>;
    readonly stackCertificates: ClientCertificate[] = [];

    /** From binding/stack-profile.ts: the run's profile, if none is named and octl has marked one. */
    profileChoice?: Promise<string | undefined>;
    profile?: string;

    /** From binding/online.ts: whether a preview has failed to reach the account, and so makes no more calls. */
    isOffline = false;
}

/** `declared` lists the program's resources. Each run has one such object, so the object identifies the run. */
export type RunContext = Readonly<{ declared: Declarations }>;

const getState = memoizeWeak<Declarations, RunState>(() => new RunState());
export const getRunState = ({ declared }: RunContext): RunState => getState(declared);

/** Lists the certificates to try if a call is refused, besides those in checked inputs. */
export function listRunCertificates(context: RunContext): ClientCertificate[] {
    const { savedCertificates, planCertificates, stackCertificates, ownCertificate } = getRunState(context);
    return savedCertificates.concat(planCertificates, stackCertificates, ownCertificate ?? []);
}

/** Takes the last deployment's protected identities, and leaves out those whose lock-out is confirmed. */
export function dropConfirmedLockouts<Identity extends { readonly name: string }>(
    previous: readonly Identity[],
    context: RunContext,
): Identity[] {
    return previous.filter(({ name }) => !getRunState(context).confirmedLockouts.includes(name));
}

/** Returns the default rules that the named AccountMfa component has deleted in finished deployments. */
export function findRetiredRules(name: string | undefined, context: RunContext): readonly RecordedRule[] {
    return getRunState(context).retiredRules.get(name ?? "") ?? [];
}
