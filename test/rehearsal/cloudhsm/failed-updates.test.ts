/** Lets every write of ordinary changes fail in turn, at HsmCluster. */
import { HSM } from "../../support/shared/failed-updates/aws-gates";
import { describeSweep } from "../../support/shared/failed-updates/suite";

describeSweep(HSM);
