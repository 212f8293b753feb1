/** Lets every write of ordinary changes fail in turn, and kills the engine after each, at FederatedCredentials. */
import { FEDERATION } from "../../support/failed-updates/aws-gates";
import { describeKills, describeSweep } from "../../support/failed-updates/suite";

describeSweep(FEDERATION);
describeKills(FEDERATION);
