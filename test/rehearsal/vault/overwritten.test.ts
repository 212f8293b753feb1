/** VaultAccess and VaultPki take over objects that differ from the program, on the real engine, provider and OpenBao. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault";
import { after, before, describe, it } from "mocha";
import { deriveGroupName } from "../../../components/vault/vault-access/settings";
import { VaultAccess, VaultPki } from "../../../sdk/vault";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import {
    createSigningKey,
    loseState,
    PUBLIC_ADDRESS as address,
    startIssuer,
} from "../../support/vault/vault-access-program";
import { VaultApi } from "../../support/vault/vault-api";
import { openVault, openVaultStack, type RunningSingle } from "../../support/vault/vault-stack";

type Declare = (confirmation: { allowLockout?: string }, opts: pulumi.ComponentResourceOptions) => unknown;

/** A refusal of VaultAccess names the argument that sets a field, if there is one. */
const ARGUMENTS: Record<string, string> = {
    jwt_validation_pubkeys: "publicKeys",
    token_policies: "policies",
    bound_claims: "claims",
    oidc_scopes: "scopes",
};

describe("after a lost state", function () {
    this.timeout(600_000);
    const cleanups: (() => unknown)[] = [];
    let vault: RunningSingle;

    before(async function () {
        await requireProviders(this, "vault");
        vault = await openVault(foundOrSkip(this, await findOpenBao()));
        cleanups.push(() => vault.close());
    });
    after(async () => {
        for (const cleanup of cleanups.reverse()) await cleanup();
    });

    /** The refusal must name exactly those edited fields that the confirmed update then overwrites. */
    async function takeOver(declare: Declare, edits: Record<string, object>): Promise<string> {
        const api = new VaultApi(vault.server.url, vault.token);
        const program =
            (confirmation = {}) =>
            () => {
                const provider = new Provider("vault", {
                    address: vault.server.url,
                    token: pulumi.secret(vault.token),
                });
                declare(confirmation, { providers: [provider] });
                return Promise.resolve();
            };
        const readAll = () => Promise.all(Object.keys(edits).map((path) => api.ok("GET", path)));
        const stack = await openVaultStack(program(), vault);
        await stack.up();
        await loseState(stack);
        assert.doesNotMatch((await stack.preview()).stdout, /gains|loses|allowLockout/);

        for (const [path, edit] of Object.entries(edits)) {
            const {
                local_secret_ids: _fixed,
                member_entity_ids: _e,
                member_group_ids: _g,
                ...data
            } = await api.ok("GET", path);
            await api.ok("POST", path, { ...data, ...edit });
        }
        const edited = await readAll();
        const { message } = await failureOf(stack.up());
        assert.deepEqual(await readAll(), edited);
        const allowLockout = /from-[0-9a-f]+/.exec(message)?.[0];
        const { stdout } = await stack.up({ program: program({ allowLockout }) });
        const written = await readAll();
        const wrong = Object.values(edits).flatMap((edit, index) =>
            Object.keys(edit).filter((field) => {
                const isKept =
                    JSON.stringify(written[index]?.[field]) === JSON.stringify(edited[index]?.[field]);
                return (
                    isKept ===
                    [field, ARGUMENTS[field] ?? field].some((name) => message.includes(`\`${name}\``))
                );
            }),
        );
        await loseState(stack);
        assert.deepEqual(wrong, []);
        return stdout;
    }

    it("VaultAccess names what it would overwrite, and nothing that is declared", async () => {
        const key = createSigningKey("ec");
        const { server, trust } = await startIssuer(key.keySet);
        cleanups.push(() => server.close());
        const shop = {
            namespace: "shop",
            serviceAccount: "api",
            policies: ["Shop"],
            boundCidrs: ["10.0.0.7/32"],
        };
        const args = {
            address,
            oidc: {
                ...trust,
                clientId: "vault",
                clientSecret: "purple-monkey",
                mfa: { values: ["mfa", "otp"] },
            },
            groups: { ops: { policies: ["ops"] } },
            workloads: { main: { issuer: trust.issuer, publicKeys: [key.keySet], roles: { shop } } },
        };
        const table = await takeOver((more, opts) => new VaultAccess("access", { ...args, ...more }, opts), {
            "auth/jwt-main/config": {
                jwt_validation_pubkeys: [key.pem, createSigningKey("ec").pem],
                jwt_supported_algs: ["RS512"],
                default_role: "shop",
            },
            "auth/jwt-main/role/shop": {
                bound_claims: { node: "a" },
                token_policies: ["shop", "audit"],
                expiration_leeway: 5,
                not_before_leeway: 5,
                bound_claims_type: "glob",
                verbose_oidc_logging: true,
                clock_skew_leeway: 5,
                token_explicit_max_ttl: 7200,
                token_ttl: 60,
            },
            "auth/oidc/role/people": {
                token_bound_cidrs: ["10.0.0.0/8"],
                allowed_redirect_uris: ["https://other.example.org/callback"],
                claim_mappings: { preferred_username: "username", email: "email" },
                max_age: 60,
                token_no_default_policy: true,
                token_period: 600,
                token_num_uses: 9,
                bound_subject: "alice",
                oidc_scopes: ["profile", "groups"],
            },
            [`identity/group/name/${deriveGroupName("oidc", "ops")}`]: { policies: ["ops", "billing"] },
        });
        assert.match(table, /no longer only node[\s+]+a/);
    });

    it("VaultPki does too", async () => {
        const args = {
            address,
            mount: "pki",
            commonName: "Example Issuer",
            organization: "Example",
            country: "FR",
            domains: ["apps.example.org"],
            certManager: { boundCidrs: ["10.0.0.7"] },
        };
        const table = await takeOver((more, opts) => new VaultPki("pki", { ...args, ...more }, opts), {
            "pki/roles/server": {
                allowed_domains: ["apps.example.org", "example.net"],
                allowed_uri_sans: ["spiffe://*"],
                key_type: "ec",
                client_flag: true,
                ext_key_usage: ["TimeStamping"],
                ext_key_usage_oids: ["1.2.3.5"],
                allowed_serial_numbers: ["a*"],
                allowed_user_ids: ["ops"],
                policy_identifiers: ["1.2.3.4"],
                organization: ["Other"],
                ou: ["ops"],
                locality: ["Paris"],
            },
            "auth/approle/role/cert-manager": {
                secret_id_bound_cidrs: ["10.0.0.7/32", "10.1.0.0/16"],
                secret_id_num_uses: 3,
                secret_id_ttl: 60,
                token_explicit_max_ttl: 7200,
                token_ttl: 60,
                token_policies: ["pki-cert-manager", "audit"],
            },
        });
        assert.match(table, /- cert-manager: from 10\.1\.0\.0\/16/);
    });
});
