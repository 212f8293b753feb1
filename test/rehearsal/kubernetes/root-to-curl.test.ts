/** The Gateway's quickstart: from an offline root, through OpenBao, Helm, cert-manager and Traefik, to `curl`. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { silentProgress } from "../../../tools/progress";
import { findPulumi } from "../../../tools/pulumi/cli";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import {
    CERTIFICATE,
    deployGateway,
    HOST,
    PROGRAM,
    type GatewayDeployment,
} from "../../../tools/quickstart/gateway/deployment";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { pollUntil } from "../../../tools/services/shared/poll";
import { issued, requestRenewal } from "../../support/kubernetes/cert-manager";
import { curl, curlUntilServed, type CurlResult } from "../../support/kubernetes/curl";
import { BUILDING } from "../../support/kubernetes/kubernetes";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";

describe("from an offline root to curl", function () {
    this.timeout(300_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-curl-"));
    const stops: (() => Promise<void> | void)[] = [];
    let deployment: GatewayDeployment;
    let url: string;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        deployment = await deployGateway({
            directory,
            scratch: join(directory, "servers"),
            program: PROGRAM,
            parts: { vault: true, helm: true, traefik: true, curl: true },
            cli: await findPulumi(),
            progress: { ...silentProgress, note: console.log },
            print: console.log,
            skip: () => this.skip(),
            onStart: (stop) => void stops.unshift(stop),
        });
        url = `http://${HOST}:${deployment.ports.http}/cart?item=7`;
    });

    after(async () => {
        for (const stop of stops) await stop();
        rmSync(directory, { recursive: true, force: true });
    });

    it("follows the redirect with only the root, and shows Vault's issuer", async () => {
        const { location, body, log } = await curlUntilServed(url, deployment);
        assert.equal(location, `https://${HOST}:${deployment.ports.https}/cart?item=7`);
        assert.equal(body, "shop /cart?item=7");
        assert.match(log, /^\* +issuer: .*CN=Example Vault Issuer/m);
    });

    it("fails with another root", async () => {
        const root = createOpensslAuthority(join(directory, "other")).certificate;
        const { ok, log } = await curl(url, { root });
        assert.equal(ok, false);
        assert.match(log, /unable to get local issuer certificate|self.signed certificate/);
    });

    it("answers every request across a renewal", async () => {
        const { client } = deployment.kubernetes;
        const readSerial = async () => (await issued(client, CERTIFICATE)).certificate.serialNumber;
        const oldSerial = await readSerial();
        const results: CurlResult[] = [await curl(url, deployment)];
        const listSerials = () => results.flatMap(({ certificate }) => certificate?.serialNumber ?? []);
        const request = async (): Promise<boolean> => {
            results.push(await curl(url, deployment));
            return listSerials().filter((serial) => serial !== oldSerial).length >= 10;
        };
        const keepRequesting = () => pollUntil("a new certificate is served", 120_000, request, 0);
        // Two clients, so that one has a request under way while the other starts.
        await Promise.all([keepRequesting(), keepRequesting(), requestRenewal(client, CERTIFICATE)]);
        assert.deepEqual(
            results.filter(({ ok, body }) => !ok || body !== "shop /cart?item=7"),
            [],
        );
        assert.deepEqual([...new Set(listSerials())], [oldSerial, await readSerial()]);
    });

    it("runs cert-manager as the release's service account, and no call of it is forbidden", async () => {
        const { kubernetes, manager } = deployment;
        const renewal = { apiVersion: "cert-manager.io/v1", kind: "CertificateRequest", name: "shop-tls-2" };
        const { username } = asProperties((await kubernetes.client.read(renewal))?.spec);
        assert.equal(username, "system:serviceaccount:cert-manager:cert-manager");
        assert.doesNotMatch(manager.log(), /is forbidden/);
    });

    it("has nothing to change after the renewal", async () => {
        assert.deepEqual(changesOf(await deployment.stack.up({ outputs: false })), {});
    });
});
