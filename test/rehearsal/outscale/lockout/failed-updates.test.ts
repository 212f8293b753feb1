/** Lets every write of ordinary changes fail in turn, and kills the engine after each, at AccountMfa. */
import { OUTSCALE } from "../../../support/failed-updates/outscale-gate";
import { describeKills, describeSweep } from "../../../support/failed-updates/suite";

describeSweep(OUTSCALE);
describeKills(OUTSCALE);
