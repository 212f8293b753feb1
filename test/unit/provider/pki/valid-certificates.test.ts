/** Serial numbers have one spelling, although Bun 1.3 reports them in lower case. */
import { X509Certificate } from "node:crypto";
import { afterEach, expect, jest, test } from "@jest/globals";
import { describeCertificate, validCertificateSchema } from "../../../../provider/pki/valid-certificates";
import { parseCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { currentAuthority } from "../../../support/pki/certificates";

afterEach(() => void jest.restoreAllMocks());

test("a certificate is listed in upper case, whatever the runtime says or has stored", async () => {
    const authority = await currentAuthority();
    jest.spyOn(X509Certificate.prototype, "serialNumber", "get").mockReturnValue("0abc");
    const listed = describeCertificate(
        "ada",
        parseCertificate((await authority.issue("ada")).certificatePem),
    );
    expect(listed.serialNumber).toBe("0ABC");
    expect(validCertificateSchema.parse({ ...listed, serialNumber: "0abc" })).toEqual(listed);
});
