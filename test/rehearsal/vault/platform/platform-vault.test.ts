/** The steps of the rehearsal that differ with HashiCorp's Vault: deployment, snapshot, drill, metrics and recovery. */
import { describe, it } from "mocha";
import { findVault } from "../../../../tools/services/vault/programs";
import { foundOrSkip } from "../../../support/shared/skip";
import { EDITS } from "../../../support/vault/rehearsal/edits";
import { runJob } from "../../../support/vault/rehearsal/manual";
import { scrapeMetrics } from "../../../support/vault/rehearsal/operating";
import { recoverFromTheft, recoverQuorum } from "../../../support/vault/rehearsal/recovering";
import { deployExample } from "../../../support/vault/rehearsal/suite";
import { assertShown } from "../../../support/shared/pages";

describe("the Vault platform on Vault 2.0", function () {
    const scene = deployExample(
        this,
        async (hook) => [foundOrSkip(hook, await findVault())],
        ({ workstation }) => {
            workstation.edit("index.ts", ...EDITS.useHashiCorpVault);
        },
    );

    it("saves a snapshot that passes the drill", async () => {
        let logs = "";
        for (const job of ["save", "drill", "prune"] as const) logs += await runJob(scene.platform, job);
        assertShown(logs, "snapshot-jobs", "Run each job once");
    });

    it("serves metrics to a scraper", () => scrapeMetrics(scene.platform));

    it("is recovered with the shares after a theft, and the thief's token fails", () =>
        recoverFromTheft(scene.platform, "vault"));

    it("loses nothing with its quorum", () => recoverQuorum(scene.platform));
});
