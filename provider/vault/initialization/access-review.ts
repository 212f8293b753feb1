/** Compares who can sign in to a cluster with the last finished deployment, and refuses a lock-out (docs/adr/0043). */
import { z } from "zod";
import { isSameJson, isUnchanged } from "../../engine/changes";
import { SECRET_INPUTS } from "../../engine/engine-names";
import { getProperty, hasUnknown, isKnown } from "../../engine/inputs";
import type { Context, PlannedInputs } from "../../engine/resource";
import { hideSecretInputs } from "../../engine/secret-gates";
import { isSecretInput } from "../../engine/secret-inputs";
import { compareGates, losesEverybody } from "../../shared/access/compare";
import { rememberDeployer } from "../../shared/access/deployer";
import { readCondition, type Gate } from "../../shared/access/gate";
import {
    describeUnusedToken,
    reviewAccess,
    type ReviewRequest,
    type AccessReview,
} from "../../shared/access/review";
import { toWarnings, type Message } from "../../shared/access/result";
import { tryOrUndefined } from "../../shared/errors";
import { RECOVERY_TOKEN_VARIABLE, type VaultAccess } from "../client/connect";
import {
    ADMINISTRATORS_GATE,
    describeDeployer,
    describeInitializationAccess,
    listAdministratorNames,
} from "./access";
import {
    findRemoved,
    formatHandover,
    getRoleName,
    matchAdministrator,
    parseCredential,
    type Administrator,
} from "./administrators";
import type { VaultInitializationInputs } from "./inputs";
import type { VaultInitializationState } from "./state";
import { quoteArgument } from "../../shared/text/naming";

type Planned = PlannedInputs<VaultInitializationInputs>;

type Gates = Pick<ReviewRequest, "deployed" | "planned" | "deployer">;

/** Reviews the first deployment, in which only `protect` can cause a refusal. */
export function reviewFirstAccess(inputs: Planned, now: Date): AccessReview {
    // An adoption's `allowLockout` is for the cluster's roles, which only the update reads.
    const reviewed = inputs.adopt === true ? { ...inputs, allowLockout: undefined } : inputs;
    return reviewGates(describeGates(undefined, inputs), undefined, reviewed, now);
}

/** Warns of an `allowLockout` in a change that can lock nobody out. The review cannot: it runs too late to store a warning. */
export function listLeftoverWarnings(inputs: Planned, lastInputs: unknown): readonly string[] {
    // A new value may confirm what an adoption removes, which only the update sees.
    const names = [
        "administrators",
        "node",
        ...(inputs.adopt === true ? (["allowLockout"] as const) : []),
    ] as const;
    const isLeftover = names.every((name) =>
        isUnchanged(inputs[name] ?? null, getProperty(lastInputs, name) ?? null),
    );
    return isLeftover && inputs.allowLockout !== undefined ? [describeUnusedToken()] : [];
}

/**
 * Prints who gains and loses access. The comparison is with the state, which a failed update leaves unchanged.
 * @throws PortcullisError `Lockout`
 */
export function verifyAccess(
    stored: VaultInitializationState,
    inputs: Planned,
    context: Context<VaultAccess>,
): void {
    // A refresh also calls `diff`, and must never be refused.
    if (!context.declared.hasProgram) return;
    const now = context.now();
    const { identity, recoveryToken } = loadCredentials(context);
    const state = { ...stored, ...findLastProtect(inputs, context) };
    const deployer = describeDeployer(state.administrators, identity?.certificatePem, now);
    const gates = { ...describeGates(state, inputs), deployer };
    let review = reviewGates(gates, state, inputs, now);
    const notes: string[] = [];
    if (review.refusal !== undefined && recoveryToken !== undefined) {
        // A recovery replaces administrators who cannot sign in. If the token is not valid, the update refuses that.
        const deployed = gates.deployed.filter(({ id }) => id !== ADMINISTRATORS_GATE);
        review = reviewGates({ ...gates, deployed }, state, inputs, now);
        notes.push(`${RECOVERY_TOKEN_VARIABLE} is set, so today's administrators may all be replaced.`);
    }
    if (review.refusal !== undefined) throw review.refusal;
    notes.push(...warnAboutRenames(state, inputs));
    if (identity !== undefined)
        notes.push(...warnAboutOwnAccess(state, inputs, identity.certificatePem, now));
    const earlier = [...announceHandovers(state, inputs), ...announceStillAdmitted(state, inputs, now)];
    for (const message of [...review.results, ...earlier, toWarnings(notes)]) context.log?.(message);
}

