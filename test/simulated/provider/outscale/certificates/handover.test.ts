/** An update says who must get each certificate, and nothing counts as delivered until `inUse` says so. */
import { describe, expect, it } from "@jest/globals";
import { pki } from "../../../../../sdk";
import { EC, OFFICE, readToken } from "../../../../support/outscale/account-program";
import { Account, deployAccount, flatten, readSerial, useCalendar } from "./account";

const passDays = useCalendar();
const generation = (number: number, keepPrevious = true) => ({
    authority: { ...EC, generation: number, keepPrevious },
});

describe("an update", () => {
    it("announces first certificates and a joiner's, and nothing if it issues none", async () => {
        const account = new Account();
        expect(await account.deploy()).toMatch(
            /output `certificates`, to: (operator, ci|ci, operator) before their first call$/,
        );
        expect(await account.deploy({ clients: { operator: EC, ci: EC, ada: EC } })).toMatch(
            /to: ada before their first call$/,
        );
        expect(account.status().exitCode).toBe(0);
        const change = { clients: { operator: EC, ci: EC, ada: { ...EC, renewBefore: "40d" } } };
        expect([(await account.preview(change)).printed, await account.deploy(change)]).toEqual(["", ""]);
    });

    it("announces a renewal, which needs attention until it is confirmed", async () => {
        const account = await deployAccount();
        const old = account.take("operator");
        passDays(340);
        const { printed } = await account.preview();
        const text = await account.deploy();
        for (const output of [printed, text]) expect(output).toMatch(/to: \w+, \w+ before 2032-01-01/);
        expect(text).toContain(`ci: add "${readSerial(account.take("ci"))}" to \`inUse\``);
        expect([account.status(1).exitCode, account.findKey(old), (await account.preview()).changed]).toEqual(
            [20, [], []],
        );
        expect(await account.deploy({ inUse: [...account.listSerials(), "nothing"] })).not.toContain(
            "Hand out",
        );
        expect(account.status().exitCode).toBe(0);
        await account.deploy({ inUse: [] });
        expect(account.status().exitCode).toBe(20);
        passDays(30);
        expect(account.listExpiries("handover")).toEqual([]);
    });

    it("keeps an unconfirmed hand-over in sight, without growing", async () => {
        const account = await deployAccount();
        const sizes = new Set<number>();
        for (let year = 0; year < 3; year += 1) {
            passDays(340);
            await account.deploy();
            sizes.add(
                JSON.stringify(account.state.resources.map(({ outputs }) => outputs)).split(
                    /keyFingerprint|BEGIN CERT/,
                ).length,
            );
        }
        passDays(30);
        await account.deploy({ clients: { operator: EC, ci: EC, ada: EC } });
        expect([sizes.size, account.list().length, account.status().exitCode]).toEqual([1, 3, 0]);
        expect(account.status().screen).toContain(readSerial(account.take("ci")));
    });

    it("prints one short message for many clients", async () => {
        const clients = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`c${index}`, EC]));
        const account = await deployAccount({ clients });
        const text = await account.deploy(generation(2));
        expect(text).toMatch(/and 18 more: `portcullis status --details`/);
        expect(text.match(/Hand out|to `inUse`/g)).toHaveLength(13);
    });
});

describe("a change that ends an earlier certificate", () => {
    const renamed = { clients: { operator: EC, ci: { ...EC, commonName: "new" } }, onlyClients: false };
    const narrowed = { rules: { certificate: { cns: ["operator", "new"] }, office: { ipRanges: [OFFICE] } } };

    it.each([
        ["drops the generation", generation(2), generation(2, false)],
        ["rotates again", generation(2), generation(3)],
        ["drops a common name", renamed, { onlyClients: true }],
        ["limits it to an address", renamed, narrowed],
    ])("is refused until the new one is confirmed, if it %s", async (_what, first, second) => {
        const account = await deployAccount();
        const old = account.take("ci");
        await account.deploy(first);
        const { error = "" } = await account.up(account.declare(second));
        expect([error.includes("might lock out"), account.admits(old)]).toEqual([true, true]);
        const inUse = error.match(/(?<=")[\dA-F]{8}(?=")/g) ?? [];
        expect(await account.deploy({ ...second, inUse })).not.toContain("lock out");
        expect(account.admits(old)).toBe(false);
    });

    it("passes with `allowLockout`, and leaves a quiet line", async () => {
        const account = await deployAccount();
        await account.deploy(generation(2));
        passDays(2);
        const allowLockout = readToken(await account.refuse(generation(2, false)));
        expect(await account.deploy({ ...generation(2, false), allowLockout })).toMatch(
            /warning: A lock-out is confirmed: .*ci.* - .*ci.* which they may still use/,
        );
        expect(account.status().exitCode).toBe(0);
        expect(account.listExpiries("handover").map(({ at }) => at.slice(0, 10))).toEqual([
            "2031-01-03",
            "2031-01-03",
        ]);
    });

    it("is safe in the manual's order, twice, and drops Pulumi's replaced key", async () => {
        const account = await deployAccount();
        for (const number of [2, 3]) {
            const old = account.take("operator");
            await expect(account.preview(generation(number, false))).rejects.toThrow(
                "`authority.keepPrevious: true`",
            );
            await account.deploy({ ...generation(number), keepCockpitRule: number === 3 });
            const next = account.take("operator");
            expect([account.admits(old), account.findKey(old)]).toEqual([true, ["account-plan"]]);
            expect(
                await account.deploy({ ...generation(number, false), inUse: account.listSerials() }),
            ).not.toMatch(/Hand out|still admitted/i);
            expect([account.admits(old), account.admits(next), account.findKey(old)]).toEqual([
                false,
                true,
                [],
            ]);
        }
    });
});

