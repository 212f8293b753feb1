/** Tests on the simulated engine which changes of VaultPki's AppRoles are shown and which are refused. */
import { X509Certificate } from "node:crypto";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultPkiArgs } from "../../../../../components/vault/vault-pki/args";
import { VaultPki } from "../../../../../components/vault/vault-pki/vault-pki";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import { declare } from "../../../../unit/components/vault/vault-pki/declared";
import { DOMAIN, LEAST } from "../../../../unit/components/vault/vault-pki/fixture";
import {
    made,
    signed,
    useSignedIssuer,
    warned,
} from "../../../../unit/components/vault/vault-pki/signed-fixture";
import { readAccess } from "../../../../support/shared/access";

useSignedIssuer();

// Pulumi's marker of an unknown value, which its types leave out.
const { unknown } = pulumi as unknown as { readonly unknown: string };
type Change = Partial<VaultPkiArgs> & { readonly namespace?: string | null };

let informed: jest.SpiedFunction<typeof console.log>;
beforeEach(() => {
    informed = jest.spyOn(console, "log").mockImplementation(() => undefined);
});
afterEach(() => {
    informed.mockRestore();
});

/** Runs the program with a change. A `namespace` of null stands for a provider whose configuration is unknown. */
async function run(state: State, change: () => Change = () => ({}), isPreview = false) {
    for (const spy of [informed, warned]) spy.mockClear();
    const { namespace = "team" } = change();
    const program = (): void => {
        const { namespace: _, ...args } = change();
        new VaultPki("pki", { ...LEAST, snapshot: { boundCidrs: ["10.1.0.0/16"] }, drill: {}, ...args });
    };
    const result = await simulate(state, program, {
        isPreview,
        outputs: () => ({ csr: made.csr, wrappingAccessor: "accessor", answered: {} }),
        functions: {
            "vault:index/getNamespace:getNamespace": namespace === null ? {} : { id: `${namespace}/` },
        },
    });
    const printed = [...informed.mock.calls, ...warned.mock.calls].flat().join("\n");
    return { ...result, refusal: result.refusal?.replace(/\s+/g, " "), printed };
}

const boundTo = (...boundCidrs: pulumi.Input<string>[]) => ({ boundCidrs });
const bothFrom = (cidr: pulumi.Input<string>): Change => ({
    certManager: boundTo(cidr),
    snapshot: boundTo(cidr),
});
const withoutRecord = (state: State): State =>
    new Map([...state].filter(([urn]) => !/::pki-(access|attempt)$/.test(urn)));

