/** Uses and adopts identity providers that others share, on the real engine with the real AWS provider. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { errorResponse } from "../../../tools/services/aws/mock/calls";
import { confirm, useAccount } from "../../support/aws/existing-account/account";
import { withProvider } from "../../support/aws/existing-account/adoption";
import {
    AUDIENCE,
    createProvider,
    GITHUB,
    IAM,
    POWER_USER,
    readIam,
    TEAM_TAG,
    toProviderArn,
} from "../../support/aws/existing-account/iam";
import { readArgs } from "../../support/aws/existing-account/page";
import { callIam } from "../../support/aws/lives/account";
import { metadataOf } from "../../support/aws/sign-in/saml-metadata";
import { makeHolders } from "../../support/shared/holders";
import { assertSays } from "../../support/shared/pages";
import { failureOf } from "../../support/shared/secrets";

const OTHER_CLIENT = "https://github.com/example";
const ARN = toProviderArn(GITHUB);

describe("an identity provider that exists already", function () {
    this.timeout(600_000);
    const account = useAccount();
    const using = readArgs("adopt", "finish");
    const adopting = withProvider(using, "adoptArn");
    const readProviders = async () => (await readIam(account.aws)).providers;

    async function createShared() {
        await createProvider(account.aws, GITHUB, { "ClientIDList.member.2": OTHER_CLIENT, ...TEAM_TAG });
        return { stack: await account.openStack(), providers: await readProviders() };
    }

    it("is found by a preview that may read it, with the line that uses it", async () => {
        const { stack } = await createShared();
        assertSays((await failureOf(stack.preview(readArgs()))).message, `existingArn: "${ARN}"`);
        const allow = account.aws.use({
            "iam:GetOpenIDConnectProvider": (call) =>
                errorResponse(call, "AccessDenied", "Not allowed.", 403),
        });
        assert.deepEqual((await stack.preview(readArgs())).warnings, []);
        allow();
        await stack.up(using);
        assertSays((await failureOf(stack.preview(readArgs()))).message, `existingArn: "${ARN}"`);
    });

    it("may belong to a stack without roles, which replaces it only by a confirmation", async () => {
        const stack = await account.openStack();
        const oidc = { issuer: `https://${GITHUB}`, clientIds: [AUDIENCE] };
        assert.deepEqual((await stack.up({ oidc, roles: {} })).warnings, []);
        await stack.assertNoDrift();
        const moved = { oidc: { ...oidc, issuer: "https://gitlab.com" }, roles: {} };
        await stack.up(confirm(moved, await stack.expectRefusal(moved)));
        assert.deepEqual(Object.keys(await readProviders()), [toProviderArn("gitlab.com")]);
    });

    it("is left alone by `existingArn`, also in `destroy`", async () => {
        const { stack, providers } = await createShared();
        assert.deepEqual((await stack.up(using)).warnings, []);
        assert.deepEqual(await readProviders(), providers);
        await stack.assertNoDrift();
        await stack.destroy(using);
        assert.deepEqual(await readIam(account.aws), { providers, roles: {} });
    });

    it("is adopted unchanged once its second client ID and its tag are declared", async () => {
        const { stack, providers } = await createShared();
        const oidc = { ...adopting.oidc, clientIds: [AUDIENCE, OTHER_CLIENT] };
        assertSays(await stack.expectRefusal({ ...adopting, oidc }), "team");
        assert.deepEqual((await stack.up({ ...adopting, oidc, tags: { team: "platform" } })).warnings, []);
        assert.deepEqual(await readProviders(), providers);
        await stack.assertNoDrift();
    });

    it("loses that client ID and tag only by a confirmation", async () => {
        const { stack, providers } = await createShared();
        const refusal = await stack.expectRefusal(adopting);
        assertSays(refusal, OTHER_CLIENT, "team");
        await stack.up(confirm(adopting, refusal));
        assert.deepEqual(await readProviders(), {
            [ARN]: { ...providers[ARN], ClientIDList: [AUDIENCE], Tags: [] },
        });
        await stack.assertNoDrift();
    });

    it("stays if the component that created it switches to `existingArn`", async () => {
        const stack = await account.openStack();
        await stack.upWithoutPreview(readArgs());
        const original = await readIam(account.aws);
        assert.deepEqual((await stack.up(using)).warnings, []);
        assert.deepEqual(await readIam(account.aws), original);
        await stack.assertNoDrift();
        await stack.assertSettled(using);
        await stack.destroy(using);
        assert.deepEqual(await readIam(account.aws), { ...original, roles: {} });
    });

    it("keeps its SAML signing keys: `adoptArn` refuses to drop one, and `existingArn` only reads", async () => {
        const { alice, bob } = await makeHolders();
        await callIam(account.aws, "CreateSAMLProvider", {
            Name: "sso",
            SAMLMetadataDocument: metadataOf([alice, bob]),
        });
        const original = await readIam(account.aws);
        const arn = `${IAM}saml-provider/sso`;
        const roles = { developer: { managedPolicies: { powerUser: POWER_USER } } };
        const stack = await account.openStack();
        const saml = { name: "sso", metadata: metadataOf([alice]), adoptArn: arn };
        const taken = await failureOf(stack.preview({ saml: { ...saml, adoptArn: undefined }, roles }));
        assertSays(taken.message, `existingArn: "${arn}"`);
        assertSays(await stack.expectRefusal({ saml, roles }), "would remove", "signing key");

        const args = { saml: { existingArn: arn }, roles };
        assert.deepEqual((await stack.up(args)).warnings, []);
        assertSays(
            JSON.stringify((await readIam(account.aws)).roles.developer?.trust),
            `"Federated":"${arn}"`,
        );
        await stack.assertNoDrift();
        await stack.destroy(args);
        assert.deepEqual(await readIam(account.aws), original);
    });
});
