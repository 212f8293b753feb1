/** AccountMfa's first run on what an earlier release has stored: rules without common names, and no saved operator. */
import { describe, expect, it } from "@jest/globals";
import { HINTS_INPUT } from "../../../../../provider/engine/engine-names";
import { readHints } from "../../../../../provider/outscale/mfa/hints";
import type { ValidClientCertificate } from "../../../../../sdk";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC } from "../../../../support/outscale/account-program";
import { AccountStack, mfa } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS } from "../../../../unit/provider/outscale/provider-process";
import { deployAccount, flatten, readSerial, type Account, type Change } from "../certificates/account";

const DEFAULT = { onlyClients: undefined };
const LOSS = /- anyone: with a certificate of "[^"]+", from anywhere/;

/** What each release left out, of what matters here. 0.6.0 kept the rules of 0.2.0 as they were. */
const OMITTED = {
    "0.6.0": ["onlyClients"],
    "0.2.0": ["onlyClients", "lastDeployment", "validCertificates", "certificateList"],
};

function omitProperties(account: Account, names: readonly string[]): void {
    const list = account.outputs.validCertificates as ValidClientCertificate[];
    const listHolders = (wanted: string) =>
        list
            .filter(({ status }) => status === wanted)
            .map(({ holder, notAfter }) => ({ name: holder, commonName: holder, until: notAfter }));
    const omit = (values: object = {}) => ({
        ...Object.fromEntries(Object.entries(values).filter(([name]) => !names.includes(name))),
        // Before the list of certificates, the plan had the removed clients in `left`.
        ...("left" in values && names.includes("certificateList") && { left: listHolders("removed") }),
    });
    const resources = account.state.resources.map((resource) => ({
        ...resource,
        outputs: omit(resource.outputs),
        checkedInputs: omit(resource.checkedInputs),
    }));
    account.state = { ...account.state, resources };
}

describe.each(Object.entries(OMITTED))("rules without common names, stored by %s", (_release, omitted) => {
    async function store(...changes: readonly Change[]) {
        const account = await deployAccount({ onlyClients: false });
        const first = account.take("ci");
        for (const change of changes) await account.deploy(change);
        omitProperties(account, omitted);
        return { account, first };
    }

    it("stay with `onlyClients: false`", async () => {
        const { account } = await store();
        const { printed, changed } = await account.preview();
        expect([printed.includes("Who gets in"), changed.filter((name) => name.includes("rule"))]).toEqual([
            false,
            [],
        ]);
    });

    it("narrow to the clients, as the preview shows, and end a removed client's access", async () => {
        const { account, first } = await store({ clients: { operator: EC } });
        const operator = account.take("operator");
        const { printed } = await account.preview(DEFAULT);
        expect(printed).toMatch(LOSS);
        expect(printed).toContain("- ci: ");
        expect(account.admits(first)).toBe(true);
        await account.deploy(DEFAULT);
        expect(account.take("operator")).toEqual(operator);
        expect([account.admits(operator), account.admits(first)]).toEqual([true, false]);
        expect((await account.preview()).changed).toEqual([]);
    });

    it.each([
        ["a protected client", {}],
        ["a client outside `protect`", { protect: [{ client: "operator" }] }],
    ])("do not narrow while %s may use an earlier common name", async (_who, protection) => {
        const clients = { operator: EC, ci: { ...EC, commonName: "pipeline" } };
        const { account, first } = await store({ clients, ...protection });
        const serial = readSerial(account.take("ci"));
        expect(await account.refuse(DEFAULT)).toMatch(new RegExp(`might lock out ci.*"${serial}"`, "i"));
        expect(account.admits(first)).toBe(true);
        await account.deploy({ ...DEFAULT, inUse: [serial] });
        expect([account.admits(account.take("ci")), account.admits(first)]).toEqual([true, false]);
    });
});

it("a preview without credentials shows the narrowing from the final proof's state", async () => {
    const stack = new AccountStack();
    await stack.up(mfa({ onlyClients: false }));
    stack.omitProperties(...OMITTED["0.2.0"]);
    const { printed } = await stack.preview(mfa(), NO_CREDENTIALS);
    expect(flatten(printed)).toMatch(LOSS);
    expect(printed).not.toContain("gain");
});

describe("the operator", () => {
    const clients = { pipeline: EC, ada: EC };
    const findOperator = (stack: AccountStack) =>
        Object.keys(clients).find((name) =>
            JSON.stringify(revealSecrets(stack.find("account-settled").outputs).clientCertificates).includes(
                JSON.stringify(stack.getCredentials(name).privateKeyPem),
            ),
        );

    it("of a release that did not save its name stays", async () => {
        const stack = new AccountStack();
        await stack.up(mfa({ clients, operator: "pipeline", protect: [{ client: "ada" }] }));
        stack.omitProperties("lastDeployment");
        await stack.up(mfa({ clients, protect: [{ client: "ada" }] }));
        expect(findOperator(stack)).toBe("pipeline");
    });

    it("may change after a first update that closed the account and then failed", async () => {
        const stack = new AccountStack();
        await stack.up(mfa({ clients: { pipeline: EC } }));
        stack.forget("account-settled");
        const component = stack.find("account");
        stack.resources = stack.resources.map((each) =>
            each === component ? { ...each, outputs: {} } : each,
        );
        await stack.up(mfa({ clients }));
        expect([findOperator(stack), stack.listAdmitted()]).toEqual(["ada", ["ada", "pipeline"]]);
        await stack.startProvider().destroy();
        expect(stack.listAdmitted()).toEqual(["everybody"]);
    });
});

it("a state without any record of the last deployment still refuses a rotation without overlap", async () => {
    const stack = new AccountStack();
    await stack.up();
    stack.forget("account-settled");
    stack.omitProperties("lastDeployment");
    const rotation = mfa({ authority: { ...EC, generation: 2, keepPrevious: false } });
    expect(await stack.expectEarlyRefusal(rotation)).toContain("might lock out operator and ci");
    await stack.up();
    expect(stack.listAdmitted()).toEqual(["ci", "operator"]);
});

it("a copy of the package that does not send the deployed children is refused", () => {
    const read = (hints: object) => readHints({ [HINTS_INPUT]: { component: "account", ...hints } });
    expect(() => read({ memory: {} })).toThrow("npm ls pulumi-portcullis");
    expect(read({ memory: {}, deployed: "[]" })?.deployed).toEqual([]);
});
