/** VaultPki on the real engine and a real server: its stages, what is refused, rotation, destroy. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import type { EngineStack, ProgramRunOptions, UpResult } from "../../../tools/pulumi/engine";
import { CANARY_MOUNT } from "../../../provider/vault/snapshot/canary-path";
import { findOpenBao } from "../../../tools/services/vault/programs";
import type { VaultPkiArgs } from "../../../sdk/vault";
import { assertAccessEnds } from "../../support/ended-access/suite";
import {
    holdSecretId,
    listDestroyCommands,
    readDetails,
    readLiveStatus,
    runBao,
} from "../../support/ended-access/vault";
import { OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { offlineTiers, otherRequest, type OfflineTiers } from "../../support/pki/openssl-tiers";
import { assertHidden, failureOf, filesBelow, linesOf, toldBy } from "../../support/shared/secrets";
import { limitToken, readVaultPolicy } from "../../support/vault/deployer-token";
import { VaultApi } from "../../support/vault/vault-api";
import { DOMAIN, outputOf, vaultPkiProgram } from "../../support/vault/vault-pki-program";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";
import { foundOrSkip } from "../../support/shared/skip";

/** Without the table of who gets in, and the provider's warning about an AppRole that is bound to one address, which Vault returns without its /32. */
const ownDiagnostics = ({ diagnostics }: UpResult) =>
    diagnostics.filter(
        ({ message }) => !/Who gets in|invalid CIDR block\(s\) for "token_bound_cidrs"/.test(message),
    );

