/** Every exported resource and component works under the package's mocks, and none crashes under Pulumi's usual ones. */
import { sign } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, it, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { GENESIS } from "../../../../provider/cloudhsm/ledger/ledger";
import { appendEntry } from "../../../../provider/cloudhsm/ledger/ledger-file";
import {
    createManifest,
    manifestDigest,
    manifestText,
} from "../../../../provider/cloudhsm/manifest/manifest";
import { policyDigest } from "../../../../provider/cloudhsm/quorum/policy";
import * as root from "../../../../sdk";
import * as aws from "../../../../sdk/aws";
import * as cloudhsm from "../../../../sdk/cloudhsm";
import * as kubernetes from "../../../../sdk/kubernetes";
import { deploy, preview } from "../../../../sdk/testing";
import * as vault from "../../../../sdk/vault";
import { makeApprovers, policyOf } from "../../../support/cloudhsm/quorum";
import { currentAuthority } from "../../../support/pki/certificates";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../../../support/pki/pgp-keys";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { programs, type Bag } from "../../../unit/components/shared/programs";
import { material, removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { runUnderEcho } from "./echo";

const LIMIT = 120_000;

type ResourceClass = new (name: string, args: Bag) => pulumi.Resource;

const EXPORTS = { ...root, ...root.outscale, ...root.pki, ...aws, ...cloudhsm, ...kubernetes, ...vault };
const CLASSES = Object.entries<unknown>(EXPORTS).filter(
    (entry): entry is [string, ResourceClass] =>
        typeof entry[1] === "function" && entry[1].prototype instanceof pulumi.Resource,
);

const { resources: SCHEMAS } = z
    .object({ resources: z.record(z.string(), z.object({ required: z.array(z.string()).default([]) })) })
    .parse(JSON.parse(readFileSync("generated/schema.json", "utf8")));

/** Lists the outputs whose types promise a value. */
function listRequiredOutputs(kind: string): readonly string[] {
    return Object.entries(SCHEMAS).find(([token]) => token.endsWith(`:${kind}`))?.[1].required ?? [];
}

const folder = mkdtempSync(join(tmpdir(), "portcullis-exports-"));
const EC = { keyAlgorithm: "EC-P256" } as const;
const OFFICE = { ipRanges: ["203.0.113.0/24"] };
const protect = [{ name: "pulumi", sourceIp: "203.0.113.9" }];

const approvers = makeApprovers(3);
const policy = policyOf(approvers);
const cluster = "cluster-likphkxygsn";
const operation = { action: "createUser", username: "payments", role: "crypto-user" } as const;

/** Returns an operation's manifest, and its arguments with the approvals of the first two approvers. */
function proposeOperation(notAfter = new Date(Date.now() + 86_400_000)) {
    const request = { cluster, requester: "admin1", operation };
    const manifest = createManifest({
        ...request,
        policy: policyDigest(policy),
        previous: GENESIS,
        notAfter,
    });
    const text = manifestText(manifest);
    const approvals = approvers
        .slice(0, 2)
        .map(({ key }) => sign("sha256", Buffer.from(text), key).toString("base64"));
    const ledger = join(folder, "ledger.jsonl");
    return { manifest, args: { ...request, policy, manifest: text, approvals, ledger } };
}

const CLI_PROFILE = {
    profile: "admin",
    roleArn: "arn:aws:iam::123456789012:role/admin",
    signIn: { oidc: { url: "https://login.example.org", clientId: "aws" } },
    path: join(folder, "config"),
};

async function describeInitialization() {
    const { certificatePem: authorityPem } = await currentAuthority("Administrators");
    return {
        address: "https://vault.invalid:8200",
        administrators: [{ name: "ada", authorityPem, commonNames: ["ada"] }],
    };
}

/** The arguments of each class. They are built inside the program, because some refer to other resources. */
async function listArguments(): Promise<Readonly<Record<string, () => Bag>>> {
    const [tls, authority, initialization] = [
        await tlsFiles(),
        await currentAuthority(),
        await describeInitialization(),
    ];
    const { certificatePem, privateKeyPem } = authority;
    const components = Object.entries(programs(tls)).map(
        ([kind, [args = {}]]) => [kind, () => args] as const,
    );
    const declareOffice = () => ({
        name: "office",
        ...OFFICE,
        ruleId: new root.outscale.ApiAccessRule("office", OFFICE).ruleId,
    });
    const { tiers } = material();
    const { args: approvedOperation } = proposeOperation();
    return {
        ...Object.fromEntries(components),
        Provider: () => ({ profile: "other" }),
        AccessKey: () => ({ lifetime: "60d" }),
        ApiAccessPlan: () => ({ rules: [{ name: "office", ...OFFICE }], protect }),
        ApiAccessPolicy: () => ({ requireTrustedEnv: false }),
        ApiAccessProof: () => ({ rules: [declareOffice()], protect }),
        ApiAccessRule: () => OFFICE,
        ApiAccessRuleRecord: () => ({ ipRanges: ["0.0.0.0/0"] }),
        RetiredApiAccessRule: () => ({
            ipRanges: ["0.0.0.0/0"],
            protect,
            proof: new root.outscale.ApiAccessProof("proof", { rules: [declareOffice()], protect }).id,
        }),
        Ca: () => ({ caPem: certificatePem }),
        KeyAudit: () => ({}),
        SdkProfile: () => ({
            client: "sdk",
            profile: "own",
            path: join(folder, "config.json"),
            accessKeyId: "ABCDEFGHIJ0123456789",
            secretKey: "0123456789ABCDEFGHIJ0123456789ABCDEFGHIJ",
        }),
        CertificateAuthority: () => ({ commonName: "Example", ...EC }),
        ClientCertificate: () => ({
            commonName: "ada",
            authorityCertificatePem: certificatePem,
            authorityPrivateKeyPem: privateKeyPem,
            ...EC,
        }),
        CertificateRequest: () => ({
            tier: "server",
            commonName: "vault.example.org",
            dnsNames: ["vault.example.org"],
            ...EC,
        }),
        SignedCertificates: () => ({ signed: { root: tiers.root } }),
        Pkcs12Bundle: () => ({ certificatePem, privateKeyPem, password: "purple-monkey-dishwasher-53" }),
        CliProfile: () => CLI_PROFILE,
        QuorumPolicy: () => ({ cluster, ...policy }),
        ApprovedOperation: () => approvedOperation,
        VaultInitialization: () => ({
            ...initialization,
            secretsManager: { prefix: "shares", region: "eu-west-3" },
        }),
    };
}

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => {
    removeMaterial();
    rmSync(folder, { recursive: true });
});

