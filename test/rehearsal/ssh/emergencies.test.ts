/** Follows the emergency pages for the example of a rotated key, with the real engine, AWS CLI and sshd. */
import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { startSecretsManager, type RunningSecretsManager } from "../../../tools/services/aws/secrets-manager";
import { findSimulator } from "../../oracles/aws/iam-simulate";
import { putAwsCli } from "../../support/aws/aws-cli";
import { Lambda } from "../../support/aws/lambda";
import { startLiveAws } from "../../support/aws/live-aws";
import { RotatedKey } from "../../support/ended-access/ssh-key";
import { startRoles, type Roles } from "../../support/ended-access/ssh-roles";
import { assertAccessEnds, formatDetails, type Removal } from "../../support/ended-access/suite";
import { OPENING } from "../../support/shared/deployment";
import { commandsIn, shellBlocks } from "../../support/shared/pages";
import { assertFails, useExampleProject } from "../../support/shared/sdk/example-project";
import type { Workstation } from "../../support/shared/sdk/workstation";
import { foundOrSkip } from "../../support/shared/skip";
import { findSshCluster, startSshCluster, type SshCluster } from "../../support/ssh/ssh-cluster";
import { SshClient } from "../../support/ssh/ssh-login";

const WORKER_TAG = { key: "RotateSSHKeys", value: "ssh-keys/prod" };

