/** A FederatedCredentials without roles, whose provider the roles of other stacks trust. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { findUnprotected } from "../../../../../policy/protect-policy";
import { deploy } from "../../../../../sdk/testing";
import { metadataOf } from "../../../../support/aws/sign-in/saml-metadata";
import { authority, pairOf, rsaKey } from "../../../../support/pki/certificates";
import { SimulatedStack } from "../../../../support/years/simulated-stack";
import { declare, findToken, GITHUB, ROLES, tryChange, useGates } from "../../shared/gates/programs";

useGates();

const alone = (oidc = {}, more = {}) =>
    declare("FederatedCredentials", { oidc: { ...GITHUB, ...oidc }, roles: {}, protect: undefined, ...more });
const SILENT = { verdict: "passed", text: "" };

test("it deploys in silence, and needs no attention and no `protect`", async () => {
    const stack = await deploy(alone());
    expect(await tryChange(stack, alone())).toEqual(SILENT);
    // The cast is safe: the record's inputs are plain data.
    const found = stack.resources.map(({ type, name, inputs }) =>
        findUnprotected(type, name, inputs as never),
    );
    expect(found.filter(Boolean)).toEqual([]);
    const watched = new SimulatedStack();
    await watched.up(alone());
    expect(watched.status().exitCode).toBe(0);
});

test("it gains its first roles freely, and loses its last ones by a confirmation", async () => {
    const stack = await deploy(alone());
    await stack.update(alone({}, { roles: ROLES }));
    const refusal = await tryChange(stack, alone());
    expect(refusal.text).toContain("would lock out everybody");
    await stack.update(alone({}, { allowLockout: findToken(refusal) }));
    expect(await tryChange(stack, alone())).toEqual(SILENT);
});

test.each([
    ["the client ID other", { clientIds: GITHUB.clientIds }, {}],
    ["the client ID other", { clientIds: GITHUB.clientIds }, { roles: ROLES }],
    [`the issuer ${GITHUB.issuer}`, { issuer: "https://gitlab.com" }, {}],
])("it loses %s only by a confirmation", async (lost, change, more) => {
    const clientIds = [...GITHUB.clientIds, "other"];
    const stack = await deploy(alone());
    await stack.update(alone({ clientIds }));
    const refusal = await tryChange(stack, alone({ clientIds, ...change }, more));
    expect(refusal).toEqual({ verdict: "refused", text: expect.stringContaining(`- ${lost}`) });
    await stack.update(alone({ clientIds, ...change }, { ...more, allowLockout: findToken(refusal) }));
});

test("a secret client ID that it would lose is not printed", async () => {
    const withSecret = declare("FederatedCredentials", () => ({
        oidc: { ...GITHUB, clientIds: [...GITHUB.clientIds, pulumi.secret("hidden")] },
        roles: {},
        protect: undefined,
    }));
    const { text } = await tryChange(await deploy(withSecret), alone());
    expect(text).toContain("- [secret]");
    expect(text).not.toContain("hidden");
});

test("a SAML provider rotates its key in two steps, and an expired document is no news", async () => {
    const createMetadata = async () => metadataOf([pairOf(await authority({}, await rsaKey(2048)))]);
    const [old, metadata] = [await createMetadata(), await createMetadata()];
    const withSaml = (saml: object) => alone({}, { oidc: undefined, saml });
    const stack = await deploy(withSaml({ metadata: old }));
    expect((await tryChange(stack, withSaml({ metadata }))).text).toMatch(/lock out.*the signing key/s);
    expect((await tryChange(stack, withSaml({ metadata: old, name: "new" }))).text).toContain(
        "- the name gate",
    );
    await stack.update(withSaml({ metadata, formerMetadata: old }));
    const expired = withSaml({
        metadata: metadata.replace("entityID=", 'validUntil="2020-01-01T00:00:00Z" $&'),
    });
    expect((await tryChange(stack, expired)).text).not.toContain("valid until");
});
