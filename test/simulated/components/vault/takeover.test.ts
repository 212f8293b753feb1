/** Tests the transforms that import, mark and retain VaultPki's children. */
import { describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultPkiArgs } from "../../../../components/vault/vault-pki/args";
import { VaultPki } from "../../../../components/vault/vault-pki/vault-pki";
import { deploy, type TestStack } from "../../../../sdk/testing";
import { currentAuthority } from "../../../support/pki/certificates";
import { settled } from "../../../support/shared/components/children";
import {
    scriptProviders,
    useQuietConsole,
    type Lookups,
} from "../../../unit/components/vault/scripted-providers";
import { LEAST } from "../../../unit/components/vault/vault-pki/fixture";

type Declare = (opts?: pulumi.ComponentResourceOptions) => void;
const pki =
    (changes: Partial<VaultPkiArgs> = {}): Declare =>
    (opts) => {
        new VaultPki("pki", { ...LEAST, mount: "pki", ...changes }, opts);
    };
const holding = (path: string, data: object): Lookups => ({
    getSecret: (inputs) => (String(inputs.path).startsWith(path) ? { dataJson: JSON.stringify(data) } : {}),
});
const mounted = (table: string, path: string, type: string, owner?: string): Lookups =>
    holding(`sys/${table}`, {
        [`${path}/`]: {
            type,
            description: owner === undefined ? "theirs" : `managed by urn:pulumi:${owner}`,
        },
    });

useQuietConsole();

/** Runs a child's transform, which needs an engine and so is left out under mocks. Returns its result and errors. */
async function runTransform(declare: Declare, child: string, lookups: Lookups, stack?: TestStack) {
    const logError = jest.spyOn(pulumi.log, "error").mockResolvedValue();
    const results: (pulumi.ResourceTransformResult | undefined)[] = [];
    const program = async () => {
        const transforms: pulumi.ResourceTransform[] = [];
        let inputs = {};
        const resources = new Map<string, pulumi.Resource>();
        const takeTransforms: pulumi.ResourceTransformation = ({ name, resource, props, opts }) => {
            resources.set(name, resource);
            if (name === child) inputs = props;
            if (name === child) transforms.push(...(opts.transforms ?? []));
            return { props, opts: { ...opts, transforms: [] } };
        };
        const engine = jest.spyOn(pulumi.runtime, "getEngine").mockReturnValue({} as never);
        declare({ transformations: [takeTransforms] });
        engine.mockRestore();
        // As in the engine, the transform runs only once the child's inputs are known.
        await settled(pulumi.output(resources.get(child)?.urn));
        for (const transform of transforms)
            results.push(await transform({ name: child, type: "", custom: true, props: inputs, opts: {} }));
    };
    await (stack
        ? stack.update(program, scriptProviders(lookups))
        : deploy(program, scriptProviders(lookups)));
    expect(results).toHaveLength(1);
    return { ...results[0], errors: logError.mock.calls.map(([message]) => message) };
}

/** A refused child loses its inputs, so that its provider can neither create nor import it. */
const refusedFor = (reason: string) => ({ props: {}, opts: {}, errors: [expect.stringContaining(reason)] });

test.each<[string, string, Declare, Lookups]>([
    ["pki-cluster", "Code: 403", pki(), { getNamespace: new Error("Code: 403") }],
    ["pki-request-1", "Code: 403", pki(), { getBackendKeys: new Error("Code: 403") }],
])("%s is refused: %s", async (child, reason, declare, lookups) => {
    expect(await runTransform(declare, child, lookups)).toEqual(refusedFor(reason));
});

test.each<[string, Lookups[string], true | undefined]>([
    ["is deleted with only its own roles", { names: ["cert-manager"] }, undefined],
    ["is retained with others' roles", { names: ["cert-manager", "ci"] }, true],
    ["is retained if its roles cannot be listed", new Error("Code: 403"), true],
])("the auth mount %s", async (_title, getSecretsList, expected) => {
    const { opts } = await runTransform(pki(), "pki-auth", { getSecretsList }, await deploy(pki()));
    expect(opts?.retainOnDelete).toBe(expected);
});

test("a new policy is marked, and one that was deployed without a mark stays as it is", async () => {
    const { props } = await runTransform(pki(), "pki-admin-policy", {});
    expect(props?.policy).toMatch(/}\n# managed by "urn:pulumi:.*::pki"\n$/);
    expect(await runTransform(pki(), "pki-admin-policy", {}, await deploy(pki()))).toEqual({ errors: [] });
});

test("a new issuer is not configured while the mount's other issuers cannot be read", async () => {
    const { certificatePem } = await currentAuthority();
    const sign = () =>
        pulumi.output({ issuer: certificatePem, intermediate: certificatePem, root: certificatePem });
    const declare: Declare = (opts) => {
        new VaultPki("pki", LEAST, opts, sign);
    };
    expect(
        await runTransform(declare, "pki-issuer", { getBackendIssuers: new Error("connection lost") }),
    ).toEqual(refusedFor("connection lost"));
});

describe("after a lost state", () => {
    test.each<[string, string, Declare, Lookups]>([
        [
            "pki-mount",
            "pki",
            pki(),
            mounted("mounts", "pki", "pki", "stack::project::portcullis:index:VaultPki::pki"),
        ],
    ])("%s is imported", async (child, id, declare, lookups) => {
        expect(await runTransform(declare, child, lookups)).toMatchObject({
            opts: { import: id },
            errors: [],
        });
    });

    test("the issuer's key is reused", async () => {
        const getBackendKeys = { keyInfoJson: JSON.stringify({ id: { key_name: "generation-1" } }) };
        expect(await runTransform(pki(), "pki-request-1", { getBackendKeys })).toMatchObject({
            props: { type: "existing", keyRef: "generation-1" },
            opts: { ignoreChanges: ["type", "keyRef"] },
        });
    });
});
