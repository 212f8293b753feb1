/** The Vault example with all that it runs on: a folder that people hand files in to, an operator, a real server, a real API server. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { decryptPrivateKey } from "../../../provider/pki/x509/keys";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack, type RunResult, type UpResult } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { runPulumiProgram } from "../../../tools/quickstart/program";
import { findOpenBao } from "../../../tools/services/vault/programs";
import type { RunningVault } from "../../../tools/services/vault/single-node";
import { backupDefinitions, certificateDefinitions } from "../kubernetes/crds";
import { publishIssuer } from "../kubernetes/service-accounts";
import { EXAMPLE_CONFIG } from "../shared/releases/vault-example";
import { LateNode, type TlsFiles } from "./cluster/late-node";
import { foundOrSkip, type Skippable } from "../shared/skip";
import type { Pair } from "../shared/holders";
import { openKubernetes, type KubernetesGround } from "../kubernetes/kubernetes";
import { makeGpgHolders, type PgpHolders } from "../pki/pgp-holders";
import { shellBlocks } from "../shared/pages";
import { linesOf, toldBy } from "../shared/secrets";
import { openOperator, PASSPHRASE, WITH_PASSPHRASE, type Operator } from "../pki/signing";
import { VaultGate } from "./vault-gate";

const ROOT = resolve(__dirname, "..", "..", "..");
const EXAMPLE = join(ROOT, "examples", "vault", "index.ts");
const KEY_FILE_PASSPHRASE = "purple-monkey-dishwasher-47";
const HOLDERS = ["alice", "bob", "carol"] as const;
const DOMAINS = ["priv.cloud.example.org", "vault.cloud.example.org", "cluster.local"];

export class VaultPlatform {
    /** What every run told anybody, by what it was. */
    public readonly told: [string, string][] = [];
    /** Whatever may stand nowhere in clear. */
    public readonly secrets: string[] = [];
    /** The one node. */
    public server: RunningVault | undefined;
    /** Between the engine and the node, where a root token is seen that is gone by the end. */
    public gate: VaultGate | undefined;
    /** What the cluster's secret holds. */
    public tls: TlsFiles | undefined;
    /** Changes the example's source for later runs. */
    public edit = (source: string): string => source;
    #stack: EngineStack | undefined;
    /** Whose certificates the gate passes on. */
    readonly #people: Pair[] = [];

    private constructor(
        public readonly directory: string,
        /** Where the example looks for what was handed in. */
        public readonly folder: string,
        public readonly operator: Operator,
        private readonly holders: PgpHolders,
        public readonly kubernetes: KubernetesGround,
        private readonly node: LateNode,
    ) {}

    /** Where a part is missing, what the hook is for is skipped. */
    static async open(hook: Skippable): Promise<VaultPlatform> {
        const directory = mkdtempSync(join(tmpdir(), "portcullis-vault-platform-"));
        const folder = join(directory, "handed-in");
        mkdirSync(folder);
        const definitions = [await certificateDefinitions(), await backupDefinitions()];
        const namespaces = ["cert-manager", "infrastructure", "vault"];
        const node = await LateNode.reserve(foundOrSkip(hook, await findOpenBao()), join(directory, "node"));
        const kubernetes = await openKubernetes(hook, join(directory, "kubernetes"), definitions, namespaces);
        const holders = await makeGpgHolders(HOLDERS.length);
        return new VaultPlatform(directory, folder, openOperator(), holders, kubernetes, node);
    }

    get stack(): EngineStack {
        assert.ok(this.#stack);
        return this.#stack;
    }

    /** What AWS's stand-in was asked for. */
    get record(): string {
        return join(this.directory, "aws.record");
    }

    async openStack(search?: Parameters<typeof findPulumi>[0]): Promise<void> {
        const cli = await findPulumi(search);
        const plugins = await choosePlugins(["aws", "kubernetes", "vault"], { cli, workDir: ROOT });
        const notice = describeSubstitutes(plugins);
        if (notice !== undefined) console.log(`    ${notice}`);
        const { kubeconfig } = this.kubernetes;
        this.secrets.push(parseKubeconfig(kubeconfig).token);
        // The test's API server issues the tokens, in place of EKS.
        const issuer = JSON.stringify(await publishIssuer(this.kubernetes));
        const edit = (source: string): string =>
            this.edit(source).replace("issuer: kubernetes.oidcIssuer", `...${issuer}`);
        this.node.route = (server, tls) => this.#openGate(server, tls);
        this.#stack = await openStack({
            project: "example-vault",
            stack: "test",
            program: () => {
                this.node.watchProgram();
                return Promise.resolve(runPulumiProgram(EXAMPLE, edit));
            },
            directory: join(this.directory, "stack"),
            workDir: ROOT,
            // The second run creates the whole platform, while other rehearsals run beside it.
            timeoutMs: 480_000,
            cli,
            plugins,
            config: {
                "example-vault:folder": this.folder,
                "example-vault:binary": JSON.stringify(EXAMPLE_CONFIG.binary),
                // As through a tunnel, which is opened while the second update waits for it.
                "example-vault:address": this.node.address,
                "aws:region": "eu-west-3",
                "kubernetes:kubeconfig": { secret: kubeconfig },
            },
            environment: {
                INTERMEDIATE_PASSPHRASE: KEY_FILE_PASSPHRASE,
                // The administrator deploys from a machine that keeps the snapshot before an upgrade.
                CI: "false",
                VAULT_CLIENT_CERT: join(this.folder, "administrator.pem"),
                VAULT_CLIENT_KEY: join(this.folder, "administrator-key.pem"),
                PORTCULLIS_AWS_RECORD: this.record,
            },
        });
    }

    /** A preview, which it gives as well, and an update. */
    async up(): Promise<UpResult & { readonly preview: RunResult }> {
        const preview = await this.stack.preview({ diff: true });
        const result = await this.stack.up({ diff: true });
        const { outputs: _clear, ...others } = result;
        this.told.push(["a preview", toldBy(preview)], ["an update", toldBy(others)]);
        return { ...result, preview };
    }

    handIn(name: string, text: string): void {
        writeFileSync(join(this.folder, name), text);
    }

    /** Makes a root, signs the requests of the intermediate and of the server, and hands in what came of it. */
    async sign(requests: Readonly<Record<"intermediate" | "server", string>>): Promise<void> {
        const { operator } = this;
        operator.write("intermediate.csr", requests.intermediate);
        operator.write("vault.csr", requests.server);
        await operator.signed(
            ...["root", "--common-name", "Example Root", "--key", "root-key.pem", "--out", "root-ca.pem"],
            ...[...WITH_PASSPHRASE, "--yes"],
        );
        await operator.signed(
            ...["csr", "--tier", "intermediate", "--csr", "intermediate.csr", "--ca", "root-ca.pem"],
            ...["--key", "root-key.pem", "--out", "intermediate-ca.pem", ...WITH_PASSPHRASE, "--yes"],
            ...DOMAINS.flatMap((domain) => ["--permitted-dns", domain]),
        );
        operator.write("intermediate-ca-key.pem", this.#read("intermediate-ca-key.pem"));
        await this.signBelow("server", "vault.csr", "vault.pem");
        const rootKey = decryptPrivateKey(operator.read("root-key.pem"), PASSPHRASE);
        const intermediateKey = decryptPrivateKey(this.#read("intermediate-ca-key.pem"), KEY_FILE_PASSPHRASE);
        this.secrets.push(
            ...[...linesOf(rootKey), ...linesOf(intermediateKey)],
            ...[PASSPHRASE, KEY_FILE_PASSPHRASE],
        );
        for (const [tier, key, passphrase] of [
            ["root", "root-key.pem", PASSPHRASE],
            ["intermediate", "intermediate-ca-key.pem", KEY_FILE_PASSPHRASE],
        ] as const) {
            const files = ["--ca", `${tier}-ca.pem`, "--key", key, "--out", `${tier}.crl`];
            await operator.sign(["crl", ...files, "--passphrase-variable", "PASSPHRASE", "--yes"], {
                PASSPHRASE: passphrase,
            });
        }
        for (const name of ["root-ca.pem", "intermediate-ca.pem", "root.crl", "intermediate.crl"])
            this.handIn(name, operator.read(name));
    }

    /** Signs the operator's request by the intermediate, and hands the certificate in. */
    async signBelow(tier: "server" | "issuer", request: string, certificate: string): Promise<void> {
        const ran = await this.operator.sign(
            [
                ...["csr", "--tier", tier, "--csr", request, "--ca", "intermediate-ca.pem"],
                ...["--key", "intermediate-ca-key.pem", "--passphrase-variable", "INTERMEDIATE_PASSPHRASE"],
                ...["--out", certificate, "--yes"],
            ],
            { INTERMEDIATE_PASSPHRASE: KEY_FILE_PASSPHRASE },
        );
        assert.equal(ran.code, 0, ran.stderr);
        this.handIn(certificate, this.operator.read(certificate));
    }

    /** Hands in who administers the cluster and who holds its shares. */
    introduce(): void {
        this.#people.push(this.#makeAdministrator("administrator"));
        this.holders.holders.forEach(({ publicKey }, index) => {
            this.handIn(`${HOLDERS[index] ?? ""}.asc`, publicKey);
        });
    }

    async #openGate(server: RunningVault, tls: TlsFiles): Promise<string> {
        [this.server, this.tls] = [server, tls];
        this.secrets.push(...linesOf(tls.privateKey));
        this.gate = await new VaultGate(server.url, {
            tls: { certificatePem: tls.certificate, privateKeyPem: tls.privateKey },
            clients: this.#people,
        }).open();
        return this.gate.url;
    }

    /** Adds to the secrets: the recovery shares, encrypted and as their holders read them, and the root token that came with them. */
    async learnShares(encrypted: readonly string[]): Promise<void> {
        const answer = this.gate?.calls.find(({ path }) => path === "/v1/sys/init")?.answer;
        // The server's answer to this call always holds the token.
        const { root_token: token } = JSON.parse(answer ?? "{}") as { readonly root_token: string };
        assert.equal(encrypted.length, HOLDERS.length);
        const shares = await Promise.all(
            this.holders.holders.map(({ decrypt }, index) => decrypt(encrypted[index] ?? "")),
        );
        this.secrets.push(token, ...encrypted, ...shares.map((share) => share.trim()));
    }

    async close(): Promise<void> {
        await this.gate?.close();
        await this.node.end();
        await this.kubernetes.end();
        this.operator.close();
        this.holders.close();
        rmSync(this.directory, { recursive: true, force: true });
    }

    /** Runs the manual's commands that renew the administrator's certificate, with this stack for `pulumi up`. */
    async renewAdministrator(): Promise<void> {
        const [block = ""] = shellBlocks("docs/operate/vault.md", "Renew an administrator's certificate");
        for (const commands of block.split(/^pulumi up.*$/m).slice(0, -1)) {
            execFileSync("sh", ["-ec", commands], { cwd: this.folder, stdio: "pipe" });
            if (existsSync(join(this.folder, "administrator-next.pem"))) {
                const privateKeyPem = this.#read("administrator-next-key.pem");
                this.secrets.push(...linesOf(privateKeyPem));
                this.#people.push({ certificatePem: this.#read("administrator-next.pem"), privateKeyPem });
            }
            await this.stack.up({ outputs: false });
        }
    }

    /** A certificate for TLS clients, of its own key, as an administrator hands it in. */
    #makeAdministrator(name: string): Pair {
        this.operator.openssl(
            ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"],
            ...["-days", "90", "-subj", "/CN=platform", "-addext", "extendedKeyUsage=clientAuth"],
            ...["-addext", "basicConstraints=critical,CA:FALSE"],
            ...["-keyout", join(this.folder, `${name}-key.pem`)],
            ...["-out", join(this.folder, `${name}.pem`)],
        );
        const privateKeyPem = this.#read(`${name}-key.pem`);
        this.secrets.push(...linesOf(privateKeyPem));
        return { certificatePem: this.#read(`${name}.pem`), privateKeyPem };
    }

    #read(name: string): string {
        return readFileSync(join(this.folder, name), "utf8");
    }
}
