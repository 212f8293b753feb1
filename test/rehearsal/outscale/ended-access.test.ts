/** Removes leavers from an OUTSCALE account as the manual says, on the real engine, and then asks the account. */
import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { z } from "zod";
import { AccountMfa, outscale, type AccountMfaArgs } from "../../../sdk";
import type { UpResult } from "../../../tools/pulumi/engine";
import { addUserByHand, callByHand, dropChanges, getsIn } from "../../support/ended-access/outscale";
import { assertAccessEnds, formatDetails } from "../../support/ended-access/suite";
import { certificatesOf, serialsOf, EC, OFFICE } from "../../support/outscale/account-program";
import { currentAuthority, type Pair } from "../../support/pki/certificates";
import { openDeployment, OPENING, type Deployment } from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";
import { toldBy } from "../../support/shared/secrets";

const PASSPHRASE = "only for this test";
const keysSchema = z.record(
    z.string(),
    z.object({ accessKeyId: z.string(), secretKey: z.string().default("") }),
);

// The plugin gets the runs with an outage, which halves the number of stacks.
for (const hasOutage of [false, true])
    describe(`a leaver of an OUTSCALE account, ${hasOutage ? "with an outage, under the plugin" : "without an outage"}`, function () {
        this.timeout(OPENING);
        let deployment: Deployment;
        let args: AccountMfaArgs;
        let remove: string[];
        let last: UpResult;

        const program = () => {
            const account = new AccountMfa("account", args);
            if (remove.length > 0)
                new outscale.KeyAudit("leavers", { remove, plan: "account" }, { dependsOn: account });
            const { certificates, accessKeys, authorityPems } = account;
            return Promise.resolve({ certificates, accessKeys, authorityPems });
        };
        const up = async (change: Partial<AccountMfaArgs> = {}): Promise<void> => {
            args = { ...args, ...change };
            last = await deployment.stack.up();
        };
        const take = (client: string): Pair => {
            const { certificatePem = "", privateKeyPem = "" } = certificatesOf(last)[client] ?? {};
            return { certificatePem, privateKeyPem };
        };
        const readStatus = async () => formatDetails(await deployment.stack.command(["stack", "export"]));
        const common = {
            carryOn: up,
            readStatus,
            ...(hasOutage && { outage: dropChanges(() => deployment.emulator) }),
        };

        beforeEach(async () => {
            remove = [];
            args = {
                authority: EC,
                clients: { operator: EC, leaver: EC },
                backupIpRanges: [`${OFFICE}/32`],
                deletionProtection: false,
            };
            const environment = { AUTHORITY_PASSPHRASE: PASSPHRASE };
            deployment = await openDeployment({ program, plugin: hasOutage, environment });
        });
        afterEach(() => deployment.close());

        it("loses their certificate, their key and their adopted key", async () => {
            const { emulator, stack } = deployment;
            const adopted = addUserByHand(emulator, "leaver");
            const own = { userName: "leaver" };
            await up({
                accessKeys: { made: own, adopted: { ...own, adoptId: adopted.accessKey, lifetime: "90d" } },
            });
            const { accessKeyId, secretKey } =
                keysSchema.parse(last.outputs.accessKeys?.value).made ?? assert.fail();
            const [theirs, operator] = [take("leaver"), take("operator")];
            const attempts = () => [
                getsIn(emulator, theirs),
                getsIn(emulator, operator, { accessKey: accessKeyId, secretKey }),
                getsIn(emulator, operator, adopted),
            ];
            await assertAccessEnds({
                ...common,
                covers: "OUTSCALE",
                holder: {
                    signsIn: async () => (await Promise.all(attempts())).includes(true),
                    listed: /EIM user leaver|once adopted/,
                },
                steps: [
                    async () => {
                        await up({ clients: { operator: EC }, accessKeys: {} });
                        assert.match(toldBy(last), new RegExp(`${adopted.accessKey} is inactive`));
                    },
                ],
            });
            remove = [adopted.accessKey];
            await up();
            await stack.refresh();
            assert.doesNotMatch(await readStatus(), /leaver/);
            await stack.destroy();
        });

        it("loses the certificate of the account's own CA", async () => {
            const company = await currentAuthority();
            const [operator, leaver] = [await company.issue("operator"), await company.issue("leaver")];
            await up({
                authority: { certificates: { company: company.certificatePem } },
                clients: { operator, leaver },
            });
            await assertAccessEnds({
                ...common,
                covers: "OUTSCALE",
                holder: { signsIn: () => getsIn(deployment.emulator, leaver), listed: /leaver/ },
                steps: [() => up({ clients: { operator } })],
            });
        });

        it("can no longer issue certificates with the CA's key file", async () => {
            const path = join(deployment.directory, "key-{generation}.pem");
            const authority = { ...EC, privateKeyFile: { path, passphraseVariable: "AUTHORITY_PASSPHRASE" } };
            await up({ authority, clients: { operator: EC } });
            const [pem = ""] = z.array(z.string()).parse(last.outputs.authorityPems?.value);
            const key = createPrivateKey({
                key: readFileSync(path.replace("{generation}", "1")),
                passphrase: PASSPHRASE,
            });
            const name = new X509Certificate(pem).subject.replace("CN=", "");
            const stolen = await currentAuthority(name, {}, key.export({ type: "pkcs8", format: "pem" }));
            await assertAccessEnds({
                ...common,
                covers: "the state, or a CA's key file",
                holder: {
                    signsIn: async () => getsIn(deployment.emulator, await stolen.issue("operator")),
                    listed: /operator/,
                },
                steps: [
                    () => up({ authority: { ...authority, generation: 2 } }),
                    () =>
                        up({
                            authority: { ...authority, generation: 2, keepPrevious: false },
                            inUse: serialsOf(last),
                        }),
                ],
            });
        });

        it("is found by `status --live` after a refresh, and by `status` after a failed deletion", async () => {
            const { emulator, account, stack, home } = deployment;
            addUserByHand(emulator, "leaver");
            await up({ accessKeys: { leaver: { userName: "leaver", lifetime: "90d" } } });
            const { accessKeyId } = keysSchema.parse(last.outputs.accessKeys?.value).leaver ?? assert.fail();
            const { certificatePem, privateKeyPem } = take("operator");
            const environment = {
                OSC_ACCESS_KEY: emulator.accessKey,
                OSC_SECRET_KEY: emulator.secretKey,
                OSC_ENDPOINT_API: emulator.endpoint,
                OSC_CA_FILE: emulator.caFile,
                OSC_X509_CLIENT_CERT_B64: btoa(certificatePem),
                OSC_X509_CLIENT_KEY_B64: btoa(privateKeyPem),
            };
            const checkLive = async () => {
                const input = await stack.command(["stack", "export"]);
                return runPortcullis(["status", "--state", "-", "--live", "--json"], {
                    directory: home,
                    environment,
                    input,
                });
            };
            callByHand(emulator, "UpdateAccessKey", {
                AccessKeyId: accessKeyId,
                UserName: "leaver",
                ClearExpirationDate: true,
            });
            account.changeRules((rules) =>
                rules.filter(({ CaIds }) => CaIds.length > 0).map((rule) => ({ ...rule, Cns: [] })),
            );
            await stack.refresh();
            const { out } = await checkLive();
            for (const difference of [
                /has lost CN=/,
                /backup\\"\) was deleted/,
                /never expires; declared: ACTIVE, until/,
            ])
                assert.match(out, difference);
            await stack.up({ refresh: true });
            assert.equal((await checkLive()).code, 0);

            const outage = dropChanges(() => emulator);
            await outage.begin();
            await assert.rejects(up({ accessKeys: {} }));
            assert.match(
                (await readStatus()).replaceAll(/\s+/g, " "),
                new RegExp(`unfinished.*leaver \\(${accessKeyId}\\)`),
            );
            await outage.end();
            await up();
            assert.match(await readStatus(), /nothing needs attention/);
        });
    });