describe.each([
    ["with a record", (state: State) => state],
    ["of an older release", withoutRecord],
])("a stack %s", (_name, prepare) => {
    let deployed: State | undefined;
    const preview = async (change: () => Change) =>
        run((deployed ??= prepare((await run(new Map())).state)), change, true);

    test.each<[string, () => Change]>([
        ["no change", () => ({ protect: ["cert-manager", "drill", "10.1.2.3"] })],
        [
            "the same addresses in two ranges",
            () => ({ certManager: boundTo("10.0.128.0/17", "10.0.0.0/17") }),
        ],
        ["a new secret id", () => ({ certManager: { ...LEAST.certManager, secretIdGeneration: 2 } })],
        ["a provider that is not configured yet", () => ({ namespace: null })],
    ])("prints no table for %s", async (_change, change) => {
        const { refusal, printed } = await preview(change);
        expect(refusal).toBeUndefined();
        expect(printed).not.toContain("Who gets in");
    });

    test.each<[string, () => Change, RegExp]>([
        [
            "a wider range",
            () => ({ certManager: boundTo("10.0.0.0/15") }),
            /\+ cert-manager: from 10\.0\.0\.0\/15/,
        ],
        [
            "a narrower range",
            () => ({ certManager: boundTo("10.0.4.0/24"), protect: ["10.0.4.7"] }),
            /- cert-manager: .*\n\+ cert-manager: /,
        ],
        ["a removed drill", () => ({ drill: undefined }), /- drill: /],
        ["one moved AppRole", () => ({ snapshot: boundTo("10.2.0.0/16") }), /- snapshot: /],
        [
            "an unknown range",
            () => bothFrom(pulumi.output(unknown)),
            /might lock everybody out.*certManager\.boundCidrs and snapshot\.boundCidrs/,
        ],
    ])("shows %s", async (_change, change, table) => {
        expect(await preview(change)).toMatchObject({
            refusal: undefined,
            printed: expect.stringMatching(table),
        });
    });

    test.each<[string, () => Change, string]>([
        ["another network, although the drill remains", () => bothFrom("10.2.0.0/16"), "everybody"],
        ["another auth mount", () => ({ authMount: "roles" }), "everybody"],
        ["another namespace", () => ({ namespace: "other" }), "everybody"],
        [
            "a narrower range of a protected AppRole",
            () => ({ certManager: boundTo("10.0.4.0/24"), protect: ["cert-manager"] }),
            "cert-manager",
        ],
        [
            "another name for a protected address",
            () => ({ certManager: { ...LEAST.certManager, name: "new" }, protect: ["10.0.4.7"] }),
            "10.0.4.7",
        ],
    ])("refuses %s, until allowLockout confirms it", async (_change, change, who) => {
        const { refusal = "" } = await preview(change);
        expect(refusal).toContain(`would lock out ${who}.`);
        const allowLockout = /allowLockout: "(.+?)"/.exec(refusal)?.[1] ?? "";
        const confirmed = await preview(() => ({ ...change(), allowLockout }));
        expect([confirmed.refusal, confirmed.errors]).toEqual([undefined, []]);
    });

    test.each<[string, () => Change, RegExp]>([
        [
            "a removed AppRole that is protected",
            () => ({ drill: undefined, protect: ["drill"] }),
            /leave drill out of `protect`/,
        ],
        ["a misspelt name", () => ({ protect: ["certmanager"] }), /write cert-manager instead/],
        [
            "a malformed output, as malformed",
            () => bothFrom(pulumi.output("10.2")),
            /- certManager\.boundCidrs\[0\]: "10\.2" is neither/,
        ],
        [
            "an empty output, as empty",
            () => ({ certManager: { boundCidrs: pulumi.output([]) } }),
            /Must not be empty/,
        ],
    ])("refuses %s", async (_change, change, refusal) => {
        expect((await preview(change)).refusal).toMatch(refusal);
    });
});

