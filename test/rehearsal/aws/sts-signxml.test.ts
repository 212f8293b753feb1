/** The emulated STS with SAML responses that another program has signed. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { findPythonTool } from "../../../tools/services/shared/python";
import { signAssertions } from "../../oracles/aws/saml-sign";
import { foundOrSkip } from "../../support/shared/skip";
import { assume, PROVIDER, ROLE, startFederation, type Federation } from "../../support/aws/sts";

describe("the emulated STS and signxml", function () {
    // The first run on a machine installs signxml.
    this.timeout(600_000);
    let federation: Federation;
    before(async () => {
        federation = await startFederation();
    });
    after(() => federation.sts.stop());

    it("takes responses that signxml has signed, but none by SHA-1", async function () {
        const { python } = foundOrSkip(this, await findPythonTool("signxml"));
        const { sts, idp } = federation;
        const text = idp.draft({ roles: [`${ROLE},${PROVIDER}`] });
        const forms = [
            { signature: "RSA_SHA256", digest: "SHA256", outcome: "ok" },
            { signature: "RSA_SHA512", digest: "SHA512", outcome: "ok" },
            { signature: "RSA_SHA1", digest: "SHA256", outcome: "InvalidIdentityToken" },
            { signature: "RSA_SHA256", digest: "SHA1", outcome: "InvalidIdentityToken" },
        ];
        const responses = await signAssertions(
            python,
            forms.map((form) => ({ ...form, text, key: idp.privateKey, certificate: idp.certificate })),
        );
        const outcomes = await Promise.all(responses.map(async (each) => (await assume(sts, each)).outcome));
        assert.deepEqual(
            outcomes,
            forms.map(({ outcome }) => outcome),
        );
    });
});
