/**
 * One failing grant and one kill at a gate of each kind of service. The rehearsal lets every write of every gate fail,
 * in every way of running an update, and kills the engine after each.
 */
import { FEDERATION, HSM } from "../../support/failed-updates/aws-gates";
import { OUTSCALE } from "../../support/failed-updates/outscale-gate";
import { describeSamples } from "../../support/failed-updates/suite";
import { ADMINISTRATION, SIGN_IN } from "../../support/failed-updates/vault-gates";

for (const gate of [FEDERATION, HSM, SIGN_IN, ADMINISTRATION, OUTSCALE]) describeSamples(gate);
