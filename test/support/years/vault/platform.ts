/** Connects the stack to the modelled services, holds what people and clients were handed, and runs the manual's commands. */
import assert from "node:assert/strict";
import type { TypeToken } from "../../../../provider/catalogue";
import { generatePrivateKey } from "../../../../provider/pki/x509/keys";
import type { VaultAccess } from "../../../../provider/vault/client/connect";
import type { OwnMocks } from "../../../../sdk/testing/options";
import type { Providers } from "../../../../sdk/testing/providers/contract";
import { PackageProviders } from "../../../../sdk/testing/providers/package-providers";
import { parseTypeToken } from "../../../../sdk/testing/resource-types";
import { asProperties, revealSecrets } from "../../../../sdk/testing/values";
import { client, pairOf, type Pair } from "../../pki/certificates";
import { DAY_MS, type Calendar } from "../calendar";
import { SimulatedStack, type UpResult } from "../simulated-stack";
import { Folder } from "./folder";
import { ModelMount, type Leaf } from "./mount";
import { Arguments, declarePlatform } from "./program";
import { ModelCluster } from "./server";

/** The administrator as whom Pulumi signs in. */
export const PIPELINE = "platform";

export class Platform {
    readonly folder = new Folder();
    readonly args = new Arguments();
    readonly cluster = new ModelCluster();
    readonly mount = new ModelMount();
    readonly stack = new SimulatedStack({
        config: { "aws:region": "eu-west-3" },
        mocks: this.#createMocks(),
        wrapProviders: (providers, isPreview) => this.#useRealTypes(providers, isPreview),
    });
    /** The certificate that each of today's administrators signs in with. */
    readonly held = new Map<string, Pair>();
    /** Every certificate that an administrator has ever had. */
    readonly everHeld: Pair[] = [];
    /** The roots that are installed on the clients. */
    clientRoots = "";
    /** What a server below the issuer presents. */
    leaf: Leaf | undefined;
    /** The credentials in Pulumi's environment. */
    signIn: { readonly as: string; readonly recoveryToken?: string } = { as: PIPELINE };
    /** Whether updates may fail. People then run a preview, whose refusal leaves everything as it was. */
    isInTrouble = false;
    /** Runs after each update that may not fail. */
    afterUp: (() => void) | undefined;
    /** Writes to resources of this type fail. */
    unreachableType: RegExp | undefined;
    lastUp: UpResult = { printed: [] };

    constructor(readonly calendar: Calendar) {}

    /** The lists that clients can download from the bucket, PEM. */
    get publishedLists(): string {
        return this.stack.state.resources
            .filter(({ type }) => type.endsWith(":BucketObjectv2"))
            .map(({ inputs }) => String(inputs.contentBase64).replaceAll(/.{1,64}/g, "$&\n"))
            .map((base64) => `-----BEGIN X509 CRL-----\n${base64}-----END X509 CRL-----\n`)
            .join("");
    }

    async tryUp({ withPreview = false } = {}): Promise<UpResult> {
        // Pulumi's SDK captures a stack trace for each property of each resource.
        const { stackTraceLimit } = Error;
        Error.stackTraceLimit = 0;
        this.lastUp = await this.stack.up(() => declarePlatform(this.folder, this.args), {
            skipPreview: !withPreview,
        });
        Error.stackTraceLimit = stackTraceLimit;
        if (this.lastUp.error !== undefined) this.calendar.note(`up failed: ${this.lastUp.error}`);
        this.calendar.passMinutes(10);
        this.cluster.reloadTls();
        return this.lastUp;
    }

    async up({ withPreview = this.isInTrouble } = {}): Promise<void> {
        const { error } = await this.tryUp({ withPreview });
        if (this.isInTrouble) return;
        assert.equal(error, undefined);
        this.afterUp?.();
    }

    /** Declares a new self-signed certificate. Pulumi's lasts the guide's 90 days, and a person's a year. */
    async declareAdministrator(name: string, holder = name): Promise<void> {
        const key = await generatePrivateKey("EC-P256");
        const subject = [{ CN: [holder] }];
        const notAfter = new Date(Date.now() + (holder === PIPELINE ? 90 : 365) * DAY_MS);
        const pair = pairOf(
            await client(key, { subject, issuer: subject, notBefore: new Date(), notAfter }, key),
        );
        this.everHeld.push(pair);
        this.args.administrators.set(name, pair.certificatePem);
    }

