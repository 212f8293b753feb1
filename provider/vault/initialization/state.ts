/** Defines the Pulumi state of the VaultInitialization resource. */
import type { LastDeployer } from "../../shared/access/deployer";
import type { Condition } from "../client/condition";
import type { SharesState } from "../shares/model";
import type { VaultInitializationInputs } from "./inputs";
import type { ShareDelivery } from "./record";

export interface VaultInitializationState extends VaultInitializationInputs, ShareDelivery, SharesState {
    /** The name that the cluster reports. Absent while the initialisation is unfinished. */
    readonly clusterName?: string | undefined;
    /** The id that the cluster reports. May be absent while the initialisation is unfinished. */
    readonly clusterId?: string | undefined;
    /** The node's health at the last refresh, for example "ready" or "sealed". */
    readonly condition: Condition;
    /** The names of the settings whose values in Vault differed from the program's at the last refresh. */
    readonly drifted: readonly string[];
    /** The administrator who ran the last update of this resource, as a digest. */
    readonly lastDeployer?: LastDeployer | undefined;
    /**
     * Present only between `sys/init` and the end of the initialisation, and stored encrypted. If a run stops in
     * between, the next run needs the root token to continue. Without the token, the cluster would have to be
     * recreated, and new recovery shares distributed.
     */
    readonly unfinished?: UnfinishedInitialization | undefined;
}

export interface UnfinishedInitialization {
    readonly rootToken?: string | undefined;
    /** Whether recovery shares were lost. The cluster, which holds no data yet, must then be recreated. */
    readonly lost?: boolean | undefined;
    /** A random id that tags the Secrets Manager secrets holding this initialisation's shares. */
    readonly attempt?: string | undefined;
}
