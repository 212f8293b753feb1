/** ProductionVault under the package's mocks: its three runs, its files, and what it refuses. */
import { X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as aws from "@pulumi/aws";
import * as pulumi from "@pulumi/pulumi";
import { assessStack } from "../../../../../cli/status/assess";
import { findMisplaced } from "../../../../../components/vault/production-vault/misplaced";
import { ARGUMENTS } from "../../../../../generated/component-arguments";
import { parseStateDetails } from "../../../../../provider/engine/state/exported-state";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { initializationSchema } from "../../../../../provider/vault/initialization/inputs";
import { CertIssuers, VaultMonitoring } from "../../../../../sdk/kubernetes";
import { deploy, preview, type TestStack } from "../../../../../sdk/testing";
import { OfflineAuthority, ProductionVault } from "../../../../../sdk/vault";
import { DAY } from "../../../../support/pki/certificates";
import { EXPIRED, RSA } from "../../../../support/pki/pgp-keys";
import { certified, makeTiers, SERVER_NAMES, type Tiers } from "../../../../support/pki/tiers";
import { commentOn } from "../../shared/widening/sweep";
import { exportMockedStack } from "../../../../support/status/mocked-export";
import {
    createAdministrator,
    HOLDER_FILES,
    PRODUCTION_ARGS,
    writeFiles,
} from "../../../../support/vault/production-files";
import { useEnvironment } from "../../../../unit/cleanup";

const LIMIT = 120_000;
const setVariable = useEnvironment();
const directory = mkdtempSync(join(tmpdir(), "portcullis-production-"));
const folder = join(directory, "files");
const eks = { issuer: "https://oidc.example.org/main" };
let tiers: Tiers;
let files: Record<string, string>;

const declare = (more: object = {}, name = "main", opts?: pulumi.ComponentResourceOptions) =>
    new ProductionVault(name, { ...PRODUCTION_ARGS, folder, access: { workloads: { eks } }, ...more }, opts);
const program = (more?: object) => () => {
    const {
        stage,
        clusterStage,
        issuerRequest,
        shares,
        shareChange,
        url,
        caBundle,
        signPath,
        limits,
        workloads,
        nodes,
        certificates,
    } = declare(more);
    return {
        stage,
        clusterStage,
        issuerRequest,
        shares,
        shareChange,
        url,
        caBundle,
        signPath,
        limits,
        workloads,
        nodes,
        certificates,
    };
};
const findInputs = ({ resources }: Pick<TestStack, "resources">, suffix: string) =>
    resources.find(({ name }) => name === `main-${suffix}`)?.inputs;

function resetFolder(content: Readonly<Record<string, string>> = {}): void {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    writeFiles(folder, content);
}

beforeAll(async () => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    tiers = await makeTiers();
    const permittedDnsDomains = ["apps.example.org", "vault.example.org"];
    files = {
        ...HOLDER_FILES,
        "root-ca.pem": tiers.root.pem,
        "intermediate-ca.pem": await certified("intermediate", tiers.intermediate.request, tiers.root, {
            permittedDnsDomains,
        }),
        "vault.pem": tiers.server.pem,
        "issuer.pem": tiers.issuer.pem,
        "ada.pem": (await createAdministrator("ada")).certificatePem,
        "ben.pem": (await createAdministrator("ben")).certificatePem,
    };
}, LIMIT);
afterAll(() => {
    jest.restoreAllMocks();
    rmSync(directory, { recursive: true });
});

