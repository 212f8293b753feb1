/** Describes VaultAccess's settings as far as a run knows them, for the lock-out check. */
import type * as pulumi from "@pulumi/pulumi";
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import type { AccessSettings, ClusterSettings, PeopleSettings, RoleSettings } from "./settings";

/** Replaces the type of each input with that of its value, or `UNKNOWN`. Plain settings are always known. */
type AsPlanned<Settings> = { readonly [Key in keyof Settings]: PlannedValue<Settings[Key]> };
type PlannedValue<Value> =
    Value extends Promise<infer Resolved>
        ? Planned<pulumi.Unwrap<Resolved>>
        : Value extends pulumi.OutputInstance<unknown>
          ? never
          : Value extends object
            ? AsPlanned<Value>
            : Value;

export type PlannedSettings = AsPlanned<AccessSettings>;
export type PlannedPeople = AsPlanned<PeopleSettings> & { readonly limits?: readonly string[] };
export type PlannedCluster = AsPlanned<ClusterSettings>;
export type PlannedRole = AsPlanned<RoleSettings>;

export function listKnown(list: Planned<string[]> | undefined): readonly string[] {
    if (list === UNKNOWN || list === undefined) return [];
    return list.filter((item) => item !== UNKNOWN);
}
