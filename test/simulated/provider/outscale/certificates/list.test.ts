/** Every certificate that still gets in is listed, and the step that is printed beside it ends it. */
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { runExplain } from "../../../../../cli/outscale/access/explain";
import { createCsr } from "../../../../../provider/pki/offline/create-csr";
import { generatePrivateKey } from "../../../../../provider/pki/x509/keys";
import { EC } from "../../../../support/outscale/account-program";
import { currentAuthority } from "../../../../support/pki/certificates";
import { home, put, withOwnHome } from "../../../../unit/provider/engine/own-home";
import { deployAccount, readSerial, useCalendar, type Account, type Change } from "./account";

useCalendar();
withOwnHome();
const NEW_KEY = { clients: { operator: EC, ci: { keyAlgorithm: "EC-P384" } } } as const;
const RENAMED = { clients: { operator: EC, ci2: EC } };
const admitNames = (...cns: string[]) => ({ rules: { certificate: { cns } } });

async function createRequest(): Promise<string> {
    const names = { dnsNames: ["card.example.org"], ipAddresses: [] };
    return createCsr(
        { tier: "server", subject: { commonName: "card" }, names },
        await generatePrivateKey("EC-P256"),
    );
}

async function explain(account: Account): Promise<string> {
    put("state.json", account.export());
    const write = jest.spyOn(process.stdout, "write").mockReturnValue(true);
    await runExplain({ state: join(home, "state.json") });
    const text = write.mock.calls.join("");
    write.mockRestore();
    return text;
}

/** Makes the change, and then the one that its step describes. */
async function expectEnding(account: Account, change: Change, step: string, ending: Change): Promise<void> {
    const old = account.take("ci");
    for (const text of [(await account.preview(change)).printed, await account.deploy(change)])
        expect(text).toMatch(new RegExp(`[Ss]till admitted.* ci until 2032-01-01.*${step}`));
    expect(
        account.listExpiries("replaced").find(({ what }) => what.includes(readSerial(old)))?.renewal,
    ).toContain(step);
    expect(await explain(account)).toContain(readSerial(old));
    expect(account.list().join()).toContain(readSerial(old));
    expect(account.admits(old)).toBe(true);
    expect(await account.deploy(ending)).not.toMatch(/still admitted/i);
    expect([account.admits(old), account.listExpiries("replaced")]).toEqual([false, []]);
    expect(await explain(account)).not.toContain(readSerial(old));
}

describe("a certificate that was replaced is ended by its step", () => {
    it.each<[string, Change, Change, string, Change]>([
        ["by default", {}, NEW_KEY, "rename the client", RENAMED],
        [
            "with any name admitted",
            { onlyClients: false },
            NEW_KEY,
            "set `onlyClients: true`, and rename",
            { ...RENAMED, onlyClients: true },
        ],
        [
            "with listed names",
            admitNames("operator", "ci"),
            NEW_KEY,
            "throughout the program",
            { ...RENAMED, ...admitNames("operator", "ci2") },
        ],
        [
            "after its client has left",
            { onlyClients: false },
            RENAMED,
            "set `onlyClients: true`.",
            { onlyClients: true },
        ],
        [
            "if a rule still lists the leaver",
            { onlyClients: false, ...admitNames("operator", "ci", "ci2") },
            RENAMED,
            "out of `cns`",
            admitNames("operator", "ci2"),
        ],
    ])("%s", async (_what, first, change, step, ending) => {
        await expectEnding(await deployAccount(first), change, step, ending);
    });

    it.each([false, true])("if it was issued elsewhere (by another authority: %s)", async (isMoved) => {
        const [a, b] = [await currentAuthority("A"), await currentAuthority("B")];
        const authority = { certificates: { a: a.certificatePem, b: b.certificatePem } };
        const issuer = isMoved ? b : a;
        const operator = await issuer.issue("operator");
        const account = await deployAccount({
            authority,
            clients: { operator, ci: await a.issue("ci", { authorityKeyId: null }) },
        });
        const ci = await issuer.issue("ci");
        const ending = isMoved
            ? { authority: { certificates: { b: b.certificatePem } }, inUse: [readSerial(ci)] }
            : { clients: { operator, ci2: await a.issue("ci2") } };
        const step = isMoved ? "from `authority.certificates`" : "rename the client";
        await expectEnding(account, { clients: { operator, ci } }, step, ending);
    });
});