describe("the move from AppRoles to JWT", () => {
    const workloads = { backup: { name: "backup", namespace: "vault" } };
    const NO_APP_ROLES = { certManager: undefined, snapshot: undefined, drill: undefined };
    const deploy = async (change: Change): Promise<State> => (await run(new Map(), () => change)).state;

    test("takes two deployments, and the second only removes what belongs to the AppRoles", async () => {
        const both = await run(await deploy({}), () => ({ workloads }));
        const { refusal, printed, state, steps } = await run(both.state, () => ({
            ...NO_APP_ROLES,
            workloads,
        }));
        expect(refusal).toBeUndefined();
        expect(printed).toMatch(/- cert-manager: /);
        expect(new Set(steps.map(({ operation }) => operation))).not.toContain("create");
        const names = [...state.values()].map(({ name }) => name);
        expect(
            names.filter((name) => /auth|cert-manager|snapshot|drill|sign|canary/.test(name)).sort(),
        ).toEqual(["pki-canary", ...["drill", "sign", "snapshot"].map((role) => `pki-jwt-${role}-policy`)]);
    });

    test.each<[string, Change, Change, RegExp]>([
        ["in one deployment", {}, { workloads }, /lock out everybody.*deploy `workloads` first/],
        ["without a role for snapshots", { workloads }, { workloads: {} }, /lock out everybody/],
        [
            "of a protected AppRole",
            { workloads },
            { workloads, protect: ["snapshot"] },
            /leave snapshot out of `protect`/,
        ],
    ])("is refused %s", async (_name, before, after, reason) => {
        const { refusal } = await run(await deploy(before), () => ({ ...NO_APP_ROLES, ...after }), true);
        expect(refusal).toMatch(reason);
    });

    test.each<[Change, RegExp]>([
        [NO_APP_ROLES, /certManager: cert-manager cannot sign in\. Give `workloads: \{\}`/],
        [
            { workloads: { backup: { name: "Backup", namespace: "vault" } } },
            /workloads\.backup\.name: Invalid/,
        ],
        [{ workloads, drill: { name: "jwt-sign" } }, /drill\.name: This AppRole's policy/],
        [
            {
                workloads: { backup: { ...workloads.backup, canaryMount: "one" } },
                snapshot: { ...boundTo("10.1.0.0/16"), canaryMount: "other" },
            },
            /only one canary/,
        ],
    ])("refuses %j", async (change, reason) => {
        expect((await run(new Map(), () => change, true)).refusal).toMatch(reason);
    });

    test("names the argument for a role that the program reads but did not ask for", async () => {
        const { pki } = await declare(made, { certManager: undefined, workloads: {} });
        expect(Object.keys(pki.workloadRoles)).toEqual(["sign"]);
        expect(() => pki.workloadRoles.drill).toThrow("`workloads.backup`");
        expect(() => pki.approles.certManager).toThrow("`certManager`");
    });
});

test("a secret range is neither printed nor stored in plain text", async () => {
    const { state, printed } = await run(new Map(), () => ({
        certManager: boundTo(pulumi.secret("10.7.0.0/16")),
    }));
    const record = [...state.values()].find(({ name }) => name === "pki-access");
    expect(printed).toContain("[secret]");
    expect(readAccess(record?.inputs).gates[0]?.unknown).toEqual(["certManager.boundCidrs"]);
    expect(printed + JSON.stringify(record?.inputs.access)).not.toContain("10.7.");
});

test("the issuer ends one leaf lifetime before its certificate, and a secret id when Vault says", async () => {
    const args = {
        ...signed,
        leafLifetime: "30d",
        certManager: { ...LEAST.certManager, secretIdTtl: "90d" },
    };
    const outputs = { writeData: { expiration_time: "2999-03-01T13:00:00.123456789+01:00" } };
    const { all } = await declare(made, args, { outputs });
    const { expiries } = readAccess(all.at(-1)?.inputs);
    const end = (pem = ""): number => Date.parse(new X509Certificate(pem).validTo);
    expect(expiries.map(({ at, renewal }) => [Date.parse(at), renewal])).toEqual([
        [end(signed.signed?.issuer) - 30 * 86_400_000, expect.stringContaining("`generation: 2`")],
        [end(made.tiers.intermediate), expect.stringContaining("`signed.intermediate`")],
        [end(made.tiers.root), expect.stringContaining("`signed.root`")],
        [
            Date.parse("2999-03-01T12:00:00.123Z"),
            expect.stringContaining("`certManager.secretIdGeneration: 2`"),
        ],
    ]);
});

test.each<[object, string]>([
    [{ role: "apps" }, "From `role`: - server"],
    [{ leafKeyType: "ec" }, "From `leafKeyType`: - *"],
    [{ domains: [`shop.${DOMAIN}`] }, "From `domains`: - "],
])("%j must be confirmed once the issuer is signed", async (change, loss) => {
    const unsigned = await run(new Map());
    expect((await run(unsigned.state, () => change, true)).refusal).toBeUndefined();
    const { state } = await run(unsigned.state, () => signed);
    const { refusal = "" } = await run(state, () => ({ ...signed, ...change }), true);
    expect(refusal).toContain("would lock out");
    expect(refusal).toContain(loss);
    const allowLockout = /allowLockout: "(.+?)"/.exec(refusal)?.[1];
    expect((await run(state, () => ({ ...signed, ...change, allowLockout }))).refusal).toBeUndefined();
});

test("a signed issuer may allow more key types, and trade one of its domains", async () => {
    const declare =
        (leafKeyType: "ec" | "any", ...names: string[]) =>
        () => ({ ...signed, leafKeyType, domains: names.map((name) => `${name}.${DOMAIN}`) });
    const { state } = await run((await run(new Map())).state, declare("ec", "a", "b"));
    expect((await run(state, declare("any", "b", "c"))).refusal).toBeUndefined();
});
