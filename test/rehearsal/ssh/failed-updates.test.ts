/** Lets every write of ordinary changes fail in turn, at both gates of SSH. */
import { CERTIFICATES, KEY_ROTATION } from "../../support/failed-updates/aws-gates";
import { describeSweep } from "../../support/failed-updates/suite";

for (const gate of [KEY_ROTATION, CERTIFICATES]) describeSweep(gate);
