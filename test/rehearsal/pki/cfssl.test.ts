/** Authorities that cfssl has made are accepted here, and by OpenSSL and Go. */
import { describe, it } from "mocha";
import { fetchDebianPackages, findPackagedFile } from "../../../tools/services/shared/debian";
import { BUILDING_VERIFIERS } from "../../oracles/pki/verifiers";
import { signWithCfssl } from "../../support/pki/company-authorities";
import type { Operator } from "../../support/pki/signing";
import { foundOrSkip } from "../../support/shared/skip";
import { useCompanyVerdicts } from "../../support/pki/company-verdicts";

describe("a company's authorities", function () {
    this.timeout(BUILDING_VERIFIERS);
    let operator: Operator;
    const { assertVerdict } = useCompanyVerdicts((opened) => (operator = opened));

    it("are accepted from cfssl", async function () {
        const { folders } = foundOrSkip(this, await fetchDebianPackages(["golang-cfssl"]));
        await assertVerdict(signWithCfssl(operator, findPackagedFile(folders, "bin/cfssl") ?? "cfssl"), true);
    });
});
