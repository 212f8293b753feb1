/** AccountMfa's plan refuses a lock-out before anything changes, and the advice in its refusals works. */
import { describe, expect, it } from "@jest/globals";
import type { AccountMfaArgs } from "../../../../../sdk";
import { ACCOUNT, EC, OFFICE } from "../../../../support/outscale/account-program";
import { accessOf } from "../../../../support/outscale/outscale";
import { currentAuthority, DAY, SERVER_AUTH, type Wishes } from "../../../../support/pki/certificates";
import {
    AccountStack,
    deployOnce,
    mfa,
    openDeployed,
} from "../../../../unit/provider/outscale/account-stack";

const admitNames = (...cns: string[]) => ({ rules: { certificate: { cns } } });
const flatten = (text: string): string => text.replaceAll(/\s+/g, " ");
const KEEP_CURRENT = "keep admitting the current certificates";
const NO_OVERLAP = { authority: { ...EC, generation: 2, keepPrevious: false } };

/** Asserts that the plan refuses the change with both remedies, and returns the message in one line. */
async function expectLockout(
    stack: AccountStack,
    change: Partial<AccountMfaArgs>,
    who: string,
): Promise<string> {
    const message = await stack.expectEarlyRefusal(mfa({ ...ACCOUNT, ...change }));
    expect(message).toContain(`account-plan:\nThis change would lock out ${who}. `);
    expect(message).toMatch(/\n +To fix it: {10}keep [^]*\n +If you mean it: {5}\S/);
    return flatten(message);
}

describe("a change to a deployed account", () => {
    it.each([
        ["removes the rule", { rules: {} }, "operator and ci", "198.51.100.7/32 (backup)"],
        ["narrows it to other names", admitNames("operator"), "ci", "certificate operator (certificate-1)"],
        [
            "narrows it to some addresses",
            { rules: { certificate: { ipRanges: ["192.0.2.0/24"] } } },
            "operator and ci",
            "certificate operator or ci from 192.0.2.0/24 (certificate-1)",
        ],
    ])("is refused if it %s", async (_what, change, who, remaining) => {
        const message = await expectLockout(await openDeployed(), change, who);
        expect(message).toContain(`${who}. Nothing was changed.`);
        expect(message).toContain(`What would remain: ${remaining}`);
    });

    it.each([
        ["their certificates", false, 'was not issued by the CA "Another authority"'],
        ["new certificates that they do not have yet", true, KEEP_CURRENT],
    ])(
        "is refused if it moves the holders to another authority with %s",
        async (_what, isReissued, reason) => {
            const [stack, other] = [await openDeployed(), await currentAuthority("Another authority")];
            const getPair = async (name: string) =>
                isReissued ? other.issue(name) : stack.getCredentials(name);
            const clients = { operator: await getPair("operator"), ci: await getPair("ci") };
            const change = { authority: { certificates: { other: other.certificatePem } }, clients };
            expect(await expectLockout(stack, change, "operator and ci")).toContain(reason);
        },
    );

    it.each([
        ["a whole state", [], []],
        ["a state without the final proof", ["account-settled"], []],
        ["an older release's state", [], ["lastDeployment"]],
    ])("is refused if it rotates without overlap, from %s", async (_what, lost, omitted) => {
        const stack = await openDeployed();
        stack.forget(...lost);
        stack.omitProperties(...omitted);
        expect(await expectLockout(stack, NO_OVERLAP, "operator and ci")).toMatch(
            new RegExp(`${KEEP_CURRENT}.*\`authority.keepPrevious: true\``),
        );
    });

    it("is refused if it rotates again before the last rotation has finished, and can be taken back", async () => {
        const stack = await openDeployed();
        const before = accessOf(stack.account);
        const second = mfa({ authority: { ...EC, generation: 2 } });
        await expect(stack.up(second, { failingCall: "CreateApiAccessRule" })).rejects.toThrow(
            "CreateApiAccessRule",
        );
        await expectLockout(stack, { authority: { ...EC, generation: 3 } }, "operator and ci");
        await stack.up();
        expect(accessOf(stack.account)).toEqual(before);
    });

    it("is refused if it changes a common name without overlap", async () => {
        const clients = { operator: EC, ci: { ...EC, commonName: "pipeline" } };
        const change = { clients, ...admitNames("operator", "pipeline") };
        expect(await expectLockout(await openDeployed(), change, "ci")).toContain("their old common names");
    });

    it("is refused if it removes a client whom a rule still lists", async () => {
        const program = mfa({ clients: { operator: EC }, ...admitNames("operator", "ci") });
        expect(await (await openDeployed()).expectEarlyRefusal(program)).toContain(
            "takes ci out of `clients`",
        );
    });

    it("passes if it only spells out the names that the rule has", async () => {
        const { changed } = await (await openDeployed()).preview(mfa(admitNames("operator", "ci")));
        expect(changed).toEqual([]);
    });
});

