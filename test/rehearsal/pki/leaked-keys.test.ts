/**
 * Follows the page for a leaked key of the server or a CA. OpenSSL decides whether it still works, with the published
 * CRLs. The engine is simulated and Vault is modelled: vault/platform/leaked-keys.test.ts has the real ones.
 */
import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { assertAccessEnds, type Removal } from "../../support/ended-access/suite";
import { readOutageTokens } from "../../support/pki/outage";
import { shellBlocks } from "../../support/shared/pages";
import { SEED } from "../../support/shared/seed";
import { Calendar, DAY_MS } from "../../support/years/calendar";
import { findRefused, listWorking } from "../../support/years/vault/checks";
import { VaultLife } from "../../support/years/vault/life";
import { FILES, giveVaultTheLists, readLeakCommands } from "../../support/years/vault/manual";
import type { Platform } from "../../support/years/vault/platform";
import { parseOnce } from "../../support/years/vault/server";

const LEAKS = [
    { covers: "The server's key", tier: "server" },
    { covers: "The issuer", tier: "issuer" },
    { covers: "The intermediate", tier: "intermediate" },
    { covers: "The root", tier: "root" },
] as const;

describe("a leaked key of Vault's PKI", function () {
    this.timeout(300_000);
    let calendar: Calendar;
    let platform: Platform;
    beforeEach(async () => {
        calendar = new Calendar(SEED);
        const life = new VaultLife(calendar);
        platform = life.platform;
        await life.start("VaultCluster");
        // The status tells the leaked certificate from its successor by its date.
        await calendar.live(10, () => undefined);
    });
    afterEach(() => {
        calendar.close();
        platform.folder.close();
    });

    /** Confirms an outage of leaves, as the page says. */
    async function up(): Promise<void> {
        let { error } = await platform.tryUp({ withPreview: true });
        if (error?.includes("allowOutage") === true) {
            platform.args.allowOutage = readOutageTokens(error);
            ({ error } = await platform.tryUp());
            platform.args.allowOutage = [];
        }
        assert.equal(error, undefined);
    }

    /** Each command is a step of its own, so that only a failed one is repeated. */
    const toSteps = (script = "") =>
        script
            .replaceAll("\\\n", "")
            .trim()
            .split("\n")
            .map((line) => () => platform.run(line, up));
    const toStep = (action: () => unknown) => () => Promise.resolve(action());

    function listSteps(tier: keyof typeof FILES): Removal["steps"] {
        const renewLeaf = toStep(platform.renewLeaf.bind(platform));
        const installRoots = toStep(platform.installRoots.bind(platform));
        if (tier !== "root") {
            const raise = toStep(() => (platform.args.generations[tier] += 1));
            return [raise, ...toSteps(readLeakCommands(tier)), renewLeaf, () => giveVaultTheLists(platform)];
        }
        const [sign, trustBoth, change, drop] = shellBlocks("docs/operate/pki.md", "A new root");
        return [
            ...[...toSteps(sign), ...toSteps(trustBoth), installRoots],
            ...[...toSteps(change), renewLeaf, ...toSteps(drop), installRoots],
        ];
    }

    for (const { covers, tier } of LEAKS)
        for (const isCutOff of [false, true])
            it(`${covers}${isCutOff ? ", although the CRLs' bucket is unreachable at first" : ""}`, async () => {
                const leaked = parseOnce(platform.folder.read(`${FILES[tier]}.pem`));
                const nodeChain = platform.cluster.tls.certificate;
                // The status gives the day on which a current issuer stops signing.
                const days = [0, ...(tier === "issuer" ? [90] : [])].map((early) =>
                    new Date(Date.parse(leaked.validTo) - early * DAY_MS).toISOString().slice(0, 10),
                );
                const signsIn = () =>
                    listWorking(platform).some(({ pem }) =>
                        parseOnce(pem).publicKey.equals(leaked.publicKey),
                    ) ||
                    (tier !== "issuer" && platform.cluster.findRole(nodeChain) !== undefined);
                await assertAccessEnds({
                    covers,
                    holder: {
                        signsIn: () => Promise.resolve(signsIn()),
                        // Until it has the CRLs, Vault admits a revoked key as a node. The state cannot know that.
                        listed: new RegExp(`(${days.join("|")}) [^.]*${tier}|not checked [^.]*CRL`),
                    },
                    steps: listSteps(tier),
                    carryOn: up,
                    readStatus: () => Promise.resolve(platform.stack.status().details),
                    ...(isCutOff && {
                        outage: {
                            begin: toStep(() => (platform.unreachableType = /:BucketObjectv2$/)),
                            end: toStep(() => (platform.unreachableType = undefined)),
                        },
                    }),
                });
                assert.deepEqual(findRefused(platform), {});
            });
});