    useCertificate(name: string, holder = name): void {
        const pair = this.everHeld.find(
            ({ certificatePem }) => certificatePem === this.args.administrators.get(name),
        );
        this.held.set(holder, pair ?? assert.fail(`There is no administrator "${name}".`));
    }

    installTls(): void {
        this.cluster.storeSecret(JSON.stringify(this.stack.outputs.tls));
        this.cluster.reloadTls();
    }

    installRoots(): void {
        this.clientRoots = String(this.stack.outputs.roots);
    }

    /** Like `cmctl renew`. A server keeps its leaf if cert-manager gets no new one. */
    renewLeaf(): void {
        if (this.cluster.isTrustedBy(this.clientRoots)) this.leaf = this.mount.issueLeaf() ?? this.leaf;
    }

    /** Runs a block of shell commands as the manual has it. */
    async run(script: string, up = () => this.up()): Promise<void> {
        for (const line of script.replaceAll("\\\n", "").trim().split("\n")) {
            const command = line.replace(/\s+#.*/, "").trim();
            const [, signing] = /^(?:(?:npx )?portcullis sign|node sign\.js) (.*)/.exec(command) ?? [];
            const [, output, json, rest = ""] =
                /^pulumi stack output (\w+)( --json)? (.*)/.exec(command) ?? [];
            const [, list, listFile = ""] =
                /^bao write auth\/cert\/crls\/(\S+) crl=@(\S+)$/.exec(command) ?? [];
            if (command === "pulumi up") await up();
            else if (signing !== undefined) await this.folder.sign(signing);
            else if (output !== undefined) {
                const value = this.stack.outputs[output];
                this.folder.runShell(
                    `cat ${rest}`,
                    json === undefined ? String(value) : JSON.stringify(value),
                );
            } else if (list !== undefined) {
                this.#signInProvider();
                this.cluster.storeList(list, this.folder.read(listFile));
            } else if (/^(cat|cp|mkdir|mv|rm) /.test(command)) this.folder.runShell(command);
            else assert.match(command, /^export INTERMEDIATE_PASSPHRASE=/, `Unknown command: ${command}`);
        }
    }

    /** Signs in like a Vault provider that names the pipeline's role. */
    #signInProvider(): void {
        const roots = this.folder.readIfExists("trusted-roots.pem") ?? this.folder.read("root-ca.pem");
        if (!this.cluster.isTrustedBy(roots)) throw new Error("The Vault provider cannot verify the server.");
        const certificate = this.held.get(PIPELINE)?.certificatePem ?? "";
        if (this.cluster.findRole(certificate, `administrator-${PIPELINE}`) === undefined)
            throw new Error("The Vault provider cannot sign in.");
    }

    #createMocks(): OwnMocks {
        return {
            newResource: ({ type, name, inputs }) => {
                if (this.unreachableType?.test(type) === true) throw new Error(`Cannot reach ${name}.`);
                const plain = revealSecrets(asProperties(inputs));
                if (name === "cluster-tls-version") this.cluster.storeSecret(String(plain.secretString));
                if (!type.startsWith("vault:")) return undefined;
                this.#signInProvider();
                return { state: this.mount.write(type, plain) };
            },
            call: ({ token, inputs }) => {
                if (!token.startsWith("vault:")) return undefined;
                this.#signInProvider();
                return this.mount.read(token, asProperties(inputs));
            },
        };
    }

    /** Unlike users' unit tests, this one has the keys of its certificates, and a cluster. */
    #useRealTypes(providers: Providers, isPreview: boolean): Providers {
        const identity = this.held.get(this.signIn.as);
        const access: VaultAccess = {
            identity,
            recoveryToken: this.signIn.recoveryToken,
            open: ({ caCertificatePem = "" }) =>
                this.cluster.connect(caCertificatePem, identity?.certificatePem ?? ""),
        };
        const realTypes = new Map<TypeToken, unknown>([
            ["pki:CertificateRequest", undefined],
            ["pki:SignedCertificates", undefined],
            ["vault:TlsFilesCheck", undefined],
            ["vault:VaultInitialization", access],
        ]);
        const own = new PackageProviders(this.stack.state, {}, isPreview, realTypes);
        return {
            ...providers,
            apply(resource, old) {
                const token = resource.isCustom ? parseTypeToken(resource.type) : undefined;
                return token === undefined ? providers.apply(resource, old) : own.apply(token, resource, old);
            },
        };
    }
}