describe("a first deployment", () => {
    it.each<[string, Wishes, string | undefined, RegExp]>([
        [
            "that has expired",
            { notAfter: new Date(Date.now() - DAY) },
            undefined,
            /The client certificate "visitor" expired on \d{4}-/,
        ],
        [
            "for servers",
            { extendedKeyUsage: [SERVER_AUTH] },
            undefined,
            /"visitor": Its extendedKeyUsage lacks clientAuth/,
        ],
        ["of another authority", {}, "Other", /"visitor" was not issued by the CA "Gate": it names another/],
        [
            "of another authority of the same name",
            { authorityKeyId: null },
            "Gate",
            /"visitor" was not issued by the CA "Gate": it was not signed with/,
        ],
    ])("is refused with a certificate %s", async (_what, wishes, issuerName, reason) => {
        const authority = await currentAuthority("Gate");
        const issuer = issuerName === undefined ? authority : await currentAuthority(issuerName);
        const change = {
            authority: { certificates: { gate: authority.certificatePem } },
            clients: { visitor: await issuer.issue("visitor", wishes) },
            protect: [{ client: "visitor" }],
        };
        const message = await expectLockout(new AccountStack(), change, "visitor");
        expect(message).toMatch(reason);
        expect(message).toContain("What would remain: certificate visitor (certificate-gate) 198.");
    });
});

describe("the advice to change `protect`", () => {
    const named = mfa({ ...ACCOUNT, ...admitNames("operator", "ci") });
    const openNamed = deployOnce(named);
    const OWN_CERTIFICATE = "No rule admits the certificate that Pulumi deploys with";

    it("lets one of two clients go", async () => {
        const stack = await openNamed();
        expect(await expectLockout(stack, admitNames("operator"), "ci")).toContain(
            "If you mean it: leave ci out of `protect`",
        );
        const program = mfa({
            ...admitNames("operator"),
            protect: [{ client: "operator" }, { name: "office", sourceIp: OFFICE }],
        });
        await stack.preview(program);
        await stack.up(program);
        expect((await openNamed()).listAdmitted(stack.account)).toEqual(["operator"]);
        expect((await stack.preview(program)).changed).toEqual([]);
    });

    it("lets the operator go, and Pulumi goes on with another client", async () => {
        const [stack, first] = [await openNamed(), await openNamed()];
        expect(await expectLockout(stack, admitNames("ci"), "operator")).toContain(
            "If you mean it: leave operator out of `protect`",
        );
        const program = mfa({ ...admitNames("ci"), protect: [{ client: "ci" }] });
        expect((await stack.preview(program)).printed).not.toContain(OWN_CERTIFICATE);
        await stack.up(program);
        expect(first.listAdmitted(stack.account)).toEqual(["ci"]);
        stack.resources = (await stack.startProvider().refresh()).resources;
        await stack.up(named);
        expect(first.listAdmitted(stack.account)).toEqual(["ci", "operator"]);
        await stack.up(program);
        await stack.startProvider().destroy();
        expect(stack.listAdmitted()).toEqual(["everybody"]);
    });

    it("lets all clients go, in a deployment from the backup address", async () => {
        const stack = await openNamed();
        expect(await expectLockout(stack, { rules: {} }, "operator and ci")).toContain(
            "If you mean it: leave them out of `protect`, and deploy from an",
        );
        stack.sourceAddress = OFFICE;
        const program = mfa({ rules: {}, protect: [] });
        expect((await stack.preview(program)).printed).toContain(OWN_CERTIFICATE);
        await stack.up(program);
        expect([stack.listAdmitted(), stack.account.admits({ sourceAddress: OFFICE })]).toEqual([[], true]);
    });
});