describe("the first run", () => {
    beforeEach(() => {
        resetFolder();
    });

    test(
        "names the files of the next step, and has empty outputs",
        async () => {
            const { warnings, messages, outputs } = await preview(program());
            expect(warnings).toEqual([]);
            for (const text of ["--permitted-dns apps.example.org", `into ${folder}`, "ben.pem", "carol.asc"])
                expect(messages.join()).toContain(text);
            expect(messages.join()).not.toContain("signed: {");
            expect(outputs).toMatchObject({
                clusterStage: "requests",
                issuerRequest: "",
                shares: [],
                shareChange: {},
                workloads: { eks: { roles: { sign: { role: "" } } } },
            });
        },
        LIMIT,
    );

    test.each<[string, object]>([
        ["cluster.nodes: ", { cluster: { nodes: 4 } }],
        ["cluster.volumeSise: Unknown", { cluster: { volumeSise: 30 } }],
        ["subnetIds: ", { subnetIds: ["subnet-0a1b2c3d4e5f60711"] }],
        ["initialization.recoveryThreshold: ", { initialization: { recoveryThreshold: 3 } }],
        ["shareHolders: Each key gets one share", { shareHolders: ["a.asc", "b.asc"] }],
        ["shareHolders: The recovery shares cannot be delivered", { shareHolders: undefined }],
        ["shareHolders[2]: It is the same", { shareHolders: ["a.asc", "b.asc", "a.asc"] }],
        ["shareHolders[0]: Give the name", { shareHolders: Object.values(HOLDER_FILES) }],
        ["administrators: Give at least one", { administrators: [] }],
        ["administrators[0]: Give exactly one", { administrators: [{ name: "ada" }] }],
        [
            "administrators[1].name: It is the same",
            { administrators: ["a", "b"].map((certificateFile) => ({ name: "ada", certificateFile })) },
        ],
        ["issuer.leafLifetime: ", { issuer: { leafLifetime: "soon" } }],
        ["access.oidc: It is missing", { access: { groups: { all: { administrators: true } } } }],
        [
            'access.workloads["eks"].issuerRoles: ',
            { access: { workloads: { eks: { ...eks, issuerRoles: ["drill"] } } } },
        ],
        ["authority.revocation.url: ", { authority: { revocation: { url: "lists" } } }],
        [
            "authority.server.dnsNames: The list lacks",
            { authority: { server: { dnsNames: ["other.example.org"] } } },
        ],
        [
            "authority.intermediate.permittedDnsDomains: The list does not cover vault.",
            { authority: { intermediate: { permittedDnsDomains: ["apps.example.org"] } } },
        ],
        ["domains: ", { domains: ["example.org"] }],
        ["folder: Cannot read", { folder: join(folder, "absent") }],
        ["enableSsm: The argument does not belong here. Set `cluster.enableSsm`.", { enableSsm: true }],
        [
            "cluster.upgrades.address: ProductionVault sets",
            { cluster: { upgrades: { address: "https://127.0.0.1" } } },
        ],
    ])("refuses %s", async (text, more) => {
        await expect(preview(program(more))).rejects.toThrow(`- ${text}`);
    });

    test.each(
        Object.entries({
            authority: ARGUMENTS.OfflineAuthority,
            cluster: ARGUMENTS.VaultCluster,
            initialization: initializationSchema.shape,
            issuer: ARGUMENTS.VaultPki,
            access: ARGUMENTS.VaultAccess,
        }),
    )("takes or refuses every argument of the %s", (part, all) => {
        const taken = ARGUMENTS.ProductionVault?.[part]?.of ?? {};
        for (const key of Object.keys(all ?? {}))
            expect([key, findMisplaced({ [part]: { [key]: 1 } }).length]).toEqual([
                key,
                key in taken ? 0 : 1,
            ]);
    });

    test("waits for a late output that only the second run would use", async () => {
        const late = () => declare({ cluster: { volumeKeyArn: pulumi.output(sleep(300, "key")) } });
        await expect(preview(late)).rejects.toThrow("- cluster.volumeKeyArn: ");
    });

    test("refuses two in one folder", async () => {
        await expect(preview(() => [declare(), declare({}, "other")])).rejects.toThrow(
            'also the folder of "main"',
        );
    });

    test(
        "refuses to replace a program that wires the parts itself",
        async () => {
            const privateKeyFile = {
                path: join(folder, "intermediate-ca-key.pem"),
                passphraseVariable: "PASSPHRASE",
            };
            const stack = await deploy(
                () =>
                    new OfflineAuthority("example", {
                        intermediate: { privateKeyFile },
                        server: SERVER_NAMES,
                    }),
            );
            await expect(stack.update(program())).rejects.toThrow("has its key in the same folder");
        },
        LIMIT,
    );
});

