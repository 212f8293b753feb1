/** What VaultInitialization says about who can sign in: its gates and expiries, and its review of changes. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { UNKNOWN } from "../../../../../provider/engine/resource";
import { describeInitializationAccess } from "../../../../../provider/vault/initialization/access";
import {
    isHandoverConfirmed,
    rememberAdministrator,
    verifyAccess,
} from "../../../../../provider/vault/initialization/access-review";
import { vaultInitialization } from "../../../../../provider/vault/initialization/initialization";
import { currentAuthority, type CurrentAuthority, type Pair } from "../../../../support/pki/certificates";
import { checkedInputs, contextOf, type State } from "../../../../support/vault/initialization-context";
import { logTo, toText } from "../../../../support/shared/results";

const DAY = 86_400_000;
let authority: CurrentAuthority;
let people: Readonly<Record<"ada" | "nextAda" | "bob" | "expired" | "future", Pair>>;
beforeAll(async () => {
    authority = await currentAuthority("Team", { notAfter: new Date("2070-01-01") });
    people = {
        ada: await authority.issue("ada@example.org", { notAfter: new Date("2060-01-01") }),
        nextAda: await authority.issue("ada@example.org"),
        bob: await authority.issue("bob"),
        expired: await authority.issue("eve", { notAfter: new Date(Date.now() - DAY) }),
        future: await authority.issue("fay", { notBefore: new Date(Date.now() + DAY) }),
    };
});

type Administrators = Readonly<Record<string, keyof typeof people>>;

const given = (administrators: Administrators, more: object = {}) => ({
    address: "https://vault.example.org:8200",
    owner: "main",
    secretsManager: { prefix: "vault/recovery", region: "eu-west-3" },
    administrators: Object.entries(administrators).map(([name, person]) => ({
        name,
        certificatePem: people[person].certificatePem,
    })),
    ...more,
});

const deploy = (administrators: Administrators, more: object = {}): State => ({
    ...checkedInputs(given(administrators, more)),
    clusterId: "id",
    shareSecrets: ["vault/recovery-1"],
    condition: "ready",
    drifted: [],
});

const signIn = (person: keyof typeof people | "nobody") =>
    contextOf(person === "nobody" ? undefined : { ...people[person], certificate: "", privateKey: "" });

/** Returns what a preview prints. Throws its refusal. */
function preview(state: State, inputs: object, hasProgram = true, context = signIn("ada")): string {
    const lines: string[] = [];
    context.declared.hasProgram = hasProgram;
    const checked = vaultInitialization.check(inputs, new Date(), state);
    expect(checked.failures).toEqual([]);
    verifyAccess(state, checked.inputs, { ...context, log: logTo(lines) });
    return lines.join("\n");
}

test("an `allowLockout` that outlasts its change is a warning about the program", () => {
    const inputs = given({ ada: "ada" }, { allowLockout: "old" });
    const warn = (last: object) => vaultInitialization.check(inputs, new Date(), last).warnings;
    expect(warn(checkedInputs(inputs))).toEqual([expect.stringContaining("confirms no lock-out")]);
    expect(warn(checkedInputs(given({ bob: "bob" }, { allowLockout: "old" })))).toEqual([]);
    expect(warn(checkedInputs(given({ ada: "ada" })))).toHaveLength(1);
    expect(preview(deploy({ ada: "ada" }), inputs)).toBe("");
});

test("the value that confirms the loss of the nodes' sign-in confirms no handover", async () => {
    const state = deploy(
        { ada: "ada" },
        { node: { authorityPem: authority.certificatePem, dnsNames: ["vault.example.org"] } },
    );
    const confirmsHandover = async (printedFor: Administrators) => {
        const refusal = await Promise.resolve()
            .then(() => preview(state, given(printedFor)))
            .catch(String);
        const [allowLockout] = /from-\w+/.exec(refusal) ?? [];
        return isHandoverConfirmed(state, checkedInputs(given({ bob: "bob" }, { allowLockout })), new Date());
    };
    expect([await confirmsHandover({ ada: "ada" }), await confirmsHandover({ bob: "bob" })]).toEqual([
        false,
        true,
    ]);
});

