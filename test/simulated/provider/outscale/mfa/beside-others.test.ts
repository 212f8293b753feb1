/** The table, `status` and `access explain` agree with the account, beside other people's rules and CAs. */
import { describe, expect, it } from "@jest/globals";
import { explainCertificates } from "../../../../../cli/outscale/explain/certificates";
import { readOutscaleAccounts } from "../../../../../provider/outscale/stored-access/read-accounts";
import { decodeCertificatePem } from "../../../../../provider/pki/x509/pem";
import { outscale, type AccountMfaArgs } from "../../../../../sdk";
import { exportResources } from "../../../../../sdk/testing/state";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC } from "../../../../support/outscale/account-program";
import { OUTSIDE, putCa, putRule, startProcess } from "../../../../support/outscale/outscale";
import { currentAuthority } from "../../../../support/pki/certificates";
import { AccountStack, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS } from "../../../../unit/provider/outscale/provider-process";

const WITHOUT_CI = { clients: { operator: EC } };

async function useCompany(): Promise<Partial<AccountMfaArgs>> {
    const { certificatePem, privateKeyPem } = await currentAuthority("Company");
    return { authority: { certificates: { company: certificatePem }, privateKeyPem } };
}

describe.each([
    ["a CA that the component makes", () => Promise.resolve({})],
    ["the company's CA", useCompany],
])("with %s", (_title, chooseAuthority) => {
    it("a rule for any certificate does not hide that the account closes", async () => {
        const [stack, args] = [new AccountStack(), { ...(await chooseAuthority()), onlyClients: false }];
        await stack.up(mfa({ ...args, keepDefaultRule: true }));
        expect(await stack.up(mfa(args))).toMatch(/^- everybody/m);
    });

    it.each([
        ["their own CA", false],
        ["the same CA", true],
    ])("another team's rule for %s is only blamed if it admits the leaver", async (_whose, isSame) => {
        const [stack, args] = [new AccountStack(), await chooseAuthority()];
        const { account } = stack;
        const theirs = putCa(account, (await currentAuthority("Theirs")).certificatePem);
        await stack.up(mfa(args));
        const own = account.cas().filter(({ CaId }) => CaId !== theirs);
        const ruleId = putRule(account, { caIds: isSame ? own.map(({ CaId }) => CaId) : [theirs] });
        const certificate = decodeCertificatePem(stack.getCredentials("ci").certificatePem);

        const text = (await stack.up(mfa({ ...args, ...WITHOUT_CI, knownRules: [ruleId] }))).replaceAll(
            /\s+/g,
            " ",
        );
        expect({
            isAdmitted: account.admits({ sourceAddress: OUTSIDE, certificate }),
            isListed: text.includes("but still admitted: ci"),
            isBlamed: text.includes(`delete ${ruleId}`),
            isLost: text.includes("- ci: "),
            isDoubted: text.includes(`the same CA as ${theirs}`),
        }).toEqual({
            isAdmitted: isSame,
            isListed: isSame,
            isBlamed: isSame,
            isLost: !isSame,
            isDoubted: !isSame,
        });

        const snapshot = {
            source: { kind: "preview", file: "" },
            rules: account.rules(),
            cas: account.cas(),
            notes: [],
        } as const;
        const pems = own.map(({ CaPem }) => CaPem);
        const { certificates } = explainCertificates(
            readState(stack),
            structuredClone(snapshot),
            pems,
            new Date(),
        );
        expect(certificates.find(({ holder }) => holder === "ci")).toMatchObject(
            isSame ? { by: [ruleId], undetermined: [] } : { by: [], undetermined: [ruleId] },
        );
    });

    it("`status` does not admit a leaver by the stack's rule for somebody else's CA", async () => {
        const [stack, args] = [new AccountStack(), await chooseAuthority()];
        const caIds = [putCa(stack.account, (await currentAuthority("Theirs")).certificatePem)];
        const program =
            (change = {}) =>
            () => {
                new outscale.ApiAccessRule("theirs", { caIds });
                return mfa({ ...args, ...change })();
            };
        await stack.up(program({ keepDefaultRule: true }));
        await stack.up(program({ keepDefaultRule: true, ...WITHOUT_CI }));
        const parts = readOutscaleAccounts(readState(stack), new Date());
        const names = parts.flatMap(({ gates = [] }) =>
            gates.flatMap(({ entries }) => entries.map(({ who }) => who)),
        );
        expect(names).toEqual(expect.arrayContaining(["operator", "anyone"]));
        expect(names).not.toContain("ci");
        expect(
            parts.flatMap(({ expiries = [] }) => expiries).filter(({ kind }) => kind === "replaced"),
        ).toEqual([]);
    });
});

const readState = ({ resources }: AccountStack) =>
    exportResources(resources.map((each) => ({ ...each, outputs: revealSecrets(each.outputs) })));

it("an account that does not answer is not known, and without a key only beside a change", async () => {
    const stack = await openDeployed();
    const { client } = startProcess(stack.account, { mishap: () => "unsent" }).context;
    const printed = [
        await stack.preview(),
        await stack.preview(mfa(), () => client),
        await stack.preview(mfa(), NO_CREDENTIALS),
        await stack.preview(mfa(WITHOUT_CI), NO_CREDENTIALS),
    ].map((preview) => preview.printed.includes("Not known yet: the account's live rules"));
    expect(printed).toEqual([false, true, false, true]);
});

it("a rule whose CA was deleted makes up for nothing", async () => {
    const stack = await openDeployed();
    putRule(stack.account, { caIds: ["ca-deleted"], ipRanges: ["0.0.0.0/0"] });
    expect((await stack.preview(mfa(WITHOUT_CI))).printed).toMatch(/^- ci: /m);
});