describe("after the expiry", () => {
    it("of a client, an update works from anywhere", async () => {
        const account = await deployAccount({
            clients: { operator: { ...EC, validity: "60d" } },
            backupIpRanges: undefined,
        });
        passDays(70);
        expect(account.listExpiries("current")[0]?.renewal).toBe(
            "Run `pulumi up`, and hand out the new certificate.",
        );
        expect(await account.deploy({}, { skipPreview: false })).toContain(
            "now: the earlier one expired on 2031-03-02",
        );
        expect(account.admits(account.take("operator"))).toBe(true);
    });

    it.each([
        [`from a backup address: ${OFFICE}`, [OFFICE]],
        ["ask OUTSCALE Support", undefined],
    ])("of the authority, the way back is %s", async (step, backupIpRanges) => {
        // The CA is as release 0.6.0 made it.
        const account = await deployAccount({ backupIpRanges, authority: { ...EC, validity: "365d" } });
        await account.deploy({ authority: EC });
        passDays(400);
        for (const skipPreview of [false, true]) {
            const { error } = await account.up(account.declare(), { skipPreview });
            expect(error).toMatch(new RegExp(`expired on 2032-01-01.*${step}`, "s"));
            expect(account.listExpiries("current")[0]?.renewal).toContain(step);
            expect(account.status().details).not.toMatch(/certificatePem|owner renew/);
        }
        expect(account.listExpiries("handover")[0]?.renewal).toMatch(/^Run `pulumi up` to finish/);
        if (backupIpRanges === undefined) account.admitAddress(OFFICE);
        expect(await account.deploy({}, { sourceAddress: OFFICE, skipPreview: false })).toContain(
            "now: the earlier one expired",
        );
        expect([account.admits(account.take("ci")), account.status().exitCode]).toEqual([true, 0]);
        passDays(400);
        await account.deploy();
    });
});

it("a plain ClientCertificate keeps its earlier key and its hand-over until it is confirmed", async () => {
    const stack = new Account();
    const deploy = async (inUse: string[] = []) => {
        const { printed } = await stack.up(() => {
            const ca = new pki.CertificateAuthority("ca", { ...EC, commonName: "CA" });
            const authority = {
                authorityCertificatePem: ca.certificatePem,
                authorityPrivateKeyPem: ca.privateKeyPem,
            };
            const { certificatePem, privateKeyPem } = new pki.ClientCertificate("ada", {
                ...EC,
                ...authority,
                commonName: "Ada",
                inUse,
            });
            return { certificates: { ada: { certificatePem, privateKeyPem } } };
        });
        return flatten(...printed);
    };
    expect(await deploy()).toContain('issues a certificate for "Ada"');
    const old = stack.take("ada");
    passDays(340);
    const [text, serial] = [await deploy(), readSerial(stack.take("ada"))];
    expect(text).toMatch(new RegExp(`before 2032-01-01.*add "${serial}"`));
    expect([stack.status(1).exitCode, stack.findKey(old)]).toEqual([20, ["ada"]]);
    expect([await deploy([serial]), stack.status().exitCode, stack.findKey(old)]).toEqual(["", 0, []]);
    expect(stack.listExpiries("replaced")[0]?.what).toContain(readSerial(old));
    passDays(30);
    await deploy();
    expect(stack.listExpiries("handover")).toEqual([]);
});