describe("a change of administrators", () => {
    test.each<[string, Administrators, Administrators]>([
        ["a certificate renewed in one step", { ada: "ada" }, { ada: "nextAda" }],
        ["only an expired one kept", { ada: "ada", eve: "expired" }, { eve: "expired" }],
        ["only one kept that is not valid yet", { ada: "ada", fay: "future" }, { fay: "future" }],
    ])("is refused for %s", (_title, before, after) => {
        expect(() => preview(deploy(before), given(after))).toThrow(/lock out everybody/);
    });

    test("renews the only, protected administrator in two steps", () => {
        const more = { protect: ["ada", "ada@example.org"] };
        const both: Administrators = { ada: "ada", "ada-next": "nextAda" };
        expect(preview(deploy({ ada: "ada" }), given(both, more))).toMatch(/\+ ada-next/);
        expect(preview(deploy(both), given({ ada: "nextAda" }, more), true, signIn("nextAda"))).toMatch(
            /- ada: /,
        );
    });

    test("does not swap a protected administrator's certificate, even for one that works", () => {
        const inputs = given({ ada: "bob" }, { protect: ["ada"] });
        expect(() => preview(deploy({ ada: "ada", bob: "bob" }), inputs)).toThrow(/lock out ada/);
    });

    test("wants a confirmation if Pulumi's own certificate is removed, and only then", async () => {
        const state = deploy({ ada: "ada", bob: "bob" });
        const refusal = await Promise.resolve()
            .then(() => preview(state, given({ bob: "bob" })))
            .catch(String);
        expect(refusal).toMatch(/lock out ada.*Pulumi itself uses/s);
        const [allowLockout] = /from-\w+/.exec(refusal) ?? [];
        expect(preview(state, given({ bob: "bob" }, { allowLockout }))).toMatch(
            /warning: Pulumi signs in as the administrator "ada"/,
        );
        expect(preview(state, given({ ada: "ada" }))).not.toMatch(/Pulumi signs in/);
        expect(preview(state, given({ ada: "ada", bob: "bob" }))).toBe("");
    });

    test("protects Pulumi's name among those of an authority", () => {
        const team = (...commonNames: string[]) => ({
            administrators: [{ name: "team", authorityPem: authority.certificatePem, commonNames }],
        });
        const state = deploy({}, team("ada@example.org", "bob"));
        expect(() => preview(state, given({}, team("bob")))).toThrow(/lock out team/);
        expect(preview(state, given({}, team("ada@example.org")))).not.toMatch(/warning/);
    });

    const both: Administrators = { ada: "ada", bob: "bob" };
    const renewing: Administrators = { ada: "ada", "ada-next": "nextAda" };
    test.each<
        [string, Administrators, Administrators, Administrators, Parameters<typeof signIn>[0], boolean]
    >([
        ["removed in a preview without a certificate", both, both, { bob: "bob" }, "nobody", true],
        ["removed by another administrator", both, both, { bob: "bob" }, "bob", false],
        ["given another certificate by one", both, both, { ada: "nextAda", bob: "bob" }, "bob", true],
        ["removed after a successor was added", { ada: "ada" }, both, { bob: "bob" }, "nobody", false],
        ["renewed in two steps", { ada: "ada" }, renewing, { ada: "nextAda" }, "nobody", false],
    ])("has the administrator of the last update %s", (_title, first, last, next, person, isRefused) => {
        const state = {
            ...deploy(last),
            ...rememberAdministrator(deploy(first), deploy(last), signIn("ada")),
        };
        expect(JSON.stringify(state.lastDeployer)).not.toMatch(/"ada|"bob/);
        const review = () => preview(state, given(next), true, signIn(person));
        if (isRefused) expect(review).toThrow(/ada: the last update used/);
        else expect(review()).toMatch(/- ada/);
    });

    test("names a certificate that is not known yet", () => {
        const inputs = given({}, { administrators: [{ name: "ada", certificatePem: UNKNOWN }] });
        expect(preview(deploy({ ada: "ada" }), inputs)).toMatch(/might lock everybody out.*`administrators`/);
    });

    test.each<[string, () => State]>([
        ["they have all expired", () => deploy({ eve: "expired" })],
        ["the initialisation is unfinished", () => ({ ...deploy({ bob: "bob" }), unfinished: {} })],
    ])("replaces them all if %s", (_title, getState) => {
        expect(preview(getState(), given({ ada: "ada" }))).toMatch(/\+ ada: /);
    });

    test("is not reviewed in a refresh", () => {
        expect(preview(deploy({ ada: "ada" }), given({ bob: "bob" }), false)).toBe("");
    });

    test("shows the first ones, and checks `protect` against them", () => {
        const check = (protect: string[]) =>
            vaultInitialization.check(given({ ada: "ada" }, { protect }), new Date(), {});
        expect(toText(check(["ada"]).note)).toMatch(/\+ ada: with the certificate \w{8}, until 2060-01-01/);
        expect(check(["nodes"]).failures[0]?.reason).toMatch(
            /`protect` lists nodes, which would have no access/,
        );
    });
});

