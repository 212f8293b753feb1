/** Sets up a team's OpenBao with `bao` commands: a Shamir seal, and objects under the components' default names. */
import assert from "node:assert/strict";
import { delimiter, dirname, join } from "node:path";
import { z } from "zod";
import { runProgram } from "../../../../tools/pulumi/processes";
import { pollUntil } from "../../../../tools/services/shared/poll";
import type { VaultProgram } from "../../../../tools/services/vault/programs";
import { getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { VaultApi } from "../vault-api";

const PKI_MOUNTS = ["pki", "pki_private_issuer"];
const SETUP = `
for mount in ${PKI_MOUNTS.join(" ")}; do
  bao secrets enable -path=$mount -max-lease-ttl=87600h pki
  bao write -field=certificate $mount/root/generate/internal common_name="Company $mount" key_type=ec ttl=87600h > $mount.pem
  bao write $mount/config/urls crl_distribution_points=http://crl.example.org/$mount
  bao write $mount/roles/server allowed_domains=example.org allow_subdomains=true max_ttl=360h
done
bao write pki_private_issuer/roles/databases allowed_domains=db.example.org allow_subdomains=true
bao secrets enable -path=portcullis-canary kv
bao write portcullis-canary/snapshot owner=team
for policy in snapshot pki_private_issuer-admin pki_private_issuer-cert-manager pki_private_issuer-jwt-sign; do
  echo 'path "team/*" { capabilities = ["read"] }' | bao policy write $policy -
done
bao auth enable approle
bao write auth/approle/role/cert-manager token_policies=pki_private_issuer-cert-manager
bao auth enable -path=jwt-main jwt
openssl x509 -in pki.pem -noout -pubkey > signer.pem
bao write auth/jwt-main/config jwt_validation_pubkeys=@signer.pem
bao write auth/jwt-main/role/sign role_type=jwt user_claim=sub bound_audiences=team token_policies=snapshot
`;
const FOLDERS = [
    "sys/policies/acl",
    "auth/approle/role",
    "auth/jwt-main/role",
    "portcullis-canary",
    ...PKI_MOUNTS.map((mount) => `${mount}/roles`),
];
const PKI_SETTINGS = [
    "config/urls",
    "config/crl",
    "config/issuers",
    "config/keys",
    "config/auto-tidy",
    "issuer/default",
    "issuers?list=true",
    "keys?list=true",
];

const initSchema = z.object({ unseal_keys_b64: z.array(z.string()), root_token: z.string() });

export interface HandMadeVault {
    readonly environment: Readonly<Record<string, string>>;
    /** The file with the root of the mount "pki". */
    readonly root: string;
    /** Runs shell commands as an administrator. */
    readonly run: (commands: string) => Promise<string>;
    /** Reads every mount and policy, and the contents of the team's mounts, by path. */
    readonly readObjects: () => Promise<Record<string, unknown>>;
}

/** @param address a new server without a `seal` block */
export async function setUpByHand(
    program: VaultProgram,
    address: string,
    directory: string,
): Promise<HandMadeVault> {
    const environment = { VAULT_ADDR: address, BAO_ADDR: address, VAULT_TOKEN: "", BAO_TOKEN: "" };
    const run = async (commands: string): Promise<string> => {
        const PATH = [dirname(program.command), process.env.PATH].join(delimiter);
        const options = {
            cwd: directory,
            environment: { ...environment, PATH, HOME: directory },
            input: commands,
            timeoutMs: 180_000,
        };
        const { code, stdout, stderr } = await runProgram("sh", ["-e"], options);
        assert.equal(code, 0, stderr);
        return stdout;
    };
    const keys = initSchema.parse(
        JSON.parse(await run("bao operator init -key-shares=3 -key-threshold=2 -format=json")),
    );
    for (const key of keys.unseal_keys_b64.slice(1)) await run(`bao operator unseal ${key}`);
    await pollUntil("the server is active", 60_000, async () => (await getHealthStatus(address)) === 200);
    environment.VAULT_TOKEN = environment.BAO_TOKEN = keys.root_token;
    await run(SETUP);
    const api = new VaultApi(address, keys.root_token);
    return { environment, root: join(directory, "pki.pem"), run, readObjects: () => readObjects(api) };
}

async function readObjects(api: VaultApi): Promise<Record<string, unknown>> {
    const objects: Record<string, unknown> = {};
    for (const table of ["sys/mounts", "sys/auth"])
        for (const [path, mount] of Object.entries(await api.ok("GET", table)))
            objects[`${table}/${path}`] = mount;
    const paths = [
        "auth/jwt-main/config",
        ...PKI_MOUNTS.flatMap((mount) => PKI_SETTINGS.map((path) => `${mount}/${path}`)),
    ];
    for (const folder of FOLDERS) {
        const { keys } = await api.ok("GET", `${folder}?list=true`);
        paths.push(
            ...z
                .array(z.string())
                .parse(keys)
                .map((key) => `${folder}/${key}`),
        );
    }
    for (const path of paths) objects[path] = await api.ok("GET", path);
    return objects;
}