/** A change of `protect` alone causes no update, so the last inputs are newer than the state. */
function findLastProtect(inputs: Planned, { declared }: Context<VaultAccess>): { protect?: string[] } {
    const own = declared
        .list("vault:VaultInitialization")
        .find((declaration) => Reflect.get(declaration.inputs, "address") === inputs.address);
    return (
        z
            .object({ protect: z.array(z.string()).default([]), [SECRET_INPUTS]: z.unknown().optional() })
            .safeParse(own?.last).data ?? {}
    );
}

/** Returns what an update adds to the state, so that a preview without a certificate knows who deploys. */
export function rememberAdministrator(
    state: VaultInitializationState | undefined,
    inputs: VaultInitializationInputs,
    { client, now }: Context<VaultAccess>,
): Pick<VaultInitializationState, "lastDeployer"> {
    const deployer = describeDeployer(inputs.administrators, client.identity?.certificatePem, now());
    return { lastDeployer: rememberDeployer(describeGates(state, inputs), deployer, state?.lastDeployer) };
}

/** Returns whether `allowLockout` confirms that none of today's administrators keeps access. */
export function isHandoverConfirmed(state: VaultInitializationState, inputs: Planned, now: Date): boolean {
    const gates = describeGates(state, inputs);
    // The confirmation may be for the nodes alone, and then leaves a refusal.
    const { isConfirmed, refusal } = reviewGates(gates, state, inputs, now);
    return (
        isConfirmed &&
        refusal === undefined &&
        compareGates(gates.deployed, gates.planned, now).some(
            (change) => change.gate.id === ADMINISTRATORS_GATE && losesEverybody(change),
        )
    );
}

function describeGates(state: VaultInitializationState | undefined, inputs: Planned): Gates {
    // A provider does not know the resource's name, but `owner` contains it by default.
    const name = isKnown<string>(inputs.owner) ? inputs.owner : "[unknown]";
    // The state of an unfinished initialisation has that run's arguments, which nobody has seen work.
    const finished = state?.unfinished === undefined ? state : undefined;
    return {
        deployed: describeInitializationAccess(name, finished, inputs)?.gates ?? [],
        planned: describeInitializationAccess(name, inputs, finished)?.gates ?? [],
    };
}

function reviewGates(
    gates: Gates,
    state: VaultInitializationState | undefined,
    inputs: Planned,
    now: Date,
): AccessReview {
    const { protect, allowLockout } = inputs;
    const items: readonly unknown[] = Array.isArray(protect) ? protect : [];
    const change = {
        ...gates,
        listPeople: listAdministratorNames,
        lastDeployer: state?.lastDeployer,
        hasUnknownItem: hasUnknown(protect),
        lastProtect: state?.protect ?? [],
        protect: items
            .filter((item) => typeof item === "string")
            .filter((item) => !staysExpired(item, gates, now)),
        allowLockout: typeof allowLockout === "string" ? allowLockout : undefined,
        now,
    };
    const getInputName = ({ id }: Gate) => (id === ADMINISTRATORS_GATE ? "administrators" : "node");
    const review = reviewAccess(hideSecretInputs(change, getInputName, inputs, state));
    const results = review.results.map(({ warnings = [], ...table }) => ({
        ...table,
        warnings: warnings.filter(({ isStanding }) => !isStanding),
    }));
    return { ...review, results };
}

/** A protected caller who has expired must not block the deployments that renew the server, or another caller. */
function staysExpired(item: string, { deployed, planned }: Gates, now: Date): boolean {
    return [deployed, planned].every((gates) => {
        const named = gates
            .flatMap(({ entries }) => entries)
            .filter(({ who, groups = [], conditions }) =>
                [who, ...groups, readCondition(conditions.subject)].includes(item),
            );
        return (
            named.length > 0 &&
            named.every(({ notAfter }) => notAfter !== undefined && new Date(notAfter) <= now)
        );
    });
}

