/** Emulates an OUTSCALE account without HTTP or signatures: holds its state, enforces its rules and runs calls. */
import { randomUUID } from "node:crypto";
import { ApiLog } from "./api-log";
import { DEFAULT_ASSUMPTIONS, type Assumptions } from "./assumptions";
import { calls } from "./calls";
import { parseAddress } from "./addresses";
import { EnforcementHistory, isAdmitted, type Caller, type EnforcedState } from "./enforcement";
import { errorResponse, gatewayErrors, Refusal, type EmulatedResponse } from "./refusals";
import { isCall } from "./requests";
import { isCallAllowed } from "./permissions";
import { initialState, type AccountSeed } from "./state/seed";
import {
    isTrustedKey,
    type AccessKeyRecord,
    type AccountState,
    type ApiAccessRuleRecord,
    type CaRecord,
} from "./state/state";
import { readStateFile, writeStateFile } from "./state/state-file";

export interface OutscaleAccountOptions extends AccountSeed {
    /** Default: the system clock. */
    readonly clock?: (() => Date) | undefined;
    /**
     * A file that persists the state, including secret keys (mode 0600, replaced on every change). An existing file
     * overrides the options for the region, default rules and keys. `accessKey`, if set, must match the file. The log of
     * calls is kept beside it, in `<stateFile>.calls`.
     */
    readonly stateFile?: string | undefined;
    /** The delay before changes to API access rules, CAs and the API access policy apply. Default: 0. Maximum: 1 h. */
    readonly enforcementLagMs?: number | undefined;
    /** Refuse DeleteCa while a rule refers to the CA. Default: false, since OUTSCALE documents no such check. */
    readonly refuseDeleteOfUsedCa?: boolean | undefined;
}

/** An OUTSCALE account. Its EIM (IAM) users have only the permissions that their inline policies grant. */
export class OutscaleAccount {
    /** The delay before changes to rules, CAs and the policy are enforced. May be changed at any time. */
    public enforcementLagMs: number;
    public refuseDeleteOfUsedCa: boolean;
    /** May be changed at any time. */
    public readonly assumptions: Assumptions = { ...DEFAULT_ASSUMPTIONS };
    private state: AccountState;
    private readonly history = new EnforcementHistory();
    private readonly log: ApiLog;
    private readonly clock: () => Date;
    private readonly stateFile: string | undefined;

    constructor(options: OutscaleAccountOptions = {}) {
        this.clock = options.clock ?? (() => new Date());
        this.enforcementLagMs = options.enforcementLagMs ?? 0;
        this.refuseDeleteOfUsedCa = options.refuseDeleteOfUsedCa ?? false;
        this.stateFile = options.stateFile;
        const storedState = this.stateFile === undefined ? undefined : readStateFile(this.stateFile);
        const { accessKey } = options;
        if (storedState !== undefined && accessKey !== undefined && accessKey !== storedState.rootAccessKey) {
            throw new Error(
                `The state file ${options.stateFile ?? ""} belongs to another access key. Omit the key or use another file.`,
            );
        }
        this.state = storedState ?? initialState(options, this.now());
        this.history.reset(this.state);
        const logFile = this.stateFile === undefined ? undefined : `${this.stateFile}.calls`;
        this.log = new ApiLog(logFile, storedState === undefined);
        if (storedState === undefined) this.saveState();
    }

    public get region(): string {
        return this.state.region;
    }

    /** The root user's first access key or, if that was deleted, another key of the root user. */
    public get accessKey(): string {
        const { keys, rootAccessKey } = this.state;
        const rootKey = this.findKey(rootAccessKey) ?? keys.find((key) => key.UserName === null);
        return rootKey?.AccessKeyId ?? rootAccessKey;
    }

    /** Returns the secret key for verifying a signature, even if the access key is inactive or expired. */
    public findSecretKey(accessKey: string): string | undefined {
        return this.findKey(accessKey)?.SecretKey;
    }

    /** Returns the account's current time, in milliseconds since the epoch. */
    public now(): number {
        return this.clock().getTime();
    }

    /** Executes an authenticated call. Returns API errors as responses; throws if the state file cannot be written. */
    public execute(call: string, request: unknown, caller: Caller): EmulatedResponse {
        const { sourceAddress, accessKey = this.accessKey, userAgent = "" } = caller;
        const isOwnKey = this.findKey(accessKey) !== undefined;
        const requestId = randomUUID();
        const response = this.respond(call, request, caller, requestId);
        const { status } = response;
        // OUTSCALE logs neither unauthorized nor invalid calls (user guide, "About OMS").
        if (isOwnKey && status !== 401 && status !== 404)
            this.log.add({
                time: this.now(),
                name: call,
                sourceAddress,
                accessKey,
                userAgent,
                requestId,
                status,
            });
        return response;
    }

