/** A component creates nothing in a cluster whose objects it would overwrite. A script stands in for kubectl. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { describeUnknownClass } from "../../../../../components/kubernetes/gateway-tls/controller/unknown-class";
import { Component } from "../../../../../components/shared/component";
import { deploy } from "../../../../../sdk/testing";
import { useEnvironment, useTemporaryFolders } from "../../../../unit/cleanup";
import { scriptProviders, useQuietConsole } from "../../../../unit/components/vault/scripted-providers";
import { hideMocks } from "../../../../unit/components/shared/hide-mocks";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
useQuietConsole();

class Child extends pulumi.CustomResource {}
const metadata = { name: "edge", namespace: "shop" };
const CHILDREN = {
    role: ["rbac.authorization.k8s.io/v1:Role", { metadata }],
    certificate: ["cert-manager.io/v1:Certificate", { metadata, spec: { secretName: "edge" } }],
    bundle: [
        "trust.cert-manager.io/v1alpha1:Bundle",
        { metadata, spec: { target: { namespaceSelector: { matchLabels: { team: "web" } } } } },
    ],
} as const;

class Example extends Component {
    constructor(opts: pulumi.CustomResourceOptions = {}) {
        super({ type: "portcullis:index:Example" }, "example");
        for (const [suffix, [type, inputs]] of Object.entries(CHILDREN))
            new Child(`kubernetes:${type}`, `example-${suffix}`, inputs, { parent: this, ...opts });
        this.registerOutputs({});
    }
}

const program = (opts?: pulumi.CustomResourceOptions) => () => {
    hideMocks();
    new Example(opts);
};
const configure = (settings: object = {}) => ({
    "kubernetes:kubeconfig": "{}",
    "kubernetes:context": "prod",
    ...settings,
});

/** @param answers by kind: the rows of its objects, or kubectl's error. Returns a function that reads the calls. */
function scriptCluster(answers: Readonly<Record<string, string | Error>>): () => string {
    const folder = createFolder();
    const cases = Object.entries(answers).map(([kind, answer]) =>
        typeof answer === "string"
            ? `${kind}*) printf '${answer}' ;;`
            : `${kind}*) echo '${answer.message}' >&2; exit 1 ;;`,
    );
    const script = `#!/bin/sh\necho "$2 $4 $5" >> '${folder}/calls'\ncase "$2" in ${cases.join(" ")} esac`;
    writeFileSync(join(folder, "kubectl"), script, { mode: 0o755 });
    writeFileSync(join(folder, "calls"), "");
    setVariable("PATH", folder);
    setVariable("PULUMI_K8S_UPSERT_EXISTING_OBJECTS", undefined);
    return () => readFileSync(join(folder, "calls"), "utf8");
}

const THEIRS = "other\\tshop\\nedge\\tshop\\ttheirs\\t\\tkubectl";
const UPSERTS = { "kubernetes:upsertExistingObjects": "true" };
const FORBIDDEN = new Error("Error from server (Forbidden): hush");

test.each<[string, Record<string, string | Error>, object?]>([
    ['Role "shop/edge" exists', { Role: THEIRS }],
    ["cert-manager would overwrite", { Secret: THEIRS }, UPSERTS],
    ["trust-manager would overwrite", { ConfigMap: THEIRS, Namespace: "shop" }],
    ["may not list each Namespace", { ConfigMap: THEIRS, Namespace: FORBIDDEN }],
    [
        "cannot reach the cluster",
        { ConfigMap: new Error("the server doesn'\\''t have a resource type \"ConfigMap\"") },
    ],
])("creates none of its objects: %s", async (reason, answers, settings = {}) => {
    scriptCluster(answers);
    const { mocks, changed } = scriptProviders();
    await expect(deploy(program(), { mocks, config: configure(settings) })).rejects.toThrow(reason);
    expect(changed).toEqual([]);
});

