/** The cases in which VaultPki takes over what it left in Vault, and nothing of anybody else's. */
import assert from "node:assert/strict";
import { before, it } from "mocha";
import { z } from "zod";
import { createCsr } from "../../../../provider/pki/offline/create-csr";
import { failureOf } from "../../shared/secrets";
import { DOMAIN } from "../vault-pki-program";
import { BOUND_CIDRS, MOUNT, type DeployedPki } from "./deployed-pki";

/** They add `snapshot` to the program, and keep its key and issuer. */
export function addTakeoverCases(pki: DeployedPki): void {
    const { assertClean, deploy, edit, readOutput, update, withArgs } = pki;
    let keys: unknown;
    let issuerPath: string;
    let csr: string;

    const listKeys = async () => (await pki.api.ok("LIST", `${MOUNT}/keys`)).keys;

    /** The first key and issuer are the only ones, and cert-manager's AppRole gets a leaf from them. */
    async function assertIssues(): Promise<void> {
        assert.deepEqual([await listKeys(), readOutput("issued")], [keys, issuerPath]);
        const client = await pki.api.signIn(readOutput("certManagerRoleId"), readOutput("certManagerToken"));
        await client.ok("POST", `${MOUNT}/sign/server`, { csr });
    }

    async function forgetAllBut(isKept: (urn: string) => boolean): Promise<void> {
        const state = await pki.stack.exportState();
        const deployment = z
            .looseObject({ resources: z.array(z.looseObject({ urn: z.string() })) })
            .parse(state.deployment);
        const resources = deployment.resources.filter(({ urn }) => isKept(urn));
        await pki.stack.importState({ ...state, deployment: { ...deployment, resources } });
    }

    before(async () => {
        const names = { dnsNames: [`a.${DOMAIN}`], ipAddresses: [] };
        csr = await createCsr(
            { tier: "server", subject: { commonName: `a.${DOMAIN}` }, names },
            pki.tiers.server.key,
        );
        [keys, issuerPath] = [await listKeys(), readOutput("issued")];
        edit({ snapshot: { boundCidrs: BOUND_CIDRS } });
    });

    it("with retainOnDelete, deletes the AppRole and policy that leave the program, and none when it is destroyed", async () => {
        const listGrants = async (): Promise<readonly string[]> => {
            const lists = ["auth/approle/role", "sys/policies/acl"].map((path) => pki.api.ok("LIST", path));
            return (await Promise.all(lists)).flatMap((list) => z.array(z.string()).parse(list.keys));
        };
        const retained = { retainOnDelete: true };
        await update({ drill: {} }, retained);
        const all = await listGrants();
        const others = all.filter((name) => !name.includes("drill"));
        assert.equal(all.length - others.length, 2, all.join());

        await update({}, retained);
        assert.deepEqual(await listGrants(), others);
        await pki.stack.destroy();
        assert.deepEqual(await listGrants(), others);
    });

    it("recovers from a lost state, in which the AppRoles stay what they are", async () => {
        const roleId = readOutput("certManagerRoleId");
        // That `destroy` emptied the state, and left everything in Vault.
        await deploy();
        await assertIssues();
        assert.equal(readOutput("certManagerRoleId"), roleId);
    });

    it("goes on from an update that created an AppRole and could not record it", async () => {
        await forgetAllBut((urn) => !/::pki-(snapshot|snapshot-secret-id|access|anchor)$/.test(urn));
        const roleId = readOutput("snapshotRoleId");
        await deploy({}, true);
        assert.equal(readOutput("snapshotRoleId"), roleId);
        await pki.api.signIn(roleId, readOutput("snapshotToken"));
    });

    it("refuses a rename at preview, even with adopt, and accepts the alias that it names", async () => {
        const { message: refusal } = await failureOf(
            pki.stack.preview(withArgs({ adopt: true }, { name: "renamed" })),
        );
        const alias = /belongs to another component of this stack.*?`aliases: \["(.*?)"\]`/.exec(
            refusal,
        )?.[1];
        assert.ok(alias !== undefined, refusal);
        const { changes } = await update({}, { name: "renamed", aliases: [alias] });
        // Three mounts and three policies get the new mark, and the record the new name.
        assert.deepEqual([Object.keys(changes).sort(), changes.update], [["same", "update"], 7]);
    });

    it("takes over what a destroy left of a component with another name", async () => {
        await pki.stack.destroy();
        await deploy();
        await assertIssues();
    });

    it("leaves another stack's mount alone unless `adopt` is set", async () => {
        const owner = "urn:pulumi:prod::other::portcullis:index:VaultPki::pki";
        const description = `Example: issuing authority, managed by ${owner}`;
        await pki.api.ok("POST", `sys/mounts/${MOUNT}/tune`, { description });
        await forgetAllBut(() => false);
        const { message } = await failureOf(pki.stack.up(withArgs()));
        assert.match(message, /is managed by urn:pulumi:prod::other.*set `adopt: true`/);
        assert.equal((await pki.api.ok("GET", `sys/mounts/${MOUNT}/tune`)).description, description);
        await deploy({ adopt: true });
        await assertIssues();
    });

    it("creates a new authority at another path, and finds the first one again", async () => {
        await update({ mount: "second", signed: undefined, keepSigned: false });
        assert.notDeepEqual((await pki.api.ok("LIST", "second/keys")).keys, keys);
        await deploy();
        assert.deepEqual([await listKeys(), readOutput("issued")], [keys, issuerPath]);
    });

    it("recovers from a destroy with the same key and certificate", async () => {
        await pki.stack.command(["destroy", "--exclude-protected", "--yes", "--skip-preview"]);
        await pki.stack.preview(withArgs());
        await deploy();
        await assertIssues();
        await assertClean();
    });
}
