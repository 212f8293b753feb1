/** With no option set, neither time nor one edit locks a client out, and a client who leaves is refused. */
import { describe, expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { outscale, pki } from "../../../../../sdk";
import { EC, readToken } from "../../../../support/outscale/account-program";
import { currentAuthority } from "../../../../support/pki/certificates";
import { Account, deployAccount, flatten, readSerial, useCalendar, type Change } from "./account";

const passDays = useCalendar();
const generation = (number: number, keepPrevious = true) => ({
    authority: { ...EC, generation: number, keepPrevious },
});
const findEnd = ({ state }: Account, name: string): string =>
    String(state.resources.find((each) => each.name === `account-${name}`)?.outputs.notAfter).slice(0, 10);

describe("a pause", () => {
    it.each([
        [0, 366],
        [1824, 1820],
        [1826, 3000],
    ])("after an update on day %i may last %i days", async (day, pause) => {
        const account = await deployAccount({ backupIpRanges: undefined });
        passDays(day);
        await account.deploy();
        passDays(pause);
        await account.deploy({}, { skipPreview: false });
        expect(account.admits(account.take("ci"))).toBe(true);
        expect(Date.parse(findEnd(account, "client-ci")) - Date.now()).toBeGreaterThan(363 * 86_400_000);
    });

    it("in a trusted session ends with one update, while Pulumi's key lasts", async () => {
        const account = await deployAccount({ backupIpRanges: undefined });
        const expire = { [account.state.accounts.get("")?.rootAccessKey ?? ""]: "700d" };
        await account.deploy({ trustedSession: { maxAccessKeyExpiration: "730d", expire } });
        const old = account.take("ci");
        passDays(500);
        await account.deploy({}, { skipPreview: false });
        expect(readSerial(account.take("ci"))).not.toBe(readSerial(old));
        expect(account.admits(account.take("ci"))).toBe(true);
    });
});

describe("the backup addresses", () => {
    it.each<[Change["backupIpRanges"], string]>([
        [undefined, "would remove `backupIpRanges`"],
        [["0.0.0.0/0"], "has a /0"],
        [["0.0.0.0/1", "128.0.0.0/1"], "has a /1 and a /1"],
        [pulumi.output(["2000::/3"]), "has a /3"],
    ])("only become %j once that is confirmed", async (backupIpRanges, problem) => {
        const account = await deployAccount({ backupIpRanges: ["192.0.2.10"] });
        const refusal = await account.refuse({ backupIpRanges });
        expect(refusal).toContain(problem);
        await account.deploy({ backupIpRanges, allowLockout: readToken(refusal) });
        expect((await account.preview({ allowLockout: undefined })).changed).toEqual([]);
    });

    it("may move, but not to a range that looks like one address", async () => {
        const account = await deployAccount({ backupIpRanges: ["192.0.2.10"] });
        expect(await account.refuse({ backupIpRanges: ["192.0.2.10/24"] })).toContain("all of 192.0.2.0/24");
        await account.deploy({ backupIpRanges: ["198.51.100.0/24", "10.0.0.0/8", "2001:db8::/32"] });
    });
});

describe("a CA", () => {
    it("of one year gets ten at its renewal, and no sooner", async () => {
        const account = await deployAccount({ authority: { ...EC, validity: "365d", renewBefore: "30d" } });
        const old = account.take("ci");
        passDays(300);
        expect((await account.preview({ authority: EC })).changed).toEqual([]);
        await account.deploy({ authority: { ...EC, renewBefore: "31d" } });
        await account.deploy({ authority: EC });
        expect(findEnd(account, "authority-1")).toBe("2032-01-01");
        passDays(40);
        await account.deploy();
        expect([findEnd(account, "authority-1"), account.admits(old)]).toEqual(["2041-12-04", true]);
    });

    it("is renewed halfway without a new certificate for any client", async () => {
        const account = await deployAccount();
        passDays(1800);
        await account.deploy();
        const serials = account.listSerials();
        passDays(30);
        await account.deploy();
        expect([findEnd(account, "authority-1"), account.listSerials()]).toEqual(["2046-01-02", serials]);
    });
});

describe("the only way in of a protected client", () => {
    async function createGiven(): Promise<[Change, Change]> {
        const [first, second] = [await currentAuthority("First"), await currentAuthority("Second")];
        const use = async (label: string, authority: typeof first) => ({
            authority: { certificates: { [label]: authority.certificatePem } },
            clients: { operator: await authority.issue("operator"), ci: await authority.issue("ci") },
        });
        return [await use("first", first), await use("second", second)];
    }

    it.each<[string, () => [Change, Change] | Promise<[Change, Change]>]>([
        ["a new generation without the last", () => [{}, generation(2, false)]],
        ["two generations at once", () => [{}, generation(3)]],
        ["another common name", () => [{}, { clients: { operator: EC, ci: { ...EC, commonName: "new" } } }]],
        ["another CA of the user's", createGiven],
    ])("is not swapped by %s, unless `allowLockout` confirms it", async (_what, create) => {
        const [first, second] = await create();
        const account = await deployAccount({ ...first, backupIpRanges: undefined });
        const old = account.take("ci");
        const allowLockout = readToken(await account.refuse(second));
        const wrong = await account.up(account.declare({ ...second, allowLockout: "from-00000000" }), {
            skipPreview: true,
        });
        expect([wrong.error, account.admits(old)]).toEqual([expect.stringContaining("lock out"), true]);
        await account.deploy({ ...second, allowLockout }, { skipPreview: false });
        expect([account.admits(old), account.admits(account.take("ci"))]).toEqual([false, true]);
        expect(account.take("ci").privateKeyPem).not.toBe(old.privateKeyPem);
        expect([(await account.preview()).changed, account.status().exitCode]).toEqual([[], 0]);
    });

    it("is not given up by the value of an earlier change", async () => {
        const account = await deployAccount();
        const allowLockout = readToken(await account.refuse(generation(2, false)));
        await account.deploy({ ...generation(2, false), allowLockout });
        expect(await account.refuse(generation(3, false))).toContain("would lock out");
    });
});

describe("a client who leaves", () => {
    async function useCompany(): Promise<Change> {
        const { certificatePem, privateKeyPem } = await currentAuthority("Company");
        return { authority: { certificates: { company: certificatePem }, privateKeyPem } };
    }
    const WITHOUT_CI = { clients: { operator: EC } };

    it("is refused, although the CA is the user's", async () => {
        const account = await deployAccount(await useCompany());
        const old = account.take("ci");
        await account.deploy(WITHOUT_CI);
        expect([account.admits(old), account.listExpiries("replaced")]).toEqual([false, []]);
    });

    it.each([[["operator", "ci"]], [[]]])("may not stay in a rule with the `cns` %j", async (cns) => {
        const account = await deployAccount({ ...(await useCompany()), rules: { certificate: { cns } } });
        const old = account.take("ci");
        expect(await account.refuse(WITHOUT_CI)).toContain("takes ci out of `clients`");
        const unknown = { certificate: { cns: pulumi.output(pulumi.unknown as string[]) } };
        await account.preview({ ...WITHOUT_CI, rules: unknown });
        await account.deploy({ ...WITHOUT_CI, rules: { certificate: { cns: ["operator"] } } });
        expect(account.admits(old)).toBe(false);
    });

    it("may not stay in by another client's common name, unless that is confirmed", async () => {
        const ada = { ...EC, commonName: "ci" };
        const account = await deployAccount({ clients: { operator: EC, ci: EC, ada } });
        const change = { clients: { operator: EC, ada } };
        const refusal = await account.refuse(change);
        expect(refusal).toMatch(/takes ci out of `clients`.*another `commonName`/);
        expect(await account.deploy({ ...change, allowLockout: readToken(refusal) })).toContain(
            "Removed from the program, but still admitted: ci",
        );
    });

    it("does not take with it the holders whom deployed rules admit by the user's CA alone", async () => {
        const account = await deployAccount({ ...(await useCompany()), onlyClients: false });
        expect(await account.refuse({ onlyClients: undefined })).toContain("set `onlyClients: true`");
        await account.deploy({ onlyClients: true });
        expect((await account.preview({ onlyClients: undefined })).changed).toEqual([]);
    });
});

describe("without AccountMfa", () => {
    it("a CA is not replaced, unless it is not `permanent`", async () => {
        const stack = new Account();
        const up = async (commonName: string, more = {}) =>
            (
                await stack.up(() => ({
                    id: new pki.CertificateAuthority("ca", { ...EC, commonName, ...more }).id,
                }))
            ).error;
        expect([await up("First"), await up("Second"), await up("Second", { permanent: false })]).toEqual([
            undefined,
            expect.stringContaining("set `permanent: false`"),
            undefined,
        ]);
    });

    it("a rule goes on admitting a protected certificate until its successor is confirmed", async () => {
        const stack = new Account();
        const up = async (commonName: string, cns: string[], inUse: string[] = []) => {
            const { error } = await stack.up(() => {
                const ca = new pki.CertificateAuthority("ca", { ...EC, commonName: "CA" });
                const { certificatePem } = new pki.ClientCertificate("ada", {
                    ...{ ...EC, commonName, inUse },
                    authorityCertificatePem: ca.certificatePem,
                    authorityPrivateKeyPem: ca.privateKeyPem,
                });
                const protect = [{ name: "ada", certificatePem, authorityPems: [ca.certificatePem] }];
                const caIds = [new outscale.Ca("upload", { caPem: ca.certificatePem }).id];
                const rule = new outscale.ApiAccessRule("rule", { caIds, cns, protect });
                new outscale.ApiAccessRule("pulumi", { ipRanges: ["203.0.113.0/24"] });
                new outscale.RetiredApiAccessRule(
                    "open",
                    { ipRanges: ["0.0.0.0/0"], protect },
                    { dependsOn: rule },
                );
                return { certificates: { ada: { certificatePem } } };
            });
            return error && flatten(error);
        };
        expect([await up("ada", ["ada"]), await up("new", ["ada", "new"])]).toEqual([undefined, undefined]);
        const serial = readSerial(stack.take("ada"));
        expect(await up("new", ["new"])).toContain(`add "${serial}" to \`inUse\``);
        expect(await up("new", ["new"], [serial])).toBeUndefined();
    });
});

describe("an access key", () => {
    it("that is new names its user or its end", async () => {
        const account = await deployAccount({ accessKeys: { ci: { lifetime: "90d" } } });
        for (const accessKeys of [{ ci: {} }, { job: {} }] as Change["accessKeys"][])
            expect(await account.refuse({ accessKeys })).toContain(
                "Set at least one of `userName`, `lifetime`",
            );
        await account.preview({ accessKeys: { job: { userName: "job" } } });
    });

    it("that is rotated, and not confirmed, works until it expires", async () => {
        const account = await deployAccount({ accessKeys: { ci: { lifetime: "90d" } } });
        const counts: unknown[] = [];
        for (const days of [60, 29.9, 0.2]) {
            passDays(days);
            await account.deploy();
            counts.push(account.state.accounts.get("")?.keys.length);
        }
        expect(counts).toEqual([3, 3, 2]);
    });
});
