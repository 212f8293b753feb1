/** Exports the fleet API, which runs one stack per account. */
export {
    driveFleet,
    type AccountReport,
    type DriveOptions,
    type FleetEvent,
    type FleetReport,
} from "./drive";
export type { FleetOperation } from "./engine";
export type {
    Fleet,
    FleetAccount,
    FleetSource,
    FleetStructure,
    FleetValue,
    GitSource,
    OperatorSettings,
    RolloutRules,
    SecretKeyRef,
    SecretReference,
} from "./fleet";
export { readFleet } from "./read";
export type { Halt } from "./rollout";
