/** Lets every write of ordinary changes fail in turn, at AccountMfa. */
import { OUTSCALE } from "../../../support/failed-updates/outscale-gate";
import { describeSweep } from "../../../support/failed-updates/suite";

describeSweep(OUTSCALE);
