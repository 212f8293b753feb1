/** Tests that no root is guessed from a file with several certificates. */
import { expect, test } from "@jest/globals";
import { checkSignedCertificates } from "../../../../../provider/pki/offline/check-signed";
import { authority, NOW } from "../../../../support/pki/certificates";
import { makeTiers } from "../../../../support/pki/tiers";

test("a file with two roots, or with none, gives no root", async () => {
    const { root, intermediate, server } = await makeTiers();
    for (const [pem, reason] of [
        [root.pem + (await authority()).pem, "several roots"],
        [intermediate.pem + server.pem, "no self-signed root"],
    ] as const) {
        const { problems, certificates } = checkSignedCertificates(
            [{ tier: "root", property: "root", pem }],
            NOW,
        );
        expect(JSON.stringify(problems)).toContain(reason);
        expect(certificates).toEqual({});
    }
});