describe("the description of a state", () => {
    const SECRET = {
        "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
        ciphertext: "x",
    };
    const getRecovery = (state: object) => describeInitializationAccess("main", state)?.gates[0]?.recovery;

    test("has the day on which each certificate and authority expires", () => {
        const node = { authorityPem: authority.certificatePem, dnsNames: ["vault.example.org"] };
        const access = describeInitializationAccess("main", deploy({ ada: "ada" }, { node }));
        expect(access?.expiries.map(({ what, at }) => `${at.slice(0, 10)} ${what}`)).toEqual([
            '2060-01-01 the certificate of the administrator "ada" of Vault "main"',
            '2070-01-01 the CA with which the nodes sign in to Vault "main"',
        ]);
    });

    test("counts the recovery shares, unless they are an adopted cluster's", () => {
        expect(getRecovery(deploy({ ada: "ada" }, { recoveryShares: 7 }))).toMatch(
            "4 of the 7 recovery shares",
        );
        expect(getRecovery(given({ ada: "ada" }, { pgpKeys: ["a", "b", "c"] }))).toMatch("2 of the 3");
        for (const more of [{ adopt: true }, { clusterId: "id" }, { pgpKeys: SECRET }])
            expect(getRecovery(given({ ada: "ada" }, more))).toMatch("holders of the recovery shares");
    });

    test("names what is encrypted as unknown", () => {
        const access = describeInitializationAccess("main", { administrators: SECRET, node: SECRET });
        expect(access?.gates.map(({ unknown }) => unknown)).toEqual([["`administrators`"], ["`node`"]]);
        expect(describeInitializationAccess("main", { address: "x" })).toBeUndefined();
    });
});

describe("an administrator's earlier certificate", () => {
    const protect = ["ada"];

    test("is a hand-over while its successor is declared, with a step that `protect` accepts", () => {
        const both = { ada: "nextAda", "ada-next": "ada" } as const;
        const step = /remove "ada" from `administrators`, rename "ada-next" to "ada"/;
        expect(preview(deploy({ ada: "nextAda" }), given(both, { protect }))).toMatch(step);
        expect(preview(deploy(both), given(both, { protect }))).toBe("");
        const [earlier, successor] = describeInitializationAccess("main", deploy(both))?.expiries ?? [];
        expect([earlier?.kind, successor?.kind]).toEqual(["handover", undefined]);
        expect(earlier?.renewal).toMatch(step);
        expect(() => preview(deploy(both), given({ ada: "ada" }, { protect }))).not.toThrow();
    });

    test("is named if an authority still admits it", () => {
        const team = { name: "team", authorityPem: authority.certificatePem, commonNames: ["bob"] };
        const administrators = [...given({ ada: "ada" }).administrators, team];
        expect(preview(deploy({ ada: "ada", bob: "bob" }), given({}, { administrators }))).toMatch(
            /former certificate of "bob" can still sign in .+ "team"/,
        );
    });

    test("blocks no deployment once it has expired, although it is protected", () => {
        const state = deploy({ ada: "expired", eve: "expired" });
        const more = { protect: ["ada", "eve"] };
        expect(() => preview(state, given({ ada: "expired", eve: "expired" }, more))).not.toThrow();
        expect(() => preview(state, given({ ada: "ada", eve: "expired" }, more))).not.toThrow();
        expect(() => preview(state, given({ ada: "ada" }, more))).toThrow(/`protect` lists .*eve/);
    });
});

test("a renamed administrator gets a warning, because clients may name the old role", () => {
    const state = deploy({ ada: "ada", bob: "bob" });
    expect(preview(state, given({ ada: "ada", rob: "bob" }))).toContain('"bob" is renamed');
    expect(preview(state, given({ ada: "ada", rob: "nextAda" }))).not.toContain("is renamed");
});
