/** After an unrelated resource has failed, a plain retry and a plain revert work for the components that write to Vault. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { z } from "zod";
import { decryptPrivateKey } from "../../../provider/pki/x509/keys";
import { DevelopmentVault, ProductionVault, VaultAccess, VaultPki } from "../../../sdk/vault";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { callVaultApi } from "../../../tools/services/vault/vault-calls";
import { PASSPHRASE } from "../../support/pki/signing";
import { certified, makeTiers } from "../../support/pki/tiers";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { openSweptStack } from "../../support/unrelated-failure/stack";
import {
    CLIENT_RANGES,
    describeSweep,
    type Surroundings,
    type Version,
} from "../../support/unrelated-failure/sweep";
import { LateNode } from "../../support/vault/cluster/late-node";
import {
    createAdministrator,
    HOLDER_FILES,
    PRODUCTION_ARGS,
    writeFiles,
} from "../../support/vault/production-files";
import { createSigningKey } from "../../support/vault/vault-access-program";
import { VaultApi } from "../../support/vault/vault-api";
import { openVault, type RunningSingle } from "../../support/vault/vault-stack";

const { organization, country, serverName, subnetIds, binary } = PRODUCTION_ARGS;
const { pem: CLUSTER_KEY } = createSigningKey("ec");

const listDomains = (version: Version): string[] => ["apps.example.org", `team-${version}.example.org`];

function describeWorkloads(version: Version) {
    const role = { namespace: "shop", serviceAccount: "api", policies: ["default", `shop-${version}`] };
    const roles = { shop: role, [`batch-${version}`]: { ...role, serviceAccount: "batch" } };
    return { main: { issuer: "https://kubernetes.example.org", publicKeys: [CLUSTER_KEY], roles } };
}

/** Reads every policy, and every role of every auth method and PKI mount. */
async function readRoles(api: VaultApi): Promise<Readonly<Record<string, unknown>>> {
    const methods = Object.keys(await api.ok("GET", "sys/auth")).map((mount) => `auth/${mount}role`);
    const mounts = Object.keys(await api.ok("GET", "sys/mounts")).map((mount) => `${mount}roles`);
    const objects: Record<string, unknown> = {};
    for (const folder of ["sys/policies/acl", ...methods, ...mounts]) {
        const { keys } = (await api.call("GET", `${folder}?list=true`)).data;
        for (const key of z.array(z.string()).default([]).parse(keys)) {
            const { data } = await api.call("GET", `${folder}/${key}`);
            objects[`${folder}/${key}`] = { ...data, modified: undefined, version: undefined };
        }
    }
    return objects;
}

async function signIn(address: string, certificateFile: string, keyFile: string): Promise<VaultApi> {
    const identity = { cert: readFileSync(certificateFile), key: readFileSync(keyFile) };
    const answer = await callVaultApi(address, "POST", "auth/cert/login", identity);
    const { auth } = z.object({ auth: z.object({ client_token: z.string() }) }).parse(answer);
    return new VaultApi(address, auth.client_token);
}

async function reserveNode({ hook, directory, onEnd }: Surroundings): Promise<LateNode> {
    const node = await LateNode.reserve(foundOrSkip(hook, await findOpenBao()), join(directory, "node"));
    onEnd(() => node.end());
    return node;
}

async function startServer({ hook, onEnd }: Surroundings): Promise<RunningSingle> {
    const vault = await openVault(foundOrSkip(hook, await findOpenBao()));
    onEnd(() => vault.close());
    return vault;
}

function connectTo(name: string, { server, token }: RunningSingle): pulumi.ComponentResourceOptions {
    return { providers: [new Provider(name, { address: server.url, token: pulumi.secret(token) })] };
}

describeSweep("Vault", async (surroundings) => {
    await requireProviders(surroundings.hook, "tls", "vault");
    // Each has its own server, because concurrent writes can deadlock OpenBao 2.6.
    const [ofPki, ofAccess] = [await startServer(surroundings), await startServer(surroundings)];
    const node = await reserveNode(surroundings);
    const folder = join(surroundings.directory, "files");
    const address = `https://${serverName}:8200`;
    return {
        stack: await openSweptStack(surroundings, ["tls", "vault"]),
        declare(version) {
            node.watchProgram();
            const domains = listDomains(version);
            const certManager = { boundCidrs: CLIENT_RANGES[version] };
            new VaultPki(
                "pki",
                { address, organization, country, commonName: "Issuer", domains, certManager },
                connectTo("pki", ofPki),
            );
            new VaultAccess(
                "access",
                { address, workloads: describeWorkloads(version) },
                connectTo("access", ofAccess),
            );
            const clients = { cidrs: CLIENT_RANGES[version] };
            new DevelopmentVault("trial", {
                ...{ serverName, binary, domains, clients, folder },
                subnetIds: subnetIds.slice(0, 1),
                address: node.address,
            });
        },
        async readServices() {
            const files = join(folder, "test", "trial", "administrator");
            const clients = [
                ...[ofPki, ofAccess].map(({ server, token }) => new VaultApi(server.url, token)),
                await signIn(node.address, `${files}.pem`, `${files}-key.pem`),
            ];
            return Promise.all(clients.map(readRoles));
        },
    };
});

/** Does what people do between a ProductionVault's first two runs. */
async function signRequests(folder: string, exported: unknown): Promise<void> {
    const requests = z.object({ intermediate: z.string(), server: z.string() }).parse(exported);
    const { root } = await makeTiers();
    const request = requests.intermediate;
    const key = decryptPrivateKey(readFileSync(join(folder, "intermediate-ca-key.pem"), "utf8"), PASSPHRASE);
    const pem = await certified("intermediate", request, root, { permittedDnsDomains: ["example.org"] });
    writeFiles(folder, {
        "root-ca.pem": root.pem,
        "intermediate-ca.pem": pem,
        "vault.pem": await certified("server", requests.server, { request, key, pem }),
    });
}

describeSweep("ProductionVault", async (surroundings) => {
    await requireProviders(surroundings.hook, "vault");
    const node = await reserveNode(surroundings);
    const folder = join(surroundings.directory, "files");
    mkdirSync(folder);
    writeFiles(folder, HOLDER_FILES);
    for (const { name } of PRODUCTION_ARGS.administrators) {
        const { certificatePem, privateKeyPem } = await createAdministrator(name);
        writeFiles(folder, { [`${name}.pem`]: certificatePem, [`${name}-key.pem`]: privateKeyPem });
    }
    const [certificateFile, keyFile] = [join(folder, "ada.pem"), join(folder, "ada-key.pem")];
    const stack = await openSweptStack(surroundings, ["vault"], {
        INTERMEDIATE_PASSPHRASE: PASSPHRASE,
        VAULT_CLIENT_CERT: certificateFile,
        VAULT_CLIENT_KEY: keyFile,
    });
    const declare = (version: Version): ProductionVault => {
        node.watchProgram();
        return new ProductionVault("vault", {
            ...PRODUCTION_ARGS,
            folder,
            address: node.address,
            authority: {
                intermediate: { permittedDnsDomains: ["example.org"] },
                server: { ipAddresses: ["127.0.0.1"] },
            },
            clients: { cidrs: CLIENT_RANGES[version] },
            access: { workloads: describeWorkloads(version) },
        });
    };
    const { outputs } = await stack.up({ program: () => Promise.resolve({ requests: declare(0).requests }) });
    await signRequests(folder, outputs.requests?.value);
    return {
        stack,
        declare: (version) => void declare(version),
        readServices: async () => readRoles(await signIn(node.address, certificateFile, keyFile)),
    };
});
