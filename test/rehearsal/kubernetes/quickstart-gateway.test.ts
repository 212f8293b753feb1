/** `npm run quickstart gateway`: with the real Kubernetes provider, and on machines that lack programs. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { findKubernetesProvider } from "../../../tools/pulumi/plugins/programs";
import { findCertManager } from "../../../tools/services/kubernetes/cert-manager";
import { findHelm } from "../../../tools/services/kubernetes/helm";
import { findKubernetes } from "../../../tools/services/kubernetes/kubernetes";
import { findTraefik } from "../../../tools/services/kubernetes/traefik";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { BUILDING } from "../../support/kubernetes/kubernetes";
import { OPENING } from "../../support/shared/deployment";
import { assertTidy, runQuickstart } from "../../support/shared/quickstart";
import { foundOrSkip } from "../../support/shared/skip";

const CACHE = join(".cache", "portcullis");
const prependToPath = (folder: string): string => [folder, process.env.PATH].join(delimiter);

describe("the quickstart of Gateways", function () {
    this.timeout(OPENING + BUILDING);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-homes-"));

    before(async function () {
        for (const find of [findKubernetes, findCertManager, findTraefik, findHelm, findOpenBao])
            foundOrSkip(this, await find());
        await findPulumi();
    });

    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    /** Runs it with a cache that lacks these entries, and with installers that fail. */
    function runWithout(entries: RegExp) {
        const home = mkdtempSync(join(directory, "home-"));
        mkdirSync(join(home, CACHE), { recursive: true });
        for (const entry of readdirSync(join(homedir(), CACHE)).filter((name) => !entries.test(name)))
            symlinkSync(join(homedir(), CACHE, entry), join(home, CACHE, entry));
        for (const installer of ["micromamba", "python3", "go"])
            writeFileSync(join(home, installer), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
        return runQuickstart(["gateway"], { environment: { HOME: home, PATH: prependToPath(home) } });
    }

    it("refuses a second certificate for one secret, ends with curl, and can be destroyed", async function () {
        const found = await findKubernetesProvider();
        const provider = foundOrSkip(this, "why" in found ? { missing: found.why } : found);
        const environment = { PATH: prependToPath(dirname(provider.path)) };
        const meanwhile = async (): Promise<void> => {
            const { code, printed } = await runQuickstart(["gateway", "destroy"], { environment });
            assert.equal(code, 0, printed);
        };
        const run = await runQuickstart(["gateway", "--keep"], { environment, meanwhile });
        assertTidy(run, 130);
        assert.doesNotMatch(run.printed, /stand-in|is missing|Unhandled|^ +at /m);
        assert.match(
            run.printed,
            /GatewayTls\s+"(shop|blog)"\s+also\s+declares\s+the\s+Certificate\s+"shop-tls"/,
        );
        assert.match(run.printed, / 301 [^]*issuer: .*CN=Example Vault Issuer[^]*shop \/cart\n\nDone in/);
    });

    it("ends with Vault's certificate without Helm and Traefik", async () => {
        const run = await runWithout(/^(traefik|kubernetes-helm)-/);
        assertTidy(run);
        assert.match(run.printed, /Helm is missing: [^]*Traefik is missing: /);
        assert.match(run.printed, /^ {2}for +shop\.internal\.example\.org$/m);
        assert.match(run.printed, /^ {2}issued by +Example Vault Issuer$/m);
    });

    it("names what is missing if there can be no cluster, and a quickstart that needs none", async () => {
        const run = await runWithout(/^cert-manager-/);
        assertTidy(run, 1);
        assert.match(run.printed, /needs cert-manager: [^]*Go[^]*npm run quickstart vault/);
    });

    it("serves a certificate of another CA without OpenBao", async () => {
        const run = await runWithout(/^openbao-/);
        // The installer's error has a path, which is not wrapped.
        assertTidy({ ...run, printed: run.printed.replace(/\S+\/openbao-\S+/, "") });
        assert.match(run.printed, /OpenBao is missing: [^]*issuer: CN=Company CA[^]*shop \/cart\n/);
    });
});
