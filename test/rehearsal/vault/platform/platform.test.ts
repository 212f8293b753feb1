/**
 * The Vault example lives through the manual on OpenBao: deployed by the real providers, with nodes, balancer, firewall and
 * jobs built from what it declares.
 */
import assert from "node:assert/strict";
import { describe, it, type Context } from "mocha";
import {
    findOpenBao,
    PREVIOUS_OPENBAO_VERSION,
    NEWEST_OPENBAO_VERSION,
} from "../../../../tools/services/vault/programs";
import { findSealPlugin } from "../../../../tools/services/vault/seal-plugin";
import { foundOrSkip } from "../../../support/shared/skip";
import { issueCertificate } from "../../../support/vault/rehearsal/deploying";
import { runJob } from "../../../support/vault/rehearsal/manual";
import {
    changeClients,
    checkAuditLog,
    destroyByMistake,
    interruptLeader,
    renewIntermediate,
    scrapeMetrics,
    upgrade,
} from "../../../support/vault/rehearsal/operating";
import type { Platform } from "../../../support/vault/rehearsal/platform";
import {
    rebuildFromSnapshot,
    recoverFromTheft,
    recoverLostState,
    recoverQuorum,
} from "../../../support/vault/rehearsal/recovering";
import {
    copySnapshots,
    moveToSecondRegion,
    retireFirstStack,
    takeOverSecondRegion,
} from "../../../support/vault/rehearsal/second-region";
import { deployExample, type Scene } from "../../../support/vault/rehearsal/suite";

/** The upgrade goes from 2.6 to 2.7 if PORTCULLIS_SEAL_PLUGIN names the real seal plugin, which is in no registry. */
async function findReleases(hook: Context): Promise<Scene["servers"]> {
    const current = foundOrSkip(hook, await findOpenBao());
    if (process.env.PORTCULLIS_SEAL_PLUGIN === undefined) {
        console.log("    Without PORTCULLIS_SEAL_PLUGIN, the upgrade stays within OpenBao 2.6.");
        return [foundOrSkip(hook, await findOpenBao(PREVIOUS_OPENBAO_VERSION)), current];
    }
    const sealPlugin = foundOrSkip(hook, await findSealPlugin());
    return [current, { ...foundOrSkip(hook, await findOpenBao(NEWEST_OPENBAO_VERSION)), sealPlugin }];
}

describe("the Vault platform on OpenBao", function () {
    const scene = deployExample(this, findReleases);
    /** The paths of the writes that were acknowledged while nodes were replaced. */
    const written: string[] = [];
    let second: Platform;

    it("has cert-manager issue a certificate below the offline root", async () => {
        await issueCertificate(scene.platform);
    });

    it("saves twenty snapshots in a row", async () => {
        for (let count = 0; count < 20; count++)
            assert.match(await runJob(scene.platform, "save"), /^{"saved":/);
    });

    it("prunes", async () => {
        assert.match(await runJob(scene.platform, "prune"), /"kept":20/);
    });

    it("passes the drill", async () => {
        await runJob(scene.platform, "drill");
    });

    it("serves metrics to a scraper", () => scrapeMetrics(scene.platform));

    it("refuses the changes of `clients` after which the firewall stops the office", () =>
        changeClients(scene.platform));

    it("loses no write to a spot notice for the active node", async () => {
        written.push(...(await interruptLeader(scene.platform)));
    });

    it("renews the intermediate, and cert-manager issues with the new one", () =>
        renewIntermediate(scene.platform));

    it("upgrades to a new `binary`, after a snapshot", async () => {
        written.push(...(await upgrade(scene.platform, scene.servers[1] ?? scene.servers[0])));
    });

    it("has every acknowledged write in the audit log, after all nodes were replaced", () =>
        checkAuditLog(scene.platform, written));

    it("comes back after a mistaken `destroy`", () => destroyByMistake(scene.platform));

    it("is recovered with the shares after a theft, and the thief's token fails", () =>
        recoverFromTheft(scene.platform));

    it("loses nothing with its quorum", () => recoverQuorum(scene.platform));

    it("is rebuilt from its last snapshot", () => rebuildFromSnapshot(scene.platform));

    it("is taken over after a lost state, and keeps its nodes", () => recoverLostState(scene.platform));

    it("copies its snapshots to a second region", () => copySnapshots(scene.platform));

    it("is rebuilt there by a second stack, while the first region is switched off", async function () {
        second = await moveToSecondRegion(this, scene.platform, scene.servers[1] ?? scene.servers[0]);
    });

    it("is taken over by that stack, and issues certificates and saves snapshots there", () =>
        takeOverSecondRegion(second));

    it("unseals a new node, reads the copy and publishes the lists after the first stack is retired", () =>
        retireFirstStack(second));
});
