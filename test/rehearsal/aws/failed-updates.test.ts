/** Lets every write of ordinary changes fail in turn, at FederatedCredentials. */
import { FEDERATION } from "../../support/shared/failed-updates/aws-gates";
import { describeSweep } from "../../support/shared/failed-updates/suite";

describeSweep(FEDERATION);
