/** What `pulumi import` gives for an id, and what it says of a wrong one. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { ca } from "../../../../../provider/outscale/ca/ca";
import { sdkProfile } from "../../../../../provider/outscale/profile/sdk-profile";
import { fingerprintSha1 } from "../../../../../provider/pki/x509/pem";
import { makeHolders, NOW, type Holders } from "../../../../support/shared/holders";
import { newAccount, putCa, startProcess } from "../../../../support/outscale/outscale";

let holders: Holders;
let folder: string;
let file: string;

beforeAll(async () => {
    holders = await makeHolders();
    folder = mkdtempSync(join(tmpdir(), "portcullis-import-"));
    file = join(folder, "ca=1.pem");
    writeFileSync(file, holders.authorities.a.certificatePem);
    writeFileSync(join(folder, "no.pem"), "secret: hush");
});
afterAll(() => {
    rmSync(folder, { recursive: true, force: true });
});

describe("an authority", () => {
    const imported = async (id: string) => ca.prepareImport?.(id, NOW);

    test("comes with the file of its certificate, whatever that is called", async () => {
        const account = newAccount();
        const id = putCa(account, holders.authorities.a.certificatePem, "by hand");
        const from = await imported(`${id}=${file}`);
        if (from === undefined) throw new Error("nothing to read from");
        const { context } = startProcess(account);
        const read = await ca.read(from.id, from.state, context);
        expect(read).toMatchObject({
            id,
            state: {
                description: "by hand",
                fingerprint: fingerprintSha1(holders.authorities.a.certificatePem),
            },
        });
    });

    test("is refused with the certificate of another one", async () => {
        const account = newAccount();
        const id = putCa(account, holders.authorities.b.certificatePem, "by hand");
        const from = await imported(`${id}=${file}`);
        if (from === undefined) throw new Error("nothing to read from");
        await expect(ca.read(from.id, from.state, startProcess(account).context)).rejects.toThrow(
            `The certificate given with the id is not that of the CA ${id}. After "=", give the file of that CA's certificate.`,
        );
    });

    test.each([
        ["ca-1", "Add the certificate's file to the id: ca-1=ca.pem."],
        ["ca-1=", "Add the certificate's file to the id: ca-1=ca.pem."],
        ["ca-1=FOLDER/none.pem", "The file FOLDER/none.pem cannot be read (ENOENT). Correct the path"],
        ["ca-1=FOLDER", "The file FOLDER cannot be read (it is a folder). Give the path of a file"],
        ["ca-1=FOLDER/no.pem", 'The file FOLDER/no.pem contains no certificate. After "=", give the file'],
    ])("is refused by %s", async (id, message) => {
        const inFolder = (text: string): string => text.replace("FOLDER", folder);
        await expect(imported(inFolder(id))).rejects.toThrow(inFolder(message));
    });
});

describe("a profile", () => {
    test.each([
        [
            "default",
            'The id "default" does not name a file and a profile. Use the form ~/.osc/config.json#default.',
        ],
        [
            "#default",
            'The id "#default" does not name a file and a profile. Use the form ~/.osc/config.json#default.',
        ],
        ["FOLDER/none.json#default", "There is no profile file at FOLDER/none.json. Correct the id."],
    ])("is refused by %s", async (id, message) => {
        const inFolder = (text: string): string => text.replace("FOLDER", folder);
        await expect(async () => sdkProfile.prepareImport?.(inFolder(id), NOW)).rejects.toThrow(
            inFolder(message),
        );
    });

    test.each(["other", "incomplete"])("%s is not imported from a file without its keys", async (name) => {
        const path = join(folder, "config.json");
        writeFileSync(path, '{"incomplete":{"region":"eu-west-2"}}', { mode: 0o600 });
        await expect(async () => sdkProfile.prepareImport?.(`${path}#${name}`, NOW)).rejects.toThrow(
            `has no profile "${name}" with an access key`,
        );
    });
});