describe("with signed files", () => {
    let stack: TestStack;
    let second: Awaited<ReturnType<typeof preview>>;
    beforeAll(async () => {
        resetFolder();
        stack = await deploy(program());
        resetFolder(files);
        rmSync(join(folder, "issuer.pem"));
        second = await stack.preview(program());
        await stack.update(program());
        resetFolder(files);
        await stack.update(program());
    }, LIMIT);
    beforeEach(() => {
        resetFolder(files);
    });

    test(
        "the comment on a pull request shows and counts the gains of every part, by this component's arguments",
        async () => {
            writeFiles(folder, { "dave.asc": RSA.armored });
            const widened = program({
                shareHolders: [...PRODUCTION_ARGS.shareHolders, "dave.asc"],
                cluster: { ...PRODUCTION_ARGS.cluster, sealUsers: ["arn:aws:iam::123456789012:role/intern"] },
                issuer: { allowWildcards: true },
                access: { workloads: { eks, sandbox: { issuer: "https://oidc.example.org/sandbox" } } },
            });
            const { heading, gains } = commentOn(await stack.preview(widened));
            for (const text of [
                RSA.fingerprint,
                "(`cluster.sealUsers`)",
                "`issuer.allowWildcards`",
                "sandbox",
            ])
                expect(gains).toContain(text);
            expect(heading).toContain("4 gain access");
        },
        LIMIT,
    );

    test("the second run does not connect in its preview, and names the third", () => {
        expect(findInputs(second, "provider")?.address).toEqual(pulumi.unknown);
        expect(second.outputs).toMatchObject({
            clusterStage: "signed",
            stage: "requests",
            workloads: { eks: { roles: { sign: { role: "sign" } } } },
        });
        expect(second.warnings).toEqual([]);
        expect(second.messages).toContainEqual(
            expect.stringMatching(/`issuerRequest`.*put issuer\.pem into/),
        );
    });

    test("a run of the engine without an administrator's certificate starts no node", async () => {
        for (const name of ["VAULT_CLIENT_CERT", "VAULT_CLIENT_KEY"]) setVariable(name, undefined);
        const declareInEngine = () => {
            const { argv } = process;
            process.argv = ["node", "@pulumi/pulumi/cmd/run"];
            const engine = jest.spyOn(pulumi.runtime, "getEngine").mockReturnValue({} as never);
            try {
                declare();
            } finally {
                process.argv = argv;
                engine.mockRestore();
            }
        };
        await expect(deploy(declareInEngine)).rejects.toThrow("no administrator's certificate");
    });

    test("the provider's settings name no administrator and no key", () => {
        expect(stack.outputs.stage).toBe("signed");
        expect(stack.outputs.shares).toHaveLength(3);
        expect(findInputs(stack, "provider")?.caCertFile).toBe(join(folder, "root-ca.pem"));
        expect(findInputs(stack, "provider")).not.toHaveProperty("authLoginCert");
        expect(findInputs(stack, "initialization")?.protect).toEqual(["ada", "nodes"]);
    });

    test(
        "other encodings only change the provider's file of roots",
        async () => {
            for (const [name, text] of Object.entries(files))
                writeFiles(folder, { [name]: `\uFEFF${text.replaceAll("\n", "\r\n")}` });
            writeFiles(folder, { "vault.pem": new X509Certificate(tiers.server.pem).raw });
            const planned = await stack.preview(program());
            expect(planned.changes.map(({ name }) => name)).toEqual(["main-provider"]);
            expect(findInputs(planned, "provider")?.caCertFile).toBe(join(folder, "provider-roots.pem"));
        },
        LIMIT,
    );

    test(
        "takes a next root, a next certificate and a tunnel",
        async () => {
            const roots = tiers.root.pem + (await makeTiers("Next")).root.pem;
            writeFiles(folder, {
                "trusted-roots.pem": roots,
                "ada-next.pem": (await createAdministrator("ada")).certificatePem,
            });
            const address = "https://127.0.0.1:8200";
            const planned = await stack.preview(program({ address }));
            expect(findInputs(planned, "provider")).toMatchObject({
                address,
                caCertFile: join(folder, "trusted-roots.pem"),
            });
            expect(findInputs(planned, "initialization")).toMatchObject({
                address,
                caCertificatePem: roots,
                node: { authorityPem: roots },
                administrators: ["ada", "ben", "ada-next"].map((name) => ({ name })),
            });
            expect(
                planned.resources.find(({ type }) => type.endsWith(":NodeRelease"))?.inputs.snapshot,
            ).toMatchObject({ address, folder: join(folder, "snapshots"), isDefaultFolder: true });
        },
        LIMIT,
    );

    test(
        "saves the snapshot before an upgrade to the folder that the program names",
        async () => {
            const cluster = { ...PRODUCTION_ARGS.cluster, upgrades: { snapshotFolder: "kept" } };
            const { snapshot } = findInputs(await stack.preview(program({ cluster })), "release") ?? {};
            expect(snapshot).toMatchObject({ folder: "kept" });
            expect(snapshot).not.toHaveProperty("isDefaultFolder");
        },
        LIMIT,
    );

    test.each(["root-ca.pem", "vault.pem", "issuer.pem", "ben.pem", "bob.asc"])(
        "refuses a run in which %s is missing, empty, damaged or a broken link",
        async (name) => {
            const path = join(folder, name);
            for (const content of ["\n", "text"]) {
                writeFiles(folder, { [name]: content });
                await expect(stack.preview(program())).rejects.toThrow(`- ${path}: `);
            }
            rmSync(path);
            await expect(stack.preview(program())).rejects.toThrow(new RegExp(`${name}: .* missing`));
            symlinkSync("nowhere", path);
            await expect(stack.preview(program())).rejects.toThrow(`${name}: The file cannot be read`);
        },
        LIMIT,
    );

    test.each([
        ["issuer.pem", "intermediate-ca.pem", `It was not issued by ${folder}/intermediate-ca.pem`],
        ["root-ca.pem", "intermediate-ca.pem", "The value has no self-signed root"],
        ["ben.pem", "vault.pem", "This is the server's certificate"],
        ["ada-next.pem", "vault.pem", "This is the server's certificate"],
    ])(
        "refuses %s if it is a copy of %s",
        async (name, other, text) => {
            rmSync(join(folder, "issuer.pem"));
            writeFiles(folder, { [name]: new X509Certificate(files[other] ?? "").raw });
            await expect(preview(program())).rejects.toThrow(`${name}: ${text}`);
        },
        LIMIT,
    );

    test.each([
        ["root-ca.pem", "intermediate-ca.pem"],
        ["root-ca.pem", "vault.pem"],
        ["intermediate-ca.pem", "issuer.pem"],
        ["issuer.pem", "vault.pem"],
    ])("says that %s and %s are swapped", async (one, other) => {
        writeFiles(folder, { [one]: files[other] ?? "", [other]: files[one] ?? "" });
        await expect(preview(program())).rejects.toThrow(
            `${one}: The file is swapped with ${join(folder, other)}.`,
        );
    });

    test("refuses an administrator as whom the nodes could sign in", async () => {
        const withSecond = (second: object) =>
            preview(
                program({ administrators: [PRODUCTION_ARGS.administrators[0], { name: "ben", ...second }] }),
            );
        await expect(withSecond({ certificatePem: tiers.server.pem })).rejects.toThrow(
            "- administrators[1].certificatePem: This is the server's certificate",
        );
        const { commonNames } = parseCertificate(tiers.server.pem);
        await expect(withSecond({ authorityPem: tiers.root.pem, commonNames })).rejects.toThrow(
            "- administrators[1].commonNames: The server's certificate has one of these names",
        );
    });

    test(
        "refuses a holder's expired key before nodes start, but not for a cluster that has its shares",
        async () => {
            writeFiles(folder, { "bob.asc": EXPIRED.armored });
            await expect(preview(program())).rejects.toThrow("bob.asc: Cannot encrypt to the PGP key");
            await preview(program({ rebuild: "nodes" }));
            // The mocks do not start a change of the shares, which would check the new key.
            await stack.preview(program());
        },
        LIMIT,
    );

    test.each<[string, () => unknown]>([
        ["the last deployment had it", program({ folder: directory })],
        ['"nodes" is for a new stack', program({ rebuild: "nodes" })],
        ["has the certificate in", () => void declare({}, "renamed")],
        [
            "has the same names",
            () => void declare({ folder: directory, cluster: { clusterName: "main" } }, "renamed"),
        ],
        ["protected", () => new pulumi.ComponentResource("test:index:Other", "other")],
    ])(
        "refuses to lose what is deployed: %s",
        async (text, changed) => {
            await expect(stack.preview(changed)).rejects.toThrow(text);
        },
        LIMIT,
    );

    test(
        "says what to set if `domains` no longer fits the intermediate, and that works",
        async () => {
            const permit = (...permittedDnsDomains: string[]) => ({
                authority: { intermediate: { permittedDnsDomains } },
            });
            const fewer = { domains: ["shop.apps.example.org"] };
            await expect(stack.preview(program(fewer))).rejects.toThrow(
                'set it to ["apps.example.org","vault.example.org"]',
            );
            const { changes } = await stack.preview(
                program({
                    ...fewer,
                    ...permit("apps.example.org", "vault.example.org"),
                    issuer: { allowLockout: "from-c3b51403" },
                }),
            );
            expect(changes.filter(({ name }) => name.startsWith("main-authority"))).toEqual([]);
            await expect(stack.preview(program({ domains: ["example.net"] }))).rejects.toThrow(
                'Set it to ["apps.example.org","example.net","vault.example.org"]',
            );
            await stack.preview(program(permit("apps.example.org", "example.net", "vault.example.org")));
            // A company's authority may set no constraints.
            writeFiles(folder, {
                "intermediate-ca.pem": await certified(
                    "intermediate",
                    tiers.intermediate.request,
                    tiers.root,
                    { permittedDnsDomains: undefined },
                ),
            });
            await expect(stack.preview(program())).rejects.toThrow("set it to [].");
            await stack.preview(program(permit()));
        },
        LIMIT,
    );

    test(
        "a rebuild deploys only the nodes, with the given AWS provider, and then adopts",
        async () => {
            const usedProviders = new Set<boolean>();
            const newResource = ({ type, provider = "" }: pulumi.runtime.MockResourceArgs) => {
                if (type.startsWith("aws:")) usedProviders.add(provider.includes("::second::"));
                return undefined;
            };
            const rebuilding = (rebuild: string) => () =>
                void declare({ rebuild, access: undefined }, "main", {
                    providers: [new aws.Provider("second", { region: "eu-central-1" })],
                });
            const rebuilt = await deploy(rebuilding("nodes"), { mocks: { newResource } });
            expect([...usedProviders]).toEqual([true]);
            expect(findInputs(rebuilt, "initialization")).toBeUndefined();
            const planned = await rebuilt.preview(rebuilding("adopt"));
            expect(findInputs(planned, "initialization")?.adopt).toBe(true);
            // The fixture's issuer has a name that Java mistakes for a host.
            expect(planned.warnings).toEqual([expect.stringContaining("Java clients")]);
        },
        LIMIT,
    );

    test(
        "its outputs feed another stack",
        async () => {
            const newResource = ({ type }: pulumi.runtime.MockResourceArgs) =>
                type === "pulumi:pulumi:StackReference"
                    ? {
                          state: {
                              outputs: { vault: stack.outputs, nodes: stack.outputs.nodes },
                              secretOutputNames: [],
                          },
                      }
                    : undefined;
            const { resources } = await deploy(
                async () => {
                    const reference = new pulumi.StackReference("vault");
                    // The cast is safe: these are the component's outputs, resolved.
                    const vault = (await reference.requireOutputValue("vault")) as ProductionVault;
                    new VaultMonitoring("monitoring", {
                        namespace: "vault",
                        selector: { job: "vault" },
                        nodes: reference.requireOutput("nodes").apply(Number),
                        certificates: vault.certificates,
                    });
                    const jwt = vault.workloads.eks?.roles.sign ?? { role: "" };
                    new CertIssuers("certs", {
                        vault: {
                            vault: {
                                address: vault.url,
                                caBundle: vault.caBundle,
                                path: vault.signPath,
                                limits: vault.limits,
                                auth: { jwt },
                            },
                        },
                    });
                },
                { mocks: { newResource } },
            );
            for (const text of ["of its 3 nodes", "Unsealed nodes of 3", "administrator-ben", "jwt-eks"])
                expect(JSON.stringify(resources)).toContain(text);
        },
        LIMIT,
    );

    test(
        "of two in a stack, status closes only the one whose server has expired",
        async () => {
            const other = mkdtempSync(join(directory, "other-"));
            const now = new Date(Date.now() + 50 * DAY);
            const early = { names: SERVER_NAMES, notAfter: new Date(Date.now() + 40 * DAY) };
            writeFiles(other, {
                ...files,
                "vault.pem": await certified("server", tiers.server.request, tiers.intermediate, early),
            });
            const state = await exportMockedStack(() => [declare(), declare({ folder: other }, "main-eu")]);
            const { gates } = assessStack(parseStateDetails(state, "state.json"), { now, until: now });
            const listOpen = (isOther: boolean) =>
                gates
                    .filter(({ component }) => component.startsWith("main-eu") === isOther)
                    .map(({ entries }) => entries.length > 0);
            expect([listOpen(false), listOpen(true)]).toEqual([Array(4).fill(true), Array(4).fill(false)]);
        },
        LIMIT,
    );
});
