/** Follows the emergency pages for README's account and its state, in a shell with the real engine. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { OutscaleAccount } from "../../../emulators/outscale/account";
import { dropChanges, getsIn, type Key } from "../../support/ended-access/outscale";
import { assertAccessEnds, type Removal } from "../../support/ended-access/suite";
import { readToken } from "../../support/outscale/account-program";
import { currentAuthority, type Pair } from "../../support/pki/certificates";
import { OPENING, OUTSIDE } from "../../support/shared/deployment";
import { shellBlocks } from "../../support/shared/pages";
import { assertFails, useExampleProject } from "../../support/shared/sdk/example-project";
import type { Workstation } from "../../support/shared/sdk/workstation";

const EXPIRED = "docs/emergency/expired.md";
const LEAKED = "docs/emergency/leaked.md";
const LOST = "docs/emergency/lost.md";
const BACKUP = "192.0.2.10";
const NO_RULE = /401[^]*docs\/emergency\/locked-out\.md/;
const [RENEW = "", CALL = ""] = shellBlocks(EXPIRED, "OUTSCALE's certificates");
const HAND_OUT = RENEW.replace("pulumi up\n", "");

describe("an OUTSCALE account on a bad day", function () {
    this.timeout(OPENING);
    const project = useExampleProject("outscale");
    let offset = 0;
    const account = new OutscaleAccount({ clock: () => new Date(Date.now() + offset) });
    const servers: RunningEmulator[] = [];
    let workstation: Workstation;

    async function moveTo(sourceAddress: string): Promise<void> {
        const server = await startOutscaleEmulator({ account, sourceAddress });
        servers.push(server);
        workstation.setVariables({
            OSC_ACCESS_KEY: server.accessKey,
            OSC_SECRET_KEY: server.secretKey,
            OSC_ENDPOINT_API: server.endpoint,
            OSC_CA_FILE: server.caFile,
        });
    }

    async function runFromBackup(commands: string): Promise<string> {
        await moveTo(BACKUP);
        return workstation.run(commands).finally(() => moveTo(OUTSIDE));
    }

    function passDays(days: number): void {
        offset += days * 86_400_000;
        workstation.setVariables({
            NODE_OPTIONS: `--require ${JSON.stringify(resolve("test/support/shared/other-time.cjs"))}`,
            PORTCULLIS_TEST_OFFSET: String(offset),
        });
    }

    /** Returns the stack's only access key, and a call that is signed with it. */
    async function readKey() {
        const printed = await workstation.run(
            "pulumi stack output accessKeys --show-secrets --json | jq '.[]'",
        );
        const key = z.object({ accessKeyId: z.string(), secretKey: z.string() }).parse(JSON.parse(printed));
        return {
            id: key.accessKeyId,
            pair: { accessKey: key.accessKeyId, secretKey: key.secretKey } satisfies Key,
            call: `OSC_ACCESS_KEY=${key.accessKeyId} OSC_SECRET_KEY=${key.secretKey} ${CALL}`,
        };
    }

    before(async () => {
        workstation = await project.open();
        workstation.edit(
            "index.ts",
            "clients:",
            'authority: {}, accessKeys: { ci: { lifetime: "60d" } }, clients:',
        );
        // The default RSA keys would take seconds.
        workstation.edit("index.ts", /\{\}/g, '{ keyAlgorithm: "EC-P256" }');
        workstation.edit("index.ts", /$/, "export const { accessKeys } = account;\n");
        await moveTo(OUTSIDE);
        await workstation.run(`pulumi config set backupAddress ${BACKUP}/32\n${RENEW}${CALL}`);
    });
    after(() => Promise.all(servers.map((server) => server.stop())));

    it("gets back the rule that somebody deleted", async () => {
        const [deploy = "", check = ""] = shellBlocks(
            "docs/emergency/locked-out.md",
            "OUTSCALE refuses every call",
        );
        const { ApiAccessRuleId } = account.rules().find(({ CaIds }) => CaIds.length > 0) ?? assert.fail();
        account.execute("DeleteApiAccessRule", { ApiAccessRuleId }, { sourceAddress: BACKUP });
        await assertFails(workstation, check, NO_RULE);
        await runFromBackup(deploy);
        await workstation.run(check);
    });

    it("replaces an expired access key", async () => {
        passDays(70);
        await assertFails(workstation, (await readKey()).call, /401/);
        await workstation.run(shellBlocks(EXPIRED, "An OUTSCALE access key").join(""));
        await workstation.run((await readKey()).call);
    });

    it("renews expired clients from anywhere, and an expired CA from the backup address", async () => {
        passDays(330);
        await assertFails(workstation, CALL, /expired|401/);
        await assertFails(workstation, "pulumi up --refresh", /run\s+`pulumi\s+up\s+--refresh=false`/);
        await workstation.run(RENEW.replace("pulumi up", "pulumi up --refresh=false") + CALL);
        passDays(3300);
        await assertFails(workstation, CALL, /expired|401/);
        await assertFails(
            workstation,
            shellBlocks(EXPIRED, "Something has expired").join(""),
            /^Expired:[^]*docs\/emergency\/expired\.md/m,
        );
        await runFromBackup(RENEW);
        await workstation.run(CALL);
    });

    it("is deployed again after its state was lost, from a copy or from nothing", async () => {
        const check = shellBlocks(LOST, "Compare the new state").join("");
        const lose = "pulumi stack rm --force --preserve-config\n";
        await workstation.run(`pulumi stack export --file stack.json\n${lose}`);
        await workstation.run(shellBlocks(LOST, "The state or its passphrase").join("") + check);

        const formerRules = account.rules().filter(({ CaIds }) => CaIds.length > 0);
        await workstation.run(`${lose}pulumi stack init prod`);
        const printed = await runFromBackup(RENEW);
        for (const { ApiAccessRuleId } of formerRules) {
            assert.ok(printed.includes(ApiAccessRuleId), printed);
            account.execute("DeleteApiAccessRule", { ApiAccessRuleId }, { sourceAddress: BACKUP });
        }
        await workstation.run(`${CALL}pulumi up --skip-preview\n${check}`);
    });

    const getEmulator = (): RunningEmulator => servers.at(-1) ?? assert.fail();
    const pairSchema = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });
    const readClients = async (): Promise<Record<string, Pair>> =>
        z
            .record(z.string(), pairSchema)
            .parse(
                JSON.parse(await workstation.run("pulumi stack output certificates --show-secrets --json")),
            );
    const readOperator = async (): Promise<Pair> => (await readClients())[names.operator] ?? assert.fail();

    /** The current names of the program's entries. */
    const names = { operator: "operator", pipeline: "pipeline", ci: "ci" };
    let [renames, generation, passphrases] = [1, 1, 0];
    function rename(entry: keyof typeof names): void {
        const name = `${entry}${++renames}`;
        workstation.edit("index.ts", `${names[entry]}:`, `${name}:`);
        names[entry] = name;
    }
    const handOut = (): string => HAND_OUT.replace(".pipeline ", `.${names.pipeline} `);

    /** A step whose edit is made once, even if its commands are repeated. */
    function editAndRun(edit: () => void, commands: () => string): Removal["steps"][number] {
        let isEdited = false;
        return () => {
            if (!isEdited) edit();
            isEdited = true;
            return workstation.run(commands());
        };
    }

    function listAuthoritySteps(): Removal["steps"] {
        const [preview = "", deploy = ""] = shellBlocks(LEAKED, "OUTSCALE's CA");
        let isEdited = false;
        const replace = async (): Promise<string> => {
            if (!isEdited) {
                const authority = `keyAlgorithm: "EC-P256", generation: ${++generation}, keepPrevious: false`;
                workstation.edit(
                    "index.ts",
                    /(allowLockout: ".*?", )?authority: \{[^}]*\}/,
                    `authority: { ${authority} }`,
                );
                const token = readToken(await assertFails(workstation, preview, /would lock out/));
                workstation.edit("index.ts", "authority:", `allowLockout: "${token}", authority:`);
            }
            isEdited = true;
            return workstation.run(deploy);
        };
        return [replace];
    }

    /** Takes the CA's key from the state. Returns whether the account accepts what it signs for the current operator. */
    async function stealAuthority(): Promise<() => Promise<boolean>> {
        const filter = `.deployment.resources[] | select(.urn | endswith("-authority-${generation}")) | .outputs | {certificatePem, privateKeyPem: (.privateKeyPem.plaintext | fromjson)}`;
        const printed = await workstation.run(`pulumi stack export --show-secrets | jq '${filter}'`);
        const { certificatePem, privateKeyPem } = pairSchema.parse(JSON.parse(printed));
        const stolen = await currentAuthority(
            new X509Certificate(certificatePem).subject.replace("CN=", ""),
            {},
            privateKeyPem,
        );
        const notAfter = new Date(Date.now() + offset + 86_400_000);
        return async () => getsIn(getEmulator(), await stolen.issue(names.operator, { notAfter }));
    }

    for (const outage of [undefined, dropChanges(getEmulator)]) {
        const title = outage === undefined ? "" : ", with an outage";
        const common = {
            carryOn: () => workstation.run("pulumi up --skip-preview"),
            readStatus: async () =>
                (await workstation.attempt("pulumi stack export | npx portcullis status --state - --details"))
                    .stdout,
            ...(outage && { outage }),
        };

        it(`deletes a leaked access key${title}`, async () => {
            const [deploy = "", check = ""] = shellBlocks(LEAKED, "An OUTSCALE access key");
            const [leaked, operator] = [await readKey(), await readOperator()];
            assert.ok((await workstation.run(handOut() + check)).includes(leaked.id));
            await assertAccessEnds({
                ...common,
                covers: "An OUTSCALE access key",
                holder: {
                    signsIn: () => getsIn(getEmulator(), operator, leaked.pair),
                    listed: new RegExp(leaked.id),
                },
                steps: [
                    editAndRun(
                        () => {
                            rename("ci");
                        },
                        () => deploy,
                    ),
                ],
            });
            const keys = await workstation.run(check);
            assert.deepEqual([keys.includes(leaked.id), keys.includes((await readKey()).id)], [false, true]);
        });

        it(`shuts out a leaked client's key${title}`, async () => {
            const [deploy = "", check = ""] = shellBlocks(LEAKED, "An OUTSCALE client's key");
            const [asHolder = "", asThief = ""] = check.split("\n");
            const leaked = (await readClients())[names.pipeline] ?? assert.fail();
            await workstation.run(handOut());
            await assertAccessEnds({
                ...common,
                covers: "An OUTSCALE client's key",
                holder: {
                    signsIn: () => getsIn(getEmulator(), leaked),
                    listed: new RegExp(`allowed .*\\b${names.pipeline}\\b`),
                },
                steps: [
                    editAndRun(
                        () => {
                            rename("pipeline");
                        },
                        () => deploy.replace(".pipeline2 ", `.${names.pipeline} `),
                    ),
                    editAndRun(
                        () => {
                            rename("ci");
                        },
                        () => "pulumi up --skip-preview",
                    ),
                ],
            });
            await workstation.run(asHolder);
            await assertFails(workstation, asThief, NO_RULE);
        });

        it(`replaces a leaked CA${title}`, async () => {
            const [, , check = ""] = shellBlocks(LEAKED, "OUTSCALE's CA");
            await workstation.run(handOut() + check);
            await assertAccessEnds({
                ...common,
                covers: "OUTSCALE's CA",
                holder: { signsIn: await stealAuthority(), listed: /allowed .*operator/ },
                steps: listAuthoritySteps(),
            });
            await assertFails(workstation, check, NO_RULE);
            await workstation.run(handOut() + check);
        });

        it(`gets a new passphrase, key, CA and clients after its state has leaked${title}`, async () => {
            const [changePassphrase = "", decrypt = ""] = shellBlocks(LEAKED, "The state");
            const [key, clients, forges] = [
                await readKey(),
                Object.values(await readClients()),
                await stealAuthority(),
            ];
            const attempts = async (): Promise<boolean[]> => [
                await forges(),
                await getsIn(getEmulator(), await readOperator(), key.pair),
                ...(await Promise.all(clients.map((client) => getsIn(getEmulator(), client)))),
            ];
            const passphrase = `passphrase ${++passphrases}`;
            await assertAccessEnds({
                ...common,
                covers: "The state",
                holder: {
                    signsIn: async () => (await attempts()).includes(true),
                    listed: /allowed .*operator/,
                },
                steps: [
                    async () => {
                        await workstation.run(changePassphrase, `${passphrase}\n`);
                        await assertFails(workstation, decrypt, /incorrect passphrase/);
                        workstation.setVariables({ PULUMI_CONFIG_PASSPHRASE: passphrase });
                    },
                    editAndRun(
                        () => {
                            rename("ci");
                        },
                        () => "pulumi up --skip-preview",
                    ),
                    ...listAuthoritySteps(),
                ],
            });
            const keys = Object.values(await readClients()).map(({ privateKeyPem }) => privateKeyPem);
            assert.ok(!clients.some(({ privateKeyPem }) => keys.includes(privateKeyPem)));
        });
    }
});
