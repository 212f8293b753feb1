/** Exports a strict emulator of the OUTSCALE API's access control, usable in process or on a local TLS port. */
export { OutscaleAccount, type OutscaleAccountOptions } from "./account";
export type { Caller } from "./enforcement";
export { Faults, type CallPhase, type CallSelector } from "./faults";
export { SOURCE_HEADER, type RecordedCall } from "./handler";
export type { EmulatedResponse } from "./refusals";
export { startOutscaleEmulator, type RunningEmulator } from "./server";
export type { AccessKeyRecord, AccountState, ApiAccessRuleRecord, CaRecord } from "./state/state";
