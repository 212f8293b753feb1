/** How a ProductionVault of an earlier release gets today's launch template, also while no node answers. */
import assert from "node:assert/strict";
import { createReadStream, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "mocha";
import { readDeclaredSettings } from "../../../../cli/vault/snapshot/rebuild/observe-group";
import { checkArchive } from "../../../../provider/vault/snapshot/archive/archive";
import * as current from "../../../../sdk/vault";
import { startAwsMock } from "../../../../tools/services/aws/mock";
import { NETWORK } from "../../../../tools/services/aws/mock/network";
import { createAwsApi } from "../../../../provider/aws/api/calls";
import { findMoto } from "../../../../tools/services/aws/moto";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { awsStacks } from "../../../support/aws/aws-stacks";
import { certified, makeTiers } from "../../../support/pki/tiers";
import { withEnvironment } from "../../../support/shared/environment";
import { shellBlocks } from "../../../support/shared/pages";
import { requireProviders } from "../../../support/shared/providers";
import { installRelease } from "../../../support/shared/releases/released-package";
import { failureOf, toldBy } from "../../../support/shared/secrets";
import { foundOrSkip } from "../../../support/shared/skip";
import { LateNode } from "../../../support/vault/cluster/late-node";
import { carryOutRefreshes } from "../../../support/vault/cluster/mock-refreshes";
import {
    createAdministrator,
    HOLDER_FILES,
    PRODUCTION_ARGS,
    writeFiles,
} from "../../../support/vault/production-files";
import { outputOf } from "../../../support/vault/vault-pki-program";

describe("a ProductionVault of an earlier release", function () {
    this.timeout(1_800_000);
    const open = awsStacks();
    const closers: (() => unknown)[] = [];
    after(async () => {
        for (const close of closers.reverse()) await close();
    });

    async function deployRelease(test: Mocha.Context, version: string) {
        const providers = ["aws", "tls", "vault"] as const;
        await requireProviders(test, ...providers);
        const directory = mkdtempSync(join(tmpdir(), "portcullis-down-"));
        closers.push(() => {
            rmSync(directory, { recursive: true, force: true });
        });
        const release = foundOrSkip(test, await installRelease(version, join(directory, "release")));
        const node = await LateNode.reserve(
            foundOrSkip(test, await findOpenBao()),
            join(directory, "node"),
            'cluster_name = "main"',
        );
        const awsMock = await startAwsMock(foundOrSkip(test, await findMoto()));
        closers.push(
            () => awsMock.end(),
            () => node.end(),
        );
        const refreshes = carryOutRefreshes(awsMock);
        const aws = createAwsApi(REGION, {
            endpoints: { ec2: awsMock.url, autoscaling: awsMock.url },
            credentials: { accessKeyId: "test", secretAccessKey: "test" },
        });
        const readLimit = async () => (await readDeclaredSettings(aws, "main")).readTimeoutMs;
        const folder = join(directory, "files");
        mkdirSync(folder);
        const [ada, ben] = [await createAdministrator("ada"), await createAdministrator("ben")];
        writeFiles(folder, { ...HOLDER_FILES, "ada.pem": ada.certificatePem, "ben.pem": ben.certificatePem });
        writeFiles(directory, { "key.pem": ada.privateKeyPem });
        const environment = {
            CI: "false",
            VAULT_CLIENT_CERT: join(folder, "ada.pem"),
            VAULT_CLIENT_KEY: join(directory, "key.pem"),
        };
        const { root, intermediate } = await makeTiers();
        const declare = ({ ProductionVault }: typeof current, upgrades = {}) => {
            const { requests, issuerRequest } = new ProductionVault("main", {
                ...PRODUCTION_ARGS,
                folder,
                authority: {
                    intermediate: { request: intermediate.request, permittedDnsDomains: ["example.org"] },
                },
                address: node.address,
                subnetIds: NETWORK.subnets.map(({ id }) => id),
                cluster: { ...PRODUCTION_ARGS.cluster, image: { id: awsMock.imageId }, upgrades },
            });
            return Promise.resolve({ server: requests.server, issuerRequest });
        };

        const options = { awsMock, providers, environment };
        const old = await open(
            () => {
                node.watchProgram();
                return declare(release.load("vault") as typeof current);
            },
            { ...options, workDir: release.workDir },
        );
        const request = outputOf((await old.up()).outputs, "server");
        writeFiles(folder, {
            "root-ca.pem": root.pem,
            "intermediate-ca.pem": intermediate.pem,
            "vault.pem": await certified("server", request, intermediate),
        });
        const issuerRequest = outputOf((await old.up()).outputs, "issuerRequest");
        writeFiles(folder, { "issuer.pem": await certified("issuer", issuerRequest, intermediate) });
        await old.up();
        let state = await old.exportState();
        /** Takes the stack over with today's package. */
        const openToday = async (upgrades = {}, variables = {}) => {
            const stack = await open(() => declare(current, upgrades), {
                ...options,
                environment: { ...environment, ...variables },
            });
            await stack.importState(state);
            const up = (...more: Parameters<typeof stack.up>) =>
                stack.up(...more).finally(async () => (state = await stack.exportState()));
            return { stack, up };
        };
        return { directory, folder, node, refreshes, readLimit, openToday };
    }

    it("is saved before its nodes are replaced, with no option set", async function () {
        const { folder, refreshes, openToday } = await deployRelease(this, "0.6.0");
        const pipeline = await openToday({}, { CI: "true" });
        assert.match(toldBy(await failureOf(pipeline.up())), /set `cluster\.upgrades\.snapshotFolder`/);
        assert.equal(refreshes.count(), 0);
        await (await openToday()).up({ refresh: true });
        assert.equal(refreshes.count(), 1);
        const [, file = "", ...others] = readdirSync(join(folder, "snapshots")).sort();
        assert.deepEqual(others, []);
        await checkArchive(createReadStream(join(folder, "snapshots", file)));
    });

    it("keeps its nodes while it is down, until the snapshot is skipped", async function () {
        const { node, refreshes, openToday } = await deployRelease(this, "0.6.0");
        await node.end();
        assert.match(toldBy(await failureOf((await openToday()).up())), /PORTCULLIS_SKIP_SNAPSHOT=main\b/);
        assert.equal(refreshes.count(), 0);
        // The failed update demands a refresh, which needs Vault.
        const { up } = await openToday({}, { PORTCULLIS_SKIP_SNAPSHOT: "main" });
        await withEnvironment({ PORTCULLIS_WITHOUT_STATE: "1" }, () => up());
        assert.equal(refreshes.count(), 1);
    });

    it("gets a launch template that takes slow uploads while it is down, and keeps its instances", async function () {
        const { directory, node, refreshes, readLimit, openToday } = await deployRelease(this, "0.5.0");
        assert.equal(await readLimit(), 30_000);
        const instances = await refreshes.instances();
        await node.end();

        const commands = shellBlocks("docs/reference/topics/earlier-upgrades.md", "A slow link");
        const [, target] = /--target '(.+)'/.exec(commands.join()) ?? [];
        assert.ok(target);
        const { stack } = await openToday({ rolling: false, snapshotFolder: directory });
        await stack.preview({ target: [target] });
        await stack.up({ target: [target] });
        assert.equal(await readLimit(), 90 * 60_000);
        assert.deepEqual([refreshes.count(), await refreshes.instances()], [0, instances]);
    });
});
