/** A call to AWS by its SDK for Go, through a profile that signs in. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { findCaller } from "../../oracles/aws/aws-callers";
import { writeProfile } from "../../support/aws/cli-profiles";
import { ROLE, signInScene } from "../../support/aws/sign-in/sign-in-scene";
import { ACCOUNT_ID } from "../../support/aws/sts";
import { foundOrSkip } from "../../support/shared/skip";

describe("the SDK for Go with a profile that signs in", function () {
    this.timeout(600_000);

    it("calls as the role, twice with one sign-in", async function () {
        const { call } = foundOrSkip(this, await findCaller("the SDK for Go"));
        const { home, idp, sts, environment, end } = await signInScene();
        try {
            idp.settings.factor = "code";
            await writeProfile({
                profile: "deployer",
                path: join(home, ".aws", "config"),
                roleArn: ROLE,
                region: "eu-west-3",
                cache: "file",
                askpass: environment.PORTCULLIS_ASKPASS,
                caFile: environment.AWS_CA_BUNDLE,
                signIn: { keycloak: { url: idp.urls.keycloak, username: "ada" } },
            });
            for (let time = 0; time < 2; time += 1) {
                const { stdout, stderr } = await call("deployer", {
                    HOME: home,
                    AWS_ENDPOINT_URL_STS: sts.endpoint,
                });
                assert.ok(stdout.includes(`arn:aws:sts::${ACCOUNT_ID}:assumed-role/Deploy/alice`), stderr);
            }
            assert.deepEqual([idp.countPasswordAttempts(), sts.count("GetCallerIdentity")], [1, 2]);
        } finally {
            await end();
        }
    });
});
