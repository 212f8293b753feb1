/** Follows docs/start/try-vault.md from `pulumi up` to `destroy` on the real providers, with a node and a balancer built from what it declares. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { BUILDING } from "../../support/kubernetes/kubernetes";
import { assertHidden, linesOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { copyExample } from "../../support/vault/rehearsal/deploying";
import { openGround, type Ground } from "../../support/vault/rehearsal/ground";
import { block, MINUTES } from "../../support/vault/rehearsal/manual";
import { assertShown } from "../../support/shared/pages";

const CERTIFICATE = "-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----";
const KEY = ".vault/dev/dev-vault/administrator-key.pem";

describe("the development example on OpenBao", function () {
    this.timeout(20 * MINUTES);
    this.bail(true);
    let ground: Ground;

    before(async function () {
        this.timeout(BUILDING);
        const server = foundOrSkip(this, await findOpenBao());
        ground = await openGround(this, server, "tls");
        await copyExample(ground, "try-vault", server);
    });
    afterEach(() => {
        ground.cloud.assertNoFaults();
    });
    // It is unset if the suite was skipped.
    after(() => (ground as Ground | undefined)?.close());

    it("issues a certificate below its root after one `pulumi up`", async () => {
        const { workstation, region } = ground;
        const follow = (heading: string) => workstation.run(block("start/try-vault", heading));
        assertShown(await follow("3. Deploy"), "try-vault", "3. Deploy");
        assertShown(await follow("4. Sign in"), "try-vault", "4. Sign in");
        const printed = await follow("5. Get a certificate");
        assertShown(printed, "try-vault", "5. Get a certificate");
        assert.equal(region.group.running.length, 1);
        const [, leaf = ""] = new RegExp(`^certificate +(${CERTIFICATE})`, "m").exec(printed) ?? [];
        workstation.write("leaf.pem", leaf);
        workstation.write("chain.pem", printed.match(new RegExp(CERTIFICATE, "g"))?.join("\n") ?? "");
        await workstation.run(
            'openssl verify -x509_strict -purpose sslserver -verify_hostname shop.apps.example.org -CAfile "$VAULT_CACERT" -untrusted chain.pem leaf.pem',
        );
    });

    it("then shows no change", async () => {
        await ground.workstation.run("pulumi preview --expect-no-changes");
    });

    it("keeps the administrator's key from other users, from Git, and out of the output and the plain state", async () => {
        const { workstation } = ground;
        assert.equal(statSync(join(workstation.project, KEY)).mode & 0o777, 0o600);
        await workstation.run(`git init && git check-ignore ${KEY}`);
        assertHidden(linesOf(workstation.read(KEY)), [
            ["the output", workstation.printed],
            ["the state", await workstation.run("pulumi stack export")],
        ]);
    });

    it("issues for one more domain after an update from a fresh clone", async () => {
        const { workstation } = ground;
        workstation.edit("index.ts", '"apps.example.org"', '"apps.example.org", "more.example.org"');
        assert.match(
            await workstation.run("rm -r .vault && pulumi up --skip-preview"),
            /~ 2 updated\s+\d+ unchanged/,
        );
        await workstation.run(
            "bao write pki_private_issuer/issue/server common_name=shop.more.example.org key_type=ec",
        );
    });

    it("is gone after `pulumi destroy`", async () => {
        const { workstation, region } = ground;
        await workstation.run("pulumi destroy --skip-preview");
        assert.equal(region.group.running.length, 0);
        assert.doesNotMatch(await workstation.run("pulumi stack export"), /urn:pulumi/);
    });
});