let loading: ReturnType<typeof listArguments> | undefined;

describe.each(CLASSES)("%s", (kind, Class) => {
    async function loadProgram(): Promise<() => Bag> {
        const buildArgs = (await (loading ??= listArguments()))[kind];
        if (buildArgs === undefined)
            throw new Error(`Add arguments for ${kind} to listArguments in ${__filename}.`);
        return () => {
            const resource = new Class("main", buildArgs());
            // Inputs that the program leaves out are not properties of the instance.
            const names = listRequiredOutputs(kind).filter((name) => name in resource);
            return Object.fromEntries(
                names.map((name): [string, unknown] => [name, Reflect.get(resource, name)]),
            );
        };
    }

    it(
        "deploys with all its outputs, keeps them in an update, and writes no file",
        async () => {
            const program = await loadProgram();
            let names: string[] = [];
            const stack = await deploy(() => {
                const outputs = program();
                names = Object.keys(outputs);
                return outputs;
            });
            const { outputs } = stack;
            expect(names.filter((name) => outputs[name] === undefined)).toEqual([]);
            expect((await stack.preview(program)).changes).toEqual([]);
            await stack.update(program);
            expect(stack.outputs).toEqual(outputs);
            expect(readdirSync(folder)).toEqual([]);
        },
        LIMIT,
    );

    it(
        "is planned by a first preview, which writes no file",
        async () => {
            const { changes } = await preview(await loadProgram());
            expect(changes).toContainEqual(expect.objectContaining({ operation: "create", name: "main" }));
            expect(readdirSync(folder)).toEqual([]);
        },
        LIMIT,
    );

    it("runs under Pulumi's usual mocks", async () => runUnderEcho(await loadProgram()), LIMIT);
});

