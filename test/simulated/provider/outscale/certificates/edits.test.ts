/** Edits that look like tidying up must not hide a hand-over, or bring back an authority unnoticed. */
import { expect, it } from "@jest/globals";
import { isConfirmed } from "../../../../../provider/pki/valid-certificates";
import { EC } from "../../../../support/outscale/account-program";
import { deployAccount, readSerial, useCalendar } from "./account";

useCalendar();

it("asks for a hand-over when a client is renamed and keeps its common name", async () => {
    const account = await deployAccount();
    const old = account.take("ci");
    const change = { clients: { operator: EC, build: { ...EC, commonName: "ci" } } };
    for (const text of [(await account.preview(change)).printed, await account.deploy(change)]) {
        expect(text).toContain("to: build before 2032-01-01");
        expect(text).not.toContain("loses access");
    }
    expect(account.list()).toContain(`build earlier ${readSerial(old)}`);
    expect([account.status().exitCode, (await account.preview()).changed]).toEqual([20, []]);
    await account.deploy({ inUse: [readSerial(account.take("build"))] });
    expect(account.status().exitCode).toBe(0);
});

it("refuses to replace every client at once, until that is confirmed", async () => {
    const account = await deployAccount();
    const old = account.take("ci");
    const clients = { ada: EC, build: EC };
    const refusal = await account.preview({ clients }).then(() => "", String);
    expect(refusal).toMatch(/would lock out operator and ci[^]*one of\s+today.s `clients`/);
    for (const [label, kept] of Object.entries({ operator: EC, pipeline: { ...EC, commonName: "ci" } }))
        expect((await account.preview({ clients: { ...clients, [label]: kept } })).printed).toContain("ada");
    await account.deploy({ clients, allowLockout: /allowLockout: "(.+?)"/.exec(refusal)?.[1] });
    expect([account.admits(old), account.admits(account.take("build"))]).toEqual([false, true]);
});

/** Replaces the first CA, and removes it. Returns a certificate of it, and the arguments without `keepPrevious`. */
async function removeFirstAuthority(key: object) {
    const account = await deployAccount({ authority: { ...EC, ...key } });
    const old = account.take("ci");
    const authority = { ...EC, ...key, generation: 2 };
    await account.deploy({ authority });
    await account.deploy({ authority: { ...authority, keepPrevious: false }, inUse: account.listSerials() });
    return { account, old, authority };
}

it("refuses to bring back a removed authority from its key file, but not the next rotation", async () => {
    const privateKeyFile = { path: "key-{generation}.pem", passphraseVariable: "KEY_PASSPHRASE" };
    const { account, old, authority } = await removeFirstAuthority({ privateKeyFile });
    const current = account.take("ci");
    const refusal = /would bring back generation 1 [^]*`authority.keepPrevious: false`/;
    await expect(account.preview({ authority })).rejects.toThrow(refusal);
    await expect(account.deploy({ authority })).rejects.toThrow(refusal);
    expect([account.admits(old), account.admits(current)]).toEqual([false, true]);
    await account.deploy({ authority: { ...authority, generation: 3 } });
    expect([account.admits(old), account.admits(current)]).toEqual([false, true]);
});

it("gives a removed authority whose key was in the state a new key when it returns", async () => {
    const { account, old, authority } = await removeFirstAuthority({});
    await account.deploy({ authority });
    expect(account.admits(old)).toBe(false);
});

it.each(["serial=51AB3F9A12C4\n", "0x51ab3f9a12c4"])("takes %j for a serial number", (text) => {
    expect([isConfirmed("51AB3F9A12C4", [text]), isConfirmed("51AB3F9A12C5", [text])]).toEqual([true, false]);
});
