/** Lets every write of ordinary changes fail in turn, and kills the engine after each, at Vault's gates. */
import { CLUSTER } from "../../../support/failed-updates/aws-gates";
import { ADMINISTRATION, ISSUER, SIGN_IN } from "../../../support/failed-updates/vault-gates";
import { describeKills, describeSamples, describeSweep } from "../../../support/failed-updates/suite";

for (const gate of [CLUSTER, SIGN_IN, ISSUER, ADMINISTRATION]) {
    describeSweep(gate);
    describeKills(gate);
}
for (const gate of [CLUSTER, ISSUER]) describeSamples(gate);
