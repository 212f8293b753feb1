/** A child's error names the argument that AccountMfa's user has written, and not the child's own input. */
import { beforeAll, expect, test } from "@jest/globals";
import type { AccountMfaArgs } from "../../../../../sdk";
import { deploy } from "../../../../../sdk/testing";
import { EC } from "../../../../support/outscale/account-program";
import { rejection } from "../../../../support/outscale/outscale";
import { currentAuthority, type CurrentAuthority } from "../../../../support/pki/certificates";
import { mfa } from "../../../provider/outscale/account-stack";

let ca: CurrentAuthority;
let ada: { readonly certificatePem: string; readonly privateKeyPem: string };

beforeAll(async () => {
    ca = await currentAuthority();
    ada = await ca.issue("ada");
});

const own = (key: object = { privateKeyPem: ca.privateKeyPem }) => ({
    certificates: { own: ca.certificatePem },
    ...key,
});
const withAda = () => ({
    authority: own(),
    clients: { operator: EC, ada: { ...ada, privateKeyPem: ca.privateKeyPem } },
});
const keyFile = { privateKeyFile: { path: "missing.pem", passphraseVariable: "PASSPHRASE" } };
const profile = {
    client: "sdk",
    accessKey: { accessKeyId: "A".repeat(20), secretKey: "S".repeat(40) },
} as const;

test.each<[string, () => Partial<AccountMfaArgs>]>([
    [
        "authority.privateKeyPem: The private key does not match",
        () => ({ authority: own({ privateKeyPem: ada.privateKeyPem }) }),
    ],
    [
        "authority.privateKeyPem: The text is not a PEM private key",
        () => ({ authority: own({ privateKeyPem: "text" }) }),
    ],
    [
        "authority.privateKeyFile.path: The key file missing.pem does not exist",
        () => ({ authority: own(keyFile) }),
    ],
    [
        'clients["ada"].privateKeyPem: The private key does not match',
        () => ({ ...withAda(), operator: "ada" }),
    ],
    [
        'clients["ada"].privateKeyPem: The private key does not match',
        () => ({ ...withAda(), bundles: { ada: { password: "correct horse battery" } } }),
    ],
    [
        'clients["ada"].privateKeyPem: The private key does not match',
        () => ({ ...withAda(), profiles: { a: { ...profile, holder: "ada" } } }),
    ],
    [
        'profiles["a"].accessKey.secretKey: ',
        () => ({
            profiles: { a: { ...profile, holder: "ci", accessKey: { ...profile.accessKey, secretKey: "" } } },
        }),
    ],
    [
        'clients["x"].certificatePem: A common name cannot be empty',
        () => ({
            clients: { operator: EC, x: { certificatePem: "text" } },
            protect: [{ client: "operator" }],
        }),
    ],
])("%s (%#)", async (expected, createArgs) => {
    expect((await rejection(deploy(mfa(createArgs())))).message).toContain(expected);
});

test("a misspelt argument is refused once", async () => {
    const authority: object = { generaton: 2 };
    expect((await rejection(deploy(mfa({ authority })))).message).toContain(
        'AccountMfa "account" is refused:\n  - authority.generaton: Unknown argument. Did you mean `generation`?\nCorrect',
    );
});
