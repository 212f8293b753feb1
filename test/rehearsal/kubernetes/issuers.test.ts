/** CertIssuers through ordinary changes, with the real provider, cert-manager and Pebble. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes";
import { after, before, describe, it } from "mocha";
import type { LetsEncryptArgs } from "../../../components/kubernetes/cert-issuers/args";
import { CertIssuers } from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import type { RunningCertManager } from "../../../tools/services/kubernetes/cert-manager";
import { findPebble, startPebble, type RunningPebble } from "../../../tools/services/kubernetes/pebble";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { openCertManager } from "../../support/kubernetes/cert-manager";
import { certificateDefinitions } from "../../support/kubernetes/crds";
import { ACME, IRSA, VAULT } from "../../support/kubernetes/issuer-arguments";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

const WORK_DIR = resolve(__dirname, "..", "..", "..");

interface Changes {
    readonly name?: string;
    readonly vaultIssuer?: string;
    readonly readyTimeout?: string;
    readonly letsEncrypt?: Partial<LetsEncryptArgs>;
}

describe("CertIssuers, with the real provider", function () {
    this.timeout(300_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-issuers-"));
    let cluster: KubernetesGround | undefined;
    let manager: RunningCertManager | undefined;
    let pebble: RunningPebble | undefined;
    let caBundle: string;
    let stack: EngineStack;

    const declare = ({ name = "certs", vaultIssuer = "vault", readyTimeout, letsEncrypt }: Changes = {}) => ({
        program: (): Promise<void> => {
            const provider = new Provider("cluster", { kubeconfig: cluster?.kubeconfig });
            const auth = { kubernetes: { role: "cert-manager", serviceAccount: "vault-issuer" } };
            new CertIssuers(
                name,
                {
                    certManager: { existingVersion: "v1.21.3" },
                    letsEncrypt: {
                        ...ACME,
                        zones: [...ACME.zones],
                        identity: IRSA,
                        environments: ["production"],
                        servers: { production: pebble?.directoryUrl },
                        caBundle,
                        ...letsEncrypt,
                    },
                    // Its Secret never comes, so cert-manager does not connect, and nothing waits for it.
                    vault: { [vaultIssuer]: { ...VAULT, address: "https://127.0.0.1:8200", auth } },
                    readyTimeout,
                },
                { provider, aliases: [{ name: "certs" }] },
            );
            return Promise.resolve();
        },
    });

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        const definitions = [await certificateDefinitions()];
        cluster = await openKubernetes(this, join(directory, "kubernetes"), definitions, ["cert-manager"]);
        manager = await openCertManager(this, cluster, join(directory, "cert-manager"));
        const authority = createOpensslAuthority(join(directory, "tls"));
        caBundle = authority.certificatePem;
        const program = foundOrSkip(this, await findPebble(), "no Pebble: ");
        pebble = await startPebble(program, { ...authority.server(), directory, authority: caBundle });
        const cli = await findPulumi();
        const plugins = await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR, realKubernetes: true });
        const place = { directory: join(directory, "stack"), workDir: WORK_DIR };
        stack = await openStack({ project: "issuers", stack: "test", ...declare(), ...place, cli, plugins });
    });

    after(async () => {
        await manager?.end();
        await pebble?.end();
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("fails while an issuer does not get ready, also after a refresh", async () => {
        const other = createOpensslAuthority(join(directory, "other")).certificatePem;
        const broken = declare({ readyTimeout: "3s", letsEncrypt: { caBundle: other } });
        let output = "";
        await assert.rejects(stack.up({ ...broken, onOutput: (text) => (output += text) }));
        assert.match(output, /Waiting up to 3s until the ClusterIssuer "letsencrypt-production" is ready/);
        await stack.refresh();
        const { message } = await failureOf(stack.up({ ...broken, refresh: true }));
        assert.match(message, /kubectl describe clusterissuer letsencrypt-production/);
    });

    it("succeeds once it is corrected, and then changes nothing and waits for nothing", async () => {
        await stack.preview();
        await stack.up({ refresh: true });
        const again = await stack.up({ refresh: true });
        assert.deepEqual(changesOf(await stack.preview()), {});
        assert.doesNotMatch(again.stdout, /Waiting up to/);
    });

    it("keeps the service account and its permissions when a Vault issuer is renamed", async () => {
        assert.deepEqual(changesOf(await stack.up(declare({ vaultIssuer: "prod" }))), {
            create: 1,
            delete: 1,
        });
        const binding = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding" };
        const found = await cluster?.client.read({
            ...binding,
            namespace: "cert-manager",
            name: "vault-issuer-tokens",
        });
        assert.notEqual(found, undefined);
    });

    it("refuses a new name that would change whom the role trusts, and its remedy changes nothing", async () => {
        const renamed = { name: "issuers", vaultIssuer: "prod" };
        const { message } = await failureOf(stack.preview(declare(renamed)));
        const [, serviceAccount] = /letsEncrypt\.serviceAccount: .*argument to "(.*?)"/.exec(message) ?? [];
        assert.equal(serviceAccount, "certs-route53");
        assert.deepEqual(
            changesOf(await stack.up(declare({ ...renamed, letsEncrypt: { serviceAccount } }))),
            {},
        );
    });
});
