/** Defines the context that VaultCluster passes to the functions that create its resources. */
import type { Context, TaggedContext } from "../../shared/children/context";
import type { ClusterSettings } from "./schema";
import type { ClusterPlan } from "./plan";

export type ClusterContext = Context<TaggedContext["tags"]> & {
    readonly args: ClusterSettings;
    readonly plan: ClusterPlan;
};
