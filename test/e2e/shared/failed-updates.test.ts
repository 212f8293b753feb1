/**
 * One failing grant and one kill at gates of AWS and Vault; OUTSCALE has tests of its own. The rehearsal lets every
 * write of every gate fail, in every way of running an update, and kills the engine after each.
 */
import { FEDERATION } from "../../support/failed-updates/aws-gates";
import { describeSamples } from "../../support/failed-updates/suite";
import { ADMINISTRATION, SIGN_IN } from "../../support/failed-updates/vault-gates";

for (const gate of [FEDERATION, SIGN_IN, ADMINISTRATION]) describeSamples(gate);