it("has looked at every entry point that exports resources", () => {
    const { exports } = z
        .object({ exports: z.looseObject({}) })
        .parse(JSON.parse(readFileSync("package.json", "utf8")));
    const withoutResources = ["./fleet", "./package.json", "./policy", "./runtime", "./testing"];
    const paths = Object.keys(exports).filter((path) => !withoutResources.includes(path));
    expect(paths.sort()).toEqual([".", "./aws", "./cloudhsm", "./kubernetes", "./vault"]);
});

describe("an ApprovedOperation", () => {
    const run = async (args: cloudhsm.ApprovedOperationArgs) => {
        const { outputs } = await deploy(() => {
            const { digest, approvedBy, entry } = new cloudhsm.ApprovedOperation("payments", args);
            return { digest, approvedBy, entry };
        });
        return outputs;
    };
    const { manifest, args } = proposeOperation();
    const expired = proposeOperation(new Date(Date.now() - 1000));

    it("has its manifest's digest and approvers", async () => {
        expect(await run(args)).toMatchObject({
            digest: manifestDigest(manifest),
            approvedBy: ["admin1", "admin2"],
        });
    });

    it.each([
        ["without a manifest", { ...args, manifest: join(folder, "missing.json") }, "portcullis propose"],
        ["with too few approvals", { ...args, approvals: args.approvals.slice(1) }, "portcullis approve"],
        ["with an expired manifest", expired.args, "expired"],
    ])("is refused %s", async (_what, refused, message) => {
        await expect(run(refused)).rejects.toThrow(message);
    });

    it("passes after its manifest has expired, if the ledger says that it is done", async () => {
        const { ledger, requester } = expired.args;
        const { nonce } = expired.manifest;
        const clock = { now: () => new Date(), sleep: () => Promise.resolve() };
        const at = new Date().toISOString();
        const event = {
            at,
            manifest: manifestDigest(expired.manifest),
            nonce,
            cluster,
            requester,
            operation,
            approvers: ["admin2", "admin3"],
        };
        try {
            await appendEntry(ledger, clock, { ...event, event: "begun" });
            const { digest: entry } = await appendEntry(ledger, clock, { ...event, event: "done" });
            expect(await run(expired.args)).toMatchObject({ entry, approvedBy: event.approvers });
        } finally {
            rmSync(ledger);
        }
    });
});

it("tells who approves in a QuorumPolicy, and refuses to replace them all", async () => {
    const program = (names: readonly string[]) => () => {
        const renamed = approvers.map((approver, index) => ({ ...approver, username: names[index] ?? "" }));
        return new cloudhsm.QuorumPolicy("quorum", { cluster, ...policyOf(renamed) });
    };
    const stack = await deploy(program(["ada", "bob", "carol"]));
    expect(["ada", "dave"].map((approver) => stack.admits("quorum", { approver }))).toEqual([true, false]);
    await expect(stack.preview(program(["dave", "erin", "frank"]))).rejects.toThrow("would lock out");
    await expect(stack.update(program(["dave", "erin", "frank"]))).rejects.toThrow("would lock out");
});

it("gives a CliProfile its real command line", async () => {
    const { outputs } = await deploy(() => ({
        line: new aws.CliProfile("admin", CLI_PROFILE).credentialProcess,
    }));
    expect(outputs.line).toMatch(/^portcullis credentials .*https:\/\/login\.example\.org.*role\/admin/);
});

it("gives a VaultInitialization a share for each holder or secret", async () => {
    const args = await describeInitialization();
    const holders = [HOLDER_A, HOLDER_B, HOLDER_C];
    const { outputs } = await deploy(() => {
        const byPgp = new vault.VaultInitialization("a", {
            ...args,
            pgpKeys: holders.map(({ armored }) => armored),
        });
        const secretsManager = { prefix: "shares", region: "eu-west-3" };
        const inSecrets = new vault.VaultInitialization("b", {
            ...args,
            address: "https://b.invalid:8200",
            secretsManager,
            recoveryShares: 3,
        });
        return {
            count: byPgp.encryptedShares.apply((shares) => shares?.length),
            holders: byPgp.pgpFingerprints,
            secrets: inSecrets.shareSecrets,
        };
    });
    expect(outputs).toEqual({
        count: 3,
        holders: holders.map(({ fingerprint }) => fingerprint),
        secrets: ["shares-1", "shares-2", "shares-3"],
    });
});
