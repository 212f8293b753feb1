/** Defines the context that VaultCluster passes to the functions that create its resources. */
import type { Context, TaggedContext } from "../../shared/children/context";

export type ClusterContext = Context<TaggedContext["tags"]>;
