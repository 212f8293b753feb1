/** Tests on the simulated engine which secret ids an update of VaultPki destroys, and which `status` then shows. */
import { describe, expect, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { assessStack } from "../../../../../cli/status/assess";
import type { Finding } from "../../../../../cli/status/report";
import { parseStateDetails } from "../../../../../provider/engine/state/exported-state";
import { deploy, type OwnMocks, type TestStack } from "../../../../../sdk/testing";
import { asProperties, revealSecrets } from "../../../../../sdk/testing/values";
import { VaultPki, type AppRoleArgs } from "../../../../../sdk/vault";
import { scriptProviders, useQuietConsole } from "../../../../unit/components/vault/scripted-providers";
import { LEAST } from "../../../../unit/components/vault/vault-pki/fixture";

useQuietConsole();

const ROLE = "auth/approle/role/cert-manager";
const SECRET_IDS = `${ROLE}/secret-id`;
const destroyedSchema = z.object({ secret_id_accessor: z.string() });

function exportState({ resources }: TestStack): string {
    const parent = "urn:pulumi:stack::project::portcullis:index:VaultPki::pki";
    const entries = resources.flatMap(({ type, name, outputs }): object[] => {
        if (name === "pki") return [{ urn: parent, type, outputs }];
        const urn = parent.replace(/::pki$/, () => `$${type}::${name}`);
        return type.startsWith("vault:") ? [{ urn, type, parent, outputs, custom: true }] : [];
    });
    return JSON.stringify({ deployment: { resources: entries } });
}

/** Deploys on a Vault that numbers its secret ids, whose client signs in with each. `failing` is a path, or the end of a resource's type. */
async function open(earlier: readonly string[] = []) {
    const vault = { ids: [...earlier], failing: "", count: 0, isDelivering: true, signedIn: "" };
    const { mocks: scripted } = scriptProviders({
        getSecretsList({ path }) {
            if (path === vault.failing) return new Error("Code: 403. permission denied");
            return { names: path === SECRET_IDS ? [...vault.ids] : [] };
        },
        getEntity({ aliasName: name }) {
            if (vault.failing === "getEntity") return new Error("Code: 403. permission denied");
            if (vault.signedIn === "") return new Error("no Identity Entity found");
            return { aliases: [{ name, metadata: JSON.parse(vault.signedIn) as object }] };
        },
    });
    const newResource: OwnMocks["newResource"] = ({ type, inputs }) => {
        if (type.endsWith(`:${vault.failing}`)) throw new Error("Vault is sealed");
        const { path, dataJson, metadata } = revealSecrets(asProperties(inputs));
        if (path === `${ROLE}/secret-id-accessor/lookup`)
            return { state: { writeData: { expiration_time: "2099-01-01T00:00:00Z" } } };
        if (path === `${ROLE}/secret-id-accessor/destroy`) {
            const { secret_id_accessor: accessor } = destroyedSchema.parse(JSON.parse(String(dataJson)));
            expect(vault.ids).toContain(accessor);
            vault.ids = vault.ids.filter((id) => id !== accessor);
        }
        if (!type.endsWith(":AuthBackendRoleSecretId")) return undefined;
        vault.ids.push(`id-${++vault.count}`);
        if (vault.isDelivering) vault.signedIn = String(metadata);
        return { state: { wrappingAccessor: vault.ids.at(-1) } };
    };
    const options = { mocks: { ...scripted, newResource } };
    let replacements = 0;
    // Imitates `--replace`: the secret id changes in a way that the component cannot see.
    const transformations: pulumi.ResourceTransformation[] = [
        ({ type, props, opts }) =>
            type.endsWith(":AuthBackendRoleSecretId")
                ? { props: { ...props, numUses: replacements }, opts: { ...opts, replaceOnChanges: ["*"] } }
                : undefined,
    ];
    const declare = (change: Partial<AppRoleArgs>) => () => {
        const certManager = { ...LEAST.certManager, ...change };
        new VaultPki("pki", { ...LEAST, certManager }, { transformations });
    };
    const stack = await deploy(declare({}), options);
    const update = (secretIdGeneration: number, change: Partial<AppRoleArgs> = {}) =>
        stack.update(declare({ secretIdGeneration, ...change }), options);
    /** Previews without Vault's writes. */
    const preview = (secretIdGeneration: number) =>
        stack.preview(declare({ secretIdGeneration }), { mocks: scripted });
    /** Returns the accessors that `status` tells to destroy, or else the states of its findings. */
    const listShown = ({ live = [] as Finding[], now = new Date(), edit = (state: string) => state } = {}) =>
        assessStack(parseStateDetails(edit(exportState(stack)), "it"), { now, until: now }, live)
            .findings.filter(({ topic }) => topic === "secret-ids")
            .map(({ state, remedy = "" }) => /secret_id_accessor=([\w-]+)/.exec(remedy)?.[1] ?? state);
    return { vault, update, preview, listShown, askToReplace: () => ++replacements };
}

test.each<[string, number, Partial<AppRoleArgs>]>([
    ["the next generation", 3, {}],
    ["a jump", 9, {}],
    ["an earlier generation", 1, {}],
    ["another wrappingTtl", 2, { wrappingTtl: "1h" }],
    ["a secretIdTtl", 2, { secretIdTtl: "90d" }],
])("%s destroys the secret id before last, once", async (_title, generation, change) => {
    const { vault, update, listShown } = await open();
    await update(2);
    expect(vault.ids).toEqual(["id-1", "id-2"]);
    await update(generation, change);
    await update(generation, change);
    expect(vault.ids).toEqual(["id-2", "id-3"]);
    expect(listShown()).toEqual(["id-2"]);
});

test("the next preview changes nothing", async () => {
    const { update, preview } = await open();
    await update(2);
    await update(3);
    expect((await preview(3)).changes).toEqual([]);
});

test("earlier secret ids are shown, and must end before the next, but not one added since", async () => {
    const { vault, update, listShown } = await open(["a", "b"]);
    vault.ids.push("theirs");
    await update(1, { tokenTtl: "5m" });
    expect(listShown()).toEqual(["a", "b"]);
    await expect(update(2)).rejects.toThrow(/former: .*=a\n.*former: .*=b\n.*newest: .*=id-1$/m);
    vault.ids.splice(0, 2);
    await update(2);
    expect(vault.ids).toEqual(["id-1", "theirs", "id-2"]);
});

test("the secret id before last ends if nobody has ever signed in", async () => {
    const { vault, update } = await open();
    Object.assign(vault, { isDelivering: false, signedIn: "" });
    for (const generation of [2, 3]) await update(generation);
    expect(vault.ids).toEqual(["id-2", "id-3"]);
});

test.each(["Endpoint", "AuthBackendRoleSecretId", SECRET_IDS])(
    "a failure at %s leaves at most one former secret id, and the retry finishes",
    async (failing) => {
        const { vault, update } = await open();
        await update(2);
        vault.failing = failing;
        await expect(update(3)).rejects.toThrow(/sealed|cannot be listed/);
        expect(vault.ids.at(-1)).toBe("id-2");
        vault.failing = "";
        await update(3);
        expect(vault.ids).toEqual(["id-2", "id-3"]);
    },
);

describe("a former secret id that clients may still need", () => {
    test.each([
        ["no sign-in with the newest", { isDelivering: false }],
        ["may not update identity/lookup/entity", { failing: "getEntity" }],
    ])("stays, with the refusal %s, until the newest is destroyed", async (reason, change) => {
        const { vault, update, preview } = await open();
        Object.assign(vault, change);
        await update(2);
        await update(2);
        await expect(preview(3)).rejects.toThrow(reason);
        await expect(update(3)).rejects.toThrow(/newest: bao write \S+ secret_id_accessor=id-2/);
        expect(vault.ids).toEqual(["id-1", "id-2"]);
        vault.ids.pop();
        await update(3);
        expect(vault.ids).toEqual(["id-1", "id-3"]);
    });

    test("stays if the newest has its generation, so that a sign-in shows nothing", async () => {
        const { update } = await open();
        await update(1, { wrappingTtl: "1h" });
        await expect(update(2)).rejects.toThrow("no sign-in with the newest");
    });

    test("stays if it is one of several, and the newest is gone", async () => {
        const { vault, update } = await open(["a", "b"]);
        vault.ids.pop();
        await expect(update(2)).rejects.toThrow("the newest is gone");
    });
});

describe("`--replace` of a secret id", () => {
    test("ends the one before last, once the last has signed in", async () => {
        const { vault, update, preview, askToReplace } = await open();
        await update(2);
        askToReplace();
        await preview(2);
        await update(2);
        expect(vault.ids).toEqual(["id-2", "id-3"]);
    });

    test("is refused the second time by the preview, and leaves no third without one", async () => {
        const { vault, update, preview, askToReplace } = await open();
        askToReplace();
        await update(1);
        await preview(1);
        askToReplace();
        await expect(preview(1)).rejects.toThrow("no sign-in with the newest");
        await expect(update(1)).rejects.toThrow("no sign-in with the newest");
        expect(vault.ids).toEqual(["id-1", "id-2"]);
        vault.ids.shift();
        askToReplace();
        await update(1);
        expect(vault.ids).toEqual(["id-2", "id-4"]);
    });
});

describe("status shows a former secret id", () => {
    const listing = (...accessors: string[]): Finding[] => [
        { component: "pki", topic: "drift", state: "ok", text: "", secretIds: { [ROLE]: accessors } },
    ];

    test("until Vault's list or the next update shows that it has ended", async () => {
        const { vault, update, listShown } = await open();
        expect(listShown()).toEqual([]);
        await update(2);
        vault.failing = SECRET_IDS;
        await update(2);
        expect(listShown()).toEqual(["id-1"]);
        expect(listShown({ live: listing("id-1", "id-2", "theirs") })).toEqual(["id-1"]);
        expect(listShown({ live: listing("id-2") })).toEqual([]);
        Object.assign(vault, { ids: ["id-2"], failing: "" });
        await update(2);
        expect(listShown()).toEqual([]);
    });

    test("until it expires", async () => {
        const { update, listShown } = await open();
        for (const generation of [2, 3, 3]) await update(generation, { secretIdTtl: "90d" });
        expect(listShown()).toEqual(["id-2"]);
        expect(listShown({ now: new Date("2099-01-02") })).toEqual([]);
    });

    test("as unknown if an earlier release has raised the generation", async () => {
        const { update, listShown } = await open();
        const edit = (state: string) => state.replace('"secretIds":', '"other":');
        expect(listShown({ edit })).toEqual([]);
        const respace = (state: string) => edit(state).replaceAll('generation\\":', "$& ");
        expect(listShown({ edit: respace })).toEqual([]);
        await update(2);
        expect(listShown({ edit })).toEqual(["unknown"]);
        expect(listShown({ edit, live: listing("id-1", "id-2") })).toEqual(["id-1"]);
    });
});