/** Names the hand-overs that this change starts. */
function announceHandovers(state: VaultInitializationState, inputs: Planned): readonly string[] {
    const administrators = listPrintableAdministrators(state, inputs);
    return state.administrators.flatMap((before) => {
        if (!administrators.some((other) => isSameJson(other, before))) return [];
        const step = formatHandover(before, administrators);
        const isNew = step !== undefined && formatHandover(before, state.administrators) === undefined;
        return isNew
            ? `The administrator "${before.name}" must switch to the new certificate by ${formatEnd(before)}. ${step}`
            : [];
    });
}

function listPrintableAdministrators(
    state: VaultInitializationState,
    inputs: Planned,
): readonly Administrator[] {
    const { administrators } = inputs;
    return isKnown<readonly Administrator[]>(administrators) &&
        !isSecretInput("administrators", inputs, state)
        ? administrators
        : [];
}

function formatEnd(administrator: Administrator): string {
    return parseCredential(administrator).notAfter.toISOString().slice(0, 10);
}

/** Names the certificates that this change removes, but that an authority still admits. */
function announceStillAdmitted(
    state: VaultInitializationState,
    inputs: Planned,
    now: Date,
): readonly Message[] {
    const administrators = listPrintableAdministrators(state, inputs);
    return state.administrators.flatMap((before) => {
        const { name, certificatePem } = before;
        if (
            certificatePem === undefined ||
            administrators.some((other) => other.certificatePem === certificatePem)
        )
            return [];
        const match = matchAdministrator(administrators, certificatePem, now);
        if ("refusal" in match) return [];
        const text = `The former certificate of "${name}" can still sign in until ${formatEnd(before)}, through the CA of "${match.name}". To prevent that, remove its common name from ${quoteArgument("commonNames")}.`;
        // An entry that comes with this change is meant to take over. An older one may have been forgotten.
        const entry = administrators.find((other) => other.name === match.name);
        return state.administrators.some((other) => isSameJson(other, entry)) ? toWarnings([text]) : text;
    });
}

/** A preview works without credentials. If they are unusable, the step that needs them reports it. */
function loadCredentials(context: Context<VaultAccess>): Pick<VaultAccess, "identity" | "recoveryToken"> {
    return tryOrUndefined(() => context.client) ?? {};
}

/** Warns if the certificate with which Pulumi signs in works today, but not after the change. */
function warnAboutOwnAccess(
    state: VaultInitializationState,
    inputs: Planned,
    certificatePem: string,
    now: Date,
): readonly string[] {
    const { administrators } = inputs;
    if (!isKnown<readonly Administrator[]>(administrators)) return [];
    const current = matchAdministrator(state.administrators, certificatePem, now);
    if ("refusal" in current || !("refusal" in matchAdministrator(administrators, certificatePem, now)))
        return [];
    const name = isSecretInput("administrators", inputs, state) ? "[secret]" : current.name;
    return [
        `Pulumi signs in as the administrator "${name}", with a certificate that no longer works after this update. Later runs, and any Vault provider in this one, need another administrator's certificate and key (VAULT_CLIENT_CERT and VAULT_CLIENT_KEY).`,
    ];
}

/** Warns if a credential moves to a new name. It still gets in, but not with a client that names the old role. */
function warnAboutRenames(state: VaultInitializationState, inputs: Planned): readonly string[] {
    const { administrators } = inputs;
    if (!isKnown<readonly Administrator[]>(administrators)) return [];
    const hide = (name: string): string =>
        isSecretInput("administrators", inputs, state) ? "[secret]" : name;
    const getPem = ({ certificatePem, authorityPem }: Administrator) => certificatePem ?? authorityPem;
    const added = findRemoved(administrators, state.administrators);
    return findRemoved(state.administrators, administrators).flatMap((last) => {
        const name = hide(last.name);
        return added
            .filter((next) => getPem(next) === getPem(last))
            .map(
                (next) =>
                    `The administrator "${name}" is renamed to "${hide(next.name)}". Portcullis cannot check whether a client, such as a Vault provider, still names the role ${getRoleName({ name })}.`,
            );
    });
}