test.each<[string, Record<string, string | Error>, object?]>([
    ["", { Role: "other\\tshop", ConfigMap: THEIRS, Namespace: "blog", Certificate: FORBIDDEN }],
    ["this stack takes it over", { Role: THEIRS }, UPSERTS],
    ["may not list", { Role: FORBIDDEN }, UPSERTS],
    ["", { Secret: FORBIDDEN }],
])("goes on, with the warning %p (%#)", async (warning, answers, settings = {}) => {
    const readCalls = scriptCluster(answers);
    await deploy(program(), { config: configure(settings) });
    const warnings = jest.spyOn(console, "warn").mock.calls.flat();
    expect(warnings).toEqual(warning === "" ? [] : [expect.stringContaining(warning)]);
    expect(warnings.join()).not.toContain("hush");
    expect(readCalls()).toContain("Secret --context=prod");
});

test("asks nothing about what it has deployed, imports or only renders, nor a cluster that may be another", async () => {
    const readCalls = scriptCluster({ Role: THEIRS });
    const stack = await deploy(() => new Example().urn, { config: configure() });
    await stack.update(program());
    await deploy(program({ import: "shop/edge" }), { config: configure() });
    await deploy(program(), { config: configure({ "kubernetes:renderYamlToDirectory": "out" }) });
    setVariable("KUBECONFIG", __filename);
    await expect(deploy(program())).rejects.toThrow("inline program");
    expect(readCalls()).toBe("");
});

test("refuses to render what is in a cluster, unless its protection is off", async () => {
    class Single extends Component {
        constructor(deletionProtection: boolean) {
            super({ type: "portcullis:index:Single" }, "single");
            const { parent } = this.createChildContext({ deletionProtection });
            new Child(`kubernetes:${CHILDREN.role[0]}`, "single-role", { metadata }, { parent });
            this.registerOutputs({});
        }
    }
    const declare = (isProtected: boolean) => () => {
        hideMocks();
        new Single(isProtected);
    };
    scriptCluster({});
    // A rendered object lacks the uid that the mocks add.
    const rendering = {
        config: configure({ "kubernetes:renderYamlToDirectory": "out" }),
        mocks: {
            newResource: ({ name }: { name: string }) =>
                name === "single-role" ? { state: { metadata } } : undefined,
        },
    };
    const live = await deploy(declare(true), { config: configure() });
    await expect(live.update(declare(true), rendering)).rejects.toThrow("would delete its objects");
    await live.update(declare(false), rendering);
    await (await deploy(declare(true), rendering)).update(declare(true), rendering);
});

test("warns of a takeover that the provider's environment variable allows", async () => {
    scriptCluster({ Role: THEIRS });
    setVariable("PULUMI_K8S_UPSERT_EXISTING_OBJECTS", "true");
    await deploy(program(), { config: configure() });
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("takes it over"));
});

test.each(["", "0", "false"])("refuses that takeover if the variable is %p", async (value) => {
    scriptCluster({ Role: THEIRS });
    setVariable("PULUMI_K8S_UPSERT_EXISTING_OBJECTS", value);
    await expect(deploy(program(), { config: configure() })).rejects.toThrow('Role "shop/edge" exists');
});

test.each([
    ["kubectl is not on PATH", "{}"],
    ["there is no kubeconfig", join(__dirname, "absent")],
    ["inline program has no `kubeconfig`", ""],
])("does not take a name for free if it cannot ask: %s", async (reason, kubeconfig) => {
    setVariable("PATH", createFolder());
    const config = configure({ "kubernetes:kubeconfig": kubeconfig });
    await expect(deploy(program(), { config })).rejects.toThrow(reason);
});

test.each<[string | Error, unknown]>([
    ["istio\\ntraefik", expect.stringContaining("only istio and traefik")],
    ["istio\\ncilium", undefined],
    ["", undefined],
    [FORBIDDEN, undefined],
])(
    "a Gateway's class is called unknown only if the cluster lists others (%#)",
    async (GatewayClass, expected) => {
        scriptCluster({ GatewayClass });
        const describe = async () => {
            hideMocks();
            const gateway = new pulumi.ComponentResource("test:index:Any", "gateway");
            return { text: await describeUnknownClass(gateway, "cilium") };
        };
        expect((await deploy(describe, { config: configure() })).outputs.text).toEqual(expected);
    },
);
