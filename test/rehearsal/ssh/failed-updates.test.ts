/** Lets every write of ordinary changes fail in turn, and kills the engine after each, at both gates of SSH. */
import { CERTIFICATES, KEY_ROTATION } from "../../support/failed-updates/aws-gates";
import { describeKills, describeSamples, describeSweep } from "../../support/failed-updates/suite";

for (const gate of [KEY_ROTATION, CERTIFICATES]) {
    describeSamples(gate);
    describeSweep(gate);
    describeKills(gate);
}
