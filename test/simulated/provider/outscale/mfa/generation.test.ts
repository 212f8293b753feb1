/** AccountMfa never starts over with a new key while clients hold certificates of the old one. */
import { describe, expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { OutscaleAccount } from "../../../../../emulators/outscale";
import { EC } from "../../../../support/outscale/account-program";
import { accessOf } from "../../../../support/outscale/outscale";
import { currentAuthority } from "../../../../support/pki/certificates";
import { AccountStack, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS } from "../../../../unit/provider/outscale/provider-process";

const BOTH = ["ci", "operator"];

describe("a generation in use", () => {
    it("is not created again if its key is lost, and stays accepted beside the next one", async () => {
        const stack = await openDeployed();
        stack.forget("account-authority-1");
        const advice = "set `authority.generation` to 2";
        await expect(stack.preview(mfa(), NO_CREDENTIALS)).rejects.toThrow(advice);
        expect(await stack.expectEarlyRefusal(mfa())).toContain(advice);
        expect(await stack.expectRefusal(mfa(), { failingCall: "ReadCas" })).toContain(advice);
        await stack.up(mfa({ authority: { ...EC, generation: 2 } }));
        expect([stack.listAdmitted(), (await openDeployed()).listAdmitted(stack.account)]).toEqual([
            BOTH,
            BOTH,
        ]);
    });

    it("keeps its kind of key, which only the next generation changes", async () => {
        const stack = await openDeployed();
        const { rules, cas } = accessOf(stack.account);
        const authority = { keyAlgorithm: "EC-P384" } as const;
        expect(await stack.expectEarlyRefusal(mfa({ authority }))).toMatch(
            /^account-authority-1: keyAlgorithm: The change would create a new CA, .*raise `authority\.generation`/,
        );
        const next = mfa({ authority: { ...authority, generation: 2 } });
        await stack.up(next);
        expect(accessOf(stack.account)).toEqual({
            rules: [...rules, expect.anything()],
            cas: [...cas, expect.anything()],
        });
        expect(stack.listAdmitted()).toEqual(BOTH);
        expect((await stack.preview(next)).changed).toEqual([]);
    });
});

it("a stack that has lost its state is told why the closed account refuses its authority", async () => {
    const stack = await openDeployed();
    const ca = stack.find("account-ca-1");
    stack.resources = [];
    const process = stack.startProvider();
    await expect(process.getProvider(ca).create({ ...ca.checkedInputs })).rejects.toThrow(
        "already restricts API access",
    );
});

describe("a component that has changed its URN without an alias", () => {
    const ALIAS = 'aliases: [{ name: "account" }]';

    it("is refused before it has a new key, also without credentials", async () => {
        const [stack, renamed] = [await openDeployed(), mfa({}, {}, "main")];
        await expect(stack.preview(renamed, NO_CREDENTIALS)).rejects.toThrow(ALIAS);
        const message = await stack.expectRefusal(renamed);
        expect(message).toMatch(/^main-authority-1:/);
        expect(message).toContain(ALIAS);
    });

    it("is refused by the plan if the authority is the user's own", async () => {
        const { certificatePem, privateKeyPem } = await currentAuthority();
        const [stack, args] = [
            new AccountStack(),
            { authority: { certificates: { own: certificatePem }, privateKeyPem } },
        ];
        await stack.up(mfa(args));
        expect(await stack.expectRefusal(mfa(args, {}, "main"))).toMatch(/^main-plan:[^]*aliases: /);
        const keeping = mfa({ ...args, keepCockpitRule: true }, {}, "main");
        expect(await stack.expectRefusal(keeping)).toMatch(/^main-cockpit-rule-record:[^]*aliases: /);
    });

    it("is told how to leave the state if it is protected", async () => {
        const message = await (await openDeployed()).expectRefusal(mfa({}, { protect: true }, "main"));
        expect(message).toMatch(/pulumi state delete --force 'urn:.*::main'/);
    });

    it("moves to another parent with the alias that the refusal shows", async () => {
        const stack = await openDeployed();
        const wrap = (aliases: string[]) => () =>
            mfa({}, { parent: new pulumi.ComponentResource("test:index:Platform", "platform"), aliases })();
        const message = await stack.copy().expectRefusal(wrap([]));
        expect(message).toContain("has a different parent");
        await stack.up(wrap([/aliases: \["(.+)"\]/.exec(message)?.[1] ?? ""]));
        expect((await openDeployed()).listAdmitted(stack.account)).toEqual(BOTH);
    });

    it("is refused on the way back from a rename that stopped halfway", async () => {
        const stack = await openDeployed();
        await stack.expectRefusal(mfa({}, { aliases: [{ name: "account" }] }, "main"), {
            account: new OutscaleAccount(),
        });
        expect(await stack.expectRefusal(mfa())).toContain('aliases: [{ name: "main" }]');
    });
});
