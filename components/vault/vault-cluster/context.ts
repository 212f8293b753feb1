/** Defines the context that VaultCluster passes to the functions that create its resources. */
import type { TaggedContext } from "../../shared/component-context";
import type { Context } from "../../shared/component";

export type ClusterContext = Context<TaggedContext["tags"]>;
