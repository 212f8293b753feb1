/** Defines what a component tells the check about its gates, and what each step of the check works with. */
import type * as pulumi from "@pulumi/pulumi";
import type { PlannedInputs } from "../../../provider/engine/resource";
import type { ListPeople } from "../../../provider/shared/access/compare";
import type { Access, Gate } from "../../../provider/shared/access/gate";
import type { Removal } from "../../../provider/shared/access/removals";
import type { Warning } from "../../../provider/shared/access/result";
import type { ReviewRequest } from "../../../provider/shared/access/review";
import type { Context } from "../children/context";
import type { OtherDrift } from "../grants/drift";
import type { GateUpdate } from "../grants/gate-update";
import type { Grants } from "../grants/grants";
import type { GrantWrites } from "../grants/writes";
import type { DeployedChild } from "../state/find-deployment";
import type { StackPolicy } from "../state/stack-policies";
import type { LockoutArgs } from "./args";
import type { DeployerLookup } from "./deployer";
import type { ListSettings } from "./gains";
import type { StoredAccess } from "./stored-access";

type Values<Inputs> = PlannedInputs<pulumi.Unwrap<Inputs>>;

export interface AccessDeclaration<Inputs extends object, Rights extends object = object> {
    /** All of the component's arguments. */
    readonly args: LockoutArgs & {
        readonly protect?: pulumi.Input<readonly pulumi.Input<string>[]> | undefined;
    };
    /** The values that decide who gets in. They may contain outputs. */
    readonly inputs: Inputs;
    /**
     * The values that decide what callers may do. The verdict does not wait for their outputs, which may depend on the
     * component's own: a role's policy may name a key whose policy names the role. Default: none.
     */
    readonly rights?: Rights;
    /** Lists the stack's managed policies that its roles have, for `status --live`. Default: none. */
    readonly listPolicies?: () => Promise<readonly StackPolicy[]>;
    /**
     * Names what decides access and does not wait for a review, so that an update may change it before a refusal.
     * Default: nothing.
     */
    readonly listUnheld?: (children: readonly DeployedChild[]) => Promise<readonly string[]>;
    /** Tells how Pulumi itself gets in. Default: the component cannot know. */
    readonly deployer?: DeployerLookup;
    /** Lists the other arguments that can give more, or that clients rely on. */
    readonly listSettings: (stored: StoredAccess) => ListSettings | Promise<ListSettings>;
    /** Names those who are protected without an item in `protect`. Default: nobody. */
    readonly listPeople?: ListPeople;
    /** Completes "To fix it:" if some of them are locked out. Default: the gate's own advice. */
    readonly peopleFix?: string;
    /** Lists what the change opens to strangers, and the protections that it ends. Default: nothing. */
    readonly listOpenings?: (change: ReviewRequest, stored: StoredAccess) => readonly Removal[];
    /**
     * Describes the gates. It must leave out each entry that depends on an `UNKNOWN` input, and name that argument in
     * the gate's `unknown`. If there are secrets, it is called again with `UNKNOWN` in their place.
     */
    readonly describe: (inputs: Values<Inputs>, rights: Values<Rights>) => Access;
    /** Returns who gets in today. */
    readonly readDeployed: (evidence: Evidence<Values<Inputs>>) => readonly Gate[] | Promise<readonly Gate[]>;
    /** The grants' properties that `readDeployed` and `listSettings` read. What the drift of another means is unknown. */
    readonly described: readonly string[];
    /** Is called once the grants are planned or written. Default: only the children decide access. */
    readonly findOtherDrift?: (stored: StoredAccess) => Promise<OtherDrift>;
    /** Compares the objects that the update takes over with the program. Default: it takes none over. */
    readonly listRemovals?: (inputs: Values<Inputs>, rights: Values<Rights>) => readonly Removal[];
    /** Returns a warning about the entries that a change adds to a gate. Default: none. */
    readonly findWarning?: (gate: Gate) => Warning | undefined;
    /** Whether `allowLockout` may also confirm what a child's import removes. Default: false. */
    readonly isPartial?: boolean;
    /** Throws to refuse a change that has passed, unless it is a confirmed lock-out. Default: no further check. */
    readonly checkUnconfirmed?: (children: readonly DeployedChild[]) => void;
}

export interface Evidence<Inputs> {
    /** The record's gates, as long as they describe the children. Otherwise the children tell who gets in. */
    readonly recorded: readonly Gate[] | undefined;
    /** The record's gates in any case. Undefined if an older release deployed the stack, or no deployment has finished. */
    readonly lastRecorded: readonly Gate[] | undefined;
    readonly children: readonly DeployedChild[];
    readonly inputs: Inputs;
    readonly planned: readonly Gate[];
    /** Whether the children are as this run leaves them. The stack's policies then count as it leaves them too. */
    readonly isAfterRun?: boolean;
}

export interface Check {
    readonly context: Omit<Context, "tags">;
    readonly declaration: AccessDeclaration<object>;
    readonly grants: Grants;
    readonly writes: GrantWrites;
    readonly update: GateUpdate;
}
