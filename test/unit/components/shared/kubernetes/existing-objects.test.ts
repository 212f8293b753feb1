/** A component creates nothing that would overwrite an object, or of which neither kubectl nor the provider can tell. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { ExistsResourceResponse, type ExistsResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { Component } from "../../../../../components/shared/component";
import { deploy, preview } from "../../../../../sdk/testing";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { scriptProviders, useQuietConsole } from "../../vault/scripted-providers";
import { hideMocks } from "../hide-mocks";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
useQuietConsole();

const config = { "kubernetes:kubeconfig": "{}" };
const metadata = { name: "edge", namespace: "shop" };
const CERTIFICATE = ["cert-manager.io/v1:Certificate", { metadata, spec: { secretName: "edge" } }] as const;
const toBundle = (...values: string[]) => {
    const namespaceSelector = values.length === 0 ? {} : { matchExpressions: [{ values }] };
    const inputs = { metadata: { name: "edge" }, spec: { target: { namespaceSelector } } };
    return ["trust.cert-manager.io/v1alpha1:Bundle", inputs] as const;
};
type Declared = readonly [type: string, inputs: pulumi.Inputs];
/** The ids that the provider finds, or why it has no answer. */
type Found = readonly string[] | "fails" | "unknown";

class Child extends pulumi.CustomResource {}
class Example extends Component {
    constructor([type, inputs]: Declared) {
        super({ type: "portcullis:index:Example" }, "example");
        new Child(`kubernetes:${type}`, "example-child", inputs, { parent: this });
        this.registerOutputs({});
    }
}

/** @param configMap the row that kubectl prints. Default: there is no kubectl. */
function declare(child: Declared, found: Found, configMap?: string) {
    const existsResource = (request: ExistsResourceRequest, done: (...result: unknown[]) => void): void => {
        const exists = typeof found !== "string" && found.includes(`${request.getType()} ${request.getId()}`);
        const response = new ExistsResourceResponse().setExists(exists).setUnknown(found === "unknown");
        done(found === "fails" ? new Error("forbidden") : null, response);
    };
    return () => {
        const folder = createFolder();
        const script = `#!/bin/sh\ncase "$2" in ConfigMap) printf '${configMap}' ;; esac`;
        if (configMap !== undefined) writeFileSync(join(folder, "kubectl"), script, { mode: 0o755 });
        setVariable("PATH", folder);
        hideMocks();
        Object.assign(pulumi.runtime.getMonitor() ?? {}, { existsResource });
        new Example(child);
    };
}

const [SECRET, CONFIG_MAP] = [
    "kubernetes:core/v1:Secret shop/edge",
    "kubernetes:core/v1:ConfigMap shop/edge",
];

test("creates nothing over a ConfigMap that kubectl finds, unless it is the Bundle's own", async () => {
    const live = "edge\tshop";
    const { mocks, changed } = scriptProviders();
    const theirs = declare(toBundle("shop"), [], live);
    await expect(deploy(theirs, { mocks, config })).rejects.toThrow("trust-manager would overwrite it");
    expect(changed).toEqual([]);
    await deploy(declare(toBundle("blog"), [], live), { config });
    await deploy(declare(toBundle("shop"), [], `${live}\t\tedge`), { config });
});

test.each<[string, Declared, Found]>([
    ['Secret "shop/edge" exists already', CERTIFICATE, [SECRET]],
    ['ConfigMap "shop/edge" exists already', toBundle("blog", "shop"), [CONFIG_MAP]],
    ["let the provider get it", CERTIFICATE, "fails"],
    ["let the provider get it", CERTIFICATE, "unknown"],
    ["list the `namespaces`", toBundle(), []],
])("without kubectl, creates nothing until the name is accepted: %s (%#)", async (reason, child, found) => {
    const { mocks, changed } = scriptProviders();
    const program = declare(child, found);
    setVariable("PORTCULLIS_ALLOW_OVERWRITE", "Secret/blog/edge,true");
    const message = await deploy(program, { mocks, config }).then(() => "", String);
    expect(message).toContain(reason);
    expect(changed).toEqual([]);
    setVariable("PORTCULLIS_ALLOW_OVERWRITE", `Secret/blog/edge,${/add (\S+) to/.exec(message)?.[1] ?? ""}`);
    await deploy(program, { mocks, config });
    expect(changed).not.toEqual([]);
});

test.each<[Declared, Found]>([
    [CERTIFICATE, [CONFIG_MAP]],
    [toBundle("blog"), [CONFIG_MAP]],
    [["rbac.authorization.k8s.io/v1:Role", { metadata }], "fails"],
])("without kubectl, silently creates what overwrites nothing (%#)", async (child, found) => {
    await deploy(declare(child, found), { config });
    expect(console.warn).not.toHaveBeenCalled();
});

test("a preview leaves a doubt to the update, but not an object that exists", async () => {
    await preview(declare(CERTIFICATE, "fails"), { config });
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("The update stops"));
    await expect(preview(declare(CERTIFICATE, [SECRET]), { config })).rejects.toThrow("exists already");
});

test("a deployed Bundle only needs an answer for the namespaces that it gains", async () => {
    const stack = await deploy(declare(toBundle("shop"), []), { config });
    await stack.update(declare(toBundle("shop", "blog"), [CONFIG_MAP]));
    await stack.update(declare(toBundle("blog"), "fails"));
    await expect(stack.update(declare(toBundle(), []))).rejects.toThrow("cannot be checked");
});
