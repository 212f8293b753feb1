/** The changes by hand to each kind of object that the components own in Vault. */
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { after, before, describe, it } from "mocha";
import { VaultAccess, VaultPki } from "../../../../sdk/vault";
import type { findOpenBao } from "../../../../tools/services/vault/programs";
import { runBao } from "../../ended-access/vault";
import { requireProviders } from "../../shared/providers";
import { foundOrSkip } from "../../shared/skip";
import { createSigningKey, startIssuer } from "../../vault/vault-access-program";
import { VaultApi } from "../../vault/vault-api";
import { openVault, openVaultStack } from "../../vault/vault-stack";
import {
    assertFoundAfterUpdate,
    assertFoundAndUndone,
    assertNoFault,
    type HandChange,
    type Service,
} from "./rounds";

const SHOP = "auth/jwt-apps/role/shop";
const PEOPLE = "auth/oidc/role/people";
const APP_ROLE = "auth/approle/role/cert-manager";
const PKI_ROLE = "pki/roles/server";
const GROUP = "identity/group/name/$(bao list identity/group/name | grep platform)";
const OIDC = "$(bao read -field=accessor sys/auth/oidc)";
const [KEY, OTHER_KEY] = [createSigningKey("ec"), createSigningKey("ec")];

const BESIDE: readonly HandChange[] = [
    { by: "bao write pki/roles/theirs allowed_domains=example.net", listed: /pki\/roles\/theirs/ },
    { by: "bao auth enable userpass" },
];

const MORE: readonly HandChange[] = [
    {
        by: `bao write ${SHOP} role_type=jwt token_policies=shop,admin bound_audiences=vault,other`,
        faults: [/shop has gained admin in token_policies/, /shop has gained other in bound_audiences/],
        row: /- .*shop.*admin/,
    },
    {
        by: `bao write ${SHOP} role_type=jwt token_no_default_policy=true expiration_leeway=86400`,
        faults: [
            /true instead of false in token_no_default_policy/,
            /86400 instead of 0 in expiration_leeway/,
        ],
    },
    {
        by: `echo '{"bound_claims_type": "glob", "bound_claims": {"groups": ["/platform", "/left"]}, "token_period": 60, "token_policies": "admin"}' | bao write ${PEOPLE} -`,
        faults: [
            /gained glob in bound_claims_type/,
            /gained groups=\/left/,
            /60 instead of 0 in token_period/,
        ],
    },
    {
        by: `bao write ${GROUP} policies=reader,admin`,
        faults: [/gained admin in policies/],
        row: /- platform.*admin/,
    },
    {
        by: `bao write identity/group name=all policies=admin member_group_ids=$(bao read -field=id ${GROUP})`,
        faults: [/also has the policies of its parent/],
    },
    {
        by: `bao write identity/group-alias name=/left mount_accessor=${OIDC} canonical_id=$(bao write -field=id identity/group type=external policies=admin)`,
        faults: [/for members of "\/left", is not in the program/],
    },
    {
        by: "bao write auth/jwt-apps/role/extra role_type=jwt user_claim=sub bound_subject=anyone",
        faults: [/role\/extra is not in the program/],
    },
    { by: `bao write -force ${APP_ROLE}/secret-id`, faults: [/admits another secret id/] },
    {
        by: `bao write ${APP_ROLE} bind_secret_id=false secret_id_bound_cidrs=0.0.0.0/0 secret_id_ttl=9999999`,
        faults: [/false instead of true in bind_secret_id/, /gained 0\.0\.0\.0\/0/, /in secret_id_ttl/],
    },
    { by: `bao write ${APP_ROLE}/role-id role_id=known`, faults: [/has another role id/] },
    {
        by: "bao write auth/approle/role/extra token_policies=default",
        faults: [/approle\/role\/extra is not/],
    },
    {
        by: `bao patch ${PKI_ROLE} allow_any_name=true client_flag=true allowed_uri_sans='*' ext_key_usage=CodeSigning`,
        faults: [/in allow_any_name/, /in client_flag/, /in allowed_uri_sans/, /in ext_key_usage/],
    },
    { by: "bao write pki/roles/any allow_any_name=true", faults: [/pki\/roles\/any, which issues/] },
    {
        by: `echo 'path "*" { capabilities = ["sudo"] }' | bao policy write pki-cert-manager -`,
        faults: [/policy pki-cert-manager was changed/],
    },
];