describe("a rotated SSH key on a bad day", function () {
    this.timeout(OPENING);
    const { directory, open } = useExampleProject("ssh");
    const ends: (() => unknown)[] = [];
    let cluster: SshCluster;
    let client: SshClient;
    let secrets: RunningSecretsManager;
    let lambda: Lambda;
    let roles: Roles;
    let workstation: Workstation;
    let secretArn: string;
    let key: RotatedKey;
    const [rotate = "", check = ""] = shellBlocks("docs/emergency/leaked.md", "The SSH key");

    async function runAndRotate(commands: string): Promise<void> {
        await workstation.run(commands);
        await secrets.manager.settled();
    }

    /** "The SSH key" of leaked.md. The update in `carryOn` restores `overlap`. */
    const replaceKey: Omit<Removal, "covers" | "holder"> = {
        steps: [
            async () => {
                workstation.edit("index.ts", "schedule:", 'overlap: "5m", schedule:');
                await runAndRotate(rotate);
                workstation.edit("index.ts", 'overlap: "5m", ', "");
                assert.doesNotMatch(await workstation.run(check), /\| 1$/m);
            },
        ],
        wait: async () => {
            await key.reconcileAfter(20);
            assert.equal((await workstation.run(check)).match(/\| 1$/gm)?.length, 2);
            await key.assertStatus(0, /All is well/);
        },
        carryOn: async () => {
            await workstation.run("pulumi up --skip-preview");
            await key.reconcileAfter(61);
        },
        readStatus: async () => formatDetails(await workstation.run("pulumi stack export")),
    };

    before(async function () {
        const parts = foundOrSkip(this, await findSshCluster());
        await putAwsCli(this, join(directory, "programs"));
        cluster = await startSshCluster(parts, {
            count: 2,
            tag: WORKER_TAG,
        });
        client = new SshClient(parts.openSsh);
        ends.push(() => cluster.end(), client.end.bind(client));
        secrets = await startSecretsManager({ invoke: (arn, event) => lambda.invoke(arn, event) });
        ends.push(() => secrets.stop());
        const environment = { ...cluster.environment, AWS_ENDPOINT_URL_SECRETS_MANAGER: secrets.endpoint };
        lambda = new Lambda(directory, environment);
        const live = await startLiveAws(
            {
                dynamodb: cluster.moto.url,
                secretsManager: secrets.endpoint,
                ssm: cluster.systemsManager.endpoint,
            },
            lambda,
        );
        ends.push(() => live.close());
        roles = await startRoles(foundOrSkip(this, await findSimulator()), live.address);
        ends.push(() => roles.close());
        workstation = await open(
            await choosePlugins(["aws"], { cli: await findPulumi(), workDir: process.cwd() }),
        );
        workstation.setVariables({ ...environment, PORTCULLIS_AWS_HOOK: roles.address });
        const settings = shellBlocks("examples/ssh/README.md")
            .flatMap(commandsIn)
            .filter((command) => command.startsWith("pulumi config set"));
        await runAndRotate(
            [...settings, "pulumi up --skip-preview", "KEY=$(pulumi stack output secretArn)"].join("\n"),
        );
        secretArn = await workstation.run('printf %s "$KEY"');
        key = new RotatedKey({ directory, cluster, client, secrets, lambda, environment, secretArn });
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    it("opens workers that have lost their keys", async () => {
        const [repair = "", logIn = ""] = shellBlocks(
            "docs/emergency/locked-out.md",
            "The workers refuse SSH",
        );
        await workstation.run('portcullis ssh exec "$KEY" -n -- rm .ssh/authorized_keys');
        await assertFails(workstation, logIn, /rejected|refused/);
        await runAndRotate(repair);
        await workstation.run(logIn);
    });

    it("ends a leaked key within twenty minutes", async () => {
        await assertAccessEnds({ covers: "The SSH key", holder: await key.keep(), ...replaceKey });
    });

    for (const hasOutage of [false, true])
        it(`ends a leaver's access${hasOutage ? ", although IAM is unreachable at first" : ""}`, async () => {
            workstation.edit("index.ts", "readers: {", 'readers: { ada: "ada",');
            await workstation.run("pulumi up --skip-preview");
            const kept = await key.keep();
            workstation.edit("index.ts", ' ada: "ada",', "");
            let update = "pulumi up --skip-preview";
            const outage = {
                begin: () => Promise.resolve((roles.isReachable = false)),
                end: () => {
                    update += " --refresh";
                    return Promise.resolve((roles.isReachable = true));
                },
            };
            await assertAccessEnds({
                ...replaceKey,
                covers: "SSH",
                holder: {
                    signsIn: () => roles.allows("ada", "secretsmanager:GetSecretValue", secretArn),
                    keepsAccess: () => kept.signsIn(),
                    listed: /\bada\b/,
                },
                steps: [() => workstation.run(update), ...replaceKey.steps],
                ...(hasOutage && { outage }),
            });
        });

    it("reports a key that cannot be removed, on a worker that stays reachable, until that is repaired", async () => {
        const { id, ssh } = cluster.workers[0] ?? assert.fail("no worker");
        const kept = await key.keep();
        await runAndRotate(rotate);
        chmodSync(join(ssh.home, ".ssh"), 0o500);
        await key.reconcileAfter(25 * 60);
        assert.equal(await kept.signsIn(), true);
        await key.assertStatus(2, new RegExp(`${id} still has a retired key .* cannot be written`));
        assert.match(lambda.log.at(-1) ?? "", /"WorkersReady":2,"WorkersQuarantined":1/);

        await workstation.run(`portcullis ssh exec "$KEY" -n --worker ${id} -- chmod 700 .ssh`);
        await key.reconcileAfter(15);
        assert.equal(await kept.signsIn(), false);
        await key.assertStatus(0, /All is well/);
        assert.match(lambda.log.at(-1) ?? "", /"WorkersReady":2,"WorkersQuarantined":0/);
    });

    it("is deployed anew after a lost state, while the former key still works", async () => {
        const logIn = 'portcullis ssh exec "$KEY" -n -- true\n';
        // The provider gives names a random suffix. Its stand-in derives that from the URN, so it needs another stack.
        workstation.edit("index.ts", "schedule:", `workerTag: ${JSON.stringify(WORKER_TAG)}, schedule:`);
        await runAndRotate("pulumi stack init anew --copy-config-from prod\npulumi up --skip-preview");
        await workstation.run(`${logIn}KEY=$(pulumi stack output secretArn)\n${logIn}`);
    });
});
