/** `npm run quickstart vault`, run once. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { assertTidy, runQuickstart } from "../../support/shared/quickstart";
import { foundOrSkip } from "../../support/shared/skip";

describe("the quickstart of Vault", function () {
    this.timeout(OPENING);

    it("shows a certificate below an offline root, and a name that is refused", async function () {
        foundOrSkip(this, await findOpenBao());
        await requireProviders(this, "vault");
        const run = await runQuickstart(["vault"]);
        assertTidy(run);
        assert.match(run.printed, /shop\.internal\.example\.org\n.*Issuer\n.*Intermediate\n.*Root CA\n/);
        assert.match(run.printed, /shop\.example\.com not\s+allowed/);
    });
});
