/** Lets every write of ordinary changes fail in turn, at AccountMfa. */
import { OUTSCALE } from "../../../support/shared/failed-updates/outscale-gate";
import { describeSweep } from "../../../support/shared/failed-updates/suite";

describeSweep(OUTSCALE);
