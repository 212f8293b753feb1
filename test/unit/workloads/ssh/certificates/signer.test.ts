/** Tests that the signer function has KMS sign only what its rules allow. */
import { generateKeyPairSync, sign } from "node:crypto";
import { beforeEach, expect, test } from "@jest/globals";
import { encodeStrings } from "../../../../../provider/ssh/wire";
import { readValidityMs } from "../../../../../workloads/ssh/certificates/certificate";
import { spkiToSshPublicKey } from "../../../../../workloads/ssh/certificates/kms-authority";
import type { SignerSettings } from "../../../../../workloads/ssh/certificates/settings";
import { issueCertificates } from "../../../../../workloads/ssh/certificates/signer";
import { ACCESS_DENIED, useFakeAws } from "../../../cli/aws/fake-aws";

const aws = useFakeAws();
const authority = generateKeyPairSync("ec", { namedCurve: "P-256" });
const publicKey = `ssh-ed25519 ${encodeStrings("ssh-ed25519", Buffer.alloc(32, 1)).toString("base64")}`;
const SETTINGS: SignerSettings = {
    authorities: [
        {
            name: "2026",
            keyArn: "arn:key",
            publicKey: spkiToSshPublicKey(authority.publicKey.export({ type: "spki", format: "der" })),
        },
    ],
    table: "workers",
    principals: ["deploy", "backup"],
    validitySeconds: 300,
    extensions: [],
    command: "uptime",
    sourceAddresses: ["192.0.2.0/24"],
};

beforeEach(() => {
    aws.respond = (body) => {
        const { Message } = JSON.parse(body) as { Message: string };
        const signature = sign("sha256", Buffer.from(Message, "base64"), authority.privateKey);
        return { body: JSON.stringify({ Signature: signature.toString("base64") }) };
    };
});

test.each([
    [{ principals: ["deploy", "root"] }, {}, 'issued for "root"'],
    [{ principals: [] }, {}, "Invalid certificate request"],
    [{ extensions: ["permit-pty"] }, {}, "Invalid certificate request"],
    [{ publicKey: "not a key" }, {}, "supported type"],
    [{}, { principals: [] }, "valid for every user"],
])("signs nothing for the request %j with the settings %j", async (request, settings, reason) => {
    await expect(
        issueCertificates({ ...SETTINGS, ...settings }, { publicKey, ...request }, "id"),
    ).rejects.toThrow(reason);
    expect(aws.requests).toEqual([]);
});

test("limits a certificate's life, principals, command and source addresses", async () => {
    const request = { publicKey, principals: ["deploy"], validitySeconds: 86_400 };
    const [certificate = ""] = (await issueCertificates(SETTINGS, request, "id")).certificates;
    // It starts a minute early, for clocks that differ.
    expect(readValidityMs(certificate)).toBe(360_000);
    const content = Buffer.from(certificate.split(" ")[1] ?? "", "base64").toString("latin1");
    expect(content).toMatch(/deploy.*force-command.*uptime.*source-address.*192\.0\.2\.0\/24/s);
    expect(content).not.toMatch(/backup|permit-/);
});

test("fails if no authority can sign", async () => {
    aws.respond = () => ACCESS_DENIED;
    await expect(issueCertificates(SETTINGS, { publicKey }, "id")).rejects.toMatchObject({
        name: "AccessDeniedException",
    });
});
