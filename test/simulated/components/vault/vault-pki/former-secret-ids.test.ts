/** Tests on the simulated engine which runs of VaultPki warn that a former secret id still signs in. */
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { VaultPki, type VaultPkiArgs } from "../../../../../sdk/vault";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import { LEAST } from "../../../../unit/components/vault/vault-pki/fixture";

type Change = Partial<VaultPkiArgs>;

let warned: jest.SpiedFunction<typeof console.warn>;
beforeEach(() => {
    warned = jest.spyOn(console, "warn").mockImplementation(() => undefined);
    jest.spyOn(console, "log").mockImplementation(() => undefined);
});
afterEach(() => {
    jest.restoreAllMocks();
});

/** Confirms a lock-out. A `namespace` of null stands for a provider whose configuration is unknown. */
async function run(state: State, change: Change, isPreview = false, namespace: string | null = "") {
    const attempt = (confirmation: Change) => {
        warned.mockClear();
        const program = (): void => {
            const snapshot = { boundCidrs: ["10.1.0.0/16"] };
            new VaultPki("pki", { ...LEAST, snapshot, drill: {}, ...change, ...confirmation });
        };
        return simulate(state, program, {
            isPreview,
            outputs: () => (isPreview ? {} : { wrappingAccessor: state.size === 0 ? "first" : "second" }),
            functions: {
                "vault:index/getNamespace:getNamespace": namespace === null ? {} : { id: `${namespace}/` },
            },
        });
    };
    let result = await attempt({});
    const allowLockout = /allowLockout:\s+"(.+?)"/.exec(result.refusal ?? "")?.[1];
    if (allowLockout !== undefined) result = await attempt({ allowLockout });
    expect(result.refusal).toBeUndefined();
    const warnings = warned.mock.calls.map(String).filter((text) => text.includes("gets a new secret id"));
    return { state: result.state, warnings };
}

const certManager = (change: object): Change => ({ certManager: { ...LEAST.certManager, ...change } });
const naming = (path: string) =>
    expect.stringContaining(`bao write ${path}/secret-id-accessor/destroy secret_id_accessor=first`);

describe.each([
    ["a preview", true],
    ["an update", false],
])("%s", (_title, isPreview) => {
    let deployed: State | undefined;
    const change = async (args: Change, namespace?: string | null) =>
        (await run((deployed ??= (await run(new Map(), {})).state), args, isPreview, namespace)).warnings;

    test.each<[string, Change, string[]]>([
        ["nothing", {}, []],
        ["the ranges", certManager({ boundCidrs: ["10.0.0.0/15"] }), []],
        ["the generation", certManager({ secretIdGeneration: 2 }), ["approle/role/cert-manager"]],
        ["wrappingTtl", certManager({ wrappingTtl: "1h" }), ["approle/role/cert-manager"]],
        ["secretIdTtl", { drill: { secretIdTtl: "30d" } }, ["approle/role/drill"]],
        ["a name, which deletes the role", certManager({ name: "other", secretIdGeneration: 2 }), []],
        [
            "authMount, which moves the roles",
            { authMount: "new" },
            ["new/role/cert-manager", "new/role/snapshot", "new/role/drill"],
        ],
        ["a shared authMount, which deletes the roles", { authMount: "new", enableAuthMount: false }, []],
    ])("after a change of %s", async (_change, args, roles) => {
        const expected = roles.map((role) => naming(`auth/${role}`));
        expect(await change(args)).toEqual(expected);
        expect(await change(args, null)).toEqual(expected);
    });

    test("is quiet in a first deployment, and in another namespace", async () => {
        expect((await run(new Map(), {}, isPreview)).warnings).toEqual([]);
        expect(await change(certManager({ secretIdGeneration: 2 }), "team")).toEqual([]);
    });
});

test("the command names the namespace", async () => {
    const { state } = await run(new Map(), {}, false, "team");
    const { warnings } = await run(state, certManager({ secretIdGeneration: 2 }), false, "team");
    expect(warnings).toEqual([naming("-namespace=team auth/approle/role/cert-manager")]);
});

test("a preview warns of a replacement that no argument explains, if it knows the provider", async () => {
    const { state } = await run(new Map(), {});
    const name = "pki-drill-secret-id";
    const stale = new Map(
        [...state].map(([urn, child]) => [
            urn,
            child.name === name
                ? { ...child, inputs: { ...child.inputs, cidrLists: ["10.0.0.1/32"] } }
                : child,
        ]),
    );
    expect((await run(stale, {}, true)).warnings).toEqual([naming("auth/approle/role/drill")]);
    expect((await run(stale, {}, true, null)).warnings).toEqual([]);
});
