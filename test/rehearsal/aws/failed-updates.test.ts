/** Lets every write of ordinary changes fail in turn, at FederatedCredentials. */
import { FEDERATION } from "../../support/failed-updates/aws-gates";
import { describeSweep } from "../../support/failed-updates/suite";

describeSweep(FEDERATION);