const LESS: readonly HandChange[] = [
    {
        by: `bao write auth/jwt-apps/config bound_issuer=https://apps.example.org jwt_validation_pubkeys='${OTHER_KEY.pem}'`,
        faults: [/jwt-apps has gained \S+ and lost \S+ in jwt_validation_pubkeys/],
    },
    { by: `bao delete ${SHOP}`, faults: [/role\/shop was deleted/], row: /\+ shop\/api/ },
    { by: `bao write ${GROUP} policies=`, faults: [/lost reader in policies/], row: /\+ platform.*reader/ },
    {
        by: `bao write ${PEOPLE} token_bound_cidrs=192.0.2.0/24 bound_subject=one`,
        faults: [/gained 192\.0\.2\.0\/24 in token_bound_cidrs/, /gained one in bound_subject/],
    },
    {
        by: "bao delete identity/group-alias/id/$(bao list identity/group-alias/id | tail -1)",
        faults: [/lost \/platform in its alias/],
    },
    { by: `bao delete ${APP_ROLE}`, faults: [/cert-manager was deleted/], row: /\+ cert-manager/ },
    { by: "bao policy delete pki-admin", faults: [/policy pki-admin was deleted/] },
    { by: `bao patch ${PKI_ROLE} allowed_domains=`, faults: [/lost apps\.example\.org in allowed_domains/] },
];

const LEFT_BY_UPDATES: readonly HandChange[] = [
    {
        by: `bao write ${SHOP} role_type=jwt bound_claims_type=glob`,
        faults: [/shop has gained glob in bound_claims_type/],
    },
];

async function observe(api: VaultApi): Promise<unknown> {
    const read = async (path: string) => (await api.call("GET", path)).data;
    const list = async (folder: string) =>
        [(await read(`${folder}?list=true`)).keys ?? []].flat().map(String);
    const folders = [
        "auth/jwt-apps/role",
        "auth/oidc/role",
        "auth/approle/role",
        "pki/roles",
        "sys/policies/acl",
    ];
    const found: Record<string, unknown> = {};
    for (const folder of folders)
        for (const name of await list(folder)) {
            // OpenBao counts a policy's versions.
            const { modified, version, ...object } = await read(`${folder}/${name}`);
            found[`${folder}/${name}`] = object;
        }
    for (const name of await list("identity/group/name")) {
        const { policies, parent_group_ids: parents, alias } = await read(`identity/group/name/${name}`);
        const members: unknown = Reflect.get(Object(alias), "name");
        if (members !== undefined) found[name] = { policies, parents: parents ?? [], members };
    }
    const secretIds = (await list(`${APP_ROLE}/secret-id`)).length;
    return { ...found, secretIds, config: await read("auth/jwt-apps/config") };
}

export function describeVaultChanges(product: string, findProgram: typeof findOpenBao): void {
    describe(`changes by hand in ${product}`, function () {
        this.timeout(600_000);
        const ends: (() => unknown)[] = [];
        let service: Service;

        before(async function () {
            await requireProviders(this, "vault");
            const vault = await openVault(foundOrSkip(this, await findProgram()));
            const { server, trust } = await startIssuer(KEY.keySet);
            ends.push(
                () => vault.close(),
                () => server.close(),
            );
            const { url: address } = vault.server;
            const stack = await openVaultStack(() => {
                const opts = {
                    providers: [new Provider("vault", { address, token: pulumi.secret(vault.token) })],
                };
                const names = { mount: "pki", role: "server", domains: ["apps.example.org"] };
                const subject = { commonName: "Issuer", organization: "Example", country: "FR" };
                const certManager = { name: "cert-manager", boundCidrs: ["10.0.0.0/16"] };
                const common = { address: "https://vault.example.org" };
                new VaultPki("pki", { ...common, ...names, ...subject, certManager }, opts);
                const roles = { shop: { namespace: "shop", serviceAccount: "api", policies: ["shop"] } };
                const access = {
                    oidc: { ...trust, clientId: "vault", clientSecret: pulumi.secret("not checked") },
                    groups: { platform: { name: "/platform", policies: ["reader"] } },
                    workloads: { apps: { issuer: "https://apps.example.org", publicKeys: [KEY.pem], roles } },
                };
                new VaultAccess("access", { ...common, ...access }, opts);
                return Promise.resolve({});
            }, vault);
            await stack.up({ outputs: false });
            const environment = { VAULT_ADDR: address, VAULT_TOKEN: vault.token };
            service = {
                stack,
                environment,
                runShell: (script) => runBao(script, environment),
                observe: () => observe(new VaultApi(address, vault.token)),
            };
        });
        after(async () => {
            for (const end of ends) await end();
        });

        it("lists what others own", () => assertNoFault(service, BESIDE));
        it("finds and undoes more access", () => assertFoundAndUndone(service, MORE));
        it("finds and undoes less access", () => assertFoundAndUndone(service, LESS));
        it("still finds what an update has left", () => assertFoundAfterUpdate(service, LEFT_BY_UPDATES));
    });
}
