/** Lets every write of ordinary changes fail in turn, at HsmCluster. */
import { HSM } from "../../support/failed-updates/aws-gates";
import { describeSweep } from "../../support/failed-updates/suite";

describeSweep(HSM);
