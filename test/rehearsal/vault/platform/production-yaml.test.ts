/** ProductionVault in YAML, with plain `pulumi` commands, a real OpenBao and the real Vault provider. AWS is a stand-in. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { stringify } from "yaml";
import { z } from "zod";
import { decryptPrivateKey } from "../../../../provider/pki/x509/keys";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { findLanguageHost } from "../../../../tools/pulumi/install/languages";
import { choosePlugins } from "../../../../tools/pulumi/plugins";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { PASSPHRASE } from "../../../support/pki/signing";
import { certified, makeTiers, SERVER_NAMES, type Rung } from "../../../support/pki/tiers";
import { OPENING } from "../../../support/shared/deployment";
import { openExample, ROOT, type LanguageProject } from "../../../support/shared/languages/project";
import { requireProviders } from "../../../support/shared/providers";
import { foundOrSkip } from "../../../support/shared/skip";
import {
    createAdministrator,
    HOLDER_FILES,
    PRODUCTION_ARGS,
    writeFiles,
} from "../../../support/vault/production-files";
import { createSigningKey } from "../../../support/vault/vault-access-program";

const SERVER = { address: "${vault.url}", caBundle: "${vault.caBundle}" };
const CONSUMERS = {
    monitoring: {
        type: "portcullis:VaultMonitoring",
        properties: {
            whenSigned: "${vault.clusterStage}",
            namespace: "vault",
            selector: { job: "vault" },
            nodes: "${vault.nodes}",
            certificates: "${vault.certificates}",
            revocationLists: "${vault.revocationLists}",
        },
    },
    backup: {
        type: "portcullis:VaultBackup",
        properties: {
            whenSigned: "${vault.clusterStage}",
            bucketName: "example-vault-backup",
            region: "eu-west-3",
            namespace: "vault",
            oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org",
            vault: SERVER,
            auth: { jwt: '${vault.workloads["eks"].roles["snapshot"]}' },
        },
    },
    certs: {
        type: "portcullis:CertIssuers",
        properties: {
            whenSigned: "${vault.stage}",
            certManager: { existingVersion: "v1.21.3" },
            vault: {
                vault: {
                    ...SERVER,
                    path: "${vault.signPath}",
                    limits: "${vault.limits}",
                    auth: { jwt: '${vault.workloads["eks"].roles["sign"]}' },
                },
            },
        },
    },
};

describe("ProductionVault in YAML, with two administrators", function () {
    this.timeout(300_000);
    this.bail(true);
    let project: LanguageProject;
    let server: RunningVault | undefined;
    let intermediate: Rung;
    let folder = "";
    const eks = { issuer: "https://oidc.example.org", publicKeys: [createSigningKey().keySet] };

    const runAs = (name: string, ...args: string[]) =>
        project.run(
            "env",
            `VAULT_CLIENT_CERT=${name}.pem`,
            `VAULT_CLIENT_KEY=../${name}-key.pem`,
            "pulumi",
            "--cwd",
            folder,
            ...args,
            "--stack",
            "test",
        );
    const up = (name: string) => runAs(name, "up", "--yes", "--skip-preview");
    const readOutput = (name: string) => runAs("ada", "stack", "output", name);

    function writeProgram(others: object = {}, more: object = {}): void {
        const properties = {
            ...PRODUCTION_ARGS,
            address: server?.url,
            issuer: { workloads: { backup: { name: "backup", namespace: "vault" } } },
            access: { workloads: { eks } },
            ...more,
        };
        const program = {
            name: "gateway",
            runtime: "yaml",
            plugins: { providers: [{ name: "portcullis", path: ROOT }] },
            resources: { vault: { type: "portcullis:ProductionVault", properties }, ...others },
            outputs: {
                intermediate: '${vault.requests["intermediate"]}',
                server: '${vault.requests["server"]}',
                issuer: "${vault.issuerRequest}",
            },
        };
        writeFiles(folder, { "Pulumi.yaml": stringify(program, { aliasDuplicateObjects: false }) });
    }

    /** Lists the consumers that a preview would create children for. There is no Kubernetes cluster to deploy them to. */
    async function previewConsumers(name: string): Promise<readonly string[]> {
        writeProgram(CONSUMERS);
        const plan = await runAs(name, "preview", "--json");
        writeProgram();
        return ["VaultMonitoring", "VaultBackup", "CertIssuers"].filter((type) => plan.includes(`:${type}$`));
    }

    before(async function () {
        this.timeout(OPENING);
        await requireProviders(this, "vault");
        const plugins = await choosePlugins(["aws", "kubernetes", "vault"], {
            cli: await findPulumi(),
            workDir: ROOT,
        });
        const host = foundOrSkip(this, await findLanguageHost("yaml")).path;
        project = await openExample("yaml/gateway-tls", {
            host,
            plugins,
            config: { "aws:region": "eu-west-3" },
            environment: { INTERMEDIATE_PASSPHRASE: PASSPHRASE },
        });
        ({ folder } = project);
    });
    after(async () => {
        await server?.end();
        await project.close();
    });

    it("makes the requests, while its consumers wait", async function () {
        assert.deepEqual(await previewConsumers("ada"), []);
        assert.match(await up("ada"), /Put the signed files next to the program/);
        const { root } = await makeTiers();
        const request = await readOutput("intermediate");
        const key = decryptPrivateKey(
            readFileSync(join(folder, "intermediate-ca-key.pem"), "utf8"),
            PASSPHRASE,
        );
        const permittedDnsDomains = ["apps.example.org", "vault.example.org"];
        intermediate = {
            request,
            key,
            pem: await certified("intermediate", request, root, { permittedDnsDomains }),
        };
        const certificate = await certified("server", await readOutput("server"), intermediate, {
            names: SERVER_NAMES,
        });
        // The root is in DER, as from a company's authority, which the Vault provider cannot read.
        writeFiles(folder, {
            ...HOLDER_FILES,
            "root-ca.pem": new X509Certificate(root.pem).raw,
            "intermediate-ca.pem": intermediate.pem,
            "vault.pem": certificate,
        });
        for (const name of ["ada", "ben"]) {
            const { certificatePem, privateKeyPem } = await createAdministrator(name);
            writeFiles(folder, { [`${name}.pem`]: certificatePem, [`../${name}-key.pem`]: privateKeyPem });
        }
        const state = await runAs("ada", "stack", "export", "--show-secrets");
        const serverKey = z
            .string()
            .parse(/-----BEGIN PRIVATE KEY.*?END PRIVATE KEY-----/.exec(state)?.[0])
            .replaceAll(/\\+n/g, "\n");
        const directory = join(folder, "..");
        writeFiles(directory, { "node.pem": certificate + intermediate.pem, "node-key.pem": serverKey });
        const tls = { certificate: join(directory, "node.pem"), privateKey: join(directory, "node-key.pem") };
        server = await startSingleNode({ program: foundOrSkip(this, await findOpenBao()), directory, tls });
    });

    it("initialises the cluster, but not without a certificate to sign in with", async () => {
        assert.deepEqual(await previewConsumers("ada"), ["VaultMonitoring", "VaultBackup"]);
        await assert.rejects(
            project.run("pulumi", "preview"),
            /no administrator's certificate to sign in with/,
        );
        assert.match(await up("ada"), /Write the output `issuerRequest`/);
    });

    it("is refreshed and finished by the other administrator, in a clone with only that key", async () => {
        folder = join(project.folder, "..", "clone");
        cpSync(project.folder, folder, { recursive: true, filter: (path) => !path.endsWith("-key.pem") });
        for (const name of ["../ada-key.pem", "root-ca.pem", "provider-roots.pem", "intermediate-ca-key.pem"])
            rmSync(join(project.folder, name));
        await runAs("ben", "preview", "--expect-no-changes");
        await runAs("ben", "refresh", "--yes", "--skip-preview");
        writeFiles(folder, {
            "issuer.pem": await certified("issuer", await readOutput("issuer"), intermediate),
        });
        assert.equal((await previewConsumers("ben")).length, 3);
        writeProgram({}, { deletionProtection: false });
        assert.doesNotMatch(await up("ben"), /no certificate for|replaced/);
        assert.doesNotMatch(await runAs("ben", "stack", "export"), /(ada|ben)-key|PRIVATE KEY-----\\n/);
    });

    it("is taken down without reaching Vault", async () => {
        await server?.end();
        await runAs("ben", "destroy", "--yes", "--skip-preview");
        assert.doesNotMatch(await runAs("ben", "stack", "export"), /urn:pulumi/);
    });
});