    /** Checks whether the rules now in force let the caller manage API access rules. */
    public admits(caller: Omit<Caller, "accessKey">): boolean {
        return this.isAdmitted(caller, "ReadApiAccessRules");
    }

    /** Returns the complete state as immutable plain JSON, including secret keys. */
    public snapshot(): AccountState {
        return this.state;
    }

    /** Replaces the state. The new state is enforced immediately, regardless of `enforcementLagMs`. */
    public restore(state: AccountState): void {
        this.state = state;
        this.history.reset(state);
        this.saveState();
    }

    public rules(): readonly ApiAccessRuleRecord[] {
        return this.state.rules;
    }

    /** Returns the CAs, including the PEM that the API never returns. */
    public cas(): readonly CaRecord[] {
        return this.state.cas;
    }

    private respond(call: string, request: unknown, caller: Caller, requestId: string): EmulatedResponse {
        try {
            const body = this.run(call, request, caller);
            return { status: 200, body: { ...body, ResponseContext: { RequestId: requestId } } };
        } catch (error) {
            if (!(error instanceof Refusal)) throw error;
            return errorResponse(error, requestId);
        }
    }

    private run(call: string, request: unknown, caller: Caller): Readonly<Record<string, unknown>> {
        const { assumptions } = this;
        const isRemoved = assumptions.removed !== "nothing" && /^(Create|Read|Update|Delete)Cas?$/.test(call);
        if (!isCall(call) || isRemoved) throw gatewayErrors.noSuchCall(call);
        const now = this.now();
        const key = this.findKey(caller.accessKey ?? this.accessKey);
        requireUsableKey(key, now);
        if (!this.isAdmitted(caller, call)) throw gatewayErrors.unmatchedApiAccessRules();
        if (this.getEnforcedState().policy.RequireTrustedEnvSecureMode === true) {
            // OUTSCALE documents neither error.
            if (!isTrustedKey(key))
                throw gatewayErrors.authenticationFailed("The access key is not trusted.");
            if (assumptions.restrictedCalls.includes(call)) throw gatewayErrors.notAuthorized();
        }
        // The root user's keys have no UserName, and need no policy.
        const policies = this.state.users.find((user) => user.UserName === key.UserName)?.Policies ?? [];
        if (key.UserName !== null && !isCallAllowed(policies, call)) throw gatewayErrors.notAuthorized();
        const { state, body } = calls[call](this.state, request, {
            now,
            userName: key.UserName,
            refuseDeleteOfUsedCa: this.refuseDeleteOfUsedCa,
            assumptions,
            log: this.log,
        });
        if (state !== undefined) this.applyState(state, now);
        return body;
    }

    private isAdmitted(caller: Caller, call: string): boolean {
        if (parseAddress(caller.sourceAddress) === undefined) {
            throw new Error(`The caller's source address '${caller.sourceAddress}' is not an IP address.`);
        }
        const enforced = this.getEnforcedState();
        const cas = this.assumptions.removed === "certificates" ? [] : enforced.cas;
        return isAdmitted({ ...enforced, cas }, caller, call, this.now());
    }

    private getEnforcedState(): EnforcedState {
        const lagMs = this.enforcementLagMs;
        return lagMs > 0 ? (this.history.at(this.now() - lagMs) ?? this.state) : this.state;
    }

    private findKey(accessKey: string): AccessKeyRecord | undefined {
        return this.state.keys.find((key) => key.AccessKeyId === accessKey);
    }

    private applyState(state: AccountState, now: number): void {
        this.state = state;
        this.history.record(state, now);
        this.saveState();
    }

    private saveState(): void {
        if (this.stateFile !== undefined) writeStateFile(this.stateFile, this.state);
    }
}

/** Refuses an unknown, inactive or expired key. The real API's error for the last two is not documented. */
function requireUsableKey(key: AccessKeyRecord | undefined, now: number): asserts key is AccessKeyRecord {
    if (key === undefined) throw gatewayErrors.unknownAccessKey();
    const expired = key.ExpirationDate !== null && key.ExpirationDate <= now;
    if (key.State === "INACTIVE" || expired) {
        throw gatewayErrors.authenticationFailed("The access key is not valid.");
    }
}