it("a move to a card takes the key out of the state, and a renewal there replaces no key", async () => {
    const [account, csrPem] = [await deployAccount(), await createRequest()];
    const old = account.take("operator");
    expect(await account.deploy({ clients: { operator: { csrPem }, ci: EC } })).toContain(
        "earlier certificates: operator until",
    );
    expect([account.admits(old), account.findKey(old)]).toEqual([true, []]);
    await account.deploy({ clients: { operator: { csrPem, validity: "300d" }, ci: EC } });
    expect(
        account
            .listExpiries("replaced")
            .map(({ renewal }) => renewal.includes("same key"))
            .sort(),
    ).toEqual([false, true]);
});

it("a leaver who returns has no hand-over, but the old certificate is listed again", async () => {
    const account = await deployAccount();
    const old = readSerial(account.take("ci"));
    await account.deploy({ clients: { operator: EC } });
    expect(account.listExpiries("replaced")).toEqual([]);
    await account.deploy({ clients: { operator: EC, ci: EC } });
    expect(account.list()).toContain(`ci removed ${old}`);
    expect([account.status().exitCode, account.listExpiries("replaced").length]).toEqual([0, 1]);
});

it("what runs issued without the plan is known, also after the client has left", async () => {
    const account = await deployAccount({ onlyClients: false });
    for (let days = 100; days < 106; days += 1) {
        const refused = { clients: { operator: EC, ci: { ...EC, validity: `${days}d` } }, rules: {} };
        expect((await account.up(account.declare(refused), { skipPreview: true })).error).toContain(
            "lock out",
        );
    }
    expect(account.listExpiries("replaced")).toHaveLength(6);
    await account.deploy({ clients: { operator: EC } });
    expect(account.listExpiries("replaced")).toHaveLength(7);
});

it("the list survives the loss of the plan", async () => {
    const account = await deployAccount({ onlyClients: false });
    await account.deploy(RENAMED);
    const before = account.list().toSorted();
    account.state = {
        ...account.state,
        resources: account.state.resources.filter(({ name }) => name !== "account-plan"),
    };
    expect(await account.deploy()).not.toContain("Hand out");
    expect(account.list().toSorted()).toEqual(before);
});

it("a secret common name stays secret, also after its client has left", async () => {
    const account = await deployAccount({
        clients: { operator: EC, ci: { ...EC, commonName: pulumi.secret("hush-hush") } },
    });
    const before = account.export() + account.status().details;
    const printed = await account.deploy({ clients: { operator: EC } });
    expect(before + printed + account.export()).not.toContain("hush-hush");
});

it("an older release's renewal is unknown until an update has listed it from `credentials`", async () => {
    const account = await deployAccount();
    const old = account.take("ci");
    await account.deploy(NEW_KEY);
    const notAfter = "2032-01-01T06:00:00.000Z";
    const credentials = [account.take("ci"), old].map((pair) => ({ ...pair, notAfter }));
    const downgrade = (values: object = {}) => ({
        ...Object.fromEntries(
            Object.entries(values).filter(
                ([name]) => !/^(certificateList|validCert|earlierCert|clientPath)/.test(name),
            ),
        ),
        ...("left" in values && {
            holders: ["operator", "ci"].map((name) => ({ name, commonName: name, until: notAfter })),
        }),
    });
    const { specialSigKey, specialSecretSig } = pulumi.runtime;
    const resources = account.state.resources.map((resource) => ({
        ...resource,
        checkedInputs: downgrade(resource.checkedInputs),
        outputs: {
            ...downgrade(resource.outputs),
            ...(resource.name === "account-client-ci" && {
                credentials: { [specialSigKey]: specialSecretSig, value: credentials },
            }),
        },
    }));
    account.state = { ...account.state, resources };
    expect(account.status().screen).toContain("is incomplete");
    expect(account.status().exitCode).toBe(21);
    expect(await explain(account)).toContain("The list of certificates is incomplete");
    await account.deploy();
    expect(account.list()).toContain(`ci earlier ${readSerial(old)}`);
    expect([account.status().exitCode, account.findKey(old), (await account.preview()).changed]).toEqual([
        20,
        [],
        [],
    ]);
});
