/** Bad input and bad settings on the real engine: an error that names the culprit and the remedy, and shows no secret. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { outscale, pki } from "../../../../sdk";
import { currentAuthority, type CurrentAuthority } from "../../../support/pki/certificates";
import { configFor, openDeployment, OPENING, type Deployment } from "../../../support/shared/deployment";
import { assertHidden, failureOf, toldBy } from "../../../support/shared/secrets";

const WRONG_SECRET = "A".repeat(40);

describe("bad input on the real engine", function () {
    this.timeout(180_000);

    let deployment: Deployment;
    let authority: CurrentAuthority;

    before(async function () {
        this.timeout(OPENING);
        authority = await currentAuthority();
        deployment = await openDeployment({
            program: () => {
                new outscale.Ca("gate", { caPem: authority.certificatePem });
                return Promise.resolve({});
            },
            config: (emulator) => ({
                ...configFor(emulator),
                "outscale:secretKeyId": { secret: WRONG_SECRET },
            }),
        });
    });
    after(() => deployment.close());

    it("names a malformed private key without showing it", async () => {
        const wrong = "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgZZZZ";
        const program = () => {
            new pki.ClientCertificate("client", {
                commonName: "client",
                authorityCertificatePem: authority.certificatePem,
                authorityPrivateKeyPem: `-----BEGIN PRIVATE KEY-----\n${wrong}\n-----END PRIVATE KEY-----\n`,
            });
            return Promise.resolve({});
        };
        const failure = await failureOf(deployment.stack.preview({ program }));
        assert.match(
            failure.message,
            /ClientCertificate resource 'client' has a problem: authorityPrivateKeyPem: .*key.*\. [A-Z][a-z]+ /,
        );
        assertHidden([wrong], [["the refusal", toldBy(failure)]]);
    });

    it("previews with a wrong secret key, and then says that it is not the access key's", async () => {
        const found = deployment.account.snapshot();
        await deployment.stack.preview();
        const { message } = await failureOf(deployment.stack.up());
        assert.match(message, /HTTP 401, code 1.*Check that the access key and secret key belong together/);
        assert.deepEqual(deployment.account.snapshot(), found);
        assertHidden([WRONG_SECRET, deployment.emulator.secretKey], [["the error", message]]);
    });
});