describe("VaultPki on the real engine", function () {
    this.timeout(300_000);

    let vault: RunningSingle;
    let deployer: RunningSingle;
    let stack: EngineStack;
    let api: VaultApi;
    let tiers: OfflineTiers;
    let unsigned: UpResult;
    let up: UpResult;
    /** Everything that any run told. */
    const told: [string, string][] = [];
    const program = (args: Partial<VaultPkiArgs> = {}) => vaultPkiProgram(deployer, args);

    before(async function () {
        this.timeout(OPENING);
        await requireProviders(this, "vault");
        const found = foundOrSkip(this, await findOpenBao());
        vault = await openVault(found);
        api = new VaultApi(vault.server.url, vault.token);
        tiers = offlineTiers(join(vault.directory, "offline"), DOMAIN);
        deployer = await limitToken(vault, readVaultPolicy("vault-pki"));
        stack = await openVaultStack(program(), vault);
    });

    after(() => (vault as RunningSingle | undefined)?.close());

    const remember = <T extends UpResult | Awaited<ReturnType<EngineStack["preview"]>>>(
        name: string,
        run: T,
    ): T => {
        // The outputs are what the caller asked for, in clear.
        told.push([name, JSON.stringify({ ...run, outputs: undefined })]);
        return run;
    };
    const refused = async (args: Partial<VaultPkiArgs>): Promise<string> => {
        const error = await failureOf(stack.preview({ program: program(args) }));
        told.push([`the refusal of ${Object.keys(args).join()}`, toldBy(error)]);
        return error.message;
    };
    const signedBy = (issuer: string) => ({ issuer, intermediate: tiers.intermediate, root: tiers.root });
    const signed = (issuer: string, more: Partial<VaultPkiArgs> = {}): ProgramRunOptions => ({
        program: program({ signed: signedBy(issuer), ...more }),
    });
    const issuers = async () =>
        Object.keys((await api.call("LIST", "pki_private_issuer/issuers")).data.key_info ?? {});
    let issuer: string;
    let firstSecretId: Awaited<ReturnType<typeof holdSecretId>>;
    /** Another secret id, and one that ends. */
    const again = { boundCidrs: ["127.0.0.1"], secretIdGeneration: 2, secretIdTtl: "90d" };

    it("makes everything but the issuer, gives its request, and says what to sign with which command", async () => {
        unsigned = remember("the first update", await stack.up());
        assert.deepEqual(unsigned.changes, { create: 25 });
        assert.match(outputOf(unsigned.outputs, "request"), /^-----BEGIN CERTIFICATE REQUEST-----/);
        assert.equal(outputOf(unsigned.outputs, "issued"), "unsigned");
        assert.equal(outputOf(unsigned.outputs, "signPath"), "pki_private_issuer/sign/server");
        assert.deepEqual(
            ownDiagnostics(unsigned).map(
                ({ message }) =>
                    /sign it .*: (portcullis sign csr --tier issuer .*?)\. Then/.exec(message)?.[1],
            ),
            [
                "portcullis sign csr --tier issuer --csr issuer.csr --ca intermediate-ca.pem --key intermediate-ca-key.pem --out issuer.pem",
            ],
        );
        assert.equal(unsigned.outputs.certManagerToken?.secret, true);
        assert.deepEqual((await stack.preview()).changes, { same: 25 });
    });

    it("refuses at preview what is not the request's certificate, with the remedy", async () => {
        const request = outputOf(unsigned.outputs, "request");
        const other = offlineTiers(join(vault.directory, "other"), DOMAIN);
        const cases: [Partial<VaultPkiArgs>, RegExp][] = [
            [
                { signed: signedBy(other.signIssuer(request)) },
                /signed\.issuer: It was not issued by signed\.intermediate.* Sign the CSR again: portcullis sign csr --tier issuer/,
            ],
            [
                { signed: signedBy(tiers.signIssuer(otherRequest(join(vault.directory, "other")))) },
                /'pki-certificates' has a problem: signed\.issuer: The certificate's key does not match the CSR\. Sign the CSR again: portcullis sign csr --tier issuer/,
            ],
            [
                {
                    signed: signedBy(tiers.signIssuer(request, { basicConstraints: "critical,CA:FALSE" })),
                },
                /signed\.issuer: It is not a CA: its basicConstraints do not say CA:TRUE/,
            ],
            [
                { signed: signedBy(tiers.signIssuer(request)), domains: [DOMAIN, "example.com"] },
                /signed\.issuer: The CA must issue for names outside the constraints of signed\.intermediate: "example\.com"/,
            ],
        ];
        for (const [args, message] of cases) assert.match(await refused(args), message);
        assert.deepEqual(await issuers(), []);
    });

    it("takes the signed issuer, and nothing changes from then on", async () => {
        issuer = tiers.signIssuer(outputOf(unsigned.outputs, "request"));
        assert.deepEqual((await stack.preview(signed(issuer))).changes, { create: 5, same: 24, update: 1 });
        up = remember("the update with the issuer", await stack.up(signed(issuer)));
        assert.deepEqual(up.changes, { create: 5, same: 24, update: 1 });
        assert.deepEqual(up.diagnostics, []);
        assert.match(outputOf(up.outputs, "issued"), /^pki_private_issuer\/issuer\/[0-9a-f-]{36}$/);
        assert.equal((await issuers()).length, 3);
        assert.deepEqual((await stack.preview(signed(issuer))).changes, { same: 30 });
        // A refresh also counts the start and the end of the last update.
        assert.deepEqual((await stack.refresh()).changes, { same: 30 });
        assert.deepEqual((await stack.preview(signed(issuer))).changes, { same: 30 });
    });

    it("refuses another network for its clients, also without a preview, and changes nothing", async () => {
        const moved = { boundCidrs: ["127.0.2.0/24"] };
        const { message } = await failureOf(
            stack.up(signed(issuer, { certManager: moved, snapshot: moved })),
        );
        assert.match(message, /lock\s+out\s+everybody/);
        const { token_bound_cidrs: bound } = await api.ok("GET", "auth/approle/role/cert-manager");
        assert.deepEqual(bound, ["127.0.0.1"]);
    });

    it("keeps a delivered secret id, also after it was opened, and makes another one when asked", async () => {
        const before = outputOf(up.outputs, "certManagerAccessor");
        firstSecretId = await holdSecretId(
            api,
            outputOf(up.outputs, "certManagerRoleId"),
            outputOf(up.outputs, "certManagerToken"),
        );
        assert.deepEqual((await stack.preview({ ...signed(issuer), refresh: true })).changes, { same: 30 });
        const warned = listDestroyCommands(await stack.preview(signed(issuer, { certManager: again })));
        up = await stack.up(signed(issuer, { certManager: again }));
        assert.equal(warned.length, 1);
        assert.deepEqual(listDestroyCommands(up), warned);
        assert.deepEqual(up.changes, { create: 1, replace: 1, update: 3, same: 26 });
        const ids = await api.ok("LIST", "auth/approle/role/cert-manager/secret-id");
        assert.deepEqual(
            [...(ids.keys as string[])].sort(),
            [before, outputOf(up.outputs, "certManagerAccessor")].sort(),
        );
        const accessor = { secret_id_accessor: outputOf(up.outputs, "certManagerAccessor") };
        const kept = await api.ok(
            "POST",
            "auth/approle/role/cert-manager/secret-id-accessor/lookup",
            accessor,
        );
        const life = Date.parse(String(kept.expiration_time)) - Date.parse(String(kept.creation_time));
        assert.equal(Math.round(life / 86_400_000), 90, "longer than a mount's leases last by default");
        assert.equal(outputOf(up.outputs, "certManagerEnd"), kept.expiration_time);
        const unchanged = { ...signed(issuer, { certManager: again }), refresh: true };
        assert.deepEqual((await stack.preview(unchanged)).changes, { same: 31 });
    });

    it("ends the replaced secret id with the command that the update has printed, and only that one", async () => {
        const environment = { VAULT_ADDR: vault.server.url, VAULT_TOKEN: deployer.token };
        const { code, text } = await readLiveStatus(stack, environment);
        assert.equal(code, 20, text);
        assert.match(text, /A former secret id of the AppRole cert-manager still signs in/);
        assert.doesNotMatch(text, /Not checked:/);
        // A batch token cannot be revoked. The rehearsal waits until one has expired.
        const { ttl } = await api.ok("POST", "auth/token/lookup", { token: await firstSecretId.signIn() });
        assert.ok(Number(ttl) <= 600);
        await assertAccessEnds({
            covers: "An AppRole's secret id",
            holder: firstSecretId,
            steps: [() => runBao(listDestroyCommands(up).join(), environment)],
            async carryOn() {
                assert.equal((await readLiveStatus(stack, environment)).code, 0);
                assert.match(await readDetails(stack), /A former secret id/);
                const unchanged = await stack.up({
                    ...signed(issuer, { certManager: again }),
                    outputs: false,
                });
                assert.deepEqual(listDestroyCommands(unchanged), []);
            },
            readStatus: () => readDetails(stack),
        });
        const { keys } = await api.ok("LIST", "auth/approle/role/cert-manager/secret-id");
        assert.deepEqual(keys, [outputOf(up.outputs, "certManagerAccessor")]);
        assert.doesNotMatch(await readDetails(stack), /A former secret id/);
    });

    it("ends the secret id before last with a new one, but only once the last has signed in", async () => {
        // The refused sign-ins above have made Vault lock the role id.
        const { accessor } = await api.ok("GET", "sys/mounts/auth/approle");
        const roleId = outputOf(up.outputs, "certManagerRoleId");
        await api.ok("POST", `sys/locked-users/${String(accessor)}/unlock/${roleId}`);
        const hold = () => holdSecretId(api, roleId, outputOf(up.outputs, "certManagerToken"));
        const second = await hold();
        assert.ok(await second.signsIn());
        again.secretIdGeneration = 3;
        up = await stack.up(signed(issuer, { certManager: again }));
        again.secretIdGeneration = 7;
        const third = await hold();
        const { message } = await failureOf(stack.up(signed(issuer, { certManager: again })));
        assert.match(message, /no sign-in with the newest/);
        assert.deepEqual([await second.signsIn(), await third.signsIn()], [true, true]);
        up = await stack.up(signed(issuer, { certManager: again }));
        assert.deepEqual([await second.signsIn(), await third.signsIn()], [false, true]);
    });

    it("rotates: the former issuer works until the new one is signed, and its list stays after that", async () => {
        const next = await stack.up(
            signed(issuer, { certManager: again, generation: 2, commonName: "Example Vault Issuer 2" }),
        );
        assert.deepEqual(next.changes, { create: 1, same: 30, update: 2 });
        assert.match(
            next.diagnostics.map(({ message }) => message).join(),
            /signed\.issuer was signed for the previous CSR\. Sign the output `request`/,
        );
        const former = await api.ok("GET", "pki_private_issuer/issuer/default");
        const second = tiers.signIssuer(outputOf(next.outputs, "request"));
        const done = await stack.up(
            signed(second, { certManager: again, generation: 2, commonName: "Example Vault Issuer 2" }),
        );
        assert.deepEqual(done.changes, { create: 1, replace: 2, same: 28, update: 3 });
        const present = await api.ok("GET", "pki_private_issuer/issuer/default");
        assert.notEqual(present.issuer_id, former.issuer_id);
        assert.equal((await issuers()).length, 4);
        const list = await api.bytes(`pki_private_issuer/issuer/${String(former.issuer_id)}/crl/der`);
        assert.ok(list.length > 100, "the former issuer's list is still served");
        assert.deepEqual(
            (await stack.preview(signed(second, { certManager: again, generation: 2, commonName: "Other" })))
                .changes,
            { same: 34 },
        );
    });

    it("holds no private key, token or secret id in state, files or output", async () => {
        const secretIds = ["certManagerToken", "snapshotToken"].map((name) =>
            outputOf(unsigned.outputs, name),
        );
        const token = outputOf(up.outputs, "certManagerToken");
        const { secret_id: secretId } = await api.as(token).ok("POST", "sys/wrapping/unwrap");
        const secrets = [vault.token, token, ...secretIds, String(secretId), ...tiers.keys.flatMap(linesOf)];
        const files = [...filesBelow(join(vault.directory, "stack"))];
        assertHidden(secrets, [...told, ...files, ["the state", JSON.stringify(await stack.exportState())]]);
        // The search would find them: the request, which is public, is there.
        const request = outputOf(unsigned.outputs, "request").split("\n")[1] ?? "none";
        assert.ok(files.some(([, text]) => text.includes(request)));
    });

    it("leaves the engine when it is destroyed, with its lists, and nobody who could have it issue", async () => {
        await stack.destroy();
        const { issuer_id: id } = await api.ok("GET", "pki_private_issuer/issuer/default");
        const list = await api.bytes(`pki_private_issuer/issuer/${String(id)}/crl/der`);
        assert.ok(list.length > 100);
        assert.equal((await api.call("LIST", "pki_private_issuer/roles")).status, 404);
        assert.equal((await api.call("GET", "sys/policies/acl/pki_private_issuer-cert-manager")).status, 404);
        assert.equal(Object.keys(await api.ok("GET", "sys/auth")).includes("approle/"), false);
        assert.equal(Object.keys(await api.ok("GET", "sys/mounts")).includes(`${CANARY_MOUNT}/`), false);
    });
});
