/** One ordinary life of HsmCluster, on the real providers. */
import { describeLife } from "../../support/aws/lives/life";
import { HSM_CLUSTER } from "../../support/cloudhsm/hsm-cluster-life";

describeLife(HSM_CLUSTER);
