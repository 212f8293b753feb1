/**
 * One failing grant and one kill at each gate but QuorumPolicy, whose updates remove nobody. The rehearsal lets every
 * write of more changes fail, in every way of running an update, and kills the engine after each.
 */
import { CERTIFICATES, CLUSTER, FEDERATION, HSM, KEY_ROTATION } from "../../support/failed-updates/aws-gates";
import { OUTSCALE } from "../../support/failed-updates/outscale-gate";
import { describeSamples } from "../../support/failed-updates/suite";
import { ADMINISTRATION, ISSUER, SIGN_IN } from "../../support/failed-updates/vault-gates";

const ON_AWS = [FEDERATION, HSM, CLUSTER, KEY_ROTATION, CERTIFICATES];
for (const gate of [...ON_AWS, SIGN_IN, ISSUER, ADMINISTRATION, OUTSCALE]) describeSamples(gate);
