/** Lock-outs of FederatedCredentials on the real engine. The unit tests have the long table of changes. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Role } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../sdk/aws";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { awsStacks } from "../../support/aws/aws-stacks";
import { makeSamlProvider } from "../../support/aws/sign-in/saml-responses";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { readStackState } from "../../../provider/engine/classes/stack-state";
import { failureOf } from "../../support/shared/secrets";

const MAIN = "https://sso.example.org/realms/main";
const TEST = "https://sso.example.org/realms/test";

const stateSchema = z.object({
    deployment: z.object({
        resources: z.array(z.object({ urn: z.string(), protect: z.boolean().default(false) })),
    }),
});

const messagesOf = ({ diagnostics }: RunResult): string =>
    diagnostics.map(({ message }) => message).join("\n");

describe("lock-outs of FederatedCredentials", function () {
    this.timeout(240_000);
    const open = awsStacks();
    let directory: string;
    let stack: EngineStack;
    let oldKey: string, newKey: string, otherRealm: string;

    const run = (args: Partial<FederatedCredentialsArgs>) => ({
        outputs: false,
        program: () => {
            new FederatedCredentials("sso", { roles: { admin: {}, reader: {} }, ...args });
            return Promise.resolve();
        },
    });
    /** Returns what a failing run prints. */
    const printFailure = async (
        start: (options: { onOutput: (text: string) => void }) => Promise<unknown>,
    ) => {
        let printed = "";
        await failureOf(start({ onOutput: (text) => (printed += text) }));
        return printed;
    };
    const readState = async (): Promise<string> => JSON.stringify(await stack.exportState());

    const isProviderProtected = async (): Promise<boolean> =>
        stateSchema
            .parse(JSON.parse(await readState()))
            .deployment.resources.some(({ urn, protect }) => urn.endsWith("::sso-provider") && protect);
    /** The arguments of the deployment that replaced the provider. */
    let confirmed: Partial<FederatedCredentialsArgs>;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-plan-"));
        oldKey = (await makeSamlProvider(MAIN)).metadata;
        newKey = (await makeSamlProvider(MAIN)).metadata;
        otherRealm = (await makeSamlProvider(TEST)).metadata;
        stack = await open(run({ saml: { metadata: oldKey } }).program);
        await stack.up({ outputs: false });
    });
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    it("refuses another realm's metadata at preview, once and without a stack trace", async () => {
        const change = run({ saml: { metadata: otherRealm } });
        const printed = await printFailure((options) => stack.preview({ ...change, ...options }));
        const diagnostics = printed.slice(printed.indexOf("Diagnostics:"));
        assert.equal(diagnostics.match(/This change would lock out everybody/g)?.length, 1, printed);
        assert.doesNotMatch(printed, /^\s+at .*:\d+|Who gets in/m);
    });

    it("refuses it under `--target` too, once, and changes nothing", async () => {
        const change = { ...run({ saml: { metadata: otherRealm } }), target: ["**::sso-provider"] };
        const printed = await printFailure((options) => stack.up({ ...change, ...options }));
        assert.equal(printed.slice(printed.indexOf("Diagnostics:")).match(/To fix it:/g)?.length, 1, printed);
        assert.match(printed, /lock out everybody/);
        assert.doesNotMatch(await readState(), /realms\/test/);
    });

    it("deletes no target after a refusal, even with `--continue-on-error`", async () => {
        const change = run({ saml: { metadata: otherRealm }, roles: { admin: {} } });
        const options = { ...change, target: ["**::sso-reader"], continueOnError: true };
        assert.match((await failureOf(stack.up(options))).message, /lock out everybody/);
        assert.match(await readState(), /::sso-reader"/);
    });

    it("runs a program with another role in a refresh, and in an update of another target", async () => {
        const guard = { breakGlass: ["arn:aws:iam::*:role/rescue"], targets: { all: "111111111111" } };
        const { program } = run({ saml: { metadata: oldKey }, roles: { admin: {}, viewer: {} }, guard });
        let current = run({ saml: { metadata: oldKey } }).program;
        const other = await open(() => current());
        await other.up({ outputs: false });
        current = program;
        await other.refresh({ runProgram: true });
        await other.up({ ...run({ saml: { metadata: oldKey } }), refresh: true });
        await other.up({ target: ["**::sso-admin"], outputs: false });
        assert.match(JSON.stringify(await other.exportState()), /^(?!.*::sso-viewer").*::sso-reader"/);
        const update = await other.up({ outputs: false, refresh: true });
        assert.deepEqual(changesOf(update), { create: 3, update: 1, delete: 1 });
    });

    it("does not count a key that only a targeted update added", async () => {
        const both = run({ saml: { metadata: newKey, formerMetadata: oldKey } });
        const targeted = await stack.up({ ...both, target: ["**::sso-provider"] });
        assert.equal(targeted.changes.update, 1);
        assert.match(messagesOf(targeted), /\+ role admin, role reader/);
        const { message } = await failureOf(stack.preview(run({ saml: { metadata: newKey } })));
        assert.match(message, /lock out everybody/);
    });

    it("does not count a key that a failed update added", async () => {
        const { program } = run({
            saml: { metadata: newKey, formerMetadata: oldKey },
            roles: { admin: {}, reader: {}, taken: {} },
        });
        const collision = async () => {
            // The component must not find the role in the state, or it would refuse before it adds the key.
            await readStackState();
            const role = new Role("taken", { name: "taken", assumeRolePolicy: "{}" });
            await new Promise((resolve) => role.arn.apply(resolve));
            await program();
        };
        assert.match((await failureOf(stack.up({ program: collision }))).message, /already exists/);
        await stack.refresh();
        const { message } = await failureOf(stack.preview(run({ saml: { metadata: newKey } })));
        assert.match(message, /lock out everybody/);
    });

    it("finishes that change from a saved plan, and shows no gain that AWS already has", async () => {
        const plan = join(directory, "plan.json");
        const both = { ...run({ saml: { metadata: newKey, formerMetadata: oldKey } }), plan, refresh: true };
        const preview = await stack.preview(both);
        assert.doesNotMatch(messagesOf(preview), /\+ role/);
        await stack.up(both);
    });

    it("names an unknown value at preview, and refuses the lock-out at `up`", async () => {
        const program = () => {
            const metadata = new Role("source", { assumeRolePolicy: "{}" }).arn.apply(() => otherRealm);
            return run({ saml: { metadata } }).program();
        };
        const preview = await stack.preview({ program });
        assert.match(messagesOf(preview), /might lock everybody out.*saml\.metadata/);
        assert.match((await failureOf(stack.up({ program }))).message, /lock out everybody/);
        assert.doesNotMatch(await readState(), /realms\/test/);
    });

    it("replaces the provider with the printed `allowLockout`, and reveals no secret", async () => {
        const saml = { name: "new", metadata: pulumi.secret(otherRealm) };
        const change = run({ saml, protect: [pulumi.secret("hidden-subject")] });
        const refusal = await printFailure((options) => stack.preview({ ...change, ...options }));
        const [, allowLockout = ""] = /"(from-\w+)"/.exec(refusal) ?? [];
        confirmed = { saml, allowLockout };
        const { stdout } = await stack.up({ ...run(confirmed), diff: true });
        const state = await readState();
        assert.match(state, /saml-provider\/new/);
        assert.match(state, /the SAML signing certificate/);
        for (const text of [refusal, stdout, state]) assert.doesNotMatch(text, /realms\/test|hidden-subject/);
    });

    it("loses nothing to a destroy right after that, while the provider has no `protect`", async () => {
        assert.equal(await isProviderProtected(), false);
        const listUrns = async () => (await readState()).match(/"urn":"[^"]+::sso[^"]*"/g)?.sort();
        const deployed = await listUrns();
        for (const options of [
            { continueOnError: true },
            { target: ["**::sso-provider"], targetDependents: true },
        ]) {
            assert.match((await failureOf(stack.destroy(options))).message, /because it is protected/);
            assert.deepEqual(await listUrns(), deployed);
        }
    });

    it("protects the provider again, although the used `allowLockout` is still set", async () => {
        await stack.up(run(confirmed));
        assert.equal(await isProviderProtected(), true);
    });

    it("switches to OpenID Connect by the steps that the refusal prints", async () => {
        const change = {
            oidc: { issuer: MAIN, clientIds: ["aws"] },
            roles: { admin: { subjects: ["ada"] }, reader: { subjects: ["bob"] } },
        };
        const refusal = await printFailure((options) => stack.preview({ ...run(change), ...options }));
        const [, allowLockout = ""] = /"(from-\w+)"/.exec(refusal) ?? [];
        const [, urn = ""] = /pulumi state unprotect '(.+)'$/m.exec(refusal) ?? [];
        assert.notEqual(urn, "", refusal);
        await stack.command(["state", "unprotect", urn, "--yes"]);
        await stack.up(run({ ...change, allowLockout }));
        const state = await readState();
        assert.match(state, /oidc-provider\//);
        assert.doesNotMatch(state, /saml-provider\//);
    });

    it("previews an issuer that is not known yet, although the provider is protected", async () => {
        const roles = { admin: { subjects: ["ada"] }, reader: { subjects: ["bob"] } };
        const withIssuer = (issuer: pulumi.Input<string>) =>
            run({ oidc: { issuer, clientIds: ["aws"] }, roles });
        await stack.up(withIssuer(pulumi.output(MAIN)));
        assert.equal(await isProviderProtected(), true);
        const program = () => {
            const source = new Role("source", { assumeRolePolicy: "{}" });
            return withIssuer(source.id.apply(() => MAIN)).program();
        };
        assert.match(messagesOf(await stack.preview({ program })), /depends\s+on\s+oidc\.issuer/);
    });
});
