/** Describes VaultAccess's settings as far as a run knows them, for validation and for the lock-out check. */
import type * as pulumi from "@pulumi/pulumi";
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import type {
    AccessSettings,
    ClusterSettings,
    GroupSettings,
    PeopleSettings,
    RoleSettings,
} from "./settings";
import { hideDeferred } from "../../shared/access/planned-values";

/** Replaces the type of each input with that of its value, or `UNKNOWN`. Plain settings are always known. */
type AsPlanned<Settings> = { readonly [Key in keyof Settings]: PlannedValue<Settings[Key]> };
type PlannedValue<Value> =
    Value extends Promise<infer Resolved>
        ? Planned<pulumi.Unwrap<Resolved>>
        : Value extends pulumi.OutputInstance<unknown> | pulumi.Input<string>[]
          ? never
          : Value extends object
            ? AsPlanned<Value>
            : Value;

export type PlannedSettings = AsPlanned<AccessSettings>;
export type PlannedPeople = AsPlanned<PeopleSettings>;
export type PlannedGroup = AsPlanned<GroupSettings>;
export type PlannedCluster = AsPlanned<ClusterSettings>;
export type PlannedRole = AsPlanned<RoleSettings>;

/** Returns the settings as they are known while the constructor runs: with `UNKNOWN` for each output and promise. */
export function planImmediately(settings: AccessSettings): PlannedSettings {
    // The cast is safe: `hideDeferred` keeps the shape, and only replaces inputs.
    return hideDeferred(settings) as PlannedSettings;
}

export function listKnown(list: Planned<string[]> | undefined): readonly string[] {
    // An output may resolve to something other than a list, which the validation reports.
    const isList: boolean = Array.isArray(list);
    if (list === UNKNOWN || list === undefined || !isList) return [];
    return list.filter((item) => item !== UNKNOWN);
}
