/** AccountMfa's previews show the keys that come and go, and stay quiet about changes that give nobody anything. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import { EC } from "../../../../support/outscale/account-program";
import { currentAuthority } from "../../../../support/pki/certificates";
import { getOwnKey } from "../../../components/outscale/account-mfa/production-fixture";
import { deployAccount, useCalendar, type Change } from "../certificates/account";

const passDays = useCalendar();
const HEADING = "by key or certificate:";
const key = (ci: NonNullable<Change["accessKeys"]>[string]): Change => ({ accessKeys: { ci } });
const MONTHS = key({ lifetime: "90d" });
const GAIN = /\d gains?\b|(?:^| )\+ /;

test("a rotation of a key, and the renewal of certificates, are no gain", async () => {
    const account = await deployAccount(MONTHS);
    for (const days of [70, 25, 250]) {
        passDays(days);
        const { printed, changed } = await account.preview();
        expect(changed).toContain("account-key-ci");
        expect(printed).not.toMatch(GAIN);
        await account.deploy();
    }
});

test("a change that shortens, narrows or relabels is no gain", async () => {
    const clients = { operator: EC, ci: { csrPem: getOwnKey("ci").csrPem } };
    const account = await deployAccount({
        ...MONTHS,
        clients,
        protect: [{ client: "operator", sourceIp: "203.0.113.9" }],
    });
    const changes: readonly Change[] = [
        key({ lifetime: "60d" }),
        key({ lifetime: "2160h", tag: "other" }),
        key({ lifetime: "90d", rotateBefore: "10d" }),
        key({ lifetime: "90d", overlap: "1d" }),
        key({ expirationDate: "2031-02-01" }),
        { clients: { ...clients, operator: { keyAlgorithm: "EC-P384", validity: "90d" } } },
        { clients: { ...clients, ci: { csrPem: `\n${clients.ci.csrPem}` } } },
        { authority: { ...EC, validity: "180d" } },
        { authority: { ...EC, generation: 2 } },
        { rules: { office: { ipRanges: ["203.0.113.0/24"] } } },
        { rules: { renamed: { ipRanges: ["0.0.0.0/0"] } } },
    ];
    for (const change of changes)
        expect([change, (await account.preview(change)).printed]).toEqual([
            change,
            expect.not.stringMatching(GAIN),
        ]);
});

test("a key that is removed, deactivated or moved is a loss, unless another name adopts it", async () => {
    const account = await deployAccount(key({ expirationDate: "2099-01-01" }));
    for (const change of [{ accessKeys: {} }, key({ expirationDate: "2099-01-01", state: "INACTIVE" })])
        expect((await account.preview(change)).printed).toMatch(
            /: 1 loses access - key ci: with the id \w{20}$/,
        );
    const moved = await account.preview(key({ userName: pulumi.secret("admin") }));
    expect(moved.printed).toMatch(
        /1 loses access, 1 gains - key ci: .* \+ key ci: as the EIM user \[secret\], without expiry/,
    );
    const adoptId = /id (\w{20})/.exec(moved.printed)?.[1];
    expect(
        (await account.preview({ accessKeys: { job: { adoptId, expirationDate: "2099-01-01" } } })).printed,
    ).not.toContain("Who gets in");
});

test("a date that becomes a lifetime, and settings that are not known yet, count as gains", async () => {
    const account = await deployAccount(key({ expirationDate: "2031-12-01" }));
    expect((await account.preview(MONTHS)).printed).toContain("+ key ci: with a longer life, for 90d");
    const lifetime = pulumi.output(pulumi.unknown as string);
    expect((await account.preview(key({ lifetime }))).printed).toContain(
        "+ key ci: with settings that are not known yet",
    );
});

test("a generated key that replaces a smart card's is another key, and so is the reverse", async () => {
    const card = { csrPem: getOwnKey("ci").csrPem };
    const account = await deployAccount({ clients: { operator: EC, ada: card, ci: EC } });
    const { printed } = await account.preview({ clients: { operator: EC, ada: EC, ci: card } });
    expect(printed).toContain(`${HEADING} 2 gain access + ada, ci: with another private key`);
});

test("the renewal of a given CA is no gain, but another key under its name is", async () => {
    const company = await currentAuthority("company");
    const operator = await company.issue("operator");
    const accept = (certificates: Record<string, string>): Change => ({
        authority: { certificates },
        clients: { operator },
    });
    const account = await deployAccount(accept({ company: company.certificatePem }));
    const renewed = await currentAuthority("company", {}, company.privateKeyPem);
    expect((await account.preview(accept({ company: renewed.certificatePem }))).printed).not.toContain(
        "Who gets in",
    );
    const other = (await currentAuthority("company")).certificatePem;
    expect((await account.preview(accept({ company: company.certificatePem, other }))).printed).toContain(
        '+ operator: with a certificate of "company"',
    );
});

test("a trusted session that lets keys live longer is a gain", async () => {
    const account = await deployAccount({ backupIpRanges: undefined });
    const id = account.state.accounts.get("")?.rootAccessKey ?? "";
    const session = (maxAccessKeyExpiration: string, end: string): Change => ({
        trustedSession: { maxAccessKeyExpiration, expire: { [id]: end } },
    });
    const show = async (change: Change) => (await account.preview(change)).printed.split(HEADING)[1];
    await account.deploy(session("90d", "60d"));
    expect(await show(session("365d", "60d"))).toContain("+ every access key: with a life of up to 365d");
    expect(await show(session("90d", "80d"))).toContain(`+ key ${id}: with a longer life, for 80d`);
    expect(await show(session("90d", "2031-03-20"))).toContain("with a longer life, until 2031-03-20");
    expect(await show({ trustedSession: undefined })).toContain("no longer limits");
    for (const change of [{}, session("80d", "50d"), session("90d", "2031-02-01")])
        expect(await show(change)).toBeUndefined();
});
