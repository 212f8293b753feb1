/** Lets every write of ordinary changes fail in turn, and kills the engine after each, at HsmCluster. */
import { HSM } from "../../support/failed-updates/aws-gates";
import { describeKills, describeSweep } from "../../support/failed-updates/suite";

describeSweep(HSM);
describeKills(HSM);
