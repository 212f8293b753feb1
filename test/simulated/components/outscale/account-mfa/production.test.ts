/** The procedures of docs/start/outscale-production.md, and what previews say about Pulumi's and the authority's keys. */
import { createPrivateKey } from "node:crypto";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { install } from "@sinonjs/fake-timers";
import { OutscaleAccount } from "../../../../../emulators/outscale/account";
import { readStoredWarnings } from "../../../../../provider/engine/state/stored-warnings";
import { checkOwnAccess } from "../../../../../provider/outscale/mfa/own-certificate";
import { createAuthorityCertificate } from "../../../../../provider/pki/x509/certificates";
import { AccountMfa, type AccountMfaArgs } from "../../../../../sdk";
import { deploy, preview, type DeployOptions } from "../../../../../sdk/testing";
import { recordDiagnostics } from "../../../../../sdk/testing/diagnostics";
import { previewChange } from "../../../../../sdk/testing/preview";
import type { Program } from "../../../../../sdk/testing/program";
import { findPrivateKeys } from "../../../../support/outscale/private-keys";
import { currentAuthority } from "../../../../support/pki/certificates";
import { DAY_MS } from "../../../../support/years/calendar";
import { account, EC } from "../../../../unit/sdk/testing/fixture";
import {
    BACKUP,
    CONFIG,
    ELSEWHERE,
    getOwnKey,
    loadExample,
    ProductionStack,
    RUNNER,
} from "./production-fixture";

const EXAMPLE = loadExample("people/ada.csr", "people/bob.csr", "runners/pulumi.csr");
const WITHOUT_ADA = loadExample("people/bob.csr", "runners/pulumi.csr");
const KEY_FILE = { path: "key-{generation}.pem", passphraseVariable: "PASSPHRASE" };
const request = (name: string) => ({ csrPem: getOwnKey(name).csrPem });

