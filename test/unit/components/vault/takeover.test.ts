/** Tests which existing objects in Vault the components import, and which they refuse to touch. */
import { describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultPkiArgs } from "../../../../components/vault/vault-pki/args";
import { VaultPki } from "../../../../components/vault/vault-pki/vault-pki";
import { deploy, type TestStack } from "../../../../sdk/testing";
import { currentAuthority } from "../../../support/pki/certificates";
import { settled } from "../../../support/shared/components/children";
import { scriptProviders, useQuietConsole, type Lookups } from "./scripted-providers";
import { LEAST } from "./vault-pki/fixture";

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
        const resources = new Map<string, pulumi.Resource>();
        const takeTransforms: pulumi.ResourceTransformation = ({ name, resource, props, opts }) => {
            resources.set(name, resource);
            if (name === child) transforms.push(...(opts.transforms ?? []));
            return { props, opts: { ...opts, transforms: [] } };
        };
        const engine = jest.spyOn(pulumi.runtime, "getEngine").mockReturnValue({} as never);
        declare({ transformations: [takeTransforms] });
        engine.mockRestore();
        // As in the engine, the transform runs only once the child's inputs are known.
        await settled(pulumi.output(resources.get(child)?.urn));
        for (const transform of transforms)
            results.push(
                await transform({ name: child, type: "", custom: true, props: { declared: true }, opts: {} }),
            );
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
    ["pki-mount", "was not created by VaultPki", pki(), mounted("mounts", "pki", "pki")],
    ["pki-mount", "is managed by", pki(), mounted("mounts", "pki", "pki", "other::project::type::pki")],
    ["pki-auth", "was not created by VaultPki", pki(), mounted("auth", "approle", "approle")],
    [
        "pki-canary",
        "was not created by VaultPki",
        pki({ snapshot: LEAST.certManager }),
        mounted("mounts", "portcullis-canary", "kv"),
    ],
    ["pki-cluster", "connection lost", pki(), { getNamespace: new Error("connection lost") }],
])("%s is refused: %s", async (child, reason, declare, lookups) => {
    expect(await runTransform(declare, child, lookups)).toEqual(refusedFor(reason));
});

test("an AppRole cannot take the name of another, whose deletion would remove its policy", async () => {
    const stack = await deploy(pki({ snapshot: { ...LEAST.certManager, name: "shared" } }));
    const renamed = pki({ certManager: { ...LEAST.certManager, name: "shared" } });
    expect(await runTransform(renamed, "pki-cert-manager-policy", {}, stack)).toEqual(
        refusedFor("Another AppRole"),
    );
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

    test("somebody else's AppRole is not imported", async () => {
        const result = await runTransform(
            pki(),
            "pki-cert-manager",
            holding("auth/approle/role", { token_policies: ["theirs"] }),
        );
        expect(result).not.toHaveProperty("opts.import");
    });
});