let clock: ReturnType<typeof install> | undefined;
beforeEach(() => {
    for (const method of ["log", "warn", "error"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => {
    jest.restoreAllMocks();
    clock?.uninstall();
    clock = undefined;
});

function passDays(days: number): void {
    clock = install({ now: Date.now() + days * DAY_MS, toFake: ["Date"] });
}

async function deployOpen(): Promise<ProductionStack> {
    const stack = new ProductionStack();
    await stack.deploy(EXAMPLE, { config: { ...CONFIG, keepDefaultRule: true } });
    return stack;
}

async function deployClosed(): Promise<ProductionStack> {
    const stack = await deployOpen();
    await stack.deploy(EXAMPLE, stack.prepareJob());
    expect(stack.admits(undefined)).toBe(false);
    return stack;
}

async function readWarnings(stack: ProductionStack, program: Program, options: DeployOptions = {}) {
    return (await previewChange(program, stack.state, options)).warnings.join("\n");
}

function listKeys({ state }: ProductionStack): string[] {
    return state.resources.flatMap(({ name, inputs, checkedInputs = inputs, outputs }) =>
        findPrivateKeys({ checkedInputs, outputs }, name),
    );
}

test("the search for keys knows their encodings", () => {
    const { privateKeyPem, csrPem } = getOwnKey("ada");
    const key = createPrivateKey(privateKeyPem);
    const forms = [
        JSON.stringify({ privateKeyPem }),
        Buffer.from(privateKeyPem).toString("base64"),
        privateKeyPem.replaceAll(/-----.*/g, ""),
        key.export({ format: "der", type: "sec1" }).toString("hex"),
        key
            .export({ format: "der", type: "pkcs8", cipher: "aes-256-cbc", passphrase: "four" })
            .toString("base64url"),
        key.export({ format: "jwk" }),
        JSON.stringify(key.export({ format: "jwk" })),
    ];
    expect(findPrivateKeys([...forms, csrPem])).toEqual(forms.map((_form, index) => `/${index}`));
});

describe("the way from the default setup", () => {
    test("keeps everyone's access, and ends that of every key that was in the state", async () => {
        const stack = new ProductionStack();
        const clients = { ada: EC, bob: EC, operator: EC };
        await stack.deploy(account({ clients }));
        const old = Object.keys(clients).map((name) => stack.readCertificate(name));
        expect(listKeys(stack)).not.toEqual([]);

        await stack.deploy(account({ clients: { ...clients, pulumi: request("pulumi") } }));
        expect(old.map((pem) => stack.admits(pem))).toEqual([true, true, true]);

        await stack.deploy(EXAMPLE, stack.prepareJob({ generation: 2 }));
        expect(old.map((pem) => stack.admits(pem))).toEqual([true, true, false]);
        expect(listKeys(stack)).toEqual([]);
        const between = await previewChange(EXAMPLE, stack.state, stack.prepareJob({ generation: 2 }));
        expect(between.changes).toEqual([]);
        expect(between.warnings).toEqual([]);
        expect(stack.state.resources.flatMap(({ outputs }) => readStoredWarnings(outputs)).join()).toMatch(
            /CA "1" is still accepted.*keepPrevious: false/,
        );

        const tooEarly = await stack.up(EXAMPLE, stack.prepareJob({ generation: 2, keepPrevious: false }));
        expect(tooEarly.error).toContain("inUse");
        const job = stack.prepareJob({ generation: 2, keepPrevious: false, inUse: stack.listSerials() });
        await stack.deploy(EXAMPLE, job);
        expect(old.filter((pem) => stack.admits(pem) || stack.admits(pem, RUNNER))).toEqual([]);
        expect(stack.state.accounts.get("")?.cas).toHaveLength(1);
        expect(stack.admits(stack.readCertificate("ada"))).toBe(true);
        expect(listKeys(stack)).toEqual([]);
        expect(await previewChange(EXAMPLE, stack.state, job)).toMatchObject({ changes: [], warnings: [] });
    });

    test("forgets the former operator's key only once Pulumi has its own certificate", async () => {
        const stack = new ProductionStack();
        const args = {
            authority: { ...EC, privateKeyFile: KEY_FILE },
            keepCockpitRule: true,
            accessKeys: { ci: { lifetime: "90d" } },
        };
        await stack.deploy(account({ ...args, clients: { pulumi: EC } }));
        const program = account({ ...args, clients: { pulumi: request("pulumi") } });
        await stack.deploy(program, { sourceAddress: BACKUP });
        expect(listKeys(stack)).toEqual([expect.stringContaining("formerCertificates")]);
        await stack.deploy(program, stack.prepareJob());
        expect(listKeys(stack)).toEqual([]);
    });

    test("leaves no key in the resources of a trusted session", async () => {
        const stack = new ProductionStack();
        const declare = (args: AccountMfaArgs) => () => ({
            certificates: new AccountMfa("account", {
                authority: { ...EC, privateKeyFile: KEY_FILE },
                ...args,
            }).certificates,
        });
        const clients = { operator: EC, pulumi: request("pulumi") };
        await stack.deploy(declare({ clients }));
        const expire = { [stack.state.accounts.get("")?.rootAccessKey ?? ""]: "60d" };
        const trustedSession = { maxAccessKeyExpiration: "90d", expire };
        await stack.deploy(declare({ clients, trustedSession }));
        await stack.deploy(
            declare({ clients: { pulumi: clients.pulumi }, trustedSession }),
            stack.prepareJob(),
        );
        expect(listKeys(stack)).toEqual([]);
    });
});

describe("the example", () => {
    test("refuses an empty folder, and a name in both", async () => {
        const options = { config: CONFIG };
        await expect(preview(loadExample("runners/a.csr"), options)).rejects.toThrow("people/<name>.csr");
        await expect(preview(loadExample("people/a.csr", "runners/a.csr"), options)).rejects.toThrow(
            "Rename one",
        );
    });

    test("stays open if it is closed from another address than the runner's", async () => {
        const stack = await deployOpen();
        const { error } = await stack.up(EXAMPLE, { ...stack.prepareJob(), sourceAddress: ELSEWHERE });
        expect(error).toMatch(/would lock out Pulumi itself.*deploy from an address/);
        expect(error).not.toContain("`operator`");
        expect(stack.admits(undefined)).toBe(true);
    });

    test("shuts a lost card out without the authority's key, even while a renewal is due", async () => {
        const stack = await deployClosed();
        const lost = stack.readCertificate("ada");
        const { keyFiles } = stack.state;
        stack.state = { ...stack.state, keyFiles: new Map() };
        passDays(320);
        expect((await stack.up(WITHOUT_ADA, stack.prepareJob())).error).toContain("a shorter `renewBefore`");
        await stack.deploy(WITHOUT_ADA, stack.prepareJob({ renewBefore: "1d" }));
        expect(stack.admits(lost)).toBe(false);

        stack.state = { ...stack.state, keyFiles };
        await stack.deploy(
            loadExample("people/ada-2.csr", "people/bob.csr", "runners/pulumi.csr"),
            stack.prepareJob(),
        );
        expect([lost, stack.readCertificate("ada-2")].map((pem) => stack.admits(pem))).toEqual([false, true]);
    });

    test("gets a new runner from the backup address", async () => {
        const stack = await deployClosed();
        const lost = stack.readCertificate("pulumi");
        const program = loadExample("people/ada.csr", "people/bob.csr", "runners/pulumi-2.csr");
        const config = { ...CONFIG, runnerIpRange: `${ELSEWHERE}/32` };
        await stack.deploy(program, { config, sourceAddress: BACKUP });
        expect([RUNNER, ELSEWHERE].filter((address) => stack.admits(lost, address))).toEqual([]);
        await stack.deploy(program, { ...stack.prepareJob(config, "pulumi-2"), sourceAddress: ELSEWHERE });
    });

    test("replaces an authority whose key is lost", async () => {
        const stack = await deployClosed();
        const old = stack.readCertificate("ada");
        stack.state = { ...stack.state, keyFiles: new Map() };
        await stack.deploy(EXAMPLE, stack.prepareJob({ generation: 2 }));
        expect(stack.admits(old)).toBe(true);
        await stack.deploy(
            EXAMPLE,
            stack.prepareJob({ generation: 2, keepPrevious: false, inUse: stack.listSerials() }),
        );
        expect([old, stack.readCertificate("ada")].map((pem) => stack.admits(pem))).toEqual([false, true]);
    });

    test("renews from the runner after Pulumi's certificate has expired", async () => {
        const stack = await deployClosed();
        const job = stack.prepareJob();
        passDays(400);
        expect(await readWarnings(stack, EXAMPLE, job)).toMatch(
            /\(CN pulumi\) expired on .*replace the configured certificate/,
        );
        await stack.deploy(EXAMPLE, job);
        expect(stack.admits(stack.readCertificate("pulumi"), RUNNER)).toBe(true);
        expect(listKeys(stack)).toEqual([]);
    });
});

describe("a preview in which the stack has no key for Pulumi", () => {
    const cardsOnly =
        (args: Partial<AccountMfaArgs> = {}) =>
        () =>
            new AccountMfa("account", { authority: EC, clients: { ada: request("ada") }, ...args });

    test("is refused if no rule can admit Pulumi", async () => {
        await expect(preview(cardsOnly())).rejects.toThrow(
            "lock out Pulumi itself. Pulumi has no certificate",
        );
        const clientCertificate = await (await currentAuthority()).issue("eve");
        await expect(preview(cardsOnly(), { clientCertificate })).rejects.toThrow(
            "admits Pulumi's configured certificate (CN eve)",
        );
    });

    test("is refused if the last key of a deployed stack moves to a card", async () => {
        const stack = await deploy(cardsOnly({ clients: { ada: EC } }));
        await expect(stack.preview(cardsOnly())).rejects.toThrow("Pulumi has no certificate");
    });

    test.each([
        [{ backupIpRanges: [`${BACKUP}/32`] }, true],
        [{ keepDefaultRule: true }, false],
    ])("with %j, warns of that: %s", async (args, warns) => {
        const { warnings } = await preview(cardsOnly(args));
        expect(warnings.join().includes("Pulumi has no certificate")).toBe(warns);
    });

    test.each<[string, AccountMfaArgs["clients"]]>([
        ["no client", {}],
        ["only a request", { ada: request("ada") }],
    ])(
        "with %s is followed by an update that fails away from the backup address, and keeps the old access",
        async (_what, clients) => {
            const backupIpRanges = [`${BACKUP}/32`];
            const stack = new ProductionStack();
            const program = (args: AccountMfaArgs["clients"], allowLockout?: string) => () => {
                const { certificates } = cardsOnly({ backupIpRanges, clients: args, allowLockout })();
                return { certificates };
            };
            await stack.deploy(program({ ci: EC }));
            const certificate = stack.readCertificate("ci");
            const [, token] =
                /allowLockout: "(.+?)"/.exec(String((await stack.up(program(clients))).error)) ?? [];
            expect(String((await stack.up(program(clients, token))).error)).toContain(
                "The rule was restored",
            );
            expect(stack.admits(certificate)).toBe(true);
            await stack.deploy(program({ bob: EC }, token));
            expect([certificate, stack.readCertificate("bob")].map((pem) => stack.admits(pem))).toEqual([
                false,
                true,
            ]);
        },
    );

    test("only warns without credentials, as for a pull request", () => {
        const own = { hasSettings: false, certificates: [], mayBeRenewed: false };
        expect(checkOwnAccess(own, { rules: [], protect: [] }, [], new Date())).toEqual({
            warning: { text: expect.stringContaining("was not checked"), kind: "unknown" },
        });
    });

    test("only warns if a rule that was made by hand may admit Pulumi", async () => {
        const stack = new ProductionStack();
        const existing = new OutscaleAccount();
        existing.execute("CreateApiAccessRule", { IpRanges: [`${RUNNER}/32`] }, { sourceAddress: RUNNER });
        stack.state = { ...stack.state, accounts: new Map([["", existing.snapshot()]]) };
        expect(await readWarnings(stack, cardsOnly())).toContain("Pulumi has no certificate");
        await stack.deploy(cardsOnly());
    });

    test("names the cause if the operator's or the authority's key is on a card", async () => {
        const { certificatePem } = await (await currentAuthority()).issue("ada");
        const operator = { certificatePem, privateKeyPem: "pkcs11:id=%01" };
        await expect(preview(cardsOnly({ operator }))).rejects.toThrow("PKCS#11 URI");
        const authority = { privateKeyFile: { ...KEY_FILE, path: "pkcs11:object=ca-{generation}" } };
        await expect(preview(account({ authority }))).rejects.toThrow("PKCS#11 URI");
    });
});

test("a first preview warns if no rule admits the only key that Pulumi has", async () => {
    const args = {
        clients: { ada: request("ada"), ci: EC },
        rules: { people: { cns: ["ada"] } },
        protect: [{ client: "ada" }],
    };
    for (const operator of [{}, { operator: "ci" }])
        expect((await preview(account({ ...args, ...operator }))).warnings.join()).toContain(
            '"ci", which no rule admits',
        );
});

describe("the warning about a card's authority", () => {
    const clients = { ada: request("ada"), operator: EC };

    test("needs a client with its own key, and an authority's key in the state", async () => {
        expect((await preview(account())).warnings).toEqual([]);
        const authority = { ...EC, privateKeyFile: KEY_FILE };
        expect((await preview(account({ clients, authority }))).warnings).toEqual([]);
        expect((await preview(account({ clients }))).warnings).toEqual([
            expect.stringMatching(/CA's private key is in the state.* for ada, /),
        ]);
    });

    test("stays if the key only moves to a file", async () => {
        const stack = await deploy(account({ clients }));
        const moved = account({ clients, authority: { ...EC, privateKeyFile: KEY_FILE } });
        expect((await stack.preview(moved)).messages.join()).toContain("history and backups keep it");
        const [, { warnings }] = await recordDiagnostics(() => stack.update(moved));
        expect(warnings.join()).toContain("Raise `authority.generation`");
    });

    test("follows a given authority by its key", async () => {
        const { privateKeyPem } = getOwnKey("authority");
        const options = {
            subject: { commonName: "Ours" },
            pathLength: 1,
            validity: 900 * DAY_MS,
            now: new Date(),
        };
        const pem = await createAuthorityCertificate({ ...options, privateKeyPem });
        const stack = new ProductionStack();
        const given = account({ clients, authority: { certificates: { ours: pem }, privateKeyPem } });
        expect(await readWarnings(stack, given)).toContain("Replace `authority.privateKeyPem`");
        await stack.deploy(given);
        const moved = account({
            clients,
            authority: { certificates: { old: pem }, privateKeyFile: KEY_FILE },
        });
        expect(await readWarnings(stack, moved)).toContain('remove "old" from `authority.certificates`');
    });
});
